package gossip

import (
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/hashicorp/memberlist"

	"mirrornet/pkg/gossip/statements"
)

// A Statement is a value that one node published with [Gossip.Share]. For each Topic and Subject, the statement with
// the highest Version wins, and the higher Writer breaks a tie. Value is read-only. Left is the remaining lifetime,
// or 0 if the statement lasts while its writer is a member.
type Statement = statements.Statement

// The first byte of a message is its type. Unknown types are ignored.
const (
	msgStatement = statements.MessageType
	msgAsk       = 2
	msgAnswer    = 3
)

// delegate connects memberlist to the statement table and to Ask.
type delegate struct {
	meta    func() []byte
	now     func() time.Time
	changed func()       // must not block
	ask     func([]byte) // receives the messages of Ask; must not block
	onError func(error)  // must not block

	mu    sync.Mutex // guards table
	table *statements.Table
}

// do runs f on the locked table and signals any changes.
func (d *delegate) do(f func(now time.Time, table *statements.Table)) {
	d.mu.Lock()
	f(d.now(), d.table)
	changed := d.table.Changed()
	d.mu.Unlock()
	if changed {
		d.changed()
	}
}

// Share publishes a statement to all nodes, replacing any earlier one with the same topic and subject. If ttl is 0, the
// statement lasts while this node is a member. Otherwise it lasts for ttl, at most 30 days, even if this node stops.
//
// A topic is 1 to 32 lower-case letters, digits and hyphens. A subject is 1 to 128 bytes of text, and a value has at
// most 1,000 bytes. The topics health, load, node, region, rtt and coordinate describe their writer: the subject must
// be the node's name, optionally with a number, as in asia-1/7.
//
// A node may have 256 statements totalling 64 KiB, including its withdrawals of the last day. Share works before Run
// and does not block.
func (g *Gossip) Share(topic, subject string, value []byte, ttl time.Duration) error {
	var err error
	g.delegate.do(func(now time.Time, t *statements.Table) {
		err = t.Share(now, topic, subject, slices.Clone(value), ttl)
	})
	if err != nil {
		return fmt.Errorf("gossip: share %s of %q: %w", topic, subject, err)
	}
	return nil
}

// Withdraw removes a statement of any writer. In topics that describe their writer, it removes only this node's
// statements.
func (g *Gossip) Withdraw(topic, subject string) {
	g.delegate.do(func(now time.Time, t *statements.Table) { t.Withdraw(now, topic, subject) })
}

// Restore shares a statement with a lifetime that an earlier process of this node has saved. It keeps its version, so
// it overrides what came before it and yields to what came after it, even from this node. Version 0 is an unknown one.
func (g *Gossip) Restore(topic, subject string, value []byte, ttl time.Duration, version uint64) error {
	var err error
	g.delegate.do(func(now time.Time, t *statements.Table) {
		err = t.Restore(now, topic, subject, slices.Clone(value), ttl, version)
	})
	if err != nil {
		return fmt.Errorf("gossip: restore %s of %q: %w", topic, subject, err)
	}
	return nil
}

// RestoreWithdrawal is like Restore, for a withdrawal. For at least ttl, it keeps a node that has been away from
// bringing the statement back. Like Withdraw, it does nothing at a limit.
func (g *Gossip) RestoreWithdrawal(topic, subject string, ttl time.Duration, version uint64) {
	g.delegate.do(func(now time.Time, t *statements.Table) { _ = t.RestoreWithdrawal(now, topic, subject, ttl, version) })
}

// Statements returns a new slice of the topic's current statements, sorted by subject.
func (g *Gossip) Statements(topic string) []Statement {
	g.delegate.mu.Lock()
	defer g.delegate.mu.Unlock()
	return g.delegate.table.List(g.delegate.now(), topic)
}

// NodeMeta and the methods below implement memberlist.Delegate.
func (d *delegate) NodeMeta(int) []byte { return d.meta() }

func (d *delegate) NotifyMsg(msg []byte) {
	if len(msg) == 0 {
		return
	}
	switch msg[0] {
	case msgStatement:
		var err error
		d.do(func(now time.Time, table *statements.Table) { err = table.Receive(now, msg[1:]) })
		if err != nil {
			d.onError(err)
		}
	case msgAsk, msgAnswer:
		d.ask(slices.Clone(msg))
	}
}

func (d *delegate) GetBroadcasts(overhead, limit int) [][]byte {
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.table.Broadcasts(d.now(), overhead, limit)
}

func (d *delegate) LocalState(bool) []byte {
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.table.State(d.now())
}

func (d *delegate) MergeRemoteState(state []byte, _ bool) {
	var err error
	d.do(func(now time.Time, table *statements.Table) { err = table.MergeState(now, state) })
	if err != nil {
		d.onError(err)
	}
}

var _ memberlist.Delegate = (*delegate)(nil)

// Clock returns the highest statement version that this node has seen.
func (g *Gossip) Clock() uint64 {
	g.delegate.mu.Lock()
	defer g.delegate.mu.Unlock()
	return g.delegate.table.Clock()
}
