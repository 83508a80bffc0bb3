package region

import (
	"cmp"
	"strings"

	"go.yaml.in/yaml/v4"
)

// URLFor returns the base URL for a client that uses scheme. Only a plain HTTP client gets HTTPURL.
func (r Region) URLFor(scheme string) string {
	if scheme == "http" && r.HTTPURL != "" {
		return r.HTTPURL
	}
	return r.URL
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
