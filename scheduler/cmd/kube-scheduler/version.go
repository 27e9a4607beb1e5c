package main

import _ "example.com/preemption/scheduler/cmd/kube-scheduler/internal/buildversion" // sets the version
