package client

import (
	"context"
	"fmt"
	"strings"

	v1 "k8s.io/api/core/v1"
	eventsv1 "k8s.io/api/events/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/kubernetes"

	"example.com/preemption"
	"example.com/preemption/internal/redact"
	"example.com/preemption/kube/stable"
)

// maxNote is the API server's limit on the text of an event, in bytes.
const maxNote = 1024

// MarkUnschedulable says why a pod is pending, with kube-scheduler's condition PodScheduled and its
// event FailedScheduling. Autoscalers add nodes for pods with that condition.
//
// Where the library's reasons name a PDB or a workload of another namespace, the message gets "in another namespace"
// instead of that name. Log the message if you need the names.
//
// It writes nothing if the pod has that message already, or has changed since it was converted: the
// change leads to another attempt. So it can be called in every cycle.
func MarkUnschedulable(ctx context.Context, c kubernetes.Interface, pod *preemption.Pod, message string) error {
	object := stable.PodOf(pod)
	if object == nil {
		return fmt.Errorf("mark pod %s unschedulable: it was not converted from a Kubernetes pod", pod)
	}
	message = redact.Text(message, pod.Namespace)
	condition := v1.PodCondition{
		Type: v1.PodScheduled, Status: v1.ConditionFalse, Reason: v1.PodReasonUnschedulable,
		Message: message, LastTransitionTime: metav1.Now(),
	}
	for _, old := range object.Status.Conditions {
		if old.Type != condition.Type || old.Status != condition.Status {
			continue
		}
		if old.Reason == condition.Reason && old.Message == message {
			return nil
		}
		condition.LastTransitionTime = old.LastTransitionTime
	}
	err := patchStatus(ctx, c, pod, object.ResourceVersion, status{Conditions: []v1.PodCondition{condition}})
	if apierrors.IsConflict(err) || apierrors.IsNotFound(err) {
		return nil
	}
	if err == nil {
		_, err = c.EventsV1().Events(pod.Namespace).Create(ctx, failedScheduling(object, message), metav1.CreateOptions{})
	}
	if err != nil {
		return fmt.Errorf("mark pod %s unschedulable: %w", pod, err)
	}
	return nil
}

func failedScheduling(pod *v1.Pod, message string) *eventsv1.Event {
	now, scheduler := metav1.NowMicro(), schedulerOf(pod)
	return &eventsv1.Event{
		// The pod's name may be too long for a suffix.
		Namespace: pod.Namespace, Name: fmt.Sprintf("%s.%x", pod.UID, now.UnixNano()),
		EventTime:           now,
		ReportingController: scheduler,
		ReportingInstance:   scheduler,
		Type:                v1.EventTypeWarning,
		Reason:              "FailedScheduling",
		Action:              "Scheduling",
		Regarding:           v1.ObjectReference{APIVersion: "v1", Kind: "Pod", Namespace: pod.Namespace, Name: pod.Name, UID: pod.UID},
		Note:                strings.ToValidUTF8(message[:min(len(message), maxNote)], ""),
	}
}
