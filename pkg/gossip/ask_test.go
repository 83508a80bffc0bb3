package gossip

import (
	"bytes"
	"context"
	"errors"
	"strings"
	"testing"
	"time"

	"mirrornet/pkg/gossip/statements"
)

// Decoded requests and responses survive a round trip.
func FuzzAsk(f *testing.F) {
	f.Add(ask{1 << 60, "asia-1", "region", ""}.encode())
	f.Add(ask{1, "asia-1", "revisions", "{}"}.encode())
	f.Add(askReply{7, replyOK, []byte("title: Asia\n")}.encode())
	f.Add(askReply{7, replyEmpty, nil}.encode())
	f.Add([]byte{msgAsk})
	f.Add([]byte{msgAnswer, 0, 0, 0, 0, 0, 0, 0, 0, 9})
	f.Fuzz(func(t *testing.T, b []byte) {
		if q, ok := decodeAsk(b); ok {
			again, ok := decodeAsk(q.encode())
			if !ok || again != q || !statements.ValidNode(q.asker) || !statements.ValidTopic(q.topic) {
				t.Errorf("round trip of %+v = %+v", q, again)
			}
		}
		if a, ok := decodeReply(b); ok {
			again, ok := decodeReply(a.encode())
			if !ok || again.id != a.id || again.status != a.status || !bytes.Equal(again.text, a.text) ||
				len(a.text) > maxExchange {
				t.Errorf("round trip of %+v = %+v", a, again)
			}
		}
		// The delegate dispatches on the first byte.
		heard := 0
		tk := &delegate{now: time.Now, table: statements.NewTable("a"), changed: func() {}, onError: func(error) {},
			ask: func(msg []byte) { heard++ }}
		tk.NotifyMsg(b)
		tk.MergeRemoteState(b, true)
		if isAsk := len(b) > 0 && (b[0] == msgAsk || b[0] == msgAnswer); isAsk != (heard == 1) {
			t.Errorf("%d calls of ask for %x", heard, b)
		}
	})
}

func TestAsk(t *testing.T) {
	simulate(t, func(t *testing.T, cl *cluster) {
		large := bytes.Repeat([]byte("x"), maxAnswer)
		a := cl.start("a", func(c *Config) {
			c.Answer = func(topic string) []byte {
				switch topic {
				case "region":
					return []byte("title: Asia\n")
				case "large":
					return large
				case "too-large":
					return append(large, 'x')
				case "empty":
					return []byte{}
				}
				return nil
			}
		})
		b := cl.start("b", nil, a)
		b.untilState("a", Alive)
		a.untilState("b", Alive)
		ctx, cancel := context.WithTimeout(t.Context(), 20*time.Second)
		defer cancel()
		for _, p := range []*peer{a, b} {
			for topic, want := range map[string]string{"region": "title: Asia\n", "large": string(large), "empty": ""} {
				if got, err := p.Ask(ctx, "a", topic); err != nil || string(got) != want {
					t.Errorf("%s: %d bytes, %v", topic, len(got), err)
				}
			}
			if _, err := p.Ask(ctx, "a", "nothing"); !errors.Is(err, ErrNoAnswer) {
				t.Errorf("nothing: %v", err)
			}
			if _, err := p.Ask(ctx, "a", "too-large"); err == nil || !strings.Contains(err.Error(), "more than 65536 bytes") {
				t.Errorf("too large: %v", err)
			}
			if _, err := p.Ask(ctx, "b", "region"); !errors.Is(err, ErrNoAnswer) {
				t.Errorf("of b: %v", err)
			}
			if _, err := p.Ask(ctx, "c", "region"); err == nil || !strings.Contains(err.Error(), "not a member") {
				t.Errorf("Ask of an unknown node: %v", err)
			}
			if _, err := p.Ask(ctx, "a", "No Topic"); err == nil {
				t.Error("an invalid topic was accepted")
			}
		}
		a.kill()
		if _, err := b.Ask(ctx, "a", "region"); err == nil || ctx.Err() != nil {
			t.Errorf("Ask of a dead node: %v", err)
		}
		b.stop()
		if _, err := b.Ask(ctx, "a", "region"); err == nil || ctx.Err() != nil {
			t.Errorf("Ask after Run ended: %v", err)
		}
	})
}

func TestExchange(t *testing.T) {
	simulate(t, func(t *testing.T, cl *cluster) {
		a := cl.start("a", func(c *Config) {
			c.Respond = func(node, topic string, request []byte) []byte {
				if node != "b" || topic != "echo" {
					return nil
				}
				return request
			}
		})
		b := cl.start("b", nil, a)
		b.untilState("a", Alive)
		a.untilState("b", Alive)

		ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
		defer cancel()

		largest := bytes.Repeat([]byte("ACGT"), maxExchange/4)
		if got, err := b.Exchange(ctx, "a", "echo", largest); err != nil || !bytes.Equal(got, largest) {
			t.Errorf("%d bytes, %v", len(got), err)
		}
		if _, err := b.Exchange(ctx, "a", "echo", append(largest, 'A')); err == nil {
			t.Error("a request above the limit was sent")
		}
		if _, err := a.Exchange(ctx, "b", "echo", []byte("A")); !errors.Is(err, ErrNoAnswer) {
			t.Errorf("a node without Respond: %v", err)
		}
		if _, err := a.Exchange(ctx, "c", "echo", []byte("A")); !errors.Is(err, ErrNotMember) {
			t.Errorf("an unknown node: %v", err)
		}
	})
}
