package load

import (
	"context"
	"errors"
	"os"
	"path/filepath"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/genomedb/folder"
)

// Writer builds a single file or a data folder from generated rows. It writes a temporary file, which Commit renames
// to the single file or converts into the folder. It is not safe for concurrent use.
type Writer struct {
	target string
	temp   string  // "" after it is renamed or removed
	folder *loader // holds the lock of a folder; nil for a single file
	*sqlite
}

// Create begins data that will replace all of target. The target is a folder or a single file, as in [Config]. The
// caller closes the Writer.
func Create(ctx context.Context, target string) (*Writer, error) {
	w := &Writer{target: target}
	f, err := w.createTemp(ctx)
	if err != nil {
		return nil, errors.Join(err, w.Close())
	}

	w.temp = f.Name()
	err = errors.Join(f.Chmod(0o644), f.Close())
	if err == nil {
		w.sqlite, err = openSQLite(ctx, w.temp, "journal_mode(MEMORY)", "synchronous(OFF)", "cache_size(-65536)",
			"temp_store(MEMORY)")
	}
	if err == nil {
		err = w.exec(ctx, genomedb.CatalogueSQL)
	}
	if err != nil {
		return nil, errors.Join(err, w.Close())
	}
	return w, nil
}

func (w *Writer) createTemp(ctx context.Context) (*os.File, error) {
	if !folder.Is(w.target) {
		return os.CreateTemp(filepath.Dir(w.target), "."+filepath.Base(w.target)+".writing-*")
	}
	if err := checkTarget(w.target); err != nil {
		return nil, err
	}

	l := newLoader(Config{DB: w.target})
	if err := l.lockTarget(ctx, w.target, true); err != nil {
		return nil, err
	}
	w.folder = l

	path, err := l.change.scratch("generated.sqlite")
	if err != nil {
		return nil, err
	}
	return os.Create(path)
}

// Catalogue adds or replaces a database's entry in the table of databases.
func (w *Writer) Catalogue(ctx context.Context, e genomedb.Entry) error {
	query, args := e.InsertSQL()
	return w.exec(ctx, query, args...)
}

// Commit completes the data and makes it the target's. Only Close may be called afterwards.
func (w *Writer) Commit(ctx context.Context) error {
	if err := w.analyze(ctx); err != nil {
		return err
	}

	s := w.sqlite
	w.sqlite = nil
	if err := s.close(); err != nil {
		return err
	}
	if w.folder != nil {
		return w.convert(ctx)
	}

	if err := replace(w.temp, w.target); err != nil {
		return err
	}
	w.temp = ""
	return ctx.Err()
}

func (w *Writer) convert(ctx context.Context) error {
	source, err := openSingleFile(ctx, w.temp)
	if err != nil {
		return err
	}

	_, err = w.folder.convert(ctx, source, w.folder.change.ownScratch)
	return errors.Join(err, source.close())
}

// replace renames a file durably.
func replace(from, to string) error {
	f, err := os.OpenFile(from, os.O_RDWR, 0)
	if err != nil {
		return err
	}
	if err := errors.Join(f.Sync(), f.Close()); err != nil {
		return err
	}
	if err := os.Rename(from, to); err != nil {
		return err
	}
	return syncDir(filepath.Dir(to))
}

// Close removes the temporary file, unless Commit made it the target.
func (w *Writer) Close() error {
	var errs []error
	if w.sqlite != nil {
		errs = append(errs, w.close())
		w.sqlite = nil
	}
	if w.temp != "" {
		errs = append(errs, os.Remove(w.temp))
		w.temp = ""
	}
	if w.folder != nil {
		errs = append(errs, w.folder.unlockTarget())
		w.folder = nil
	}
	return errors.Join(errs...)
}
