package sitefetch

import (
	"errors"
	"io"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"
)

// answering is a transport that needs no network.
type answering func(*http.Request) (*http.Response, error)

func (a answering) RoundTrip(r *http.Request) (*http.Response, error) { return a(r) }

func response(r *http.Request, status int, length int64, body string, header ...string) *http.Response {
	res := &http.Response{Request: r, StatusCode: status, ContentLength: length, Header: http.Header{},
		Body: io.NopCloser(strings.NewReader(body))}

	for pair := range slices.Chunk(header, 2) {
		res.Header.Set(pair[0], pair[1])
	}

	return res
}

var somewhere = &url.URL{Scheme: "http", Host: "site.invalid", Path: "/f"}

// pauses returns the waits of a request that always gets one status, and its error.
func pauses(t *testing.T, c Client, status int, retryAfter string) (waits []time.Duration, err error) {
	synctest.Test(t, func(t *testing.T) {
		c.HTTP = &http.Client{Transport: answering(func(r *http.Request) (*http.Response, error) {
			return response(r, status, 0, "", "Retry-After", retryAfter), nil
		})}
		c.Retrying = func(_ string, _ error, wait time.Duration) { waits = append(waits, wait) }

		_, err = c.Head(t.Context(), somewhere)
	})

	return waits, err
}

func TestStatusesThatAreRetried(t *testing.T) {
	for status, retries := range map[int]int{403: 0, 404: 0, 410: 0, 499: 0, 408: 7, 416: 7, 429: 7, 500: 7} {
		waits, err := pauses(t, Client{}, status, "")
		if len(waits) != retries || IsNotFound(err) != (status == 404 || status == 410) {
			t.Errorf("%d: %d retries, %v", status, len(waits), err)
		}
	}
}

func TestPausesBetweenTries(t *testing.T) {
	waits, _ := pauses(t, Client{Tries: 30}, 503, "")
	for i, wait := range waits {
		if most := min(time.Second/2<<i, 30*time.Second); wait < most/2 || wait > most {
			t.Errorf("pause %d is %v, want from half of %v to all of it", i, wait, most)
		}
	}

	for header, want := range map[string]time.Duration{"40": 40 * time.Second, "3600": 5 * time.Minute} {
		if waits, _ := pauses(t, Client{Tries: 2}, 429, header); !slices.Equal(waits, []time.Duration{want}) {
			t.Errorf("Retry-After %s: got %v, want %v", header, waits, want)
		}
	}
}

func TestSilentServerIsLeftAfterAMinute(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		silent := answering(func(r *http.Request) (*http.Response, error) {
			<-r.Context().Done()
			return nil, errors.New("cancelled")
		})
		start := time.Now()

		_, err := (&Client{Tries: 1, HTTP: &http.Client{Transport: silent}}).Head(t.Context(), somewhere)
		if err == nil || time.Since(start) != time.Minute {
			t.Errorf("got %v after %v", err, time.Since(start))
		}
	})
}

// Each step is the expected Range, and the response. Steps that bring bytes do not use up the two tries.
func TestFetchFromAServerThatErrs(t *testing.T) {
	type step struct {
		asked              string
		status             int
		body, contentRange string
	}

	start := step{"", 200, "ab", ""}

	for name, steps := range map[string][]step{
		"short parts":   {start, {"bytes=2-", 206, "c", "bytes 2-3/4"}, {"bytes=3-", 206, "d", "bytes 3-3/4"}},
		"another range": {start, {"bytes=2-", 206, "bcd", "bytes 1-3/4"}, {"", 200, "abcd", ""}},
		"no such range": {start, {"bytes=2-", 416, "", ""}, {"", 200, "abcd", ""}},
	} {
		c := &Client{Backoff: 1, Tries: 3}
		if name == "short parts" {
			c.Tries = 2
		}

		c.HTTP = &http.Client{Transport: answering(func(r *http.Request) (*http.Response, error) {
			if len(steps) == 0 || r.Header.Get("Range") != steps[0].asked {
				return response(r, 400, 0, ""), nil
			}

			s := steps[0]
			steps = steps[1:]

			return response(r, s.status, 4, s.body, "ETag", `"1"`, "Content-Range", s.contentRange), nil
		})}

		path := filepath.Join(t.TempDir(), "f")
		_, err := c.Fetch(t.Context(), somewhere, path, nil)

		if got, _ := os.ReadFile(path); err != nil || string(got) != "abcd" {
			t.Errorf("%s: got %q, %v, with the steps %v left", name, got, err, steps)
		}
	}
}

func TestGetTakesAFileOfItsLimit(t *testing.T) {
	c := &Client{HTTP: &http.Client{Transport: answering(func(r *http.Request) (*http.Response, error) {
		return response(r, 200, 4, "abcd"), nil
	})}}

	if got, _, err := c.Get(t.Context(), somewhere, 4); err != nil || string(got) != "abcd" {
		t.Errorf("got %q, %v", got, err)
	}
}

func TestMD5OfTheFoldersOwnFileWins(t *testing.T) {
	own, other := strings.Repeat("a", 32), strings.Repeat("B", 32)
	text := other + "  x/a\n" + own + " *./a\n" + other + "  y/a\n" + other + "  /z/b\n"

	got, odd := ParseSums("MD5SUM", []byte(text))
	if odd != nil || len(got) != 2 || got["a"].MD5 != own || got["b"].MD5 != strings.ToLower(other) {
		t.Errorf("got %v, %v", got, odd)
	}
}
