// Package drain takes a region or node out of service for a limited time. A drain is a gossip statement that expires by
// itself. A [Block] of clients is carried and stored in the same way.
//
// # Decisions
//
// A drain lasts at most a week, so that a forgotten drain cannot keep a region empty. For longer, use "state: draining"
// in the region file, which can be kept in version control.
//
// A node stores only its own drains and resumes, and does so before it reports success. After a restart it shares them
// with their original versions before it joins. They therefore override older statements from other nodes, but not
// newer ones. That holds for its own newer ones too, which it lacks if it was restored from a snapshot.
package drain

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"strings"
	"time"

	"mirrornet/pkg/util/words"
)

// Topic is the gossip topic of drain statements.
const Topic = "drain"

const (
	shortest = time.Minute
	longest  = 7 * 24 * time.Hour
	maxWhy   = 200
	fileName = "drains.json"
)

// Kind is the kind of thing that is drained.
type Kind string

const (
	Region Kind = "region"
	Node   Kind = "node"
)

// A Drain describes an active drain.
type Drain struct {
	Kind  Kind      `json:"kind"`
	Name  string    `json:"name"`
	Until time.Time `json:"until"` // by this node's clock
	Why   string    `json:"why,omitempty"`
	By    string    `json:"by"` // the node that received the command
}

// Subject returns the subject of the drain's statement, such as "region asia" or "node asia-1".
func (d Drain) Subject() string { return string(d.Kind) + " " + d.Name }

// End describes when the drain ends. The text may be shown in public.
func (d Drain) End() string { return "until " + d.Until.UTC().Format("2006-01-02 15:04") + " UTC" }

// String describes the drain for operators, including its author and reason.
func (d Drain) String() string {
	s := d.End() + ", by " + d.By
	if d.Why != "" {
		s += ": " + d.Why
	}
	return s
}

// Config configures [New] and [NewBlocks].
type Config struct {
	Node     string           // this node's name
	Board    Board            // nil for a standalone node
	State    string           // folder that stores drains; if empty, a restart loses them
	Logger   *slog.Logger     // nil disables logging
	OnChange func()           // if not nil, called after Drain, Resume and Changed
	Now      func() time.Time // nil means time.Now
}

// Drains manages the network's drains. Its methods are safe for concurrent use.
type Drains struct{ ledger ledger }

// New restores the drains in the state folder and shares them again. If the state file is invalid, New returns an error
// and leaves the file unchanged.
func New(c Config) (*Drains, error) {
	d := &Drains{ledger{topic: Topic, state: "drained", fileName: fileName, checkSubject: checkDrained}}
	if err := d.ledger.open(c); err != nil {
		return nil, err
	}
	return d, nil
}

func checkDrained(o order) error {
	knownKind := o.Kind == Region || o.Kind == Node
	printable := !strings.ContainsFunc(o.Name, func(r rune) bool { return r <= ' ' || r > '~' })
	if !knownKind || !printable || o.Name == "" || len(o.Name) > 64 {
		return fmt.Errorf("%q is neither a region nor a node", o.subject())
	}
	return nil
}

func (d Drain) order() order {
	return order{Kind: d.Kind, Name: d.Name, Until: d.Until, Why: d.Why, By: d.By}
}

// Drain takes a region or node out of service on all nodes for the given duration. It replaces any earlier drain of the
// same subject.
func (d *Drains) Drain(kind Kind, name string, duration time.Duration, why string) (Drain, error) {
	l := &d.ledger
	k := Drain{Kind: kind, Name: name, Until: l.cfg.Now().Add(duration), Why: why, By: l.cfg.Node}
	if err := l.check(k.order()); err != nil {
		return k, err
	}
	if duration < shortest || duration > longest {
		return k, fmt.Errorf("for %s; give between %s and %s (for longer, write state: draining into the region's file)",
			words.Setting(duration), "1m", "168h")
	}

	l.mu.Lock()
	defer l.mu.Unlock()
	return k, l.start(k.order(), duration)
}

// ErrNone means that the region or node has no active drain.
var ErrNone = errors.New("is not drained")

// Resume ends a drain, no matter which node started it.
func (d *Drains) Resume(kind Kind, name string) error { return d.ledger.end(kind, name, ErrNone) }

// List returns the active drains, regions first.
func (d *Drains) List() []Drain {
	var list []Drain
	for _, o := range d.ledger.list() {
		list = append(list, Drain{Kind: o.Kind, Name: o.Name, Until: o.Until, Why: o.Why, By: o.By})
	}
	return list
}

// Adopt shares the drains of an earlier process, unless they have expired or their subject is drained already.
func (d *Drains) Adopt(earlier []Drain) {
	for _, k := range earlier {
		d.ledger.adopt(k.order())
	}
	d.ledger.cfg.OnChange()
}

// Changed must be called when drain statements arrive from other nodes. It deletes the stored records that they ended
// or replaced, so that a restart does not restore them.
func (d *Drains) Changed() { d.ledger.changed() }

// Run deletes expired records until ctx is done. It returns nil.
func (d *Drains) Run(ctx context.Context) error { return d.ledger.run(ctx) }
