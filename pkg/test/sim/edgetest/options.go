package edgetest

import (
	"bytes"
	"net/http"
	"strings"
	"testing"
	"time"

	"mirrornet/pkg/cache/purge"
	"mirrornet/pkg/protocol/rollout"
	"mirrornet/pkg/route/drain"
	"mirrornet/pkg/test/sim/rig"
	"mirrornet/pkg/transport/fetch"
)

const Flooder, Bystander = "203.0.113.7", "198.51.100.9"

// WithBlocks blocks the flooder's network and the agent harvest for an hour.
func WithBlocks(t *testing.T, perSecond int) rig.Option {
	blocks, _ := drain.NewBlocks(drain.Config{})
	for kind, name := range map[drain.Kind]string{drain.Network: "203.0.113.0/24", drain.Agent: "harvest"} {
		b := drain.Block{Kind: kind, Name: name, Why: "use /table", PerSecond: perSecond}
		if _, err := blocks.Block(b, time.Hour); err != nil {
			t.Fatal(err)
		}
	}
	return func(c *rig.Config) { c.Blocks = blocks }
}

func WantBlocked(t *testing.T, what string, got *rig.Response, want bool) {
	t.Helper()

	blocked := got.Status == 429 && got.Header.Get("Retry-After") != "" &&
		got.Header.Get("Cache-Control") == "no-store" && strings.Contains(got.Body, "use /table") &&
		strings.Contains(got.Header.Get("Cache-Status"), "detail=blocked")
	if blocked != want || (!want && got.Status/100 != 2) {
		t.Errorf("%s: %d %.200q; want blocked: %v", what, got.Status, got.Body, want)
	}
}

func GossipKeys(t testing.TB, keys ...string) *fetch.HopKeys {
	t.Helper()
	var list [][]byte
	for _, k := range keys {
		list = append(list, bytes.Repeat([]byte(k), 32))
	}
	k, err := fetch.NewHopKeys(list)
	if err != nil {
		t.Fatal(err)
	}
	return k
}

const Unkeyed = "/other" // not in the catalogue, so the client's address is forwarded

func TrustingNoProxy(c *rig.Config) { c.TrustedProxies = nil }

func WithTimeout(d time.Duration) rig.Option { return func(c *rig.Config) { c.Timeout = d } }

// SavingPurges gives a node a state folder for its purges, which a purge of a mirror's answers needs.
func SavingPurges(t *testing.T) rig.Option {
	return func(c *rig.Config) {
		log := purge.NewLog(purge.LogConfig{Node: c.Node})
		archive := purge.OpenArchive(t.Context(),
			purge.ArchiveConfig{Log: log, Folder: purge.Folder(t.TempDir()), Logger: c.Logger})

		c.Purges = purge.New(purge.Config{Self: rollout.Peer{Node: c.Node, Region: string(c.Region)}, Log: log,
			Archive: archive})
	}
}

func WithoutSavedFiles(c *rig.Config) { c.Copies = nil }

// WithOnlyAPeer starts an edge without a catalogue. Its origin is down, and a handler plays the node of asia.
func WithOnlyAPeer(n *rig.Network, asia http.HandlerFunc) *rig.Edge {
	n.Origin("origin", nil)
	n.Peer("asia-1", asia)
	return n.Edge("europe-1", rig.NoCatalogue)
}
