package replica

import (
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"mirrornet/pkg/genome/genomedb/folder"
	"mirrornet/pkg/protocol/manifest"
)

func TestPartialReplicaHoldsWhatItsDatabasesNeed(t *testing.T) {
	var m manifest.Manifest
	for owner, kinds := range map[string]string{
		"homo_sapiens": "core chain variation funcgen", "mus_musculus": "core chain",
		"multi": "stable_ids ontology metadata homologies compara",
	} {
		for kind := range strings.FieldsSeq(kinds) {
			m.Databases = append(m.Databases, manifest.Database{Name: owner + "_" + kind, Owner: owner, Kind: kind})
		}
	}

	want := folder.Selection{Species: []string{"homo_sapiens"}, Kinds: []string{"variation"}}
	lacks, _, err := lacking(&m, want, past{})
	must(t, err)
	wantNames(t, "lacking", slices.Sorted(maps.Keys(lacks)),
		"homo_sapiens_funcgen", "multi_compara", "mus_musculus_chain", "mus_musculus_core")
}

func TestEachChangeOfAFileEndsItsStamp(t *testing.T) {
	dir, then := t.TempDir(), time.Unix(1e9, 0)
	write := func(name, text string, at time.Time) {
		must(t, os.WriteFile(filepath.Join(dir, name), []byte(text), 0o644))
		must(t, os.Chtimes(filepath.Join(dir, name), at, at))
	}

	for name, change := range map[string]func(){
		"nothing": func() {},
		"time":    func() { write("a", "2", then.Add(time.Second)) },
		"size":    func() { write("a", "12", then) },
		"removal": func() { must(t, os.Remove(dir+"/a")) },
		"replacement": func() {
			write("b", "2", then)
			must(t, os.Rename(dir+"/b", dir+"/a"))
		},
	} {
		write("a", "1", then)
		stamp, err := os.Stat(dir + "/a")
		must(t, err)

		change()
		if (stamps{"a": stamp}).changed(dir) != (name != "nothing") {
			t.Errorf("%s: the wrong verdict", name)
		}
	}
}
