package output

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"mirrornet/pkg/genome/bio/effect"
	"mirrornet/pkg/genome/reader/annotation"
	"mirrornet/pkg/origin/ensembl/vep/result"
	"mirrornet/pkg/origin/ensembl/vep/source"
	"mirrornet/pkg/origin/ensembl/vep/variant"
)

// The columns have the names and the order of VEP's.

const (
	alleleColumn = "Allele"
	refColumn    = "REF_ALLELE"
	knownColumn  = "Existing_variation"
)

// columns returns the columns that the options and the data call for.
func (o *Options) columns(data *source.Data) []column {
	when := func(wanted bool, columns ...column) []column {
		if !wanted {
			return nil
		}
		return columns
	}

	_, regulation := data.Species.Database("funcgen")
	if data.Cache != nil {
		regulation = data.Cache.Info().Regulation
	}
	known := data.HasKnown()
	showsKnown := data.LooksUpKnown() // empty columns would make every variant look rare
	refSeq := data.Collection != annotation.Ensembl

	own := slices.Concat(o.basicColumns(),
		when(o.FlagsPick, numberColumn("PICK", func(r *row) int { return r.common.Pick })),
		when(o.Class, textColumn("VARIANT_CLASS", func(r *row) string { return r.result.Class })),
		when(o.Minimal, numberColumn("MINIMISED", func(r *row) int { return r.result.Minimised })),
		symbolColumns,
		when(o.Canonical, featureText("CANONICAL", func(f *feature) string { return strings.Repeat("YES", f.Canonical) })),
		when(o.OneRow, column{"CANONICAL_Consequence", ofConsequence, appendCanonicalTerms},
			column{"OTHER_GENES", ofConsequence, func(b []byte, r *row) []byte { return appendJoined(b, r.OtherGenes) }}),
		when(o.MANE, maneColumns...),
		when(o.TSL, column{"TSL", ofFeature, func(b []byte, r *row) []byte { return appendNonZero(b, r.feature.TSL) }}),
		when(o.APPRIS, featureText("APPRIS", func(f *feature) string { return string(f.APPRIS) })),
		when(o.CCDS, featureText("CCDS", func(f *feature) string { return f.CCDS })),
		when(o.Protein, featureText("ENSP", func(f *feature) string { return f.ProteinID })),
		when(o.UniProt, uniProtColumns...),
		when(o.RefSeq, featureList("RefSeq", func(f *feature) []string { return f.RefSeq })),
		when(refSeq, featureList("REFSEQ_MATCH", func(f *feature) []string { return f.RefSeqMatch })),
		when(data.Collection == annotation.Merged, featureText("SOURCE", func(f *feature) string { return f.Source })),
		when(refSeq, refSeqColumns...),
		when(o.GenePhenotype, column{"GENE_PHENO", ofFeature, appendGenePhenotype}),
		when(o.Ambiguity, textColumn("AMBIGUITY", func(r *row) string { return r.result.Ambiguity })),
		when(known || data.Cache != nil, predictionColumns...),
		when(o.Domains, column{"DOMAINS", ofExon, appendDomains}),
		when(o.MiRNA, column{"miRNA", ofExon, appendMicroRNA}),
		when(o.HGVS, column{"HGVS_OFFSET", ofOffset, func(b []byte, r *row) []byte { return appendNonZero(b, r.offset) }}),
		when(o.HGVSg, column{"HGVSg", ofAllele, func(b []byte, r *row) []byte { return append(b, r.hgvsg...) }}),
		when(showsKnown, knownColumns(data.Populations)...),
		when(showsKnown, cohortColumns(data.Cohorts)...),
		when(regulation, motifColumns...),
		liftColumns(data),
	)

	for _, added := range pluginColumnsOf(o.PluginColumns) {
		at := slices.IndexFunc(own, func(c column) bool { return c.name == added.name })
		if at >= 0 && slices.Contains(o.ReplacedColumns, added.name) {
			own[at] = added // so that no other column moves
		} else {
			own = append(own, added)
		}
	}
	return own
}

// ColumnNames returns the names of the columns that the options and the data call for.
func (o Options) ColumnNames(data *source.Data) (names []string) {
	for _, c := range o.columns(data) {
		names = append(names, c.name)
	}
	return names
}

// feature holds the fields of a transcript, a regulatory feature or a motif.
type feature = result.Transcript

// basicColumns start every CSQ. ALLELE_NUM is among them, because Allele is trimmed and so does not tell the ALT.
func (o *Options) basicColumns() []column {
	alleleScope := ofAllele
	if o.Shift {
		alleleScope = ofConsequence // the shift follows the transcript's strand
	}

	positions := positionColumns
	if o.TotalLength {
		positions = totalLengthColumns
	}

	columns := []column{
		{alleleColumn, alleleScope, func(b []byte, r *row) []byte { return append(b, r.forwardAllele()...) }},
		{"Consequence", ofTerms, func(b []byte, r *row) []byte { return appendJoined(b, r.named.Names) }},
		{"IMPACT", ofTerms, func(b []byte, r *row) []byte { return append(b, r.named.Impact...) }},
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
		{knownColumn, ofAllele, appendKnownIDs},
		{"ALLELE_NUM", ofAllele, appendAlleleNumber},
	}
	if o.RefAllele {
		columns = append(columns, column{refColumn, ofAllele, appendRefAllele})
	}

	return append(columns, []column{
		{"DISTANCE", ofFlank, func(b []byte, r *row) []byte { return strconv.AppendInt(b, int64(r.on().Distance), 10) }},
		{"STRAND", ofFeature, func(b []byte, r *row) []byte { return appendNonZero(b, r.feature.Strand) }},
		featureList("FLAGS", func(f *feature) []string { return f.Flags }),
	}...)
}

func appendAlleleNumber(b []byte, r *row) []byte {
	return appendNonZero(b, cmp.Or(r.variant.AltNumber, r.Allele.Number))
}

func appendCanonicalTerms(b []byte, r *row) []byte {
	var names []string
	for term := range r.InCanonical.All() {
		names = append(names, term.String())
	}
	return appendJoined(b, names)
}

// appendRefAllele appends the bases that the allele replaces, on the forward strand like the column Allele.
func appendRefAllele(b []byte, r *row) []byte {
	if r.Allele.IsStructural() {
		return b
	}

	ref := r.Allele.Ref
	if r.isRecordReversed() {
		ref = variant.Forward(ref, -1)
	}
	return append(b, cmp.Or(ref, "-")...)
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
		length, _, _ := r.Transcript.Lengths()
		return appendPositionOf(b, r.on().CDNA, length, true)
	},
	cds: func(b []byte, r *row) []byte {
		_, length, _ := r.Transcript.Lengths()
		return appendPositionOf(b, r.on().CDS, length, r.InCDS())
	},
	protein: func(b []byte, r *row) []byte {
		_, _, length := r.Transcript.Lengths()
		return appendPositionOf(b, r.on().Protein, length, r.InCDS())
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
	motifColumn("MOTIF_NAME", func(b []byte, r *row) []byte { return append(b, r.Motif.MatrixID...) }),
	motifColumn("MOTIF_POS", func(b []byte, r *row) []byte { return appendNonZero(b, r.OnMotif.Position) }),
	motifColumn("HIGH_INF_POS", func(b []byte, r *row) []byte {
		if r.OnMotif.Informative {
			return append(b, 'Y')
		}
		return append(b, 'N')
	}),
	motifColumn("MOTIF_SCORE_CHANGE", func(b []byte, r *row) []byte {
		if !r.OnMotif.Scored {
			return b
		}
		return strconv.AppendFloat(b, r.OnMotif.Change, 'f', 3, 64)
	}),
	motifColumn("TRANSCRIPTION_FACTORS", func(b []byte, r *row) []byte { return appendJoined(b, r.Motif.Factors) }),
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
		if r.Transcript == nil || r.Allele.IsStructural() {
			return b
		}
		return write(b, r)
	}}
}

// motifColumn returns a column that is empty except for a small variant in a motif.
func motifColumn(name string, write func([]byte, *row) []byte) column {
	return column{name, ofMotif, func(b []byte, r *row) []byte {
		if r.Allele.IsStructural() {
			return b
		}
		return write(b, r)
	}}
}

// noTranscript is the effect on the transcript for a consequence that has none.
var noTranscript effect.Consequence

func (r *row) on() *effect.Consequence {
	if r.Transcript == nil {
		return &noTranscript
	}
	return &r.OnTranscript
}

// forwardAllele returns the allele on the forward strand, as the column ALT has it.
func (r *row) forwardAllele() string {
	strand := r.variant.Strand
	if r.isRecordReversed() {
		strand = -strand
	}

	if text := r.common.Allele; strand >= 0 || text == "-" || !variant.IsNucleotides(strings.ToUpper(text)) {
		return text
	}
	return variant.Forward(r.common.Allele, -1)
}

// appendNumbers appends exons or introns as 2/8 or 2-3/8. In TSV it writes "2 of 8", which is no date to a spreadsheet.
func (r *row) appendNumbers(b []byte, n effect.Numbers) []byte {
	if n.Of == 0 {
		return b
	}

	b = appendPosition(b, variant.RangeOf(n.First, n.Last))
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
	if r.Transcript == nil || !r.Transcript.Phenotype {
		return b
	}
	return append(b, '1')
}

func appendDomains(b []byte, r *row) []byte {
	if !r.coding() {
		return b
	}
	return appendJoined(b, domainLabels(r.Transcript, r.OnTranscript.Protein))
}

func appendMicroRNA(b []byte, r *row) []byte {
	if r.Transcript == nil || r.Transcript.Biotype != "miRNA" {
		return b
	}
	return appendJoined(b, structure(r.Transcript, r.OnTranscript.CDNA))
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
