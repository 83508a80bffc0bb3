package node

import (
	"context"
	"crypto/tls"
	"log/slog"
	"time"

	"golang.org/x/sync/errgroup"

	"mirrornet/pkg/edge/settings"
	"mirrornet/pkg/protocol/problem"
	"mirrornet/pkg/transport/acme"
	"mirrornet/pkg/util/observe"
)

// certificates supplies the HTTPS listeners from files, from ACME, or from both.
type certificates struct {
	files   *certificate    // nil without cert_file
	managed *acme.Manager   // nil without ACME
	names   func() []string // the managed hostnames, with this region's first
	tickets sessionTickets
}

// openCertificates returns nil without HTTPS.
func openCertificates(c settings.Config, logger *slog.Logger, orders *acmeOrders, keys *keyring, restarts *restarts) (
	_ *certificates, err error) {
	if c.HTTPS == "" {
		return nil, nil
	}

	cert := &certificates{names: orders.certificateNames}
	if old := restarts.inherited; old != nil {
		cert.tickets.keys = old.TicketKeys
	}

	if c.ACME.Enabled() {
		if cert.managed, err = orders.newManager(logger, keys, restarts); err != nil || c.CertFile == "" {
			return cert, settingError("listen.https.acme", err)
		}
	}
	cert.files, err = openCertificate(c.CertFile, c.CertKeyFile, logger)
	return cert, settingError("listen.https.cert_file", err)
}

// tls returns a TLS configuration that always uses the current certificates.
func (c *certificates) tls() *tls.Config {
	return &tls.Config{
		MinVersion:     tls.VersionTLS12,
		WrapSession:    c.tickets.wrap,
		UnwrapSession:  c.tickets.unwrap,
		GetCertificate: func(hello *tls.ClientHelloInfo) (*tls.Certificate, error) { return c.choose(hello.ServerName), nil },
	}
}

// choose returns the certificate for a server name, which may be empty. If it returns nil, crypto/tls sends the alert
// unrecognized_name.
func (c *certificates) choose(name string) *tls.Certificate {
	if c.managed != nil {
		if pair := c.managed.Certificate(name); pair != nil && (c.files == nil || time.Now().Before(pair.Leaf.NotAfter)) {
			return pair
		}
	}
	if c.files != nil {
		return &c.files.current.Load().Certificate
	}
	for _, fallback := range c.names() {
		if pair := c.managed.Certificate(fallback); pair != nil {
			return pair
		}
	}
	return nil
}

// Run keeps the certificates current until ctx is done.
func (c *certificates) Run(ctx context.Context) error {
	var group errgroup.Group
	if c.files != nil {
		group.Go(func() error { return c.files.Run(ctx) })
	}
	if c.managed != nil {
		group.Go(func() error { return c.managed.Run(ctx) })
	}
	return group.Wait()
}

// Reload retries failed orders and rereads the files.
func (c *certificates) Reload(now time.Time) error {
	if c.managed != nil {
		c.managed.Retry()
	}
	if c.files == nil {
		return nil
	}
	return c.files.Reload(now)
}

// status summarizes all certificates. Each problem's text begins with its setting.
func (c *certificates) status() (s acme.Status) {
	if c.managed != nil {
		s = c.managed.Status(time.Now())
		for i, p := range s.Problems {
			s.Problems[i] = p.Of("listen.https.acme")
		}
	}
	if c.files == nil {
		return s
	}
	end := c.files.until()
	if s.Expiry.IsZero() || end.Before(s.Expiry) {
		s.Expiry = end
	}
	s.Problems = append(s.Problems, c.files.problems(time.Now())...)
	return s
}

// problems returns nil without HTTPS.
func (c *certificates) problems() []problem.Problem {
	if c == nil {
		return nil
	}
	return c.status().Problems
}

func (c *certificates) registerMetrics(m *observe.Metrics) {
	m.Gauge("mirrornet_certificate_end_seconds", "Unix time at which the first HTTPS certificate expires; 0 without one.",
		nil, func() float64 { return float64(max(0, c.status().Expiry.Unix())) })
	m.Gauge("mirrornet_certificates_expiring", "Certificates with less than 7 days and a sixth of their lifetime left.",
		nil, func() float64 { return float64(c.expiring(time.Now())) })
	m.Gauge("mirrornet_certificates_missing", "Hostnames that lack an unexpired ACME certificate.",
		nil, func() float64 { return float64(c.status().Missing) })
	m.Gauge("mirrornet_certificate_warnings", "Warnings about certificates, as listed by /readyz?verbose.",
		nil, func() float64 { return float64(len(c.status().Problems)) })
}
