package edge

import (
	"bytes"
	"maps"
	"net/http"
	"slices"
	"strings"
	"time"

	"mirrornet/pkg/internal/martquery"
	"mirrornet/pkg/lane"
)

// redirectAliasTTL is how long the fast path repeats a redirect, and thus how late its Date may be.
const redirectAliasTTL = time.Second

// addRedirect adds one alias for all targets that get the same redirect, because net/http costs far more than the
// decision. h and text are the response's header and body. base is the Location without the target.
func (al *aliases) addRedirect(r *http.Request, ex *exchange, h http.Header, text, base string) {
	table := al.table
	steered := strings.Contains(r.Header.Get("Cookie"), stayCookie) || ex.steering.present() ||
		ex.query != r.URL.RawQuery
	if table == nil || r.Method != http.MethodGet || ex.hops > 0 || steered {
		return
	}
	if ex.prefix != "" || ex.dataset != al.datasets.standard { // other targets would be redirected into this dataset
		return
	}

	class := al.classOf(ex)
	key, ok := lane.AppendForwardedAnyKey(make([]byte, 0, 256), r, ex.viaProxy)
	if !ok || !table.Again(key, class) {
		return
	}
	for _, s := range ex.snapshot.Status {
		if len(s.Without) > 0 { // the decision then depends on the endpoint class
			return
		}
	}
	now := al.now()
	if al.clock != nil {
		now = al.clock()
	}
	head := append(make([]byte, 0, 512), "HTTP/1.1 307 Temporary Redirect\r\n"...)
	for _, name := range slices.Sorted(maps.Keys(h)) {
		for _, value := range h[name] {
			if name == "Location" {
				continue
			}
			if !plainField(name, value) {
				return
			}
			head = append(append(append(append(head, name...), ": "...), value...), "\r\n"...)
		}
	}
	if !plainField("Location", base) {
		return
	}
	t, size := al.newMetrics(ex.outcome, http.StatusTemporaryRedirect)
	before, _, _ := strings.Cut(text, base)
	table.Put(&lane.Alias{
		Key: key, Class: class, Generation: ex.generation,
		Head: [3][]byte{
			append(append(head, "Location: "...), base...),
			[]byte("\r\nContent-Length: "),
			[]byte("\r\nDate: " + now.UTC().Format(http.TimeFormat) + "\r\n\r\n"),
		},
		Body: []byte(before + base), Alike: sharesRedirect, Status: http.StatusTemporaryRedirect,
		At: now, Until: now.Add(redirectAliasTTL), Data: t, DataBytes: size,
	})
}

// sharesRedirect reports whether the redirect alias applies to a request. Its target must not be a node path, name a
// dataset or need escaping. Neither its query nor its cookie may steer.
func sharesRedirect(target, cookie []byte) bool {
	if !sharesHit(cookie) {
		return false
	}

	path, query, asked := bytes.Cut(target, []byte("?"))
	rooted := len(path) > 0 && path[0] == '/' && !bytes.HasPrefix(path, []byte("//"))
	reserved := bytes.HasPrefix(path, []byte("/-/")) || bytes.HasPrefix(path, []byte("/.well-known/")) ||
		bytes.HasPrefix(path, []byte(datasetsPath)) || string(path) == robotsPath
	if !rooted || reserved {
		return false
	}
	if bytes.Contains(path, []byte(martquery.PathMark)) { // BioMart's service is never redirected
		return false
	}
	// the normal path trims a trailing separator
	if asked && (len(query) == 0 || query[len(query)-1] == '&' || query[len(query)-1] == ';') {
		return false
	}

	for _, c := range path {
		if !unreserved(c) && c != '/' {
			return false
		}
	}

	name := true // at the start of a parameter name
	for i, c := range query {
		if !unreserved(c) && !bytes.Contains([]byte("=&;%/"), query[i:i+1]) {
			return false
		}
		if name && (hasPrefixFold(query[i:], "redirect") || hasPrefixFold(query[i:], "mirror-")) {
			return false
		}
		name = c == '&' || c == ';'
	}
	return true
}

// unreserved reports whether c is never escaped. These are the unreserved characters of RFC 3986 §2.3 and a
// few that are
// common in API targets.
func unreserved(c byte) bool {
	alphanumeric := ('a' <= c && c <= 'z') || ('A' <= c && c <= 'Z') || ('0' <= c && c <= '9')
	return alphanumeric || strings.IndexByte("-._~:+,@", c) >= 0
}

func hasPrefixFold(b []byte, lower string) bool {
	return len(b) >= len(lower) && bytes.EqualFold(b[:len(lower)], []byte(lower))
}
