package genomedb

import (
	"context"
	"errors"
	"io/fs"
	"os"

	"mirrornet/pkg/genome/genomedb/sqlwatch"
)

// AbsentError is the error of a query on a database that a partial replica does not hold.
//
// Such a database is in the Registry like any other, with all that the manifest says about it. So a request either
// takes the same path as with the whole folder, or gets this error.
type AbsentError struct {
	Database string // its name
}

func (e *AbsentError) Error() string { return "this replica does not hold the database " + e.Database }

// Held reports whether the database can be queried. Only a partial replica has databases that cannot.
func (d *Database) Held() bool { return d.absent == nil }

// CheckHeld returns an [*AbsentError] unless the database is held. [Database.Meta], [Database.HasTable] and
// [Database.HasColumn] cannot return that error. So call CheckHeld if a result depends on them, and no query follows.
func (d *Database) CheckHeld(ctx context.Context) error {
	if d.Held() {
		return nil
	}

	noteAbsence(ctx, d.absent)
	return d.absent
}

// readAbsent stands in for reading the details of a database that is not held.
func (d *Database) readAbsent(ctx context.Context) (*details, error) {
	watch := sqlwatch.Watcher()
	if watch != nil {
		watch(sqlwatch.Statement{Database: d.Name})
	}
	return nil, d.CheckHeld(ctx)
}

// AbsenceIn returns the first [*AbsentError] of a request with a [Trace], even if a reader has ignored that error. It
// does the same for a query on a table that is not loaded yet (see [Database.Defers]).
func AbsenceIn(ctx context.Context) error {
	t := traceOfRequest(ctx)
	if t == nil || t.absence.Load() == nil {
		return nil
	}
	return *t.absence.Load()
}

// noteAbsence makes the request's Trace remember err, if that is about an absent database or a deferred table.
func noteAbsence(ctx context.Context, err error) {
	var cause error
	if absent, ok := errors.AsType[*AbsentError](err); ok {
		cause = absent
	}
	if deferred, ok := errors.AsType[deferredError](err); ok {
		cause = deferred
	}

	t := traceOfRequest(ctx)
	if t != nil && cause != nil {
		t.absence.CompareAndSwap(nil, &cause)
	}
}

// Published reports whether the Registry's folder is signed or a replica. key is the ID of the signing key, or "".
func (r *Registry) Published() (key string, ok bool) {
	if r.snapshot == nil {
		return "", false
	}
	return r.keyID, r.keyID != "" || r.snapshot.IsReplica()
}

// IsReplica reports whether the Registry's folder was pulled from another, and is no archive.
func (r *Registry) IsReplica() bool {
	return r.snapshot != nil && r.snapshot.IsReplica() && !r.snapshot.IsArchive()
}

// OpenPublished is [folder.Snapshot.OpenPublished] for the Registry's folder. Other sources publish no file.
func (r *Registry) OpenPublished(ctx context.Context, path string) (*os.File, error) {
	if r.snapshot == nil {
		return nil, fs.ErrNotExist
	}
	return r.snapshot.OpenPublished(ctx, path)
}
