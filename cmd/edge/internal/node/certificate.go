package node

import (
	"context"
	"crypto/tls"
	"fmt"
	"log/slog"
	"os"
	"sync"
	"sync/atomic"
	"time"

	"mirrornet/cmd/edge/internal/settings"
)

// certificateEvery is how often the certificate's files are polled.
const certificateEvery = 2 * time.Second

// certificate is the one in listen.https.cert_file. It is reloaded when its files change. If the new files are invalid,
// the current certificate stays in use.
type certificate struct {
	certFile, keyFile string
	logger            *slog.Logger
	current           atomic.Pointer[tls.Certificate]
	mu                sync.Mutex // guards seen and tried
	seen, tried       [2]stamp   // both files at the last poll, and at the last load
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

// Reload loads the files. An expired certificate never replaces a valid one. It is accepted at start-up, because it
// still serves clients that skip verification.
func (c *certificate) Reload(now time.Time) error {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.tried = stampsOf(c.certFile, c.keyFile)
	pair, err := settings.LoadCertificate(c.certFile, c.keyFile)
	if err != nil {
		return err
	}
	old := c.current.Load()
	switch ends := pair.Leaf.NotAfter; {
	case now.Before(ends) && !now.Before(pair.Leaf.NotBefore):
	case old != nil && now.Before(old.Leaf.NotAfter):
		return fmt.Errorf("%s is valid only from %s to %s", c.certFile, pair.Leaf.NotBefore.UTC().Format(time.RFC3339),
			ends.UTC().Format(time.RFC3339))
	default:
		c.logger.Warn("the certificate is not currently valid", "file", c.certFile, "from", pair.Leaf.NotBefore, "to", ends)
	}
	c.current.Store(pair)
	return nil
}

// poll reloads the files once they have changed and then stayed the same for one poll. The delay leaves time to write
// both the certificate and the key.
func (c *certificate) poll(now time.Time) (read bool, err error) {
	stamps := stampsOf(c.certFile, c.keyFile)
	c.mu.Lock()
	settled := stamps[0].same(c.seen[0]) && stamps[1].same(c.seen[1])
	known := stamps[0].same(c.tried[0]) && stamps[1].same(c.tried[1])
	c.seen = stamps
	c.mu.Unlock()
	if !settled || known {
		return false, nil
	}
	return true, c.Reload(now)
}

// Run polls the files until ctx is done.
func (c *certificate) Run(ctx context.Context) error {
	tick := time.NewTicker(certificateEvery)
	defer tick.Stop()
	for {
		select {
		case now := <-tick.C:
			switch read, err := c.poll(now); {
			case err != nil:
				c.logger.Error("rejected the new certificate; keeping the current one", "error", err)
			case read:
				c.logger.Info("certificate in use", "file", c.certFile, "until", c.current.Load().Leaf.NotAfter)
			}
		case <-ctx.Done():
			return nil
		}
	}
}

// until returns the expiry time of the current certificate.
func (c *certificate) until() time.Time { return c.current.Load().Leaf.NotAfter }
