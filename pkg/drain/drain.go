// Package drain takes a region or node out of service for a limited time. A drain is a gossip statement that expires by
// itself.
//
// # Decisions
//
// A drain lasts at most a week, so that a forgotten drain cannot keep a region empty. For longer, use "state: draining"
// in the region file, which can be kept in version control.
//
// A node stores only its own drains and resumes, and does so before it reports success. After a restart it shares them
// with their original versions before it joins. They therefore override older statements from other nodes, but not
// newer ones.
package drain

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"strings"
	"sync"
	"time"
	"unicode"
	"unicode/utf8"

	"mirrornet/pkg/internal/wake"
	"mirrornet/pkg/words"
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

// A Statement is an entry on a [Board].
type Statement struct {
	Subject, Writer string
	Value           []byte
	Left            time.Duration
}

// A Board replicates statements between nodes. The latest statement about a subject wins.
type Board interface {
	Share(topic, subject string, value []byte, ttl time.Duration) error
	Withdraw(topic, subject string)
	Statements(topic string) []Statement
}

// Config configures [New].
type Config struct {
	Node     string           // this node's name
	Board    Board            // nil for a standalone node
	State    string           // folder that stores drains; if empty, a restart loses them
	Logger   *slog.Logger     // nil disables logging
	OnChange func()           // if not nil, called after Drain, Resume and Changed
	Now      func() time.Time // nil means time.Now
}

// Drains manages the network's drains. Its methods are safe for concurrent use.
type Drains struct {
	cfg Config

	mu    sync.Mutex // serialises changes
	saved []record   // the content of the state file
}

// New restores the drains in the state folder and shares them again. If the state file is invalid, New returns an error
// and leaves the file unchanged.
func New(c Config) (*Drains, error) {
	if c.Now == nil {
		c.Now = time.Now
	}
	c.Logger = cmp.Or(c.Logger, slog.New(slog.DiscardHandler))
	if c.OnChange == nil {
		c.OnChange = func() {}
	}
	if c.Board == nil {
		c.Board = &localBoard{node: c.Node, now: c.Now, entries: map[string]localEntry{}}
	}
	d := &Drains{cfg: c}
	if err := d.restore(); err != nil {
		return nil, err
	}
	return d, nil
}

type value struct {
	Why string `json:"why"`
}

func (d *Drains) share(k Drain, left time.Duration) error {
	v, err := json.Marshal(value{k.Why})
	if err != nil {
		return err
	}
	return d.cfg.Board.Share(Topic, k.Subject(), v, left)
}

func (d Drain) check() error {
	knownKind := d.Kind == Region || d.Kind == Node
	printable := !strings.ContainsFunc(d.Name, func(r rune) bool { return r <= ' ' || r > '~' })
	if !knownKind || !printable || d.Name == "" || len(d.Name) > 64 {
		return fmt.Errorf("%q is neither a region nor a node", d.Subject())
	}
	if len(d.Why) > maxWhy || !utf8.ValidString(d.Why) || strings.ContainsFunc(d.Why, unicode.IsControl) {
		return fmt.Errorf("why has %d bytes; write one line of at most %d", len(d.Why), maxWhy)
	}
	return nil
}

// Drain takes a region or node out of service on all nodes for the given duration. It replaces any earlier drain of the
// same subject.
func (d *Drains) Drain(kind Kind, name string, duration time.Duration, why string) (Drain, error) {
	k := Drain{Kind: kind, Name: name, Until: d.cfg.Now().Add(duration), Why: why, By: d.cfg.Node}
	if err := k.check(); err != nil {
		return k, err
	}
	if duration < shortest || duration > longest {
		return k, fmt.Errorf("for %s; give between %s and %s (for longer, write state: draining into the region's file)",
			words.Setting(duration), "1m", "168h")
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	if err := d.share(k, duration); err != nil {
		return k, err
	}
	d.cfg.Logger.Warn("drained", "subject", k.Subject(), "until", k.Until.UTC(), "why", why)
	err := d.saveRecord(record{Drain: k})
	d.cfg.OnChange()
	if err != nil {
		err = fmt.Errorf("%s is drained, but a restart of this node forgets it: %w", k.Subject(), err)
	}
	return k, err
}

// ErrNone means that the region or node has no active drain.
var ErrNone = errors.New("is not drained")

// Resume ends a drain, no matter which node started it.
func (d *Drains) Resume(kind Kind, name string) error {
	k := Drain{Kind: kind, Name: name}
	if err := k.check(); err != nil {
		return err
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	active := func() bool {
		return slices.ContainsFunc(d.List(), func(o Drain) bool { return o.Subject() == k.Subject() })
	}
	if !active() {
		return fmt.Errorf("%s %w", k.Subject(), ErrNone)
	}
	d.cfg.Board.Withdraw(Topic, k.Subject())
	if active() {
		return fmt.Errorf("%s is still drained: this node has shared too many statements recently; use another node",
			k.Subject())
	}
	d.cfg.Logger.Warn("drain ended", "subject", k.Subject())
	k.Until, k.By = d.cfg.Now(), d.cfg.Node
	err := d.saveRecord(record{Drain: k, Resumed: true})
	d.cfg.OnChange()
	if err != nil {
		err = fmt.Errorf("%s takes clients again, but a restart of this node may restore the drain: %w", k.Subject(), err)
	}
	return err
}

// List returns the active drains, regions first.
func (d *Drains) List() []Drain {
	now := d.cfg.Now()
	var list []Drain
	for _, s := range d.cfg.Board.Statements(Topic) {
		kind, name, _ := strings.Cut(s.Subject, " ")
		var v value
		k := Drain{Kind: Kind(kind), Name: name, Until: now.Add(s.Left), By: s.Writer}
		if s.Left <= 0 || json.Unmarshal(s.Value, &v) != nil {
			continue // expired or malformed
		}
		k.Why = v.Why
		if k.check() == nil {
			list = append(list, k)
		}
	}
	slices.SortFunc(list, func(a, b Drain) int {
		return cmp.Or(-cmp.Compare(a.Kind, b.Kind), cmp.Compare(a.Name, b.Name))
	})
	return list
}

// Changed must be called when drain statements arrive from other nodes. It deletes the stored records that they ended
// or replaced, so that a restart does not restore them.
func (d *Drains) Changed() {
	d.mu.Lock()
	defer d.mu.Unlock()
	list := d.List()
	mine := slices.DeleteFunc(slices.Clone(d.saved), func(r record) bool {
		i := slices.IndexFunc(list, func(o Drain) bool { return o.Subject() == r.Subject() })
		if r.Resumed {
			return i >= 0 || !d.current(r) // i >= 0 means drained again
		}
		return i < 0 || list[i].By != d.cfg.Node
	})
	if len(mine) != len(d.saved) {
		if err := d.save(mine); err != nil {
			d.cfg.Logger.Error("cannot save drains", "error", err)
		}
	}
	d.cfg.OnChange()
}

// Run deletes expired records until ctx is done. It returns nil.
func (d *Drains) Run(ctx context.Context) error {
	wake.Every(ctx, time.Second, func() {
		d.mu.Lock()
		over := slices.ContainsFunc(d.saved, func(r record) bool { return !d.current(r) })
		d.mu.Unlock()
		if over {
			d.Changed()
		}
	})
	return nil
}

// localBoard is the Board of a standalone node.
type localBoard struct {
	node string
	now  func() time.Time

	mu      sync.Mutex
	entries map[string]localEntry // by subject
}

type localEntry struct {
	value []byte
	end   time.Time
}

func (b *localBoard) Share(_, subject string, value []byte, ttl time.Duration) error {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.entries[subject] = localEntry{value, b.now().Add(ttl)}
	return nil
}

func (b *localBoard) Withdraw(_, subject string) {
	b.mu.Lock()
	defer b.mu.Unlock()
	delete(b.entries, subject)
}

func (b *localBoard) Statements(string) (list []Statement) {
	b.mu.Lock()
	defer b.mu.Unlock()
	for subject, e := range b.entries {
		if left := e.end.Sub(b.now()); left > 0 {
			list = append(list, Statement{Subject: subject, Writer: b.node, Value: e.value, Left: left})
		}
	}
	return list
}
