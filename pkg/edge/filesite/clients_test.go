package filesite

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"testing"
	"time"
)

func TestOnlyTheDownloadThatWasCutOffIsRefused(t *testing.T) {
	const cutAt = 10 << 20
	start := time.Unix(1e9, 0)

	begin := func(c *Clients, client, version string, offset int, after time.Duration) *Delivery {
		r := httptest.NewRequest("GET", "/a.gz", nil)
		if offset > 0 {
			r.Header.Set("Range", fmt.Sprintf("bytes=%d-", offset))
		}
		return c.Begin(client, r, http.Header{"Etag": {version}}, start.Add(after))
	}

	for name, c := range map[string]struct {
		client, version string
		offset          int
		after           time.Duration
		begunAgain      bool
		isRefused       bool
	}{
		"at once":                  {"a", "new", cutAt, time.Second, false, true},
		"the next morning":         {"a", "new", cutAt, 23 * time.Hour, false, true},
		"with fewer bytes":         {"a", "new", cutAt / 2, time.Hour, false, true},
		"after a colleague's":      {"a", "new", cutAt - 4096, 23 * time.Hour, true, true},
		"the colleague's download": {"a", "new", cutAt / 2, time.Hour, true, false},
		"a longer part":            {"a", "new", cutAt + 1, time.Hour, false, false},
		"another client":           {"b", "new", cutAt, time.Second, false, false},
		"the same version":         {"a", "old", cutAt, time.Second, false, false},
		"after a day":              {"a", "new", cutAt, 25 * time.Hour, false, false},
	} {
		var clients Clients

		// The download had been resumed once before.
		d := begin(&clients, "a", "old", 1000, 0)
		clients.End(d, start)
		clients.Cut(d, http.Header{"Content-Range": {"bytes 1000-99999999/100000000"}}, cutAt-1000, start)

		if c.begunAgain {
			clients.End(begin(&clients, "a", "new", 0, time.Minute), start.Add(time.Minute))
		}
		if got := begin(&clients, c.client, c.version, c.offset, c.after) == nil; got != c.isRefused {
			t.Errorf("%s: refused is %v, want %v", name, got, c.isRefused)
		}
	}
}

func TestSegmentsBegunAfreshAreNoResumption(t *testing.T) {
	const segment, sent = 2 << 20, 100_000

	var clients Clients
	now := time.Unix(1e9, 0)

	begin := func(version string, offset int) *Delivery {
		r := httptest.NewRequest("GET", "/a.gz", nil)
		r.Header.Set("Range", fmt.Sprintf("bytes=%d-", offset))
		return clients.Begin("a", r, http.Header{"Etag": {version}}, now)
	}

	d := begin("old", segment)
	clients.End(d, now)
	clients.Cut(d, http.Header{"Content-Range": {"bytes 2097152-4194303/4194304"}}, sent, now)

	now = now.Add(time.Minute)
	if begin("new", segment) != nil {
		t.Error("the segment is repeated beside the old ones")
	}

	for range 2 {
		if begin("new", 0) == nil || begin("new", segment) == nil {
			t.Error("a new download is refused")
		}
		if begin("new", segment+1) != nil || begin("new", segment+sent) != nil {
			t.Error("the old download is resumed")
		}
	}
}
