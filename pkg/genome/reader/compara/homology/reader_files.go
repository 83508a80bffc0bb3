package homology

import (
	"cmp"
	"context"
	"database/sql"
	"slices"
	"strings"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/genomedb/schema/homologyschema"
	"mirrornet/pkg/util/lists"
)

// fileReader is a [Reader] of the rows of homology files.
type fileReader struct {
	pairs     pairs
	otherCore *genomedb.Database // nil unless the other genes' names and places are wanted
}

// pairs holds all rows of two species, sorted by query gene. A pair of paralogues is there once for each gene.
type pairs []pair

type pair struct {
	gene     string // of the query species; it is a part of line
	line     string
	reversed bool  // gene is the row's second one
	rank     uint8 // 0 if the row is of the default set of species, else 1
}

// pairSize is the size of a pair without its line.
const pairSize = 40

func openFiles(ctx context.Context, r *genomedb.Registry, s *genomedb.Species, other string,
	want Details) (Reader, error) {
	f, err := loadedFiles(ctx, r)
	if err != nil {
		return nil, err
	}

	own, other := f.nameOf(r, s.Name), f.nameOf(r, other)
	if err := f.check(r, s, own, other, want); err != nil {
		return nil, err
	}

	reader := new(fileReader)
	reader.pairs, err = f.pairsOf(ctx, s, own, other)
	if err != nil || want&WithGene == 0 {
		return reader, err
	}

	otherSpecies, isLoaded := r.Resolve(other)
	if !isLoaded {
		return nil, genomedb.RefuseFor(f.adviseGenes(r, own, other),
			"The names and places of the genes of %s need that species, which is not loaded.", other)
	}

	reader.otherCore = otherSpecies.Core()
	_, err = f.pairsOf(ctx, otherSpecies, other, own)
	return reader, err
}

// pairsOf returns the rows of two species, of which the first is s. It fails if s has none of their genes, which would
// leave each column empty.
func (f *files) pairsOf(ctx context.Context, s *genomedb.Species, own, other string) (pairs, error) {
	type pairsKey struct{ own, other string }
	all, err := genomedb.Cached(ctx, f.db, pairsKey{own, other}, func(ctx context.Context) (pairs, int64, error) {
		return f.readPairs(ctx, own, other)
	})
	if err != nil || len(all) == 0 {
		return all, err
	}

	type fitKey struct{ own, other, core string }
	key := fitKey{own, other, s.Core().Fingerprint()}

	fits, err := genomedb.Cached(ctx, f.db, key, func(ctx context.Context) (bool, int64, error) {
		fits, err := all.hasGeneOf(ctx, s.Core())
		return fits, int64(len(own) + len(other) + len(key.core)), err
	})
	if err == nil && !fits {
		err = genomedb.Refuse("The homology files know the genes of %s by IDs like %s, and the loaded genome has none of "+
			"them. It needs Ensembl's annotation of the files' release", own, all[0].gene)
	}
	return all, err
}

func (f *files) readPairs(ctx context.Context, own, other string) (all pairs, size int64, err error) {
	const query = `SELECT collection, data FROM {homology_block} WHERE species = ? AND other_species = ?`
	sets := map[string]bool{}

	for _, holder := range slices.Compact([]string{own, other}) {
		partner := other
		if holder != own {
			partner = own
		}

		err := f.db.Each(ctx, query, []any{holder, partner}, func(scan func(...any) error) error {
			var collection string
			var block []byte
			if err := scan(&collection, &block); err != nil {
				return err
			}

			sets[setOf(collection)] = true
			rank := uint8(1)
			if setOf(collection) == homologyschema.DefaultSet {
				rank = 0
			}

			text, err := homologyschema.Unpack(block)
			size += int64(len(text))

			for line := range strings.Lines(text) {
				row := homologyschema.ParseLine(line)
				if !isWanted(row[homologyschema.Type], own == other) {
					continue
				}

				if holder == own {
					all = append(all, pair{row[homologyschema.Gene], line, false, rank})
				}
				if partner == own {
					all = append(all, pair{row[homologyschema.OtherGene], line, true, rank})
				}
			}
			return err
		})
		if err != nil {
			return nil, 0, err
		}
	}

	slices.SortFunc(all, func(a, b pair) int { return strings.Compare(a.gene, b.gene) })
	if len(sets) > 1 {
		all = all.distinct()
	}
	return all, size + int64(pairSize*cap(all)), nil
}

// distinct keeps one row of two genes that several sets of species compare, that of the default set if it has one.
func (all pairs) distinct() pairs {
	compareGenes := func(a, b pair) int {
		if a.gene != b.gene {
			return strings.Compare(a.gene, b.gene)
		}
		return strings.Compare(a.otherGene(), b.otherGene())
	}

	slices.SortFunc(all, func(a, b pair) int {
		return cmp.Or(compareGenes(a, b), cmp.Compare(a.rank, b.rank), strings.Compare(a.line, b.line))
	})
	return slices.CompactFunc(all, func(a, b pair) bool { return compareGenes(a, b) == 0 })
}

func (p pair) otherGene() string {
	row := homologyschema.ParseLine(p.line)
	if p.reversed {
		return row[homologyschema.Gene]
	}
	return row[homologyschema.OtherGene]
}

// isWanted leaves out homoeologues, alleles, and paralogues between species.
func isWanted(homologyType string, sameSpecies bool) bool {
	if sameSpecies {
		return strings.Contains(homologyType, "paralog") || homologyType == "gene_split"
	}
	return strings.Contains(homologyType, "ortholog")
}

// hasGeneOf reports whether a core database has any of the query genes.
func (all pairs) hasGeneOf(ctx context.Context, core *genomedb.Database) (bool, error) {
	const batch = 256

	for some := range slices.Chunk(all, batch) {
		var ids []string
		for _, p := range some {
			ids = append(ids, p.gene)
		}

		genes, err := readGenes(ctx, core, slices.Compact(ids))
		if err != nil || len(genes) > 0 {
			return len(genes) > 0, err
		}
	}
	return false, nil
}

func (f *fileReader) Of(ctx context.Context, genes []string) (map[string][]Homologue, error) {
	found := map[string][]Homologue{}
	var others []string

	for _, gene := range genes {
		first, _ := slices.BinarySearchFunc(f.pairs, gene, func(p pair, gene string) int {
			return strings.Compare(p.gene, gene)
		})

		for _, p := range f.pairs[first:] {
			if p.gene != gene {
				break
			}

			h := p.homologue()
			found[gene], others = append(found[gene], h), append(others, h.Gene)
		}
	}

	sortByGene(found)
	if f.otherCore == nil {
		return found, nil
	}

	described, err := readGenes(ctx, f.otherCore, lists.SortedSet(others))

	for _, list := range found {
		for i := range list {
			h, g := &list[i], described[list[i].Gene]
			h.Name = g.name.String
			h.Sequence = g.sequence
			h.Start, h.End = g.start, g.end
		}
	}
	return found, err
}

func (p pair) homologue() Homologue {
	row := homologyschema.ParseLine(p.line)

	h := Homologue{
		Type:           row[homologyschema.Type],
		Gene:           row[homologyschema.OtherGene],
		Protein:        row[homologyschema.OtherProtein],
		Identity:       row[homologyschema.OtherIdentity],
		QueryProtein:   row[homologyschema.Protein],
		QueryIdentity:  row[homologyschema.Identity],
		GeneOrder:      row[homologyschema.GeneOrder],
		GenomeCoverage: row[homologyschema.Coverage],
		HighConfidence: row[homologyschema.Confidence],
	}
	if p.reversed {
		h.Gene = row[homologyschema.Gene]
		h.Protein, h.QueryProtein = h.QueryProtein, h.Protein
		h.Identity, h.QueryIdentity = h.QueryIdentity, h.Identity
	}
	return h
}

// gene is the name and place of a gene.
type gene struct {
	name                 sql.NullString
	sequence, start, end string
}

// readGenes returns the genes that a core database has of some stable IDs.
func readGenes(ctx context.Context, core *genomedb.Database, ids []string) (map[string]gene, error) {
	genes := make(map[string]gene, len(ids))

	return genes, genomedb.EachOf(ctx, core, `SELECT g.stable_id, x.display_label, s.name, g.seq_region_start,
		g.seq_region_end FROM {gene} g JOIN {seq_region} s ON s.seq_region_id = g.seq_region_id
		LEFT JOIN {xref} x ON x.xref_id = g.display_xref_id WHERE g.stable_id IN (%s) AND g.is_current = 1`, nil, ids,
		func(scan func(...any) error) error {
			var id string
			var g gene
			err := scan(&id, &g.name, &g.sequence, &g.start, &g.end)

			genes[id] = g
			return err
		})
}
