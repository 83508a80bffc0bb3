package statements

import "time"

// This file takes back the records that an earlier process of this node has saved. The node may have been restored from
// a snapshot, so the others may hold later records of its own. A saved record therefore keeps its version, and counts
// as received. Were it this process's own, overrule would publish it again over the record that has ended it.

// Restore stores a saved statement with a lifetime, and queues its broadcast. Version 0 stands for an unknown one.
func (t *Table) Restore(now time.Time, topic, subject string, value []byte, ttl time.Duration, version uint64) error {
	return t.restore(now, record{key: key{topic, subject}, version: version, left: ttl, value: value})
}

// RestoreWithdrawal is like Restore, for a tombstone that lasts for at least ttl.
func (t *Table) RestoreWithdrawal(now time.Time, topic, subject string, ttl time.Duration, version uint64) error {
	return t.restore(now, record{key: key{topic, subject}, version: version, isTombstone: true,
		left: min(max(ttl, tombstoneTime), MaxTTL)})
}

func (t *Table) restore(now time.Time, rec record) error {
	rec.writer = t.self

	// A damaged version must leave room for later statements.
	if rec.version == 0 || rec.version >= maxVersion {
		rec.version = t.clock + 1
	}

	if err := rec.check(); err != nil {
		return err
	}
	if !t.fits(&rec, t.entries[rec.key]) {
		return errTooMany
	}

	isNew := t.merge(now, rec)
	if isNew {
		t.queue(rec.key)
	}
	return nil
}
