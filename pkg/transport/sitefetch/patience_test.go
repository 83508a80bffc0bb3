package sitefetch

import (
	"errors"
	"io"
	"net"
	"net/http"
	"sync"
	"syscall"
	"testing"
	"testing/synctest"
	"time"
)

func TestPatience(t *testing.T) {
	refused := &net.OpError{Op: "dial", Err: syscall.ECONNREFUSED}

	for name, c := range map[string]struct {
		fault         error // nil for status 429
		earlier, want time.Duration
	}{
		"refused":         {refused, 0, MaxWait},
		"closed":          {io.EOF, 0, MaxWait},
		"Retry-After":     {nil, 0, MaxWait},
		"earlier process": {refused, 4 * time.Minute, time.Minute},
		"unknown name":    {&net.DNSError{IsNotFound: true}, 0, 0},
		"silent resolver": {&net.DNSError{IsTimeout: true}, 0, 0},
	} {
		synctest.Test(t, func(t *testing.T) {
			failing := answering(func(r *http.Request) (*http.Response, error) {
				if c.fault != nil {
					return nil, c.fault
				}
				return response(r, 429, 0, "", "Retry-After", "200"), nil
			})
			client := Client{HTTP: &http.Client{Transport: failing}, Patience: new(Patience)}
			client.Patience.Raise(c.earlier)
			start := time.Now()

			var requests sync.WaitGroup
			for range 8 {
				requests.Go(func() { client.Head(t.Context(), somewhere) })
			}
			requests.Wait()

			_, err := client.Head(t.Context(), somewhere)
			if got := time.Since(start); got != c.want || !errors.Is(err, ErrMayPass) {
				t.Errorf("%s: got %v after %v, want ErrMayPass after %v", name, err, got, c.want)
			}
		})
	}
}

func TestSiteThatHasRefusedGetsOneConnection(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		opens := time.Now().Add(4 * time.Minute)
		var connection sync.Mutex

		late := answering(func(r *http.Request) (*http.Response, error) {
			if time.Now().Before(opens) {
				return nil, syscall.ECONNREFUSED
			}
			if !connection.TryLock() {
				return response(r, 400, 0, ""), nil
			}
			defer connection.Unlock()

			time.Sleep(30 * time.Second)
			return response(r, 200, 0, ""), nil
		})
		client := Client{HTTP: &http.Client{Transport: late}, Patience: new(Patience), Connections: NewConnections(8)}

		var requests sync.WaitGroup
		for range 8 {
			requests.Go(func() {
				if _, err := client.Head(t.Context(), somewhere); err != nil {
					t.Error(err)
				}
			})
		}
		requests.Wait()
	})
}
