// Package elements splits a POST batch into independent elements, carries their results between servers, and joins
// the results. Origins and edges share it, so they agree on each element's GET request.
//
// # Decisions
//
// An unusual batch is not split. The origin then handles it as a whole, so no validation rule exists twice.
//
// Options in the body move to the query before a handler sees them. A result therefore depends only on the target of
// the GET request under which it is stored.
package elements

import (
	"encoding/json"
	"maps"
	"net/http"
	"slices"
	"strings"

	"mirrornet/pkg/protocol/apispec"
)

const (
	// MaxBytes limits the results in one body of [MediaType], and a joined response that is built in memory.
	MaxBytes = 8 << 20
	// maxID and maxTarget limit the size of the elements' cache keys.
	maxID, maxTarget = 256, 2048
)

// Batch is a request that consists of independent elements. It is immutable.
type Batch struct {
	Request apispec.Request   // the POST, with all options in its query
	Get     *apispec.Endpoint // the endpoint for one element
	IDs     []string          // the distinct elements, in order of first appearance
	Targets []string          // the canonical GET target of each ID

	rule  *apispec.Elements
	order []int // for each element as sent, its index in IDs
	index map[string]int
}

// Declared reports whether the request's endpoint and format allow splitting.
func Declared(req apispec.Request) bool {
	body := req.Endpoint.Body
	return body != nil && body.Safe && body.Elements != nil &&
		(req.Format == apispec.JSON || (req.Format == apispec.JSONP && req.Callback != ""))
}

// Twin returns the GET endpoint of a batch endpoint that declares elements. It returns nil if the declaration is
// invalid.
func Twin(c *apispec.Catalogue, post *apispec.Endpoint) *apispec.Endpoint {
	rule := post.Body.Elements
	if rule.Join != apispec.JoinObject && rule.Join != apispec.JoinList {
		return nil
	}
	for i := range c.Endpoints {
		e := &c.Endpoints[i]
		if e.ID == rule.Get && e.Method == http.MethodGet && e.Path == post.Path+"/{"+rule.Param+"}" {
			if p, ok := e.Param(rule.Param); ok && !p.CaseBlind && e.Offers(apispec.JSON) {
				return e
			}
		}
	}
	return nil
}

// Split returns the elements of a request, or nil if it must be handled as a whole.
func Split(ix *apispec.Index, req apispec.Request, body map[string]json.RawMessage) *Batch {
	if !Declared(req) || len(req.Path) != strings.Count(req.Endpoint.Path, "{") {
		return nil
	}
	b := &Batch{rule: req.Endpoint.Body.Elements, Get: Twin(ix.Catalogue(), req.Endpoint)}
	if b.Get == nil || !b.readOptions(ix, req, body) || !b.readIDs(body[req.Endpoint.Body.ListOf]) {
		return nil
	}
	if !b.setTargets(ix) {
		return nil
	}
	return b
}

// setTargets reports whether each target leads to b.Get. An element may equal a segment of another endpoint's path.
func (b *Batch) setTargets(ix *apispec.Index) bool {
	base := b.Request.TargetPath()
	query := b.Request.Target()[len(base):]
	b.Targets = make([]string, len(b.IDs))
	checked := false // one ordinary element stands for all
	for i, id := range b.IDs {
		if isPlain(id) && !ix.IsLiteral(id) {
			b.Targets[i] = base + "/" + id + query
			if checked {
				continue
			}
			checked = true
		} else {
			b.Targets[i] = b.GetRequest(i).Target()
		}
		if e, _, _ := ix.Match(http.MethodGet, strings.TrimSuffix(b.Targets[i], query)); e != b.Get {
			return false
		}
	}
	return true
}

// isPlain reports whether s needs no escaping in a path or in JSON. It accepts a dot before a digit, as in a version.
func isPlain(s string) bool {
	for i, c := range []byte(s) {
		inWord := isDigit(c) || ('A' <= c && c <= 'Z') || ('a' <= c && c <= 'z') || c == '_' || c == '-'
		beforeVersion := c == '.' && i+1 < len(s) && isDigit(s[i+1])
		if !inWord && !beforeVersion {
			return false
		}
	}
	return true
}

func isDigit(c byte) bool { return '0' <= c && c <= '9' }

// readOptions sets b.Request. It rejects undeclared options, and options that both the body and the query set.
func (b *Batch) readOptions(ix *apispec.Index, req apispec.Request, body map[string]json.RawMessage) bool {
	e := req.Endpoint
	req.Query = slices.Clone(req.Query)
	for name, raw := range body {
		if name == e.Body.ListOf {
			continue
		}
		value, ok := scalar(raw)
		listed := slices.ContainsFunc(e.Body.Fields, func(p apispec.Param) bool { return p.Name == name })
		if !ok || (!listed && !b.rule.AnyOption) || !declares(e, name) || req.Query.Has(name) {
			return false
		}
		req.Query = append(req.Query, apispec.Value{Name: name, Value: value})
	}
	target := req.Target()
	if len(target) > maxTarget || slices.ContainsFunc(req.Query, func(v apispec.Value) bool {
		return !declares(e, v.Name) || !declares(b.Get, v.Name)
	}) {
		return false
	}
	path, query, _ := strings.Cut(target, "?")
	var ok bool
	b.Request, _, ok = ix.Resolve(http.MethodPost, path, query, http.Header{"Content-Type": {apispec.JSON}})
	return ok && b.Request.Endpoint == e
}

func declares(e *apispec.Endpoint, name string) bool {
	p, ok := e.Param(name)
	return ok && p.In == apispec.InQuery && p.Name == name
}

// scalar converts an option's JSON value to its form in a query.
func scalar(raw json.RawMessage) (text string, ok bool) {
	switch raw[0] {
	case '{', '[':
		return "", false
	case 't':
		return "1", true
	case 'f', 'n':
		return "", true
	case '"':
		err := json.Unmarshal(raw, &text)
		return text, err == nil
	}
	return string(raw), true
}

// readIDs reads the list. It rejects blank elements and "0", which each endpoint treats in its own way.
func (b *Batch) readIDs(raw json.RawMessage) bool {
	sent := readStrings(raw, b.rule.Limit)
	b.index = make(map[string]int, len(sent))
	b.order = make([]int, len(sent))
	b.IDs = sent[:0]

	for at, id := range sent {
		if strings.TrimSpace(id) == "" || id == "0" || len(id) > maxID {
			return false
		}
		i, seen := b.index[id]
		if !seen {
			i = len(b.IDs)
			b.index[id], b.IDs = i, append(b.IDs, id)
		}
		b.order[at] = i
	}
	return len(sent) > 0
}

// Index returns the position of id in IDs.
func (b *Batch) Index(id string) (i int, ok bool) {
	i, ok = b.index[id]
	return i, ok
}

// GetRequest returns the GET request for IDs[i].
func (b *Batch) GetRequest(i int) apispec.Request {
	req := b.Request
	req.Endpoint, req.Path = b.Get, maps.Clone(req.Path)
	req.Path[b.rule.Param] = b.IDs[i]
	return req
}

// Body returns the body of a POST for the IDs at the given positions.
func (b *Batch) Body(positions []int) []byte {
	out := append(appendString([]byte{'{'}, b.Request.Endpoint.Body.ListOf), ":["...)
	for n, i := range positions {
		if n > 0 {
			out = append(out, ',')
		}
		out = appendString(out, b.IDs[i])
	}
	return append(out, "]}"...)
}
