package assembly

import (
	"context"
	"errors"
	"fmt"
	"strconv"
	"strings"

	"mirrornet/pkg/genome/bio/genecopies"
	"mirrornet/pkg/genome/genomedb"
)

// Sequence is one sequence of a coordinate system (a row of seq_region). Compare sequences by ID: a sequence that has
// left the cache is read into a new value.
type Sequence struct {
	ID     int64
	Name   string
	Length int64
	System *CoordSystem

	circular bool
}

// Assembly is the assembly of one database. It is safe for concurrent use.
type Assembly struct {
	db         *genomedb.Database
	systems    *coordSystems
	index      *sequenceIndex
	dna        dnaFormat
	exceptions map[int64][]exception
	codonTable map[int64]int
	nonRef     map[int64]bool
	circular   map[int64]bool

	fromAnnotation bool
	hasDNA         bool
}

// Of returns the assembly of a core-like database. It is read once, and stays with the database.
func Of(ctx context.Context, db *genomedb.Database) (*Assembly, error) {
	return genomedb.Derived(ctx, db, New)
}

// New reads the assembly of a core-like database. Most callers want [Of].
func New(ctx context.Context, db *genomedb.Database) (*Assembly, error) {
	systems := &coordSystems{db: db, byID: map[int64]*CoordSystem{}}
	a := &Assembly{
		db:         db,
		systems:    systems,
		exceptions: map[int64][]exception{},
		codonTable: map[int64]int{},
		nonRef:     map[int64]bool{},
		circular:   map[int64]bool{},

		fromAnnotation: db.FromAnnotation(),
	}
	a.index = newSequenceIndex(db, systems, a.circular)

	for _, read := range []func(context.Context) error{systems.read, a.readExceptions, a.readAttributes, a.findDNA} {
		if err := read(ctx); err != nil {
			return nil, fmt.Errorf("assembly of %s: %w", db.Name, err)
		}
	}

	systems.readMappings()
	a.dna = dnaFormatOf(db)
	return a, nil
}

func (a *Assembly) readExceptions(ctx context.Context) error {
	if !a.db.HasTable("assembly_exception") {
		return nil
	}
	return a.db.Each(ctx, `SELECT seq_region_id, seq_region_start, seq_region_end, exc_type,
		exc_seq_region_id, exc_seq_region_start, exc_seq_region_end FROM {assembly_exception}
		ORDER BY assembly_exception_id`, nil,
		func(scan func(...any) error) error {
			var id int64
			var e exception
			var kind string
			if err := scan(&id, &e.start, &e.end, &kind, &e.other, &e.otherStart, &e.otherEnd); err != nil {
				return err
			}
			e.par = kind == "PAR"
			a.exceptions[id] = append(a.exceptions[id], e)
			return nil
		})
}

func (a *Assembly) readAttributes(ctx context.Context) error {
	if !a.db.HasTable("seq_region_attrib") {
		return nil
	}
	return a.db.Each(ctx, `SELECT s.seq_region_id, t.code, s.value FROM {attrib_type} t
		JOIN {seq_region_attrib} s ON s.attrib_type_id = t.attrib_type_id
		WHERE t.code IN ('codon_table', 'non_ref', 'circular_seq')`, nil,
		func(scan func(...any) error) error {
			var id int64
			var code, value string
			if err := scan(&id, &code, &value); err != nil {
				return err
			}
			switch code {
			case "codon_table":
				if n, err := strconv.Atoi(strings.TrimSpace(value)); err == nil && n > 0 {
					a.codonTable[id] = n
				}
			case "non_ref":
				a.nonRef[id] = true
			case "circular_seq":
				a.circular[id] = true
			}
			return nil
		})
}

// SystemNamed returns the coordinate system with a name and version, ignoring case, or nil. The versions "" and "0"
// select the default version.
func (a *Assembly) SystemNamed(name, version string) *CoordSystem {
	return a.systems.named(name, version)
}

// SequenceLevel returns the coordinate system that stores bases, or nil.
func (a *Assembly) SequenceLevel() *CoordSystem {
	for _, c := range a.systems.byRank {
		if c.SequenceLevel {
			return c
		}
	}
	return nil
}

// CodonTable returns the NCBI number of a sequence's genetic code. The default is 1.
func (a *Assembly) CodonTable(s *Sequence) int {
	if n, ok := a.codonTable[s.ID]; ok {
		return n
	}
	return 1
}

// Reference reports whether the sequence is part of the reference assembly, and not an alternative or a patch.
func (a *Assembly) Reference(s *Sequence) bool {
	// Earlier versions loaded annotation files without the attribute.
	return !a.nonRef[s.ID] && (!a.fromAnnotation || genecopies.RankOf(s.Name) != genecopies.Alternative)
}

// Circular reports whether the sequence is circular.
func (a *Assembly) Circular(s *Sequence) bool { return a.circular[s.ID] }

// ErrNoSequence is returned for an unknown seq_region_id.
var ErrNoSequence = errors.New("no such seq_region")

// Sequence finds a sequence by its seq_region_id.
func (a *Assembly) Sequence(ctx context.Context, id int64) (*Sequence, error) {
	return a.index.withID(ctx, id)
}
