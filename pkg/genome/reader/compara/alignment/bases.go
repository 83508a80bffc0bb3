package alignment

import (
	"context"
	"slices"
	"strings"

	"mirrornet/pkg/genome/bio/cigar"
	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/reader/assembly"
	"mirrornet/pkg/genome/reader/compara"
	"mirrornet/pkg/protocol/advice"
)

// refuseWithout returns the error for a genome whose bases are not loaded. They are on the site of the alignment.
func (q *Query) refuseWithout(species, alternative string) error {
	return genomedb.RefuseFor(q.Registry.Advice(q.DB.Owner).NoDumps(species, "core"),
		"This server has no core database of species '%s'.%s", species, alternative)
}

// coreOf returns the database with a genome's bases.
func (q *Query) coreOf(g *compara.Genome) (*genomedb.Database, error) {
	if g.Name == ancestral {
		if core, ok := q.Registry.Ancestors(q.DB.Database); ok {
			return core, nil
		}
		return nil, q.refuseWithout(ancestral, "")
	}
	species, ok := q.Registry.Resolve(g.Name)
	if !ok {
		return nil, q.refuseWithout(g.Name, " To leave this species out, list the others in display_species_set.")
	}
	if g.Assembly != "" && species.Assembly != "" && !strings.EqualFold(g.Assembly, species.Assembly) {
		lack := advice.No("assembly", g.Name, "Its operator must load the core and compara databases of one release")
		return nil, genomedb.RefuseFor(lack, "The alignment uses assembly %s of species '%s', but this server has %s.",
			g.Assembly, g.Name, species.Assembly)
	}
	core, _ := species.Database("core")
	return core, nil
}

// checkDatabases reports a missing core database or table at the first block, while the response can still be an error.
func (q *Query) checkDatabases(first *Block) error {
	for _, id := range q.Set.genomes {
		g := q.DB.Genome(id)
		if g == nil || !q.shows(g) {
			continue
		}

		core, err := q.coreOf(g)
		if err == nil && q.Mask != "" && g.Name != ancestral {
			err = core.CheckLoaded("repeat_feature")
		}
		if err != nil {
			return err
		}
	}
	if ancestor := first.Root.Data.Fragments; len(ancestor) > 0 {
		_, err := q.coreOf(ancestor[0].Genome)
		return err
	}
	return nil
}

func (q *Query) assemblyOf(ctx context.Context, g *compara.Genome) (*assembly.Assembly, error) {
	core, err := q.coreOf(g)
	if err != nil {
		return nil, err
	}
	return assembly.Of(ctx, core)
}

// Locate returns a fragment's assembly and its slice there.
func (q *Query) Locate(ctx context.Context, f Fragment) (a *assembly.Assembly, s assembly.Slice, err error) {
	if a, err = q.assemblyOf(ctx, f.Genome); err != nil {
		return nil, s, err
	}
	on, err := a.Find(ctx, f.Sequence, a.SystemNamed(f.system, ""))
	if err == nil && on == nil {
		err = genomedb.Refuse("The alignment uses sequence %s, which the core database of species '%s' lacks",
			f.Sequence, f.Genome.Name)
	}
	return a, assembly.Slice{On: on, Start: f.Start, End: f.End, Strand: f.Strand}, err
}

// Sequence joins some fragments of one row. If aligned is set, the result has one character for each column.
func (q *Query) Sequence(ctx context.Context, fragments []Fragment, aligned bool) (string, error) {
	var row []byte
	for _, f := range slices.SortedStableFunc(slices.Values(fragments), func(a, b Fragment) int {
		return a.padding - b.padding
	}) {
		bases, err := q.bases(ctx, f)
		if err != nil {
			return "", err
		}
		if !aligned {
			row = append(row, bases...)
			continue
		}

		line, err := q.parse(&f)
		if err != nil {
			return "", err
		}
		if row == nil {
			row = []byte(line.Expand(string(bases), 1))
			continue
		}

		// Skipping the padding keeps the work linear for a row of many fragments.
		column := 0
		for i, op := range line {
			if op.Kind != cigar.Padding {
				copy(row[min(column, len(row)):], line[i:i+1].Expand(string(bases[:op.Residues()]), 1))
			}
			column, bases = column+op.Columns(), bases[op.Residues():]
		}
	}

	return string(row), nil
}

func (q *Query) bases(ctx context.Context, f Fragment) ([]byte, error) {
	a, s, err := q.Locate(ctx, f)
	if err != nil || f.End < f.Start {
		return nil, err
	}
	bases, err := a.Bases(ctx, s)
	if err != nil || q.Mask == "" || f.Ancestral() {
		return bases, err
	}
	repeats, err := a.Overlapping(ctx, s, "repeat_feature")
	for _, r := range repeats {
		for i := max(r.Start, 1) - 1; i < min(r.End, int64(len(bases))); i++ {
			if q.Mask == "hard" {
				bases[i] = 'N'
			} else {
				bases[i] |= 'a' - 'A'
			}
		}
	}
	return bases, err
}
