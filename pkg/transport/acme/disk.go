package acme

import (
	"cmp"
	"crypto/tls"
	"encoding/json"
	"io/fs"
	"log/slog"
	"os"
	"path/filepath"
	"sync"
	"sync/atomic"
	"time"

	"mirrornet/pkg/util/writefile"
)

// saveRetry is the wait after a failed write.
const saveRetry = 5 * time.Second

// disk keeps each record in a file. Each CA has its own folder, so a staging certificate never counts as a real one.
// After load, it is safe for concurrent use.
type disk struct {
	dir     string
	logger  *slog.Logger
	warning atomic.Pointer[string]

	mu     sync.Mutex        // guards the files and the fields below
	saved  map[string]record // by ID
	failed time.Time
}

func newDisk(c Config) *disk {
	return &disk{dir: filepath.Join(c.Dir, digest(c.Directory)), logger: c.Logger}
}

func (d *disk) path(r record) string { return filepath.Join(d.dir, r.Kind+"-"+r.Name+".json") }

// load reads this CA's records into recs and returns the certificates of other CAs. It skips damaged files, because a
// peer or the CA can replace them.
func (d *disk) load(recs *records) map[string]*tls.Certificate {
	others := map[string]*tls.Certificate{}
	root := filepath.Dir(d.dir)
	files, _ := fs.Glob(os.DirFS(root), "*/*.json") // the pattern is valid
	for _, file := range files {
		file = filepath.Join(root, file)
		data, readErr := os.ReadFile(file)
		r, err := decodeRecord(data)
		switch old := others[r.Name]; {
		case err != nil:
			d.logger.Warn("acme: ignored an unreadable file", "file", file, "error", cmp.Or(readErr, err))
		case filepath.Dir(file) == d.dir:
			recs.merge(r)
		case r.pair != nil && (old == nil || r.pair.Leaf.NotAfter.After(old.Leaf.NotAfter)):
			others[r.Name] = r.pair
		}
	}
	d.saved = recs.all()
	return others
}

// saveAndMerge writes r before it adds r to recs, so that a restart cannot lose a certificate that clients have seen.
// If the write fails, r is added all the same, and save reports the failure.
func (d *disk) saveAndMerge(recs *records, r record) {
	d.mu.Lock()
	defer d.mu.Unlock()

	id := recordID(r.Kind, r.Name)
	if r.Version <= recs.find(id).Version {
		return
	}

	err := d.write(r)
	if err == nil {
		d.saved[id] = r
	}
	recs.merge(r)
}

// save brings the files up to date. Unless force is set, it does nothing for a while after a failure.
func (d *disk) save(recs *records, force bool) {
	d.mu.Lock()
	defer d.mu.Unlock()

	if !force && time.Since(d.failed) < saveRetry {
		return
	}
	current := recs.all()
	for id, r := range d.saved {
		if _, ok := current[id]; !ok {
			_ = os.Remove(d.path(r)) // the next start tries again
			delete(d.saved, id)
		}
	}
	var failure error
	for id, r := range current {
		if d.saved[id].Version == r.Version {
			continue
		}
		if err := d.write(r); err != nil {
			failure = err
		} else {
			d.saved[id] = r
		}
	}
	if failure == nil {
		d.warning.Store(nil)
		return
	}
	d.failed = time.Now()
	if d.warning.Swap(new("cannot save certificates, so a restart would lose them: "+failure.Error())) == nil {
		d.logger.Error("acme: cannot save certificates; serving them from memory", "error", failure)
	}
}

func (d *disk) write(r record) error {
	data, err := json.Marshal(r)
	if err != nil {
		return err
	}
	if err := os.MkdirAll(d.dir, 0o700); err != nil {
		return err
	}
	return writefile.Replace(d.path(r), data, 0o600)
}
