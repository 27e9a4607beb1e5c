package decide

import (
	"context"
	"net/http/httptrace"
	"sync"
	"time"

	"k8s.io/apimachinery/pkg/types"
	corev1 "k8s.io/client-go/kubernetes/typed/core/v1"
	"k8s.io/client-go/rest"
)

// podsOnce is the client for the requests that lead to an eviction. It sends each once: client-go would
// repeat one that is answered with Retry-After ten times, and an outdated PDB status asks for ten seconds.
func (d *Decider) podsOnce(namespace string) corev1.PodInterface {
	core := d.handle.ClientSet().CoreV1()
	// A clientset need not have REST clients.
	if c, _ := core.RESTClient().(*rest.RESTClient); c != nil {
		core = corev1.New(sendOnce{c})
	}
	return core.Pods(namespace)
}

// pods is the client for the requests that evict nobody, which client-go may repeat.
func (d *Decider) pods(namespace string) corev1.PodInterface {
	return d.handle.ClientSet().CoreV1().Pods(namespace)
}

type sendOnce struct{ rest.Interface }

func (c sendOnce) Post() *rest.Request   { return c.Interface.Post().MaxRetries(0) }
func (c sendOnce) Delete() *rest.Request { return c.Interface.Delete().MaxRetries(0) }

func (c sendOnce) Patch(kind types.PatchType) *rest.Request {
	return c.Interface.Patch(kind).MaxRetries(0)
}

// requestTime is a little more than the API server may take: 15 seconds in flow control, and then 34
// seconds before it gives the request up.
const requestTime = 50 * time.Second

// untilAnswered returns the context for one request that changes a victim. It ends with the round's
// only while the request still waits in the client. Once the request has left, the API server may
// charge the PDB whether or not anybody waits for the answer, and then it fails to delete the pod.
func untilAnswered(round context.Context) (_ context.Context, release func()) {
	ctx, cancel := context.WithCancelCause(context.WithoutCancel(round))
	if round.Err() != nil {
		cancel(context.Canceled)
	}
	detach := context.AfterFunc(round, func() { cancel(context.Canceled) })
	leaves := sync.OnceFunc(func() {
		detach()
		deadline := time.AfterFunc(requestTime, func() { cancel(context.DeadlineExceeded) })
		context.AfterFunc(ctx, func() { deadline.Stop() })
	})
	trace := &httptrace.ClientTrace{GetConn: func(string) { leaves() }}
	return httptrace.WithClientTrace(ctx, trace), func() {
		detach()
		cancel(context.Canceled)
	}
}
