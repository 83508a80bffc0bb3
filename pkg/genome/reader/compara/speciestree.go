package compara

import (
	"cmp"
	"context"

	"mirrornet/pkg/genome/bio/phylo"
)

// Clade is a node of a species tree.
type Clade struct {
	ID     int64
	Name   string  // node_name
	Genome *Genome // nil for an ancestor
	phylo.Taxonomy
	Taxon Taxon
}

// SpeciesTree is a sorted tree whose leaves are genomes.
type SpeciesTree struct {
	Root   *phylo.Node[*Clade] // nil if the database lacks the tree
	Clades map[int64]*Clade    // by ID
}

// SpeciesTreeOf returns the tree of a method_link_species_set with a label such as "default".
func (db *DB) SpeciesTreeOf(ctx context.Context, set int64, label string) (SpeciesTree, error) {
	type key struct {
		set   int64
		label string
	}
	if !db.HasTable("species_tree_root") || !db.HasTable("species_tree_node") {
		return SpeciesTree{}, nil
	}
	root, err := Cached(ctx, db, key{set, label}, func(ctx context.Context) (root, size int64, err error) {
		err = db.Each(ctx, "SELECT root_id FROM {species_tree_root} WHERE method_link_species_set_id = ? AND label = ?",
			[]any{set, label}, func(scan func(...any) error) error { return scan(&root) })
		return root, 0, err
	})
	if err != nil {
		return SpeciesTree{}, err
	}
	return db.SpeciesTree(ctx, root)
}

// SpeciesTree returns the tree with a root_id.
func (db *DB) SpeciesTree(ctx context.Context, root int64) (SpeciesTree, error) {
	type key int64
	return Cached(ctx, db, key(root), func(ctx context.Context) (SpeciesTree, int64, error) {
		t, err := db.readSpeciesTree(ctx, root)
		return t, 384 * int64(len(t.Clades)), err
	})
}

func (db *DB) readSpeciesTree(ctx context.Context, root int64) (SpeciesTree, error) {
	var rows []phylo.Row[*Clade]
	perTaxon := map[int64]int{}
	err := db.Each(ctx, `SELECT node_id, COALESCE(parent_id, 0), COALESCE(distance_to_parent, 0), COALESCE(taxon_id, 0),
		COALESCE(genome_db_id, 0), COALESCE(node_name, '') FROM {species_tree_node} WHERE root_id = ?
		ORDER BY left_index, node_id`, []any{root}, func(scan func(...any) error) error {
		r := phylo.Row[*Clade]{Data: new(Clade)}
		var genome int64
		err := scan(&r.ID, &r.Parent, &r.Length, &r.Data.TaxonID, &genome, &r.Data.Name)
		r.Data.ID, r.Data.Genome = r.ID, db.Genome(genome)
		perTaxon[r.Data.TaxonID]++
		rows = append(rows, r)
		return err
	})
	if err != nil {
		return SpeciesTree{}, err
	}

	taxa, err := db.readTaxa(ctx, perTaxon)
	t := SpeciesTree{Root: phylo.Build(rows, root), Clades: map[int64]*Clade{}}
	for _, r := range rows {
		c := r.Data
		c.Taxon, t.Clades[c.ID] = taxa[c.TaxonID], c
		c.ScientificName, c.CommonName = cmp.Or(c.Taxon.Name, c.Name), c.Taxon.CommonName
		if c.Genome != nil {
			c.ScientificName, c.CommonName = c.Genome.ScientificName, c.Genome.CommonName
		}
	}

	if t.Root != nil {
		t.Root.Sort()
	}
	return t, err
}

// CladeRef identifies a node of a species tree. The zero value refers to no node.
type CladeRef struct{ Root, ID int64 }

// Clade returns the node that ref identifies, or nil.
func (db *DB) Clade(ctx context.Context, ref CladeRef) (*Clade, error) {
	if ref.Root == 0 {
		return nil, nil
	}
	t, err := db.SpeciesTree(ctx, ref.Root)
	return t.Clades[ref.ID], err
}
