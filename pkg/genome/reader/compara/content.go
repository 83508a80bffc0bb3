package compara

import (
	"context"
	"strings"

	"mirrornet/pkg/genome/genomedb"
)

// Content is a kind of result that a compara database may hold. Operators often leave out the largest tables.
type Content struct {
	name   string
	tables []string // must all have rows
}

// The kinds of content.
var (
	Homologies = &Content{"homologies", []string{"homology", "homology_member", "gene_member", "seq_member"}}
	GeneTrees  = &Content{"gene trees", []string{"gene_tree_root", "gene_tree_node", "gene_member", "seq_member"}}
	CAFETrees  = &Content{"CAFE trees", []string{"CAFE_gene_family", "CAFE_species_gene", "gene_tree_root"}}
	Alignments = &Content{"genome alignments", []string{"genomic_align", "genomic_align_block", "dnafrag"}}
)

// Check returns a [genomedb.Refusal] if no compara database of r has this content. An empty result would wrongly
// state that a gene has no homologues.
func (c *Content) Check(ctx context.Context, r *genomedb.Registry) error {
	first, ok := r.Database("compara")
	if !ok {
		return r.RefuseWithout("compara")
	}
	found, err := Cached(ctx, &DB{Database: first}, c, func(ctx context.Context) (found bool, _ int64, err error) {
		for _, d := range r.Databases() {
			if d.Kind == "compara" && !found && err == nil {
				found, err = c.isIn(ctx, d)
			}
		}
		return found, 0, err
	})
	if err != nil || found {
		return err
	}
	return genomedb.RefuseFor(r.Advice(first.Owner).NoDumps(first.Owner, "compara"),
		"This server has no %s. They need the compara tables %s.", c.name, strings.Join(c.tables, ", "))
}

// Has reports whether this database has some content.
func (db *DB) Has(ctx context.Context, c *Content) (bool, error) {
	type key struct{ *Content }

	return Cached(ctx, db, key{c}, func(ctx context.Context) (bool, int64, error) {
		found, err := c.isIn(ctx, db.Database)
		return found, 0, err
	})
}

func (c *Content) isIn(ctx context.Context, d *genomedb.Database) (bool, error) {
	for _, table := range c.tables {
		if !d.HasTable(table) {
			return false, nil
		}
		var filled bool
		if err := d.QueryRow(ctx, "SELECT EXISTS (SELECT 1 FROM {"+table+"})").Scan(&filled); err != nil || !filled {
			return false, err
		}
	}
	return true, nil
}
