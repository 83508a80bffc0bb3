package load

import (
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"time"

	"mirrornet/pkg/genome/genomedb"
)

// layout is the version of state.json and of the loader's output.
const layout = 1

type state struct {
	Layout    int
	Format    int          // genomedb.Format
	Base      string       // identity of the file being extended; in a folder, the owner
	Pages     uint32       // valid pages of genome.sqlite
	Finishing bool         // SQLite is modifying genome.sqlite
	Sealed    int64        `json:",omitempty"` // the size of a folder's complete file
	Tables    []tableState // in the order of their pages
	// Copied holds the recorded fingerprints of the file being extended, by database.
	Copied map[string]string `json:",omitempty"`
}

// tableState describes a finished table and its indexes.
type tableState struct {
	Database    string
	Table       string
	Fingerprint string // hash of its definition and file version
	Start       uint32 // pages before it
	Rows        int64
	Ignored     int64    `json:",omitempty"`
	Notes       []string `json:",omitempty"`
	Objects     []object
	Meta        map[string][]string  `json:",omitempty"` // meta table only: the values that the loader needs
	Source      *genomedb.SourceFile `json:",omitempty"` // its file in a dump
}

// clearContent forgets what an earlier attempt to build the table wrote.
func (s *tableState) clearContent() {
	s.Rows = 0
	s.Ignored = 0
	s.Objects = nil
}

// object is a row of SQLite's schema. An index belongs to the last table before it.
type object struct {
	Kind string
	Name string
	Root uint32
	SQL  string
}

// readState reads state.json, if there is one. It fails if the earlier run had another format or base.
func (p *partial) readState(format int, base string) (found bool, err error) {
	text, err := os.ReadFile(p.path("state.json"))
	if errors.Is(err, os.ErrNotExist) {
		return false, nil
	}
	if err != nil {
		return false, err
	}
	if err := json.Unmarshal(text, &p.state); err != nil {
		return false, fmt.Errorf("%s: %w", p.path("state.json"), err)
	}

	switch {
	case p.state.Layout != layout || p.state.Format != format:
		return false, errors.New("it was started by another version of this program")
	case p.state.Base != base:
		return false, fmt.Errorf("%s has changed", p.target)
	}
	return true, nil
}

// dropChanged forgets the first table that keep rejects, and all later ones. It returns the reason, or "".
func (p *partial) dropChanged(keep func(tableState) bool) (why string) {
	for i, t := range p.state.Tables {
		if !keep(t) {
			p.state.Tables, p.state.Pages = p.state.Tables[:i], t.Start
			return fmt.Sprintf("%s.%s has changed or is not selected", t.Database, t.Table)
		}
	}
	return ""
}

// The state is saved after this much time or data. A killed load loses at most this much, plus its current table.
const (
	saveEvery = 2 * time.Second
	saveBytes = 64 << 20
)

// add records a finished table.
func (p *partial) add(t tableState) error {
	p.state.Tables = append(p.state.Tables, t)

	unsaved := int64(p.file.Pages()-p.since) * pageSize
	if time.Since(p.saved) > saveEvery || unsaved > saveBytes {
		return p.save()
	}
	return nil
}

func (p *partial) saveIfOpen() error {
	if p.file == nil {
		return nil
	}
	return p.save()
}

// save makes the finished tables durable.
func (p *partial) save() error {
	if err := p.file.Sync(); err != nil {
		return err
	}

	p.state.Pages = p.file.Pages()
	if err := p.writeState(); err != nil {
		return err
	}
	p.saved, p.since = time.Now(), p.file.Pages()

	for _, path := range p.spent {
		if err := os.Remove(path); err != nil {
			return err
		}
	}
	p.spent = nil
	return nil
}

// writeState replaces state.json durably.
func (p *partial) writeState() error {
	text, err := json.MarshalIndent(p.state, "", " ")
	if err != nil {
		return err
	}

	fresh := p.path("state.json.new")
	if err := os.WriteFile(fresh, text, 0o644); err != nil {
		return err
	}
	return replace(fresh, p.path("state.json"))
}
