package upstream

import (
	"context"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"mirrornet/pkg/cache/store"
	"mirrornet/pkg/cache/store/disk"
	"mirrornet/pkg/cache/store/memory"
	"mirrornet/pkg/cache/store/tiered"
	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/test/kit/race"
	"mirrornet/pkg/test/sim/standin"
)

// slowEnd is a server whose first long answer sends each of its last bytes after a pause.
type slowEnd struct {
	http.RoundTripper
	text   string
	stated bool
	pause  time.Duration
	asked  atomic.Int32
}

const slowBytes = 40

func (s *slowEnd) RoundTrip(r *http.Request) (*http.Response, error) {
	if !strings.HasPrefix(r.URL.Path, "/lookup/") {
		return s.RoundTripper.RoundTrip(r)
	}

	body := io.Reader(strings.NewReader(s.text))
	if s.asked.Add(1) == 1 {
		body = io.MultiReader(io.LimitReader(body, int64(len(s.text)-slowBytes)), dripping{r.Context(), body, s.pause})
	}

	resp := &http.Response{StatusCode: http.StatusOK, Header: http.Header{"Content-Type": {apispec.JSON}},
		Body: io.NopCloser(body), ContentLength: -1, Request: r}
	if s.stated {
		resp.ContentLength = int64(len(s.text))
	}
	return resp, nil
}

type dripping struct {
	ctx   context.Context
	rest  io.Reader
	pause time.Duration
}

func (d dripping) Read(p []byte) (int, error) {
	select {
	case <-time.After(d.pause):
		return d.rest.Read(p[:1])
	case <-d.ctx.Done():
		return 0, d.ctx.Err()
	}
}

// download starts a client of a long answer. The function that it returns tells the client's state.
func (m *mirrored) download(want string) (state func() string) {
	var result atomic.Value
	result.Store("waiting")

	go func() {
		var w *httptest.ResponseRecorder
		defer func() {
			if recover() == nil && w.Body.String() == want {
				result.Store("complete")
			} else {
				result.Store("cut")
			}
		}()
		w = m.get("/lookup/id/A?expand=1")
	}()

	return func() string {
		synctest.Wait()
		return result.Load().(string)
	}
}

func TestSilentLongAnswerIsReplaced(t *testing.T) {
	race.SkipCostly(t)

	text := `{"seq":"` + strings.Repeat("x", store.MaxBody+1<<20) + `"}`

	for name, c := range map[string]struct {
		stated       bool
		pause, after time.Duration // the latter counts from the second client's arrival
		first        string
		fetches      int32
	}{
		"it stalls":               {false, time.Hour, 2 * time.Second, "cut", 2},
		"it stalls with a length": {true, time.Hour, 2 * time.Second, "cut", 2},
		"it drips":                {false, 20 * time.Second, 15 * time.Minute, "complete", 1},
	} {
		server := &slowEnd{text: text, stated: c.stated, pause: c.pause}

		var diskTier *disk.Store
		adjust := func(config *Config) {
			var err error
			diskTier, err = disk.Open(disk.Config{Dir: t.TempDir(), Synchronous: true})
			if err != nil {
				t.Error(err)
			}

			config.Tiers = tiered.Tiers{Memory: memory.New(memory.Config{}), Disk: diskTier}
			server.RoundTripper, config.Base = config.Base, server
		}

		withMirror(t, standin.Config{}, adjust, func(m *mirrored) {
			defer diskTier.Close()

			first := m.download(text)
			time.Sleep(time.Minute)
			if got := first(); got != "waiting" {
				m.Errorf("%s: the first client is %s after a minute, want waiting", name, got)
			}

			second := m.download(text)
			time.Sleep(c.after)
			if first() != c.first || second() != "complete" || server.asked.Load() != c.fetches {
				m.Errorf("%s: the clients are %s and %s after %d fetches, want %s and complete after %d",
					name, first(), second(), server.asked.Load(), c.first, c.fetches)
			}
		})
	}
}
