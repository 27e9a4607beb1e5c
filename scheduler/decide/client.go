package decide

import (
	"k8s.io/apimachinery/pkg/types"
	corev1 "k8s.io/client-go/kubernetes/typed/core/v1"
	policyv1 "k8s.io/client-go/kubernetes/typed/policy/v1"
	"k8s.io/client-go/rest"
)

// A client makes a round's requests. It sends each once: client-go would repeat one that is answered
// with Retry-After ten times, and an outdated PDB status asks for ten seconds.
type client struct {
	corev1.PodsGetter
	policyv1.PodDisruptionBudgetsGetter
}

func (d *Decider) client() client {
	core, policy := d.handle.ClientSet().CoreV1(), d.handle.ClientSet().PolicyV1()
	// A clientset need not have REST clients.
	if c, _ := core.RESTClient().(*rest.RESTClient); c != nil {
		core = corev1.New(sendOnce{c})
	}
	if c, _ := policy.RESTClient().(*rest.RESTClient); c != nil {
		policy = policyv1.New(sendOnce{c})
	}
	return client{core, policy}
}

type sendOnce struct{ rest.Interface }

func (c sendOnce) Get() *rest.Request    { return c.Interface.Get().MaxRetries(0) }
func (c sendOnce) Post() *rest.Request   { return c.Interface.Post().MaxRetries(0) }
func (c sendOnce) Delete() *rest.Request { return c.Interface.Delete().MaxRetries(0) }

func (c sendOnce) Patch(kind types.PatchType) *rest.Request {
	return c.Interface.Patch(kind).MaxRetries(0)
}
