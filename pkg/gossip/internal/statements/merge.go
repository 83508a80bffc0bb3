package statements

import "time"

// This file applies the records that other nodes send. Some of them were written by this node's previous process.

// merge applies a received record, and reports whether it is new and should be forwarded. It ignores invalid records.
func (t *Table) merge(now time.Time, rec record) (isNew bool) {
	if err := rec.check(); err != nil {
		return false
	}
	t.clock = max(t.clock, rec.version)

	old := t.entries[rec.key]
	if old != nil && !rec.after(&old.record) {
		t.rejectStale(now, old, &rec)
		return false
	}

	// This process knows all of its own records. A newer one with its name was therefore written before a restart.
	if rec.writer == t.self {
		overruled := t.overrule(now, rec, old)
		if overruled {
			return false
		}
	}

	if !t.fits(&rec, old) {
		t.refused++
		return false
	}

	t.put(now, rec)
	return true
}

// rejectStale handles a received record that does not win over the stored entry.
func (t *Table) rejectStale(now time.Time, stored *entry, rec *record) {
	// The record is a copy of the entry, so the sender is up to date.
	if !stored.after(rec) {
		return
	}

	stored.outlast(now, rec, rec.endFrom(now))

	// An expired entry is not sent, so the sender would keep its older statement in force. A tombstone tells it.
	if stored.expired {
		t.makeTombstone(stored)
		t.queue(stored.key)
	}
}

// overrule handles a record of this node's previous process, which wins over old. old may be nil. overrule reports
// whether it has published a newer record. If not, the caller treats rec like that of any other node.
func (t *Table) overrule(now time.Time, rec record, old *entry) (overruled bool) {
	// This process wrote the key before it had heard of rec, so its version is too low. Its value is the newer one.
	if old != nil && old.mine {
		return t.republish(now, old)
	}

	// A record with a lifetime, such as an operator's drain, is meant to survive a restart.
	if rec.left > 0 {
		return false
	}

	// During a handover, the other nodes need the statement until this process has repeated it.
	if t.inheriting {
		return false
	}

	// The statement describes a process that is gone. It would otherwise last for as long as this one is a member.
	tombstone := t.newTombstone(rec.key)
	if !t.fits(&tombstone, old) {
		return false
	}

	t.publish(now, tombstone)
	return true
}

// republish publishes an entry of this process again, with a new version and its remaining lifetime. It reports false
// if the entry has ended.
func (t *Table) republish(now time.Time, e *entry) bool {
	rec := e.record
	rec.version = t.clock + 1

	switch e.phase(now) {
	case ended:
		return false
	case timed:
		rec.left = e.end.Sub(now)
	}

	t.publish(now, rec)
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

// isInherited reports whether a statement of this node's previous process is in force only because of Inherit.
func (t *Table) isInherited(e *entry) bool {
	if !t.inheriting {
		return false
	}

	// An entry with a lifetime survives any restart, and needs no repeating.
	if e.hasEnd() {
		return false
	}
	return e.writer == t.self && !e.mine
}
