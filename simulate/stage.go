package simulate

// advance is called when nothing is left to happen. It lets Jobs finish, or else begins the next
// stage, and reports whether there was anything to do.
func (s *Simulation) advance() bool {
	var finishing []*life
	last, blocked := s.world.PendingStage, false
	for _, w := range s.workloads {
		last = max(last, w.Stage)
		if w.Stage > s.stage || !w.Job.Finishes || w.deleted {
			continue
		}
		blocked = blocked || w.Job.Required && w.succeeded < w.Replicas
		for _, l := range w.members {
			if l.healthy {
				finishing = append(finishing, l)
			}
		}
	}
	switch {
	case len(finishing) > 0:
		for _, l := range finishing {
			s.outside(s.now, l.pod, departuresFirst, func() error { return s.succeed(l) })
		}
	case blocked || s.stage >= last:
		return false
	default:
		s.stage++
		s.beginStage()
	}
	return true
}

func (s *Simulation) succeed(l *life) error {
	l.succeeded = true
	l.workload.succeeded++
	return s.depart(nameOf(l.original))
}

// beginStage lets the stage's pending pods arrive, and then its controllers act.
func (s *Simulation) beginStage() {
	if s.stage == s.world.PendingStage {
		for _, p := range s.world.Pending {
			s.outside(s.now, p, arrivalsThen, func() error { return s.arriveAdmitted(p) })
		}
	}
	for _, w := range s.workloads {
		if w.Stage == s.stage && (w.Stage > 0 || w.Job.Finishes) {
			s.notify(w)
		}
		if w.Stage == s.stage && w.Replicas+len(w.Slots)+len(w.Members) == 0 {
			s.deleteEarlier(w)
		}
	}
	s.reacting = true
	s.agenda.add(&item{at: s.now, moment: momentOutside, priority: controllersLast, do: s.react})
}

// deleteEarlier deletes the workloads of earlier stages that have the name of an empty one.
func (s *Simulation) deleteEarlier(empty *controller) {
	if empty.Stage == 0 { // a cluster may have thousands of empty workloads
		return
	}
	for _, w := range s.workloads {
		if w.Stage < empty.Stage && w.Namespace == empty.Namespace && w.Owner == empty.Owner {
			w.deleted = true
			s.notify(w)
		}
	}
}

// syncDeleted deletes the pods of a deleted workload, as the garbage collector does.
func (s *Simulation) syncDeleted(w *controller) error {
	w.missing = 0
	s.abandon(w, func(*line) bool { return true })
	for _, l := range w.members {
		l.succeeded = l.succeeded || l.healthy
		if err := s.retire(l, ReasonScaleDown); err != nil {
			return err
		}
	}
	return nil
}
