package dump

import (
	"fmt"
	"io/fs"
	"os"
	"regexp"
	"slices"
	"strings"
)

// kustomizeGroup is the API group of kustomize's own files. They need not state it.
const kustomizeGroup = "kustomize.config.k8s.io"

var kustomizationNames = []string{"kustomization.yaml", "kustomization.yml", "Kustomization"}

func isKustomization(entry os.DirEntry) bool {
	return !entry.IsDir() && slices.Contains(kustomizationNames, entry.Name())
}

func isKustomizationFile(path string) bool {
	info, err := os.Stat(path)
	return err == nil && isKustomization(fs.FileInfoToDirEntry(info))
}

var plainWord = regexp.MustCompile(`^[\w./-]+$`)

// errKustomization refuses a directory whose files are not what kustomize makes of them.
func errKustomization(dir string) error {
	if !plainWord.MatchString(dir) {
		dir = "'" + strings.ReplaceAll(dir, "'", `'\''`) + "'"
	}
	return fmt.Errorf("a kustomization is not a manifest, and has to be built first: "+
		"kubectl kustomize %s | kubectl preemption ... --pod-file -", dir)
}
