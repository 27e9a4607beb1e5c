package api_test

import (
	"go/ast"
	"go/token"
	"go/types"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"example.com/preemption/internal/testkit/size"
)

// layers lists the root's files by layer, lowest first. A file belongs to the last
// layer that has a matching pattern.
var layers = []struct{ name, patterns string }{
	{"model", "pod*.go node.go selector.go"},
	{"rules", "release.go mode.go group*.go text.go victim*.go importance.go pdb*.go filter*.go " +
		"fit.go reprieve*.go best.go policy*.go candidate*.go sampling.go queue.go gang.go"},
	{"state", "cluster*.go"},
	{"decision", "evaluator*.go extender.go query*.go result*.go"},
	{"engine", "engine*.go"},
	{"tenants", "tenant*.go"},
	{"one pod", "preempt.go revision*.go wait*.go"},
	{"gangs", "gang_*.go placer*.go wait_gang.go"},
	{"entry points", "doc.go unpublished.go preempt_*.go explain.go cluster_commit.go schedule*.go"},
}

// layerOf returns the index of a file's layer, or -1.
func layerOf(file string) int {
	for i, layer := range slices.Backward(layers) {
		for pattern := range strings.FieldsSeq(layer.patterns) {
			if ok, _ := filepath.Match(pattern, file); ok {
				return i
			}
		}
	}
	return -1
}

// spanningFile has one subject, which concerns several layers. Each of its declarations belongs to the lowest layer that has
// all that it uses.
const spanningFile = "stuck.go"

// A place is a file of the root, or one declaration of the spanning file.
type place struct {
	file        string
	declaration token.Pos
}

// A use is a name of the root that one place takes from another. Methods and fields count too.
type use struct {
	from, to place
	name     types.Object
}

// A file uses declarations of its own layer and of those below. With -v the test also says how wide each border is.
func TestLayers(t *testing.T) {
	size.Slow(t)
	t.Chdir(root)
	files, _ := sources(t)
	layer := make(map[place]int)
	for _, name := range files {
		if layer[place{file: name}] = layerOf(name); layerOf(name) < 0 && name != spanningFile {
			t.Fatalf("%s is in no layer: add it to the table", name)
		}
	}
	all := uses(t, files)
	for hasRisen := true; hasRisen; {
		hasRisen = false
		for u := range all {
			if u.from.file == spanningFile && layer[u.from] < layer[u.to] {
				layer[u.from], hasRisen = layer[u.to], true
			}
		}
	}

	crossing := make(map[types.Object]int) // each private name that a higher layer uses, and its own layer
	for u := range all {
		switch from, to := layer[u.from], layer[u.to]; {
		case from < to:
			t.Errorf("%s (%s) uses %s of %s (%s), a layer above", u.from.file, layers[from].name, u.name.Name(), u.to.file, layers[to].name)
		case from > to && !u.name.Exported():
			crossing[u.name] = to
		}
	}
	widths := make([]int, len(layers))
	for _, i := range crossing {
		widths[i]++
	}
	for i, width := range widths[:len(layers)-1] {
		t.Logf("%4d private names of the layer %q are used above it", width, layers[i].name)
	}
}

func uses(t *testing.T, files []string) map[use]bool {
	t.Helper()
	set, pkg, info := check(t, files)
	var declarations []ast.Decl
	for node := range info.Scopes {
		if file, ok := node.(*ast.File); ok && set.File(file.Pos()).Name() == spanningFile {
			declarations = file.Decls
		}
	}
	placeOf := func(pos token.Pos) place {
		p := place{file: set.File(pos).Name()}
		if i := slices.IndexFunc(declarations, func(d ast.Decl) bool { return d.Pos() <= pos && pos < d.End() }); i >= 0 {
			p.declaration = declarations[i].Pos()
		}
		return p
	}
	all := make(map[use]bool)
	for id, object := range info.Uses {
		switch instance := object.(type) { // all instances of a generic member are one name
		case *types.Func:
			object = instance.Origin()
		case *types.Var:
			object = instance.Origin()
		}
		if object.Pkg() == pkg {
			all[use{placeOf(id.Pos()), placeOf(object.Pos()), object}] = true
		}
	}
	return all
}
