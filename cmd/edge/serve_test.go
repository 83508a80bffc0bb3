package main

import (
	"context"
	"io"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"net/url"
	"path/filepath"
	"strings"
	"testing"

	"mirrornet/cmd/edge/internal/edgetest"
	"mirrornet/cmd/edge/internal/node"
	"mirrornet/cmd/edge/internal/settings"
	"mirrornet/pkg/edge"
	"mirrornet/pkg/observe"
	"mirrornet/pkg/store/storetest"
)

// A node serves from either tier alone, and from both.
func TestServeByTiers(t *testing.T) {
	for name, memory := range map[string]int64{"memory": 32 << 20, "memcached": 0, "both": 32 << 20} {
		t.Run(name, func(t *testing.T) {
			origin := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
				w.Header().Set("Cache-Control", "max-age=60")
				_, _ = io.WriteString(w, "hello")
			}))
			defer origin.Close()
			base, err := url.Parse(origin.URL)
			if err != nil {
				t.Fatal(err)
			}
			c := settings.Config{Node: "asia-1", Region: "asia", Regions: regionFolder(t), HTTP: "127.0.0.1:0",
				Origins: []*url.URL{base}, Catalogue: edge.None, Memory: memory}
			if name != "memory" {
				c.Memcached = []string{storetest.Memcached(t).Socket}
			}
			n := start(t, c)
			defer n.end()
			statuses := []string{"fwd=uri-miss", "hit", "hit", "hit"}
			for i, want := range statuses {
				resp, err := http.Get("http://" + n.http + "/x")
				if err != nil {
					t.Fatal(err)
				}
				body, err := io.ReadAll(resp.Body)
				resp.Body.Close()
				if got := resp.Header.Get("Cache-Status"); err != nil || string(body) != "hello" ||
					!strings.HasPrefix(got, "asia-1; "+want) {
					t.Errorf("request %d: %q, %s, %v", i, body, got, err)
				}
			}
		})
	}
}

// served holds the addresses of a node that runs in this process.
type served struct {
	http, https, dns string
	end              func()
}

// addresses is a log handler that delivers the attributes of the "serving" line.
type addresses chan map[string]string

func (addresses) Enabled(context.Context, slog.Level) bool { return true }

func (a addresses) WithAttrs([]slog.Attr) slog.Handler { return a }

func (a addresses) WithGroup(string) slog.Handler { return a }

func (a addresses) Handle(_ context.Context, r slog.Record) error {
	if r.Message == "serving" {
		found := map[string]string{}
		r.Attrs(func(at slog.Attr) bool { found[at.Key] = at.Value.String(); return true })
		a <- found
	}
	return nil
}

func start(t *testing.T, c settings.Config) served {
	t.Helper()
	ctx, cancel := context.WithCancel(t.Context())
	at, ended := make(addresses, 1), make(chan error, 1)
	go func() { ended <- node.Run(ctx, c, version, &observe.Logs{Events: slog.New(at)}, nil) }()
	end := func() {
		if ctx.Err() == nil {
			cancel()
			if err := <-ended; err != nil {
				t.Error(err)
			}
		}
	}
	select {
	case found := <-at:
		t.Cleanup(end)
		return served{found["http"], found["https"], found["dns"], end}
	case err := <-ended:
		cancel()
		t.Fatal(err)
	}
	panic("not reached")
}

func regionFolder(t *testing.T) string {
	t.Helper()
	dir := t.TempDir()
	edgetest.WriteFile(t, filepath.Join(dir, "network.yaml"), []byte("canonical: [http://rest.test]\nhome: asia\n"))
	edgetest.WriteFile(t, filepath.Join(dir, "asia.yaml"),
		[]byte("title: Asia\nurl: http://asia.test\nlocation: {lat: 1.35, lon: 103.8, country: SG}\n"))
	return dir
}

func mustParse(t *testing.T, s string) *url.URL {
	t.Helper()
	u, err := url.Parse(s)
	if err != nil {
		t.Fatal(err)
	}
	return u
}
