package acme

import (
	"cmp"
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"log/slog"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"mirrornet/pkg/protocol/problem"
	"mirrornet/pkg/util/wake"
)

// pollEvery is the interval between checks for changed records and due certificates. An idle check causes no traffic.
const pollEvery = 250 * time.Millisecond

// Account describes the CA and the network's account there.
type Account struct {
	Directory string // URL of the ACME directory; required
	Email     string
	Roots     *x509.CertPool // verifies the directory's server; nil means the system's authorities
	// KeyID and MACKey are the optional external account binding. MACKey is in base64url without padding.
	KeyID, MACKey string
	// Profile is one of the certificate profiles that the directory lists. Empty means the CA's default.
	Profile string
}

// Config configures a [Manager].
type Config struct {
	Account
	Dir        string          // folder for certificates and keys; required
	Names      func() []string // the lower-case hostnames that need certificates
	Challenges *Challenges
	Network    Network         // nil for a standalone node
	Keys       func() [][]byte // required with Network; the first key seals records, and all keys open them
	// Settled, if not nil, delays orders until it returns true. A new node should meet its peers first.
	Settled func() bool
	Logger  *slog.Logger // nil means slog.Default
}

// A Manager keeps a certificate for each hostname.
type Manager struct {
	config   Config
	records  *records // shared and saved
	own      *records // the failures for which only this node waits
	disk     *disk
	issuer   authority
	previous map[string]*tls.Certificate // from other CAs, by hostname; read-only
	ordering atomic.Bool
}

// New loads the saved certificates. It does not contact the CA.
func New(c Config) (*Manager, error) {
	if c.Directory == "" || c.Dir == "" {
		return nil, errors.New("acme: Directory and Dir are required")
	}
	c.Logger = cmp.Or(c.Logger, slog.Default())
	if c.Network == nil {
		c.Network = standalone{}
	}
	m := &Manager{config: c, records: newRecords(), own: newRecords(), disk: newDisk(c)}
	m.issuer = newIssuer(c, m.records)
	m.previous = m.disk.load(m.records)
	return m, nil
}

// Run orders, shares and saves certificates until ctx is done.
func (m *Manager) Run(ctx context.Context) error {
	_ = m.config.Challenges.publish("", "") // a crash may have left a challenge; the next order replaces it too
	adviser := &adviser{Manager: m, advice: map[string]advice{}}

	var wg sync.WaitGroup
	for _, step := range []func(context.Context){
		(&orderer{Manager: m, adviser: adviser}).step,
		adviser.step,
		(&replicator{Manager: m}).step,
		func(context.Context) { m.records.expire(time.Now()); m.disk.save(m.records, false) },
	} {
		wg.Go(func() {
			for step(ctx); wake.After(ctx, pollEvery); {
				step(ctx)
			}
		})
	}
	wg.Wait()
	m.disk.save(m.records, true)
	return nil
}

func (m *Manager) isSettled() bool { return m.config.Settled == nil || m.config.Settled() }

// Certificate returns the latest certificate for a hostname, or nil. It may have expired. After a change of CA, the
// previous CA's certificate is returned until the new CA issues one.
func (m *Manager) Certificate(name string) *tls.Certificate {
	name = strings.ToLower(name)
	return cmp.Or(m.records.get(kindCertificate, name).pair, m.previous[name])
}

// Status summarizes the certificates of the current hostnames.
type Status struct {
	Expiry   time.Time // the earliest; zero if there is no certificate
	Missing  int       // hostnames without an unexpired certificate
	Problems []problem.Problem
}

// Status returns the state at the given time.
func (m *Manager) Status(now time.Time) (s Status) {
	for _, name := range m.config.Names() {
		pair, failure := m.Certificate(name), m.failure(name)

		code, text := problem.CertificateMissing, name+" has no certificate yet"
		if pair != nil {
			end := pair.Leaf.NotAfter
			text = fmt.Sprintf("the certificate of %s is valid only until %s", name, end.UTC().Format(time.RFC3339))
			if s.Expiry.IsZero() || end.Before(s.Expiry) {
				s.Expiry = end
			}

			code = problem.CertificateNotRenewed
			if now.After(end) {
				code = problem.CertificateExpired
			}
		}

		missing := code != problem.CertificateNotRenewed
		if missing {
			s.Missing++
		}

		p := problem.New(code, name, "%s", text)
		if failure.Text != "" {
			p = p.Advise("next order at %s; the last one failed: %s", failure.Due.UTC().Format(time.RFC3339), failure.Text)
		}
		if missing || failure.Text != "" {
			s.Problems = append(s.Problems, p)
		}
	}

	if warning := m.disk.warning.Load(); warning != nil {
		s.Problems = append(s.Problems, problem.New(problem.StateUnsaved, "certificates", "%s", *warning))
	}
	return s
}
