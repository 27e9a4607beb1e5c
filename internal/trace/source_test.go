package trace

import (
	"bytes"
	"io"
	"os"
	"path/filepath"
	"reflect"
	"strings"
	"testing"

	"example.com/preemption/testdata/openb"
)

func folderWith(t *testing.T, name string, content []byte) Source {
	t.Helper()
	folder := t.TempDir()
	if err := os.WriteFile(filepath.Join(folder, name), content, 0o666); err != nil {
		t.Fatal(err)
	}
	return Source(folder)
}

func TestSourceReadsItsFolder(t *testing.T) {
	text, err := Unzipped(nodeFile+".gz", bytes.NewReader(openb.Nodes))
	if err != nil {
		t.Fatal(err)
	}
	plain, err := io.ReadAll(text)
	if err != nil {
		t.Fatal(err)
	}
	renamed := bytes.ReplaceAll(plain, []byte("sample-"), []byte("my-"))
	if nodes, err := folderWith(t, nodeFile, renamed).Nodes(); err != nil || nodes[0].Name != "my-node-0000" {
		t.Errorf("a plain file is not read: error %v", err)
	}
	want, _ := Generated.Pods()
	if pods, err := folderWith(t, podFile+".gz", openb.Pods).Pods(); err != nil || !reflect.DeepEqual(pods, want) {
		t.Errorf("a gzipped file is not read: error %v", err)
	}

	const header = "sn,cpu_milli,memory_mib,gpu,model\n"
	for want, source := range map[string]Source{
		"has no " + nodeFile:                          Source(t.TempDir()),
		"has 0 rows, but the published file has 1523": folderWith(t, nodeFile, []byte(header)),
		nodeFile + ": line 2: column gpu":             folderWith(t, nodeFile, []byte(header+"a,1,1,x,\n")),
	} {
		if _, err := source.Nodes(); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("the error is %v, want it to contain %q", err, want)
		}
	}
}
