package gossip

import (
	"os"
	"testing"
	"time"

	"github.com/hashicorp/memberlist"

	"mirrornet/pkg/route/drain"
)

// drainBoard adapts a node to package drain.
type drainBoard struct{ *Gossip }

func (b drainBoard) Statements(topic string) (list []drain.Statement) {
	for _, s := range b.Gossip.Statements(topic) {
		list = append(list, drain.Statement{Subject: s.Subject, Writer: s.Writer, Value: s.Value, Left: s.Left})
	}
	return list
}

// operated is a node with the drains and blocks of its state folder.
type operated struct {
	*peer
	drains *drain.Drains
	blocks *drain.Blocks
}

// restore returns a node that does not run yet.
func (cl *cluster) restore(name, state string, others ...*peer) operated {
	p := cl.create(name, nil, others...)
	config := drain.Config{Node: name, State: state, Board: drainBoard{p.Gossip}}

	drains, err := drain.New(config)
	if err != nil {
		cl.t.Fatal(err)
	}
	blocks, err := drain.NewBlocks(config)
	if err != nil {
		cl.t.Fatal(err)
	}
	return operated{p, drains, blocks}
}

// meet runs two nodes until they have exchanged their statements.
func meet(a, b operated) {
	a.run()
	b.run()
	time.Sleep(3 * time.Second)

	for _, node := range []operated{a, b} {
		node.drains.Changed()
		node.blocks.Changed()
	}
}

// europe-1 drains asia and blocks an agent for a week, and dies. asia-1 ends both orders, and restarts before europe-1
// comes back with its old state folder.
func TestResumeOutlastsTheAbsenceOfTheDrainsAuthor(t *testing.T) {
	const week = 7 * 24 * time.Hour

	for _, test := range []struct {
		name                        string
		beforeRestart, afterRestart time.Duration
		isShortened                 bool // asia-1 first replaces the drain with one of an hour
	}{
		{"an early restart", time.Hour, 26 * time.Hour, false},
		{"a late restart", 26 * time.Hour, time.Hour, false},
		{"the last hour", 72 * time.Hour, 95 * time.Hour, false},
		{"a shorter drain in between", 26 * time.Hour, 26 * time.Hour, true},
	} {
		simulate(t, func(t *testing.T, cl *cluster) {
			// Days of memberlist's timers would take minutes, and a join exchanges all statements.
			cl.tune = func(m *memberlist.Config) { m.GossipInterval, m.ProbeInterval, m.PushPullInterval = 0, 0, 0 }

			check := func(_ any, err error) {
				t.Helper()
				if err != nil {
					t.Fatal(err)
				}
			}
			europeState, asiaState := t.TempDir(), t.TempDir()

			asia := cl.restore("asia-1", asiaState)
			europe := cl.restore("europe-1", europeState, asia.peer)
			check(europe.drains.Drain(drain.Region, "asia", week, ""))
			check(europe.blocks.Block(drain.Block{Kind: drain.Agent, Name: "harvest"}, week))
			meet(asia, europe)
			europe.stop()

			if test.isShortened {
				check(asia.drains.Drain(drain.Region, "asia", time.Hour, ""))
			}
			check(nil, asia.drains.Resume(drain.Region, "asia"))
			check(nil, asia.blocks.Unblock(drain.Agent, "harvest"))
			asia.stop()

			time.Sleep(test.beforeRestart)
			asia = cl.restore("asia-1", asiaState)
			time.Sleep(test.afterRestart)
			europe = cl.restore("europe-1", europeState, asia.peer)
			if len(europe.drains.List()) != 1 {
				t.Fatalf("%s: europe-1 has not restored its drain", test.name)
			}
			meet(asia, europe)

			for _, node := range []operated{asia, europe} {
				if drains, blocks := node.drains.List(), node.blocks.List(); len(drains)+len(blocks) > 0 {
					t.Errorf("%s: the orders are back: %v, %v", test.name, drains, blocks)
				}
			}
		})
	}
}

// europe-1 changes its orders after a snapshot of its state folder, dies, and comes back from that snapshot.
func TestRestoredNodeYieldsToItsOwnLaterOrders(t *testing.T) {
	simulate(t, func(t *testing.T, cl *cluster) {
		check := func(_ any, err error) {
			t.Helper()
			if err != nil {
				t.Fatal(err)
			}
		}
		state, snapshot := t.TempDir(), t.TempDir()
		asia := cl.restore("asia-1", t.TempDir())
		europe := cl.restore("europe-1", state, asia.peer)

		// The block is older than the drains, but is restored after them.
		check(europe.blocks.Block(drain.Block{Kind: drain.Agent, Name: "ended"}, time.Hour))
		check(nil, os.CopyFS(snapshot, os.DirFS(state)))
		check(nil, europe.blocks.Unblock(drain.Agent, "ended"))

		for _, name := range []string{"ended", "kept", "again"} {
			check(europe.drains.Drain(drain.Node, name, time.Hour, ""))
		}
		check(nil, europe.drains.Resume(drain.Node, "again"))
		drains, err := os.ReadFile(state + "/drains.json")
		check(nil, err)
		check(nil, os.WriteFile(snapshot+"/drains.json", drains, 0o600))

		check(nil, europe.drains.Resume(drain.Node, "ended"))
		check(europe.drains.Drain(drain.Node, "again", time.Hour, ""))
		meet(asia, europe)
		europe.stop()

		europe = cl.restore("europe-1", snapshot, asia.peer)
		europe.run()
		time.Sleep(3 * time.Second)

		for _, node := range []operated{asia, europe} {
			node.drains.Changed()
			node.blocks.Changed()

			drains, blocks := node.drains.List(), node.blocks.List()
			if len(drains) != 2 || drains[0].Name != "again" || drains[1].Name != "kept" || len(blocks) > 0 {
				t.Errorf("got %+v and %+v, want only the drains again and kept", drains, blocks)
			}
		}

		if alone := cl.restore("europe-1", snapshot); len(alone.blocks.List()) > 0 {
			t.Error("the ended block is still in the state folder")
		}
	})
}
