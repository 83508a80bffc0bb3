package vep

import (
	"slices"
	"strconv"
	"strings"

	"mirrornet/pkg/effect"
	"mirrornet/pkg/genomedb/annotation"
	"mirrornet/pkg/internal/vcffreq"
)

// The columns have the names and the order of VEP's.

const alleleColumn = "Allele"

// columns returns the columns that the options and the data call for.
func (q *request) columns() []column {
	when := func(wanted bool, columns ...column) []column {
		if !wanted {
			return nil
		}
		return columns
	}

	variants, known := q.species.Database("variation")
	hasCohort := known && q.cache == nil && variants.MetaFirst(vcffreq.CohortKey) != ""
	_, regulation := q.species.Database("funcgen")
	if q.cache != nil {
		known, regulation = q.cache.Info().Variants, q.cache.Info().Regulation
	}
	refSeq := q.collection != annotation.Ensembl

	return slices.Concat(q.basicColumns(),
		when(q.choice >= markOne, numberColumn("PICK", func(r *row) int { return r.common.Pick })),
		when(q.class, textColumn("VARIANT_CLASS", func(r *row) string { return r.result.Class })),
		when(q.minimal, numberColumn("MINIMISED", func(r *row) int { return r.result.Minimised })),
		symbolColumns,
		when(q.canonical, featureText("CANONICAL", func(f *feature) string { return strings.Repeat("YES", f.Canonical) })),
		when(q.mane, maneColumns...),
		when(q.tsl, column{"TSL", ofFeature, func(b []byte, r *row) []byte { return appendNonZero(b, r.feature.TSL) }}),
		when(q.appris, featureText("APPRIS", func(f *feature) string { return string(f.APPRIS) })),
		when(q.ccds, featureText("CCDS", func(f *feature) string { return f.CCDS })),
		when(q.protein, featureText("ENSP", func(f *feature) string { return f.ProteinID })),
		when(q.uniprot, uniProtColumns...),
		when(q.refseq, featureList("RefSeq", func(f *feature) []string { return f.RefSeq })),
		when(refSeq, featureList("REFSEQ_MATCH", func(f *feature) []string { return f.RefSeqMatch })),
		when(q.collection == annotation.Merged, featureText("SOURCE", func(f *feature) string { return f.Source })),
		when(refSeq, refSeqColumns...),
		when(q.local.GenePhenotype, column{"GENE_PHENO", ofFeature, appendGenePhenotype}),
		when(q.ambiguity, textColumn("AMBIGUITY", func(r *row) string { return r.result.Ambiguity })),
		when(known || q.cache != nil, predictionColumns...),
		when(q.domains, column{"DOMAINS", ofExon, appendDomains}),
		when(q.mirna, column{"miRNA", ofExon, appendMicroRNA}),
		when(q.hgvs, column{"HGVS_OFFSET", ofOffset, func(b []byte, r *row) []byte { return appendNonZero(b, r.offset) }}),
		when(q.local.HGVSg, column{"HGVSg", ofAllele, func(b []byte, r *row) []byte { return append(b, r.hgvsg...) }}),
		when(known, knownColumns()...),
		when(hasCohort, frequencyColumn(vcffreq.Cohort)),
		when(regulation, motifColumns...),
		pluginColumnsOf(q.pluginColumns()),
	)
}

// feature holds the fields of a transcript, a regulatory feature or a motif.
type feature = transcriptResult

// basicColumns start every CSQ. ALLELE_NUM is among them, because Allele is trimmed and so does not tell the ALT.
func (o *options) basicColumns() []column {
	alleleScope := ofAllele
	if o.shift {
		alleleScope = ofConsequence // the shift follows the transcript's strand
	}

	positions := positionColumns
	if o.local.TotalLength {
		positions = totalLengthColumns
	}

	return []column{
		{alleleColumn, alleleScope, func(b []byte, r *row) []byte { return append(b, r.forwardAllele()...) }},
		{"Consequence", ofTerms, func(b []byte, r *row) []byte { return appendJoined(b, r.named.names) }},
		{"IMPACT", ofTerms, func(b []byte, r *row) []byte { return append(b, r.named.impact...) }},
		featureText("SYMBOL", func(f *feature) string { return f.Symbol }),
		featureText("Gene", func(f *feature) string { return f.GeneID }),
		{"Feature_type", ofFeature, func(b []byte, r *row) []byte { return append(b, r.featureType...) }},
		featureText("Feature", func(f *feature) string { return f.ID }),
		featureText("BIOTYPE", func(f *feature) string { return f.Biotype }),
		{"EXON", ofExon, func(b []byte, r *row) []byte { return r.appendNumbers(b, r.on().Exons) }},
		{"INTRON", ofIntron, func(b []byte, r *row) []byte { return r.appendNumbers(b, r.on().Introns) }},
		{"HGVSc", ofName, func(b []byte, r *row) []byte { return append(b, r.names[:r.protein]...) }},
		{"HGVSp", ofProteinName, func(b []byte, r *row) []byte { return append(b, r.names[r.protein:]...) }},
		{"cDNA_position", ofExon, positions.cdna},
		{"CDS_position", ofExon, positions.cds},
		{"Protein_position", ofExon, positions.protein},
		{"Amino_acids", ofExon, func(b []byte, r *row) []byte { return append(b, r.on().AminoAcids...) }},
		{"Codons", ofExon, func(b []byte, r *row) []byte { return append(b, r.on().Codons...) }},
		{"Existing_variation", ofAllele, appendKnownIDs},
		{"ALLELE_NUM", ofAllele, func(b []byte, r *row) []byte { return appendNonZero(b, r.allele.number) }},
		{"DISTANCE", ofFlank, func(b []byte, r *row) []byte { return strconv.AppendInt(b, int64(r.on().Distance), 10) }},
		{"STRAND", ofFeature, func(b []byte, r *row) []byte { return appendNonZero(b, r.feature.Strand) }},
		featureList("FLAGS", func(f *feature) []string { return f.Flags }),
	}
}

// positionWriters write the positions on a transcript's three sequences.
type positionWriters struct{ cdna, cds, protein func([]byte, *row) []byte }

var positionColumns = positionWriters{
	cdna:    func(b []byte, r *row) []byte { return appendPosition(b, r.on().CDNA) },
	cds:     func(b []byte, r *row) []byte { return appendPosition(b, r.on().CDS) },
	protein: func(b []byte, r *row) []byte { return appendPosition(b, r.on().Protein) },
}

// totalLengthColumns are written only for a row in an exon, so the row has a transcript.
var totalLengthColumns = positionWriters{
	cdna: func(b []byte, r *row) []byte {
		length, _, _ := r.transcript.Lengths()
		return appendPositionOf(b, r.on().CDNA, length, true)
	},
	cds: func(b []byte, r *row) []byte {
		_, length, _ := r.transcript.Lengths()
		return appendPositionOf(b, r.on().CDS, length, r.inCDS())
	},
	protein: func(b []byte, r *row) []byte {
		_, _, length := r.transcript.Lengths()
		return appendPositionOf(b, r.on().Protein, length, r.inCDS())
	},
}

var symbolColumns = []column{
	featureText("SYMBOL_SOURCE", func(f *feature) string { return f.SymbolSource }),
	featureText("HGNC_ID", func(f *feature) string { return string(f.HGNC) }),
}

var maneColumns = []column{
	featureList("MANE", func(f *feature) []string { return f.MANE }),
	featureText("MANE_SELECT", func(f *feature) string { return f.MANESelect }),
	featureText("MANE_PLUS_CLINICAL", func(f *feature) string { return f.MANEPlus }),
}

var uniProtColumns = []column{
	featureList("SWISSPROT", func(f *feature) []string { return f.SwissProt }),
	featureList("TREMBL", func(f *feature) []string { return f.TrEMBL }),
	featureList("UNIPARC", func(f *feature) []string { return f.UniParc }),
	featureList("UNIPROT_ISOFORM", func(f *feature) []string { return f.Isoform }),
}

var refSeqColumns = []column{
	transcriptColumn("REFSEQ_OFFSET", func(b []byte, r *row) []byte { return appendNonZero(b, r.refSeqOffset) }),
	transcriptColumn("GIVEN_REF", func(b []byte, r *row) []byte { return append(b, r.givenRef...) }),
	transcriptColumn("USED_REF", func(b []byte, r *row) []byte { return append(b, r.usedRef...) }),
	featureText("BAM_EDIT", func(f *feature) string { return f.BAMEdit }),
}

var predictionColumns = []column{
	{"SIFT", ofExon, func(b []byte, r *row) []byte { return append(b, r.sift...) }},
	{"PolyPhen", ofExon, func(b []byte, r *row) []byte { return append(b, r.polyPhen...) }},
}

var motifColumns = []column{
	motifColumn("MOTIF_NAME", func(b []byte, r *row) []byte { return append(b, r.motif.MatrixID...) }),
	motifColumn("MOTIF_POS", func(b []byte, r *row) []byte { return appendNonZero(b, r.onMotif.Position) }),
	motifColumn("HIGH_INF_POS", func(b []byte, r *row) []byte {
		if r.onMotif.Informative {
			return append(b, 'Y')
		}
		return append(b, 'N')
	}),
	motifColumn("MOTIF_SCORE_CHANGE", func(b []byte, r *row) []byte {
		if !r.onMotif.Scored {
			return b
		}
		return strconv.AppendFloat(b, r.onMotif.Change, 'f', 3, 64)
	}),
	motifColumn("TRANSCRIPTION_FACTORS", func(b []byte, r *row) []byte { return appendJoined(b, r.motif.Factors) }),
}

func pluginColumnsOf(names []string) (columns []column) {
	for i, name := range names {
		columns = append(columns, textColumn(name, func(r *row) string { return r.plugins[i] }))
	}
	return columns
}

func textColumn(name string, value func(*row) string) column {
	return column{name, ofConsequence, func(b []byte, r *row) []byte { return append(b, value(r)...) }}
}

// numberColumn returns a column that is empty for 0.
func numberColumn(name string, value func(*row) int) column {
	return column{name, ofConsequence, func(b []byte, r *row) []byte { return appendNonZero(b, value(r)) }}
}

func featureText(name string, value func(*feature) string) column {
	return column{name, ofFeature, func(b []byte, r *row) []byte { return append(b, value(&r.feature)...) }}
}

func featureList(name string, values func(*feature) []string) column {
	return column{name, ofFeature, func(b []byte, r *row) []byte { return appendJoined(b, values(&r.feature)) }}
}

// transcriptColumn returns a column that is empty except for a small variant and a transcript.
func transcriptColumn(name string, write func([]byte, *row) []byte) column {
	return column{name, ofConsequence, func(b []byte, r *row) []byte {
		if r.transcript == nil || r.allele.isStructural() {
			return b
		}
		return write(b, r)
	}}
}

// motifColumn returns a column that is empty except for a small variant in a motif.
func motifColumn(name string, write func([]byte, *row) []byte) column {
	return column{name, ofMotif, func(b []byte, r *row) []byte {
		if r.allele.isStructural() {
			return b
		}
		return write(b, r)
	}}
}

// noTranscript is the effect on the transcript for a consequence that has none.
var noTranscript effect.Consequence

func (r *row) on() *effect.Consequence {
	if r.transcript == nil {
		return &noTranscript
	}
	return &r.onTranscript
}

// forwardAllele returns the allele on the forward strand, as the column ALT has it.
func (r *row) forwardAllele() string {
	if text := r.common.Allele; r.variant.strand >= 0 || text == "-" || !isNucleotides(strings.ToUpper(text)) {
		return text
	}
	return forward(r.common.Allele, -1)
}

// appendNumbers appends exons or introns as 2/8 or 2-3/8. In TSV it writes "2 of 8", which is no date to a spreadsheet.
func (r *row) appendNumbers(b []byte, n effect.Numbers) []byte {
	if n.Of == 0 {
		return b
	}

	b = appendPosition(b, rangeOf(n.First, n.Last))
	if r.file.forSpreadsheets() {
		return appendNonZero(append(b, " of "...), n.Of)
	}
	return appendNonZero(append(b, '/'), n.Of)
}

// appendPosition appends an interval in ascending order. An end outside the sequence is a question mark.
func appendPosition(b []byte, r effect.Range) []byte {
	switch {
	case r.Start == r.End:
		return appendNonZero(b, r.Start)
	case r.Start == 0:
		return appendNonZero(append(b, "?-"...), r.End)
	case r.End == 0:
		return append(appendNonZero(b, r.Start), "-?"...)
	}
	return appendNonZero(append(appendNonZero(b, min(r.Start, r.End)), '-'), max(r.Start, r.End))
}

// appendPositionOf appends a position and the length of its sequence, if the allele overlaps that. An allele with
// both ends outside has the position -.
func appendPositionOf(b []byte, r effect.Range, length int, overlaps bool) []byte {
	if !overlaps {
		return b
	}

	if r == (effect.Range{}) {
		b = append(b, '-')
	}
	return appendNonZero(append(appendPosition(b, r), '/'), length)
}

func appendGenePhenotype(b []byte, r *row) []byte {
	if r.transcript == nil || !r.transcript.Phenotype {
		return b
	}
	return append(b, '1')
}

func appendDomains(b []byte, r *row) []byte {
	if !r.coding() {
		return b
	}
	return appendJoined(b, domainLabels(r.transcript, r.onTranscript.Protein))
}

func appendMicroRNA(b []byte, r *row) []byte {
	if r.transcript == nil || r.transcript.Biotype != "miRNA" {
		return b
	}
	return appendJoined(b, structure(r.transcript, r.onTranscript.CDNA))
}

func appendNonZero(b []byte, n int) []byte {
	if n == 0 {
		return b
	}
	return strconv.AppendInt(b, int64(n), 10)
}

func appendJoined[T ~string](b []byte, values []T) []byte {
	for i, v := range values {
		if i > 0 {
			b = append(b, ',')
		}
		b = append(b, v...)
	}
	return b
}
