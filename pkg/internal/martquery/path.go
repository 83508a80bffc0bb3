package martquery

import (
	"net/http"
	"net/url"
	"regexp"
	"strings"
)

const (
	// ServicePath is the path that BioMart's clients request.
	ServicePath = "/biomart/martservice"
	// QueryPath is the endpoint that takes a query by POST, as {"query": "<Query>…</Query>"}.
	QueryPath = ServicePath + "/query"
	// MetadataPath is the endpoint that takes the fields of [Metadata] as parameters of a GET.
	MetadataPath = ServicePath + "/metadata"
)

// portSegment is the way round clients that append a fixed port to their host as text. With the host "h:8000/mart",
// they request "/mart:80/biomart/martservice" from port 8000.
const portSegment = "/mart"

var servicePattern = regexp.MustCompile(`^(` + portSegment + `(?::([0-9]{1,5}))?)?/+biomart/martservice/*$`)

// IsServicePath reports whether a decoded path, without a dataset's prefix, is a form of [ServicePath].
func IsServicePath(path string) bool {
	return strings.Contains(path, ServicePath) && servicePattern.MatchString(path)
}

// IsServiceRequest reports whether [Translate] applies to r.
func IsServiceRequest(r *http.Request) bool {
	usualMethod := r.Method == http.MethodGet || r.Method == http.MethodHead || r.Method == http.MethodPost
	return usualMethod && IsServicePath(r.URL.Path)
}

// MovePort handles a fixed port that a client has appended to a dataset's prefix. It turns the name "x:80" and a
// service path into "x" and "/mart:80/biomart/martservice". It returns anything else unchanged.
func MovePort(dataset, path string) (string, string) {
	name, port, hasPort := strings.Cut(dataset, ":")

	moved := portSegment + ":" + port + path
	if !hasPort || !IsServicePath(moved) {
		return dataset, path
	}
	return name, moved
}

// Arrival tells how a request has reached this server.
type Arrival struct {
	TLS    bool
	Prefix string // of an edge's dataset; the request's path no longer has it
	// Forwarded means that an edge has sent the request untranslated. Its Host is then this server's own address, which
	// the client must not get.
	Forwarded bool
}

// address returns the parameters that say where the client has reached the service. It omits what it does not know.
func (a Arrival) address(r *http.Request) url.Values {
	authority := url.URL{Host: strings.ToLower(r.Host)}
	host, port, path := authority.Hostname(), authority.Port(), a.Prefix+ServicePath
	if strings.Contains(host, ":") {
		host = "[" + host + "]"
	}

	parts := servicePattern.FindStringSubmatch(r.URL.Path)
	if parts[1] != "" { // the client puts the whole address before its own port
		host, port, path = authority.Host+a.Prefix+portSegment, parts[2], ServicePath
	}

	switch {
	case a.Forwarded || r.Host == "":
		return url.Values{"path": {path}}
	case port == "" && a.TLS:
		port = "443"
	case port == "":
		port = "80"
	}
	return url.Values{"host": {host}, "port": {port}, "path": {path}}
}
