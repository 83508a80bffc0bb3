package statements

import (
	"bytes"
	"cmp"
	"errors"
	"maps"
	"slices"
	"time"
)

// This file holds the table, and what this node writes to it and reads from it.

var errTooMany = errors.New("too many statements")

// A Table is one node's copy of all statements. It is not safe for concurrent use.
type Table struct {
	self       string
	clock      uint64 // the highest version seen
	entries    map[key]*entry
	members    map[string]bool // the live nodes, by name
	changed    map[string]bool // the topics for the next TakeChanged
	inheriting bool            // between Inherit and EndInheritance

	usage   map[string]usage // by writer
	bytes   int              // of all entries
	refused int              // received records that exceeded the limits

	pending map[key]*broadcast
	sends   [][]*broadcast // pending and some finished broadcasts, by level, newest last
}

// NewTable returns an empty table for the node named self.
func NewTable(self string) *Table {
	return &Table{
		self:    self,
		entries: map[key]*entry{},
		members: map[string]bool{self: true},
		changed: map[string]bool{},
		usage:   map[string]usage{},
		pending: map[key]*broadcast{},
	}
}

// Share stores a statement of this node and queues its broadcast. The table keeps value without copying it.
// If ttl is 0, the statement lasts while this node is a member.
func (t *Table) Share(now time.Time, topic, subject string, value []byte, ttl time.Duration) error {
	rec := record{key: key{topic, subject}, writer: t.self, version: t.clock + 1, left: ttl, value: value}
	if err := rec.check(); err != nil {
		return err
	}

	// Broadcasts have little room, and one that tells nothing new would delay others.
	stored := t.entries[rec.key]
	if stored != nil && rec.isRedundant(stored) {
		return nil
	}

	if !t.fits(&rec, stored) {
		return errTooMany
	}

	t.publish(now, rec)
	return nil
}

// isRedundant reports whether a new statement of this process would change nothing about the stored entry.
func (rec *record) isRedundant(stored *entry) bool {
	// Even an equal value must be published by this process. Otherwise it could vanish when another writer leaves, or
	// at EndInheritance.
	if !stored.mine {
		return false
	}

	// If either has a lifetime, even an equal value changes the entry's end.
	if rec.left > 0 || stored.hasEnd() {
		return false
	}
	return bytes.Equal(rec.value, stored.value)
}

// Withdraw replaces a statement with a tombstone and queues its broadcast. If this node may not write the subject or a
// limit is reached, it does nothing.
//
// The table need not hold the statement. One that arrives later is suppressed only if it is older than the tombstone.
func (t *Table) Withdraw(now time.Time, topic, subject string) {
	tombstone := t.newTombstone(key{topic, subject})
	if err := tombstone.check(); err != nil {
		return
	}

	// A second tombstone would tell nothing new. The stored one counts until Prune has seen its end.
	stored := t.entries[tombstone.key]
	hasTombstone := stored != nil && stored.isTombstone
	if hasTombstone && !stored.endHandled {
		return
	}

	if t.fits(&tombstone, stored) {
		t.publish(now, tombstone)
	}
}

// newTombstone returns a tombstone of this node that wins over all records that it has seen.
func (t *Table) newTombstone(k key) record {
	return record{key: k, writer: t.self, version: t.clock + 1, isTombstone: true, left: tombstoneTime}
}

// publish stores a record of this process and queues its broadcast.
func (t *Table) publish(now time.Time, rec record) {
	e := t.put(now, rec)
	e.mine = true
	t.queue(rec.key)
}

// put stores rec in place of the entry with the same key, and returns the new entry.
func (t *Table) put(now time.Time, rec record) *entry {
	t.clock = max(t.clock, rec.version)

	e := &entry{record: rec}
	e.left = 0

	if rec.left > 0 {
		e.end = now.Add(rec.left)
	} else if !t.members[rec.writer] {
		// The statement has arrived before the news that its writer has joined, or after the writer's death.
		e.orphanedAt = now
	}

	// Other nodes may still hold the replaced record, and those that it replaced in turn.
	stored := t.entries[e.key]
	if stored != nil {
		e.suppressUntil = stored.suppressUntil
		e.outlast(now, &stored.record, stored.end)
		t.subtractUsage(&stored.record)
	}

	t.entries[e.key] = e
	t.addUsage(&e.record)

	// Readers never see tombstones. One is news to them only if it replaces a statement.
	replacesStatement := stored != nil && !stored.isTombstone
	if !e.isTombstone || replacesStatement {
		t.changed[e.topic] = true
	}
	return e
}

// SetMember records whether a node is a member. Statements without a TTL are listed only while their writer is one.
func (t *Table) SetMember(now time.Time, name string, isMember bool) {
	// This node's statements stay in force here, even while it leaves.
	if name == t.self {
		return
	}

	// A change such as from alive to suspect is no news to readers.
	if t.members[name] == isMember {
		return
	}

	if isMember {
		t.members[name] = true
	} else {
		delete(t.members, name)
	}

	for _, e := range t.entries {
		// A statement with a lifetime, such as a drain, does not depend on its writer.
		if e.writer != name || e.hasEnd() {
			continue
		}

		t.changed[e.topic] = true
		if isMember {
			t.adopt(e)
		} else {
			e.orphanedAt = now
		}
	}
}

// adopt puts an orphaned entry in force, because its writer has become a member.
func (t *Table) adopt(e *entry) {
	e.orphanedAt = time.Time{}

	// This node has not passed the statement on, so others might lack it until their next push/pull.
	if e.deferred {
		t.queue(e.key)
	}
}

// List returns the topic's current statements, sorted by subject.
func (t *Table) List(now time.Time, topic string) []Statement {
	var all []Statement
	for k, e := range t.entries {
		if k.topic != topic || e.isTombstone {
			continue
		}

		// The previous process's statement is hidden, so that the caller shares its own; see Inherit.
		if t.isInherited(e) {
			continue
		}

		s := Statement{Topic: topic, Subject: k.subject, Writer: e.writer, Version: e.version, Value: e.value}
		switch e.phase(now) {
		case orphaned, ended:
			continue
		case timed:
			s.Left = e.end.Sub(now)
		}
		all = append(all, s)
	}

	slices.SortFunc(all, func(a, b Statement) int { return cmp.Compare(a.Subject, b.Subject) })
	return all
}

// TakeChanged returns the topics that changed since the last call.
func (t *Table) TakeChanged() []string {
	all := slices.Sorted(maps.Keys(t.changed))
	clear(t.changed)
	return all
}

// Changed reports whether TakeChanged would return a topic.
func (t *Table) Changed() bool { return len(t.changed) > 0 }

// Clock returns the highest version seen.
func (t *Table) Clock() uint64 { return t.clock }
