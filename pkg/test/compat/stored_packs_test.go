package compat_test

import (
	"bytes"
	"encoding/json"
	"io"
	"net/http"
	"testing"

	"mirrornet/pkg/cache/batch/elements"
)

// storePacks keeps an edge's disk tier and a mirror's folder, each with the answers of a batch in one file.
func storePacks(t *testing.T, v version) {
	m := newNode(t)
	m.startLastingSample(v)

	stop := m.startEdge(v, diskFlags...)
	answers, err := json.MarshalIndent(m.packAtEdge(packedIDs), "", "\t")
	must(t, err)
	m.put(answersFile, string(answers))
	stop()

	upstream := "--upstream=http://" + m.origin
	m.origin = freeAddress(t)
	stop = m.startMirror(v, upstream)
	m.lookUp(m.origin, packedIDs)
	stop()
	m.wantOnePack("mirror")

	m.pack(v.release, packsArchive, answersFile, "cache", "state", "gossip.key", "mirror")
}

// TestStoredPacks answers from a release's packs, without an origin and without an upstream server.
func TestStoredPacks(t *testing.T) {
	eachStored(t, firstWithPacks, func(t *testing.T, r release, now version) {
		m := newNode(t)
		m.unpack(r, packsArchive)

		var want map[string]any
		must(t, json.Unmarshal([]byte(m.read(answersFile)), &want))
		if len(want) != len(packedIDs) {
			t.Fatalf("the archive has %d answers, want %d", len(want), len(packedIDs))
		}

		stop := m.startEdge(now, diskFlags...)
		m.wantEachID(m.edge, want)
		stop()

		m.startMirror(now, "--offline")
		m.wantEachID(m.origin, want)
	})
}

// makeResultsLast keeps the separate results of a batch from expiring. Each has its own header within the body.
func makeResultsLast(resp *http.Response) error {
	defer resp.Body.Close()

	content, _ := elements.Content(resp)
	body, err := io.ReadAll(content)
	if err != nil {
		return err
	}
	results, err := elements.Decode(body, len(body))
	if err != nil {
		return err
	}

	var lasting elements.Encoder
	for _, result := range results {
		result.Header.Set("Cache-Control", freshForDecades)
		lasting.Add(result)
	}
	resp.Body = io.NopCloser(bytes.NewReader(lasting.Body(resp.Header)))
	return nil
}
