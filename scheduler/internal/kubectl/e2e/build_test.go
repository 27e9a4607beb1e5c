package e2e

import (
	"cmp"
	"fmt"
	"strings"

	v1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"example.com/preemption/internal/testkit/controlplane"
)

// object writes an object in YAML's flow style.
func object(kind, name, fields string) string {
	version, kind, _ := strings.Cut(kind, " ")
	return fmt.Sprintf("{apiVersion: %s, kind: %s, metadata: {name: %s}, %s}", version, kind, name, fields)
}

// An app is a workload. Its name has no dash, so the names of its pods lead back to it.
type app struct {
	name, class     string
	cpu             float64
	replicas        int
	kind            string // Deployment if empty
	image           int
	noGrace         bool
	gpus            int
	spec, pod, main string // more fields, each followed by a comma
}

func deploy(name, class string, cpu float64) app {
	return app{name: name, class: class, cpu: cpu, replicas: 1}
}

func (a app) times(n int) app           { a.replicas = n; return a }
func (a app) as(kind, spec string) app  { a.kind = kind; a.spec += spec; return a }
func (a app) with(podFields string) app { a.pod += podFields; return a }
func (a app) newImage() app             { a.image++; return a }
func (a app) selector() string          { return "{matchLabels: {app: " + a.name + "}}" }

const (
	required  = "requiredDuringSchedulingIgnoredDuringExecution"
	claimSpec = "spec: {accessModes: [ReadWriteOnce], storageClassName: zonal, resources: {requests: {storage: 1Gi}}}"
	withDisk  = "volumeClaimTemplates: [{metadata: {name: data}, " + claimSpec + "}],"
	withGPU   = "resourceClaims: [{name: gpu, resourceClaimTemplateName: gpu}],"
	surge     = "strategy: {rollingUpdate: {maxSurge: 1, maxUnavailable: 0}},"
	recreate  = "strategy: {type: Recreate},"
	httpsPort = "ports: [{containerPort: 443, hostPort: 443}],"
	impatient = "tolerations: [{key: node.kubernetes.io/unreachable, operator: Exists, effect: NoExecute, tolerationSeconds: 1}],"
)

func zoneTerms(zone string) string {
	return "{nodeSelectorTerms: [{matchExpressions: [{key: topology.kubernetes.io/zone, operator: In, values: [" + zone + "]}]}]}"
}

func (a app) inZone(zone string) app {
	return a.with("affinity: {nodeAffinity: {" + required + ": " + zoneTerms(zone) + "}},")
}

func (a app) apart() app {
	return a.with("affinity: {podAntiAffinity: {" + required + ": [{topologyKey: kubernetes.io/hostname, labelSelector: " + a.selector() + "}]}},")
}

func (a app) spread() app {
	return a.with("topologySpreadConstraints: [{maxSkew: 1, topologyKey: topology.kubernetes.io/zone, whenUnsatisfiable: DoNotSchedule, labelSelector: " + a.selector() + "}],")
}

func (a app) String() string {
	kind, own := "apps/v1 "+cmp.Or(a.kind, "Deployment"), fmt.Sprintf("replicas: %d, selector: %s", a.replicas, a.selector())
	switch a.kind {
	case "Job":
		kind, own, a.pod = "batch/v1 Job", fmt.Sprint("parallelism: ", a.replicas), a.pod+"restartPolicy: Never,"
	case "DaemonSet":
		own = "selector: " + a.selector()
	}
	grace, limits := 3, ""
	if a.noGrace {
		grace = 0
	}
	if a.gpus > 0 {
		limits = fmt.Sprintf("limits: {example.com/gpu: %d}", a.gpus)
	}
	return object(kind, a.name, fmt.Sprintf(`spec: {%s, %s template: {metadata: {labels: {app: %s}}, spec: {%s priorityClassName: %s,
  terminationGracePeriodSeconds: %d, containers: [{%s name: main, image: "none:%d", resources: {requests: {cpu: "%v", memory: 1Gi}, %s}}]}}}`,
		own, a.spec, a.name, a.pod, a.class, grace, a.main, a.image, a.cpu, limits))
}

func appOf(pod string) string {
	name, _, _ := strings.Cut(pod, "-")
	return name
}

// nodes adds nodes. The first letter of a name is its zone.
func (c *cluster) nodes(names string, cpu int) {
	for name := range strings.FieldsSeq(names) {
		c.apply(fmt.Sprintf(`{apiVersion: v1, kind: Node, metadata: {name: %s, labels: {kubernetes.io/hostname: %[1]s, topology.kubernetes.io/zone: %.1[1]s}},
  status: {capacity: {cpu: %d, memory: 16Gi, pods: 110}, nodeInfo: {kubeletVersion: %s}, conditions: [{type: Ready, status: "True"}]}}`, name, cpu, c.Version))
	}
}

// pod waits for a pod of an app on a node, or for a pending one if node is "".
func (c *cluster) pod(app, node string) *v1.Pod {
	var found []*v1.Pod
	c.await("a pod of "+app, func() bool {
		found = c.pods(func(p *v1.Pod) bool { return alive(p) && appOf(p.Name) == app && p.Spec.NodeName == node })
		return len(found) > 0
	})
	return found[0]
}

// add creates apps whose pods stay pending.
func (c *cluster) add(apps ...app) {
	for _, a := range apps {
		c.apply(a.String())
		c.pod(a.name, "")
	}
}

// running creates an app with one pod on each of the nodes, the oldest first.
func (c *cluster) running(a app, nodes string) {
	c.apply(a.times(len(strings.Fields(nodes))).String())
	for node := range strings.FieldsSeq(nodes) {
		name := c.pod(a.name, "").Name
		binding := &v1.Binding{Name: name, Target: v1.ObjectReference{Name: node}}
		c.check(c.client.CoreV1().Pods(namespace).Bind(c.t.Context(), binding, metav1.CreateOptions{}))
		c.await(name+" to run", func() bool {
			return len(c.pods(func(p *v1.Pod) bool { return p.Name == name && p.Status.Phase == v1.PodRunning })) > 0
		})
	}
}

func (c *cluster) unready(app, node string) {
	c.patch("v1 Pod", c.pod(app, node).Name, `status: {conditions: [{type: Ready, status: "False"}]}`, "status")
}

func (c *cluster) pdb(name, limit string) {
	const kind = "policy/v1 PodDisruptionBudget"
	c.apply(object(kind, name, "spec: {selector: "+app{name: name}.selector()+", "+limit+"}"))
	c.awaitStatus(kind, name, "conditions")
}

func (c *cluster) quota(class string, cpu int) {
	c.apply(object("v1 ResourceQuota", class, fmt.Sprintf(
		"spec: {hard: {requests.cpu: %d}, scopeSelector: {matchExpressions: [{scopeName: PriorityClass, operator: In, values: [%s]}]}}", cpu, class)))
	c.awaitStatus("v1 ResourceQuota", class, "used")
}

// disks adds a volume in each zone, bound to the claims of a StatefulSet unless that is "".
func (c *cluster) disks(zones, statefulSet string) {
	c.apply(object("storage.k8s.io/v1 StorageClass", "zonal", "provisioner: kubernetes.io/no-provisioner, volumeBindingMode: WaitForFirstConsumer"))
	for i, zone := range zones {
		name, claim, ref := fmt.Sprint("disk", statefulSet, i), fmt.Sprintf("data-%s-%d", statefulSet, i), ""
		if statefulSet != "" {
			ref = "claimRef: {namespace: shop, name: " + claim + "},"
		}
		c.apply(object("v1 PersistentVolume", name, "spec: {"+ref+" capacity: {storage: 1Gi}, accessModes: [ReadWriteOnce], storageClassName: zonal, "+
			"csi: {driver: disk.example.com, volumeHandle: "+name+"}, nodeAffinity: {required: "+zoneTerms(string(zone))+"}}"))
		c.awaitStatus("v1 PersistentVolume", name, "Available")
		if statefulSet != "" {
			c.apply(object("v1 PersistentVolumeClaim", claim, claimSpec))
			c.awaitStatus("v1 PersistentVolumeClaim", claim, "Bound")
		}
	}
}

func (c *cluster) device(node string) {
	c.apply(object("resource.k8s.io/v1 DeviceClass", "gpu", "spec: {}"),
		object("resource.k8s.io/v1 ResourceSlice", node, "spec: {driver: gpu.example.com, nodeName: "+node+", devices: [{name: gpu}], pool: {name: "+node+", generation: 1, resourceSliceCount: 1}}"),
		object("resource.k8s.io/v1 ResourceClaimTemplate", "gpu", "spec: {spec: {devices: {requests: [{name: gpu, exactly: {deviceClassName: gpu}}]}}}"))
}

// fail does what the node lifecycle controller does to a node that stops reporting.
func (c *cluster) fail(node string) {
	c.locked(func() { c.dead[node] = true })
	onNode := func(p *v1.Pod) bool { return alive(p) && p.Spec.NodeName == node }
	for _, p := range c.pods(onNode) {
		c.patch("v1 Pod", p.Name, `status: {conditions: [{type: Ready, status: "False"}]}`, "status")
	}
	c.patch("v1 Node", node, "spec: {taints: [{key: node.kubernetes.io/unreachable, effect: NoExecute}, {key: node.kubernetes.io/unreachable, effect: NoSchedule}]}")
	c.await("taint eviction", func() bool { return len(c.pods(onNode)) == 0 })
}

// drain starts kubectl drain, which goes on for as long as PDBs block it.
func (c *cluster) drain(node string) *controlplane.Process {
	p := c.Run(c.t, c.Binary("kubectl"), "drain", node, "--ignore-daemonsets", "--force")
	c.await("the drain to start", func() bool { return p.Exited() || strings.Contains(p.Output(), "evicting") })
	return p
}

// shrinking asks a pod to go from 3 cpu to 1, which its kubelet has not done yet.
func (c *cluster) shrinking(app, node string) {
	name := c.pod(app, node).Name
	c.patch("v1 Pod", name, `status: {containerStatuses: [{name: main, ready: true, state: {running: {}},
  resources: {requests: {cpu: 3, memory: 1Gi}}, allocatedResources: {cpu: 3, memory: 1Gi}}]}`, "status")
	if !strings.HasPrefix(c.Version, "v1.32") { // which cannot resize
		c.patch("v1 Pod", name, "spec: {containers: [{name: main, resources: {requests: {cpu: 1}}}]}", "resize")
	}
}
