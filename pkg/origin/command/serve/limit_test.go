package serve

import (
	"fmt"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"net/netip"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/spf13/pflag"

	"mirrornet/pkg/origin"
	"mirrornet/pkg/origin/ensembl"
	"mirrornet/pkg/util/observe"
)

func parse(t *testing.T, line string) (*config, origin.LimitConfig, error) {
	cfg, flags := new(config), pflag.NewFlagSet("", pflag.ContinueOnError)
	cfg.addFlags(flags)
	if err := flags.Parse(strings.Fields(line)); err != nil {
		t.Fatal(err)
	}
	if err := cfg.check(); err != nil {
		return cfg, origin.LimitConfig{}, err
	}

	rate, err := cfg.rate.config(slog.New(slog.DiscardHandler))
	return cfg, rate, err
}

func TestLimitsOfARequest(t *testing.T) {
	for line, want := range map[string]ensembl.Limits{
		"": ensembl.Limits{}.WithDefaults(),
		"--max-sequence 1 --max-overlap 2 --max-alignment 3 --max-post 4 --max-post-sequence 5 --max-post-vep 6 " +
			"--max-sv-size 7": {Sequence: 1, Overlap: 2, Alignment: 3, Post: 4, PostSequence: 5, PostVEP: 6,
			StructuralVariant: 7},
	} {
		if cfg, rate, err := parse(t, line); err != nil || cfg.limits != want || rate.Limiter != nil {
			t.Errorf("%q: %+v, %v", line, cfg.limits, err)
		}
	}
}

func TestRefusedFlags(t *testing.T) {
	for line, want := range map[string]string{
		"--limit-per-hour -1":             "negative",
		"--limit-per-second -1":           "negative",
		"--limit-exempt 10.0.0.0/33":      "--limit-exempt: \"10.0.0.0/33\" is not a network",
		"--edges ::ffff:10.0.0.1":         "write it as IPv4",
		"--edges 10.0.0.1":                "no effect without --edge-key-file",
		"--edge-key-file nil":             "--edge-key-file: ",
		"--edges ::1 --edge-key-file nil": "--edge-key-file: ",
		"--memcached cache.test:11211":    "--memcached requires",
		"--listen=":                       "not host:port",
		"--admin localhost:":              "not host:port",
		"--max-sv-size 0":                 "--max-sv-size 0",
	} {
		if _, _, err := parse(t, line); !strings.Contains(fmt.Sprint(err), want) {
			t.Errorf("%s: %v, want %q", line, err, want)
		}
	}
}

func TestRateLimitFlags(t *testing.T) {
	keys := filepath.Join(t.TempDir(), "keys")
	if err := os.WriteFile(keys, []byte(strings.Repeat("abcd", 8)+"\n"), 0o600); err != nil {
		t.Fatal(err)
	}

	_, rate, err := parse(t, "--limit-per-hour 100 --limit-per-second 5 --limit-exempt 10.1.2.3/8,2001:db8::1 "+
		"--edges 192.0.2.1 --edge-key-file "+keys)
	if err != nil {
		t.Fatal(err)
	}

	v := rate.Limiter.Take(t.Context(), netip.MustParseAddr("192.0.2.9"))
	got := fmt.Sprint(rate.Exempt, rate.Edges, rate.EdgeKeyFile != nil, v.Limit, v.Period)
	if want := "[10.0.0.0/8 2001:db8::1/128] [192.0.2.1/32] true 100 1h0m0s"; got != want {
		t.Errorf("%s, want %s", got, want)
	}

	_, rate, err = parse(t, "--edge-key-file "+keys)
	if err != nil || rate.EdgeKeyFile == nil || rate.Edges != nil {
		t.Errorf("the key alone: %+v, %v", rate, err)
	}
}

func TestTracesOfEdgesAreContinued(t *testing.T) {
	receiver := httptest.NewServer(http.NotFoundHandler())
	defer receiver.Close()

	for _, edges := range [][]netip.Prefix{nil, {netip.MustParsePrefix("192.0.2.0/24")}} {
		var log strings.Builder
		c := origin.Config{Logger: slog.New(slog.NewTextHandler(&log, nil)), Metrics: observe.NewMetrics("origin", ""),
			Rate: origin.LimitConfig{Edges: edges}}

		stop, err := (&tracingFlags{endpoint: receiver.URL}).start(&c, "1")
		if err != nil {
			t.Fatal(err)
		}
		stop()

		if c.Tracer == nil || strings.Contains(log.String(), "starts its own traces") != (edges == nil) {
			t.Errorf("with the edges %v: %s", edges, &log)
		}
	}
}

func TestPrintedAddressIsReachable(t *testing.T) {
	for listen, want := range map[string]string{
		"0.0.0.0:81": "127.0.0.1:81", "[::]:82": "127.0.0.1:82", "[::1]:83": "[::1]:83",
	} {
		if got := reachable(netip.MustParseAddrPort(listen)).String(); got != want {
			t.Errorf("%s: %s, want %s", listen, got, want)
		}
	}
}

func TestHealthcheckFailsWhileDraining(t *testing.T) {
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		http.Error(w, "draining", http.StatusServiceUnavailable)
	}))
	defer server.Close()

	err := healthcheck(t.Context(), server.URL, time.Hour)
	if fmt.Sprint(err) != "not ready: 503 Service Unavailable: draining" {
		t.Error(err)
	}
}
