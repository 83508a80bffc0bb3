package load

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"os"
	"slices"
	"strings"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/genomedb/fingerprint"
	"mirrornet/pkg/genome/genomedb/folder"
	"mirrornet/pkg/genome/genomedb/schema/coregroup"
	"mirrornet/pkg/genome/genomedb/schema/loadlog"
	"mirrornet/pkg/protocol/manifest"
	"mirrornet/pkg/util/lists"
)

// A groupRecord is stored in the file of an incomplete core database. With it, a copy of that file becomes an
// interrupted load, which resumes with further tables.
type groupRecord struct {
	State    state             // without the marks, which come last
	Versions map[string]string // the fingerprints of the dump's tables, including the deferred ones

	path string // of the file
}

const groupRecordTable = `"` + loadlog.Prefix + `.groups_1"`

// planGroups takes the deferred tables out of the plan of a core database, and finds those that the folder has.
// present is nil for a folder without data.
func (l *loader) planGroups(ctx context.Context, p *plannedDump, present *folder.Snapshot) {
	if !l.compact || p.entry.Kind != "core" {
		return
	}

	p.versions = map[string]string{}
	for _, t := range p.tables {
		if !isMark(t.Name) {
			p.versions[t.Name] = t.fingerprint
		}
	}

	deferred := slices.DeleteFunc(l.findEarlier(ctx, p, present), func(group string) bool {
		isIncluded := group == coregroup.GeneXrefs && slices.Contains(l.groups, coregroup.Xrefs)
		return len(l.groups) == 0 || isIncluded || slices.Contains(l.groups, group)
	})
	l.progress.BytesTotal += p.planGeneObjectXrefs(deferred)

	var tables, marks []plannedTable
	for _, t := range p.tables {
		switch {
		case isMark(t.Name):
			marks = append(marks, t)
		case t.has && coregroup.Covers(deferred, t.Name):
			marks = append(marks, markOf(p.dumpFolder, loadlog.DeferredPrefix, t.Name))
			l.progress.BytesTotal -= max(t.file.size, 0)
			p.isIncomplete = true
		default:
			tables = append(tables, t)
		}
	}

	for i := range marks { // a load of other groups must not resume behind them
		marks[i].fingerprint += strings.Join(deferred, " ")
	}
	p.tables = append(tables, marks...)
}

// findEarlier returns the groups that the folder lacks of a database. It sets p.earlier if the others can be kept.
func (l *loader) findEarlier(ctx context.Context, p *plannedDump, present *folder.Snapshot) (lacking []string) {
	if present == nil || l.replaces {
		return coregroup.All()
	}
	at := slices.IndexFunc(present.Manifest.Databases, func(d manifest.Database) bool { return d.Name == p.entry.Name })
	if at < 0 {
		return coregroup.All()
	}

	d := present.Manifest.Databases[at]
	if len(d.Deferred) == 0 {
		return nil
	}

	record := &groupRecord{path: present.Path(d.File)}
	if err := cmp.Or(present.Verify(ctx, d.File), record.read(ctx, p.versions)); err != nil {
		l.note("%s is loaded anew: %v", d.Name, err)
	} else {
		p.earlier = record
	}
	return coregroup.Of(d.Deferred...)
}

// errOtherDump ends an addition. Stale checksums cannot tell whether the site has replaced the loaded tables too.
var errOtherDump = errors.New("a table differs from the site's checksums")

// forgetEarlier turns an addition into a new load. It removes the downloads, and the work below dir.
func (l *loader) forgetEarlier(p *plannedDump, dir string) error {
	l.note("%s is loaded anew: %v", p.entry.Name, errOtherDump)

	p.earlier = nil
	if p.indexOf("object_xref") >= 0 { // the whole table includes the object xrefs of genes
		p.tables = slices.DeleteFunc(p.tables, func(t plannedTable) bool { return t.geneFilter != nil })
	}

	remove := func(in string) error { return removeWork(l.change.path(in, p.entry.Name)) }
	return errors.Join(remove(dir), remove(keptDir), remove(fetchDir))
}

// read fails unless the file comes from a dump with these versions.
func (r *groupRecord) read(ctx context.Context, versions map[string]string) error {
	db, err := openReadOnly(ctx, r.path)
	if err != nil {
		return err
	}
	defer db.close()

	var text []byte
	err = db.conn.QueryRowContext(ctx, "SELECT record FROM "+groupRecordTable).Scan(&text)
	if err := cmp.Or(err, json.Unmarshal(text, r)); err != nil {
		return err
	}

	for _, table := range slices.Sorted(maps.Keys(r.Versions)) {
		if versions[table] != r.Versions[table] {
			return fmt.Errorf("the dump's table %s has changed", table)
		}
	}
	return nil
}

// has reports whether the file holds a table. r may be nil.
func (r *groupRecord) has(table string) bool {
	return r != nil && slices.ContainsFunc(r.State.Tables, func(t tableState) bool { return t.Table == table })
}

// startFrom copies an earlier file, unless an interrupted load has done so.
func (p *partial) startFrom(planned plannedDump) error {
	earlier := planned.earlier
	if earlier == nil {
		return nil
	}

	found, _ := p.readState(earlier.State.Format, earlier.State.Base) // unreadable work is replaced
	first := p.state.Tables[:min(len(p.state.Tables), len(earlier.State.Tables))]
	isSame := func(a, b tableState) bool { return a.Fingerprint == b.Fingerprint }

	isPlanned := unchangedIn([]plannedDump{planned})
	isFinished := len(p.state.Tables) == len(planned.tables) &&
		!slices.ContainsFunc(p.state.Tables, func(t tableState) bool { return !isPlanned(t) })
	if found && (p.state.Sealed == 0 || isFinished) && slices.EqualFunc(first, earlier.State.Tables, isSame) {
		return nil
	}

	p.state = state{}
	if err := errors.Join(p.createFile(), p.closeFile()); err != nil {
		return err
	}
	f, err := os.Create(p.path(fileName))
	if err != nil {
		return err
	}
	if err := errors.Join(copyFile(f, earlier.path), f.Chmod(0o644), f.Sync(), f.Close()); err != nil {
		return err
	}

	p.state = earlier.State
	return p.writeState()
}

// recordGroups ends the file of an incomplete database. Its fingerprint comes from the dump's files, so that an
// addition need not read all rows.
func (p *partial) recordGroups(ctx context.Context, planned plannedDump) error {
	r := groupRecord{State: p.state, Versions: planned.versions}
	r.State.Tables = nil

	var content []string
	for _, t := range p.state.Tables {
		isReplaced := t.Table == coregroup.GeneObjectXrefs && planned.indexOf("object_xref") >= 0
		if !isReplaced {
			content = append(content, t.Objects[0].SQL+cmp.Or(t.Source, &genomedb.SourceFile{}).SHA256)
		}

		if isMark(t.Table) {
			r.State.Pages = min(r.State.Pages, t.Start)
			continue
		}
		t.Notes = nil // they have been told
		r.State.Tables = append(r.State.Tables, t)
	}
	p.converted.fingerprint = fingerprint.Of(lists.SortedSet(content)...)

	text, _ := json.Marshal(r) // it has only strings and integers
	return p.withSQLite(ctx, func(db *sqlite) error {
		return db.exec(ctx, "CREATE TABLE "+groupRecordTable+" AS SELECT ? AS record", text)
	})
}
