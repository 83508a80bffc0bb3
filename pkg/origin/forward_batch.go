package origin

import (
	"bytes"
	"cmp"
	"encoding/json"
	"io"
	"maps"
	"net/http"
	"slices"

	"mirrornet/pkg/cache/batch/elements"
	"mirrornet/pkg/origin/coverage"
	"mirrornet/pkg/origin/ensembl"
	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/protocol/header"
)

// forwardElements forwards an edge's request for the separate results of a batch, and labels each of them.
// missing is what they lack of a lab's own data.
func (h *Handler) forwardElements(w http.ResponseWriter, r *http.Request, s *state, missing []string) {
	response := record(h.cfg.Upstream, r)
	if response.header.Get("Content-Type") != elements.MediaType {
		if response.status == http.StatusOK {
			addMissing(response.header, missing)
		}
		response.replay(w)
		return
	}

	content, _ := elements.Content(&http.Response{Header: response.header, Body: io.NopCloser(&response.body)})
	body, err := io.ReadAll(io.LimitReader(content, maxRecorded))

	var results []elements.Result
	if err == nil {
		results, err = elements.Decode(body, len(body))
	}
	if err != nil {
		elements.Decline(w)
		return
	}

	out := elements.NewEncoder(r.Header)
	out.Cut = response.header[header.MoreElements] != nil

	for _, result := range results {
		if s.ofOtherRelease(result.Header) {
			writeError(w, r, s, apispec.JSON, errNewRelease)
			return
		}

		result.Header = result.Header.Clone()
		s.labelForwarded(result.Header)
		addMissing(result.Header, missing)
		out.Add(result)
	}

	maps.Copy(w.Header(), response.header)
	out.Respond(w)
}

// canSplit reports whether the results of a request can be joined from those of its parts.
func canSplit(call ensembl.Call) bool {
	isJSON := call.Format == apispec.JSON || call.Format == apispec.JSONP
	return call.Endpoint.Body != nil && isJSON
}

// serveSplit serves a batch in two parts. The local data answers the IDs that isLocal selects, and the upstream server
// the others.
func (c *combined) serveSplit(w http.ResponseWriter, r *http.Request, whole *localTry, isLocal func(string) bool) {
	call := whole.call
	s, ids := c.state, coverage.Elements(call)

	var local, remote []string
	for _, id := range ids {
		if isLocal(id) {
			local = append(local, id)
		} else {
			remote = append(remote, id)
		}
	}

	server, missingOwn := c.serverFor(whole)
	far := record(server, partOf(r, call, remote))
	if s.ofOtherRelease(far.header) {
		writeError(w, r, s, apispec.JSON, errNewRelease)
		return
	}
	s.labelForwarded(far.header)

	if isOutage(far.status) {
		far.replay(w)
		return
	}

	fromModules := http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) { c.tryLocal(w, r) })
	near := record(fromModules, partOf(r, call, local))

	var bodies [][]byte
	for _, part := range []*recording{near, far} {
		switch part.status {
		case http.StatusOK:
			bodies = append(bodies, part.body.Bytes())
		case http.StatusNotFound: // none of its IDs has a sequence
		default:
			part.replay(w)
			return
		}
	}

	joined, err := joinBatches(bodies, ids)
	if err != nil || len(bodies) == 0 {
		far.replay(w)
		return
	}
	if call.Format == apispec.JSONP && call.Callback != "" {
		joined = slices.Concat([]byte(call.Callback+"("), joined, []byte(");"))
	}

	if missing := near.header.Get(header.Missing); missing != "" {
		markProvisional(w.Header(), missing)
		addMissing(w.Header(), missingOwn)
	}
	addMissing(w.Header(), missingIn(far.header))
	setSuccessHeaders(w, s, call.Request, ensembl.Answer{}, etag(call.Format, joined))

	s.mainLabel().set(w.Header())
	if !far.hasResults() { // as in any batch, an absence has no release
		label{near.header.Get(header.Release), near.header.Get(header.Data)}.set(w.Header())
	}
	w.Header().Set(header.Source, fromLocal+", "+fromUpstream)
	takeAge(w.Header(), far.header)
	w.Header().Set("Cache-Control", "no-store") // the upstream server's part has no tags for a purge
	writeCoded(w, r, joined)
}

// partOf returns the JSON request for some elements of a batch.
func partOf(r *http.Request, call ensembl.Call, ids []string) *http.Request {
	fields := maps.Clone(call.Body)
	fields[call.Endpoint.Body.ListOf], _ = json.Marshal(ids) // encoding strings cannot fail
	body, _ := json.Marshal(fields)                          // the fields were parsed from JSON

	part := r.Clone(r.Context())
	part.RequestURI = call.Target()
	part.URL, _ = r.URL.Parse(part.RequestURI) // a target is escaped
	part.Header = http.Header{"Accept": {apispec.JSON}, "Content-Type": {apispec.JSON}}
	passDirectives(part, r)
	part.Body, part.ContentLength = io.NopCloser(bytes.NewReader(body)), int64(len(body))
	return part
}

// joinBatches joins JSON objects, or JSON lists in the order of ids.
func joinBatches(bodies [][]byte, ids []string) ([]byte, error) {
	object := map[string]json.RawMessage{}
	var list []json.RawMessage

	for _, body := range bodies {
		var items []json.RawMessage
		if json.Unmarshal(body, &items) == nil { // null too
			list = append(list, items...)
		} else if err := json.Unmarshal(body, &object); err != nil {
			return nil, err
		}
	}

	var joined any = object
	if len(object) == 0 {
		joined = inOrderOf(ids, list)
	}

	var out bytes.Buffer
	encoder := json.NewEncoder(&out)
	encoder.SetEscapeHTML(false)
	err := encoder.Encode(joined)
	return bytes.TrimSpace(out.Bytes()), err
}

// inOrderOf sorts results by the position of their query or ID in ids. Other results come last.
func inOrderOf(ids []string, results []json.RawMessage) (sorted []json.RawMessage) {
	byID := map[string][]json.RawMessage{}
	for _, result := range results {
		var names struct{ Query, ID string }
		_ = json.Unmarshal(result, &names) // a result without names comes last
		id := cmp.Or(names.Query, names.ID)
		byID[id] = append(byID[id], result)
	}

	for _, id := range slices.Concat(ids, slices.Sorted(maps.Keys(byID))) {
		sorted = append(sorted, byID[id]...)
		delete(byID, id)
	}
	return sorted
}

// recording is a ResponseWriter that keeps a whole response of up to maxRecorded bytes.
type recording struct {
	status int
	header http.Header
	body   bytes.Buffer
}

const maxRecorded = 64 << 20

// record returns a handler's response. An aborted or longer response becomes 503.
func record(h http.Handler, r *http.Request) (response *recording) {
	response = &recording{header: http.Header{}}

	defer func() {
		v := recover()
		if v != nil && v != http.ErrAbortHandler {
			panic(v)
		}

		if v != nil || response.status == 0 {
			response = &recording{status: http.StatusServiceUnavailable,
				header: http.Header{"Content-Type": {apispec.JSON}, "Cache-Control": {"no-store"}}}
			response.body.WriteString(`{"error":"The response was cut short. Request less data at a time."}`)
		}
	}()

	h.ServeHTTP(response, r)
	return response
}

func (rec *recording) Header() http.Header { return rec.header }

func (rec *recording) WriteHeader(status int) {
	if rec.status < http.StatusOK {
		rec.status = status
	}
}

func (rec *recording) Write(b []byte) (int, error) {
	rec.WriteHeader(http.StatusOK)
	if rec.body.Len()+len(b) > maxRecorded {
		panic(http.ErrAbortHandler)
	}
	return rec.body.Write(b)
}

// hasResults reports whether the response to a batch has anything but nulls.
func (rec *recording) hasResults() bool {
	if rec.status != http.StatusOK {
		return false
	}

	var list []json.RawMessage
	if json.Unmarshal(rec.body.Bytes(), &list) != nil {
		var object map[string]json.RawMessage
		_ = json.Unmarshal(rec.body.Bytes(), &object) // any other body has no results
		list = slices.Collect(maps.Values(object))
	}
	return slices.ContainsFunc(list, func(result json.RawMessage) bool { return string(result) != "null" })
}

func (rec *recording) replay(w http.ResponseWriter) {
	maps.Copy(w.Header(), rec.header)
	w.WriteHeader(rec.status)
	w.Write(rec.body.Bytes())
}
