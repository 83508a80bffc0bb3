package statements

// This file keeps a table within the limits of statement.go.

// usage is the room that some entries take.
type usage struct{ count, bytes int }

func (u usage) plus(rec *record) usage  { return usage{u.count + 1, u.bytes + rec.size()} }
func (u usage) minus(rec *record) usage { return usage{u.count - 1, u.bytes - rec.size()} }

func (t *Table) addUsage(rec *record) {
	t.bytes += rec.size()
	t.usage[rec.writer] = t.usage[rec.writer].plus(rec)
}

func (t *Table) subtractUsage(rec *record) {
	t.bytes -= rec.size()
	t.usage[rec.writer] = t.usage[rec.writer].minus(rec)

	// The map must not grow with every node that has ever been a member.
	if t.usage[rec.writer].count == 0 {
		delete(t.usage, rec.writer)
	}
}

// fits reports whether the table stays within its limits if rec replaces stored, which may be nil.
func (t *Table) fits(rec *record, stored *entry) bool {
	ofWriter := t.usage[rec.writer].plus(rec)
	total := usage{count: len(t.entries), bytes: t.bytes}.plus(rec)

	// The replaced entry frees its room, so a node's update fits even in a full table, unless it is larger.
	if stored != nil {
		total = total.minus(&stored.record)
		if stored.writer == rec.writer {
			ofWriter = ofWriter.minus(&stored.record)
		}
	}

	// One node must not take the room that the others need for their votes and drains.
	if ofWriter.count > maxPerWriter || ofWriter.bytes > maxBytesPerWriter {
		return false
	}

	// The whole table must fit in one push/pull, or no node could join.
	return total.count <= maxStatements && total.bytes <= maxBytes
}
