package statements

import "time"

// This file follows one entry through its life: when it is in force, how it ends, and when the table may delete it.

// entry is the stored state of one key: a statement, or a tombstone that keeps a withdrawn one from coming back.
type entry struct {
	record           // left is unused; see end
	end    time.Time // zero if the entry lasts while its writer is a member; a tombstone always has an end
	// orphanedAt is when the writer of an entry without an end was found not to be a member. It is otherwise zero.
	orphanedAt time.Time
	// tombstoneUntil is how long this entry must be kept, so that a node with old state cannot bring back the value it
	// replaced.
	tombstoneUntil time.Time

	expired  bool // Prune has seen end pass
	deferred bool // not forwarded yet, because the writer was no member
	mine     bool // written by this process, and not by an earlier one of this node
}

// phase is the stage of an entry's life. A tombstone is timed or ended, and is never listed.
//
//	phase     has an end  listed and sent  the entry leaves it when
//	lasting   no          yes              its writer stops being a member
//	orphaned  no          no               its writer becomes a member, or Prune retires it after keepOrphaned
//	timed     yes         yes              its end comes
//	ended     yes         no               Prune makes it a tombstone, or deletes it after keepExpired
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

// outlast makes the table keep e for as long as a copy of an older record of its key can exist. Otherwise a node that
// was cut off could bring back a drain that an operator has ended. olderEnd is zero if that record has no end.
func (e *entry) outlast(now time.Time, older *record, olderEnd time.Time) {
	if olderEnd.IsZero() {
		// Both records end when their writer stops being a member.
		if !e.hasEnd() && e.writer == older.writer {
			return
		}

		// The older record may last for ever, but the table cannot keep e that long.
		olderEnd = now.Add(tombstoneTime)
	}

	if e.tombstoneUntil.Before(olderEnd) {
		e.tombstoneUntil = olderEnd
	}

	// An ended tombstone is not sent, so it would not reach the node that holds the copy.
	if e.withdrawn && e.end.Before(e.tombstoneUntil) {
		e.end = e.tombstoneUntil
	}
}

// Prune expires and deletes old entries. Call it periodically.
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
	// Readers must hear once that a statement has expired, so that a drain ends on time. They never saw a tombstone.
	if !e.expired && !e.withdrawn {
		t.changed[e.topic] = true
	}
	e.expired = true

	// A node that was cut off may still hold the value that e replaced.
	if now.Before(e.tombstoneUntil) {
		t.makeTombstone(e)
		return
	}

	// Until then, a copy of e that is still in transit would be taken as new.
	if now.Sub(e.end) >= keepExpired {
		t.remove(e)
	}
}

func (t *Table) pruneOrphaned(now time.Time, e *entry) {
	// The writer may have been cut off only briefly, or the news of its joining may still be on its way.
	if now.Sub(e.orphanedAt) < keepOrphaned {
		return
	}

	// A node that was cut off may still hold the value that e replaced.
	if now.Before(e.tombstoneUntil) {
		t.makeTombstone(e)
		return
	}

	t.remove(e)
}

// makeTombstone turns an ended or orphaned entry into a tombstone that lasts until e.tombstoneUntil.
func (t *Table) makeTombstone(e *entry) {
	t.subtractUsage(&e.record)

	e.withdrawn = true
	e.value = nil
	e.end = e.tombstoneUntil
	e.expired = false
	e.orphanedAt = time.Time{}
	e.mine = false

	t.addUsage(&e.record)
}

func (t *Table) remove(e *entry) {
	t.subtractUsage(&e.record)
	delete(t.entries, e.key)
	t.unqueue(e.key)
}
