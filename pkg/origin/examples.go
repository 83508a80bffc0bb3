package origin

import (
	"bytes"
	"context"
	"encoding/json"
	"encoding/xml"
	"errors"
	"io"
	"iter"
	"math"
	"mime"
	"net/http"
	"slices"
	"strings"
	"sync"
	"time"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/origin/describe"
	"mirrornet/pkg/origin/examples"
	"mirrornet/pkg/protocol/apispec"
)

const (
	// examplesTimeout limits how long start-up or a release switch waits for the examples. Untested examples are
	// published as declared.
	examplesTimeout = 20 * time.Second
	// examplesInParallel hides the latency of a remote database server.
	examplesInParallel = 4
)

// tryExamples runs every example against genome, so that the published examples work on the served data. It returns two
// catalogues: all has every endpoint, and shown omits those that genome cannot serve. With onlyCanaries, it
// runs only the examples from which a canary must be chosen.
//
// Examples are not part of the edges' cache keys (see [apispec.Endpoint.Hash]). If the database fails during this
// check, the catalogue's ETag may change, but cached responses stay valid.
func (d *dispatcher) tryExamples(
	ctx context.Context, declared *apispec.Catalogue, genome *genomedb.Registry, onlyCanaries bool,
) (shown, all *apispec.Catalogue, err error) {
	c := *declared
	c.Endpoints = slices.Clone(declared.Endpoints)
	index, err := apispec.NewIndex(declared)
	if err != nil {
		return nil, nil, err
	}
	s := &state{catalogue: declared, index: index, genome: genome, canaries: map[string]bool{}}
	ctx, cancel := context.WithTimeout(ctx, examplesTimeout)
	defer cancel()
	unserved := map[string]bool{}
	for id, e := range d.endpoints {
		unserved[id] = e.IsUnserved(ctx, d.cfg.call(genome))
		for _, target := range e.Spec.Canaries {
			s.canaries[target] = true
		}
	}

	values := sync.OnceValue(func() []examples.Values { return d.exampleValues(ctx, s) })

	var wg sync.WaitGroup
	running := make(chan struct{}, examplesInParallel)
	for i := range c.Endpoints {
		running <- struct{}{}
		wg.Go(func() {
			defer func() { <-running }()
			e := &c.Endpoints[i]
			fallbacks := fallbacksOf(e.ID, d.endpoints[e.ID].Elsewhere, values)

			canaries := d.suitableCanaries(ctx, s, e)
			needsCanary := len(e.Canaries) > 0 && len(canaries) == 0
			if needsCanary || !onlyCanaries {
				d.selectExamples(ctx, s, e, fallbacks)
			}
			if needsCanary {
				canaries = d.exampleAsCanary(ctx, s, e, fallbacks)
			}
			e.Canaries = canaries

			if kind := d.endpoints[e.ID].Awaits(genome); e.NoData && kind != "" {
				e.Unavailable = "This endpoint needs the " + kind + " database, which is not loaded on this server."
			}
		})
	}
	wg.Wait()
	served := c
	served.Endpoints = slices.DeleteFunc(slices.Clone(c.Endpoints), func(e apispec.Endpoint) bool {
		return unserved[e.ID]
	})
	return &served, &c, nil
}

// exampleValues chooses a gene and a variant of the served data.
func (d *dispatcher) exampleValues(ctx context.Context, s *state) []examples.Values {
	return examples.Choose(ctx, s.genome, func(target string) []byte {
		a := d.runExample(ctx, s, http.MethodGet, apispec.Example{Target: target, ContentType: apispec.JSON})
		if a.status != http.StatusOK {
			return nil
		}
		return a.body
	})
}

// fallbacksOf yields the declared fallbacks of an endpoint, and then examples made from the served data.
func fallbacksOf(id string, declared []apispec.Example, values func() []examples.Values) iter.Seq[apispec.Example] {
	return func(yield func(apispec.Example) bool) {
		for _, x := range declared {
			if !yield(x) {
				return
			}
		}

		for _, v := range values() {
			for _, x := range v.For(id) {
				if !yield(x) {
					return
				}
			}
		}
	}
}

// selectExamples replaces the examples of e that find no data with fallbacks that do. A 5xx or a replica's 421 says
// nothing about the data, so it keeps a declared example. If no example works, e keeps its first one and NoData is set.
func (d *dispatcher) selectExamples(
	ctx context.Context, s *state, e *apispec.Endpoint, fallbacks iter.Seq[apispec.Example],
) {
	var long []apispec.Example // those whose JSON is longer than a capture
	works := func(x apispec.Example, unknown bool) bool {
		// XML renders the same values as JSON, and a list of thousands of species is slow to render twice.
		asJSON := apispec.Example{Target: x.Target, Body: x.Body, ContentType: apispec.JSON}
		if x.ContentType == apispec.XML && slices.Contains(long, asJSON) {
			return true
		}

		a := d.runExample(ctx, s, e.Method, d.probeFor(e.ID, x))
		if a.status >= 500 || a.status == http.StatusMisdirectedRequest {
			return unknown
		}
		if a.status != http.StatusOK || !a.hasContent(x.ContentType) {
			return false
		}

		if a.truncated {
			long = append(long, x)
		}
		return true
	}

	var kept []apispec.Example
	for _, x := range e.Examples {
		if works(x, true) {
			kept = append(kept, x)
		}
	}
	if len(kept) == len(e.Examples) {
		return
	}

	for x := range fallbacks {
		if !slices.Contains(kept, x) && works(x, false) {
			kept = append(kept, x)
		}
		if len(kept) == len(e.Examples) {
			break
		}
	}

	if len(kept) == 0 {
		kept, e.NoData = e.Examples[:1:1], true
	}
	e.Examples = kept
}

// probeFor returns the request that tells whether an example finds data.
func (d *dispatcher) probeFor(endpointID string, x apispec.Example) apispec.Example {
	probe := d.endpoints[endpointID].ExampleProbe
	if probe != nil {
		x.Target = probe(x.Target)
	}
	return x
}

// suitableCanaries returns the canaries of e that suit the data.
func (d *dispatcher) suitableCanaries(ctx context.Context, s *state, e *apispec.Endpoint) (kept []string) {
	for _, target := range e.Canaries {
		status := d.canary(ctx, s, target)
		if status == http.StatusOK || status >= 500 {
			kept = append(kept, target)
		}
	}
	return kept
}

// exampleAsCanary returns an example that stands in for the unsuitable canaries of e, if one works. With those
// canaries, every edge would consider the endpoint's class unhealthy.
func (d *dispatcher) exampleAsCanary(
	ctx context.Context, s *state, e *apispec.Endpoint, fallbacks iter.Seq[apispec.Example],
) []string {
	switch {
	case len(e.Examples) == 0 || e.NoData:
		return nil
	case !s.lacksDatabases():
		return []string{describe.ExampleTarget(d.shortestExample(ctx, s, e))}
	}

	// The examples of a partial replica may need databases that it lacks.
	for _, x := range slices.AppendSeq(slices.Clone(e.Examples), fallbacks) {
		target := describe.ExampleTarget(x)
		if d.canary(ctx, s, target) == http.StatusOK {
			return []string{target}
		}
	}
	return nil
}

// shortestExample returns the example of e with the shortest result, because each edge asks for a canary every few
// seconds.
func (d *dispatcher) shortestExample(ctx context.Context, s *state, e *apispec.Endpoint) apispec.Example {
	shortest, length := e.Examples[0], math.MaxInt

	for _, x := range e.Examples {
		got := d.runExample(ctx, s, http.MethodGet, x)
		if got.status == http.StatusOK && got.hasContent(x.ContentType) && len(got.body) < length {
			shortest, length = x, len(got.body)
		}
	}
	return shortest
}

func (d *dispatcher) runExample(ctx context.Context, s *state, method string, x apispec.Example) capture {
	fields := http.Header{"Accept": {x.ContentType}}
	if method == http.MethodPost {
		fields.Set("Content-Type", apispec.JSON)
	}

	// Like a canary, an example does not queue behind clients.
	own := &state{catalogue: s.catalogue, index: s.index, genome: s.genome, canaries: map[string]bool{x.Target: true}}
	return d.selfRequest(ctx, own, method, x.Target, strings.NewReader(x.Body), fields, nil)
}

// hasContent reports whether the response has the given type and is not empty.
func (c *capture) hasContent(contentType string) bool {
	got, _, err := mime.ParseMediaType(c.header.Get("Content-Type"))
	switch {
	case err != nil || got != contentType:
		return false
	case c.truncated:
		return true
	}
	switch contentType {
	case apispec.JSON:
		var v any
		return json.Unmarshal(c.body, &v) == nil && hasValue(v)
	case apispec.XML:
		return hasXMLValue(c.body)
	case apispec.TSV: // the first row names the columns, and a table marks the IDs that it does not know
		return bytes.Count(c.body, []byte("\n")) > 1 && !bytes.Contains(c.body, []byte("\tnot_found\t"))
	}
	for line := range bytes.Lines(c.body) { // sequences or features
		if !bytes.HasPrefix(line, []byte("#")) && !bytes.HasPrefix(line, []byte(">")) &&
			len(bytes.Trim(line, "Nn \r\n")) > 0 {
			return true
		}
	}
	return false
}

// hasValue reports whether v contains a scalar other than null and "".
func hasValue(v any) bool {
	switch v := v.(type) {
	case nil:
		return false
	case string:
		return v != ""
	case []any:
		return slices.ContainsFunc(v, hasValue)
	case map[string]any:
		for _, member := range v {
			if hasValue(member) {
				return true
			}
		}
		return false
	}
	return true
}

func hasXMLValue(b []byte) bool {
	for dec := xml.NewDecoder(bytes.NewReader(b)); ; {
		switch t, err := dec.Token(); t := t.(type) {
		case nil:
			return !errors.Is(err, io.EOF)
		case xml.StartElement:
			if len(t.Attr) > 0 {
				return true
			}
		case xml.CharData:
			if len(bytes.TrimSpace(t)) > 0 {
				return true
			}
		}
	}
}
