// Package claimed lets the plugin and kubectl tell the library which devices a pod holds through Dynamic Resource Allocation.
// Those are not among its requests, because no amount on a node says whether a claim can be met.
package claimed

// A Pod takes the place of a pod's Object.
type Pod struct {
	Object any
	// Devices counts them by their kind. They only weigh the pod as a victim.
	Devices map[string]int64
}

// Split returns what a pod's Object wraps, or the object itself and no devices.
func Split(object any) (own any, devices map[string]int64) {
	if p, ok := object.(*Pod); ok {
		return p.Object, p.Devices
	}
	return object, nil
}

// Join undoes [Split].
func Join(own any, devices map[string]int64) any {
	if len(devices) == 0 {
		return own
	}
	return &Pod{own, devices}
}
