package sitefetch

import (
	"errors"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"testing"
	"testing/synctest"
	"time"
)

// limitingSite sends /index. For some time it answers other paths with a status, and it redirects /away to a host that
// forbids everything.
func limitingSite(status int, lasts time.Duration) *http.Client {
	ends := time.Now().Add(lasts)

	return &http.Client{Transport: answering(func(r *http.Request) (*http.Response, error) {
		switch {
		case r.URL.Host != somewhere.Host:
			return response(r, 403, 0, ""), nil
		case r.URL.Path == "/away":
			return response(r, 302, 0, "", "Location", "http://other.invalid/f"), nil
		case r.URL.Path != "/index" && time.Now().Before(ends):
			return response(r, status, 0, ""), nil
		}
		return response(r, 200, 4, "abcd"), nil
	})}
}

func onSite(path string) *url.URL { return &url.URL{Scheme: "http", Host: somewhere.Host, Path: path} }

func readIndex(t *testing.T, c *Client) {
	if _, _, err := c.Get(t.Context(), onSite("/index"), 4); err != nil {
		t.Fatal(err)
	}
}

func TestLimitByForbiddenIsWaitedOut(t *testing.T) {
	for name, c := range map[string]struct {
		client Client
		lasts  time.Duration
	}{
		"a load": {Client{Connections: NewConnections(8)}, 20 * time.Second},
		"a run":  {Client{Connections: NewConnections(8), Patience: new(Patience)}, 4 * time.Minute},
		"a list": {Client{Patience: new(Patience)}, 4 * time.Minute},
	} {
		synctest.Test(t, func(t *testing.T) {
			c.client.HTTP = limitingSite(403, c.lasts)
			readIndex(t, &c.client)

			path := filepath.Join(t.TempDir(), "f")
			_, err := c.client.Fetch(t.Context(), somewhere, path, nil)
			if got, _ := os.ReadFile(path); string(got) != "abcd" {
				t.Errorf("%s: got %q, %v", name, got, err)
			}
		})
	}
}

func TestLastingLimitMayPass(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := &Client{HTTP: limitingSite(403, time.Hour), Patience: new(Patience)}
		c.Patience.NoteSent(somewhere.Host)
		began := time.Now()

		_, err := c.Head(t.Context(), somewhere)
		if took := time.Since(began); !errors.Is(err, ErrMayPass) || StatusOf(err) != 403 || took != MaxWait {
			t.Errorf("got %v after %v, want 403 and ErrMayPass after %v", err, took, MaxWait)
		}
	})
}

func TestWhatFailsAtOnce(t *testing.T) {
	for name, test := range map[string]struct {
		status              int
		path                string
		hasSent, isOptional bool
	}{
		"a host that has sent nothing": {status: 403, path: "/f"},
		"a redirect to such a host":    {status: 403, path: "/away", hasSent: true},
		"a wrong password":             {status: 401, path: "/f", hasSent: true},
		"a wrong path":                 {status: 404, path: "/f", hasSent: true},
		"an optional request":          {status: 403, path: "/f", hasSent: true, isOptional: true},
	} {
		synctest.Test(t, func(t *testing.T) {
			c := &Client{HTTP: limitingSite(test.status, time.Hour), Connections: NewConnections(8)}
			if test.hasSent {
				readIndex(t, c)
			}
			if test.isOptional {
				c = c.Optional()
			}
			began := time.Now()

			_, err := c.Head(t.Context(), onSite(test.path))
			if took := time.Since(began); StatusOf(err) != test.status || errors.Is(err, ErrMayPass) || took > 0 {
				t.Errorf("%s: got %v after %v, want a final %d at once", name, err, took, test.status)
			}
		})
	}
}

// A pull asks an object store for files that may be missing, with Open.
func TestOnlyAWaitAfterForbiddenCostsConnections(t *testing.T) {
	for waits, want := range map[bool]time.Duration{false: oneConnection / 8, true: oneConnection} {
		synctest.Test(t, func(t *testing.T) {
			site := &slowSite{quirk: onRequests(2, 2, 403, nil)}
			c := &Client{HTTP: serveInMemory(t, site), Connections: NewConnections(8)}
			c.Head(t.Context(), somewhere)

			if waits {
				c.Head(t.Context(), somewhere)
			} else {
				c.Open(t.Context(), Request{URL: somewhere})
			}

			began := time.Now()
			c.Fetch(t.Context(), somewhere, filepath.Join(t.TempDir(), "f"), nil)
			if took := time.Since(began); took < want-time.Millisecond || took > 2*want {
				t.Errorf("waits is %t: the file took %v, want about %v", waits, took, want)
			}
		})
	}
}
