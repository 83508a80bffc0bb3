package compara

import (
	"context"
	"errors"
	"strconv"
	"strings"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/reader/taxonomy"
)

// Select returns the IDs of the genomes that are among species or below one of taxa. A species is a name, an alias or a
// genome_db_id. A taxon is an NCBI ID or a name. If both lists are empty, Select returns nil.
func (db *DB) Select(ctx context.Context, species, taxa []string) (map[int64]bool, error) {
	if len(species)+len(taxa) == 0 {
		return nil, nil
	}
	selected := map[int64]bool{}
	for _, name := range species {
		g, err := db.findGenome(name)
		if err != nil {
			return nil, err
		}
		selected[g.ID] = true
	}
	type key string
	for _, taxon := range taxa {
		ids, err := Cached(ctx, db, key(strings.Clone(taxon)), func(ctx context.Context) ([]int64, int64, error) {
			ids, err := db.genomesBelow(ctx, taxon)
			return ids, int64(len(taxon) + 8*len(ids)), err
		})
		if err != nil {
			return nil, err
		}
		for _, id := range ids {
			selected[id] = true
		}
	}
	return selected, nil
}

func (db *DB) findGenome(name string) (*Genome, error) {
	g := db.GenomeNamed(name)
	id, err := strconv.ParseInt(name, 10, 64)
	numeric := err == nil
	if numeric {
		g = db.Genome(id)
	}
	species, known := db.registry.Resolve(name)
	if g == nil && known {
		g = db.GenomeOf(species)
	}
	switch {
	case g != nil:
		return g, nil
	case numeric:
		return nil, genomedb.Refuse("Could not find a GenomeDB with dbID=%s", name)
	case known:
		return nil, genomedb.Refuse("Could not find a GenomeDB named '%s'", name)
	}
	return nil, genomedb.Refuse("Can not find internal name for species '%s'", name)
}

func (db *DB) genomesBelow(ctx context.Context, name string) (ids []int64, err error) {
	if err := db.Require("ncbi_taxa_node", "ncbi_taxa_name"); err != nil {
		return nil, err
	}
	taxon, err := (&taxonomy.Reader{DB: db.Database}).Find(ctx, name)
	if _, unknown := errors.AsType[*genomedb.Refusal](err); unknown {
		if _, err := strconv.ParseFloat(name, 64); err == nil {
			return nil, genomedb.Refuse("Could not find a NCBITaxon with dbID=%s", name)
		}
		return nil, genomedb.Refuse("Could not find a NCBITaxon named '%s'", name)
	}
	if err != nil {
		return nil, err
	}
	// The subquery makes the plan start from the few genomes, not from the taxon's many descendants.
	err = db.Each(ctx, `SELECT g.genome_db_id FROM {ncbi_taxa_node} a CROSS JOIN {genome_db} g WHERE a.taxon_id = ? AND
		(SELECT n.left_index FROM {ncbi_taxa_node} n WHERE n.taxon_id = g.taxon_id)
		BETWEEN a.left_index AND a.right_index`, []any{taxon.ID}, func(scan func(...any) error) error {
		ids = append(ids, 0)
		return scan(&ids[len(ids)-1])
	})
	return ids, err
}
