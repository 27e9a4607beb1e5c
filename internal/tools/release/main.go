// Release writes the four public modules into a folder that serves as a GOPROXY.
// scripts/release runs it.
package main

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"io/fs"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"golang.org/x/mod/modfile"
	"golang.org/x/mod/module"
	"golang.org/x/mod/zip"
)

const (
	rootPath   = "example.com/preemption"
	kubernetes = "k8s.io/kubernetes"
)

func main() {
	if len(os.Args) != 4 {
		fmt.Fprintln(os.Stderr, "usage: release CHECKOUT VERSION FOLDER")
		os.Exit(2)
	}
	if err := release(os.Args[1], os.Args[2], os.Args[3]); err != nil {
		fmt.Fprintln(os.Stderr, "release:", err)
		os.Exit(1)
	}
}

// release packs all modules before it writes any, so that an error leaves no partial version.
func release(checkout, version, proxy string) error {
	if module.Check(rootPath, version) != nil || module.CanonicalVersion(version) != version {
		return fmt.Errorf("version %q: want one of major version 0 or 1, such as v0.1.0", version)
	}
	files := map[string][]byte{}
	for _, sub := range []string{".", "kube", "kube/postfilter", "scheduler"} {
		m, dir := module.Version{Path: path.Join(rootPath, sub), Version: version}, filepath.Join(checkout, sub)
		base := filepath.Join(proxy, m.Path, "@v")
		list, err := os.ReadFile(filepath.Join(base, "list"))
		if err != nil && !os.IsNotExist(err) {
			return err
		}
		if slices.Contains(strings.Fields(string(list)), version) {
			return fmt.Errorf("%s already has %s, and Go expects a version never to change: choose another", proxy, m)
		}
		mod, err := releasedGoMod(dir, version)
		if err != nil {
			return err
		}
		archive, err := pack(m, checkout, dir, mod)
		if err != nil {
			return err
		}
		files[filepath.Join(base, version+".mod")] = mod
		files[filepath.Join(base, version+".zip")] = archive
		files[filepath.Join(base, version+".info")] = fmt.Appendf(nil, "{\"Version\": %q}\n", version)
		files[filepath.Join(base, "list")] = fmt.Appendln(list, version)
	}
	for name, data := range files {
		if err := os.MkdirAll(filepath.Dir(name), 0o755); err != nil {
			return err
		}
		if err := os.WriteFile(name, data, 0o644); err != nil {
			return err
		}
	}
	return nil
}

// releasedGoMod returns a module's go.mod with versions in the place of replace directives.
func releasedGoMod(dir, version string) ([]byte, error) {
	f, err := readGoMod(filepath.Join(dir, "go.mod"))
	if err != nil {
		return nil, err
	}
	for _, r := range f.Replace {
		replaced := r.Old
		if !strings.HasPrefix(replaced.Path, rootPath) {
			return nil, fmt.Errorf("%s replaces %s, which importers would not see: require a version instead", f.Syntax.Name, replaced.Path)
		}
		if err := f.DropReplace(replaced.Path, replaced.Version); err != nil {
			return nil, err
		}
		if err := f.AddRequire(replaced.Path, version); err != nil {
			return nil, err
		}
	}
	if requires(f, kubernetes) {
		if err := requireStaging(f, dir); err != nil {
			return nil, err
		}
	}
	f.Cleanup()
	f.SortBlocks()
	return f.Format()
}

// requireStaging gives a version to every module that Kubernetes requires at v0.0.0. The build
// needs only some of them, and go mod tidy drops the rest, but an importer's go list -m all
// looks them all up.
func requireStaging(f *modfile.File, dir string) error {
	out, err := output(dir, "go", "mod", "download", "-json", kubernetes)
	if err != nil {
		return err
	}
	var found struct{ Version, GoMod string }
	if err := json.Unmarshal(out, &found); err != nil {
		return err
	}
	upstream, err := readGoMod(found.GoMod)
	if err != nil {
		return err
	}
	for _, r := range upstream.Require {
		if r.Mod.Version == "v0.0.0" && !requires(f, r.Mod.Path) {
			f.AddNewRequire(r.Mod.Path, "v0"+strings.TrimPrefix(found.Version, "v1"), true)
		}
	}
	return nil
}

func requires(f *modfile.File, modulePath string) bool {
	return slices.ContainsFunc(f.Require, func(r *modfile.Require) bool { return r.Mod.Path == modulePath })
}

func readGoMod(name string) (*modfile.File, error) {
	data, err := os.ReadFile(name)
	if err != nil {
		return nil, err
	}
	return modfile.Parse(name, data, nil)
}

// pack zips the files that git tracks. Package zip leaves out those of nested modules.
func pack(m module.Version, checkout, dir string, mod []byte) ([]byte, error) {
	tracked, err := output(dir, "git", "ls-files", "-z")
	if err != nil {
		return nil, err
	}
	files := []zip.File{file{"LICENSE", filepath.Join(checkout, "LICENSE"), nil}, file{"go.mod", filepath.Join(dir, "go.mod"), mod}}
	for name := range strings.SplitSeq(strings.TrimSuffix(string(tracked), "\x00"), "\x00") {
		if name != "LICENSE" && name != "go.mod" {
			files = append(files, file{name, filepath.Join(dir, name), nil})
		}
	}
	var archive bytes.Buffer
	err = zip.Create(&archive, m, files)
	return archive.Bytes(), err
}

// A file is one on disk, with other content unless that is nil.
type file struct {
	name, onDisk string
	content      []byte
}

func (f file) Path() string { return f.name }

func (f file) Lstat() (fs.FileInfo, error) {
	info, err := os.Lstat(f.onDisk)
	if err != nil || f.content == nil {
		return info, err
	}
	return resized{info, int64(len(f.content))}, nil
}

func (f file) Open() (io.ReadCloser, error) {
	if f.content == nil {
		return os.Open(f.onDisk)
	}
	return io.NopCloser(bytes.NewReader(f.content)), nil
}

type resized struct {
	fs.FileInfo
	size int64
}

func (r resized) Size() int64 { return r.size }

func output(dir, name string, args ...string) ([]byte, error) {
	cmd := exec.Command(name, args...)
	cmd.Dir, cmd.Stderr = dir, os.Stderr
	out, err := cmd.Output()
	if err != nil {
		return nil, fmt.Errorf("%s in %s: %w", cmd, dir, err)
	}
	return out, nil
}
