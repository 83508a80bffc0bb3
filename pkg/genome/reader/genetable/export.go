package genetable

import (
	"context"
	"slices"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/reader/assembly"
	"mirrornet/pkg/util/lists"
)

// Export describes the rows to read. Its zero filters keep all rows.
type Export struct {
	DB       *genomedb.Database
	Assembly *assembly.Assembly
	Level    Level
	Details  Details
	// Databases limits the cross-references that are read to these external databases.
	Databases []string

	// Biotypes are those of transcripts at the levels Transcripts and Exons, and of genes at the others.
	Biotypes []string
	// Intervals keep the features that overlap any of them. At the level Xrefs, the gene counts.
	Intervals []assembly.Slice
	// Canonical and MANE keep such transcripts, and the genes that have one.
	Canonical, MANE bool
	// Coding keeps the transcripts that have a protein.
	Coding bool

	places []*assembly.Place // where the genes of Intervals are stored

	// These are set by a [Reader].
	attributes, analyses []string
	keep                 func(*Gene) bool
}

// Emit receives a row, which it must not retain. No open query waits for it.
type Emit func(*Row) error

// selection is a gene, or a part of one. Zero keys select all transcripts or exons.
type selection struct {
	gene, transcript, exon int64
	// continues is set if the input's previous selection has the same gene, whose own rows are then not repeated.
	continues bool
}

// All emits the rows of the whole genome, in the order of their genes' positions. It calls endOfPage after each page
// of genes, even if the filters have left no rows. It leaves out LRGs, unless a filter names their biotype or sequence.
func (ex *Export) All(ctx context.Context, emit Emit, endOfPage func() error) error {
	pages, err := newLoader(ctx, ex)
	if err != nil {
		return err
	}
	keys, err := ex.geneKeys(ctx)
	if err != nil {
		return err
	}
	pages.listedGenes = len(keys)

	var row Row
	return pages.eachPage(ctx, keys, nil, func(genes []*Gene) error {
		for _, g := range genes {
			if !ex.listsGene(g) {
				continue
			}
			if err := ex.emitGene(g, selection{gene: g.key}, &row, emit); err != nil {
				return err
			}
		}
		return endOfPage()
	})
}

// emitGene emits the selected rows of a gene that pass the filters. g is nil if the gene is not current.
func (ex *Export) emitGene(g *Gene, part selection, row *Row, emit Emit) error {
	if g == nil || !ex.keepsGene(g) {
		return nil
	}
	*row = Row{Answer: row.Answer, Gene: g}

	switch {
	case ex.Level == Genes:
		return emit(row)
	case ex.Level == Xrefs && !part.continues:
		if err := emitXrefs(g.Xrefs, row, emit); err != nil {
			return err
		}
	}

	for _, t := range g.transcripts {
		selected := part.transcript == 0 || part.transcript == t.key
		if !selected || !ex.keepsTranscript(t) {
			continue
		}

		row.Transcript = t
		if err := ex.emitTranscript(t, part, row, emit); err != nil {
			return err
		}
	}
	return nil
}

func (ex *Export) emitTranscript(t *Transcript, part selection, row *Row, emit Emit) error {
	switch ex.Level {
	case Transcripts:
		return emit(row)
	case Xrefs:
		return emitXrefs(t.Xrefs, row, emit)
	}

	for i := range t.Exons {
		row.Exon = &t.Exons[i]
		selected := part.exon == 0 || part.exon == row.Exon.key
		if !selected || !ex.inIntervals(&row.Exon.Feature) {
			continue
		}

		if err := emit(row); err != nil {
			return err
		}
	}
	return nil
}

func emitXrefs(xrefs []Xref, row *Row, emit Emit) error {
	for i := range xrefs {
		row.Xref = &xrefs[i]
		if err := emit(row); err != nil {
			return err
		}
	}
	return nil
}

// filtersGenes reports whether the biotypes and intervals apply to genes rather than to transcripts.
func (ex *Export) filtersGenes() bool { return ex.Level == Genes || ex.Level == Xrefs }

func (ex *Export) hasFilters() bool {
	return len(ex.Biotypes) > 0 || len(ex.Intervals) > 0 || ex.Canonical || ex.MANE || ex.Coding
}

func (ex *Export) keepsGene(g *Gene) bool {
	if !ex.filtersGenes() {
		return true
	}
	if !ex.hasBiotype(g.Biotype) || !ex.inIntervals(&g.Feature) {
		return false
	}

	needsTranscript := ex.Canonical || ex.MANE
	return !needsTranscript || slices.ContainsFunc(g.transcripts, ex.keepsTranscript)
}

func (ex *Export) keepsTranscript(t *Transcript) bool {
	switch {
	case ex.Canonical && !t.Canonical, ex.MANE && t.MANE == "", ex.Coding && !t.hasProtein:
		return false
	case ex.filtersGenes():
		return true
	}
	return ex.hasBiotype(t.Biotype) && ex.inIntervals(&t.Feature)
}

func (ex *Export) hasBiotype(biotype string) bool {
	return len(ex.Biotypes) == 0 || lists.ContainsFold(ex.Biotypes, biotype)
}

func (ex *Export) inIntervals(f *Feature) bool {
	return len(ex.Intervals) == 0 || slices.ContainsFunc(ex.places, f.overlaps)
}

func (f *Feature) overlaps(place *assembly.Place) bool {
	sequence, from, to, _, _ := place.Range()
	if f.sequence != sequence {
		return false
	}

	crossesOrigin := f.Start > f.End
	if crossesOrigin {
		return f.Start <= to || f.End >= from
	}
	return f.Start <= to && f.End >= from
}
