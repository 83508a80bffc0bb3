package genestore

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"mirrornet/pkg/genome/bio/cdna"
	"mirrornet/pkg/genome/bio/effect"
	"mirrornet/pkg/genome/reader/annotation"
	"mirrornet/pkg/genome/reader/feature"
)

// batch builds the transcripts of some genes from the tables.
type batch struct {
	*Reader
	sequences *feature.Sequences

	// The finished transcripts, by their own primary key and by that of their translation.
	transcripts  map[int64][]*annotation.Transcript
	translations map[int64][]*annotation.Transcript
}

// queryGenes builds genes from the tables. The result is parallel to rows.
func (r *Reader) queryGenes(ctx context.Context, rows []*geneRow, details Details) ([]*Gene, error) {
	genes := make([]*Gene, len(rows))
	var distinct []*feature.Gene
	for i, row := range rows {
		genes[i] = &Gene{Key: row.key, Gene: row.Gene}

		// A gene recurs on the other side of an origin, and on a sequence that borrows its bases.
		if !slices.ContainsFunc(distinct, func(g *feature.Gene) bool { return g.ID == row.key }) {
			distinct = append(distinct, &feature.Gene{ID: row.key})
		}
	}
	if err := r.nameGenes(ctx, genes); err != nil {
		return nil, err
	}

	features := feature.Reader{DB: r.DB, Assembly: r.Assembly}
	byGene, err := features.TranscriptsOf(ctx, distinct)
	if err != nil {
		return nil, err
	}
	bases, err := readExonBases(ctx, r.Assembly, byGene)
	if err != nil {
		return nil, err
	}

	b := &batch{Reader: r, sequences: features.SequencesOf(bases.of),
		transcripts: map[int64][]*annotation.Transcript{}, translations: map[int64][]*annotation.Transcript{}}
	for i, row := range rows {
		if err := b.addTranscripts(ctx, genes[i], row, byGene[row.key]); err != nil {
			return nil, err
		}
	}

	if details.References {
		err = b.addReferences(ctx)
	}
	if details.Domains && err == nil {
		err = b.addDomains(ctx)
	}
	return genes, err
}

// addTranscripts adds each transcript to the gene's Transcripts or to its Omitted, unless VEP ignores it.
func (b *batch) addTranscripts(ctx context.Context, g *Gene, row *geneRow, all []*feature.Transcript) error {
	g.Transcripts = make([]annotation.Transcript, 0, len(all)) // it must not move, because the maps point into it

	for _, t := range all {
		if b.RefSeq && t.Name != "" { // the display name holds the RefSeq accession
			t.StableID = t.Name
		}
		if b.ignores(t) {
			continue
		}

		slices.SortStableFunc(t.Attributes, func(a, b feature.Attribute) int {
			return cmp.Or(strings.Compare(a.Code, b.Code), strings.Compare(a.Value, b.Value))
		})

		prepared, reason, err := b.prepare(ctx, row, t)
		if err != nil {
			return err
		}
		if reason != "" {
			g.Omitted = append(g.Omitted, omit(row, t, reason))
			continue
		}

		g.Transcripts = append(g.Transcripts, annotation.Transcript{Prepared: prepared, Gene: g.Gene,
			Source: t.Source, Canonical: t.ID == row.canonical})
		made := &g.Transcripts[len(g.Transcripts)-1]

		made.Uncurated = b.RefSeq && !annotation.Curated(t.StableID, t.Name, t.At.On.Name)
		for _, a := range t.Attributes {
			made.Attributes = append(made.Attributes, annotation.Attribute(a))
		}

		b.transcripts[t.ID] = append(b.transcripts[t.ID], made)
		if t.Translation != nil {
			b.translations[t.Translation.ID] = append(b.translations[t.Translation.ID], made)
		}
	}
	return nil
}

// The analyses of secondary RefSeq imports.
var (
	secondaryImport       = regexp.MustCompile(`^refseq_[a-z]+_import$`)
	secondaryImportGRCh37 = regexp.MustCompile(`^refseq.+import$`)
)

// ignores reports whether VEP leaves a transcript out.
func (r *Reader) ignores(t *feature.Transcript) bool {
	switch {
	case t.StableID == "", t.Biotype == "artifact", t.Logic == "estgene", feature.Has(t.Attributes, "readthrough_tra"):
		return true
	case !r.RefSeq:
		return false
	case strings.Contains(strings.ToUpper(t.At.On.System.Version), "GRCH37"):
		return secondaryImportGRCh37.MatchString(t.Logic)
	}
	return secondaryImport.MatchString(t.Logic)
}

// prepare returns a transcript's model, or the reason why it has none.
func (b *batch) prepare(ctx context.Context, g *geneRow, t *feature.Transcript) (_ *effect.Prepared, reason string,
	_ error) {
	reason = whyNotLinear(g, t)
	if reason != "" {
		return nil, reason, nil
	}

	model := structureOf(g, t)
	model.GeneticCode = b.Assembly.CodonTable(t.At.On)
	if err := b.addSequences(ctx, model, t); err != nil {
		return nil, "", err
	}

	prepared, err := effect.Prepare(model)
	if err != nil {
		return nil, cmp.Or(errors.Unwrap(err), err).Error(), nil
	}
	return prepared, "", nil
}

// whyNotLinear explains why a transcript's exons are not one run along one strand. It returns "" if they are.
func whyNotLinear(g *geneRow, t *feature.Transcript) string {
	for _, x := range t.Exons {
		_, mapped := g.place.CarryPart(x.At.Start, x.At.End, x.At.Strand)
		switch {
		case !mapped || x.At.On.ID != t.At.On.ID:
			return "its exons lie on several sequences"
		case x.At.Strand != t.Exons[0].At.Strand:
			return "its exons lie on both strands"
		}
	}

	if t.At.Wraps() {
		return "it crosses the origin of a circular sequence"
	}
	return ""
}

func omit(g *geneRow, t *feature.Transcript, reason string) Omitted {
	o := Omitted{ID: t.StableID, Reason: reason}
	for _, part := range t.At.Parts() {
		at, ok := g.place.CarryPart(part.Start, part.End, part.Strand)
		if ok {
			o.Parts = append(o.Parts, effect.Range{Start: int(at.Start), End: int(at.End)})
		}
	}
	return o
}

// structureOf returns a transcript's model without its sequences.
func structureOf(g *geneRow, t *feature.Transcript) *effect.Transcript {
	model := &effect.Transcript{ID: t.StableID, Version: versionOf(t.StableID, t.Version), Biotype: t.Biotype,
		Exons: make([]effect.Range, len(t.Exons)), RNAEdits: edits(t.Attributes, rnaEdit)}

	for i, x := range t.Exons {
		at, _ := g.place.CarryPart(x.At.Start, x.At.End, x.At.Strand) // checked by obstacle
		model.Exons[i] = effect.Range{Start: int(at.Start), End: int(at.End)}
		model.Strand = at.Strand
	}

	for _, a := range t.Attributes {
		ApplyAttribute(model, annotation.Attribute(a))
	}
	return model
}

// ApplyAttribute updates a model from an attribute that marks an incomplete CDS or a mature miRNA. It ignores others.
func ApplyAttribute(model *effect.Transcript, a annotation.Attribute) {
	switch a.Code {
	case "cds_start_NF":
		model.StartNotFound = true
	case "cds_end_NF":
		model.EndNotFound = true
	case "miRNA":
		var r effect.Range
		if n, _ := fmt.Sscanf(a.Value, "%d-%d", &r.Start, &r.End); n == 2 {
			model.MatureMiRNA = append(model.MatureMiRNA, r)
		}
	}
}

// addSequences adds the spliced bases of a coding or edited transcript, and the protein of a coding one.
func (b *batch) addSequences(ctx context.Context, model *effect.Transcript, t *feature.Transcript) error {
	start, end, coding := t.Coding()
	if !coding && len(model.RNAEdits) == 0 {
		return nil
	}

	spliced, err := b.sequences.Spliced(ctx, t, false)
	if err != nil {
		return err
	}
	model.Spliced = string(spliced)
	if !coding {
		return nil
	}

	p := t.Translation
	protein, err := b.sequences.Protein(ctx, t, p)
	if err != nil {
		return err
	}

	model.Protein = string(protein)
	model.CodingStart, model.CodingEnd = int(start), int(end)
	model.StartPhase = max(p.First.Phase, 0)
	model.ProteinID, model.ProteinVersion = p.StableID, versionOf(p.StableID, p.Version)
	model.ProteinEdits = edits(p.Attributes, "initial_met", "_selenocysteine", "amino_acid_sub", "_stop_codon_rt")
	return nil
}

// rnaEdit is the code of the attribute that edits a transcript's bases.
const rnaEdit = "_rna_edit"

// edits parses the sequence edits with the given attribute codes, sorted by start.
func edits(all []feature.Attribute, codes ...string) (list []effect.Edit) {
	for _, a := range all {
		if !slices.Contains(codes, a.Code) {
			continue
		}
		if start, end, text, ok := cdna.ParseEdit(a.Value); ok {
			list = append(list, effect.Edit{Start: int(start), End: int(end), Seq: text})
		}
	}

	slices.SortStableFunc(list, func(a, b effect.Edit) int { return a.Start - b.Start })
	return list
}
