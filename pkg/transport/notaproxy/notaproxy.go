// Package notaproxy refuses the requests of a client that takes an origin or an edge for its proxy, if an answer would
// mislead it. Neither server forwards by hostname, so the client would get this server's data under Ensembl's name.
//
// Only the request's target counts. A Host is the operator's choice, so [apispec.Pin] refuses it only if the data is
// known to contradict it.
package notaproxy

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"net/http"
	"net/url"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"mirrornet/pkg/protocol/apispec"
)

const instead = "This server is no proxy. docs/run.md in the manual tells how to answer calls to Ensembl's hostnames."

// pinnedName matches every name of GRCh37 or of an archive, also one whose release is not known.
var pinnedName = regexp.MustCompile(`(^|\.)(grch37|archive|[a-z]{3}[0-9]{4}(-[a-z]+)?|e[0-9]+|eg[0-9]+-[a-z]+)` +
	`(\.[^.]+)?\.ensembl\.org$`)

// Applies reports whether r has a form that clients send to a proxy: CONNECT, or a target that is no path.
func Applies(r *http.Request) bool {
	return r.Method == http.MethodConnect || (r.RequestURI != "" && r.RequestURI[0] != '/')
}

// Server is the data that a request would get.
type Server struct {
	Catalogue *apispec.Catalogue // nil if there is none
	Handler   http.Handler       // answers ordinary requests
	Prefix    string             // of an edge's dataset
}

// Refusal is an error response.
type Refusal struct {
	Status  int
	Message string
}

// Check takes a request for which [Applies] holds. It returns nil if the server may answer.
// CONNECT gets 405. A request for GRCh37 or an archive gets 421 unless the server has that data.
func (s Server) Check(r *http.Request) *Refusal {
	if r.Method == http.MethodConnect {
		return &Refusal{http.StatusMethodNotAllowed, "CONNECT is not supported. " + instead}
	}

	target, err := url.ParseRequestURI(r.RequestURI) // in HTTP/3, r.URL has the Host in its place
	if err != nil {
		return nil
	}

	host := strings.TrimSuffix(strings.ToLower(target.Hostname()), ".")
	if !pinnedName.MatchString(host) {
		return nil
	}

	promise, isKnown := apispec.PromiseOf(host)
	switch {
	case !isKnown:
		return misdirected(host, "data that this server does not know")
	case s.Catalogue != nil && s.Catalogue.Data == apispec.SampleData:
		return misdirected(host, "Ensembl's data, but this server has the sample genome")
	case promise.GRCh37:
		return s.checkAssembly(r, host, promise)
	}

	if refusal := s.checkRelease(host, strconv.Itoa(promise.Release)); refusal != nil || promise.Division != "" {
		return refusal
	}
	return s.checkAssembly(r, host, promise) // GRCh37 has the same release numbers as GRCh38
}

func misdirected(host, meaning string) *Refusal {
	return &Refusal{http.StatusMisdirectedRequest, fmt.Sprintf("%.100s stands for %s. %s", host, meaning, instead)}
}

// checkRelease refuses data of which any species has another release. A lab's genome without a number is no obstacle.
func (s Server) checkRelease(host, wanted string) *Refusal {
	if s.Catalogue == nil || s.Catalogue.Release == "" {
		return misdirected(host, "release "+wanted+", but this server does not know its own release")
	}

	has := slices.DeleteFunc(slices.Clone(s.Catalogue.OtherReleases), func(r string) bool { return r == apispec.NoRelease })
	has = append(has, s.Catalogue.Release)

	if i := slices.IndexFunc(has, func(release string) bool { return release != wanted }); i >= 0 {
		return misdirected(host, "release "+wanted+", but this server has data of release "+has[i])
	}
	return nil
}

// checkAssembly asks the server itself, because neither an edge nor a mirror knows its assembly. Both cache the answer.
func (s Server) checkAssembly(r *http.Request, host string, promise apispec.Promise) *Refusal {
	ask := r.Clone(r.Context())
	ask.Method = http.MethodGet
	ask.Host = "" // the server may refuse the request's hostname
	ask.URL = &url.URL{Path: s.Prefix + "/info/assembly/homo_sapiens", RawQuery: "redirect=no"}
	ask.RequestURI = ask.URL.RequestURI()
	ask.Header = http.Header{"Accept": {apispec.JSON}}
	ask.Body = http.NoBody
	ask.ContentLength = 0
	ask.TransferEncoding = nil

	got := &response{header: http.Header{}}
	s.Handler.ServeHTTP(got, ask)
	if got.status >= http.StatusInternalServerError || got.status == http.StatusTooManyRequests {
		return &Refusal{http.StatusServiceUnavailable, "This server cannot tell its assembly at the moment. Try again."}
	}

	var assembly struct {
		Version string `json:"default_coord_system_version"`
	}
	_ = json.Unmarshal(got.body.Bytes(), &assembly) // any other answer names no assembly

	hasOnlyOtherSpecies := assembly.Version == "" && !promise.GRCh37
	if hasOnlyOtherSpecies || promise.FitsHuman(assembly.Version) {
		return nil
	}
	return misdirected(host, promise.HumanAssembly()+", but this server has "+cmp.Or(assembly.Version, "no human genome"))
}

// response records the answer to a request of the server's own.
type response struct {
	header http.Header
	status int
	body   bytes.Buffer
}

func (r *response) Header() http.Header         { return r.header }
func (r *response) WriteHeader(status int)      { r.status = status }
func (r *response) Write(b []byte) (int, error) { return r.body.Write(b) }
