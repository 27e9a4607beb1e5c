package preemption

// waitForMoves returns the result of a gang that waits for marked pods, and nil for any other. A gang waits
// if one of its members does, beside the earlier members on their nominated nodes.
func (q *gangQuery) waitForMoves() (*GangResult, error) {
	if len(q.cluster.awaited) == 0 {
		return nil, nil
	}
	planned, names := q.nominatedNodes(), make(map[string]bool)
	for _, n := range planned {
		if n != nil {
			names[n.Name] = true
		}
	}
	marked := q.markedFor(q.ctx, q.cluster, q.preemptor, names)
	nominated := q.nominations()
	var awaited []*Victim
	for i, n := range planned {
		if n == nil || marked[n.Name] == nil {
			continue
		}
		status, err := q.statusOn(i, nominated)
		if err != nil || outlastsMoves(status) {
			return nil, err
		}
		if !status.Fits() {
			awaited = append(awaited, marked[n.Name]...)
			marked[n.Name] = marked[n.Name][:0] // another member on the node adds none
		}
	}
	if len(awaited) == 0 {
		return nil, nil
	}
	ready, err := q.ready(planned)
	if err != nil {
		return nil, err
	}
	r := q.newResult(OutcomeWaiting, ReasonOngoing)
	r.Waiting, r.Ready = waitingFor(awaited), ready
	return r, nil
}
