package admission

import (
	"errors"
	"fmt"
	"slices"

	v1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/runtime"
	quota "k8s.io/apiserver/pkg/quota/v1"
	"k8s.io/kubernetes/pkg/quota/v1/evaluator/core"
	"k8s.io/utils/clock"

	"example.com/preemption/scheduler/internal/kubectl/dump"
)

// Quotas track the use of ResourceQuotas with the API server's own evaluators.
type Quotas map[string][]*v1.ResourceQuota // by namespace

var (
	podQuota   = core.NewPodEvaluator(nil, clock.RealClock{}) // match keeps it from reading the clock
	claimQuota = core.NewPersistentVolumeClaimEvaluator(nil)
)

// NewQuotas starts from each quota's status, or from the objects if it has none yet.
func NewQuotas(c *dump.Contents) (Quotas, error) {
	all, uncounted := Quotas{}, Quotas{}
	for _, q := range c.ResourceQuotas {
		q = q.DeepCopy()
		q.Status.Hard = limitsOf(q)
		if all[q.Namespace] = append(all[q.Namespace], q); q.Status.Used == nil {
			uncounted[q.Namespace] = append(uncounted[q.Namespace], q)
		}
	}
	var err error
	for _, p := range c.Cluster.Pods {
		err = errors.Join(err, uncounted.update(p, quota.Add))
	}
	for _, claim := range c.Plugins.PersistentVolumeClaims {
		err = errors.Join(err, uncounted.update(claim, quota.Add))
	}
	return all, err
}

func limitsOf(q *v1.ResourceQuota) v1.ResourceList {
	if q.Spec.Hard != nil {
		return q.Spec.Hard
	}
	return q.Status.Hard
}

// A Charged object is a pod or a PersistentVolumeClaim.
type Charged interface {
	runtime.Object
	GetNamespace() string
}

func evaluatorFor(x Charged) quota.Evaluator {
	if _, ok := x.(*v1.Pod); ok {
		return podQuota
	}
	return claimQuota
}

// match returns the quotas that cover an object, and what it uses.
func (qs Quotas) match(x Charged) (matching []*v1.ResourceQuota, usage v1.ResourceList, err error) {
	for _, q := range qs[x.GetNamespace()] {
		if matches, err := evaluatorFor(x).Matches(q, x); err != nil {
			return nil, nil, fmt.Errorf("ResourceQuota %s/%s: %w", q.Namespace, q.Name, err)
		} else if matches {
			matching = append(matching, q)
		}
	}
	if len(matching) == 0 {
		return nil, nil, nil
	}
	if p, ok := x.(*v1.Pod); ok {
		x = &v1.Pod{Spec: p.Spec, Status: p.Status} // a terminating pod counts until it is gone
	}
	usage, err = evaluatorFor(x).Usage(x)
	return matching, quota.RemoveZeros(usage), err
}

func (qs Quotas) update(x Charged, op func(a, b v1.ResourceList) v1.ResourceList) error {
	matching, usage, err := qs.match(x)
	for _, q := range matching {
		q.Status.Used = op(q.Status.Used, usage)
	}
	return err
}

// Charge counts a new object, or returns why it is refused. Only the quotas that are in force refuse
// it, with the limits that they have now. A quota that is created later counts it all the same.
func (qs Quotas) Charge(x Charged, inForce []*v1.ResourceQuota) (refusal string, err error) {
	matching, usage, err := qs.match(x)
	if err != nil {
		return "", err
	}
	for _, q := range matching {
		current := dump.Find(inForce, q.Namespace, q.Name)
		if current == nil {
			continue
		}
		hard := limitsOf(current)
		if unmet := evaluatorFor(x).Constraints(quota.ResourceNames(hard), x); unmet != nil {
			return fmt.Sprintf("ResourceQuota %s/%s refuses it: %v", q.Namespace, q.Name, unmet), nil
		}
		total := quota.Mask(quota.Add(q.Status.Used, usage), quota.ResourceNames(usage))
		if ok, exceeded := quota.LessThanOrEqual(total, hard); !ok {
			name := slices.Min(exceeded)
			return fmt.Sprintf("it exceeds ResourceQuota %s/%s, which limits %s to %s", q.Namespace, q.Name, name, new(hard[name])), nil
		}
	}
	return "", qs.update(x, quota.Add)
}

// Release stops counting a pod that is gone.
func (qs Quotas) Release(p *v1.Pod) error { return qs.update(p, quota.SubtractWithNonNegativeResult) }
