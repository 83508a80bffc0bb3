package vep_test

import (
	"context"
	"net/http"
	"os"
	"slices"
	"sync"
	"testing"

	"mirrornet/pkg/ensembl/goldentest"
	"mirrornet/pkg/ensembl/vep"
	"mirrornet/pkg/internal/testlength"
)

var sharedSample struct {
	sync.Mutex
	origin   http.Handler
	cleanups []func()
}

func TestMain(m *testing.M) {
	m.Run()

	for _, cleanup := range slices.Backward(sharedSample.cleanups) {
		cleanup()
	}
}

// sampleOrigin returns an origin of the sample genome. The tests share one. In a long run of the full size, each
// starts with empty caches.
func sampleOrigin(t *testing.T) http.Handler {
	t.Helper()
	if testlength.Full() && !testing.Short() {
		return goldentest.Sample(t, vep.Module())
	}

	sharedSample.Lock()
	defer sharedSample.Unlock()

	if sharedSample.origin == nil {
		sharedSample.origin = goldentest.Sample(wholeRun{t}, vep.Module())
	}
	return sharedSample.origin
}

// wholeRun is a test whose folders and open files last until all tests have run.
type wholeRun struct{ testing.TB }

func (wholeRun) Context() context.Context { return context.Background() }

func (wholeRun) Cleanup(f func()) { sharedSample.cleanups = append(sharedSample.cleanups, f) }

func (w wholeRun) TempDir() string {
	dir, err := os.MkdirTemp("", "vep")
	if err != nil {
		w.Fatal(err)
	}

	w.Cleanup(func() { os.RemoveAll(dir) })
	return dir
}
