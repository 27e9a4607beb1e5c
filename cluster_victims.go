package preemption

import "slices"

// victimsOn is [Release.Victims] for a node of the cluster, from what is
// compiled. Single pods are put together afresh, in a few allocations for all.
func (c *Cluster) victimsOn(s *nodeSlot) []*Victim { return c.victimsIn(new(victimRoom), s) }

// A victimRoom is memory for the victims of one node after the other.
type victimRoom struct {
	units []*Victim
	plain []Victim // plain[i] is the pod pods[i] on the one node in on
	pods  []*Pod
	on    []*Node
}

// borrowRoom returns a room that no other query uses until returnRoom.
func (c *Cluster) borrowRoom() *victimRoom {
	if room, ok := c.engine.lazy.rooms.Get().(*victimRoom); ok {
		return room
	}
	return new(victimRoom)
}

func (c *Cluster) returnRoom(room *victimRoom) { c.engine.lazy.rooms.Put(room) }

// victimsIn is victimsOn in memory given, which its next call overwrites.
func (c *Cluster) victimsIn(room *victimRoom, s *nodeSlot) []*Victim {
	room.clear(s)
	for _, p := range s.pods {
		if u := c.unitOfPod(p); u == nil {
			room.add(p, p.Priority, none)
		} else if v := c.victimIn(u); !slices.Contains(room.units, v) {
			room.units = append(room.units, v)
		}
	}
	return room.units
}

// victimsBelow is victimsIn for those below a priority, the most important first, as they
// are compiled: no pod has to be read, which for most would take waiting for memory.
func (c *Cluster) victimsBelow(priority int32, room *victimRoom, s *nodeSlot) []*Victim {
	room.clear(s)
	table := c.engine.table
	for ref, priority := range table.Ranks(s.index, table.FirstBelow(s.index, priority)) {
		if ref >= 0 {
			room.add(c.pods.at(ref).pod, priority, ref)
		} else {
			room.units = append(room.units, c.victimIn(c.engine.units[^ref]))
		}
	}
	return room.units
}

// clear makes room for the victims of a node.
func (room *victimRoom) clear(s *nodeSlot) {
	if n := len(s.pods); len(room.plain) < n || room.on == nil {
		room.units, room.plain, room.pods, room.on = make([]*Victim, n), make([]Victim, n), make([]*Pod, n), make([]*Node, 1)
		for i := range room.plain {
			v := &room.plain[i]
			v.Pods, v.Nodes = room.pods[i:i+1:i+1], room.on
		}
	}
	room.units, room.on[0] = room.units[:0], s.node
}

// add adds a pod that goes by itself, with its number if that is known.
func (room *victimRoom) add(p *Pod, priority, id int32) {
	i := len(room.units)
	v := &room.plain[i]
	room.pods[i], v.Priority, v.number = p, priority, id+1
	room.units = append(room.units, v)
}

// keep returns the victims with single pods among them replaced by copies that outlive
// the room, and updates of the cluster. Those in no room do already.
func (room *victimRoom) keep(victims []*Victim) []*Victim {
	if room == nil || len(victims) == 0 {
		return victims
	}
	on, pods, plain := slices.Clone(room.on), make([]*Pod, len(victims)), make([]Victim, len(victims))
	kept := slices.Clone(victims)
	for i, v := range victims {
		if v.Group == "" {
			pods[i] = v.Pods[0]
			plain[i] = Victim{Kind: v.Kind, Priority: v.Priority, Pods: pods[i : i+1 : i+1], Nodes: on}
			kept[i] = &plain[i]
		}
	}
	return kept
}
