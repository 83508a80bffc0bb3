package genetree

import (
	"context"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/reader/compara"
)

// Sequences returns the sequences of t's genes. If cds is set, proteins have their coding DNA. If aligned is set, the
// sequences have gaps. A part of a tree omits the columns in which it has only gaps.
func (t Tree) Sequences(ctx context.Context, db *compara.DB, cds, aligned bool) (map[*Gene]string, error) {
	type key struct {
		root int64
		cds  bool
	}

	all, err := compara.Cached(ctx, db, key{t.root, cds}, func(ctx context.Context) (compara.Sequences, int64, error) {
		var members []*compara.Member
		for _, g := range (Tree{Root: t.whole}).Genes() {
			members = append(members, g.Member)
		}
		return db.Sequences(ctx, members, cds)
	})
	if err != nil {
		return nil, err
	}

	genes, letters := t.Genes(), 0
	rows := make(map[*Gene]string, len(genes))
	for _, g := range genes {
		line := ""
		if aligned {
			line = g.Cigar
			if line == "" {
				return nil, genomedb.Refuse("This tree has no alignment of %s. Try aligned=0", g.Member.StableID)
			}
		}

		if rows[g], err = all.Of(g.Member, line); err != nil {
			return nil, err
		}
		letters += len(rows[g])
		if letters > compara.MaxLetters {
			return nil, genomedb.Refuse("The sequences exceed %d letters. Add prune_species, or use cigar_line=1 "+
				"instead of aligned=1", compara.MaxLetters)
		}
	}

	if aligned && t.Root != t.whole {
		dropGapColumns(rows)
	}
	return rows, nil
}

func dropGapColumns(rows map[*Gene]string) {
	var used []bool
	for _, row := range rows {
		used = append(used, make([]bool, max(len(row)-len(used), 0))...)
		for i := range len(row) {
			used[i] = used[i] || row[i] != '-'
		}
	}
	var kept []byte
	for g, row := range rows {
		kept = kept[:0]
		for i := range len(row) {
			if used[i] {
				kept = append(kept, row[i])
			}
		}
		rows[g] = string(kept)
	}
}
