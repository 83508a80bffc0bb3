package region

import (
	"bytes"
	"cmp"
	"strings"

	"go.yaml.in/yaml/v4"
)

// httpURLComment begins the http_url line of a canonical text. Nodes that do not know the key would reject the whole
// announcement, but they skip a comment.
const httpURLComment = "#!http_url:"

// URLFor returns the base URL for a client that uses scheme. Only a plain HTTP client gets HTTPURL.
func (r Region) URLFor(scheme string) string {
	if scheme == "http" && r.HTTPURL != "" {
		return r.HTTPURL
	}
	return r.URL
}

// uncommentHTTPURL turns the http_url line of a canonical text into an ordinary key.
func uncommentHTTPURL(text []byte) []byte {
	return bytes.ReplaceAll(text, []byte("\n"+httpURLComment), []byte("\nhttp_url:"))
}

// httpURL parses the optional http_url of the region with the given url.
func (d *doc) httpURL(n *yaml.Node, url string) string {
	if n == nil {
		return ""
	}
	name := cmp.Or(hostname(url), "asia.example.org")
	if strings.Contains(name, ":") {
		name = "[" + name + "]"
	}
	base, _ := d.baseURL(n, "http_url", "http://"+name)
	if base == "" || url == "" { // already reported
		return ""
	}

	switch {
	case !strings.HasPrefix(url, "https://"):
		d.fail(n, "write url: https://"+name+", or remove http_url", "http_url requires an https url, but url is %s", url)
	case !strings.HasPrefix(base, "http://"):
		d.fail(n, "write http://"+name, "http_url %q is not an http URL", n.Value)
	case hostname(base) != hostname(url):
		d.fail(n, "write http://"+name, "http_url %q must have the hostname of url", n.Value)
	default:
		return base
	}
	return ""
}
