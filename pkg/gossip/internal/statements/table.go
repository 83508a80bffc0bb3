package statements

import (
	"bytes"
	"cmp"
	"errors"
	"maps"
	"slices"
	"time"
)

// entry is the stored state of one key.
type entry struct {
	record            // left is unused; see end
	end     time.Time // expiry; zero if the entry lasts while its writer is a member
	expired bool      // Prune has seen end pass
	// tombstoneUntil is how long this entry must be kept, so that a node with old state cannot bring back the value it
	// replaced.
	tombstoneUntil time.Time
	// orphanedAt is when the writer of an entry without expiry was found not to be a member.
	orphanedAt time.Time
	deferred   bool // not forwarded yet, because the writer was unknown
	mine       bool // written by this process
}

// A Table is one node's copy of all statements. It is not safe for concurrent use.
type Table struct {
	self    string
	clock   uint64 // the highest version seen
	entries map[key]*entry
	usage   map[string]*usage
	bytes   int
	members map[string]bool // members, by name
	pending map[key]*broadcast
	sends   [][]*broadcast // pending and some finished broadcasts, by level, newest last
	changed map[string]bool
	refused int // received records that exceeded the limits

	inheriting bool // between Inherit and EndInheritance
}

type usage struct{ count, bytes int }

// NewTable returns an empty table for the node named self.
func NewTable(self string) *Table {
	return &Table{
		self: self, entries: map[key]*entry{}, usage: map[string]*usage{},
		members: map[string]bool{self: true}, pending: map[key]*broadcast{}, changed: map[string]bool{},
	}
}

// Share stores a statement of this node and queues its broadcast. The table keeps value without copying it.
// If ttl is 0, the statement lasts while this node is a member.
func (t *Table) Share(now time.Time, topic, name string, value []byte, ttl time.Duration) error {
	rec := record{key: key{topic, name}, writer: t.self, version: t.clock + 1, left: ttl, value: value}
	if err := rec.check(); err != nil {
		return err
	}
	old := t.entries[rec.key]
	ownAndLasting := old != nil && old.mine && old.end.IsZero()
	if ownAndLasting && ttl == 0 && bytes.Equal(old.value, value) {
		return nil // unchanged
	}
	if !t.fits(&rec, old) {
		return errors.New("too many statements")
	}
	t.put(now, rec, true)
	t.queue(rec.key)
	return nil
}

// Withdraw replaces a statement with a tombstone and queues its broadcast.
// If this node may not write the subject or a limit is reached, it does nothing.
func (t *Table) Withdraw(now time.Time, topic, name string) {
	rec := record{key: key{topic, name}, writer: t.self, version: t.clock + 1, withdrawn: true, left: tombstoneTime}
	old := t.entries[rec.key]
	alreadyWithdrawn := old != nil && old.withdrawn && !old.expired
	if rec.check() != nil || alreadyWithdrawn || !t.fits(&rec, old) {
		return
	}
	t.put(now, rec, true)
	t.queue(rec.key)
}

// put stores rec, replacing the entry with the same key.
func (t *Table) put(now time.Time, rec record, mine bool) {
	t.clock = max(t.clock, rec.version)
	e := &entry{record: rec, mine: mine}
	e.left = 0
	if rec.left > 0 {
		e.end = now.Add(rec.left)
	} else if !t.members[rec.writer] {
		e.orphanedAt = now
	}
	old := t.entries[rec.key]
	if old != nil {
		e.tombstoneUntil = old.tombstoneUntil
		e.keepLongerThan(now, &old.record, old.end)
		t.account(&old.record, -1)
	}
	t.account(&rec, 1)
	t.entries[rec.key] = e
	if !e.withdrawn || (old != nil && !old.withdrawn) {
		t.changed[rec.topic] = true
	}
}

func (t *Table) account(rec *record, sign int) {
	u := t.usage[rec.writer]
	if u == nil {
		u = &usage{}
		t.usage[rec.writer] = u
	}
	u.count += sign
	u.bytes += sign * rec.size()
	t.bytes += sign * rec.size()
	if u.count == 0 {
		delete(t.usage, rec.writer)
	}
}

// fits reports whether the table stays within its limits if rec replaces old, which may be nil.
func (t *Table) fits(rec *record, old *entry) bool {
	var u usage
	if p := t.usage[rec.writer]; p != nil {
		u = *p
	}
	all, size := len(t.entries)+1, t.bytes+rec.size()
	u.count, u.bytes = u.count+1, u.bytes+rec.size()
	if old != nil {
		all, size = all-1, size-old.size()
		if old.writer == rec.writer {
			u.count, u.bytes = u.count-1, u.bytes-old.size()
		}
	}
	return u.count <= maxPerWriter && u.bytes <= maxBytesPerWriter && all <= maxStatements && size <= maxBytes
}

// merge applies a received record and reports whether it is new and should be forwarded. It ignores invalid records.
func (t *Table) merge(now time.Time, rec record) bool {
	if rec.check() != nil {
		return false
	}
	t.clock = max(t.clock, rec.version)
	old := t.entries[rec.key]
	if old != nil && !rec.after(&old.record) {
		t.rejectStale(now, old, &rec)
		return false
	}
	if rec.writer == t.self && t.reclaim(now, rec, old) {
		return false
	}
	if !t.fits(&rec, old) {
		t.refused++
		return false
	}
	t.put(now, rec, false)
	return true
}

// keepLongerThan keeps e for as long as a copy of rec, which e replaced, can exist. end is the expiry of rec, or zero.
func (e *entry) keepLongerThan(now time.Time, rec *record, end time.Time) {
	if end.IsZero() {
		if e.end.IsZero() && e.writer == rec.writer {
			return // both end with their writer
		}
		end = now.Add(tombstoneTime)
	}
	if e.tombstoneUntil.Before(end) {
		e.tombstoneUntil = end
	}
	if e.withdrawn && e.end.Before(e.tombstoneUntil) {
		e.end = e.tombstoneUntil
	}
}

// rejectStale handles a received record rec that does not win over old. If old has expired, it is broadcast as a
// tombstone, so that the sender drops rec.
func (t *Table) rejectStale(now time.Time, old *entry, rec *record) {
	if !old.after(rec) {
		return // a duplicate
	}
	var end time.Time
	if rec.left > 0 {
		end = now.Add(rec.left)
	}
	old.keepLongerThan(now, rec, end)
	if old.expired {
		t.makeTombstone(old)
		t.queue(old.key)
	}
}

// makeTombstone turns an ended entry into a tombstone that lasts until e.tombstoneUntil.
func (t *Table) makeTombstone(e *entry) {
	t.account(&e.record, -1)

	e.withdrawn = true
	e.value = nil
	e.end = e.tombstoneUntil
	e.expired = false
	e.orphanedAt = time.Time{}
	e.mine = false

	t.account(&e.record, 1)
}

// reclaim handles a record that this node wrote before a restart, and reports whether it superseded the record. If this
// process has a value for the key, that value gets a higher version. Otherwise a record without expiry is withdrawn,
// unless the table inherits it. One with an expiry stays.
func (t *Table) reclaim(now time.Time, rec record, old *entry) bool {
	switch {
	case old != nil && old.mine:
		again := old.record
		again.version = t.clock + 1
		if !old.end.IsZero() {
			again.left = old.end.Sub(now)
			if again.left <= 0 {
				return false
			}
		}
		t.put(now, again, true)
	case rec.left > 0 || t.inheriting:
		return false
	default:
		rec.withdrawn = true
		rec.value = nil
		rec.left = tombstoneTime
		rec.version = t.clock + 1
		if !t.fits(&rec, old) {
			return false
		}
		t.put(now, rec, true)
	}
	t.queue(rec.key)
	return true
}

// Inherit leaves the statements of this node's previous process in force on the other nodes, until this process
// replaces them or calls EndInheritance. List omits them, so that this process writes its own.
func (t *Table) Inherit() { t.inheriting = true }

// EndInheritance withdraws the inherited statements that this process has not replaced.
func (t *Table) EndInheritance(now time.Time) {
	for k, e := range t.entries {
		if t.isInherited(e) {
			t.Withdraw(now, k.topic, k.subject)
		}
	}
	t.inheriting = false
}

func (t *Table) isInherited(e *entry) bool {
	return t.inheriting && e.writer == t.self && !e.mine && e.end.IsZero()
}

// SetMember records whether a node is a member. Statements without a TTL are listed only while their writer is one.
func (t *Table) SetMember(now time.Time, name string, is bool) {
	if t.members[name] == is || name == t.self {
		return
	}
	if is {
		t.members[name] = true
	} else {
		delete(t.members, name)
	}
	for k, e := range t.entries {
		if e.writer != name || !e.end.IsZero() {
			continue
		}
		t.changed[e.topic] = true
		e.orphanedAt = now
		if is {
			e.orphanedAt = time.Time{}
			if e.deferred {
				t.queue(k)
			}
		}
	}
}

// Prune expires and deletes old entries. Call it periodically.
func (t *Table) Prune(now time.Time) {
	for k, e := range t.entries {
		over := !e.end.IsZero() && !now.Before(e.end)
		if over && !e.expired {
			e.expired = true
			if !e.withdrawn {
				t.changed[e.topic] = true
			}
		}
		forgotten := !e.orphanedAt.IsZero() && now.Sub(e.orphanedAt) >= keepOrphaned
		switch {
		case (over || forgotten) && now.Before(e.tombstoneUntil):
			t.makeTombstone(e)
		case forgotten || (over && now.Sub(e.end) >= keepExpired):
			t.account(&e.record, -1)
			delete(t.entries, k)
			t.unqueue(k)
		}
	}
}

// outgoing returns e as a record to send. Expired and orphaned entries are not sent, because circulating would keep
// them alive.
func (e *entry) outgoing(now time.Time) (record, bool) {
	rec := e.record
	if !e.end.IsZero() {
		rec.left = min(e.end.Sub(now), MaxTTL).Truncate(time.Millisecond)
		return rec, rec.left > 0
	}
	return rec, e.orphanedAt.IsZero()
}

// List returns the topic's current statements, sorted by subject.
func (t *Table) List(now time.Time, topic string) []Statement {
	var all []Statement
	for k, e := range t.entries {
		if k.topic != topic || e.withdrawn || !e.orphanedAt.IsZero() || t.isInherited(e) {
			continue
		}
		s := Statement{Topic: topic, Subject: k.subject, Writer: e.writer, Version: e.version, Value: e.value}
		if !e.end.IsZero() {
			s.Left = e.end.Sub(now)
			if s.Left <= 0 {
				continue
			}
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

// Witness makes this node's later statements newer than version.
func (t *Table) Witness(version uint64) { t.clock = max(t.clock, min(version, maxVersion-1)) }
