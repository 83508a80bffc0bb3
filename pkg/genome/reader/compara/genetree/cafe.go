package genetree

import (
	"cmp"
	"context"
	"database/sql"
	"fmt"

	"mirrornet/pkg/genome/bio/phylo"
	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/reader/compara"
)

// SignificanceLevel is the p-value below which a change of family size is significant.
const SignificanceLevel = 0.01

// Family is the result of CAFE for a gene tree: the number of its genes in each species and ancestor.
type Family struct {
	Root   *phylo.Node[*Size] // sorted
	PValue float64            // of the whole family
	Lambda float64            // rate of gain and loss per gene and million years
}

// Size is the size of a family at a node of the species tree.
type Size struct {
	*compara.Clade
	Genes  int
	PValue *float64
	// Change is 1 for an expansion, -1 for a contraction, and otherwise 0. A significant node of its parent's size has
	// its parent's change.
	Change int
}

// Significant reports whether the p-value is below [SignificanceLevel].
func (s *Size) Significant() bool { return s.PValue != nil && *s.PValue < SignificanceLevel }

// Family returns the tree's gains and losses. An alternative tree has those of its final tree.
func (e *Entry) Family(ctx context.Context, db *compara.DB) (*Family, error) {
	type key int64
	root := cmp.Or(e.main, e.root)
	f, err := compara.Cached(ctx, db, key(root), func(ctx context.Context) (*Family, int64, error) {
		return readFamily(ctx, db, root)
	})
	if err == nil && f == nil {
		err = genomedb.Refuse("The gene tree %s has no CAFE tree. /genetree returns the gene tree itself",
			cmp.Or(e.StableID, e.clusterset))
	}
	return f, err
}

func readFamily(ctx context.Context, db *compara.DB, root int64) (*Family, int64, error) {
	if err := db.Require("CAFE_gene_family", "CAFE_species_gene", "species_tree_node"); err != nil {
		return nil, 0, err
	}

	var rows []phylo.Row[*Size]
	var speciesTree int64
	var pValue sql.NullFloat64
	var lambdas sql.NullString
	err := db.Each(ctx, `SELECT f.pvalue_avg, f.lambdas, n.root_id, n.node_id, COALESCE(n.parent_id, 0),
		COALESCE(n.distance_to_parent, 0), g.n_members, g.pvalue FROM {CAFE_gene_family} f
		JOIN {CAFE_species_gene} g ON g.cafe_gene_family_id = f.cafe_gene_family_id
		JOIN {species_tree_node} n ON n.node_id = g.node_id WHERE f.gene_tree_root_id = ?
		ORDER BY n.left_index, n.node_id`, []any{root}, func(scan func(...any) error) error {
		r := phylo.Row[*Size]{Data: new(Size)}
		err := scan(&pValue, &lambdas, &speciesTree, &r.ID, &r.Parent, &r.Length, &r.Data.Genes, &r.Data.PValue)
		rows = append(rows, r)
		return err
	})
	if err != nil || len(rows) == 0 {
		return nil, 0, err
	}

	species, err := db.SpeciesTree(ctx, speciesTree)
	if err != nil {
		return nil, 0, err
	}
	for _, r := range rows {
		r.Data.Clade = species.Clades[r.ID]
		if r.Data.Clade == nil {
			return nil, 0, fmt.Errorf("%s: CAFE node %d is not in the species tree %d", db.Name, r.ID, speciesTree)
		}
	}

	f := &Family{Root: phylo.Build(rows, rows[0].ID), PValue: pValue.Float64}
	_, _ = fmt.Sscan(lambdas.String, &f.Lambda) // the first of the rates, if there is one
	f.Root.Sort()

	for parent := range f.Root.All() {
		for _, child := range parent.Children {
			s := child.Data
			s.Change = cmp.Compare(s.Genes, parent.Data.Genes)
			if s.Change == 0 && s.Significant() {
				s.Change = parent.Data.Change
			}
		}
	}

	return f, 128 * int64(len(rows)), nil
}
