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

	"mirrornet/pkg/util/writefile"
)

// resumeTime is how long a resume is stored at least. It matches how long gossip remembers a withdrawn statement.
const resumeTime = 24 * time.Hour

// A record is one of this node's statements in the state file. For a resume, Until is the time of the resume, so older
// programs read the record as an expired drain.
type record struct {
	order
	Resumed bool   `json:"resumed,omitempty"`
	Version uint64 `json:"version,omitempty"` // from the board's clock; 0 if unknown
	// Outlasts is set for a resume. Until then, a node that has been away may restore an order that the resume ended.
	Outlasts time.Time `json:"outlasts,omitzero"`
}

// expiry returns the time at which a record is no longer needed.
func (r record) expiry() time.Time {
	if !r.Resumed {
		return r.Until
	}

	earliest := r.Until.Add(resumeTime)
	if r.Outlasts.After(earliest) {
		return r.Outlasts
	}
	return earliest
}

// A versionedBoard orders statements by version. A restored statement needs its original version. With a lower one, an
// older resume that other nodes remember would end a newer drain. With a higher one, a node that is restored from a
// snapshot would bring back a drain that has ended since.
type versionedBoard interface {
	Clock() uint64 // the highest version known
	Restore(topic, subject string, value []byte, ttl time.Duration, version uint64) error
	// RestoreWithdrawal needs ttl, because the board no longer knows how long the withdrawn statement would have lasted.
	RestoreWithdrawal(topic, subject string, ttl time.Duration, version uint64)
}

func (l *ledger) file() string { return filepath.Join(l.cfg.State, l.fileName) }

// restore shares the statements in the state file again.
func (l *ledger) restore() error {
	if l.cfg.State == "" {
		return nil
	}

	data, err := os.ReadFile(l.file())
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	var stored []record
	if err == nil {
		stored, err = l.decode(data)
	}
	if err != nil {
		return fmt.Errorf("%ss: %s: %w; fix or remove it", l.topic, l.file(), err)
	}

	slices.SortStableFunc(stored, func(a, b record) int { return cmp.Compare(a.Version, b.Version) })
	for _, r := range stored {
		left := min(r.expiry().Sub(l.cfg.Now()), longest)
		if !l.current(r) || l.check(r.order) != nil {
			continue
		}

		if r.Resumed {
			l.withdrawAgain(r, left)
		} else {
			if err := l.shareAgain(r, left); err != nil {
				return fmt.Errorf("%ss: %s: %w", l.topic, l.file(), err)
			}
			l.cfg.Logger.Info("restored a "+l.topic, "subject", r.subject(),
				"left", left.Round(time.Second).String(), "why", r.Why)
		}
		l.saved = append(l.saved, r)
	}

	return nil
}

// shareAgain shares a stored order for the time that it has left.
func (l *ledger) shareAgain(r record, left time.Duration) error {
	b, ok := l.cfg.Board.(versionedBoard)
	if !ok {
		return l.share(r.order, left)
	}

	subject, text, err := r.statement()
	if err != nil {
		return err
	}
	return b.Restore(l.topic, subject, text, left, r.Version)
}

// withdrawAgain shares a stored resume for the time that it has left.
func (l *ledger) withdrawAgain(r record, left time.Duration) {
	subject := StatementSubject(r.subject())
	if b, ok := l.cfg.Board.(versionedBoard); ok {
		b.RestoreWithdrawal(l.topic, subject, left, r.Version)
		return
	}
	l.cfg.Board.Withdraw(l.topic, subject)
}

// current reports whether r has not expired.
func (l *ledger) current(r record) bool { return r.expiry().After(l.cfg.Now()) }

// saveRecord stores a statement that was just shared. It replaces any record with the same subject.
func (l *ledger) saveRecord(r record) error {
	if b, ok := l.cfg.Board.(versionedBoard); ok {
		r.Version = b.Clock()
	}
	list := slices.DeleteFunc(slices.Clone(l.saved), func(o record) bool {
		return o.subject() == r.subject() || !l.current(o)
	})
	return l.save(append(list, r))
}

// save writes list to the state file. If it returns nil, the list survives a crash.
func (l *ledger) save(list []record) error {
	l.saved = list
	if l.cfg.State == "" {
		return nil
	}
	text, err := l.encode(append([]record{}, list...))
	if err != nil {
		return err
	}
	return writefile.Replace(l.file(), append(text, '\n'), 0o600)
}

// stateFile is the content of a state file whose format is not 0.
type stateFile struct {
	Format  int      `json:"format"`
	Records []record `json:"records"`
}

func (l *ledger) encode(list []record) ([]byte, error) {
	if l.format == 0 {
		return json.MarshalIndent(list, "", "  ")
	}
	return json.MarshalIndent(stateFile{l.format, list}, "", "  ")
}

func (l *ledger) decode(data []byte) ([]record, error) {
	var file stateFile
	if l.format == 0 {
		err := json.Unmarshal(data, &file.Records)
		return file.Records, err
	}

	err := json.Unmarshal(data, &file)
	if err == nil && file.Format != l.format {
		err = fmt.Errorf("the file has format %d, and this version reads format %d", file.Format, l.format)
	}
	return file.Records, err
}
