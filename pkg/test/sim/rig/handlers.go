package rig

import (
	"fmt"
	"io"
	"net/http"
	"slices"
	"time"

	"mirrornet/pkg/protocol/apispec"
)

// Catalogue describes a small API: GET /thing/{id}, and a batch at POST /thing. A response is fresh for a minute.
func Catalogue() *apispec.Catalogue {
	fresh := apispec.Freshness{MaxAge: 60, StaleWhileRevalidate: 30, StaleIfError: 3600, Negative: 5}
	return &apispec.Catalogue{Title: "test", Version: "1", Release: "1", Endpoints: []apispec.Endpoint{
		{ID: "thing", Group: "G", Method: "GET", Path: "/thing/{id}", Freshness: fresh,
			Formats: []string{apispec.JSON, apispec.JSONP, apispec.Plain},
			Params: []apispec.Param{{Name: "id", In: apispec.InPath, Type: apispec.String, Required: true},
				{Name: "expand", In: apispec.InQuery, Type: apispec.Boolean, Default: "0"}},
			Canaries: []string{"/thing/a"}, Examples: []apispec.Example{{Target: "/thing/a", ContentType: apispec.JSON}}},
		{ID: "things", Group: "G", Method: "POST", Path: "/thing", Freshness: fresh,
			Formats: []string{apispec.JSON, apispec.NDJSON},
			Body: &apispec.Body{ListOf: "ids", Safe: true,
				Fields: []apispec.Param{{Name: "ids", In: apispec.InQuery, Type: apispec.String, Repeated: true}}}},
	}}
}

// Echo responds with the target and the body of the request, and with an ETag that never changes.
func Echo(w http.ResponseWriter, r *http.Request) {
	w.Header().Set("Content-Type", r.Header.Get("Accept"))
	w.Header().Set("ETag", `"v1"`)
	if r.Header.Get("If-None-Match") == `"v1"` {
		w.WriteHeader(http.StatusNotModified)
		return
	}

	body, _ := io.ReadAll(r.Body)
	fmt.Fprintf(w, `{"target":%q,"body":%q}`, r.URL.RequestURI(), body)
}

// Respond returns a handler with one response. The fields are alternating names and values.
func Respond(status int, body string, fields ...string) http.HandlerFunc {
	return func(w http.ResponseWriter, _ *http.Request) {
		for field := range slices.Chunk(fields, 2) {
			w.Header().Add(field[0], field[1])
		}
		if body != "" {
			w.Header().Set("Content-Length", fmt.Sprint(len(body)))
		}

		w.WriteHeader(status)
		io.WriteString(w, body)
	}
}

// After returns a handler that takes some time before it calls the next.
func After(delay time.Duration, next http.HandlerFunc) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		Pause(r, delay)
		next(w, r)
	}
}

// Pause is time.Sleep for a handler. It aborts the handler if the client leaves or the test ends.
func Pause(r *http.Request, d time.Duration) {
	select {
	case <-time.After(d):
	case <-r.Context().Done():
		panic(http.ErrAbortHandler)
	}
}

// Hang sends nothing further, and keeps the connection open.
func Hang(_ http.ResponseWriter, r *http.Request) {
	<-r.Context().Done()
	panic(http.ErrAbortHandler)
}

// Abort breaks the connection.
func Abort(http.ResponseWriter, *http.Request) { panic(http.ErrAbortHandler) }
