package genestore

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"strings"

	"mirrornet/pkg/genome/bio/effect"
	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/reader/annotation"
	"mirrornet/pkg/genome/reader/assembly"
)

// geneRow is a row of the gene table, mapped onto a sequence.
type geneRow struct {
	annotation.Gene
	key       int64
	canonical int64 // primary key of the canonical transcript
	place     *assembly.Place
}

// indexBits is the log2 of the length that QueryIndex covers. The human genome has about 30 genes per megabase.
const indexBits = 20

// IndexInterval returns the interval that the QueryIndex of a position covers.
func IndexInterval(on *assembly.Sequence, position int64) assembly.Slice {
	before := (position - 1) >> indexBits << indexBits
	return assembly.Slice{On: on, Start: before + 1, End: min(before+1<<indexBits, on.Length), Strand: 1}
}

// QueryIndex returns the index of the [IndexInterval] around a position, from the gene table.
func (r *Reader) QueryIndex(ctx context.Context, on *assembly.Sequence, position int64) (*Index, error) {
	at := IndexInterval(on, position)

	indexes, err := r.queryIndexes(ctx, []assembly.Slice{at})
	if err != nil {
		return nil, err
	}
	return indexes[0], nil
}

// search is a place in which the genes of an index lie.
type search struct {
	place *assembly.Place
	found map[int64]*geneRow // by primary key; the searches of an index share it
}

// queryIndexes returns an index for each slice. The slices lie on different sequences, and each is a whole sequence or
// an [IndexInterval].
func (r *Reader) queryIndexes(ctx context.Context, all []assembly.Slice) ([]*Index, error) {
	found := make([]map[int64]*geneRow, len(all))
	wholeSequences := map[int64]search{}

	for i, at := range all {
		found[i] = map[int64]*geneRow{}
		places, err := r.placesOf(ctx, at)
		if err != nil {
			return nil, err
		}

		// The scaffolds of a draft genome share a query.
		if len(all) > 1 && len(places) == 1 && places[0].Covers(at.On) {
			wholeSequences[at.On.ID] = search{places[0], found[i]}
			continue
		}

		for _, p := range places {
			if err := r.findInPlace(ctx, search{p, found[i]}); err != nil {
				return nil, err
			}
		}
	}
	if err := r.findOnSequences(ctx, wholeSequences); err != nil {
		return nil, err
	}

	indexes := make([]*Index, len(all))
	for i, at := range all {
		indexes[i] = indexOf(at, found[i])
	}
	return indexes, nil
}

// placesOf returns the places that may have the genes of a slice. It goes through the slice by [IndexInterval], so that
// the index of a whole sequence has the same genes as those of its intervals.
func (r *Reader) placesOf(ctx context.Context, at assembly.Slice) (all []*assembly.Place, _ error) {
	ignored := r.RefSeq && strings.HasPrefix(at.On.Name, "LRG_")
	if ignored || !r.DB.HasTable("gene") {
		return nil, nil
	}

	for position := at.Start; position <= at.End; position += 1 << indexBits {
		places, err := r.Assembly.Places(ctx, IndexInterval(at.On, position), r.DB, "gene")
		if err != nil {
			return nil, err
		}
		all = append(all, places...)
	}
	return all, nil
}

const selectGenes = `SELECT x.gene_id, x.seq_region_id, x.seq_region_start, x.seq_region_end, x.seq_region_strand,
	COALESCE(x.stable_id, ''), x.version,
	COALESCE(x.canonical_transcript_id, 0), COALESCE(d.display_label, ''),
	COALESCE(d.dbprimary_acc, ''), COALESCE(e.db_name, '')
	FROM {gene} x LEFT JOIN {xref} d ON d.xref_id = x.display_xref_id
	LEFT JOIN {external_db} e ON e.external_db_id = d.external_db_id
	WHERE x.is_current = 1 AND`

func (r *Reader) findInPlace(ctx context.Context, s search) error {
	sequence, _, _, _, _ := s.place.Range()
	if r.knownToLackGenes(ctx, sequence) {
		return nil
	}

	return r.DB.Each(ctx, selectGenes+s.place.Where(), s.place.Args(), func(scan func(...any) error) error {
		return scanGene(scan, func(int64) search { return s })
	})
}

// findOnSequences runs searches whose places cover their sequences. They are keyed by seq_region_id.
func (r *Reader) findOnSequences(ctx context.Context, searches map[int64]search) error {
	const onSequences = ` x.seq_region_end >= 1 AND x.seq_region_id IN (%s)
		AND x.seq_region_start <= (SELECT s.length FROM {seq_region} s WHERE s.seq_region_id = x.seq_region_id)`

	return genomedb.EachOf(ctx, r.DB, selectGenes+onSequences, nil, slices.Sorted(maps.Keys(searches)),
		func(scan func(...any) error) error {
			return scanGene(scan, func(sequence int64) search { return searches[sequence] })
		})
}

// scanGene adds a row of selectGenes to the search of its sequence, unless the gene does not map onto that one's slice.
func scanGene(scan func(...any) error, searchOn func(sequence int64) search) error {
	g := &geneRow{}
	var sequence, start, end int64
	var strand int
	var version *int64
	var accession string

	err := scan(&g.key, &sequence, &start, &end, &strand, &g.GeneID, &version, &g.canonical, &g.Symbol, &accession,
		&g.SymbolSource)
	if err != nil {
		return err
	}

	s := searchOn(sequence)
	at, mapped := s.place.Carry(start, end, strand)
	if !mapped || s.found[g.key] != nil {
		return nil
	}

	g.place = s.place
	g.GeneRange = effect.Range{Start: int(at.Start), End: int(at.End)}
	g.GeneVersion = versionOf(g.GeneID, version)
	if g.SymbolSource == "HGNC" {
		g.HGNC = accession
	}

	s.found[g.key] = g
	return nil
}

// indexOf sorts the genes of an interval. It lists a gene twice if it crosses the origin of a circular sequence.
func indexOf(at assembly.Slice, genes map[int64]*geneRow) *Index {
	type side struct {
		effect.Range
		gene *geneRow
	}

	var sides []side
	for _, g := range genes {
		whole := assembly.Slice{On: at.On, Start: int64(g.GeneRange.Start), End: int64(g.GeneRange.End), Strand: 1}
		if whole.Start == whole.End+1 { // it goes all the way round
			whole.Start, whole.End = 1, at.On.Length
		}
		for _, part := range whole.Parts() {
			sides = append(sides, side{effect.Range{Start: int(part.Start), End: int(part.End)}, g})
		}
	}
	slices.SortFunc(sides, func(a, b side) int {
		return cmp.Or(cmp.Compare(a.Start, b.Start), cmp.Compare(a.gene.key, b.gene.key))
	})

	ix := &Index{At: at, extents: make([]extent, 0, len(sides)), rows: make([]*geneRow, len(sides))}
	for i, s := range sides {
		ix.add(s.Range)
		ix.rows[i] = s.gene
	}
	return ix
}

// versionOf returns the version that follows an ID in HGVS names, or 0.
func versionOf(id string, version *int64) int {
	if version == nil {
		return 0
	}
	return annotation.Version(id, int(*version))
}
