package admin

import (
	"crypto/sha256"
	"crypto/subtle"
	"errors"
	"fmt"
	"net"
	"net/http"
	"net/netip"
	"net/url"
	"slices"
	"strings"
)

// Guard rejects DNS rebinding, cross-site requests, and requests that lack a required token.
func (c Config) Guard(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		err := c.check(r)
		if errors.Is(err, errToken) {
			c.askForToken(w, r)
			return
		}
		if err != nil {
			writeError(w, http.StatusForbidden, err)
			return
		}

		w.Header().Set("Cache-Control", "no-store")
		w.Header().Set("X-Content-Type-Options", "nosniff")
		next.ServeHTTP(w, r)
	})
}

var (
	errHost = errors.New("the admin listener accepts only its own address as Host; " +
		"use localhost or the configured address")
	errSite  = errors.New("the admin listener rejects requests from another site")
	errToken = errors.New("the request lacks this node's token")
)

// askForToken refuses a request, and tells where the token is.
func (c Config) askForToken(w http.ResponseWriter, r *http.Request) {
	status := http.StatusForbidden
	if isRead(r) {
		status = http.StatusUnauthorized
		w.Header().Set("WWW-Authenticate", `Basic realm="mirrornet: any name, and the admin token as password"`)
	}

	writeJSON(w, status, map[string]string{
		"error":      errToken.Error() + "; send the header Authorization: Bearer TOKEN, with the token in " + c.TokenFile,
		"token_file": c.TokenFile,
	})
}

func (c Config) check(r *http.Request) error {
	if host := hostname(r.Host); !c.allowedHost(host) && !arrivedAt(r, host) {
		return errHost
	}
	if site := r.Header.Get("Sec-Fetch-Site"); site != "" && site != "same-origin" && site != "none" {
		return errSite
	}
	if origin := r.Header.Get("Origin"); origin != "" {
		u, err := url.Parse(origin)
		if err != nil || u.Host != r.Host {
			return errSite
		}
	}

	if isRead(r) && (!c.GuardReads || isProbe(r)) {
		return nil
	}
	return c.checkToken(r)
}

func (c Config) checkToken(r *http.Request) error {
	if c.Token == nil {
		return errors.New("this listener accepts only GET and HEAD")
	}

	token, err := c.Token()
	if err != nil {
		return fmt.Errorf("this node accepts no token, because %w", err)
	}

	given, want := sha256.Sum256([]byte(sentToken(r))), sha256.Sum256([]byte(token))
	if token == "" || subtle.ConstantTimeCompare(given[:], want[:]) != 1 {
		return errToken
	}
	return nil
}

// sentToken returns the token that r carries, if any.
func sentToken(r *http.Request) string {
	if token, ok := strings.CutPrefix(r.Header.Get("Authorization"), "Bearer "); ok {
		return token
	}

	// A browser adds a password to each request by itself, so a password counts only for reads.
	if _, password, ok := r.BasicAuth(); ok && isRead(r) {
		return password
	}
	return ""
}

func isRead(r *http.Request) bool { return r.Method == http.MethodGet || r.Method == http.MethodHead }

// isProbe reports whether r is a liveness or readiness probe. Those responses reveal only the node's health.
func isProbe(r *http.Request) bool {
	return r.URL.Path == "/livez" || (r.URL.Path == "/readyz" && !r.URL.Query().Has("verbose"))
}

func hostname(hostport string) string {
	if h, _, err := net.SplitHostPort(hostport); err == nil {
		hostport = h
	}
	return strings.ToLower(strings.Trim(hostport, "[]"))
}

// arrivedAt reports whether host is the connection's local address. This lets clients reach a listener on 0.0.0.0, as
// in a container. It is safe against DNS rebinding, where the Host header holds the other site's name.
func arrivedAt(r *http.Request, host string) bool {
	local, ok := r.Context().Value(http.LocalAddrContextKey).(*net.TCPAddr)
	ip, err := netip.ParseAddr(host)
	return ok && err == nil && ip.Unmap().WithZone("") == local.AddrPort().Addr().Unmap().WithZone("")
}

func (c Config) allowedHost(host string) bool {
	if host == "localhost" {
		return true
	}
	if ip, err := netip.ParseAddr(host); err == nil && ip.Unmap().IsLoopback() {
		return true
	}
	return slices.ContainsFunc(c.Hosts, func(h string) bool { return strings.EqualFold(h, host) })
}
