package all_test

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/origin"
	"mirrornet/pkg/origin/ensembl"
	"mirrornet/pkg/test/kit/goldentest"
)

// The dumps in testdata/later_release are of release 116, and have each kind of database that holds genes.
//
//   - T1 has UTRs of one base. Its protein starts at ACG and reads through a stop codon.
//   - T2.1 has a dot in its ID, and a CDS of two bases.
//   - T3 is on the reverse strand, and its first codon lacks a base.
//   - G3 is on the patch P, and G4 is retired with its transcript and exon.
//   - The stable_ids database lists G1 for two species, G2 for two databases, and T3 for two types.
func TestAnswersOfLaterRelease(t *testing.T) {
	files, _ := filepath.Glob("testdata/later_release/*.txt")

	databases := map[string]string{}
	for _, file := range files {
		text, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		databases[strings.TrimSuffix(filepath.Base(file), ".txt")] = string(text)
	}

	genome := goldentest.FolderOf(t, databases)
	limits := ensembl.Limits{Post: 3, PostSequence: 2}

	h := newOrigin(t, origin.Config{Modules: quickModules(), Genome: genome, Limits: limits})
	checkAnswers(t, h, "later_release.txt", *update)

	t.Run("misses", func(t *testing.T) { checkMisses(t, h, genome) })
	t.Run("lifetimes", func(t *testing.T) { checkLifetimes(t, h) })

	genome.Close()
	goldentest.CheckResponses(t, h, map[string]string{"/info/ping": "410 .*Database is unavailable"})
}

// An origin with partial data asks its upstream server for the names that a handler has missed.
func checkMisses(t *testing.T, h *origin.Handler, genome *genomedb.Registry) {
	for path, known := range map[string]string{
		"/lookup/id/": "T1", "/sequence/id/": "T1", "/xrefs/id/": "T1",
		"/lookup/symbol/frog/": "DELTA", "/xrefs/symbol/frog/": "DELTA", "/xrefs/name/frog/": "DELTA",
	} {
		for name, want := range map[string][]string{known: nil, "nothing": {"nothing"}} {
			endpoint, call := handlerCall(t, h, "GET", path+name)
			call.Genome = genome

			ctx, trace := genomedb.WithTrace(t.Context())
			_, err := endpoint.Handle(ctx, call)

			if _, missed, _ := trace.Recorded(); !slices.Equal(slices.Compact(missed), want) {
				t.Errorf("%s%s misses %q (%v), want %q", path, name, missed, err, want)
			}
		}
	}
}

func checkLifetimes(t *testing.T, h *origin.Handler) {
	const week = "stale-if-error=604800"

	for target, want := range map[string][]string{
		"/lookup/id/T1":          {"max-age=86400", "stale-while-revalidate=86400", week},
		"/lookup/id/nothing":     {"max-age=300"},
		"/info/assembly/frog":    {"max-age=3600", "stale-while-revalidate=3600", week},
		"/info/assembly/nothing": {"max-age=60"},
		"/info/ping":             {"no-store"},
	} {
		got := strings.Split(goldentest.Get(h, target).Header().Get("Cache-Control"), ", ")
		for _, directive := range want {
			if !slices.Contains(got, directive) {
				t.Errorf("%s: %q lacks %s", target, got, directive)
			}
		}
	}
}
