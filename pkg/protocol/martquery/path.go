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
	// PinParam is the parameter of both endpoints that names the only release or assembly that the client accepts.
	PinParam = "pin"
	// PathMark is a part of every path of the service.
	PathMark = "/mart"
)

// portSegment is the way round clients that append a fixed port to their host as text. With the host "h:8000/mart",
// they request "/mart:80/biomart/martservice" from port 8000.
const portSegment = "/mart"

// The service has a plain and a pinned form. A pin, as in /mart/105, may end the client's host or begin its path.
// Python's biomart appends only /martservice to it, and a client that takes it as its whole path appends nothing.
var (
	plainPattern  = regexp.MustCompile(`^(` + portSegment + `(?::([0-9]{1,5}))?)?/+biomart/martservice/*$`)
	pinnedPattern = regexp.MustCompile(`^(` + portSegment + `:([0-9]{1,5}))?/+mart/([0-9]{1,4}|(?i:grch37))` +
		`(?:/?:([0-9]{1,5}))?(?:(?:/+biomart)?/+martservice)?/*$`)
)

// servicePath is a path of the service, divided as the client divides it.
type servicePath struct {
	inHost string // the part that the client has written in its host, or ""
	port   string // the one that the client has appended to inHost
	rest   string // in its usual form
	pin    string // in lower case
}

func parseServicePath(path string) (servicePath, bool) {
	if !strings.Contains(path, PathMark) {
		return servicePath{}, false
	}

	if parts := plainPattern.FindStringSubmatch(path); parts != nil {
		p := servicePath{port: parts[2], rest: ServicePath}
		if parts[1] != "" {
			p.inHost = portSegment
		}
		return p, true
	}

	parts := pinnedPattern.FindStringSubmatch(path)
	if parts == nil {
		return servicePath{}, false
	}

	pin := strings.ToLower(parts[3])
	pinned := portSegment + "/" + pin

	switch {
	case parts[1] != "":
		return servicePath{inHost: portSegment, port: parts[2], rest: pinned + ServicePath, pin: pin}, true
	case parts[4] != "":
		return servicePath{inHost: pinned, port: parts[4], rest: ServicePath, pin: pin}, true
	}
	return servicePath{rest: pinned + ServicePath, pin: pin}, true
}

// IsServicePath reports whether a decoded path, without a dataset's prefix, is a form of [ServicePath].
func IsServicePath(path string) bool {
	_, ok := parseServicePath(path)
	return ok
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
	service, _ := parseServicePath(r.URL.Path)

	authority := url.URL{Host: strings.ToLower(r.Host)}
	host, port := authority.Hostname(), authority.Port()
	path := a.Prefix + service.rest

	if strings.Contains(host, ":") {
		host = "[" + host + "]"
	}

	if service.inHost != "" { // the client puts the whole address before its own port
		host = authority.Host + a.Prefix + service.inHost
		port = service.port
		path = service.rest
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
