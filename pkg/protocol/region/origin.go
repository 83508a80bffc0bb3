package region

import (
	"errors"
	"fmt"
	"net/url"
	"regexp"
	"strings"
	"sync"
	"time"

	"mirrornet/pkg/util/redact"
)

// minTimeout is the shortest timeout that an origin may have.
const minTimeout = 100 * time.Millisecond

// An Origin is a server that holds the API, with the options for reaching it.
type Origin struct {
	URL        *url.URL      // base URL; its path precedes the path of every request
	Host       string        // Host header and TLS server name; defaults to the URL's host
	HealthPath string        // path to probe instead of the catalogue's canaries; optional
	Timeout    time.Duration // for a response header; 0: the node's timeouts apply
}

// ParseOrigin parses a base URL and its options: URL#host=H#path_prefix=/P#health_path=/P#timeout=5s. The error has a
// line for each problem.
func ParseOrigin(text string) (Origin, error) {
	parts := strings.Split(strings.TrimSuffix(text, "#"), "#")

	base, err := originURL(parts[0])
	if err != nil {
		return Origin{}, err
	}

	o := Origin{URL: base}
	var problems []error
	for _, option := range parts[1:] {
		key, value, _ := strings.Cut(option, "=")
		problems = append(problems, o.set(key, value))
	}
	return o, errors.Join(problems...)
}

// String returns o in the form that [ParseOrigin] reads.
func (o Origin) String() string {
	if o.URL == nil {
		return ""
	}

	text := o.URL.String()
	if o.Host != "" {
		text += "#host=" + o.Host
	}
	if o.HealthPath != "" {
		text += "#health_path=" + o.HealthPath
	}
	if o.Timeout != 0 {
		text += "#timeout=" + o.Timeout.String()
	}
	return text
}

// originURL parses an origin's base URL and removes its final slashes.
func originURL(text string) (*url.URL, error) {
	u, err := url.Parse(text)

	isHTTP := err == nil && (u.Scheme == "http" || u.Scheme == "https")
	if !isHTTP || u.Host == "" || u.RawQuery != "" || u.User != nil || strings.Contains(text, "#") {
		return nil, fmt.Errorf("%q is not a base URL; write one like http://127.0.0.1:8000", redact.URL(text))
	}

	u.ForceQuery = false
	return u, setPath(u, u.EscapedPath())
}

// setPath sets the path of a base URL from its escaped form. Equal paths get equal fields.
func setPath(u *url.URL, escaped string) (err error) {
	u.RawPath = strings.TrimRight(escaped, "/")
	u.Path, err = url.PathUnescape(u.RawPath)

	usual := url.URL{Path: u.Path}
	if u.EscapedPath() == usual.EscapedPath() {
		u.Path, u.RawPath = strings.TrimRight(u.Path, "/"), ""
	}
	return err
}

var hostHeader = sync.OnceValue(func() *regexp.Regexp {
	return regexp.MustCompile(`^([A-Za-z0-9_][A-Za-z0-9_.-]{0,252}|\[[0-9A-Fa-f:.]+\])(:[0-9]{1,5})?$`)
})

// set applies one option. A path prefix becomes the path of o.URL.
func (o *Origin) set(key, value string) error {
	switch key {
	case "host":
		if !hostHeader().MatchString(value) {
			return fmt.Errorf("host %q is not a hostname with an optional port; write one like rest.example.org", value)
		}
		o.Host = value

	case "path_prefix":
		if !validTarget(value) || strings.Contains(value, "?") {
			return fmt.Errorf("path_prefix %q is not a path; write one like /rest", value)
		}
		if o.URL.Path != "" {
			return fmt.Errorf("path_prefix %s and the URL's path %s both set a prefix; remove one", value, o.URL.Path)
		}
		return setPath(o.URL, value)

	case "health_path":
		if !validTarget(value) {
			return fmt.Errorf("health_path %q is not a path; write one like /healthz", value)
		}
		o.HealthPath = value

	case "timeout":
		timeout, err := time.ParseDuration(value)
		if err != nil || timeout < minTimeout {
			return fmt.Errorf("timeout %q is not a duration of at least %s; %s", value, minTimeout,
				numberAdvice(value, "write one like 5s"))
		}
		o.Timeout = timeout

	default:
		return fmt.Errorf("%q is not an option of an origin; write host, path_prefix, health_path or timeout", key)
	}
	return nil
}

// validTarget reports whether text is an absolute path with an optional query.
func validTarget(text string) bool {
	_, err := url.ParseRequestURI(text)
	return err == nil && strings.HasPrefix(text, "/") && !strings.ContainsAny(text, " #")
}
