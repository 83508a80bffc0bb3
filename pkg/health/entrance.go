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
)

// judgeEntrance returns the result of a response at an Entrance.
func judgeEntrance(c client, resp *http.Response, body []byte, took time.Duration) (result, error) {
	// A connection outlives its certificate. The next probe's handshake shows whether the server has a new one.
	if resp.TLS != nil && len(resp.TLS.VerifiedChains) > 0 && !slices.ContainsFunc(resp.TLS.VerifiedChains, isCurrent) {
		c.CloseIdleConnections()
		return result{}, x509.CertificateInvalidError{Reason: x509.Expired}
	}

	r := result{sample: sample{outcome: succeeded}, took: took, body: Answer{Process: ReadAnswer(body).Process}}
	if r.body.Process != "" {
		r.text = string(body)
		return r, nil
	}

	// A front that demands a login or refuses robots still serves people.
	r.err = fmt.Sprintf("status %d, not from an edge", resp.StatusCode)
	if resp.StatusCode >= http.StatusInternalServerError || resp.StatusCode == http.StatusNotFound {
		r.outcome = failed
	}
	return r, nil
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
