package genomedb

import (
	"errors"
	"slices"
	"strings"

	"mirrornet/pkg/genomedb/internal/loadlog"
)

// ErrSkipped is wrapped, beside a [Refusal], by the error of a request that needs a table which the load left out. It
// concerns the whole request, so a batch must not take it for the fault of one element.
var ErrSkipped = errors.New("the load left the table out")

type skippedError struct{ refusal *Refusal }

func (e skippedError) Error() string   { return e.refusal.Message }
func (e skippedError) Unwrap() []error { return []error{e.refusal, ErrSkipped} }

// CheckLoaded returns an [ErrSkipped] if the load left a table out. A query of that table gets the same error, so call
// CheckLoaded only if the response may have begun by then.
func (d *Database) CheckLoaded(table string) error {
	if !d.skips(table) {
		return nil
	}

	return skippedError{RefuseFor(d.Advice().NoDumps(d.Owner, d.Kind).Of("tracks"), "This server lacks the repeats, "+
		"alignments and predicted transcripts of species '%s'. They were left out with --skip-tracks.", d.Owner)}
}

// RefuseWithoutDNA returns the [ErrSkipped] for a request that reads bases of a database which has none.
func (d *Database) RefuseWithoutDNA() error {
	return skippedError{RefuseFor(d.Advice().NoDNA().Of("dna"),
		"This server has no DNA of %s, so it has no sequences.", d.Owner)}
}

func (d *Database) skips(table string) bool {
	return slices.ContainsFunc(d.skipped, func(name string) bool { return strings.EqualFold(name, table) })
}

// skippedAmong returns the sorted names of the tables whose marks are among the tables of a database.
func skippedAmong(tables []string) (skipped []string) {
	for _, name := range tables {
		table, isMark := strings.CutPrefix(name, loadlog.SkippedPrefix)
		if isMark {
			skipped = append(skipped, table)
		}
	}

	slices.Sort(skipped)
	return skipped
}
