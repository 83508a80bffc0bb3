package upstream

import (
	"encoding/json"
	"net/http"
	"path"
	"reflect"
	"slices"
	"strings"
	"testing"

	"mirrornet/pkg/origin/upstream/batches"
	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/test/kit/race"
	"mirrornet/pkg/test/kit/upstreamtest"
	"mirrornet/pkg/test/sim/standin"
)

type hgvsBatch struct {
	Names []string `json:"hgvs_notations"`
}

// serveRecordedNames answers for any of the names of a recorded POST, with their recorded results.
func serveRecordedNames(results []json.RawMessage) http.HandlerFunc {
	byName := map[string][]json.RawMessage{}
	for _, result := range results {
		var echo struct{ Input string }
		json.Unmarshal(result, &echo)
		byName[echo.Input] = append(byName[echo.Input], result)
	}

	return func(w http.ResponseWriter, r *http.Request) {
		if !strings.HasPrefix(r.URL.Path, "/vep/") {
			serveData(w, r)
			return
		}

		batch := hgvsBatch{Names: []string{path.Base(r.URL.Path)}}
		json.NewDecoder(r.Body).Decode(&batch)

		var found []json.RawMessage
		for _, name := range batch.Names {
			found = append(found, byName[name]...)
		}

		w.Header().Set("Content-Type", apispec.JSON)
		if found == nil {
			w.WriteHeader(http.StatusBadRequest)
			w.Write([]byte(`{"error":"Unable to parse HGVS notation"}`))
			return
		}
		json.NewEncoder(w).Encode(found)
	}
}

func TestRecordedHGVSBatchesThroughAMirrorThatHoldsSomeNames(t *testing.T) {
	race.SkipCostly(t)

	catalogue := apispec.Catalogue{Endpoints: slices.Clone(upstreamtest.Index(t).Catalogue().Endpoints)}
	batches.Declare(&catalogue)
	index, err := apispec.NewIndex(&catalogue)
	if err != nil {
		t.Fatal(err)
	}

	replayed := 0
	for _, record := range upstreamtest.Records(t) {
		if record.Method != http.MethodPost || !strings.HasSuffix(record.Path, "/hgvs") || record.Status != http.StatusOK {
			continue
		}
		replayed++

		var results []json.RawMessage
		json.Unmarshal([]byte(*record.Text), &results)

		withMirror(t, standin.Config{Origin: serveRecordedNames(results)}, func(c *Config) { c.Catalogue = index },
			func(m *mirrored) { m.replayInParts(record) })
	}

	if replayed < 40 {
		t.Errorf("only %d POSTs are recorded", replayed)
	}
}

// replayInParts asks for every second name of a recorded POST, and then twice for all.
func (m *mirrored) replayInParts(record upstreamtest.Record) {
	var batch hgvsBatch
	var fields map[string]json.RawMessage
	json.Unmarshal([]byte(*record.Body), &batch)
	json.Unmarshal([]byte(*record.Body), &fields)

	var some []string
	for pair := range slices.Chunk(batch.Names, 2) {
		some = append(some, pair[len(pair)-1])
	}
	fields["hgvs_notations"], _ = json.Marshal(some)
	body, _ := json.Marshal(fields)
	areHeld := m.send(m.Context(), http.MethodPost, record.Path, string(body)).Code == http.StatusOK

	m.ResetLog()
	for range 2 {
		w := m.send(m.Context(), http.MethodPost, record.Path, *record.Body)

		var got, want any
		json.Unmarshal(w.Body.Bytes(), &got)
		json.Unmarshal([]byte(*record.Text), &want)
		if w.Code != http.StatusOK || !reflect.DeepEqual(got, want) {
			m.Errorf("%s: %d %.300s", record.ID, w.Code, w.Body)
		}
	}

	// If none of the other names has a result, the server refuses them, and gets the whole batch.
	posts := slices.DeleteFunc(m.Log(), func(r standin.Request) bool { return r.Method != http.MethodPost })
	isHeld := func(name string) bool { return slices.Contains(some, name) }
	if areHeld && len(posts) > 0 && slices.ContainsFunc(posts[0].IDs, isHeld) {
		m.Errorf("%s: the mirror holds %q, and asks for %q", record.ID, some, posts[0].IDs)
	}
}
