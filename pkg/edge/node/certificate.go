package node

import (
	"bytes"
	"context"
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"log/slog"
	"os"
	"sync"
	"sync/atomic"
	"time"

	"mirrornet/pkg/edge/settings"
	"mirrornet/pkg/protocol/problem"
)

const (
	// certificateEvery is how often the certificate's files are polled.
	certificateEvery = 2 * time.Second

	// A certificate is expiring in the last sixth of its lifetime, but for a week at most. ACME renews it when a third is
	// left.
	expiringShare = 6
	maxExpiring   = 7 * 24 * time.Hour
)

// certificate is the one in listen.https.cert_file. It is reloaded when its files change. If the new files are invalid,
// the current certificate stays in use, and each poll tries them again. A change of permissions or the passing of time
// can make them valid.
type certificate struct {
	certFile, keyFile string
	logger            *slog.Logger
	current           atomic.Pointer[settings.KeyPair]
	mu                sync.Mutex             // guards seen and tried
	seen, tried       [2]stamp               // both files at the last poll, and at the last load
	rejection         atomic.Pointer[string] // why the last load failed; nil if it succeeded
}

// A stamp identifies a version of a file.
type stamp struct {
	changed time.Time
	size    int64
	file    os.FileInfo // detects a replacement with the same time and size
}

func (s stamp) same(o stamp) bool {
	return s.changed.Equal(o.changed) && s.size == o.size && (s.file == nil) == (o.file == nil) &&
		(s.file == nil || os.SameFile(s.file, o.file))
}

func stampsOf(files ...string) (s [2]stamp) {
	for i, name := range files {
		if info, err := os.Stat(name); err == nil {
			s[i] = stamp{info.ModTime(), info.Size(), info}
		}
	}
	return s
}

func openCertificate(certFile, keyFile string, logger *slog.Logger) (*certificate, error) {
	c := &certificate{certFile: certFile, keyFile: keyFile, logger: logger}
	return c, c.Reload(time.Now())
}

// Reload loads the files. An expired certificate or a damaged chain never replaces a good one. It is accepted at
// start-up, because it still serves some clients.
func (c *certificate) Reload(now time.Time) error {
	c.mu.Lock()
	defer c.mu.Unlock()

	c.tried = stampsOf(c.certFile, c.keyFile)
	if err := c.load(now); err != nil {
		c.rejection.Store(new(err.Error()))
		return err
	}

	c.rejection.Store(nil)
	return nil
}

func (c *certificate) load(now time.Time) error {
	pair, err := settings.LoadCertificate(c.certFile, c.keyFile)
	if err != nil {
		return err
	}

	old := c.current.Load()
	begins, ends := pair.Leaf.NotBefore, pair.Leaf.NotAfter
	isValid := now.Before(ends) && !now.Before(begins)
	hasValid := old != nil && now.Before(old.Leaf.NotAfter)

	if hasValid && old.Damage == nil && pair.Damage != nil {
		return pair.Damage
	}

	// A file that is cut between two certificates looks whole.
	if hasValid && lacksIssuer(pair, old) {
		return fmt.Errorf("%s lacks the certificate of its authority, which the previous file had; append it, or "+
			"restart the node if clients do not need it", c.certFile)
	}

	if !isValid {
		if hasValid {
			return fmt.Errorf("%s is valid only from %s to %s", c.certFile, begins.UTC().Format(time.RFC3339),
				ends.UTC().Format(time.RFC3339))
		}
		c.logger.Warn("the certificate is not currently valid", "file", c.certFile, "from", begins, "to", ends)
	}

	if pair.Damage != nil {
		c.logger.Warn("the certificate's file is damaged", "error", pair.Damage)
	}

	c.current.Store(pair)
	return nil
}

// lacksIssuer reports whether next has no chain, although an intermediate authority of the old chain has signed it.
func lacksIssuer(next, old *settings.KeyPair) bool {
	chain, oldChain := next.Certificate.Certificate, old.Certificate.Certificate
	if len(chain) > 1 || len(oldChain) == 1 {
		return false
	}

	issuer, err := x509.ParseCertificate(oldChain[1])
	if err != nil {
		return false
	}

	isRoot := bytes.Equal(issuer.RawIssuer, issuer.RawSubject) // clients have their own copy
	return !isRoot && next.Leaf.CheckSignatureFrom(issuer) == nil
}

// poll reloads the files once they have changed and then stayed the same for one poll. The delay leaves time to write
// both the certificate and the key. It retries rejected files, but does not return the same error for them again.
func (c *certificate) poll(now time.Time) (loaded bool, err error) {
	stamps := stampsOf(c.certFile, c.keyFile)

	c.mu.Lock()
	settled := stamps[0].same(c.seen[0]) && stamps[1].same(c.seen[1])
	known := stamps[0].same(c.tried[0]) && stamps[1].same(c.tried[1])
	rejection := c.rejection.Load()
	c.seen = stamps
	c.mu.Unlock()

	if !settled || (known && rejection == nil) {
		return false, nil
	}

	err = c.Reload(now)
	if err != nil && known && err.Error() == *rejection {
		return false, nil
	}
	return err == nil, err
}

// Run polls the files until ctx is done.
func (c *certificate) Run(ctx context.Context) error {
	tick := time.NewTicker(certificateEvery)
	defer tick.Stop()
	for {
		select {
		case now := <-tick.C:
			switch loaded, err := c.poll(now); {
			case err != nil:
				c.logger.Error("rejected the new certificate; keeping the current one and retrying", "error", err)
			case loaded:
				c.logger.Info("certificate in use", "file", c.certFile, "until", c.current.Load().Leaf.NotAfter)
			}
		case <-ctx.Done():
			return nil
		}
	}
}

// until returns the expiry time of the current certificate.
func (c *certificate) until() time.Time { return c.current.Load().Leaf.NotAfter }

// problems lists what is wrong with the current certificate and its files.
func (c *certificate) problems(now time.Time) (list []problem.Problem) {
	add := func(code problem.Code, text string) {
		list = append(list, problem.New(code, "", "%s", text).Of("listen.https.cert_file"))
	}

	switch leaf := c.current.Load().Leaf; {
	case now.After(leaf.NotAfter):
		add(problem.CertificateExpired, "the certificate expired on "+leaf.NotAfter.UTC().Format(time.DateOnly))
	case now.Before(leaf.NotBefore):
		add(problem.CertificateExpired, "the certificate is valid only from "+leaf.NotBefore.UTC().Format(time.RFC3339))
	}

	if damage := c.current.Load().Damage; damage != nil {
		add(problem.CertificateDamaged, damage.Error())
	}
	if rejection := c.rejection.Load(); rejection != nil {
		add(problem.CertificateNotRenewed, "the previous certificate stays in use: "+*rejection)
	}
	return list
}

// expiring counts the certificates that have expired or should have been renewed by now.
func (c *certificates) expiring(now time.Time) (count int) {
	var pairs []*tls.Certificate
	if c.files != nil {
		pairs = append(pairs, &c.files.current.Load().Certificate)
	}
	if c.managed != nil {
		for _, name := range c.names() {
			pairs = append(pairs, c.managed.Certificate(name))
		}
	}

	for _, pair := range pairs {
		if pair == nil {
			continue
		}

		lifetime := pair.Leaf.NotAfter.Sub(pair.Leaf.NotBefore)
		if pair.Leaf.NotAfter.Sub(now) < min(lifetime/expiringShare, maxExpiring) {
			count++
		}
	}
	return count
}
