package simulation

import (
	"context"
	"encoding/json"
	"errors"
	"hash/crc32"
	"net/http/httptrace"
	"time"

	v1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/strategicpatch"
	"k8s.io/client-go/kubernetes/fake"
	corev1client "k8s.io/client-go/kubernetes/typed/core/v1"
	policyv1client "k8s.io/client-go/kubernetes/typed/policy/v1"
	podutil "k8s.io/kubernetes/pkg/api/v1/pod"
)

// A client is the API server as one process of the scheduler sees it. Informers read the fake clientset.
// Other requests bypass that, because it holds a lock during each, so that none could be slow.
type client struct {
	*fake.Clientset
	play    *play
	process context.Context
	crash   func()
}

type (
	coreClient struct {
		corev1client.CoreV1Interface
		*client
	}
	podClient struct {
		corev1client.PodInterface
		*client
	}
	policyClient struct {
		policyv1client.PolicyV1Interface
		*client
	}
	pdbClient struct {
		policyv1client.PodDisruptionBudgetInterface
		*client
	}
)

func (c *client) CoreV1() corev1client.CoreV1Interface { return coreClient{c.Clientset.CoreV1(), c} }

func (c *client) PolicyV1() policyv1client.PolicyV1Interface {
	return policyClient{c.Clientset.PolicyV1(), c}
}

func (c coreClient) Pods(namespace string) corev1client.PodInterface {
	return podClient{c.CoreV1Interface.Pods(namespace), c.client}
}

func (c policyClient) PodDisruptionBudgets(namespace string) policyv1client.PodDisruptionBudgetInterface {
	all := c.PolicyV1Interface.PodDisruptionBudgets(namespace)
	if namespace == metav1.NamespaceAll { // an informer asks
		return all
	}
	return pdbClient{all, c.client}
}

const requestTime = 10 * time.Millisecond

// request serves a request after a delay, even if its sender has stopped waiting by then.
func (c *client) request(ctx context.Context, delay time.Duration, serve func() error) (err error) {
	if err := errors.Join(ctx.Err(), c.process.Err()); err != nil {
		return err
	}
	if trace := httptrace.ContextClientTrace(ctx); trace != nil {
		trace.GetConn("") // by this the plugin knows that the request has left
	}
	time.Sleep(delay)
	c.play.locked(func() { err = serve() })
	return err
}

func (c *client) requestPod(ctx context.Context, delay time.Duration, name string, serve func(*v1.Pod) error) error {
	// Requests of the same instant would be served in a random order.
	delay += time.Duration(crc32.ChecksumIEEE([]byte(name))) % time.Millisecond
	return c.request(ctx, delay, func() error {
		if c.play.pods[name] == nil {
			return apierrors.NewNotFound(podResource.GroupResource(), name)
		}
		return serve(c.play.pods[name])
	})
}

func (c pdbClient) List(ctx context.Context, _ metav1.ListOptions) (*policyv1.PodDisruptionBudgetList, error) {
	list := &policyv1.PodDisruptionBudgetList{}
	err := c.request(ctx, requestTime, func() error {
		for _, pdb := range c.play.pdbs {
			list.Items = append(list.Items, *pdb.DeepCopy())
		}
		return nil
	})
	return list, err
}

func (c podClient) Get(ctx context.Context, name string, _ metav1.GetOptions) (found *v1.Pod, err error) {
	err = c.requestPod(ctx, requestTime, name, func(pod *v1.Pod) error {
		found = pod.DeepCopy()
		return nil
	})
	return found, err
}

func conflict(pod *v1.Pod) error {
	return apierrors.NewConflict(podResource.GroupResource(), pod.Name, errors.New("the object has been modified"))
}

func (c podClient) Bind(ctx context.Context, binding *v1.Binding, _ metav1.CreateOptions) error {
	return c.requestPod(ctx, requestTime, binding.Name, func(pod *v1.Pod) error {
		if !pending(pod) {
			return conflict(pod)
		}
		c.play.bind(pod.Name, c.play.node(binding.Target.Name))
		return nil
	})
}

func (c podClient) Patch(ctx context.Context, name string, _ types.PatchType, patch []byte, _ metav1.PatchOptions,
	_ ...string) (result *v1.Pod, err error) {
	err = c.requestPod(ctx, requestTime, name, func(pod *v1.Pod) error {
		next, err := patched(pod, patch)
		if err != nil {
			return err
		}
		if next.ResourceVersion != pod.ResourceVersion {
			return conflict(pod)
		}
		if to := next.Status.NominatedNodeName; to != pod.Status.NominatedNodeName {
			c.play.note(name, "nominated to ["+to+"]")
			if to == "" {
				c.play.setbacks[name]++
			}
		}
		c.play.updatePod(name, func(pod *v1.Pod) { pod.Status = next.Status })
		result = c.play.pods[name].DeepCopy()
		return nil
	})
	return result, err
}

func patched(pod *v1.Pod, patch []byte) (*v1.Pod, error) {
	before, err := json.Marshal(pod)
	if err != nil {
		return nil, err
	}
	after, err := strategicpatch.StrategicMergePatch(before, patch, pod)
	if err != nil {
		return nil, err
	}
	next := &v1.Pod{}
	return next, json.Unmarshal(after, next)
}

func (c podClient) Delete(ctx context.Context, name string, options metav1.DeleteOptions) error {
	return c.remove(ctx, name, options, false)
}

func (c podClient) EvictV1(ctx context.Context, eviction *policyv1.Eviction) error {
	return c.remove(ctx, eviction.Name, *eviction.DeleteOptions, true)
}

// remove serves a deletion or an eviction. These are the requests that meet faults.
func (c podClient) remove(ctx context.Context, name string, options metav1.DeleteOptions, evicts bool) error {
	p := c.play
	delay, refusal := p.admissionTime, error(nil)
	p.locked(func() {
		if p.admit != nil && p.pods[name] != nil && ctx.Err() == nil {
			delay, refusal = p.admit(p.pods[name])
		}
	})
	return c.requestPod(ctx, requestTime+delay, name, func(pod *v1.Pod) error {
		if refusal != nil {
			return refusal
		}
		f, dryRun := p.nextFault(), len(options.DryRun) > 0
		p.judgeFault(f, pod)
		if err := p.precede(f, pod); err != nil {
			return err
		}
		if f == crash {
			c.crash()
		}
		pod = p.pods[name]
		if evicts {
			if err := p.charge(pod, dryRun); err != nil {
				p.note(name, "refused by its PDB")
				return err
			}
		}
		only := options.Preconditions
		switch {
		case f == crash:
			p.note(name, "its request is cut off")
			return context.Canceled
		case only != nil && only.ResourceVersion != nil && *only.ResourceVersion != pod.ResourceVersion:
			return conflict(pod)
		case dryRun, pod.DeletionTimestamp != nil:
			return nil
		}
		p.judgeEviction(pod)
		if evicts {
			p.updatePod(name, func(pod *v1.Pod) { setCondition(pod, v1.DisruptionTarget, "EvictionByEvictionAPI") })
		}
		p.terminate(pod)
		if f == lostAnswer {
			return apierrors.NewInternalError(errors.New("the answer is lost"))
		}
		return nil
	})
}

// charge is the Eviction API's check of a pod's PDB. It comes before the check of the pod's version.
func (c *cluster) charge(pod *v1.Pod, dryRun bool) error {
	pdb := c.pdbs[pod.Labels["app"]].DeepCopy()
	if pdb == nil || pod.DeletionTimestamp != nil || pod.Status.Phase == v1.PodPending {
		return nil
	}
	status := &pdb.Status
	switch {
	case !podutil.IsPodReady(pod) && status.CurrentHealthy >= status.DesiredHealthy && status.DesiredHealthy > 0:
		return nil
	case status.DisruptionsAllowed == 0:
		err := apierrors.NewTooManyRequests("the PDB allows no eviction", 0)
		err.ErrStatus.Details.Causes = []metav1.StatusCause{{Type: policyv1.DisruptionBudgetCause}}
		return err
	case dryRun:
		return nil
	}
	if status.DisruptedPods == nil {
		status.DisruptedPods = map[string]metav1.Time{}
	}
	status.DisruptedPods[pod.Name] = now()
	status.DisruptionsAllowed--
	c.storePDB(pdb)
	c.after(reactionTime, func() { c.syncPDB(pdb.Name) })
	c.after(chargeTime, func() { c.syncPDB(pdb.Name) })
	return nil
}
