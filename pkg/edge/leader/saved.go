package leader

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"

	"mirrornet/pkg/util/writefile"
)

// Both files are kept in the state folder and in memcached.
const (
	catalogueFile = "catalogue.json"
	recordFile    = "origins.json"
	recordVersion = 1
)

// Copies stores named blobs in memcached. A node that restarts while its origins are down finds the last catalogue
// there.
type Copies interface {
	GetBlob(ctx context.Context, name string) ([]byte, bool)
	PutBlob(ctx context.Context, name string, data []byte)
}

// Restore loads the catalogue that an earlier run saved, and which origin led. Without the latter, the first origin
// leads. Call it before Run.
func (k *Keeper) Restore() {
	var version *Version
	from := k.load(catalogueFile, func(text []byte) (err error) {
		version, err = parse(text)
		return err
	})

	var saved record
	k.load(recordFile, saved.read)
	if version == nil && !saved.HadRealData {
		return
	}

	k.state = restored(saved, version)
	e := k.observe(nil) // health checks have not begun
	if len(e.origins) > 0 {
		k.state.review(e)
	}
	k.publish(e, from)
}

// restored returns the state of a node that has saved a record and a catalogue. version may be nil.
func restored(r record, version *Version) state {
	if version == nil {
		return state{HadRealData: r.HadRealData}
	}

	r.Key = cmp.Or(r.Key, version.key())
	if r.Data.edition != version.data.edition { // 0.3.0 or older wrote it, or a crash came between the two files
		r.Data = version.data
	}
	return state{record: r, current: version}
}

func (r *record) read(text []byte) error {
	var saved struct {
		record
		Sightings []json.RawMessage `json:"sightings"` // 0.10.0 lists the origins with real data here
	}
	if err := json.Unmarshal(text, &saved); err != nil {
		return err
	}
	if saved.Version != recordVersion {
		return fmt.Errorf("its format has version %d, but this program reads version %d", saved.Version, recordVersion)
	}

	*r = saved.record
	r.HadRealData = r.HadRealData || len(saved.Sightings) > 0
	return nil
}

// load passes the copies of a file to use until it accepts one. It returns where that copy was, or "".
func (k *Keeper) load(name string, use func([]byte) error) (from string) {
	if k.State != "" {
		path := filepath.Join(k.State, name)
		text, err := os.ReadFile(path)
		if err == nil {
			err = use(text)
		}
		if err == nil {
			return "state folder"
		}
		if !os.IsNotExist(err) {
			k.Logger.Warn("a saved file is invalid and will be replaced", "file", path, "error", err)
		}
	}

	copies := k.Settings().Copies
	if copies == nil {
		return ""
	}
	ctx, cancel := context.WithTimeout(context.Background(), overdueAfter)
	defer cancel()

	text, ok := copies.GetBlob(ctx, name)
	if !ok {
		return ""
	}
	if err := use(text); err != nil {
		k.Logger.Warn("the copy of a file in the cache is invalid", "file", name, "error", err)
		return ""
	}
	return "cache"
}

// saveState saves what has changed. The record comes first, so that after a crash between the two files the node
// follows the new leader.
func (k *Keeper) saveState(ctx context.Context) {
	current, r := k.Current(), k.state.record
	if current == nil && !r.HadRealData && k.savedRecord == nil {
		return
	}

	var changed []savedFile

	r.Version = recordVersion
	text, _ := json.Marshal(r) // it holds only strings and numbers
	if !bytes.Equal(text, k.savedRecord) {
		k.savedRecord = text
		changed = append(changed, savedFile{recordFile, text})
	}

	if current != nil && current.Hash != k.savedHash {
		k.savedHash = current.Hash
		changed = append(changed, savedFile{catalogueFile, current.Text})
	}

	if copies := k.Settings().Copies; copies != nil {
		for _, f := range changed {
			copies.PutBlob(ctx, f.name, f.text)
		}
	}
	if k.State != "" && len(changed) > 0 {
		k.disk.save(changed)
	}
}

// writeFile replaces a file in the state folder, unless it has that text.
func (k *Keeper) writeFile(f savedFile) {
	path := filepath.Join(k.State, f.name)

	old, err := os.ReadFile(path)
	if err == nil && bytes.Equal(old, f.text) {
		return
	}
	if err := writefile.Replace(path, f.text, 0o644); err != nil {
		k.Logger.Warn("cannot save a file", "file", path, "error", err)
	}
}
