package main

import (
	"crypto/tls"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	configv1 "k8s.io/kube-scheduler/config/v1"
	"sigs.k8s.io/yaml"

	"example.com/preemption/internal/testkit/controlplane"
)

// inForce returns the configuration with which the binary would run.
func inForce(t *testing.T, config string, flags ...string) (completed configv1.KubeSchedulerConfiguration) {
	t.Helper()
	in, out := filepath.Join(t.TempDir(), "in.yaml"), filepath.Join(t.TempDir(), "out.yaml")
	config = "apiVersion: kubescheduler.config.k8s.io/v1\nkind: KubeSchedulerConfiguration\n" + config
	if err := os.WriteFile(in, []byte(config), 0o600); err != nil {
		t.Fatal(err)
	}
	self, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	nowhere := "--master=http://127.0.0.1:" + controlplane.FreePorts(t, 1)[0]
	flags = append([]string{"--config=" + in, "--write-config-to=" + out, "--secure-port=0", nowhere}, flags...)
	if log, err := exec.CommandContext(t.Context(), self, flags...).CombinedOutput(); err != nil {
		t.Fatalf("%v:\n%s", err, log)
	}
	data, err := os.ReadFile(out)
	if err == nil {
		err = yaml.Unmarshal(data, &completed)
	}
	if err != nil {
		t.Fatal(err)
	}
	return completed
}

func TestLeaseIsNamedAfterTheFirstProfile(t *testing.T) {
	const own = "profiles: [{schedulerName: batch}, {schedulerName: web}]"
	for _, c := range []struct {
		config string
		flags  []string
		want   string
	}{
		{config: own, want: "batch"},
		{config: own + "\nleaderElection: {leaderElect: true}", want: "batch"},
		{config: own + "\nleaderElection: {resourceName: mine}", want: "mine"},
		{config: own + "\nleaderElection: {resourceName: kube-scheduler}", want: "kube-scheduler"},
		{config: own, flags: []string{"--leader-elect-resource-name=kube-scheduler"}, want: "kube-scheduler"},
		{config: "profiles: [{schedulerName: batch}, {schedulerName: default-scheduler}]", want: "kube-scheduler"},
		{config: "profiles: [{}]", want: "kube-scheduler"},
	} {
		if got := inForce(t, c.config, c.flags...).LeaderElection.ResourceName; got != c.want {
			t.Errorf("%s with the flags %q: the lease is %s, want %s", c.config, c.flags, got, c.want)
		}
	}
}

func withoutLeaderElection(config string) string {
	return config[:strings.Index(config, "leaderElection:")] + config[strings.Index(config, "profiles:"):]
}

func TestLeasesOnControlPlane(t *testing.T) {
	c := startCluster(t)

	t.Run("the default scheduler keeps its lease across a restart", func(t *testing.T) {
		c.in(t).node("n", 4)
		startStock := func() *controlplane.Process {
			return c.Run(t, c.Binary("kube-scheduler"), "--kubeconfig="+c.Kubeconfig, "--bind-address=127.0.0.1", "--secure-port=0")
		}
		stock := startStock()
		c.pod(podSpec{name: "before", priority: 10, cpu: 1, scheduler: "default-scheduler"})
		c.awaitRunning("before", 1)

		c.start("", withoutLeaderElection(sample(t)))
		c.pod(podSpec{name: "own", priority: 10, cpu: 1})
		stock.Terminate()
		c.awaitRunning("own", 1)

		startStock()
		c.pod(podSpec{name: "after", priority: 10, cpu: 1, scheduler: "default-scheduler"})
		c.awaitRunning("after", 1)
	})

	for profile, want := range map[string]string{
		"batch":   "may not get and update the lease kube-system/batch",
		"Batch_1": "cannot be named after the profile",
	} {
		t.Run("the lease of "+profile+" is refused only if it is needed", func(t *testing.T) {
			config := withoutLeaderElection(sample(t, "schedulerName: "+schedulerName, "schedulerName: "+profile))
			c.in(t).wantFailure(c.start("", config), want)

			c.node("n", 1)
			c.pod(podSpec{name: "own", priority: 10, cpu: 1, scheduler: profile})
			c.start("", config, "--leader-elect=false")
			c.awaitRunning("own", 1)
		})
	}

	t.Run("a standby becomes ready in spite of delayCacheUntilActive", func(t *testing.T) {
		c.in(t).node("n", 1)
		config, port := sample(t)+"delayCacheUntilActive: true", controlplane.FreePorts(t, 1)[0]
		c.start("", config)
		c.urgent("first")
		c.awaitRunning("first", 1)

		standby := c.start("", config, "--secure-port="+port)
		kubelet := &http.Client{Transport: &http.Transport{TLSClientConfig: &tls.Config{InsecureSkipVerify: true}}} // as a probe does
		c.await("the standby to be ready", func() bool {
			response, err := kubelet.Get("https://127.0.0.1:" + port + "/readyz")
			return err == nil && response.Body.Close() == nil && response.StatusCode == http.StatusOK
		})
		if !strings.Contains(standby.Output(), "Ignoring delayCacheUntilActive") {
			t.Error("the log does not say that the setting is ignored")
		}
	})

	t.Run("a lone instance waits for the API server", func(t *testing.T) {
		c.in(t).node("n", 1)
		c.urgent("urgent")
		c.down.Store(true)
		scheduler := c.start("", sample(t))
		c.await("a second try", func() bool { return strings.Count(scheduler.Output(), "Waiting for the API server") > 1 })
		c.down.Store(false)
		c.awaitRunning("urgent", 1)
	})
}
