package origin

import (
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"testing"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/genomedb/folder"
	"mirrornet/pkg/origin/ensembl"
	"mirrornet/pkg/protocol/apispec"
)

// replicaWithout returns a copy of a folder that lacks some databases, which are named like "yeti core".
func replicaWithout(t *testing.T, source string, lacking ...string) *genomedb.Registry {
	dir := t.TempDir()
	copyErr := os.CopyFS(dir, os.DirFS(source))
	w, err := folder.Lock(dir)
	if err != nil || copyErr != nil {
		t.Fatal(err, copyErr)
	}

	var names []string
	for _, d := range w.Manifest().Databases {
		if slices.Contains(lacking, d.Owner+" "+d.Kind) {
			names = append(names, d.Name)
		}
	}
	text, _, err := w.Signed()
	if err := errors.Join(err, w.CommitPulled(text, []byte("signed"), names, folder.Selection{}), w.Close()); err != nil {
		t.Fatal(err)
	}
	return openGenome(t, dir)
}

func testReplica(t *testing.T, dir string) {
	const lines, absent = " Accept=" + apispec.NDJSON, "421 …partial replica and does not hold the database "
	genome := replicaWithout(t, dir, "homo_sapiens variation", "mus_musculus core", "yeti core", "multi ontology")

	module := geneModule()
	module.Endpoints = append(module.Endpoints, declare("GET /core/{id}",
		func(ctx context.Context, c ensembl.Call) (ensembl.Answer, error) {
			species, _ := c.Genome.Resolve(c.Path["id"])
			_ = species.Core().CheckHeld(ctx) // a handler may ignore the error
			return ensembl.Answer{Value: 1}, nil
		}))
	h := mustNew(t, Config{Modules: []ensembl.Module{module}, Genome: genome})

	p := h.Catalogue().Published
	const want = "6 4 [{danio_rerio false [7955] [core] []} {homo_sapiens false [human] [core] [variation]} " +
		"{multi true [] [] [ontology]}]"
	if got := fmt.Sprint(p.Databases, p.Lacking, p.Owners); got != want {
		t.Errorf("the catalogue has %s, want %s", got, want)
	}

	wantAnswers(t, h, [][2]string{
		{"/core/human", "200  () 1"},
		{"/core/mus_musculus", absent},
		{"/stream/human?reads=funcgen h1" + lines, "200 …h1"},
		{"/stream/rat?reads=compara h1" + lines, "400 …rattus_norvegicus"},
		{"/stream/human?reads=compara h1" + lines, "200 …h1"},
		{"/stream/human?reads=variation h1" + lines, absent},
		{"/stream/human?db_type=variation h1" + lines, absent},
		{"/stream/human?reads=ontology h1" + lines, absent},
		{"/stream/mus_musculus m1" + lines, absent},
	})

	// Only the request for a species that the upstream server has can go there.
	_, server := inFront(t, genome)
	server.bodies[vertebrates] = listing(human, mouse)
	h = mustNew(t, Config{Modules: []ensembl.Module{module}, Genome: genome, Upstream: server})
	h.SetFallbackRelease("115", "", []string{"110"})
	wantAnswers(t, h, [][2]string{
		{"/core/mus_musculus?species=mus_musculus", far},
		{"/core/yeti?species=yeti", absent},
		{"/core/yeti", absent},
		{"/stream/human?reads=variation h1" + lines, absent},
	})
}

// The operator of a folder may remove any species, so only a new server error stops the switch.
func testSwitchInAFolder(t *testing.T, dir string) {
	current, next := openGenome(t, dir), openGenome(t, dir)
	for _, c := range []struct {
		before, after int
		refused       bool
	}{{200, 404, false}, {200, 500, true}, {404, 500, true}, {500, 500, false}} {
		e := declare("GET /canary", func(_ context.Context, call ensembl.Call) (ensembl.Answer, error) {
			status := map[*genomedb.Registry]int{current: c.before, next: c.after}[call.Genome]
			return ensembl.Answer{}, &ensembl.Error{Status: status}
		})
		e.Spec.Canaries = []string{"/canary"}

		h := mustNew(t, Config{Modules: moduleOf(e), Genome: current})
		if _, err := h.Switch(t.Context(), next); (err != nil) != c.refused {
			t.Errorf("%+v: %v", c, err)
		}
	}
}
