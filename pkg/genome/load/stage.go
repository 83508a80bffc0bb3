package load

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"os"
	"time"

	"mirrornet/pkg/genome/format/sqlitefile"
	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/genomedb/fingerprint"
	"mirrornet/pkg/genome/genomedb/folder/sharing"
)

// intoFolder builds a file for each planned database below dir, and then commits them together.
func (l *loader) intoFolder(ctx context.Context, dir string, want selection) ([]Loaded, error) {
	if err := l.change.checkPlan(l.planned); err != nil {
		return nil, err
	}

	for _, d := range l.planned {
		tables, fingerprint, models := d.efforts()
		l.effort.total += tables*(1+hashEffort) + fingerprint + models
	}

	// A core database names the owner of its siblings, so it precedes them.
	all := make([]Loaded, len(l.planned))
	owners := productionNames{}
	for _, cores := range []bool{true, false} {
		for i, d := range l.planned {
			if (d.entry.Kind == "core") != cores {
				continue
			}

			own, err := l.change.work.take(ctx, l.change.path(dir, d.entry.Name), salvageTables)
			if err != nil {
				return nil, err
			}

			all[i], err = l.stage(ctx, own, d, want, owners)
			if errors.Is(err, errOtherDump) {
				if err = l.forgetEarlier(&d, dir); err == nil {
					all[i], err = l.stage(ctx, own, d, want, owners)
				}
			}

			// Resuming a damaged file would fail for good.
			if isCorrupt(err) {
				l.note("%s is loaded anew, because its unfinished file is damaged", d.entry.Name)
				if err = os.RemoveAll(own); err == nil {
					all[i], err = l.stage(ctx, own, d, want, owners)
				}
			}
			if err != nil {
				return nil, err
			}
			l.planned[i].tables = nil
		}
	}

	if err := checkDistinct(all); err != nil {
		return nil, err
	}

	l.noteDroppedTables(ctx, all)
	maps.Copy(l.change.lacks, l.lacks)

	homologies, err := l.loadHomologies(ctx)
	if err != nil {
		return nil, err
	}
	return append(all, homologies...), l.commit(ctx)
}

func (l *loader) commit(ctx context.Context) error {
	l.effort.begin(0)
	l.change.leavesReaders = len(l.groups) > 0
	return l.change.commit(ctx, func(doing string) { l.announce("", doing) })
}

// announce reports a step that belongs to no table.
func (l *loader) announce(database, doing string) {
	l.progress.Database = database
	l.progress.Table = ""
	l.progress.Doing = doing
	l.reportProgress(0, l.done)
}

// stage builds the file of one database in dir, or resumes it.
func (l *loader) stage(ctx context.Context, dir string, planned plannedDump, want selection,
	owners productionNames) (d Loaded, err error) {
	l.partial, err = l.change.newPartial(ctx, dir, planned.entry.Kind)
	if err != nil {
		return d, err
	}
	defer func() { err = errors.Join(err, l.partial.release()) }()

	if planned.converted != nil {
		l.partial.converted = *planned.converted
	}

	if err := l.partial.startFrom(planned); err != nil {
		return d, err
	}

	one := []plannedDump{planned}
	why, err := l.partial.beginDatabase(owners.of(planned.entry.Owner), len(planned.tables), unchangedIn(one))
	if err != nil {
		return d, err
	}
	l.noteResumed(why)
	defer func() { err = explainLoss(dir, err) }()

	if err := l.tables(ctx, one); err != nil {
		return d, errors.Join(err, l.partial.saveIfOpen())
	}

	d, err = l.summarize(planned, want, owners)
	if err != nil {
		return d, err
	}
	d.Owner = owners.of(d.Owner)

	return d, l.seal(ctx, l.partial, d.Entry, l.partial.converted.vcfs)
}

// newPartial returns the partial of one database. The caller begins and releases it.
func (c *change) newPartial(ctx context.Context, dir, kind string) (*partial, error) {
	empty, err := c.emptyFile(ctx)
	return &partial{dir: dir, target: c.dir, kind: kind, empty: empty}, err
}

// emptyFile returns the first pages of every database's file.
func (c *change) emptyFile(ctx context.Context) ([]byte, error) {
	if c.empty != nil {
		return c.empty, nil
	}

	path, err := c.scratch("empty.sqlite")
	if err != nil {
		return nil, err
	}
	db, err := openSQLite(ctx, path, unjournaled...)
	if err != nil {
		return nil, err
	}
	if err := errors.Join(db.initialize(ctx), db.close()); err != nil {
		return nil, err
	}

	c.empty, err = os.ReadFile(path)
	return c.empty, err
}

// unjournaled are the pragmas for a file that is restored by other means after a crash.
var unjournaled = []string{"journal_mode(MEMORY)", "synchronous(OFF)"}

// beginDatabase is like begin for the file of one database. If that file is sealed, p.file stays nil.
func (p *partial) beginDatabase(owner string, planned int, keep func(tableState) bool) (why string, err error) {
	p.saved = time.Now()

	why, err = p.resumeDatabase(owner, planned, keep)
	if err == nil && (p.file != nil || p.adopted) {
		return why, nil
	}
	if err != nil {
		why = err.Error()
	}

	p.state = state{Layout: layout, Format: genomedb.CompactFormat, Base: owner}
	return why, p.createFile()
}

func (p *partial) resumeDatabase(owner string, planned int, keep func(tableState) bool) (why string, err error) {
	found, err := p.readState(genomedb.CompactFormat, owner)
	if !found || err != nil {
		return "", err
	}

	why = p.dropChanged(keep)
	if len(p.state.Tables) == 0 {
		return why, nil
	}

	// The folder may have a hard link to a sealed file, so it is taken whole or not at all.
	if p.state.Sealed > 0 {
		info, err := os.Stat(p.path(fileName))
		if err != nil {
			return "", err
		}

		p.adopted = why == "" && len(p.state.Tables) == planned && info.Size() == p.state.Sealed
		if !p.adopted {
			why = cmp.Or(why, "its tables have changed")
		}
		return why, nil
	}

	if err := p.reopenFile(); err != nil {
		return "", err
	}
	if why == "" {
		return "", nil
	}

	if err := p.save(); err != nil {
		return "", errors.Join(err, p.closeFile())
	}
	return why, nil
}

// createFile discards earlier work and starts an empty file.
func (p *partial) createFile() error {
	err := os.Remove(p.path("state.json"))
	if err == nil {
		err = syncDir(p.dir)
	}
	if err != nil && !errors.Is(err, os.ErrNotExist) {
		return err
	}

	if err := errors.Join(os.RemoveAll(p.dir), sharing.MkdirAll(p.dir)); err != nil {
		return err
	}
	return p.reopenFile()
}

// reopenFile opens the file for appending after its finished tables. It undoes an interrupted seal, which has changed
// only the first pages and added some at the end. A resumed load therefore gives the same bytes as an unbroken one.
func (p *partial) reopenFile() error {
	if err := os.RemoveAll(p.path(fileName + "-journal")); err != nil {
		return err
	}

	f, err := os.OpenFile(p.path(fileName), os.O_WRONLY|os.O_CREATE, 0o644)
	if err != nil {
		return err
	}
	_, err = f.Write(p.empty)
	if err := errors.Join(err, f.Close()); err != nil {
		return err
	}

	p.file, err = sqlitefile.Open(p.path(fileName), p.state.Pages)
	if err != nil {
		return err
	}
	p.since = p.file.Pages()
	return nil
}

// seal completes the file of a database, and stages it for the commit.
func (l *loader) seal(ctx context.Context, p *partial, e genomedb.Entry, vcfs []linkedVCF) error {
	if !p.adopted {
		if err := l.complete(ctx, p, e); err != nil {
			return fmt.Errorf("%s: %w", e.Name, err)
		}
		if err := p.markSealed(); err != nil {
			return err
		}
	}

	l.change.staged = append(l.change.staged, stagedFile{name: e.Name, path: p.path(fileName), vcfs: vcfs})
	l.progress.Doing = ""
	return nil
}

// complete adds the schema, the statistics, the derived tables and the fingerprint.
func (l *loader) complete(ctx context.Context, p *partial, e genomedb.Entry) error {
	var planned plannedDump // none for a genome from annotation files
	if len(p.dumps) > 0 {
		planned = p.dumps[0]
	}
	_, ofFingerprint, ofModels := planned.efforts()

	l.effort.begin(ofFingerprint)
	l.announce(e.Name, "the schema and statistics")
	if err := errors.Join(p.file.Count(), p.closeFile()); err != nil {
		return err
	}

	loaded := []Loaded{{Entry: e}}
	if err := p.registerTables(ctx, loaded, l.note); err != nil {
		return err
	}
	if planned.isIncomplete {
		if err := p.recordGroups(ctx, planned); err != nil {
			return err
		}
	}

	l.announce(e.Name, "the fingerprint")
	if err := p.recordFingerprints(ctx, loaded); err != nil {
		return err
	}
	if e.Kind != "core" || planned.isIncomplete { // /vep then builds its genes from the tables
		return nil
	}

	l.effort.begin(ofModels)
	l.announce(e.Name, "gene models")
	return p.keepingFingerprints(ctx, func() error { return l.addGeneModels(ctx, p.path(fileName)) })
}

// keepingFingerprints records the fingerprints again after derive, whose writes invalidate the record.
func (p *partial) keepingFingerprints(ctx context.Context, derive func() error) error {
	err := p.withSQLite(ctx, func(db *sqlite) error { return p.readFingerprints(ctx, db) })
	if err != nil {
		return err
	}
	if err := derive(); err != nil {
		return err
	}

	err = p.withSQLite(ctx, func(db *sqlite) error { return db.exec(ctx, fingerprint.DropSQL) })
	if err != nil {
		return err
	}
	return p.recordFingerprints(ctx, nil)
}

// markSealed makes the complete file durable. It is never written again.
func (p *partial) markSealed() error {
	f, err := os.OpenFile(p.path(fileName), os.O_RDWR, 0)
	if err != nil {
		return err
	}
	info, err := f.Stat()
	if err := errors.Join(err, f.Sync(), f.Close()); err != nil {
		return err
	}

	p.state.Sealed = info.Size()
	return p.writeState()
}

// release closes the file of one database. It removes the directory unless it holds work to resume.
func (p *partial) release() error {
	err := p.closeFile()
	if p.state.Sealed == 0 && len(p.state.Tables) == 0 {
		err = errors.Join(err, os.RemoveAll(p.dir))
	}
	return err
}
