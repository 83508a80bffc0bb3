package vep_test

import (
	"encoding/json"
	"fmt"
	"math"
	"slices"
	"strings"
	"testing"

	"mirrornet/pkg/genome/bio/effect"
	"mirrornet/pkg/test/kit/goldentest"
)

// regulated is a recorded consequence for a regulatory feature or a motif.
type regulated struct {
	Allele   string   `json:"variant_allele"`
	Terms    []string `json:"consequence_terms"`
	Motif    string   `json:"motif_name"`
	Position int      `json:"motif_pos"`
	High     string   `json:"high_inf_pos"`
	Change   float64  `json:"motif_score_change"`
}

func (r regulated) String() string {
	return fmt.Sprintf("%s %s %d %s %.0f", strings.Join(r.Terms, ","), r.Motif, r.Position, r.High,
		math.Abs(r.Change)*1000)
}

// TestEngineRegulation compares pkg/genome/bio/effect with the recorded regulatory and motif consequences. Old caches
// have no feature IDs, so a variant's consequences are compared as a set.
func TestEngineRegulation(t *testing.T) {
	l := newLibrary(t)
	compared, wrong := 0, 0
	for _, r := range goldentest.Records(t) {
		flags := options(r)
		if !strings.HasPrefix(r.Path, "/vep/h") || r.Status != 200 || r.Text == nil || flags["minimal"] || flags["pick"] {
			continue
		}
		var elements []struct {
			element
			Regulatory []regulated `json:"regulatory_feature_consequences"`
			Motifs     []regulated `json:"motif_feature_consequences"`
		}
		if json.Unmarshal([]byte(*r.Text), &elements) != nil {
			continue // XML
		}
		for _, e := range elements {
			all := append(e.Regulatory, e.Motifs...)
			if len(all) == 0 || slices.ContainsFunc(all, func(x regulated) bool { return x.Allele != all[0].Allele }) {
				continue
			}
			var want []string
			for _, x := range all {
				want = append(want, x.String())
			}
			got := l.regulation(e.element, e.variant(recorded{Allele: all[0].Allele}, flags), flags["refseq"])
			slices.Sort(got)
			slices.Sort(want)
			if compared++; !slices.Equal(got, want) {
				if wrong++; wrong <= 10 {
					t.Errorf("%s %s:\n%q, want\n%q", r.ID, e.Input, got, want)
				}
			}
		}
	}
	t.Logf("%d of %d variants match", compared-wrong, compared)
	if compared < 700 {
		t.Errorf("only %d variants were compared", compared)
	}
}

// regulation returns the engine's consequences for all features that v overlaps.
func (l *library) regulation(e element, v effect.Variant, refseq bool) (all []string) {
	cache := l.caches[0]
	if refseq {
		cache = l.caches[1]
	}
	chromosome, start, end := strings.TrimPrefix(e.Sequence, "chr"), min(v.Start, v.End), max(v.Start, v.End)
	features, err := cache.Regulatory(l.t.Context(), chromosome, start, end)
	if err != nil {
		l.t.Fatal(err)
	}
	add := func(terms effect.Terms, r regulated) {
		if terms != 0 {
			r.Terms = strings.Split(terms.String(), ",")
			all = append(all, r.String())
		}
	}
	for _, f := range features {
		add(f.Predict(&v), regulated{})
	}
	motifs, err := cache.Motifs(l.t.Context(), chromosome, start, end)
	if err != nil {
		l.t.Fatal(err)
	}
	for _, m := range motifs {
		c := m.Predict(&v, effect.Stretch{})
		var r regulated
		if m.MatrixID != "" && v.Kind == effect.Small { // otherwise the response has only terms
			r.Motif, r.Position, r.Change, r.High = m.MatrixID, c.Position, math.Round(c.Change*1000)/1000, "N"
			if c.Informative {
				r.High = "Y"
			}
		}
		add(c.Terms, r)
	}
	return all
}
