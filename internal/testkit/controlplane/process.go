package controlplane

import (
	"os"
	"os/exec"
	"path/filepath"
	"syscall"
	"testing"
)

// Process is a program that runs in the background.
type Process struct {
	cmd    *exec.Cmd
	log    string
	exited chan struct{}
}

// Run starts a program with $KUBECONFIG pointing at the control plane. It is stopped when the
// test ends; if the test has failed, the end of its output is logged.
func (p *Plane) Run(t testing.TB, program string, args ...string) *Process {
	t.Helper()
	log, err := os.CreateTemp(p.dir, filepath.Base(program)+"-*.log")
	check(t, err)
	defer log.Close()
	cmd := exec.Command(program, args...)
	cmd.Dir, cmd.Env, cmd.Stdout, cmd.Stderr = p.dir, p.environment(), log, log
	cmd.SysProcAttr = exitWithParent()
	check(t, cmd.Start())
	proc := &Process{cmd: cmd, log: log.Name(), exited: make(chan struct{})}
	go func() {
		_ = cmd.Wait() // ExitCode reports the result.
		close(proc.exited)
	}()
	t.Cleanup(func() {
		proc.Stop()
		if t.Failed() {
			out := proc.Output()
			t.Logf("the end of the output of %s:\n%s", filepath.Base(program), out[max(0, len(out)-3000):])
		}
	})
	return proc
}

// Stop kills the program, if it still runs, and waits for it to exit.
func (p *Process) Stop() {
	_ = p.cmd.Process.Kill() // It fails only if the program has exited.
	<-p.exited
}

// Terminate sends the program SIGTERM, and waits for it to exit.
func (p *Process) Terminate() {
	_ = p.cmd.Process.Signal(syscall.SIGTERM) // It fails only if the program has exited.
	<-p.exited
}

// Exited reports whether the program has ended.
func (p *Process) Exited() bool {
	select {
	case <-p.exited:
		return true
	default:
		return false
	}
}

// ExitCode waits for the program to end and returns its exit code, or -1 if it was killed.
func (p *Process) ExitCode() int {
	<-p.exited
	return p.cmd.ProcessState.ExitCode()
}

// Output returns what the program has written to standard output and error so far.
func (p *Process) Output() string {
	out, err := os.ReadFile(p.log)
	if err != nil {
		return err.Error()
	}
	return string(out)
}
