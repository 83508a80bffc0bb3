package statements

import "time"

// This file applies the records that other nodes send. Some of them were written by this node's previous process.

// merge applies a received record, and reports whether it is new and should be forwarded. It ignores invalid records.
func (t *Table) merge(now time.Time, rec record) (isNew bool) {
	if err := rec.check(); err != nil {
		return false
	}
	t.clock = max(t.clock, rec.version)

	stored := t.entries[rec.key]
	if stored != nil {
		if stored.after(&rec) {
			t.rejectOlder(now, stored, &rec)
			return false
		}

		// Neither is newer, so the record is a copy of the entry. Its lifetime may differ, and is ignored.
		if !rec.after(&stored.record) {
			return false
		}
	}

	// The record has this node's name, but this process does not hold it. Usually the previous process wrote it.
	// Another node may also have made it, as the tombstone of a statement that was orphaned there during a partition.
	if rec.writer == t.self {
		overruled := t.overrule(now, rec, stored)
		if overruled {
			return false
		}
	}

	if !t.fits(&rec, stored) {
		t.refused++
		return false
	}

	t.put(now, rec)
	return true
}

// rejectOlder handles a received record that is older than the stored entry.
func (t *Table) rejectOlder(now time.Time, stored *entry, rec *record) {
	stored.outlast(now, rec, rec.endFrom(now))

	// The entry has ended and is not sent, so the sender would keep its older record. A tombstone tells it, and lasts
	// until the suppressUntil that outlast has just set. If Prune has yet to see the end, it is left to Prune, which
	// must first tell the readers.
	if stored.endHandled {
		t.makeTombstone(stored)
		t.queue(stored.key)
	}
}

// overrule handles a received record that has this node's name and is newer than stored, which may be nil. It reports
// whether it has published a still newer record. If not, the caller treats rec like that of any other node.
func (t *Table) overrule(now time.Time, rec record, stored *entry) (overruled bool) {
	// What this process has written must prevail, so it is published again with a version above that of rec. A node that
	// is cut off may hold a copy of rec, which must not come back when the new record ends.
	if stored != nil && stored.mine && stored.phase(now) != ended {
		t.republish(now, stored)
		t.entries[rec.key].outlast(now, &rec, rec.endFrom(now))
		return true
	}

	// A record with a lifetime, such as an operator's drain, is meant to survive a restart.
	if rec.left > 0 {
		return false
	}

	// During a handover, the other nodes need the statement until this process has shared its own.
	if t.inheriting {
		return false
	}

	// The statement describes a process that is gone. It would otherwise last for as long as this one is a member.
	tombstone := t.newTombstone(rec.key)
	if !t.fits(&tombstone, stored) {
		return false
	}

	t.publish(now, tombstone)
	return true
}

// republish publishes an entry of this process again, with a new version and its remaining lifetime. It must not have
// ended.
func (t *Table) republish(now time.Time, e *entry) {
	rec := e.record
	rec.version = t.clock + 1
	if e.hasEnd() {
		rec.left = e.end.Sub(now)
	}

	t.publish(now, rec)
}

// Inherit starts a handover. The statements of this node's previous process stay in force on the other nodes, until
// this process replaces them or calls EndInheritance. List omits them, so that this process writes its own.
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

	// An entry with a lifetime survives any restart, and need not be shared again.
	if e.hasEnd() {
		return false
	}
	return e.writer == t.self && !e.mine
}
