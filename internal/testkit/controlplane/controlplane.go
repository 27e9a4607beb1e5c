// Package controlplane runs a stock Kubernetes control plane for a test: etcd and an API
// server, and on request a controller manager and schedulers. There are no kubelets.
//
// The binaries come from the folder that $CONTROL_PLANE_BIN names (.ci/control-plane installs
// them); without it the test is skipped. Everything listens on loopback only and is stopped
// when the test ends.
package controlplane

import (
	"crypto/rand"
	"encoding/json"
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"
)

// BinVariable is the environment variable that names the folder of binaries.
const BinVariable = "CONTROL_PLANE_BIN"

// Plane is a running etcd and API server.
type Plane struct {
	// Kubeconfig is the path of an administrator's kubeconfig.
	Kubeconfig string
	// Version is what the API server reports, such as "v1.34.3".
	Version string

	bin, dir, url string
}

// Start starts etcd and an API server with the extra flags, and waits until it is ready.
// Authorization is RBAC. Pods need no service account, and new nodes get no taints.
func Start(t testing.TB, apiServerFlags ...string) *Plane {
	t.Helper()
	bin := os.Getenv(BinVariable)
	if bin == "" {
		t.Skipf("%s is not set; .ci/control-plane installs the binaries", BinVariable)
	}
	if !filepath.IsAbs(bin) {
		t.Fatalf("%s is %q: it must be an absolute path", BinVariable, bin)
	}
	ports := FreePorts(t, 3)
	p := &Plane{bin: bin, dir: t.TempDir(), url: "https://127.0.0.1:" + ports[0]}
	client := p.writeCertificate(t)
	token := rand.Text()
	p.Kubeconfig = p.KubeconfigFor(t, token)

	etcd, peer := "http://127.0.0.1:"+ports[1], "http://127.0.0.1:"+ports[2]
	store := p.Run(t, p.Binary("etcd"), "--data-dir=etcd", "--unsafe-no-fsync",
		"--listen-client-urls="+etcd, "--advertise-client-urls="+etcd, "--listen-peer-urls="+peer,
		"--initial-advertise-peer-urls="+peer, "--initial-cluster=default="+peer)
	server := p.Run(t, p.Binary("kube-apiserver"), append([]string{
		"--etcd-servers=" + etcd, "--bind-address=127.0.0.1", "--advertise-address=127.0.0.1",
		"--secure-port=" + ports[0], "--endpoint-reconciler-type=none",
		"--tls-cert-file=" + certFile, "--tls-private-key-file=" + keyFile,
		"--token-auth-file=" + p.WriteFile(t, token+",admin,admin,system:masters\n"),
		"--authorization-mode=RBAC", "--service-account-issuer=https://127.0.0.1",
		"--service-account-key-file=" + keyFile, "--service-account-signing-key-file=" + keyFile,
		"--service-cluster-ip-range=10.0.0.0/24",
		"--disable-admission-plugins=ServiceAccount,TaintNodesByCondition,StorageObjectInUseProtection",
	}, apiServerFlags...)...)

	defer client.CloseIdleConnections()
	for _, path := range []string{"/readyz", "/api/v1/namespaces/default"} {
		Await(t, 4*time.Minute, "the API server to answer "+path, func() bool {
			if store.Exited() || server.Exited() {
				t.Fatal("etcd or the API server has exited")
			}
			_, err := get(client, p.url+path, token)
			return err == nil
		})
	}
	body, err := get(client, p.url+"/version", token)
	check(t, err)
	var version struct{ GitVersion string }
	check(t, json.Unmarshal(body, &version))
	p.Version = version.GitVersion
	return p
}

// Binary returns the path of a stock binary, such as "kubectl".
func (p *Plane) Binary(name string) string { return filepath.Join(p.bin, name) }

// StartControllers starts a controller manager with the named controllers, such as
// "disruption" and "replicaset". It does not wait for them.
func (p *Plane) StartControllers(t testing.TB, controllers ...string) *Process {
	t.Helper()
	return p.Run(t, p.Binary("kube-controller-manager"), "--kubeconfig="+p.Kubeconfig,
		"--secure-port=0", "--leader-elect=false", "--controllers="+strings.Join(controllers, ","),
		"--flex-volume-plugin-dir="+filepath.Join(p.dir, "flex"), "--pvclaimbinder-sync-period=2s")
}

// Scheduler describes a kube-scheduler. The zero value is the stock one with its defaults.
type Scheduler struct {
	Binary   string   // the stock kube-scheduler if empty
	Profiles []string // KubeSchedulerProfiles, each in JSON
	Flags    []string
}

// StartScheduler starts a scheduler without leader election. It does not wait for it.
func (p *Plane) StartScheduler(t testing.TB, s Scheduler) *Process {
	t.Helper()
	if s.Binary == "" {
		s.Binary = p.Binary("kube-scheduler")
	}
	config := p.WriteFile(t, fmt.Sprintf(`{"apiVersion": "kubescheduler.config.k8s.io/v1",
"kind": "KubeSchedulerConfiguration", "leaderElection": {"leaderElect": false},
"clientConnection": {"kubeconfig": %q}, "profiles": [%s]}`, p.Kubeconfig, strings.Join(s.Profiles, ",")))
	flags := []string{"--config=" + config, "--bind-address=127.0.0.1", "--secure-port=0"}
	return p.Run(t, s.Binary, append(flags, s.Flags...)...)
}

// Kubectl runs kubectl as the administrator and returns its standard output. A failure ends
// the test.
func (p *Plane) Kubectl(t testing.TB, stdin string, args ...string) string {
	t.Helper()
	var stderr strings.Builder
	cmd := exec.Command(p.Binary("kubectl"), args...)
	cmd.Env, cmd.Stdin, cmd.Stderr = p.environment(), strings.NewReader(stdin), &stderr
	out, err := cmd.Output()
	if err != nil {
		t.Fatalf("kubectl %s: %v\n%s", strings.Join(args, " "), err, &stderr)
	}
	return string(out)
}

// KubeconfigFor writes a kubeconfig with the bearer token and returns its path.
func (p *Plane) KubeconfigFor(t testing.TB, token string) string {
	t.Helper()
	return p.WriteFile(t, fmt.Sprintf(`{"apiVersion": "v1", "kind": "Config", "current-context": "test",
"clusters": [{"name": "test", "cluster": {"server": %q, "certificate-authority": %q}}],
"users": [{"name": "test", "user": {"token": %q}}],
"contexts": [{"name": "test", "context": {"cluster": "test", "user": "test"}}]}`,
		p.url, filepath.Join(p.dir, certFile), strings.TrimSpace(token)))
}

// WriteFile writes a new file that lasts as long as the control plane, and returns its path.
func (p *Plane) WriteFile(t testing.TB, content string) string {
	t.Helper()
	path := filepath.Join(p.dir, rand.Text())
	check(t, os.WriteFile(path, []byte(content), 0o600))
	return path
}

// environment keeps programs away from the user's own clusters and proxies.
func (p *Plane) environment() []string {
	return []string{"PATH=" + os.Getenv("PATH"), "HOME=" + p.dir, "KUBECONFIG=" + p.Kubeconfig}
}

// Await polls until done reports true, and ends the test if that takes longer than timeout.
func Await(t testing.TB, timeout time.Duration, what string, done func() bool) {
	t.Helper()
	for deadline := time.Now().Add(timeout); !done(); time.Sleep(100 * time.Millisecond) {
		if time.Now().After(deadline) {
			t.Fatalf("waited %v for %s", timeout, what)
		}
	}
}

// FreePorts returns n different loopback ports that are not in use.
func FreePorts(t testing.TB, n int) []string {
	t.Helper()
	ports := make([]string, n)
	for i := range ports {
		l, err := net.Listen("tcp", "127.0.0.1:0")
		check(t, err)
		defer l.Close()
		ports[i] = fmt.Sprint(l.Addr().(*net.TCPAddr).Port)
	}
	return ports
}

func check(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
