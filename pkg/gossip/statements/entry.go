package statements

import "time"

// This file follows one entry through its life: when it is in force, how it ends, and when the table may delete it.

// entry is the stored state of one key: a statement, or a tombstone that keeps an older one from coming back.
type entry struct {
	record           // left is unused; see end
	end    time.Time // zero if the entry lasts while its writer is a member; a tombstone always has an end
	// orphanedAt is when the writer of an entry without an end was found not to be a member. It is otherwise zero.
	orphanedAt time.Time
	// suppressUntil is the time until which other nodes may hold an older record of this key. If this entry is ended or
	// orphaned before then, Prune does not delete it, but makes it a tombstone with this time as its end.
	suppressUntil time.Time

	endHandled bool // Prune has seen end pass
	deferred   bool // not forwarded yet, because the writer was no member
	mine       bool // this process has published the record in this form
}

// phase is the stage of an entry's life. A tombstone is timed or ended.
//
//	phase     has an end  sent  listed              the entry leaves it when
//	lasting   no          yes   yes                 its writer stops being a member
//	orphaned  no          no    no                  its writer becomes a member, or keepOrphaned has passed
//	timed     yes         yes   unless a tombstone  its end comes
//	ended     yes         no    no                  keepEnded has passed, or suppressUntil lies ahead
//
// When the time of an orphaned or ended entry is up, Prune deletes it or makes it a tombstone; see suppressUntil.
type phase uint8

const (
	lasting phase = iota
	orphaned
	timed
	ended
)

func (e *entry) phase(now time.Time) phase {
	if !e.hasEnd() {
		if e.orphanedAt.IsZero() {
			return lasting
		}
		return orphaned
	}

	if now.Before(e.end) {
		return timed
	}
	return ended
}

func (e *entry) hasEnd() bool { return !e.end.IsZero() }

// endFrom returns the end of a record that arrives now, or the zero time if it lasts while its writer is a member.
func (rec *record) endFrom(now time.Time) time.Time {
	if rec.left == 0 {
		return time.Time{}
	}
	return now.Add(rec.left)
}

// outgoing returns e as a record to send. Ended and orphaned entries are not sent, because circulating would keep them
// alive.
func (e *entry) outgoing(now time.Time) (rec record, ok bool) {
	rec = e.record
	if !e.hasEnd() {
		return rec, e.phase(now) == lasting
	}

	// Messages carry whole milliseconds, so an entry with less time left counts as ended.
	rec.left = min(e.end.Sub(now), MaxTTL).Truncate(time.Millisecond)
	return rec, rec.left > 0
}

// outlast makes the table keep e until the end of an older record of its key. Otherwise a node that was cut off could
// bring back a drain that an operator has withdrawn.
//
// olderEnd is zero if the older record has no end. e is then kept for tombstoneTime. If a node that was cut off for
// longer brings that record back, its writer withdraws it again (see overrule). Without its writer, it is not in force.
func (e *entry) outlast(now time.Time, older *record, olderEnd time.Time) {
	if olderEnd.IsZero() {
		// Both records are in force for as long as the same writer is a member, so the older one cannot outlive e.
		if !e.hasEnd() && e.writer == older.writer {
			return
		}

		// The older record may last for ever, but the table cannot keep e that long.
		olderEnd = now.Add(tombstoneTime)
	}

	if e.suppressUntil.Before(olderEnd) {
		e.suppressUntil = olderEnd
	}

	// An ended tombstone is not sent, so it would not reach the node that holds the copy.
	if e.isTombstone && e.end.Before(e.suppressUntil) {
		e.end = e.suppressUntil
	}
}

// Prune deletes ended and orphaned entries, or makes them tombstones. Call it periodically.
func (t *Table) Prune(now time.Time) {
	for _, e := range t.entries {
		switch e.phase(now) {
		case ended:
			t.pruneEnded(now, e)
		case orphaned:
			t.pruneOrphaned(now, e)
		}
	}
}

func (t *Table) pruneEnded(now time.Time, e *entry) {
	// Readers must hear once that a statement has ended, so that a drain stops on time. They never saw a tombstone.
	if !e.endHandled && !e.isTombstone {
		t.changed[e.topic] = true
	}
	e.endHandled = true

	// A node that was cut off may still hold the value that e replaced.
	if now.Before(e.suppressUntil) {
		t.makeTombstone(e)
		return
	}

	// A copy of e may still be in transit. Without e, the table would take it as new.
	if now.Sub(e.end) < keepEnded {
		return
	}

	t.remove(e)
}

func (t *Table) pruneOrphaned(now time.Time, e *entry) {
	// The writer may have been cut off only briefly, or the news of its joining may still be on its way.
	if now.Sub(e.orphanedAt) < keepOrphaned {
		return
	}

	// A node that was cut off may still hold the value that e replaced.
	if now.Before(e.suppressUntil) {
		t.makeTombstone(e)
		return
	}

	t.remove(e)
}

// makeTombstone turns an ended or orphaned entry into a tombstone that lasts until e.suppressUntil. The tombstone
// keeps the entry's writer and version, and is newer than the statement that it was.
func (t *Table) makeTombstone(e *entry) {
	t.subtractUsage(&e.record)

	e.isTombstone = true
	e.value = nil
	e.end = e.suppressUntil
	e.endHandled = false
	e.orphanedAt = time.Time{}
	e.mine = false // this process has not published the tombstone, so overrule does not republish it

	t.addUsage(&e.record)
}

func (t *Table) remove(e *entry) {
	t.subtractUsage(&e.record)
	delete(t.entries, e.key)
	t.unqueue(e.key)
}
