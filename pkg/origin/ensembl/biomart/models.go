package biomart

import (
	"context"
	"slices"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/reader/genetable"
	"mirrornet/pkg/genome/reader/holdings"
	"mirrornet/pkg/origin/ensembl"
	"mirrornet/pkg/origin/ensembl/shared/datakind"
	"mirrornet/pkg/protocol/advice"
)

const allPages = featurePage | structurePage | homologPage | sequencePage

// cellFunc is the type of [attribute.cell].
type cellFunc = func(b []byte, r *row) []byte

func textCell(value func(*row) string) cellFunc {
	return func(b []byte, r *row) []byte { return append(b, value(r)...) }
}

func numberCell(value func(*row) int64) cellFunc {
	return func(b []byte, r *row) []byte { return appendNumber(b, value(r)) }
}

// positiveCell is for a number that is missing unless it is above 0, such as a version or a position.
func positiveCell(value func(*row) int64) cellFunc {
	return func(b []byte, r *row) []byte {
		n := value(r)
		if n <= 0 {
			return b
		}
		return appendNumber(b, n)
	}
}

// versionedCell gives what [genetable.Versioned] returns.
func versionedCell(value func(*row) (id string, version int64)) cellFunc {
	return func(b []byte, r *row) []byte {
		id, version := value(r)
		b = append(b, id...)

		if id == "" || version <= 0 {
			return b
		}
		return appendNumber(append(b, '.'), version)
	}
}

// add declares an attribute.
func (s *schema) add(name, display, description string, pages pageSet, source provider, cell cellFunc) *attribute {
	a := &attribute{name: name, display: display, description: description, pages: pages, provider: source, cell: cell}
	s.attributes = append(s.attributes, a)
	return a
}

// ofGene and ofTranscript return the source of a field. lacking may be nil.
func ofGene(details genetable.Details, lacking check) provider {
	return provider{level: geneLevel, details: details, check: lacking}
}

func ofTranscript(details genetable.Details, lacking check) provider {
	return provider{level: transcriptLevel, details: details, check: lacking}
}

// declareModels declares the fields of genes, transcripts, proteins and exons.
func declareModels(_ context.Context, s *schema) error {
	s.declareStableIDs()
	s.declareGenes()
	s.declareTranscripts()
	s.declareTranscriptFlags()
	s.declareExons()
	return nil
}

func (s *schema) declareStableIDs() {
	proteins := ofTranscript(genetable.TranscriptProtein, s.needs(datakind.Proteins))

	for _, kind := range []struct {
		name, title   string
		source        provider
		by, versioned genetable.By
		id            func(*row) (string, int64)
	}{
		{"ensembl_gene_id", "Gene", ofGene(0, nil), genetable.ByGeneID, genetable.ByVersionedGeneID,
			func(r *row) (string, int64) { return r.gene.ID, r.gene.Version }},
		{"ensembl_transcript_id", "Transcript", ofTranscript(0, nil), genetable.ByTranscriptID,
			genetable.ByVersionedTranscriptID, func(r *row) (string, int64) { return r.transcript.ID, r.transcript.Version }},
		{"ensembl_peptide_id", "Protein", proteins, genetable.ByProteinID, genetable.ByVersionedProteinID,
			func(r *row) (string, int64) { return r.transcript.Protein, r.transcript.ProteinVersion }},
	} {
		plain := s.add(kind.name, kind.title+" stable ID", kind.title+"'s ID, without its version", allPages, kind.source,
			textCell(func(r *row) string {
				id, _ := kind.id(r)
				return id
			}))

		versioned := s.add(kind.name+"_version", kind.title+" stable ID version",
			kind.title+"'s ID, with its version if it has one", allPages, kind.source, versionedCell(kind.id))
		if kind.by == genetable.ByTranscriptID {
			versioned.details |= genetable.TranscriptSource
		}

		plain.identifies = kind.by != genetable.ByProteinID
		versioned.identifies = plain.identifies

		s.addIDFilter(plain, kind.title+" stable ID(s)", kind.by, "")
		s.addIDFilter(versioned, kind.title+" stable ID(s) with version", kind.versioned, "")
	}

	exon := s.add("ensembl_exon_id", "Exon stable ID", "Exon's ID, without its version", allPages&^homologPage,
		provider{level: exonLevel}, textCell(func(r *row) string { return r.exon.ID }))
	s.addIDFilter(exon, "Exon ID(s)", genetable.ByExonID, "")

	// RefSeq, for one, has versions of transcripts and proteins, but none of genes.
	ofGenes := s.needs(datakind.GeneVersions)
	ofTranscripts := s.needs(datakind.TranscriptVersions)
	ofProteins := s.needs(datakind.ProteinVersions)

	s.add("version", "Version (gene)", "Version of the gene's ID", allPages, ofGene(0, ofGenes),
		positiveCell(func(r *row) int64 { return r.gene.Version }))
	s.add("transcript_version", "Version (transcript)", "Version of the transcript's ID", allPages,
		ofTranscript(genetable.TranscriptSource, ofTranscripts),
		positiveCell(func(r *row) int64 { return r.transcript.Version }))
	s.add("peptide_version", "Version (protein)", "Version of the protein's ID", allPages,
		ofTranscript(genetable.TranscriptProtein, ofProteins),
		positiveCell(func(r *row) int64 { return r.transcript.ProteinVersion }))
}

func (s *schema) declareGenes() {
	names := s.needsAs(datakind.Symbols, "gene names")
	name := s.add("external_gene_name", "Gene name", "Gene's symbol; empty if it has none", allPages, ofGene(0, names),
		textCell(func(r *row) string { return r.gene.Name }))
	s.addIDFilter(name, "Gene Name(s)", genetable.ByGeneName, "")
	s.add("external_gene_source", "Source of gene name", "Database that gave the gene its symbol", allPages,
		ofGene(genetable.GeneNameSource, names).withCheck(s.needs(datakind.NameSources)),
		textCell(func(r *row) string { return r.gene.NameSource }))

	synonyms := ofGene(genetable.GeneXrefSynonyms, s.needs(datakind.Synonyms))
	synonyms.table = coreTable(nil, func(r *row) []string { return r.gene.Synonyms })
	synonym := s.add("external_synonym", "Gene Synonym", "Another name of the gene", featurePage, synonyms,
		textCell(func(r *row) string { return *r.record.(*string) }))
	s.addIDFilter(synonym, "Gene Synonym(s)", genetable.BySynonym, "")

	descriptions := s.needsPart(datakind.Descriptions, datakind.IsIn(s.summary, datakind.Descriptions),
		"gene descriptions (GFF3 files have them, unlike most GTF files)", advice.Data.NoDescriptions)
	s.add("description", "Gene description", "Gene's full name, followed by its source", allPages,
		ofGene(genetable.GeneDescription, descriptions), textCell(func(r *row) string { return r.gene.Description }))

	s.add("chromosome_name", "Chromosome/scaffold name", "Sequence that the gene lies on", allPages, ofGene(0, nil),
		textCell(func(r *row) string { return r.gene.On.Name }))
	s.add("start_position", "Gene start (bp)", "Gene's lowest position", allPages, ofGene(0, nil),
		numberCell(func(r *row) int64 { return r.gene.Start }))
	s.add("end_position", "Gene end (bp)", "Gene's highest position", allPages, ofGene(0, nil),
		numberCell(func(r *row) int64 { return r.gene.End }))
	s.add("strand", "Strand", "Gene's strand: 1 or -1", allPages, ofGene(0, nil),
		numberCell(func(r *row) int64 { return r.gene.Strand }))
	s.add("band", "Karyotype band", "Band of the gene's 5' end", featurePage|homologPage,
		ofGene(genetable.GeneBand, s.needs(datakind.Bands)), textCell(func(r *row) string { return r.gene.Band }))

	var bases check
	if !s.summary.GC {
		bases = func(_ context.Context, d *dataset) error { return d.lacks(datakind.DNA, "DNA", advice.Data.NoDNA) }
	}
	s.add("percentage_gene_gc_content", "Gene % GC content", "Percentage of G and C in the gene, introns included",
		featurePage|homologPage, ofGene(genetable.GeneGC, bases),
		textCell(func(r *row) string { return r.gene.GC }))

	transcripts := func(r *row) int64 { return r.gene.TranscriptCount }
	count := s.add("transcript_count", "Transcript count", "Number of the gene's transcripts", allPages&^sequencePage,
		ofGene(genetable.GeneTranscriptCount, nil), numberCell(transcripts))
	s.addBound("transcript_count_greater_than", "Transcript count >=", "Keeps the genes with at least so many transcripts",
		atLeast, count.provider, transcripts)
	s.addBound("transcript_count_less_than", "Transcript count <=", "Keeps the genes with at most so many transcripts",
		atMost, count.provider, transcripts)

	biotype := s.add("gene_biotype", "Gene type", "Gene's biotype, such as protein_coding", allPages&^homologPage,
		ofGene(0, nil), textCell(func(r *row) string { return r.gene.Biotype }))
	s.addListFilter("biotype", "Type", biotype).options = optionsOf(holdings.Biotypes, "gene")

	annotator := s.add("source", "Source (gene)", "Who annotated the gene", featurePage, ofGene(0, nil),
		textCell(func(r *row) string { return r.gene.Source }))
	s.addListFilter("source", "Source (gene)", annotator).options = optionsOf(holdings.Sources, "gene")
}

// addListFilter adds a filter for an attribute with few values.
func (s *schema) addListFilter(name, display string, a *attribute) *filter {
	f := &filter{name: name, display: display, description: "Keeps the rows with any of these values of " + a.name,
		kind: listFilter, provider: a.provider, cell: a.cell}
	s.filters = append(s.filters, f)
	return f
}

// optionsOf returns the options of a filter on genes or transcripts. It leaves out the values of LRGs, which have no rows.
func optionsOf(list func(context.Context, *genomedb.Database, string) ([]string, error),
	object string) func(context.Context, *dataset) ([]string, error) {
	return func(ctx context.Context, d *dataset) ([]string, error) {
		values, err := list(ctx, d.species.Core(), object)

		isOfLRG := func(value string) bool { return genetable.IsLRG(value, value) }
		return slices.Sorted(slices.Values(slices.DeleteFunc(values, isOfLRG))), err
	}
}

func (s *schema) declareTranscripts() {
	const pages = allPages &^ homologPage
	plain := ofTranscript(genetable.TranscriptPlace, nil)

	names := s.needs(datakind.TranscriptNames)
	name := s.add("external_transcript_name", "Transcript name", "Transcript's name, such as BRAF-201", featurePage,
		ofTranscript(genetable.TranscriptName, names), textCell(func(r *row) string { return r.transcript.Name }))
	s.addIDFilter(name, "Transcript Name(s)", genetable.ByTranscriptName, "")
	s.add("external_transcript_source_name", "Source of transcript name", "Database that gave the transcript its name",
		featurePage, ofTranscript(genetable.TranscriptNameSource, names).withCheck(s.needs(datakind.NameSources)),
		textCell(func(r *row) string { return r.transcript.NameSource }))

	s.add("transcript_start", "Transcript start (bp)", "Transcript's lowest position", pages, plain,
		numberCell(func(r *row) int64 { return r.transcript.Start }))
	s.add("transcript_end", "Transcript end (bp)", "Transcript's highest position", pages, plain,
		numberCell(func(r *row) int64 { return r.transcript.End }))
	s.add("transcription_start_site", "Transcription start site (TSS)", "Position of the transcript's first base", pages,
		plain, numberCell(firstBase))
	s.add("transcript_length", "Transcript length (including UTRs and CDS)", "Sum of the lengths of the exons", pages,
		ofTranscript(genetable.TranscriptLength, nil), numberCell(func(r *row) int64 { return r.transcript.SplicedLength }))

	biotype := s.add("transcript_biotype", "Transcript type", "Transcript's biotype, such as retained_intron",
		featurePage|sequencePage, plain, textCell(func(r *row) string { return r.transcript.Biotype }))
	s.addListFilter("transcript_biotype", "Transcript Type", biotype).options = optionsOf(holdings.Biotypes, "transcript")

	annotator := s.add("transcript_source", "Source (transcript)", "Who annotated the transcript", featurePage,
		ofTranscript(genetable.TranscriptSource, nil), textCell(func(r *row) string { return r.transcript.Source }))
	s.addListFilter("transcript_source", "Source (transcript)", annotator).options =
		optionsOf(holdings.Sources, "transcript")
}

func firstBase(r *row) int64 {
	if r.transcript.Strand < 0 {
		return r.transcript.End
	}
	return r.transcript.Start
}

// transcriptFlags are the attributes of transcripts that are stored under a code. Each also has a boolean filter.
var transcriptFlags = []struct {
	data ensembl.Data

	code, name, display, filter, filterDisplay, what string
}{
	{datakind.SupportLevels, genetable.SupportLevel, "transcript_tsl", "Transcript support level (TSL)",
		"transcript_tsl", "Transcript Support Level (TSL)", "support levels"},
	{datakind.GencodeBasic, genetable.GencodeBasic, "transcript_gencode_basic", "GENCODE basic annotation",
		"transcript_gencode_basic", "GENCODE basic annotation", "GENCODE basic tags"},
	{datakind.GencodePrimary, genetable.GencodePrimary, "transcript_gencode_primary", "GENCODE primary annotation",
		"transcript_gencode_primary", "GENCODE primary annotation", "GENCODE primary tags"},
	{datakind.APPRIS, genetable.APPRIS, "transcript_appris", "APPRIS annotation",
		"transcript_appris", "APPRIS annotation", "APPRIS grades"},
	{datakind.MANE, genetable.MANESelect, "transcript_mane_select", "RefSeq match transcript (MANE Select)",
		"mane_select", "MANE Select", "MANE Select matches"},
	{datakind.MANE, genetable.MANEPlusClinical, "transcript_mane_plus_clinical",
		"RefSeq match transcript (MANE Plus Clinical)",
		"mane_plus_clinical", "MANE Plus clinical", "MANE Plus Clinical matches"},
}

func (s *schema) declareTranscriptFlags() {
	const keeps = "Keeps the transcripts that have this mark, or the others"

	canonical := s.add("transcript_is_canonical", "Ensembl Canonical", "1 for the gene's canonical transcript, else empty",
		featurePage, ofTranscript(0, nil), func(b []byte, r *row) []byte {
			if r.transcript.Canonical {
				return append(b, '1')
			}
			return b
		})
	s.filters = append(s.filters, &filter{name: canonical.name, display: canonical.display, description: keeps,
		kind: booleanFilter, provider: canonical.provider, cell: canonical.cell})

	for _, flag := range transcriptFlags {
		table := coreTable(func(r *genetable.Reader) { r.Attributes = append(r.Attributes, flag.code) },
			func(r *row) []genetable.Attribute { return r.transcript.AttributesOf(flag.code) })

		// An annotation file may tag a transcript without naming its match.
		hasValues, hasTags := s.summary.Attributes[flag.code]
		values := provider{level: transcriptLevel, table: table,
			check: s.needsPart(flag.data, hasValues, flag.what, advice.Data.NoCoreTables)}
		tags := provider{level: transcriptLevel, table: table,
			check: s.needsPart(flag.data, hasTags, flag.what, advice.Data.NoCoreTables)}

		s.add(flag.name, flag.display, "Transcript's entry among the "+flag.what, featurePage, values,
			textCell(func(r *row) string { return r.record.(*genetable.Attribute).Value }))
		s.filters = append(s.filters, &filter{name: flag.filter, display: flag.filterDisplay, description: keeps,
			kind: booleanFilter, provider: tags})
	}

	// Ensembl's mart has this attribute under another name than its filter. Scripts for this mart use both.
	primary := *s.attribute("transcript_gencode_primary")
	primary.description = "Another name of " + primary.name
	primary.name = "transcript_primary_basic"
	s.attributes = append(s.attributes, &primary)

	if s.hasTitlesOf116() {
		s.filter("transcript_gencode_basic").display = "GENCODE basic"
		s.filter("transcript_gencode_primary").display = "GENCODE primary"
	}
}

// exonParts are the stretches of an exon. Each gives the attributes NAME_start and NAME_end.
var exonParts = []struct {
	name, display, what string
	span                func(*genetable.ExonParts) genetable.Span
}{
	{"5_utr", "5' UTR", "exon's part of the 5' UTR, on the genome",
		func(p *genetable.ExonParts) genetable.Span { return p.UTR5 }},
	{"3_utr", "3' UTR", "exon's part of the 3' UTR, on the genome",
		func(p *genetable.ExonParts) genetable.Span { return p.UTR3 }},
	{"genomic_coding", "Genomic coding", "exon's coding part, on the genome",
		func(p *genetable.ExonParts) genetable.Span { return p.Coding }},
	{"cdna_coding", "cDNA coding", "exon's coding part, in the cDNA",
		func(p *genetable.ExonParts) genetable.Span { return p.InCDNA }},
	{"cds", "CDS", "exon's coding part, in the CDS",
		func(p *genetable.ExonParts) genetable.Span { return p.InCDS }},
}

func (s *schema) declareExons() {
	const pages = structurePage | sequencePage
	plain := provider{level: exonLevel}
	coding := provider{level: exonLevel, details: genetable.TranscriptCoding,
		check: s.needs(datakind.Proteins)}

	s.add("exon_chrom_start", "Exon region start (bp)", "Exon's lowest position", pages, plain,
		numberCell(func(r *row) int64 { return r.exon.Start }))
	s.add("exon_chrom_end", "Exon region end (bp)", "Exon's highest position", pages, plain,
		numberCell(func(r *row) int64 { return r.exon.End }))
	s.add("rank", "Exon rank in transcript", "Exon's number in reading direction, from 1", pages, plain,
		numberCell(func(r *row) int64 { return r.exon.Rank }))
	s.add("phase", "Start phase", "Bases of a codon that precede the exon; -1 if its start is not coding", pages, plain,
		numberCell(func(r *row) int64 { return r.exon.Phase }))
	s.add("end_phase", "End phase", "Bases of an unfinished codon at the exon's end; -1 if that is not coding", pages,
		plain, numberCell(func(r *row) int64 { return r.exon.EndPhase }))

	s.add("is_constitutive", "Constitutive exon", "1 if all transcripts of the gene have the exon, else 0", pages,
		provider{level: exonLevel, details: genetable.TranscriptCoding}, func(b []byte, r *row) []byte {
			if r.exon.Constitutive {
				return append(b, '1')
			}
			return append(b, '0')
		})

	s.add("cds_length", "CDS Length", "Length of the transcript's CDS, with its stop codon", pages, coding,
		positiveCell(func(r *row) int64 { return r.transcript.CDSLength }))

	for _, part := range exonParts {
		s.add(part.name+"_start", part.display+" start", "Lowest position of the "+part.what, pages, coding,
			positiveCell(func(r *row) int64 { return part.span(r.exon.Parts).Start }))
		s.add(part.name+"_end", part.display+" end", "Highest position of the "+part.what, pages, coding,
			positiveCell(func(r *row) int64 { return part.span(r.exon.Parts).End }))
	}
}
