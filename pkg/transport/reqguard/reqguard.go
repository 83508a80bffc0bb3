// Package reqguard protects the admin listeners of edges and origins.
package reqguard

import (
	"crypto/hmac"
	"crypto/sha256"
	"crypto/subtle"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"net"
	"net/http"
	"net/netip"
	"net/url"
	"slices"
	"strings"
)

// A Guard rejects DNS rebinding, cross-site requests, and requests that lack a required token.
type Guard struct {
	// Hosts lists extra names and addresses, without port, that are allowed in the Host header. localhost, loopback
	// addresses and the connection's local address are always allowed. This check prevents DNS rebinding.
	Hosts []string
	// Token returns the token that all methods except GET and HEAD need, as "Authorization: Bearer …". It is called for
	// each such request. If it is nil or fails, the request is refused.
	Token func() (string, error)
	// TokenFile is the file that holds the token. A refusal names it.
	TokenFile string
	// Reads requires Token for GET and HEAD too, except on /livez and /readyz. For reads only, browsers may send
	// it as a Basic password. /metrics also accepts the [MetricsToken].
	Reads bool
}

// Wrap passes the requests that g allows to next.
func (g Guard) Wrap(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		err := g.check(r)
		if errors.Is(err, errToken) {
			g.askForToken(w, r)
			return
		}
		if err != nil {
			refuse(w, http.StatusForbidden, refusal{Error: err.Error()})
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
func (g Guard) askForToken(w http.ResponseWriter, r *http.Request) {
	status := http.StatusForbidden
	if isRead(r) {
		status = http.StatusUnauthorized
		w.Header().Set("WWW-Authenticate", `Basic realm="mirrornet: any name, and the admin token as password"`)
	}

	refuse(w, status, refusal{
		Error:     errToken.Error() + "; send the header Authorization: Bearer TOKEN, with the token in " + g.TokenFile,
		TokenFile: &g.TokenFile,
	})
}

type refusal struct {
	Error     string  `json:"error"`
	TokenFile *string `json:"token_file,omitempty"` // only if the token is missing
}

func refuse(w http.ResponseWriter, status int, body refusal) {
	w.Header().Set("Content-Type", "application/json")
	w.WriteHeader(status)

	out := json.NewEncoder(w)
	out.SetIndent("", "  ")
	_ = out.Encode(body) // it fails only if the client has left
}

func (g Guard) check(r *http.Request) error {
	if host := hostname(r.Host); !g.allowedHost(host) && !arrivedAt(r, host) {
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

	if isRead(r) && (!g.Reads || isProbe(r)) {
		return nil
	}
	return g.checkToken(r)
}

func (g Guard) checkToken(r *http.Request) error {
	if g.Token == nil {
		return errors.New("this listener accepts only GET and HEAD")
	}

	token, err := g.Token()
	if err != nil {
		return fmt.Errorf("this node accepts no token, because %w", err)
	}

	if token == "" {
		return errToken
	}
	if hasToken(r, token) {
		return nil
	}

	isScrape := isRead(r) && r.URL.Path == "/metrics"
	if isScrape && hasToken(r, MetricsToken(token)) {
		return nil
	}
	return errToken
}

// MetricsToken returns the token that opens only /metrics. It changes with the admin token, and does not reveal that.
func MetricsToken(adminToken string) string {
	mac := hmac.New(sha256.New, []byte(adminToken))
	mac.Write([]byte("mirrornet metrics"))
	return hex.EncodeToString(mac.Sum(nil))
}

func hasToken(r *http.Request, token string) bool {
	given, want := sha256.Sum256([]byte(sentToken(r))), sha256.Sum256([]byte(token))
	return subtle.ConstantTimeCompare(given[:], want[:]) == 1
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

func (g Guard) allowedHost(host string) bool {
	if host == "localhost" {
		return true
	}
	if ip, err := netip.ParseAddr(host); err == nil && ip.Unmap().IsLoopback() {
		return true
	}
	return slices.ContainsFunc(g.Hosts, func(h string) bool { return strings.EqualFold(h, host) })
}
