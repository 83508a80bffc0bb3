package goldentest

import (
	"bytes"
	"net/http"
	"slices"
	"strings"
	"testing"
)

// A spoiled response is never equal to its record. A 404 for a 200 is always a difference.
func TestSpoiledResponses(t *testing.T) {
	reversed := func(body []byte, separator string) []byte {
		parts := bytes.Split(bytes.TrimSpace(body), []byte(separator))
		slices.Reverse(parts)
		return bytes.Join(parts, []byte(separator))
	}

	every := 1
	if testing.Short() {
		every = 20
	}

	for i, rec := range Records(t) {
		if i%every != 0 {
			continue
		}

		body := rec.responseBody()
		for name, spoiled := range map[string][]byte{
			"junk":           []byte(`{"error":"junk"}`),
			"reversed":       reversed(body, ""),
			"reversed lines": reversed(body, "\n"),
			"first half":     body[:len(body)/2],
		} {
			unchanged := bytes.Equal(bytes.TrimSpace(spoiled), bytes.TrimSpace(body))
			if !unchanged && verdictOn(rec, rec.Status, spoiled) == verdictEqual {
				t.Errorf("%s: the body is equal as %s", rec.ID, name)
			}
		}

		junk := []byte(`{"error":"junk"}`)
		if rec.Status == http.StatusOK && verdictOn(rec, http.StatusNotFound, junk) != verdictDiffers {
			t.Errorf("%s: a 404 passes for the recorded 200", rec.ID)
		}
	}
}

// A correction explains only its own fields.
func TestCorrectionsMaskNothingElse(t *testing.T) {
	const warned = `"warnings":["REF is A"],"warning_codes":["ref_mismatch"]`
	recorded := `[{"input":"1 5 . A C","start":5}]`
	rec := Record{Method: "GET", Path: "/vep/human/region", Status: http.StatusOK, Text: &recorded,
		Headers:  map[string]string{"Accept": "application/json"},
		Response: map[string]string{"content-type": "application/json"}}

	for body, want := range map[string]verdict{
		recorded: verdictEqual,
		`[{"input":"1 5 . A C","start":5,` + warned + `}]`:                              verdictOnPurpose,
		`[{"input":"1 5 . A C","start":6,` + warned + `}]`:                              verdictDiffers,
		`[{"input":"1 5 . A C","start":5,"warnings":["REF is A"]}]`:                     verdictDiffers,
		`[{"input":"1 5 . A C","start":5,"warnings":["?"],"warning_codes":["wibble"]}]`: verdictDiffers,
		`[]`: verdictDiffers,
	} {
		if got := verdictOn(rec, http.StatusOK, []byte(body)); got != want {
			t.Errorf("%s: %s, want %s", body, got, want)
		}
	}
}

// Results and consequences that agree do not hide one that differs, is missing or has moved.
func TestIdenticalNeighboursHideNothing(t *testing.T) {
	batch := func(transcripts string) string {
		var list []string
		for id := range strings.FieldsSeq(transcripts) {
			list = append(list, `{"transcript_id":"`+id+`"}`)
		}
		return `[{"input":"a"},{"input":"b","transcript_consequences":[` + strings.Join(list, ",") + `]}]`
	}

	recorded := batch("T1 T2 T3")
	rec := Record{Method: "GET", Path: "/vep/human/region", Status: http.StatusOK, Text: &recorded,
		Headers:  map[string]string{"Accept": "application/json"},
		Response: map[string]string{"content-type": "application/json"}}

	for transcripts, want := range map[string]verdict{
		"T1 T2 T3":    verdictOnPurpose,
		"T1 T2 T4":    verdictDiffers,
		"T1 T3 T2":    verdictDiffers,
		"T1 T2":       verdictDiffers,
		"T1 T2 T3 T3": verdictDiffers,
	} {
		const warned = `"input":"b","warnings":["REF is A"],"warning_codes":["ref_mismatch"]`

		body := strings.Replace(batch(transcripts), `"input":"b"`, warned, 1)
		if got := verdictOn(rec, http.StatusOK, []byte(body)); got != want {
			t.Errorf("%s: %s, want %s", body, got, want)
		}
	}
}

// verdictOn judges a response that has the recorded type.
func verdictOn(rec Record, status int, body []byte) verdict {
	req, got := replay(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Content-Type", rec.Response["content-type"])
		w.WriteHeader(status)
		_, _ = w.Write(body)
	}), rec)
	return compare(rec, req, got).verdict
}
