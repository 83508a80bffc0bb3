// Package badday lists the ways in which real sources have limped or lied, and lets any stand-in do the same.
//
// A [Day] wraps a handler as a proxy would. A server of package rig has one with SetDay, and package standin offers
// the list to the commands' tests.
package badday

import (
	"bytes"
	"compress/gzip"
	"maps"
	"net/http"
	"net/http/httptest"
	"strconv"
	"strings"
	"sync/atomic"
	"time"

	"mirrornet/pkg/protocol/apispec"
)

// Kind says what a client could notice of a day.
type Kind int

const (
	// Foreign means that another program answers every request in the source's place.
	Foreign Kind = iota
	// ForeignForData is the same, but probes and catalogues reach the source.
	ForeignForData
	// Honest means that requests fail or are slow, and no response claims anything else.
	Honest
	// OwnLie means that the source itself sends a wrong body under its usual headers. Its probes pass.
	OwnLie
)

// Day is one way to fail. The zero value is a good day.
type Day struct {
	Name string
	Kind Kind
	// Status and Type are those of a foreign response.
	Status int
	Type   string
	// Gzip compresses a foreign response for a client that accepts it.
	Gzip bool

	body     string
	location string
	wrap     func(source http.Handler) http.HandlerFunc // replaces the foreign response
}

const page = "<!DOCTYPE html>\n<html><head><title>Maintenance</title></head><body>We will be back soon</body></html>\n"

// Slowness is how long each response of the day "slow" takes.
const Slowness = 15 * time.Second

// These days are also in [All].
var (
	Page     = Day{Name: "page", Status: http.StatusOK, Type: apispec.HTML, body: page}
	NotFound = Day{Name: "other program's 404", Status: http.StatusNotFound, Type: apispec.JSON,
		body: `{"detail":"Not Found"}`}
	Stub = Day{Name: "other program's 200", Status: http.StatusOK, Type: apispec.JSON, body: `{"status":"ok"}`}
)

// All lists the days.
var All = []Day{
	Page, NotFound, Stub,
	{Name: "page that spares probes", Kind: ForeignForData, Status: http.StatusOK, Type: apispec.HTML, body: page},
	{Name: "page with 404", Status: http.StatusNotFound, Type: apispec.HTML, body: page},
	{Name: "router's 404", Status: http.StatusNotFound, Type: apispec.Plain, body: "404 page not found\n"},
	{Name: "other program's 400", Status: http.StatusBadRequest, Type: apispec.JSON, body: `{"error":"no such route"}`},
	{Name: "redirect to a page", Status: http.StatusFound, location: "/maintenance.html"},
	{Name: "redirect to a login", Status: http.StatusFound, location: "http://login.test/login"},
	{Name: "empty 200", Status: http.StatusOK, Type: apispec.JSON},
	{Name: "empty list", Status: http.StatusOK, Type: apispec.JSON, body: "[]"},

	{Name: "page with 503", Kind: Honest, Status: http.StatusServiceUnavailable, Type: apispec.HTML, body: page},
	{Name: "cut bodies", Kind: Honest, wrap: cutBodies},
	{Name: "flaky", Kind: Honest, wrap: failSome},
	{Name: "slow", Kind: Honest, wrap: delay},

	{Name: "own empty body", Kind: OwnLie, wrap: replaceBodies(func([]byte) []byte { return nil })},
	{Name: "own half body", Kind: OwnLie, wrap: replaceBodies(func(b []byte) []byte { return b[:len(b)/2] })},
}

// Before returns what a client meets on this day in front of a source.
func (d Day) Before(source http.Handler) http.Handler {
	if d.Name == "" {
		return source
	}

	var bad http.HandlerFunc = d.respond
	if d.wrap != nil {
		bad = d.wrap(source)
	}

	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		sparesProbes := d.Kind == ForeignForData || d.Kind == OwnLie
		if sparesProbes && isProbe(r) {
			source.ServeHTTP(w, r)
			return
		}
		bad(w, r)
	})
}

func isProbe(r *http.Request) bool {
	for _, folder := range []string{"/.well-known/", "/-/", "/info/"} {
		if strings.Contains(r.URL.Path, folder) {
			return true
		}
	}
	return r.UserAgent() == "mirrornet-health"
}

func (d Day) respond(w http.ResponseWriter, r *http.Request) {
	h, body := w.Header(), []byte(d.body)

	if d.Type != "" {
		h.Set("Content-Type", d.Type)
	}
	if d.location != "" {
		h.Set("Location", d.location)
	}

	// A web server sends a page like any file, and its age makes it fresh for long.
	if d.Type == apispec.HTML {
		h.Set("Last-Modified", "Mon, 02 Feb 1998 10:00:00 GMT")
		h.Set("ETag", `"maintenance"`)
	}

	if d.Gzip && strings.Contains(r.Header.Get("Accept-Encoding"), "gzip") {
		h.Set("Content-Encoding", "gzip")
		body = Compress(body)
	}

	h.Set("Content-Length", strconv.Itoa(len(body)))
	w.WriteHeader(d.Status)
	w.Write(body)
}

// Compress returns the gzip of a body.
func Compress(body []byte) []byte {
	var packed bytes.Buffer

	w, _ := gzip.NewWriterLevel(&packed, gzip.HuffmanOnly) // the level is valid, and needs no large tables
	w.Write(body)
	w.Close()
	return packed.Bytes()
}

// wholeResponse returns the source's response, with a body even if the client has that already.
func wholeResponse(source http.Handler, r *http.Request) *httptest.ResponseRecorder {
	r = r.Clone(r.Context())
	for _, name := range []string{"If-None-Match", "If-Modified-Since", "Accept-Encoding"} {
		r.Header.Del(name)
	}

	got := httptest.NewRecorder()
	source.ServeHTTP(finalOnly{got}, r)
	return got
}

// finalOnly drops interim responses, which a recorder would take for the final one.
type finalOnly struct{ http.ResponseWriter }

func (w finalOnly) WriteHeader(status int) {
	if status >= http.StatusOK {
		w.ResponseWriter.WriteHeader(status)
	}
}

func cutBodies(source http.Handler) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		got := wholeResponse(source, r)
		body := got.Body.Bytes()

		maps.Copy(w.Header(), got.Header())
		w.Header().Set("Content-Length", strconv.Itoa(len(body)))
		w.WriteHeader(got.Code)
		w.Write(body[:len(body)/2])

		http.NewResponseController(w).Flush()
		panic(http.ErrAbortHandler)
	}
}

func replaceBodies(replace func([]byte) []byte) func(http.Handler) http.HandlerFunc {
	return func(source http.Handler) http.HandlerFunc {
		return func(w http.ResponseWriter, r *http.Request) {
			got := wholeResponse(source, r)
			body := replace(got.Body.Bytes())

			maps.Copy(w.Header(), got.Header())
			w.Header().Del("ETag")
			w.Header().Set("Content-Length", strconv.Itoa(len(body)))
			w.WriteHeader(got.Code)
			w.Write(body)
		}
	}
}

// failSome answers three in ten requests with 500.
func failSome(source http.Handler) http.HandlerFunc {
	var count atomic.Int64

	return func(w http.ResponseWriter, r *http.Request) {
		if count.Add(1)*3%10 < 3 {
			http.Error(w, "Internal Server Error", http.StatusInternalServerError)
			return
		}
		source.ServeHTTP(w, r)
	}
}

func delay(source http.Handler) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		// net/http notices that a client has left only after its body was read, so the source must come first.
		got := wholeResponse(source, r)

		select {
		case <-time.After(Slowness):
		case <-r.Context().Done():
			panic(http.ErrAbortHandler)
		}

		maps.Copy(w.Header(), got.Header())
		w.WriteHeader(got.Code)
		w.Write(got.Body.Bytes())
	}
}
