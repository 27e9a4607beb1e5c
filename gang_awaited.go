package preemption

// waitForMoves returns the result of a gang that waits for marked pods, and nil for any other. A gang waits
// if one of its members does, beside the earlier members on their nominated nodes.
func (q *gangQuery) waitForMoves() (*GangResult, error) {
	if len(q.cluster.awaited) == 0 {
		return nil, nil
	}
	var blocked []string
	planned := q.nominatedNodes()
	for i, n := range planned {
		if n == nil || len(q.cluster.awaitedOn(n.Name)) == 0 {
			continue
		}
		status, err := q.statusOnNominated(i)
		if err != nil || outlastsMoves(status) {
			return nil, err
		}
		if !status.Fits() {
			blocked = append(blocked, n.Name)
		}
	}
	if len(blocked) == 0 {
		return nil, nil
	}
	ready, err := q.ready(planned)
	if err != nil {
		return nil, err
	}
	r := q.newResult(OutcomeWaiting, ReasonOngoing)
	r.Waiting, r.Ready = q.cluster.awaitedOn(blocked...), ready
	return r, nil
}
