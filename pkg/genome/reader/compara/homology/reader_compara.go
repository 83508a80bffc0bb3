package homology

import (
	"cmp"
	"context"
	"slices"
	"strconv"
	"strings"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/reader/compara"
)

// comparaReader is a [Reader] of one analysis in a compara database.
type comparaReader struct {
	db               *compara.DB
	genome, analysis int64
}

// openCompara returns nil if no compara database has compared the two species. That of the species' division is first.
func openCompara(ctx context.Context, r *genomedb.Registry, s *genomedb.Species, other string) (Reader, error) {
	var candidates []*genomedb.Database

	usual, err := compara.Choose(ctx, r, s.Name, "")
	switch {
	case err == nil:
		candidates = append(candidates, usual.Database)
	case !isRefusal(err):
		return nil, err
	}

	for _, d := range r.Databases() {
		if d.Kind == "compara" && !slices.Contains(candidates, d) {
			candidates = append(candidates, d)
		}
	}

	for _, d := range candidates {
		reader, err := openAnalysis(ctx, r, d, s, other)
		if reader != nil || (err != nil && !isRefusal(err)) {
			return reader, err
		}
	}
	return nil, nil
}

// openAnalysis returns nil if d lacks the homologies of the two species.
func openAnalysis(ctx context.Context, r *genomedb.Registry, d *genomedb.Database, s *genomedb.Species,
	other string) (Reader, error) {
	db, err := compara.Open(ctx, r, d)
	if err != nil {
		return nil, err
	}
	if err := db.Require("species_set", "method_link", "method_link_species_set"); err != nil {
		return nil, err
	}

	hasHomologies, err := db.Has(ctx, compara.Homologies)
	if err != nil || !hasHomologies {
		return nil, err
	}

	// Stable IDs outlast an assembly, so a genome of another assembly serves too.
	genome := func(name string) *compara.Genome {
		loaded, isLoaded := r.Resolve(name)
		if !isLoaded {
			return db.GenomeNamed(name)
		}
		return cmp.Or(db.GenomeOf(loaded), db.GenomeNamed(loaded.Name))
	}

	own, target := genome(s.Name), genome(other)
	if own == nil || target == nil {
		return nil, nil
	}

	// The analysis is that whose set has these genomes and no other.
	method, size := Orthologues, 2
	if own == target {
		method, size = Paralogues, 1
	}

	type key struct{ own, target int64 }
	analysis, err := compara.Cached(ctx, db, key{own.ID, target.ID}, func(ctx context.Context) (id, _ int64, err error) {
		err = db.Each(ctx, `SELECT m.method_link_species_set_id FROM {species_set} a
			JOIN {species_set} b ON b.species_set_id = a.species_set_id
			JOIN {method_link_species_set} m ON m.species_set_id = a.species_set_id
			JOIN {method_link} l ON l.method_link_id = m.method_link_id
			WHERE a.genome_db_id = ? AND b.genome_db_id = ? AND l.type = ?
			AND (SELECT COUNT(*) FROM {species_set} c WHERE c.species_set_id = a.species_set_id) = ?`,
			[]any{own.ID, target.ID, method, size}, func(scan func(...any) error) error { return scan(&id) })
		return id, 0, err
	})
	if err != nil || analysis == 0 {
		return nil, err
	}
	return &comparaReader{db, own.ID, analysis}, nil
}

func (c *comparaReader) Of(ctx context.Context, genes []string) (map[string][]Homologue, error) {
	var members []int64
	err := genomedb.EachOf(ctx, c.db.Database, `SELECT canonical_member_id FROM {gene_member}
		WHERE genome_db_id = ? AND canonical_member_id IS NOT NULL AND stable_id IN (%s)`, []any{c.genome}, genes,
		func(scan func(...any) error) error {
			members = append(members, 0)
			return scan(&members[len(members)-1])
		})
	if err != nil {
		return nil, err
	}

	list, _, err := read(ctx, c.db, members, c.analysis)
	if err != nil {
		return nil, err
	}

	found := map[string][]Homologue{}
	for _, h := range list {
		found[h.Source.GeneID] = append(found[h.Source.GeneID], homologueOf(h))
	}

	sortByGene(found)
	return found, nil
}

func homologueOf(h *Homology) Homologue {
	text := func(number *float64, format byte, precision int) string {
		if number == nil {
			return ""
		}
		return strconv.FormatFloat(*number, format, precision, 64)
	}

	found := Homologue{
		Type:           h.Type,
		Gene:           h.Target.GeneID,
		Protein:        h.Target.StableID,
		QueryProtein:   h.Source.StableID,
		Identity:       text(&h.Target.Identity, 'g', 6),
		QueryIdentity:  text(&h.Source.Identity, 'g', 6),
		GeneOrder:      text(h.GeneOrder, 'g', 6),
		GenomeCoverage: text(h.GenomeCoverage, 'f', 2),
		HighConfidence: text(h.HighConfidence, 'f', 0),
		Name:           h.Target.GeneLabel,
	}
	if h.Ancestor != nil {
		found.Ancestor = h.Ancestor.Name
	}

	if sequence, interval, ok := strings.CutLast(h.Target.Location, ":"); ok && sequence != "" {
		found.Sequence = sequence
		found.Start, found.End, _ = strings.Cut(interval, "-")
	}
	return found
}
