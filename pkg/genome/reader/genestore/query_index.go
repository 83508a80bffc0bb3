package genestore

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"mirrornet/pkg/genome/bio/effect"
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

	found := map[int64]*geneRow{}
	if err := r.findGenes(ctx, at, found); err != nil {
		return nil, err
	}
	return indexOf(at, found), nil
}

// findGenes adds the genes that overlap an interval to found, by primary key.
func (r *Reader) findGenes(ctx context.Context, at assembly.Slice, found map[int64]*geneRow) error {
	ignored := r.RefSeq && strings.HasPrefix(at.On.Name, "LRG_")
	if ignored || !r.DB.HasTable("gene") {
		return nil
	}

	places, err := r.Assembly.Places(ctx, at, r.DB, "gene")
	if err != nil {
		return err
	}

	for _, p := range places {
		err := r.DB.Each(ctx, `SELECT x.gene_id, x.seq_region_start, x.seq_region_end, x.seq_region_strand,
			COALESCE(x.stable_id, ''), x.version,
			COALESCE(x.canonical_transcript_id, 0), COALESCE(d.display_label, ''),
			COALESCE(d.dbprimary_acc, ''), COALESCE(e.db_name, '')
			FROM {gene} x LEFT JOIN {xref} d ON d.xref_id = x.display_xref_id
			LEFT JOIN {external_db} e ON e.external_db_id = d.external_db_id
			WHERE`+p.Where()+"AND x.is_current = 1", p.Args(), func(scan func(...any) error) error {
			g, err := scanGene(scan, p)
			if g != nil && found[g.key] == nil {
				found[g.key] = g
			}
			return err
		})
		if err != nil {
			return err
		}
	}
	return nil
}

// scanGene reads a row of findGenes. It returns nil if the gene does not map onto the place's slice.
func scanGene(scan func(...any) error, p *assembly.Place) (*geneRow, error) {
	g := &geneRow{place: p}
	var start, end int64
	var strand int
	var version *int64
	var accession string
	err := scan(&g.key, &start, &end, &strand, &g.GeneID, &version, &g.canonical, &g.Symbol, &accession, &g.SymbolSource)
	if err != nil {
		return nil, err
	}

	at, mapped := p.Carry(start, end, strand)
	if !mapped {
		return nil, nil
	}

	g.GeneRange = effect.Range{Start: int(at.Start), End: int(at.End)}
	g.GeneVersion = versionOf(g.GeneID, version)
	if g.SymbolSource == "HGNC" {
		g.HGNC = accession
	}
	return g, nil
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
