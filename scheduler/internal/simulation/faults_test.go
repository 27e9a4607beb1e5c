package simulation

import (
	"errors"
	"time"

	v1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
)

// A fault is what can happen to a request that removes a pod.
type fault int

const (
	noFault     fault = iota
	webhookDown       // the request fails
	busyServer        // flow control refuses it, and asks for a delay of a second
	lostAnswer        // the pod is removed, but the scheduler gets an error
	crash             // the scheduler exits after the PDB has been charged, and the pod stays
	lateLabel         // the pod gets the label of neverEvict while the request waits
	lateDrain         // a drain evicts another pod of its workload while the request waits
)

// faultTime is how long faults last, so that every preemptor has its chance afterwards.
const faultTime = 2 * time.Minute

const keepLabel = "example.com/never-evict"

func (p *play) nextFault() fault {
	if len(p.faults) == 0 || time.Since(p.arrivalsBegan) > faultTime || p.chance.IntN(p.oneIn) > 0 {
		return noFault
	}
	return p.faults[p.chance.IntN(len(p.faults))]
}

// precede does the part of a fault that comes before the API server looks at the pod.
func (p *play) precede(f fault, pod *v1.Pod) error {
	switch f {
	case webhookDown:
		p.note(pod.Name, "its request fails")
		return apierrors.NewInternalError(errors.New("failed calling webhook"))
	case busyServer:
		p.note(pod.Name, "its request is throttled")
		return apierrors.NewTooManyRequests("too many requests", 1)
	case lateLabel:
		p.note(pod.Name, "labelled for neverEvict")
		p.updatePod(pod.Name, func(pod *v1.Pod) { pod.Labels[keepLabel] = "true" })
	case lateDrain:
		others := p.podsWhere(func(o *v1.Pod) bool { return o != pod && healthy(o) && p.workloadOf(o) == p.workloadOf(pod) })
		if len(others) > 0 && p.charge(others[0], false) == nil {
			p.note(others[0].Name, "drained")
			p.terminate(others[0])
		}
	}
	return nil
}
