package origin

import (
	"log/slog"
	"net/http"
	"net/http/httptest"
	"net/netip"
	"strings"
	"testing"
	"time"

	"mirrornet/pkg/protocol/clientsig"
	"mirrornet/pkg/protocol/header"
	"mirrornet/pkg/util/limit/ratelimit"
)

// hourlyLimit returns a limiter whose hour never ends.
func hourlyLimit(t *testing.T, requests int) *ratelimit.Limiter {
	t.Helper()
	l, err := ratelimit.New(ratelimit.Config{Windows: ratelimit.Ensembl(requests, 0),
		Now: func() time.Time { return time.Unix(1e9, 0) }})
	if err != nil {
		t.Fatal(err)
	}
	return l
}

func TestWhomASignedRequestCountsAgainst(t *testing.T) {
	const sender, user, nobody = "192.0.2.1", "198.51.100.7", "nobody"
	now := time.Unix(1e9, 0)
	file := edgeKeyFile(t)
	otherKeys, err := clientsig.New([][]byte{[]byte("the key of another network")})
	if err != nil {
		t.Fatal(err)
	}

	alone := LimitConfig{EdgeKeyFile: file, Limiter: hourlyLimit(t, 1)}
	listed, unlisted, keyless, unlimited := alone, alone, alone, alone
	listed.Edges = []netip.Prefix{netip.MustParsePrefix("192.0.2.0/24")}
	unlisted.Edges = []netip.Prefix{netip.MustParsePrefix("203.0.113.0/24")}
	keyless.EdgeKeyFile = nil
	unlimited.Limiter = nil

	ofUser := file.Keys().Sign(netip.MustParseAddr(user), now)
	own := file.Keys().Sign(netip.Addr{}, now)
	old := file.Keys().Sign(netip.Addr{}, now.Add(-2*time.Minute))
	foreign := otherKeys.Sign(netip.Addr{}, now)

	for _, c := range []struct {
		name                 string
		config               LimitConfig
		agent, client, probe string
		against, logged      string
	}{
		{"an edge names its client", alone, "", ofUser, "", user, ""},
		{"an edge's own request", alone, "", own, "", nobody, ""},
		{"a signed probe", alone, probeAgent, "", own, nobody, ""},
		{"a direct client", alone, "", "", "", sender, ""},
		{"an unsigned probe", alone, probeAgent, "", "", sender, "origin_key_file"},
		{"an unsigned probe without a limit", unlimited, probeAgent, "", "", sender, ""},
		{"another key", alone, "", foreign, "", sender, "origin_key_file"},
		{"a probe with another key", alone, probeAgent, "", foreign, sender, "matches no key"},
		{"a probe with a wrong clock", alone, probeAgent, "", old, sender, "NTP"},
		{"a damaged signature", alone, "", own[:20], "", sender, "malformed"},
		{"a client's signature makes no probe", alone, probeAgent, "", ofUser, user, ""},
		{"a client's signature comes first", alone, probeAgent, ofUser, own, user, ""},

		{"a listed edge names its client", listed, "", ofUser, "", user, ""},
		{"a listed edge's unsigned probe", listed, probeAgent, "", "", nobody, ""},
		{"a listed edge's probe with another key", listed, probeAgent, "", foreign, nobody, "origin_key_file"},
		{"a listed edge's probe with a wrong clock", listed, probeAgent, "", old, nobody, "NTP"},
		{"its client poses as a probe", listed, probeAgent, foreign, "", sender, "origin_key_file"},

		{"an unlisted edge names its client", unlisted, "", ofUser, "", sender, "add the address to --edges"},
		{"an unlisted edge's probe", unlisted, probeAgent, "", own, sender, "add the address to --edges"},
		{"a stranger is not offered for the list", unlisted, "", foreign, "", sender, "matches no key"},

		{"the origin lacks the key", keyless, probeAgent, "", own, sender, "this origin has no key"},
		{"it has no limit either", LimitConfig{}, probeAgent, "", own, sender, ""},
	} {
		var log strings.Builder
		c.config.Now = func() time.Time { return now }
		l := newLimiter(c.config, slog.New(slog.NewTextHandler(&log, nil)))

		r := httptest.NewRequest(http.MethodGet, "/thing/a", nil)
		r.Header.Set("User-Agent", c.agent)
		for name, value := range map[string]string{header.Client: c.client, header.Probe: c.probe} {
			if value != "" {
				r.Header.Set(name, value)
			}
		}

		address, isOwn := l.client(r)
		against := address.String()
		if isOwn {
			against = nobody
		}

		if against != c.against {
			t.Errorf("%s: counts against %s, want %s", c.name, against, c.against)
		}
		if !strings.Contains(log.String(), c.logged) || strings.Contains(log.String(), sender) != (c.logged != "") {
			t.Errorf("%s: logged %q, want %q", c.name, &log, c.logged)
		}
		if len(r.Header) != 1 {
			t.Errorf("%s: a mirror would pass on %v", c.name, r.Header)
		}
	}
}

func TestProbesOfEachEdgeHaveTheirOwnQueue(t *testing.T) {
	file := edgeKeyFile(t)
	r := httptest.NewRequest(http.MethodGet, "/thing/a", nil)
	r.Header.Set(header.Probe, file.Keys().Sign(netip.Addr{}, time.Now()))

	address, _ := newLimiter(LimitConfig{EdgeKeyFile: file}, slog.New(slog.DiscardHandler)).client(r)
	if address.String() != "192.0.2.1" {
		t.Errorf("the probe waits as the client %s, want its sender", address)
	}
}
