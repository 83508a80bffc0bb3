package origin

import (
	"bytes"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"hash"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"mirrornet/pkg/cache/respond"
	"mirrornet/pkg/cache/store"
	"mirrornet/pkg/origin/ensembl"
	"mirrornet/pkg/origin/render"
	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/protocol/header"
	"mirrornet/pkg/util/lists"
	"mirrornet/pkg/util/pageframe"
)

// writeBatchError writes a batch's error as JSONP. The Perl server sends such errors with status 200, so an edge wraps
// them in the callback like any other response. The origin must do the same.
func writeBatchError(w http.ResponseWriter, r *http.Request, s *state, req apispec.Request, e *ensembl.Error) {
	body, _ := render.Body(req, ensembl.Answer{Value: render.BodyOf(e)}) // encoding a string cannot fail
	setCommonHeaders(w, s)
	s.label(req, nil).set(w.Header())
	w.Header().Set("Vary", "Accept, Content-Type")
	w.Header().Set("Content-Type", render.ContentType(req.Format))
	write(w, r, e.Status, body)
}

// writeResult writes a buffered response, or 304.
func writeResult(w http.ResponseWriter, r *http.Request, s *state, req apispec.Request, res result) {
	setSuccessHeaders(w, s, req, res.Answer, res.tag)
	writeCoded(w, r, res.body)
}

// writeCoded sends a complete response with status 200, compressed if the client accepts that.
func writeCoded(w http.ResponseWriter, r *http.Request, body []byte) {
	source := respond.Source{Status: http.StatusOK, Body: store.NewBody(body)}
	_, _, _ = respond.Write(w, r, source, nil, respond.Options{}) // it fails only if the client has disconnected
}

// setSuccessHeaders sets the headers of a successful response.
func setSuccessHeaders(w http.ResponseWriter, s *state, req apispec.Request, a ensembl.Answer, tag string) {
	head := w.Header()
	setCommonHeaders(w, s)

	setFreshness(head, req.Endpoint, http.StatusOK)
	if a.OverLimit {
		setFreshness(head, req.Endpoint, http.StatusBadRequest)
	}
	if a.NoStore {
		head.Set("Cache-Control", "no-store")
	}
	setOwnHeaders(head, s, req, a, tag)

	s.label(req, a.Tags).set(head)
	if s.local != nil && head.Get(header.Missing) != "" { // even without a species, it has the local release
		s.local.label(req, a.Tags).set(head)
	}

	s.setFingerprint(head, s.scope(req, a.Tags))
	head.Set("Vary", "Accept, Content-Type")
	head.Set("Content-Type", render.ContentType(req.Format))
	if req.Format == apispec.HTML {
		varyByRoot(head, req.Root)
		head.Set("Content-Security-Policy", pageframe.Policy)
	}
}

// setOwnHeaders sets those headers of a successful response that depend on its body or on the ID in its path.
func setOwnHeaders(head http.Header, s *state, req apispec.Request, a ensembl.Answer, tag string) {
	if !isProvisional(head) { // it must not validate a stored response
		head.Set("Etag", tag)
	}
	if tags := cacheTags(s, req, a.Tags); tags != "" {
		head.Set("Cache-Tag", tags)
	}
}

// markProvisional marks a response that lacks what a later one may have.
func markProvisional(head http.Header, missing string) {
	head.Set(header.Missing, missing)
	head.Set("Cache-Control", "no-store")
}

func isProvisional(head http.Header) bool {
	return head.Get(header.Missing) != "" && head.Get("Cache-Control") == "no-store"
}

// unmarkPartial undoes the marks of a partial response that is not sent after all.
func unmarkPartial(head http.Header) {
	if isProvisional(head) {
		head.Del("Cache-Control")
	}
	head.Del(header.Missing)
}

// setFreshness sets Cache-Control for a status of an endpoint, unless the response is provisional.
func setFreshness(head http.Header, e *apispec.Endpoint, status int) {
	if !isProvisional(head) {
		head.Set("Cache-Control", e.Freshness.CacheControl(status))
	}
}

// writeError writes an error response in the given format.
func writeError(w http.ResponseWriter, r *http.Request, s *state, format string, e *ensembl.Error) {
	writeLabelledError(w, r, s, s.mainLabel(), apispec.AllData, format, e)
}

// writeLabelledError is writeError for a request that may name a species. scope is the data that the error depends on.
func writeLabelledError(
	w http.ResponseWriter, r *http.Request, s *state, l label, scope, format string, e *ensembl.Error,
) {
	head := w.Header()
	setCommonHeaders(w, s)
	s.setFingerprint(head, scope)
	l.set(head)
	head.Set("Vary", "Accept, Content-Type")
	if head.Get("Cache-Control") == "" {
		head.Set("Cache-Control", "no-store")
	}
	if e.Unloaded != nil {
		head.Set(header.Refusal, e.Unloaded.Field())
	}

	root := linkRoot(r)
	body, format := render.Error(format, l.data, root, e)
	if format == apispec.HTML {
		varyByRoot(head, root)
		head.Set("Content-Security-Policy", pageframe.Policy)
	}
	head.Set("Content-Type", render.ContentType(format))
	write(w, r, e.Status, body)
}

// exposedHeaders lists the headers that cross-origin scripts may read.
const exposedHeaders = "ETag, " + header.Data + ", " + header.Release +
	", Retry-After, X-RateLimit-Limit, X-RateLimit-Period, " +
	"X-RateLimit-Remaining, X-RateLimit-Reset, " + header.Missing + ", " + header.Refusal

// setCommonHeaders sets the headers that every API response carries.
func setCommonHeaders(w http.ResponseWriter, s *state) {
	head := w.Header()
	head.Set("Access-Control-Allow-Origin", "*")
	head.Set("Access-Control-Expose-Headers", exposedHeaders)
	head.Set("X-Content-Type-Options", "nosniff")
	s.mainLabel().set(head)
	s.setFingerprint(head, apispec.AllData)

	if s.coverage != nil {
		head.Set(header.Source, fromLocal)
		head.Set("Access-Control-Expose-Headers", exposedWithUpstream)
	}
}

// etag returns a strong validator (RFC 9110 §8.8.3) for one representation.
func etag(format string, body []byte) string {
	sum := newETagHash(format)
	sum.Write(body)
	return entityTag(sum)
}

func newETagHash(format string) hash.Hash {
	sum := sha256.New()
	sum.Write([]byte(format))
	sum.Write([]byte{0})
	return sum
}

func entityTag(d hash.Hash) string {
	return `"` + hex.EncodeToString(d.Sum(nil)[:16]) + `"`
}

// etagMatches reports whether If-None-Match lists tag, by weak comparison (RFC 9110 §13.1.2). tag has no comma.
func etagMatches(lines []string, tag string) bool {
	for _, line := range lines {
		for member := range strings.SplitSeq(line, ",") {
			member = strings.TrimSpace(member)
			if member == "*" || strings.TrimPrefix(member, "W/") == tag {
				return true
			}
		}
	}
	return false
}

// cacheTags returns the Cache-Tag value: the tags in more, the release and the endpoint's tags. It omits a tag that
// refers to an absent parameter.
func cacheTags(s *state, req apispec.Request, more []string) string {
	tags := slices.Clone(more)
	for _, l := range s.labels(req, more) {
		tag := "release:" + l.release
		if l.release != "" && !slices.Contains(tags, tag) {
			tags = append(tags, tag)
		}
	}
	for _, t := range req.Endpoint.Tags {
		if t, ok := expandTag(req, t); ok && !slices.Contains(tags, t) {
			tags = append(tags, t)
		}
	}
	for _, t := range s.canonicalTags(req) {
		tags = lists.AppendNew(tags, t)
	}
	for i, t := range tags {
		tags[i] = strings.Map(func(c rune) rune {
			if c <= ' ' || c > '~' || c == ',' {
				return '_'
			}
			return c
		}, t)
	}
	return strings.Join(tags, ", ")
}

// expandTag replaces the placeholders in tag with the request's values. It returns false if a value is absent.
func expandTag(req apispec.Request, tag string) (string, bool) {
	before, rest, found := strings.Cut(tag, "{")
	if !found {
		return tag, true
	}
	name, after, _ := strings.Cut(rest, "}")
	v := req.Value(name)
	if v == "" {
		return "", false
	}
	after, ok := expandTag(req, after)
	return before + url.PathEscape(v) + after, ok
}

// write sends a complete response. For HEAD it omits the body.
func write(w http.ResponseWriter, r *http.Request, status int, body []byte) {
	w.Header().Set("Content-Length", strconv.Itoa(len(body)))
	w.WriteHeader(status)
	if r.Method != http.MethodHead {
		w.Write(body)
	}
}

// writeJSON sends v as JSON. It is for the origin's own routes.
func writeJSON(w http.ResponseWriter, r *http.Request, status int, v any) {
	var b bytes.Buffer
	enc := json.NewEncoder(&b)
	enc.SetEscapeHTML(false)
	if err := enc.Encode(v); err != nil { // v holds only strings, numbers and maps
		panic(err)
	}
	w.Header().Set("Content-Type", apispec.JSON)
	w.Header().Set("X-Content-Type-Options", "nosniff")
	w.Header().Set("Access-Control-Allow-Origin", "*")
	write(w, r, status, b.Bytes())
}
