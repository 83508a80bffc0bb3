package drain

import (
	"context"
	"errors"
	"fmt"
	"net/netip"
	"strings"
	"sync/atomic"
	"time"

	"mirrornet/pkg/util/limit/fairqueue"
	"mirrornet/pkg/util/words"
)

// BlockTopic is the gossip topic of block statements.
const BlockTopic = "block"

// The kinds of a [Block].
const (
	Network Kind = "network" // the name is a prefix
	Agent   Kind = "agent"   // the name is a part of User-Agent, in lower case
)

// A node may have 256 statements, including its withdrawals. These limits leave room for drains.
const (
	maxBlocks       = 64
	maxBlockRecords = 128
)

// A Block refuses or slows the cache misses of some clients. Its network must hold no node or trusted proxy. Health
// checks, other nodes and the admin listener are never blocked. A refused request has the action "block" in logs and
// metrics, and counts neither as a failure nor as load. Logs name blocks, but /network only counts them.
type Block struct {
	Kind  Kind      `json:"kind"`
	Name  string    `json:"name"`
	Until time.Time `json:"until"`         // by this node's clock
	Why   string    `json:"why,omitempty"` // the clients read it
	By    string    `json:"by"`            // the node that received the command
	// PerSecond is the number of misses that each node allows these clients together.
	PerSecond int `json:"per_second,omitempty"`
}

// Subject returns what is blocked, such as "network 192.0.2.0/24".
func (b Block) Subject() string { return string(b.Kind) + " " + b.Name }

// End describes when the block ends.
func (b Block) End() string { return Drain{Until: b.Until}.End() }

// Blocks manages the network's blocks. Its methods are safe for concurrent use.
//
// A block also reaches nodes that join later. Only the node that got the command saves it. If all others restart while
// that node is down, they lack the block until it is back.
type Blocks struct {
	ledger ledger
	rules  atomic.Pointer[[]rule] // a copy of the board, so that requests need no lock
}

type rule struct {
	Block
	network netip.Prefix // invalid for an agent
}

// NewBlocks is like [New], for blocks.
func NewBlocks(c Config) (*Blocks, error) {
	bs := &Blocks{ledger: ledger{topic: BlockTopic, state: "blocked", fileName: "blocks.json", format: 1,
		checkSubject: checkBlocked}}
	if err := bs.ledger.open(c); err != nil {
		return nil, err
	}
	bs.readRules()

	notify := bs.ledger.cfg.OnChange
	bs.ledger.cfg.OnChange = func() {
		bs.readRules()
		notify()
	}
	return bs, nil
}

func (bs *Blocks) readRules() {
	var rules []rule
	for _, o := range bs.ledger.list() {
		r := rule{Block: Block(o)}
		if o.Kind == Network {
			r.network = netip.MustParsePrefix(o.Name) // list has checked it
		}
		rules = append(rules, r)
	}
	bs.rules.Store(&rules)
}

// Block starts b on all nodes, and returns it with Until and By. Its name must come from [BlockName]. It replaces any
// earlier block of the same subject.
func (bs *Blocks) Block(b Block, duration time.Duration) (Block, error) {
	l := &bs.ledger
	b.Until, b.By = l.cfg.Now().Add(duration), l.cfg.Node
	if err := l.check(order(b)); err != nil {
		return b, err
	}
	if duration < shortest || duration > longest {
		return b, fmt.Errorf("for %s; give between 1m and 7d", words.Setting(duration))
	}

	l.mu.Lock()
	defer l.mu.Unlock()

	switch {
	case l.has(b.Subject()):
	case len(l.list()) >= maxBlocks:
		return b, fmt.Errorf("the limit of %d blocks is reached; end some, and block a wider network or an agent",
			maxBlocks)
	case l.countRecentRecords() >= maxBlockRecords:
		return b, errors.New("this node has started and ended too many blocks within a day; use another node")
	}
	return b, l.start(order(b), duration)
}

// Unblock ends a block, no matter which node started it.
func (bs *Blocks) Unblock(kind Kind, name string) error {
	return bs.ledger.end(kind, name, errors.New("has no block of its own; edge block lists the blocks"))
}

// List returns the blocks that this node enforces, networks first. bs may be nil.
func (bs *Blocks) List() []Block { return bs.active(func(rule) bool { return true }) }

// Matching returns the blocks of a client. An unknown address is in no network. bs may be nil.
func (bs *Blocks) Matching(client netip.Addr, agent string) []Block {
	if bs == nil || len(*bs.rules.Load()) == 0 {
		return nil
	}

	client, agent = fairqueue.Plain(client), strings.ToLower(agent)
	return bs.active(func(r rule) bool {
		return r.network.Contains(client) || (r.Kind == Agent && strings.Contains(agent, r.Name))
	})
}

func (bs *Blocks) active(wanted func(rule) bool) (list []Block) {
	if bs == nil {
		return nil
	}

	for _, r := range *bs.rules.Load() {
		if wanted(r) && r.Until.After(bs.ledger.cfg.Now()) {
			list = append(list, r.Block)
		}
	}
	return list
}

// Adopt is like [Drains.Adopt].
func (bs *Blocks) Adopt(earlier []Block) {
	for _, b := range earlier {
		bs.ledger.adopt(order(b))
	}
	bs.Changed()
}

// Changed is like [Drains.Changed].
func (bs *Blocks) Changed() { bs.ledger.changed() }

// Run is like [Drains.Run].
func (bs *Blocks) Run(ctx context.Context) error { return bs.ledger.run(ctx) }

// countRecentRecords counts this node's active orders and its resumes of the last day. The caller holds l.mu.
func (l *ledger) countRecentRecords() (count int) {
	for _, r := range l.saved {
		if !r.Resumed || l.cfg.Now().Sub(r.Until) < resumeTime {
			count++
		}
	}
	return count
}
