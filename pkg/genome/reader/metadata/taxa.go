package metadata

import (
	"context"
	"errors"
	"strconv"
	"strings"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/reader/taxonomy"
)

// InTaxon finds the genomes at or below a taxon, given by name or NCBI ID. It uses the taxonomy of the compara
// database. If that lacks the taxon, it uses the genomes' own names and the lineages in their core databases.
func (r *Reader) InTaxon(ctx context.Context, name string) ([]*Genome, error) {
	found, err := r.inTaxonomy(ctx, name)
	if _, unknown := errors.AsType[*genomedb.Refusal](err); !unknown {
		return found, err
	}
	name = strings.ReplaceAll(name, "_", " ")
	found = r.filter(func(g *Genome) bool {
		if s, ok := r.registry.Resolve(g.Name); ok {
			if core, _ := s.Database("core"); among(name, core.Meta("species.classification")...) ||
				among(name, s.CommonName) {
				return true
			}
		}
		words := g.ScientificName + " " // starts with the genus and the species
		return strings.EqualFold(words[:min(len(name)+1, len(words))], name+" ") ||
			among(name, strconv.FormatInt(g.TaxonomyID, 10), strconv.FormatInt(g.SpeciesTaxonomyID, 10))
	})
	if found == nil {
		return nil, err
	}
	return found, nil
}

func (r *Reader) inTaxonomy(ctx context.Context, name string) ([]*Genome, error) {
	taxa, err := taxonomy.Open(r.registry)
	if err != nil {
		return nil, err
	}
	root, err := taxa.Find(ctx, name)
	if err != nil {
		return nil, err
	}
	children, err := cached(ctx, r.registry, "taxa", func(ctx context.Context) (map[int64][]int64, int, error) {
		return r.readLineages(ctx, taxa.DB)
	})
	below := map[int64]bool{}
	for queue := []int64{root.ID}; len(queue) > 0; queue = queue[1:] {
		if id := queue[0]; !below[id] {
			below[id], queue = true, append(queue, children[id]...)
		}
	}
	return r.filter(func(g *Genome) bool { return below[g.TaxonomyID] || below[g.SpeciesTaxonomyID] }), err
}

// readLineages reads the ancestors of all genomes, one level at a time. It returns their children and a size in bytes.
func (r *Reader) readLineages(ctx context.Context, db *genomedb.Database) (map[int64][]int64, int, error) {
	children, seen := map[int64][]int64{}, map[int64]bool{}
	var next []int64
	visit := func(id int64) {
		if !seen[id] {
			seen[id], next = true, append(next, id)
		}
	}
	for _, g := range r.genomes {
		visit(g.TaxonomyID)
		visit(g.SpeciesTaxonomyID)
	}
	for len(next) > 0 {
		level := next
		next = nil
		err := genomedb.EachOf(ctx, db, `SELECT taxon_id, parent_id FROM {ncbi_taxa_node} WHERE taxon_id IN (%s)`, nil,
			level, func(scan func(...any) error) error {
				var id, parent int64
				err := scan(&id, &parent)
				children[parent] = append(children[parent], id)
				visit(parent)
				return err
			})
		if err != nil {
			return nil, 0, err
		}
	}
	return children, 48 * len(seen), nil
}
