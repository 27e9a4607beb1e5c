// Package waiting has what the library's wait for terminating pods shares with the simulation and the plugins.
package waiting

import "time"

// CleanUp is how long after its grace period a pod is still awaited. A kubelet kills the pod when that period ends, and
// reports it a little later.
const CleanUp = 10 * time.Second

// A Claim names a PersistentVolumeClaim. The library knows no volumes, so the filters that do tell it of a pod's claims.
type Claim struct{ Namespace, Name string }
