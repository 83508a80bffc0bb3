package drain

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"time"

	"mirrornet/pkg/writefile"
)

// resumeTime is how long a resume is stored. It matches how long gossip remembers a withdrawn statement.
const resumeTime = 24 * time.Hour

// A record is one of this node's statements in the state file. For a resume, Until is the time of the resume, so older
// programs read the record as an expired drain.
type record struct {
	Drain
	Resumed bool   `json:"resumed,omitempty"`
	Version uint64 `json:"version,omitempty"` // from the board's clock; 0 if unknown
}

// A versionedBoard orders statements by version. A restored statement needs its original version. With a lower one, an
// older resume that other nodes remember would end a newer drain.
type versionedBoard interface {
	Clock() uint64          // the highest version known
	Witness(version uint64) // makes later statements newer than version
}

func (d *Drains) file() string { return filepath.Join(d.cfg.State, fileName) }

// restore shares the statements in the state file again.
func (d *Drains) restore() error {
	if d.cfg.State == "" {
		return nil
	}

	data, err := os.ReadFile(d.file())
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	var stored []record
	if err == nil {
		err = json.Unmarshal(data, &stored)
	}
	if err != nil {
		return fmt.Errorf("drains: %s: %w; fix or remove it", d.file(), err)
	}

	slices.SortStableFunc(stored, func(a, b record) int { return cmp.Compare(a.Version, b.Version) })
	for _, r := range stored {
		left := min(r.Until.Sub(d.cfg.Now()), longest)
		if !d.current(r) || r.check() != nil {
			continue
		}

		if b, ok := d.cfg.Board.(versionedBoard); ok && r.Version > 0 {
			b.Witness(r.Version - 1)
		}
		if r.Resumed {
			d.cfg.Board.Withdraw(Topic, r.Subject())
		} else {
			if err := d.share(r.Drain, left); err != nil {
				return fmt.Errorf("drains: %s: %w", d.file(), err)
			}
			d.cfg.Logger.Info("restored a drain", "subject", r.Subject(), "left", left.Round(time.Second).String(), "why", r.Why)
		}
		d.saved = append(d.saved, r)
	}

	return nil
}

// current reports whether r has not expired.
func (d *Drains) current(r record) bool {
	end := r.Until
	if r.Resumed {
		end = end.Add(resumeTime)
	}
	return end.After(d.cfg.Now())
}

// saveRecord stores a statement that was just shared. It replaces any record with the same subject.
func (d *Drains) saveRecord(r record) error {
	if b, ok := d.cfg.Board.(versionedBoard); ok {
		r.Version = b.Clock()
	}
	list := slices.DeleteFunc(slices.Clone(d.saved), func(o record) bool {
		return o.Subject() == r.Subject() || !d.current(o)
	})
	return d.save(append(list, r))
}

// save writes list to the state file. If it returns nil, the list survives a crash.
func (d *Drains) save(list []record) error {
	d.saved = list
	if d.cfg.State == "" {
		return nil
	}
	text, err := json.MarshalIndent(append([]record{}, list...), "", "  ")
	if err != nil {
		return err
	}
	return writefile.Replace(d.file(), append(text, '\n'), 0o600)
}
