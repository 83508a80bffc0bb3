package prefetch

import (
	"cmp"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"
)

// storePage prefetches the page of the gene N, and returns the different GET requests.
func storePage(t *testing.T, start, end int, bodies map[string]string) []string {
	gene := fmt.Sprintf(`{"id":"G","display_name":"N","object_type":"Gene","species":"s","seq_region_name":"1",`+
		`"start":%d,"end":%d,"Transcript":[{"id":"T1"},{"id":"T2","is_canonical":1,"Translation":{}}]}`, start, end)

	result, asked := run(t, Options{Pages: true}, "N", func(r *http.Request, _ []string) (int, string) {
		switch body := bodies[r.URL.Path]; {
		case body == "rejected":
			return 404, ""
		case strings.HasPrefix(r.URL.Path, "/lookup/"):
			return 200, gene
		case r.URL.Path == "/info/assembly/s/1":
			return 200, `{"length":200000}`
		default:
			return 200, cmp.Or(body, "null")
		}
	})

	if result.Pages != 1 || len(result.Problems) > 0 {
		t.Errorf("%+v", result)
	}
	return slices.Compact(slices.DeleteFunc(asked, func(line string) bool { return line[0] != '/' }))
}

func TestPageOfAShortGene(t *testing.T) {
	// The view is 3996-4105.
	got := storePage(t, 4001, 4100, map[string]string{
		"/info/species": `{"species":[{"name":"s","groups":["core","variation"]},{"name":"t","groups":["funcgen"]}]}`,
		"/overlap/region/s/1:1-131073": `[
			{"feature_type":"cds","Parent":"before","start":3000,"end":3995,"strand":1},
			{"feature_type":"cds","Parent":"after","start":4106,"end":5000,"strand":1},
			{"feature_type":"exon","Parent":"exon","start":4001,"end":4100,"strand":1},
			{"feature_type":"cds","Parent":"A","start":3900,"end":3996,"strand":1},
			{"feature_type":"cds","Parent":"A","start":6000,"end":6100,"strand":1},
			{"feature_type":"cds","Parent":"B","start":4105,"end":4200,"strand":-1}]`,
	})

	want := strings.Fields(`
		/genetree/member/id/s/G?sequence=none
		/homology/id/s/G?cigar_line=0&sequence=none
		/info/assembly/s/1
		/info/species?division=
		/lookup/id/G
		/lookup/id/G?expand=1
		/lookup/id/G?expand=1&mane=1&species=s
		/lookup/id/G?species=s
		/lookup/symbol/human/N
		/lookup/symbol/s/N
		/lookup/symbol/s/N?expand=1
		/overlap/region/s/1:1-131073?feature=cds&feature=exon&feature=transcript
		/overlap/region/s/1:1-200000?feature=gene
		/overlap/region/s/1:1-8193?feature=variation
		/overlap/region/s/1:4001-4100?feature=variation
		/phenotype/gene/s/G?include_associated=1
		/sequence/id/A?object_type=transcript&species=s&type=cds
		/sequence/id/A?object_type=transcript&species=s&type=protein
		/sequence/id/B?object_type=transcript&species=s&type=cds
		/sequence/id/B?object_type=transcript&species=s&type=protein
		/sequence/id/T2?content-type=text%2Fx-fasta&species=s&type=protein
		/sequence/region/s/1:1-4097
		/sequence/region/s/1:4097-8193
		/sequence/region/s/1:4105-4116:-1
		/sequence/region/s/1:6089-6100:1
		/variation/s/gene/G
		/xrefs/id/G?all_levels=1&species=s`)
	if !slices.Equal(got, want) {
		t.Errorf("got\n%s", strings.Join(got, "\n"))
	}
}

func TestPageDependsOnGeneAndServer(t *testing.T) {
	const cds, protein = `[{"feature_type":"cds","Parent":"A","start":%d,"end":%d}]`, "/sequence/id/A?"
	const tile = "/overlap/region/s/1:1-131073"
	variation := map[string]string{"/info/variation/s": "[{}]", "/variation/s/gene/G": "rejected"}

	for _, c := range []struct {
		start, end int
		bodies     map[string]string
		request    string
		isSent     bool
	}{
		{1001, 1364, map[string]string{tile: fmt.Sprintf(cds, 1001, 1100)}, protein, true}, // a view of 400 bases
		{1001, 1365, map[string]string{tile: fmt.Sprintf(cds, 1001, 1100)}, protein, false},
		{1001, 1100, map[string]string{tile: fmt.Sprintf(cds, 199000, 20)}, protein, true},
		{1001, 1100, map[string]string{tile: fmt.Sprintf(cds, 20, 20)}, protein, false},
		{1001, 1100, map[string]string{"/info/variation/s": "[]"}, "variation/s/gene", false},
		{1001, 1100, map[string]string{"/info/species": "rejected"}, "/info/variation/s", true},
		{1001, 190000, variation, "1:1001-101001?feature=variation", true},
		{199000, 500, variation, "1:1-500?feature=variation", true},
		{500, 500, variation, "1:500-500?feature=variation", true},
		{1001, 1100, variation, "/lookup/symbol/s/G?expand=1;mane=1", true}, // the mirror builds the table
	} {
		got := strings.Join(storePage(t, c.start, c.end, c.bodies), "\n")
		if strings.Contains(got, c.request) != c.isSent {
			t.Errorf("%+v:\n%s", c, got)
		}
	}
}

func TestPageOfAServerWithoutMANE(t *testing.T) {
	const gene = `{"id":"G","object_type":"Gene","species":"s","seq_region_name":"1"`

	result, asked := run(t, Options{Pages: true}, "N", func(r *http.Request, _ []string) (int, string) {
		switch {
		case r.URL.Query().Has("mane"):
			return 400, `{"error":"This server has no MANE transcripts of s."}`
		case r.URL.Query().Has("expand"):
			return 200, gene + `,"Transcript":[{"id":"T"}]}`
		case strings.HasPrefix(r.URL.Path, "/lookup/"):
			return 200, gene + "}"
		}
		return 200, "null"
	})

	for _, want := range []string{"/lookup/id/G?expand=1&species=s", "/sequence/id/T?"} {
		if result.Pages != 1 || !strings.Contains(fmt.Sprint(asked), want) {
			t.Errorf("%+v after %q, want a page with %s", result, asked, want)
		}
	}
}

func TestFirstViewAndItsTiles(t *testing.T) {
	for _, c := range []struct {
		start, end int
		want       string // on a sequence of 3500 bases, with tiles of 1000
	}{
		{500, 500, "451 549 [1-1001]"},
		{500, 501, "451 550 [1-1001]"},
		{10, 19, "1 64 [1-1001]"},
		{1006, 1105, "1001 1110 [1001-2001]"},
		{1005, 1104, "1000 1109 [1-1001 1001-2001]"},
		{1896, 1995, "1891 2000 [1001-2001]"},
		{1897, 1996, "1892 2001 [1001-2001 2001-3001]"},
		{2481, 3480, "2431 3500 [2001-3001 3001-3500]"},
	} {
		gene := feature{Start: c.start, End: c.end}
		start, end := gene.firstView(3500)
		if got := strings.ReplaceAll(fmt.Sprint(start, end, gene.tiles(1000, 3500)), "/:", ""); got != c.want {
			t.Errorf("%d-%d: %s, want %s", c.start, c.end, got, c.want)
		}
	}
}

func TestTracksOfAView(t *testing.T) {
	for view, want := range map[int][5]int{ // the tiles of bases, genes, regulation, variants and transcripts
		200:        {1, 1, 1, 1, 1},
		201:        {0, 1, 1, 1, 1},
		32 << 10:   {0, 1, 1, 4, 1},
		32<<10 + 1: {0, 1, 1, 0, 1},
		1 << 19:    {0, 1, 2, 0, 4},
		1<<19 + 1:  {0, 1, 3, 0, 0},
		1 << 20:    {0, 1, 4, 0, 0},
		1<<20 + 1:  {0, 2, 0, 0, 0},
		4 << 20:    {0, 4, 0, 0, 0},
		4<<20 + 1:  {0, 2, 0, 0, 0},
		64 << 20:   {0, 16, 0, 0, 0},
		64<<20 + 1: {},
	} {
		targets := fmt.Sprint(feature{Start: 1, End: view}.tileTargets(view, []string{"funcgen", "variation"}))

		var got [5]int
		for i, track := range []string{"/sequence/", "=gene", "=regulatory", "=variation", "=transcript"} {
			got[i] = strings.Count(targets, track)
		}
		if got != want {
			t.Errorf("%d bases: %v, want %v", view, got, want)
		}
	}
}

func TestTailOfAShortCodingPart(t *testing.T) {
	for _, strand := range []int{1, -1} {
		if start, end := (codingPart{Start: 21, End: 25, Strand: strand}).tail(); start != 21 || end != 25 {
			t.Errorf("strand %d: %d-%d", strand, start, end)
		}
	}
}

func TestSequencesOfAGene(t *testing.T) {
	const query = "?content-type=text%2Fx-fasta&"
	gene := feature{ID: "G", Species: "s", Transcripts: []transcript{{ID: "G"}, {ID: "T", Translation: &struct{}{}}}}
	want := []string{"/sequence/id/G" + query + "object_type=transcript&species=s&type=cdna",
		"/sequence/id/T" + query + "species=s&type=protein"}

	if got := gene.sequenceTargets(); !slices.Equal(got, want) {
		t.Errorf("without a canonical transcript: %q", got)
	}

	gene.Transcripts[0].Canonical = 1
	if got := gene.sequenceTargets(); !slices.Equal(got, want[:1]) {
		t.Errorf("with one: %q", got)
	}
}
