package registrytest

import (
	"context"
	"errors"
	"testing"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/genomedb/memory"
	"mirrornet/pkg/test/kit/fixture"
)

func TestDerivedData(t *testing.T) {
	reg := fixture.OpenSample(t)
	first, second := reg.Databases()[0], reg.Databases()[1]

	type name string
	builds := 0
	build := func(_ context.Context, d *genomedb.Database) (name, error) {
		builds++
		return name(d.Name), nil
	}

	failure := errors.New("the server is down")
	_, err := genomedb.Derived(t.Context(), first, func(context.Context, *genomedb.Database) (name, error) {
		return "", failure
	})
	if err != failure {
		t.Errorf("a failed build returned %v", err)
	}

	for _, d := range []*genomedb.Database{first, second, first} {
		derived, _ := genomedb.Derived(t.Context(), d, build)
		cached, _ := genomedb.Cached(t.Context(), d, name("key"), func(ctx context.Context) (name, int64, error) {
			value, err := build(ctx, d)
			return value, 1 << 20, err
		})
		if string(derived) != d.Name || string(cached) != d.Name {
			t.Errorf("%s has the values %q and %q", d.Name, derived, cached)
		}
	}
	if builds != 4 {
		t.Errorf("%d builds, want two for each database", builds)
	}

	before, _ := memory.Usage()
	if err := reg.Close(); err != nil {
		t.Fatal(err)
	}
	if after, _ := memory.Usage(); before-after < 2<<20 {
		t.Errorf("closing the databases freed %d bytes of the budget, want 2 MiB", before-after)
	}
}
