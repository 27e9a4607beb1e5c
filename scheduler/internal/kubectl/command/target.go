package command

import (
	"cmp"
	"errors"
	"fmt"
	"strings"

	"example.com/preemption/scheduler/internal/kubectl/situation"
)

// A target is what a command is asked about.
type target struct {
	kind      string
	prefix    string // what stood before a slash
	namespace string // "" if it is not said
	name      string
}

// targetKinds maps the kinds that can be asked about to their short names.
var targetKinds = map[string]string{
	"Pod": "po", "PodGroup": "", "Deployment": "deploy", "ReplicaSet": "rs", "StatefulSet": "sts", "DaemonSet": "ds", "Job": "",
	"CronJob": "cj", "ReplicationController": "rc", "Rollout": "ro", "JobSet": "", "PyTorchJob": "", "TFJob": "", "MPIJob": "",
	"RayCluster": "", "LeaderWorkerSet": "lws",
}

// kindNamed accepts kubectl's names for a kind, with or without its API group.
func kindNamed(name string) (string, bool) {
	name, _, _ = strings.Cut(strings.ToLower(name), ".")
	for kind, short := range targetKinds {
		if strings.EqualFold(strings.TrimSuffix(name, "s"), kind) || name == short && short != "" {
			return kind, true
		}
	}
	return "", false
}

// preferPod reads jobs/x as NAMESPACE/NAME if there is such a pod.
func (o *source) preferPod(s *situation.Situation, t target) target {
	if t.kind != "Pod" && t.kind != "PodGroup" && cmp.Or(o.namespace(), t.prefix) == t.prefix && s.Cluster.Pod(t.prefix, t.name) != nil {
		return target{kind: "Pod", namespace: t.prefix, name: t.name}
	}
	return t
}

// parseTarget reads NAME, TYPE/NAME, TYPE NAME or NAMESPACE/NAME.
func parseTarget(args []string) (target, error) {
	if len(args) == 0 {
		return target{}, errors.New("name a pod")
	}
	if len(args) == 2 {
		kind, known := kindNamed(args[0])
		if !known {
			return target{}, fmt.Errorf("%q is no type that can be asked about (pod, podgroup, deployment, job and other workloads); for several pods, ask one after another or use --all-pending with -l", args[0])
		}
		if strings.Contains(args[1], "/") {
			return target{}, fmt.Errorf("%q: there is no need for a type or a namespace before the name when the type is given as well", args[1])
		}
		return target{kind: kind, name: args[1]}, nil
	}
	if len(args) > 2 {
		return target{}, errors.New("ask about one pod at a time, or use --all-pending with -l")
	}
	before, name, ok := strings.Cut(args[0], "/")
	if !ok {
		return target{kind: "Pod", name: args[0]}, nil
	}
	if name == "" || before == "" || strings.Contains(name, "/") {
		return target{}, fmt.Errorf("%q: want NAME, TYPE/NAME or NAMESPACE/NAME", args[0])
	}
	if kind, known := kindNamed(before); known {
		return target{kind: kind, prefix: before, name: name}, nil
	}
	return target{kind: "Pod", namespace: before, name: name}, nil
}

// target reads the arguments and says in which namespace to look.
func (o *source) target(args []string) (target, error) {
	t, err := parseTarget(args)
	if err != nil {
		return t, err
	}
	if ns := o.namespace(); t.namespace != "" && ns != "" && t.namespace != ns {
		return t, fmt.Errorf("pod %s/%s is in another namespace than -n %s", t.namespace, t.name, ns)
	}
	if t.namespace == "" {
		t.namespace = o.defaultNamespace()
	}
	return t, nil
}
