package testconn

import (
	"errors"
	"io"
	"net"
	"os"
	"testing"
	"testing/synctest"
	"time"
)

const patience = 10 * time.Second

// slowly calls step five times, with pauses that together exceed the patience.
func slowly(step func()) {
	for range 5 {
		time.Sleep(patience - time.Second)
		step()
	}
}

func TestOnlySilenceTimesOut(t *testing.T) {
	const busy = 5 * (patience - time.Second)

	drip := func(far net.Conn) { slowly(func() { far.Write([]byte("x")) }) }
	sip := func(far net.Conn) { slowly(func() { io.CopyN(io.Discard, far, piece) }) }
	read := func(c *Conn) error {
		_, err := io.ReadAll(c)
		return err
	}
	write := func(c *Conn) error {
		_, err := c.Write(make([]byte, 6*piece))
		return err
	}

	for name, c := range map[string]struct {
		peer func(net.Conn)
		use  func(*Conn) error
		want time.Duration
	}{
		"many reads":   {drip, read, busy + patience},
		"a long write": {sip, write, busy + patience},
		"a read during a long write": {sip, func(c *Conn) error {
			go write(c)
			return read(c)
		}, busy + patience},
		"a deadline of the test's own": {drip, func(c *Conn) error {
			c.SetDeadline(time.Now().Add(2 * patience))
			return read(c)
		}, 2 * patience},
		"a deadline that is taken back": {drip, func(c *Conn) error {
			c.SetDeadline(time.Now())
			c.SetDeadline(time.Time{})
			return read(c)
		}, busy + patience},
	} {
		synctest.Test(t, func(t *testing.T) {
			near, far := net.Pipe()
			done := make(chan struct{})
			go func() {
				defer close(done)
				c.peer(far)
			}()

			begin := time.Now()
			err := c.use(New(near, patience))
			if took := time.Since(begin); took != c.want || !errors.Is(err, os.ErrDeadlineExceeded) {
				t.Errorf("%s: got %v after %s, want a timeout after %s", name, err, took, c.want)
			}

			near.Close()
			<-done
		})
	}
}
