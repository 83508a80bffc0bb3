package load

// effort estimates the CPU time of a load of dumps. Its unit is the time for a byte of an ordinary table's file.
type effort struct {
	total, done float64
	step, share float64 // the effort of the current step, and how much of it is done
}

// These are the efforts for a byte of a table's file. The last two follow the load of all tables.
const (
	dnaEffort        = 0.1
	geneFilterEffort = 0.25
	hashEffort       = 0.2 // for the fingerprint, and again for the checksum
	modelEffort      = 1
)

// readingShare is the share of a table's effort that precedes its indexes.
const readingShare = 0.6

// begin ends the current step, and begins another.
func (e *effort) begin(step float64) {
	e.done += e.step
	e.step, e.share = step, 0
}

func (t plannedTable) effort() float64 {
	size := float64(max(t.file.size, 0))

	switch {
	case isDNA(t.Table):
		return size * dnaEffort
	case t.geneFilter != nil:
		return size * geneFilterEffort
	}
	return size
}

// efforts returns the efforts for a database's tables, its fingerprint and its gene models.
func (p plannedDump) efforts() (tables, fingerprint, models float64) {
	for _, t := range p.tables {
		tables += t.effort()
	}

	switch {
	case p.isIncomplete:
		return tables, 0, 0
	case p.entry.Kind != "core":
		return tables, tables * hashEffort, 0
	}
	return tables, tables * hashEffort, tables * modelEffort
}
