//go:build !linux

package controlplane

import "syscall"

func exitWithParent() *syscall.SysProcAttr { return nil }
