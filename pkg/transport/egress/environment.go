package egress

import (
	"context"
	"errors"
	"net/http"
	"net/url"
	"strings"

	"golang.org/x/net/http/httpproxy"
)

// errInvalid does not show the value, which holds a password.
var errInvalid = errors.New("it is no valid URL; write one like http://user:password@proxy.example.org:3128, " +
	"and percent-encode the signs of the password")

// Applies reports whether the environment names a proxy for a site. host is the site's Host header, or "".
func Applies(site *url.URL, host string) bool {
	proxy := proxyFor(site)
	if proxy == nil {
		return false
	}

	// Outside a tunnel, a proxy takes the server and the Host header from one name.
	hasOtherHost := host != "" && host != site.Host
	return isTunnel(site, proxy) || !hasOtherHost
}

// proxyFor returns nil if a site has no proxy.
func proxyFor(site *url.URL) *url.URL {
	proxy, _ := httpproxy.FromEnvironment().ProxyFunc()(site) // only a CGI program gets an error
	return proxy
}

// hasStrayPassword reports whether a sign in the password has ended the proxy's address early. A part of the password
// would then be looked up as the host, and appear in errors.
func hasStrayPassword(proxy *url.URL) bool {
	return strings.Contains(proxy.Path+proxy.RawQuery+proxy.Fragment, "@")
}

// variableFor names the proxy of a site in messages.
func variableFor(site *url.URL) string { return strings.ToUpper(site.Scheme) + "_PROXY" }

// isTunnel reports whether a proxy passes bytes on, and not HTTP messages.
func isTunnel(site, proxy *url.URL) bool {
	return site.Scheme == "https" || strings.HasPrefix(proxy.Scheme, "socks")
}

// proxyKey is the context key of the proxy that a Transport has chosen.
type proxyKey struct{}

// IsChosen reports whether a [Transport] sends a request through the proxy.
func IsChosen(r *http.Request) bool { return r.Context().Value(proxyKey{}) != nil }

// Configure makes t use the proxy for the requests for which [IsChosen] holds, and for no others. If t speaks HTTP/2,
// it must get only such requests, because it finds those connections by the site's address alone.
func Configure(t *http.Transport) {
	t.Proxy = func(r *http.Request) (*url.URL, error) {
		proxy, _ := r.Context().Value(proxyKey{}).(*url.URL)
		return proxy, nil
	}

	// net/http's own error would quote the proxy's words, and omit the status.
	t.OnProxyConnectResponse = func(_ context.Context, _ *url.URL, _ *http.Request, resp *http.Response) error {
		if resp.StatusCode != http.StatusOK {
			return statusError(resp.StatusCode)
		}
		return nil
	}
}
