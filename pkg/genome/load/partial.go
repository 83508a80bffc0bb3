package load

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"hash"
	"io"
	"os"
	"path/filepath"
	"syscall"
	"time"

	"mirrornet/pkg/genome/format/sqlitefile"
	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/genomedb/folder/nodelock"
)

// partial is the folder FILE.partial, which holds an unfinished load:
//
//	lock           locked by the running loader
//	.node-lock     likewise, for the other nodes of a cluster
//	genome.sqlite  the new file: the pages of the previous file,
//	               then finished tables that are not in its schema yet
//	state.json     the list of finished tables
//	fetch/         downloaded dump files
//
// A table is synced to disk before state.json lists it, so a load can resume after any kind of interruption.
//
// In a data folder, each database has a partial of its own, with only genome.sqlite and state.json.
type partial struct {
	dir    string
	target string
	unlock func() error
	file   *sqlitefile.File // nil before begin and after finish
	state  state
	saved  time.Time
	since  uint32   // pages when the state was last saved
	spent  []string // loaded downloads, removed after the next save
	// adopted is true if SQLite's schema already lists all tables.
	adopted bool
	// onlyAdds is true if each new database extends the one of its name. It then outdates no other, and has no DNA of
	// its own.
	onlyAdds bool
	// generated hashes the rows of generated databases, by name, while they are written.
	generated map[string]hash.Hash
	// extendedDumps has the files of each dump that is written again with further cross-references, by name.
	extendedDumps map[string][]genomedb.SourceFile

	// The other fields belong to a database of a folder.
	kind      string
	empty     []byte            // the first pages, before any table is adopted; nil for a single file
	converted convertedDatabase // zero unless it comes from a single file

	lacks ensemblLacks  // to record in a single file
	dumps []plannedDump // the sources of the new tables
}

// fileName is the name of the file that a partial builds.
const fileName = "genome.sqlite"

// pageSize is the page size of new files. SQLite's default suits small reads. Only dna has long rows, and those are
// read whole.
const pageSize = 4096

func openPartial(target string) (*partial, error) {
	p := &partial{target: target, dir: target + ".partial"}
	if err := os.MkdirAll(p.dir, 0o755); err != nil {
		return nil, err
	}
	lock, err := os.OpenFile(p.path("lock"), os.O_RDWR|os.O_CREATE, 0o644)
	if err != nil {
		return nil, err
	}

	if err := syscall.Flock(int(lock.Fd()), syscall.LOCK_EX|syscall.LOCK_NB); err != nil {
		lock.Close()
		if nodelock.IsHeld(err) {
			return nil, lockedError(target)
		}
		return nil, fmt.Errorf("%s: %w", p.dir, err)
	}

	unlockNodes, ok := nodelock.Take(lock)
	if !ok {
		return nil, errors.Join(lockedError(target), lock.Close())
	}
	p.unlock = func() error {
		unlockNodes()
		return lock.Close()
	}

	// The previous holder of the lock may have removed the folder.
	mine, err := lock.Stat()
	if named, err2 := os.Stat(p.path("lock")); err != nil || err2 != nil || !os.SameFile(mine, named) {
		return nil, errors.Join(lockedError(target), p.unlock())
	}
	return p, nil
}

func lockedError(target string) error {
	return fmt.Errorf("another loader is writing %s: wait for it or stop it", target)
}

func (p *partial) path(name string) string { return filepath.Join(p.dir, name) }

// identity returns a string that differs between versions of a file. It is stored in state.json.
func identity(path string) (string, error) {
	st, err := os.Stat(path)
	if errors.Is(err, os.ErrNotExist) {
		return "", nil
	}
	if err != nil {
		return "", err
	}
	if !st.Mode().IsRegular() {
		return "", fmt.Errorf("%s is not a file", path)
	}
	return fmt.Sprintf("%d bytes of %s", st.Size(), st.ModTime().UTC().Format(time.RFC3339Nano)), nil
}

// begin resumes an earlier load up to the first table that keep rejects. If it cannot resume, it starts from a copy of
// base, or from an empty file if base is "". why explains any discarded work. planned is the total number of tables.
func (p *partial) begin(ctx context.Context, base string, planned int, keep func(tableState) bool) (why string,
	err error) {
	was := ""
	if base != "" {
		if was, err = identity(base); err != nil {
			return "", err
		}
	}
	why, err = p.resume(ctx, was, planned, keep)
	if err == nil && (p.file != nil || p.adopted) {
		return why, nil
	}
	if err != nil {
		why = err.Error()
	}
	p.state = state{Layout: layout, Format: genomedb.Format, Base: was}
	os.Remove(p.path("state.json"))
	os.Remove(p.path("genome.sqlite-journal"))
	if err := p.copyBase(ctx, base, was); err != nil {
		return why, err
	}
	if p.file, err = sqlitefile.Open(p.path(fileName), 0); err != nil {
		return why, err
	}
	p.since = p.file.Pages()
	return why, p.save()
}

// holdsDumps reports whether the folder has tables of dumps that a later load would resume from.
func (p *partial) holdsDumps() bool {
	var earlier state
	text, err := os.ReadFile(p.path("state.json"))
	if err != nil || json.Unmarshal(text, &earlier) != nil {
		return false
	}
	return len(earlier.Tables) > 0 && earlier.Tables[0].Fingerprint != "" // generated tables have none
}

// beginWithoutResume is like begin, but resumes nothing.
func (p *partial) beginWithoutResume(ctx context.Context, base string) error {
	if err := os.RemoveAll(p.path("state.json")); err != nil {
		return err
	}

	_, err := p.begin(ctx, base, 0, nil)
	return err
}

// discard is like close, but keeps no work.
func (p *partial) discard() error {
	p.state = state{}
	return p.close()
}

func (p *partial) copyBase(ctx context.Context, base, was string) error {
	f, err := os.Create(p.path(fileName))
	if err != nil {
		return err
	}
	if was == "" {
		base = ""
	}
	if err := errors.Join(copyFile(f, base), f.Close()); err != nil {
		return err
	}
	db, err := openSQLite(ctx, p.path(fileName))
	if err != nil {
		return err
	}
	if was != "" {
		if _, err := genomedb.Catalogue(ctx, db.conn); err != nil {
			return errors.Join(fmt.Errorf("%s exists and cannot be extended: %w", base, err), db.close())
		}
		if err := db.refuseCompact(ctx, base); err != nil {
			return errors.Join(err, db.close())
		}
		if err := p.readFingerprints(ctx, db); err != nil {
			return errors.Join(err, db.close())
		}
	}
	return errors.Join(db.initialize(ctx), db.close())
}

// initialize makes a file ready for appended tables. Any write updates the page count in the header.
func (s *sqlite) initialize(ctx context.Context) error {
	return errors.Join(
		s.exec(ctx, fmt.Sprintf("PRAGMA page_size = %d", pageSize)),
		s.exec(ctx, genomedb.CatalogueSQL),
		s.exec(ctx, fmt.Sprintf("PRAGMA user_version = %d", layout)))
}

// resume reopens an earlier load. If there is nothing to resume, p.file stays nil.
func (p *partial) resume(ctx context.Context, base string, planned int, keep func(tableState) bool) (why string,
	err error) {
	found, err := p.readState(genomedb.Format, base)
	if !found || err != nil {
		return "", err
	}

	why = p.dropChanged(keep)
	allKept := why == ""
	if !allKept && len(p.state.Tables) == 0 {
		return why, nil
	}

	if p.state.Finishing {
		if !allKept { // truncating could drop pages that SQLite wrote
			return why, nil
		}
		done, err := p.recover(ctx)
		if err != nil || done {
			p.adopted = err == nil && len(p.state.Tables) == planned
			return why, err
		}
	}
	p.file, err = sqlitefile.Open(p.path(fileName), p.state.Pages)
	if err == nil {
		p.since = p.file.Pages()
		if !allKept {
			err = p.save()
		}
	}
	return why, err
}

// recover lets SQLite roll back an interrupted transaction, and reports whether the tables were already adopted.
func (p *partial) recover(ctx context.Context) (done bool, err error) {
	db, err := openSQLite(ctx, p.path(fileName))
	if err != nil {
		return false, err
	}
	defer func() { err = errors.Join(err, db.close()) }()
	if len(p.state.Tables) == 0 {
		return true, nil
	}
	if len(p.state.Tables[0].Objects) == 0 {
		return false, fmt.Errorf("%s is damaged", p.path("state.json"))
	}

	var n int
	o := p.state.Tables[0].Objects[0]
	err = db.conn.QueryRowContext(ctx, "SELECT count(*) FROM sqlite_schema WHERE name = ? AND rootpage = ?", o.Name,
		o.Root).Scan(&n)
	return n > 0, err
}

// close releases the folder. It removes the folder unless it holds work to resume.
func (p *partial) close() error {
	err := p.closeFile()

	fetched, _ := filepath.Glob(p.path("fetch/*/*"))
	hasProgress := len(p.state.Tables) > 0 || len(fetched) > 0
	if p.state.Pages > 0 && hasProgress {
		return errors.Join(err, p.unlock())
	}
	return errors.Join(err, p.removeAndUnlock())
}

// removeAndUnlock removes the folder's files while no other loader can use them.
func (p *partial) removeAndUnlock() error {
	err := os.RemoveAll(p.dir)

	keepsOpenFiles := errors.Is(err, syscall.ENOTEMPTY) || errors.Is(err, syscall.EBUSY)
	if !keepsOpenFiles {
		return errors.Join(err, p.unlock())
	}

	// NFS keeps the locks' files under other names until they are closed, and with them the folder.
	err = p.unlock()
	_ = os.Remove(p.dir) // fails if the next loader has begun there, and a folder without work does no harm
	return err
}

func (p *partial) closeFile() error {
	if p.file == nil {
		return nil
	}

	f := p.file
	p.file = nil
	return f.Close()
}

func copyFile(to *os.File, base string) error {
	mode := os.FileMode(0o644)
	if base != "" {
		from, err := os.Open(base)
		if err == nil {
			defer from.Close()
			st, err := from.Stat()
			if err != nil {
				return err
			}
			mode = st.Mode().Perm()
			if _, err := io.Copy(to, from); err != nil {
				return err
			}
		} else if !errors.Is(err, os.ErrNotExist) {
			return err
		}
	}
	return to.Chmod(mode)
}

func syncDir(path string) error {
	dir, err := os.Open(path)
	if err != nil {
		return err
	}
	return errors.Join(dir.Sync(), dir.Close())
}
