package controlplane

import "syscall"

// exitWithParent covers tests that time out or are killed, and so run no cleanup.
func exitWithParent() *syscall.SysProcAttr {
	return &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL}
}
