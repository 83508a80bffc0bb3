package health

import (
	"crypto/x509"
	"errors"
	"fmt"
	"net"
	"net/http"
	"slices"
	"strings"
	"syscall"
	"time"
)

const (
	reconnectEvery = time.Minute     // of an Entrance; a TLS handshake costs as many bytes as ten probes
	reconnectGrace = 5 * time.Second // for DNS, TCP and TLS; a resolver repeats a lost query after this time

	// afterRefusal replaces Config.Fast after a proxy's 503. nginx enforces its rate limits with that status, and one
	// node may probe several hostnames there. Three probes at this pace outlast a limit of one request a second.
	afterRefusal = 600 * time.Millisecond
)

// judgeEntrance returns the result of a response at an Entrance.
func judgeEntrance(c client, resp *http.Response, body []byte, took time.Duration) (result, error) {
	// A connection outlives its certificate. The next probe's handshake shows whether the server has a new one.
	if resp.TLS != nil && len(resp.TLS.VerifiedChains) > 0 && !slices.ContainsFunc(resp.TLS.VerifiedChains, isCurrent) {
		c.CloseIdleConnections()
		return result{}, x509.CertificateInvalidError{Reason: x509.Expired}
	}

	r := result{outcome: succeeded, took: took, body: Answer{Process: ReadAnswer(body).Process}}
	if r.body.Process != "" {
		r.text = string(body)
		return r, nil
	}

	// A front that demands a login or refuses robots still serves people.
	r.foreignStatus = resp.StatusCode
	r.err = fmt.Sprintf("status %d, not from an edge", resp.StatusCode)
	if resp.StatusCode >= http.StatusInternalServerError || resp.StatusCode == http.StatusNotFound {
		r.outcome = failed
	}
	return r, nil
}

// entranceState holds what the probes of an Entrance have shown besides success or failure. The fields of
// [TargetStatus] with the same names describe it.
type entranceState struct {
	foreignStatus int
	foreignSince  time.Time
	lastForeign   time.Time
	wrongName     bool
	noRoute       bool
}

// note records a probe's result.
func (s *entranceState) note(got result, now time.Time) {
	s.wrongName, s.noRoute = got.wrongName, got.noRoute

	switch {
	case got.body.Process != "":
		// An edge has responded.
		s.foreignStatus, s.foreignSince = 0, time.Time{}

	case got.foreignStatus == 0:
		// Nobody has responded, so it is unknown who would.

	case s.foreignStatus == 0:
		// This is the first of a series of foreign responses.
		s.foreignStatus = got.foreignStatus
		s.foreignSince, s.lastForeign = now, now

	default:
		s.foreignStatus = got.foreignStatus
		s.lastForeign = now
	}
}

// isWrongName reports whether a TLS handshake has failed because the server has no certificate for the name.
func isWrongName(err error) bool {
	return errors.As(err, new(x509.HostnameError)) || isUnrecognizedName(err)
}

// isUnrecognizedName reports whether the server has refused the name with an alert, as an edge does before its first
// certificate is issued. Alerts have no public type.
func isUnrecognizedName(err error) bool {
	return strings.Contains(err.Error(), "tls: unrecognized name")
}

func isCurrent(chain []*x509.Certificate) bool {
	return !slices.ContainsFunc(chain, func(c *x509.Certificate) bool { return time.Now().After(c.NotAfter) })
}

// publicCause describes an error without its addresses, ports and times, so that the text can be published.
func publicCause(err error) string {
	var invalid x509.CertificateInvalidError

	switch {
	case errors.As(err, &invalid) && invalid.Reason == x509.Expired:
		return "certificate expired or not yet valid"
	case errors.As(err, new(x509.HostnameError)):
		return "certificate for another name"
	case isUnrecognizedName(err):
		return "no certificate for the name"
	case errors.As(err, new(x509.UnknownAuthorityError)):
		return "certificate of an unknown authority"
	case errors.As(err, new(*net.DNSError)):
		return "name does not resolve"
	case errors.Is(err, syscall.ECONNREFUSED):
		return "connection refused"
	case errors.Is(err, http.ErrSchemeMismatch), strings.Contains(err.Error(), "tls: "): // alerts have no public type
		return "TLS handshake failed"
	}
	return "connection failed"
}
