package dump

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
)

// standardInput is the file name that stands for it.
const standardInput = "-"

// A loader reads files, directories and URLs, and counts what it passes over.
type loader struct {
	scanner   scanner // copied for each source
	pages     pages
	recursive bool
	manifest  bool // a dump may lie beside a kustomization, but a manifest may not
	stdin     io.Reader
	contents  *Contents
	visited   map[string]bool // directories, with links resolved
}

func (l *loader) load(name string) error {
	if name == standardInput {
		return l.read(l.stdin, "standard input", false)
	}
	if strings.HasPrefix(name, "http://") || strings.HasPrefix(name, "https://") {
		return l.download(name)
	}
	info, err := os.Stat(name)
	switch {
	case errors.Is(err, fs.ErrNotExist):
		return fmt.Errorf("the path %q does not exist", name)
	case err != nil:
		return err
	case !info.IsDir():
		return l.file(name, false)
	}
	l.visited = map[string]bool{}
	n, err := l.directory(name)
	if err == nil && n == 0 {
		err = fmt.Errorf("the directory %q has no .json, .yaml or .yml files (-R reads subdirectories)", name)
	}
	return err
}

func (l *loader) download(url string) error {
	answer, err := http.Get(url) //nolint:gosec // the user names it
	if err != nil {
		return err
	}
	defer answer.Body.Close()
	if answer.StatusCode != http.StatusOK {
		return fmt.Errorf("%s: the server answers %s", url, answer.Status)
	}
	return l.read(answer.Body, url, false)
}

// directory reads the JSON and YAML files in order, following links, and counts them.
func (l *loader) directory(dir string) (files int, err error) {
	resolved, err := filepath.Abs(dir)
	if err == nil {
		resolved, err = filepath.EvalSymlinks(resolved)
	}
	if err != nil || l.visited[resolved] {
		return 0, err
	}
	l.visited[resolved] = true
	entries, err := os.ReadDir(dir)
	if err != nil {
		return 0, err
	}
	if l.manifest && slices.ContainsFunc(entries, isKustomization) {
		return 0, fmt.Errorf("%s: %w", dir, errKustomization(dir))
	}
	for _, entry := range entries {
		path, n := filepath.Join(dir, entry.Name()), 0
		extension := filepath.Ext(strings.TrimSuffix(strings.ToLower(path), ".gz"))
		info, statErr := os.Stat(path)
		switch isDir := statErr == nil && info.IsDir(); {
		case isDir && l.recursive:
			n, err = l.directory(path)
		case isDir:
			l.contents.skippedDirs.add(path)
		case slices.Contains([]string{".json", ".yaml", ".yml"}, extension):
			n, err = 1, l.file(path, true)
		default:
			l.contents.otherFiles.add(path)
		}
		if err != nil {
			return 0, err
		}
		files += n
	}
	return files, nil
}

func (l *loader) file(name string, found bool) error {
	f, err := os.Open(name)
	if err != nil {
		return err
	}
	defer f.Close()
	return l.read(f, name, found)
}

// read reads one source. One that was found in a directory may be foreign, but a
// damaged file of Kubernetes objects is an error there too.
func (l *loader) read(r io.Reader, source string, found bool) error {
	s, objects := l.scanner, 0
	s.source, s.arrays, s.skip = source, found, l.contents.skipLine
	s.emit = func(p piece) error {
		if p.kind == "" || p.version == "" {
			if p.kind != "" && byKind(p.kind) != nil || p.version != "" && bytes.Contains(p.json, []byte(`"metadata":`)) {
				objects++ // damaged, not foreign
			}
			return fmt.Errorf("%v: the object does not say its apiVersion and kind, so it is %w", p.at, errNoObject)
		}
		objects++
		return l.scanner.emit(p)
	}
	err := s.scan(r)
	if objects == 0 && (err == nil && !s.versioned || found && (!s.versioned || errors.Is(err, errNoObject))) {
		l.contents.foreignFiles.add(source)
		return nil
	}
	return err
}
