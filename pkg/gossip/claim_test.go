package gossip

import (
	"context"
	"errors"
	"net/netip"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/hashicorp/memberlist"
)

// A second node with the same name cannot start while the first responds. It can start once the first is gone.
func TestClaim(t *testing.T) {
	hub := start(t, "hub", nil)
	first := start(t, "twin", nil, hub)
	hub.untilState("twin", Alive)
	second := func() error {
		g, err := New(Config{Node: "twin", Region: "europe", Listen: loopback, Join: []string{hub.Addr().String()},
			tune: quick, claimWait: 200 * time.Millisecond})
		if err != nil {
			t.Fatal(err)
		}
		err = g.Claim(t.Context())
		ended, end := context.WithCancel(t.Context())
		end()
		g.silent.Store(true)
		if err := g.Run(ended); err != nil {
			t.Error(err)
		}
		var taken *NameTaken
		if errors.As(err, &taken) && (taken.Holder != first.Addr() || taken.Other != g.Addr() ||
			!strings.Contains(err.Error(), first.Addr().String()+" (http://127.0.0.1:1/twin)") ||
			!strings.Contains(err.Error(), g.Addr().String())) {
			t.Errorf("%v; the first is at %v, the second at %v", err, first.Addr(), g.Addr())
		}
		return err
	}
	if err := second(); err == nil {
		t.Error("the second node started while the first runs")
	}
	if n := hub.untilState("twin", Alive); n.Addr != first.Addr() {
		t.Errorf("the name went to %v", n.Addr)
	}
	first.kill()
	if err := second(); err != nil {
		t.Errorf("the first is gone: %v", err)
	}
}

// lossy loses every second packet to one address.
type lossy struct {
	carrier
	to   string
	sent atomic.Int64
}

func (l *lossy) WriteToAddress(b []byte, a memberlist.Address) (time.Time, error) {
	if a.Addr == l.to && l.sent.Add(1)%2 == 1 {
		return time.Now(), nil
	}
	return l.carrier.WriteToAddress(b, a)
}

// One lost ping does not free a name.
func TestClaimWithLoss(t *testing.T) {
	first := start(t, "twin", nil)
	g, err := New(Config{
		Node:      "twin",
		Region:    "europe",
		Listen:    loopback,
		Join:      []string{first.Addr().String()},
		tune:      quick,
		claimWait: 200 * time.Millisecond,
		carrier: func(at netip.AddrPort, lines *lineLog) (carrier, error) {
			c, err := new(Config).bind(at, lines)
			return &lossy{carrier: c, to: first.Addr().String()}, err
		},
	})
	if err != nil {
		t.Fatal(err)
	}
	var taken *NameTaken
	if err := g.Claim(t.Context()); !errors.As(err, &taken) {
		t.Errorf("the second node started while the first runs: %v", err)
	}
	ended, end := context.WithCancel(t.Context())
	end()
	g.silent.Store(true)
	if err := g.Run(ended); err != nil {
		t.Error(err)
	}
}
