//go:build linux

package main

import (
	"bytes"
	"compress/gzip"
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"slices"
	"strings"
	"testing"
)

func testCorpus(transcripts int) *corpus {
	var list []transcript
	for i := range transcripts {
		list = append(list, transcript{species: "homo_sapiens", alias: "human", chromosome: "1", start: 1 + 100*i,
			end: 50 + 100*i, id: fmt.Sprint("T", i), gene: fmt.Sprint("G", i/2), protein: fmt.Sprint("P", i)})
	}
	return newCorpus(list)
}

func TestMix(t *testing.T) {
	calls := testCorpus(1000).mix(1000)
	if n := len(distinct(slices.Clone(calls))); n != 1000 {
		t.Errorf("%d different requests, want 1000", n)
	}

	counts := map[string]int{}
	for _, c := range calls {
		counts[strings.Split(c.target, "/")[1]]++
	}
	if got := fmt.Sprint(counts); got != "map[lookup:650 overlap:100 sequence:150 vep:100]" {
		t.Error(got)
	}
}

func TestEachRowHasRequestsEvenWithLittleData(t *testing.T) {
	for _, row := range trafficRows() {
		warmUp, measured := row.calls(testCorpus(10), 4000)
		if len(measured) == 0 {
			t.Errorf("%s measures nothing", row.name)
		}

		all := slices.Concat(warmUp, measured)
		if n := len(all); row.want == miss && len(distinct(all)) != n {
			t.Errorf("%s repeats a request", row.name)
		}
	}
}

func TestNewBatchesShareNoID(t *testing.T) {
	warmUp, measured := newBatches(testCorpus(1000), 4000)

	seen := map[string]bool{}
	for _, c := range slices.Concat(warmUp, measured) {
		var body struct{ IDs []string }
		_, text, _ := bytes.Cut(c.raw, []byte("\r\n\r\n"))
		if err := json.Unmarshal(text, &body); err != nil {
			t.Fatal(err)
		}
		for _, id := range body.IDs {
			seen[id] = true
		}
	}

	if want := 200 * (len(warmUp) + len(measured)); len(seen) != want || want == 0 {
		t.Errorf("%d different IDs, want %d", len(seen), want)
	}
}

func TestOutcome(t *testing.T) {
	for _, c := range []struct {
		server string
		header http.Header
		want   outcome
	}{
		{edgeName, http.Header{"Cache-Status": {"a; hit; ttl=5"}, "Age": {"3"}}, hit},
		{edgeName, http.Header{"Cache-Status": {"a; hit; ttl=-60"}, "Age": {"86460"}}, stale},
		{edgeName, http.Header{"Cache-Status": {"a; fwd=uri-miss; stored"}, "Age": {"86460"}}, miss},
		{baselineName, http.Header{"Cache-Status": {"a; fwd=partial"}}, mixed},
		{"nginx", http.Header{"X-Cache-Status": {"HIT"}}, hit},
		{"nginx", http.Header{"X-Cache-Status": {"MISS"}}, miss},
		{"haproxy", http.Header{"Age": {"0"}}, hit},
		{"haproxy", http.Header{}, miss},
		{"varnish", http.Header{"X-Varnish": {"5 3"}, "Age": {"86460"}}, stale},
		{"varnish", http.Header{"X-Varnish": {"5"}, "Age": {"86460"}}, miss},
	} {
		if got := (answer{header: c.header}).outcome(c.server); got != c.want {
			t.Errorf("%s with %v: %s, want %s", c.server, c.header, got, c.want)
		}
	}
}

func TestCallerRefusesWrongAnswers(t *testing.T) {
	cache := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path != "/miss" {
			w.Header().Set("Cache-Status", "a; hit")
		}

		switch r.URL.Path {
		case "/gzip":
			w.Header().Set("Content-Encoding", "gzip")
			packed := gzip.NewWriter(w)
			fmt.Fprint(packed, "right")
			packed.Close()
		case "/wrong":
			fmt.Fprint(w, "wrong")
		case "/error":
			w.WriteHeader(http.StatusBadGateway)
			fmt.Fprint(w, "right")
		default:
			fmt.Fprint(w, "right")
		}
	}))
	defer cache.Close()

	for target, good := range map[string]bool{"/plain": true, "/gzip": true, "/wrong": false, "/error": false,
		"/miss": false} {
		request := testCorpus(0).get(target)
		request.want, request.sent = []byte("right"), []byte("right")

		c := &caller{server: &server{name: edgeName, Addr: cache.Listener.Addr().String()}}
		if err := c.connect(2); err != nil {
			t.Fatal(err)
		}
		err := c.send(t.Context(), []*call{request, request, request})
		c.disconnect()

		if err == nil {
			err = c.verifyOutcomes(hit, 3)
		}
		if (err == nil) != good {
			t.Errorf("%s: %v", target, err)
		}
	}
}

func TestTrafficTable(t *testing.T) {
	report := Report{Data: "yeast", Versions: map[string]string{"nginx": "1.31.1", "haproxy": "3.0.11"}}
	for _, samples := range []map[string]sample{
		{edgeName: {CPU: 10}, baselineName: {CPU: 20}, "nginx": {CPU: 12.5}, "haproxy": {CPU: 8}},
		{edgeName: {CPU: 300, OriginCPU: 200, Hits: 0.6}, "nginx": {CPU: 400, OriginCPU: 320, Hits: 0.5}},
	} {
		report.Rows = append(report.Rows, result(traffic, 0, samples))
	}

	const file = "testdata/traffic.md"
	got := report.summary()
	if *update {
		if err := os.WriteFile(file, []byte(got), 0o644); err != nil {
			t.Fatal(err)
		}
	}

	want, err := os.ReadFile(file)
	if err != nil || got != string(want) {
		t.Errorf("%v\ngot:\n%s\nwant:\n%s", err, got, want)
	}
}
