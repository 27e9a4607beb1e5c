// Package buildversion, when imported, gives Kubernetes' code the version that it reports in
// --version, the log and the metric kubernetes_build_info, such as v1.37.4+preemption.v0.4.0.
//
// Upstream sets it only with linker flags, which go build and go install do not pass. This is not
// in package main because the metric is set during initialization: Go initializes packages in the
// order of their paths as their imports allow, so this one comes before the metric's.
package buildversion

import (
	"cmp"
	"regexp"
	"runtime/debug"
	"strings"
	_ "unsafe" // for go:linkname

	"k8s.io/component-base/version"
)

// release is this project's version. The Dockerfile sets it; the default is the module's.
var release string

// SetDynamicVersion accepts only versions whose numbers equal this variable's.
//
//go:linkname gitVersion k8s.io/component-base/version.gitVersion
var gitVersion string

func init() {
	info, ok := debug.ReadBuildInfo()
	if !ok || !strings.HasPrefix(gitVersion, "v0.0.0-master") {
		return // unknown, or set by a packager
	}
	for _, module := range info.Deps {
		if module.Path == "k8s.io/kubernetes" {
			gitVersion = module.Version + "+" + metadata(cmp.Or(release, info.Main.Version, "devel"))
		}
	}
	_ = version.SetDynamicVersion(gitVersion) // cannot fail for gitVersion itself
}

// metadata keeps of a release what a semantic version allows after its "+".
func metadata(release string) string {
	return strings.Join(regexp.MustCompile(`[0-9A-Za-z-]+`).FindAllString("preemption."+release, -1), ".")
}
