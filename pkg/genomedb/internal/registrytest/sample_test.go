// Package registrytest tests genomedb, and the search for IDs, on data that load and sample write.
//
// Both import genomedb. If these tests stood beside its internal tests, Go would compile every package between them a
// second time.
package registrytest

import (
	"os"
	"path/filepath"
	"sync"
	"testing"

	"mirrornet/pkg/genomedb"
	"mirrornet/pkg/genomedb/sample"
)

var generated struct {
	sync.Mutex
	content []byte
}

// writeSample writes the sample genome to a file. It is generated once per process.
func writeSample(t testing.TB, file string) {
	t.Helper()
	generated.Lock()
	defer generated.Unlock()

	if generated.content != nil {
		must(t, os.WriteFile(file, generated.content, 0o644))
		return
	}

	must(t, sample.Write(t.Context(), file))
	content, err := os.ReadFile(file)
	must(t, err)
	generated.content = content
}

// openSample opens a private copy of the sample genome. The caller closes it.
func openSample(t testing.TB) *genomedb.Registry {
	t.Helper()
	file := filepath.Join(t.TempDir(), "sample.sqlite")
	writeSample(t, file)

	r, err := genomedb.Open(t.Context(), genomedb.Config{SQLite: file})
	must(t, err)
	return r
}
