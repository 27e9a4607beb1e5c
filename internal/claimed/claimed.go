// Package claimed lets the plugin and kubectl tell the library which devices a pod holds through Dynamic Resource Allocation.
// Those are not among its requests, because no amount on a node says whether a claim can be met.
package claimed

import "math"

// Unlimited is what a node has of an extended resource that such devices provide. It says nothing about their number.
const Unlimited = math.MaxInt32

// Devices are those of one driver. They only weigh a pod as a victim.
type Devices struct {
	Held   int64
	OfNode int64 // zero if that is not known
}

// A wrapper takes the place of a pod's Object.
type wrapper struct {
	object  any
	devices map[string]Devices
}

// Join returns what to store as the Object of a pod that holds some devices.
func Join(own any, devices map[string]Devices) any {
	if len(devices) == 0 {
		return own
	}
	return &wrapper{own, devices}
}

// Split undoes [Join].
func Split(object any) (own any, devices map[string]Devices) {
	if w, ok := object.(*wrapper); ok {
		return w.object, w.devices
	}
	return object, nil
}
