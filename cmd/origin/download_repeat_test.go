package main

import (
	"context"
	"net/http"
	"net/http/httptest"
	"path"
	"strings"
	"sync"
	"sync/atomic"
)

// repeatedRequestCompletesNothing has a client that gives up on two loads, and sends each request again.
func repeatedRequestCompletesNothing(d *downloadRig) {
	j := d.start()
	j.ask(askHuman, humanGene)

	giveUp := func(request, table, subject string) (release func()) {
		d.watched.Store(table)
		release = d.hold()

		ctx, leave := context.WithCancel(d.Context())
		var client sync.WaitGroup
		client.Go(func() { j.send(ctx, request) })

		j.awaitLine("waits for " + subject)
		leave()
		client.Wait()
		return release
	}

	// This repetition may still have to wait.
	release := giveUp(askMouse, "gene.txt", "mus_musculus")
	release()
	j.ask(askMouse, mouseGene)

	// This one comes after the load, for which another request has waited.
	release = giveUp(askXrefs, "object_xref.txt", "the xrefs")
	release()
	j.ask(askMart("hsapiens", "go_id"), "GO:")
	j.ask(askXrefs, "200 OK")
	j.end(0)

	d.wantFetched("dna.txt", 0)
	d.wantFetched("otherfeatures", 0)
	if strings.Contains(j.said, "run it again") {
		d.Errorf("the script got all its answers, and is told to run again:\n%s", j.said)
	}
}

// passingFailuresChangeNoAnswer has a site that fails the first request for each folder, and for a table.
func passingFailuresChangeNoAnswer(d *downloadRig) {
	var isFlaky atomic.Bool
	var seen sync.Map

	flaky := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		isWatched := strings.HasSuffix(r.URL.Path, "/") || path.Base(r.URL.Path) == "gene.txt"
		if isFlaky.Load() && isWatched {
			if _, isRepeated := seen.LoadOrStore(r.Method+r.URL.Path, true); !isRepeated {
				w.WriteHeader(http.StatusServiceUnavailable)
				return
			}
		}
		d.site.Config.Handler.ServeHTTP(w, r)
	}))
	defer flaky.Close()
	d.from = flaky.URL + "/pub"

	// No site has this species, so its search passes through all divisions.
	const askCow = "GET " + rest115 + "/lookup/id/ENSBTAG00000021761"

	j := d.start()
	j.ask(askMANE, "200 OK")
	withoutCow := j.send(d.Context(), askCow)
	j.end(0)

	isFlaky.Store(true)
	j = d.start()
	j.ask(askLinked, "200 OK", onRefSeq)
	j.ask(askCow, withoutCow)
	j.end(0)
}
