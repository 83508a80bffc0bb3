package origin

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"net/http"
	"net/url"
	"slices"

	"mirrornet/pkg/origin/colocated"
	"mirrornet/pkg/origin/coverage"
	"mirrornet/pkg/origin/ensembl"
	"mirrornet/pkg/origin/ensembl/shared/batch"
	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/protocol/header"
)

// gainsKnown reports whether the upstream server's answer gets the known variants of a lab's own files.
func (t *localTry) gainsKnown() bool {
	if !slices.Contains(t.gap.Own.Read, coverage.OwnVariants) {
		return false
	}

	// The client wants none. The lab's files were read only to look up an ID.
	if !batch.DefaultFlag(t.call, "known_variants") {
		return false
	}
	return firstSegment(t.call.Endpoint.Path) == "vep" && t.call.Format == apispec.JSON
}

// serverFor returns the handler that answers a forwarded request, and what each of its answers lacks of a lab's files.
func (c *combined) serverFor(try *localTry) (server http.Handler, missing []string) {
	if !try.gainsKnown() {
		return c.handler.cfg.Upstream, try.gap.Own.Read
	}

	isGained := func(data string) bool { return data == coverage.OwnVariants }
	server = http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) { c.forwardWithKnown(w, r, try.call) })
	return server, slices.DeleteFunc(slices.Clone(try.gap.Own.Read), isGained)
}

// forwardWithKnown adds the lab's known variants to the upstream server's answer. A mirror has stored that answer
// before, so its folder holds nothing of the lab's.
func (c *combined) forwardWithKnown(w http.ResponseWriter, r *http.Request, call ensembl.Call) {
	far := hold(w, maxRecorded, []string{coverage.OwnVariants})
	c.handler.cfg.Upstream.ServeHTTP(far, forWholeBody(r))

	// The answer is an error, or was too long to hold.
	if far.status != http.StatusOK || far.released {
		far.release()
		return
	}

	answer, err := colocated.Parse(far.held)
	if err != nil {
		far.release()
		return
	}

	// The server's answer is still worth having. The next request may get both parts.
	if err := c.addKnown(r, call, answer); err != nil {
		far.header.Set("Cache-Control", "no-store")
		far.header.Del("Etag")
		far.release()
		return
	}

	head, body := w.Header(), answer.JSON()
	maps.Copy(head, far.header)
	if !answer.IsWhole() {
		addMissing(head, far.missing)
	}

	// The server's validators would stay the same after a load.
	head.Del("Last-Modified")
	head.Set("Etag", etag(call.Format, body))
	head.Del("Content-Length")
	writeCoded(w, r, body)
}

// forWholeBody returns a request that gets the whole plain body. The client's conditions concern the merged one.
func forWholeBody(client *http.Request) *http.Request {
	r := client.Clone(client.Context())
	if r.Method == http.MethodHead {
		r.Method = http.MethodGet
	}

	for _, name := range []string{"If-Match", "If-None-Match", "If-Modified-Since", "If-Unmodified-Since", "If-Range",
		"Range", "Accept-Encoding", header.Elements} {
		r.Header.Del(name)
	}
	return r
}

// addKnown annotates the variants of an answer from the local data, and gives it their known variants.
func (c *combined) addKnown(client *http.Request, call ensembl.Call, answer *colocated.Answer) error {
	// One input can have several results, so these may exceed the limit of a batch.
	for lines := range slices.Chunk(answer.Lines(), call.Limits.WithDefaults().PostVEP) {
		near := c.annotateLocally(client, call, lines)

		// The local data would refuse these lines each time, so they stay unchecked.
		if near.status == http.StatusBadRequest {
			continue
		}
		if near.status != http.StatusOK {
			return fmt.Errorf("the local data gives status %d", near.status)
		}

		if err := answer.Add(near.body.Bytes()); err != nil {
			return err
		}
	}
	return nil
}

// annotateLocally returns the response of /vep to some lines, as if there were no upstream server.
func (c *combined) annotateLocally(client *http.Request, call ensembl.Call, lines []string) *recording {
	// Only the known variants are read, so the fewest consequences will do.
	query := url.Values{"pick": {"1"}, "distance": {"0"}}

	// These decide which variants are known, and how their frequencies name an allele.
	for _, name := range []string{"failed", "minimal"} {
		if batch.Flag(call, name) {
			query.Set(name, "1")
		}
	}

	// Without the assembly, some wrong reference alleles would have the whole list refused.
	if species, isLoaded := c.state.genome.Resolve(call.Path["species"]); isLoaded {
		query.Set(liftParam, species.Core().MetaFirst("assembly.default"))
	}

	body, _ := json.Marshal(map[string][]string{"variants": lines}) // encoding strings cannot fail

	r := client.Clone(client.Context())
	r.Method = http.MethodPost
	r.RequestURI = "/vep/" + url.PathEscape(call.Path["species"]) + "/region?" + query.Encode()
	r.URL, _ = url.Parse(r.RequestURI) // it is escaped
	r.Header = http.Header{"Accept": {apispec.JSON}, "Content-Type": {apispec.JSON}}
	r.Body, r.ContentLength = io.NopCloser(bytes.NewReader(body)), int64(len(body))

	serveAlone := func(w http.ResponseWriter, r *http.Request) {
		c.handler.dispatcher.serve(w, r, c.state, matchOf(c.state, r), nil, nil)
	}
	return record(http.HandlerFunc(serveAlone), r)
}
