package vep_test

import (
	"encoding/json"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"

	"mirrornet/pkg/genome/bio/effect"
	"mirrornet/pkg/origin/ensembl/vep"
	"mirrornet/pkg/test/kit/goldentest"
)

// TestSample checks that the examples show every coding consequence, using the sample variants named after them.
// The variant for start_retained_variant is left out: it also fits before the start codon, so /vep counts it there.
func TestSample(t *testing.T) {
	m := vep.Module()
	h := goldentest.Sample(t, m)
	shown := map[string]bool{}
	for _, e := range m.Endpoints {
		if e.Spec.ID != "vep_id_post" {
			continue
		}
		for _, x := range e.Spec.Examples {
			r := httptest.NewRequest("POST", x.Target, strings.NewReader(x.Body))
			r.Header.Set("Content-Type", "application/json")
			w := httptest.NewRecorder()
			h.ServeHTTP(w, r)
			var results []struct {
				ID          string
				Transcripts []struct {
					Terms []string `json:"consequence_terms"`
				} `json:"transcript_consequences"`
			}
			if err := json.Unmarshal(w.Body.Bytes(), &results); err != nil || w.Code != 200 {
				t.Fatalf("%s: %d %v %.300s", x.Target, w.Code, err, w.Body)
			}
			for _, a := range results {
				term, ok := strings.CutPrefix(a.ID, "sample_")
				if !ok {
					continue
				}
				shown[term] = true
				has := false
				for _, transcript := range a.Transcripts {
					has = has || slices.Contains(transcript.Terms, term)
				}
				if !has {
					t.Errorf("%s lacks its consequence: %+v", a.ID, a.Transcripts)
				}
			}
		}
	}
	for _, term := range []effect.Term{effect.StopGained, effect.Frameshift, effect.StopLost, effect.StartLost,
		effect.InframeInsertion, effect.InframeDeletion, effect.Missense,
		effect.ProteinAltering, effect.IncompleteTerminalCodon, effect.StopRetained,
		effect.Synonymous, effect.CodingSequence} {
		if !shown[term.String()] {
			t.Errorf("no example shows %s", term)
		}
	}
}

func TestMissingRefSeqTranscripts(t *testing.T) {
	w := httptest.NewRecorder()
	sampleOrigin(t).ServeHTTP(w, httptest.NewRequest("GET", "/vep/human/id/rs699?refseq=1", nil))
	if w.Code != 400 || !strings.Contains(w.Body.String(), "--kinds core,otherfeatures") {
		t.Errorf("got %d %s, want 400 and the database to load", w.Code, w.Body)
	}
}

// NDJSON requests share buffers. The options of one request must not affect the next.
func TestOptionsDoNotCarryOver(t *testing.T) {
	h := sampleOrigin(t)
	for _, value := range []string{"1", "0", "1", "0"} {
		r := httptest.NewRequest("POST", "/vep/human/region?protein="+value, strings.NewReader("7 43810 . C A\n"))
		r.Header.Set("Accept", "application/x-ndjson")
		w := httptest.NewRecorder()
		h.ServeHTTP(w, r)
		if strings.Contains(w.Body.String(), "protein_id") != (value == "1") {
			t.Errorf("protein=%s: %s", value, w.Body)
		}
	}
}
