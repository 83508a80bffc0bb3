package drain

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"log/slog"
	"slices"
	"strings"
	"sync"
	"time"
	"unicode"
	"unicode/utf8"

	"mirrornet/pkg/util/wake"
)

// An order is a drain or a block. A drain has no rate.
type order Block

func (o order) subject() string { return Block(o).Subject() }

// value is the value of an order's statement.
type value struct {
	Why       string `json:"why"`
	PerSecond int    `json:"per_second,omitempty"`
	Subject   string `json:"subject,omitempty"` // the order's subject, if the statement's is a hash
}

// A ledger shares the orders of one topic, and stores those that this node gave.
type ledger struct {
	topic        string
	state        string // of a subject under an order, such as "drained"
	fileName     string
	format       int // of the state file; 0 is a bare list of records
	checkSubject func(order) error
	cfg          Config

	mu    sync.Mutex // serialises changes
	saved []record   // the content of the state file
}

func (l *ledger) open(c Config) error {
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

	l.cfg = c
	return l.restore()
}

func (l *ledger) check(o order) error {
	if err := l.checkSubject(o); err != nil {
		return err
	}
	if len(o.Why) > maxWhy || !utf8.ValidString(o.Why) || strings.ContainsFunc(o.Why, unicode.IsControl) {
		return fmt.Errorf("why has %d bytes; write one line of at most %d", len(o.Why), maxWhy)
	}
	return nil
}

// statement returns the subject and the value of an order's statement.
func (o order) statement() (subject string, text []byte, err error) {
	subject, v := StatementSubject(o.subject()), value{Why: o.Why, PerSecond: o.PerSecond}
	if subject != o.subject() {
		v.Subject = o.subject()
	}

	text, err = json.Marshal(v)
	return subject, text, err
}

func (l *ledger) share(o order, left time.Duration) error {
	subject, text, err := o.statement()
	if err != nil {
		return err
	}
	return l.cfg.Board.Share(l.topic, subject, text, left)
}

func (l *ledger) has(subject string) bool {
	return slices.ContainsFunc(l.list(), func(o order) bool { return o.subject() == subject })
}

// start shares and stores a valid order. The caller holds l.mu.
func (l *ledger) start(o order, duration time.Duration) error {
	if err := l.share(o, duration); err != nil {
		return err
	}
	defer l.cfg.OnChange()
	l.cfg.Logger.Warn(l.state, "subject", o.subject(), "until", o.Until.UTC(), "why", o.Why)

	if err := l.saveRecord(record{order: o}); err != nil {
		return fmt.Errorf("%s is %s, but a restart of this node forgets it: %w", o.subject(), l.state, err)
	}
	return nil
}

// end withdraws an order of any node. If there is no such order, the error wraps none.
func (l *ledger) end(kind Kind, name string, none error) error {
	o := order{Kind: kind, Name: name, Until: l.cfg.Now(), By: l.cfg.Node}
	if err := l.check(o); err != nil {
		return err
	}

	l.mu.Lock()
	defer l.mu.Unlock()
	active := l.list()
	i := slices.IndexFunc(active, func(other order) bool { return other.subject() == o.subject() })
	if i < 0 {
		return fmt.Errorf("%s %w", o.subject(), none)
	}
	resume := record{order: o, Resumed: true, Outlasts: l.lastReturn(active[i])}

	l.cfg.Board.Withdraw(l.topic, StatementSubject(o.subject()))
	if l.has(o.subject()) {
		return fmt.Errorf("%s is still %s: this node has shared too many statements recently; use another node",
			o.subject(), l.state)
	}
	defer l.cfg.OnChange()
	l.cfg.Logger.Warn(l.topic+" ended", "subject", o.subject())

	if err := l.saveRecord(resume); err != nil {
		return fmt.Errorf("%s is no longer %s, but a restart of this node may restore the %s: %w",
			o.subject(), l.state, l.topic, err)
	}
	return nil
}

// lastReturn returns the time until which a node that has been away may restore an order that ends now.
func (l *ledger) lastReturn(ended order) time.Time {
	// Blocks can be many, and a week of their withdrawals would use up this node's room for statements.
	if l.topic == BlockTopic {
		return ended.Until
	}

	// The drain may have replaced a longer one, which its author still has in its file.
	return l.cfg.Now().Add(longest)
}

// adopt shares an order of an earlier process, unless it has expired or its subject has one.
func (l *ledger) adopt(o order) {
	l.mu.Lock()
	defer l.mu.Unlock()

	left := o.Until.Sub(l.cfg.Now())
	if left <= 0 || l.has(o.subject()) {
		return
	}
	if err := l.share(o, left); err != nil {
		l.cfg.Logger.Error("cannot restore a "+l.topic, "subject", o.subject(), "error", err)
	}
}

func (l *ledger) list() []order {
	now := l.cfg.Now()
	var list []order
	for _, s := range l.cfg.Board.Statements(l.topic) {
		v := value{Subject: s.Subject}
		if s.Left <= 0 || json.Unmarshal(s.Value, &v) != nil {
			continue // expired or malformed
		}

		kind, name, _ := strings.Cut(v.Subject, " ")
		k := order{Kind: Kind(kind), Name: name, Until: now.Add(s.Left), By: s.Writer, Why: v.Why, PerSecond: v.PerSecond}
		if l.check(k) == nil && StatementSubject(v.Subject) == s.Subject {
			list = append(list, k)
		}
	}
	slices.SortFunc(list, func(a, b order) int {
		return cmp.Or(-cmp.Compare(a.Kind, b.Kind), cmp.Compare(a.Name, b.Name))
	})
	return list
}

func (l *ledger) changed() {
	l.mu.Lock()
	defer l.mu.Unlock()
	list := l.list()
	mine := slices.DeleteFunc(slices.Clone(l.saved), func(r record) bool {
		i := slices.IndexFunc(list, func(o order) bool { return o.subject() == r.subject() })
		if r.Resumed {
			return i >= 0 || !l.current(r) // i >= 0 means a new order
		}
		return i < 0 || list[i].By != l.cfg.Node
	})
	if len(mine) != len(l.saved) {
		if err := l.save(mine); err != nil {
			l.cfg.Logger.Error("cannot save "+l.topic+"s", "error", err)
		}
	}
	l.cfg.OnChange()
}

func (l *ledger) run(ctx context.Context) error {
	wake.Every(ctx, time.Second, func() {
		l.mu.Lock()
		over := slices.ContainsFunc(l.saved, func(r record) bool { return !l.current(r) })
		l.mu.Unlock()
		if over {
			l.changed()
		}
	})
	return nil
}
