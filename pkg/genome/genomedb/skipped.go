package genomedb

import (
	"context"
	"errors"
	"slices"
	"strings"

	"mirrornet/pkg/genome/genomedb/schema/coregroup"
	"mirrornet/pkg/genome/genomedb/schema/loadlog"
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

// markedAmong returns the sorted names of the tables whose marks are among the tables of a database.
func markedAmong(tables []string, prefix string) (marked []string) {
	for _, name := range tables {
		table, isMark := strings.CutPrefix(name, prefix)
		if isMark {
			marked = append(marked, table)
		}
	}

	slices.Sort(marked)
	return marked
}

// deferredError is the error of a query on a table that a later load can add.
type deferredError struct{ skippedError }

// Incomplete returns the core databases that lack groups of tables. The caller must not modify the list.
func (r *Registry) Incomplete() []*Database { return r.incomplete }

// Defers reports whether a table belongs to a group that is not loaded yet.
//
// Such a table counts as present for all other methods, and the request's [Trace] remembers the error of its
// query. So a request either takes the same path as with the whole database, or is refused.
func (d *Database) Defers(table string) bool {
	return slices.ContainsFunc(d.deferred, func(name string) bool { return strings.EqualFold(name, table) })
}

// RefuseGroups returns a Refusal that names those of the groups which are not loaded yet, or nil if there are none.
func (d *Database) RefuseGroups(groups ...string) *Refusal {
	if !coregroup.Covers(groups, d.deferred...) {
		return nil
	}

	lacking := slices.DeleteFunc(coregroup.Of(d.deferred...), func(g string) bool { return !slices.Contains(groups, g) })
	return RefuseFor(d.Advice().NoGroups(lacking), "This server has not loaded these groups of tables of %s yet: %s.",
		d.Owner, strings.Join(lacking, ", "))
}

// CheckGroups returns the error that a query on all of the groups would get.
func (d *Database) CheckGroups(ctx context.Context, groups ...string) error {
	refusal := d.RefuseGroups(groups...)
	if refusal == nil {
		return nil
	}

	err := deferredError{skippedError{refusal}}
	noteAbsence(ctx, err)
	return err
}

// ObjectXrefsOf returns what a query writes for the table object_xref, if it reads only the rows of one type of object.
func (d *Database) ObjectXrefsOf(objectType string) string {
	switch {
	case objectType != "Gene" || !d.Defers("object_xref"):
		return "{object_xref}"
	case d.Defers(coregroup.GeneObjectXrefs):
		return "{" + coregroup.GeneObjectXrefs + "}"
	}
	return Physical(loadlog.Prefix, coregroup.GeneObjectXrefs)
}
