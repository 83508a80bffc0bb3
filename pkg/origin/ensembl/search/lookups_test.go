package search

import (
	"context"
	"encoding/json"
	"fmt"
	"strings"
	"testing"

	"mirrornet/pkg/origin/ensembl"
)

// Each lookup spends the upstream server's quota, so their order matters.
func TestLookupsOfAnUpstreamServer(t *testing.T) {
	const variant = `{"name": %q, "var_class": %q, "mappings": [{"seq_region_name": "7", "start": %d, "end": 10, ` +
		`"allele_string": %q}]}`

	responses := map[string]string{
		"/variation/bird/rs1":      fmt.Sprintf(variant, "rs2", "insertion", 11, "-/A"),
		"/variation/bird/rs3":      fmt.Sprintf(variant, "rs3", "indel", 5, "A/"+strings.Repeat("C", 38)),
		"/variation/bird/rs4":      fmt.Sprintf(variant, "rs4", "indel", 5, "A/"+strings.Repeat("C", 39)),
		"/variation/bird/CA12":     `{"name": "CA12", "var_class": "SNP"}`,
		"/info/assembly/bird/Mito": `{"length": 50}`,
		"/lookup/id/TREE":          `{"id": "TREE", "object_type": "GeneTree"}`,
		"/lookup/id/G1":            `{"id": "G1", "object_type": "Gene"}`,

		"/xrefs/symbol/bird/five": `[{"id": "G5"}, {"id": "G4"}, {"id": "G3"}, {"id": "G2"}, {"id": "G1"}, {"id": "LRG_1"}]`,
		"/xrefs/symbol/bird/six":  `[{"id": "G6"}, {"id": "G5"}, {"id": "G4"}, {"id": "G3"}, {"id": "G2"}, {"id": "G1"}]`,
	}

	const genes = "/lookup/id/G1 /lookup/id/G2 /lookup/id/G3 /lookup/id/G4 /lookup/id/G5"
	for _, c := range []struct{ text, requests, want string }{
		{"rs1", "/variation/bird/rs1", "rs2 synonym 7:10-11 insertion -/A"},
		{"rs3", "/variation/bird/rs3", "rs3 id 7:5-10 indel A/" + strings.Repeat("C", 38)},
		{"rs4", "/variation/bird/rs4", "rs4 id 7:5-10 indel"},
		{"CA12", "/lookup/symbol/bird/CA12 /variation/bird/CA12", "CA12 id SNV"},
		{"MITO:50", "/info/assembly/bird/Mito", "Mito:50-50 location Mito:50-50"},
		{"TREE", "/lookup/symbol/bird/TREE /lookup/id/TREE /xrefs/symbol/bird/TREE", ""},
		{"five", "/lookup/symbol/bird/five /lookup/id/five /xrefs/symbol/bird/five " + genes, "G1 xref"},
		{"six", "/lookup/symbol/bird/six /lookup/id/six /xrefs/symbol/bird/six " + genes,
			"G1 xref 6 genes refer to six. The endpoint /xrefs/symbol lists them all."},
		{"7 100 100 A/T", "", "7 100 100 A/T notation Position and alleles"},
	} {
		var requests []string
		upstream := func(_ context.Context, target string, value any) error {
			path, _, _ := strings.Cut(target, "?")
			requests = append(requests, path)

			if responses[path] == "" {
				return ensembl.NotFound("not found")
			}
			return json.Unmarshal([]byte(responses[path]), value)
		}

		s := upstreamSearch{findings{text: c.text, limit: defaultLimit, species: "bird"}, upstream}
		if err := s.run(t.Context()); err != nil {
			t.Fatalf("%s: %v", c.text, err)
		}

		var words []string
		for _, r := range s.results {
			words = append(words, r.ID, string(r.Matched), r.Location, r.Description)
		}

		got := strings.Join(strings.Fields(strings.Join(append(words, s.notes...), " ")), " ")
		if got != c.want || strings.Join(requests, " ") != c.requests {
			t.Errorf("%s: got %q after %s\nwant %q after %s", c.text, got, requests, c.want, c.requests)
		}
	}
}

func TestUsualNamesOfChromosomes(t *testing.T) {
	for typed, want := range map[string]string{
		"chr7": "7", "22": "22", "2l": "2L", "chrw": "W", "x": "X", "y": "Y", "z": "Z", "chrxiv": "XIV", "mt": "MT",
		"chrM": "MT", "mito": "Mito", "NC_000007.14": "NC_000007.14", "NT_187633": "NT_187633",
		"NW_003315947.1": "NW_003315947.1", "chr6_GL000250v2_alt": "chr6_GL000250v2_alt",
	} {
		if got := ensemblName(typed); got != want || !chromosomeName.MatchString(typed) {
			t.Errorf("%s is %s, want the chromosome %s", typed, got, want)
		}
	}
}

func TestSurerMatchesComeFirst(t *testing.T) {
	ranks := map[searchResult]int{
		{Type: geneType, Matched: byID}: 0, {Type: variantType, Matched: byID}: 1, {Matched: bySymbol}: 1,
		{Matched: byLocation}: 1, {Matched: bySynonym}: 2, {Matched: byXref}: 2,
	}

	for a, rankA := range ranks {
		for b, rankB := range ranks {
			a.Exact, b.Exact = true, true
			if got := new(findings).compare(a, b); (got < 0) != (rankA < rankB) {
				t.Errorf("%s %s against %s %s: %d", a.Type, a.Matched, b.Type, b.Matched, got)
			}
		}
	}
}
