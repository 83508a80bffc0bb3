package main

import (
	"bufio"
	"encoding/json"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/protocol/header"
)

// switchingOrigin starts an origin whose release is the value of current. It responds to the genes cached and
// uncached-… with that release.
func switchingOrigin(t *testing.T, current *atomic.Int64) string {
	gene := apispec.Endpoint{ID: "gene", Group: "G", Method: "GET", Path: "/gene/{id}", Formats: []string{apispec.JSON},
		Params:   []apispec.Param{{Name: "id", In: apispec.InPath, Type: apispec.String, Required: true}},
		Canaries: []string{"/gene/canary"}, Freshness: apispec.Freshness{MaxAge: 600}}

	s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		release := strconv.FormatInt(current.Load(), 10)

		switch {
		case r.URL.Path == apispec.WellKnown:
			json.NewEncoder(w).Encode(apispec.Catalogue{Title: "test", Version: "1", Release: release,
				Endpoints: []apispec.Endpoint{gene}})
		case !strings.Contains(r.URL.Path, "cached"): // names no release, so that no probe reveals a switch
			io.WriteString(w, "hello")
		default:
			w.Header().Set(header.Release, release)
			w.Header().Set("Cache-Control", "max-age=600")
			fmt.Fprint(w, release)
		}
	}))
	t.Cleanup(s.Close)
	return s.URL
}

// geneClient opens a connection to the process that accepts now. The result sends a request for a gene to host on it.
func (r *restartRig) geneClient(host string) (releaseOf func(gene string) string) {
	conn, err := net.Dial("tcp", r.config.HTTP)
	r.check(err)
	r.t.Cleanup(func() { conn.Close() })

	replies := bufio.NewReader(conn)
	return func(gene string) string {
		fmt.Fprintf(conn, "GET /gene/%s HTTP/1.1\r\nHost: %s\r\nAccept: application/json\r\n\r\n", gene, host)

		response, err := http.ReadResponse(replies, nil)
		r.check(err)

		body, err := io.ReadAll(response.Body)
		r.check(err)
		return string(body)
	}
}

// A miss reveals a release to one process of a handover. The other one has the old release in its cache.
func TestBothProcessesOfAHandoverSwitchRelease(t *testing.T) {
	parallel(t)
	r := newLoneRig(t, false)

	var release, furtherRelease atomic.Int64
	release.Store(115)
	furtherRelease.Store(75)

	r.write("network.yaml", twoRegionFiles["network.yaml"]+"\n"+declareOld(switchingOrigin(t, &furtherRelease)))

	settings, err := os.ReadFile(r.file)
	r.check(err)

	withCatalogue := strings.NewReplacer("catalogue: none\n", "", r.fleet.origin.String(), switchingOrigin(t, &release))
	r.check(os.WriteFile(r.file, []byte(withCatalogue.Replace(string(settings))), 0o644))
	r.handOver()

	r.switchDuringHandovers("asia.example.test", &release)
	r.switchDuringHandovers(oldHost, &furtherRelease)
}

// switchDuringHandovers raises the release of the dataset at host twice. Each process gets the first miss once.
func (r *restartRig) switchDuringHandovers(host string, release *atomic.Int64) {
	expect := func(what, got string) {
		r.t.Helper()
		if got != strconv.FormatInt(release.Load(), 10) {
			r.t.Errorf("%s, %s: got %q, want release %d", host, what, got, release.Load())
		}
	}

	for _, missAt := range []string{"old", "new"} {
		processes := map[string]func(string) string{"old": r.geneClient(host)}
		r.await(fmt.Sprint(release.Load()), func() string { return processes["old"]("cached") })

		r.handOver()
		processes["new"] = r.geneClient(host)
		expect("after the restart", processes["new"]("cached"))

		release.Add(1)
		asked := time.Now()
		expect("miss at the "+missAt+" process", processes[missAt]("uncached-"+missAt))

		// A process waits only so long for the other, which then follows later. pkg/edge tests that in simulated time.
		const patience = 500 * time.Millisecond
		if time.Since(asked) >= patience {
			continue
		}

		delete(processes, missAt)
		for name, releaseOf := range processes {
			expect("then at the "+name+" process", releaseOf("cached"))
		}
	}
}
