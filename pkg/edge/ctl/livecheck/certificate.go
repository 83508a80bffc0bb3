package livecheck

import (
	"bytes"
	"context"
	"crypto/x509"
	"time"

	"mirrornet/pkg/protocol/problem"
)

const (
	renewWithin = 14 * 24 * time.Hour
	// ACME renews a certificate when a third of its lifetime is left, so a sixth means that renewal fails.
	overdueShare = 6
)

// checkCertificates verifies the certificate at each address of the https URLs.
func (c *checker) checkCertificates(context.Context) (results []Result) {
	for _, s := range c.sites() {
		if !s.secure() {
			continue
		}

		found := []Result{skipped("no TLS connection was made")}
		for _, v := range s.visits {
			if v.Response == nil || v.TLS == nil {
				continue
			}

			r := c.judgeChain(s.url.Hostname(), v.TLS.PeerCertificates, time.Now())
			if r.State != OK {
				r.Detail = v.address.String() + ": " + r.Detail
			}
			found = append(found, r)
		}
		results = append(results, worst(found...).of("certificate", s.url.Hostname()))
	}

	if len(results) == 0 {
		return []Result{skipped("no public URL is https").of("certificate", "")}
	}
	return results
}

// judgeChain judges the certificates that a server sent for host. The server's own comes first.
func (c *checker) judgeChain(host string, chain []*x509.Certificate, now time.Time) Result {
	leaf := chain[0]
	until := leaf.NotAfter.UTC().Format(time.DateOnly)

	renew := problem.Problem{Advice: "Replace the file of listen.https.cert_file, or the proxy's certificate."}
	margin := renewWithin
	if c.setup.ACME {
		renew = renew.Advise("The node's log and /readyz?verbose tell why the ACME order fails. %s tries again.",
			problem.Command("edge reload"))
		margin = min(margin, leaf.NotAfter.Sub(leaf.NotBefore)/overdueShare)
	}

	switch {
	case now.After(leaf.NotAfter):
		return failed("the certificate expired on %s", until).adviseAs(renew)
	case now.Before(leaf.NotBefore):
		return failed("the certificate is valid only from %s", leaf.NotBefore.UTC().Format(time.RFC3339)).
			advise("Check this machine's clock, or use the previous certificate until then.")
	case leaf.VerifyHostname(host) != nil:
		return failed("the certificate does not name %s; it names %s", host, namesIn(leaf)).adviseAs(renew)
	}

	trust := c.judgeTrust(chain, now)
	if leaf.NotAfter.Sub(now) < margin {
		return worst(trust, warning("the certificate expires on %s", until).adviseAs(renew))
	}
	return worst(ok("valid until %s, issued by %s", until, leaf.Issuer), trust)
}

// judgeTrust verifies the signatures from the server's certificate to an authority.
func (c *checker) judgeTrust(chain []*x509.Certificate, now time.Time) Result {
	leaf := chain[0]
	options := x509.VerifyOptions{Roots: c.Roots, Intermediates: x509.NewCertPool(), CurrentTime: now}
	for _, intermediate := range chain[1:] {
		options.Intermediates.AddCert(intermediate)
	}

	_, err := leaf.Verify(options)
	if err == nil {
		return ok("trusted")
	}

	options.Roots = c.OwnRoots
	_, ownErr := leaf.Verify(options)
	switch {
	case ownErr == nil:
		return warning("only clients that have the authority of advertise_ca_file trust the certificate").
			advise("If your clients have it, give --ca-file. Otherwise get a certificate from a public authority.")
	case bytes.Equal(leaf.RawIssuer, leaf.RawSubject):
		return failed("the certificate is self-signed").
			advise("Get one from a public authority; listen.https.acme does so.")
	}
	return failed("clients do not trust the certificate from %s: %v", leaf.Issuer, err).
		advise("Put the current intermediate certificates into the file, after the server's own. " +
			"For a private authority, give --ca-file.")
}

func namesIn(leaf *x509.Certificate) string {
	names := append([]string{}, leaf.DNSNames...)
	for _, ip := range leaf.IPAddresses {
		names = append(names, ip.String())
	}

	if len(names) == 0 {
		return "no host"
	}
	return list(names)
}
