package vep_test

import (
	"encoding/json"
	"fmt"
	"testing"
	"testing/synctest"

	"github.com/google/go-cmp/cmp"

	"mirrornet/pkg/genome/reader/annotation"
	"mirrornet/pkg/genome/reader/annotation/cached"
	"mirrornet/pkg/genome/reader/vepcache"
	"mirrornet/pkg/origin"
	"mirrornet/pkg/origin/ensembl"
	"mirrornet/pkg/origin/ensembl/vep"
	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/test/kit/goldentest"
	"mirrornet/pkg/test/kit/sharedtest"
)

// consequence holds the fields that both sources can provide. It omits amino acids, because the test databases lack
// most bases.
type consequence struct {
	Terms        []string `json:"consequence_terms"`
	Impact       string
	Transcript   string `json:"transcript_id"`
	Gene         string `json:"gene_id"`
	Biotype      string
	Strand       int
	Exon, Intron string
	CDNA         any `json:"cdna_start"`
	CDS          any `json:"cds_start"`
	Protein      any `json:"protein_start"`
}

// The databases and a VEP cache yield the same consequences for every transcript that both contain.
func TestSourcesAgree(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		reg := goldentest.Genome(t)
		caches, err := cached.Open(sharedtest.Path(t, "ensembl/test-genome-DBs/testdata/vep/homo_sapiens"),
			vepcache.Options{})
		if err != nil {
			t.Fatal(err)
		}
		servers := map[*cached.Folders]*testServer{nil: nil, caches: nil}
		for from := range servers {
			h, err := origin.New(origin.Config{Modules: []ensembl.Module{vep.Module()}, Genome: reg, VEPCache: from})
			if err != nil {
				t.Fatal(err)
			}
			servers[from] = newServer(t, h)
		}
		source, _, err := caches.Source("homo_sapiens", "GRCh37", annotation.Ensembl, nil)
		if err != nil {
			t.Fatal(err)
		}
		both, coding := 0, 0
		for _, chromosome := range []string{"4", "6", "7", "8"} {
			all, err := source.Transcripts(t.Context(), chromosome, 1, 200_000_000)
			if err != nil {
				t.Fatal(err)
			}
			for _, tr := range all {
				var variants []string
				for _, exon := range tr.Exons {
					for _, at := range []int{exon.Start - 3, exon.Start - 1, exon.Start, (exon.Start + exon.End) / 2, exon.End,
						exon.End + 1, exon.End + 7} {
						variants = append(variants, fmt.Sprintf("%s %d %d N/- 1", chromosome, at, at),
							fmt.Sprintf("%s %d %d -/A 1", chromosome, at+1, at))
					}
				}
				for len(variants) > 0 {
					part := variants[:min(len(variants), 200)]
					variants = variants[len(part):]
					want, got := consequences(t, servers[caches], tr.ID, part), consequences(t, servers[nil], tr.ID, part)
					if len(got) == 0 { // the databases lack this transcript
						break
					}
					both += len(got)
					for _, c := range got {
						if c.CDS != nil {
							coding++
						}
					}
					if diff := cmp.Diff(want, got); diff != "" {
						t.Errorf("%s: from the cache (-) and the databases (+):\n%.2000s", tr.ID, diff)
					}
				}
			}
		}
		if both < 700 || coding < 150 {
			t.Errorf("%d consequences were compared, %d of them in coding sequences", both, coding)
		}
	})
}

func consequences(t *testing.T, server *testServer, transcript string, variants []string) (all []consequence) {
	t.Helper()
	body, err := json.Marshal(map[string]any{"variants": variants, "transcript_id": transcript, "numbers": 1,
		"distance": 0})
	if err != nil {
		t.Fatal(err)
	}
	status, text := post(t, server, "/vep/human/region", apispec.JSON, string(body))
	var results []struct {
		Consequences []consequence `json:"transcript_consequences"`
	}
	if err := json.Unmarshal([]byte(text), &results); err != nil || status != 200 {
		t.Fatalf("%s: %d %.300s", transcript, status, text)
	}
	for _, a := range results {
		all = append(all, a.Consequences...)
	}
	return all
}
