//go:build !unix

package cputime

import (
	"testing"
	"time"
)

func used(*testing.B) time.Duration { return 0 }
