package table

import (
	"slices"

	"mirrornet/pkg/genome/reader/genetable"
	"mirrornet/pkg/origin/ensembl"
	"mirrornet/pkg/origin/ensembl/shared/datakind"
	"mirrornet/pkg/protocol/idlist"
	"mirrornet/pkg/util/boolean"
)

// column is one column of a table. It sets one of text, number, list and product.
type column struct {
	name, description string
	// of returns the feature that the column describes. If a row has none, the cell is empty. Without of, every row
	// has a value.
	of       func(*genetable.Row) *genetable.Feature
	details  genetable.Details
	data     ensembl.Data // what it needs beside genes, or ""
	database string       // the external database that the column reads

	text    func(*genetable.Row) string
	number  func(*genetable.Row) int64
	list    func(*genetable.Row) []string
	product genetable.Product
}

func geneOf(r *genetable.Row) *genetable.Feature {
	if r.Gene == nil {
		return nil
	}
	return &r.Gene.Feature
}

func transcriptOf(r *genetable.Row) *genetable.Feature {
	if r.Transcript == nil {
		return nil
	}
	return &r.Transcript.Feature
}

func exonOf(r *genetable.Row) *genetable.Feature {
	if r.Exon == nil {
		return nil
	}
	return &r.Exon.Feature
}

// about sets the feature of some columns.
func about(of func(*genetable.Row) *genetable.Feature, columns []column) []column {
	for i := range columns {
		columns[i].of = of
	}
	return columns
}

var inputColumns = []column{
	{name: "input", description: "The ID from the request's list",
		text: func(r *genetable.Row) string { return r.Input }},
	{name: "match", description: "How the ID was found: stable_id, symbol, external_id, synonym, or other_version if " +
		"its version differs. not_found marks an unknown ID, too_many one with over 5,000 features, and no_rows one " +
		"without rows that pass the filters",
		text: func(r *genetable.Row) string { return string(r.Match) }},
}

// itemColumn can be chosen for a list of IDs.
var itemColumn = column{name: idlist.ItemColumn, description: "Number of the element of ids that the row answers, " +
	"counted from 1. Empty elements count too. The IDs of one element share its number. It needs a body in JSON",
	number: func(r *genetable.Row) int64 { return int64(r.Index) + 1 }}

func locationColumns(of func(*genetable.Row) *genetable.Feature, subject string) []column {
	return about(of, []column{
		{name: "chromosome", description: "Name of the chromosome or scaffold",
			text: func(r *genetable.Row) string { return of(r).On.Name }},
		{name: "start", description: "Lowest position of the " + subject + ", counted from 1",
			number: func(r *genetable.Row) int64 { return of(r).Start }},
		{name: "end", description: "Highest position of the " + subject + ", which it includes",
			number: func(r *genetable.Row) int64 { return of(r).End }},
		{name: "strand", description: "1 for the forward strand, -1 for the reverse strand",
			number: func(r *genetable.Row) int64 { return of(r).Strand }},
	})
}

var geneColumns = about(geneOf, []column{
	{name: "gene_id", description: "Stable ID of the gene",
		text: func(r *genetable.Row) string { return r.Gene.ID }},
	{name: "gene_version", description: "Version of the gene's stable ID",
		data:   datakind.GeneVersions,
		number: func(r *genetable.Row) int64 { return r.Gene.Version }},
	{name: "gene_name", description: "Symbol of the gene",
		data: datakind.Symbols,
		text: func(r *genetable.Row) string { return r.Gene.Name }},
	{name: "synonyms", description: "Former and other symbols of the gene", details: genetable.GeneSynonyms,
		data: datakind.Synonyms,
		list: func(r *genetable.Row) []string { return r.Gene.Synonyms }},
	{name: "gene_biotype", description: "Class of the gene, such as protein_coding or lncRNA",
		text: func(r *genetable.Row) string { return r.Gene.Biotype }},
	{name: "gene_description", description: "Full name of the gene", details: genetable.GeneDescription,
		data: datakind.Descriptions,
		text: func(r *genetable.Row) string { return r.Gene.Description }},
	{name: "gene_source", description: "Who annotated the gene",
		text: func(r *genetable.Row) string { return r.Gene.Source }},
	{name: "canonical_transcript_id", description: "Stable ID of the transcript that represents the gene",
		details: genetable.GeneCanonical,
		text:    func(r *genetable.Row) string { return r.Gene.Canonical }},
	{name: "on_reference", description: "1 on the reference assembly, 0 on a patch or an alternative haplotype",
		number: func(r *genetable.Row) int64 { return boolean.Int64(r.Gene.Reference) }},
})

var transcriptColumns = about(transcriptOf, []column{
	{name: "transcript_id", description: "Stable ID of the transcript",
		text: func(r *genetable.Row) string { return r.Transcript.ID }},
	{name: "transcript_version", description: "Version of the transcript's stable ID", details: genetable.TranscriptSource,
		data:   datakind.TranscriptVersions,
		number: func(r *genetable.Row) int64 { return r.Transcript.Version }},
	{name: "transcript_name", description: "Name of the transcript, such as BRAF-201", details: genetable.TranscriptName,
		data: datakind.TranscriptNames,
		text: func(r *genetable.Row) string { return r.Transcript.Name }},
	{name: "transcript_biotype", description: "Class of the transcript, such as protein_coding or retained_intron",
		text: func(r *genetable.Row) string { return r.Transcript.Biotype }},
	{name: "transcript_source", description: "Who annotated the transcript", details: genetable.TranscriptSource,
		text: func(r *genetable.Row) string { return r.Transcript.Source }},
	{name: "transcript_length", description: "Bases in the transcript's exons", details: genetable.TranscriptLength,
		data:   datakind.Exons,
		number: func(r *genetable.Row) int64 { return r.Transcript.SplicedLength }},
	{name: "exon_count", description: "Number of the transcript's exons", details: genetable.TranscriptExons,
		data:   datakind.Exons,
		number: func(r *genetable.Row) int64 { return int64(len(r.Transcript.Exons)) }},
	{name: "tss", description: "Position of the transcription start site", number: startSite},
	{name: "protein_id", description: "Stable ID of the transcript's protein", details: genetable.TranscriptProtein,
		data: datakind.Proteins,
		text: func(r *genetable.Row) string { return r.Transcript.Protein }},
	{name: "protein_version", description: "Version of the protein's stable ID", details: genetable.TranscriptProtein,
		data:   datakind.ProteinVersions,
		number: func(r *genetable.Row) int64 { return r.Transcript.ProteinVersion }},
	{name: "canonical", description: "1 if the transcript represents its gene, otherwise 0",
		number: func(r *genetable.Row) int64 { return boolean.Int64(r.Transcript.Canonical) }},
	{name: "mane", description: "MANE_Select or MANE_Plus_Clinical, if the transcript is in that set",
		data:    datakind.MANE,
		details: genetable.TranscriptMANE,
		text:    func(r *genetable.Row) string { return r.Transcript.MANE }},
	{name: "mane_match", description: "ID of a MANE transcript in the other gene set, usually RefSeq",
		data:    datakind.MANEMatches,
		details: genetable.TranscriptMANE,
		text:    func(r *genetable.Row) string { return r.Transcript.MANEMatch }},
	{name: "tsl", description: "Transcript support level, from 1 (best) to 5, or NA", details: genetable.TranscriptFlags,
		data: datakind.SupportLevels,
		text: func(r *genetable.Row) string { return r.Transcript.SupportLevel }},
	{name: "appris", description: "APPRIS grade, such as principal1", details: genetable.TranscriptFlags,
		data: datakind.APPRIS,
		text: func(r *genetable.Row) string { return r.Transcript.APPRIS }},
	{name: "gencode_basic", description: "1 if the transcript is in GENCODE Basic, otherwise 0",
		data:    datakind.GencodeBasic,
		details: genetable.TranscriptFlags,
		number:  func(r *genetable.Row) int64 { return boolean.Int64(r.Transcript.GencodeBasic) }},
	{name: "gencode_primary", description: "1 if the transcript is in GENCODE Primary, otherwise 0",
		data:    datakind.GencodePrimary,
		details: genetable.TranscriptFlags,
		number:  func(r *genetable.Row) int64 { return boolean.Int64(r.Transcript.GencodePrimary) }},
})

func startSite(r *genetable.Row) int64 {
	if r.Transcript.Strand < 0 {
		return r.Transcript.End
	}
	return r.Transcript.Start
}

var exonColumns = about(exonOf, []column{
	{name: "exon_id", description: "Stable ID of the exon",
		text: func(r *genetable.Row) string { return r.Exon.ID }},
	{name: "exon_version", description: "Version of the exon's stable ID",
		data:   datakind.GeneVersions, // files have both or neither
		number: func(r *genetable.Row) int64 { return r.Exon.Version }},
	{name: "exon_rank", description: "Number of the exon in its transcript, counted from the 5' end",
		number: func(r *genetable.Row) int64 { return r.Exon.Rank }},
	{name: "phase", description: "Bases of the exon's first codon that lie in the previous exon; " +
		"-1 if it starts in a UTR or does not code",
		number: func(r *genetable.Row) int64 { return r.Exon.Phase }},
	{name: "end_phase", description: "Bases of an unfinished last codon that lie in the exon; -1 if it ends in a UTR " +
		"or does not code",
		number: func(r *genetable.Row) int64 { return r.Exon.EndPhase }},
})

// In the table of cross-references, each row with a gene has one.
var xrefColumns = about(geneOf, []column{
	{name: "external_db", description: "Name of the external database, such as HGNC",
		text: func(r *genetable.Row) string { return r.Xref.Database }},
	{name: "external_id", description: "Accession in the external database",
		text: func(r *genetable.Row) string { return r.Xref.Accession }},
	{name: "external_name", description: "Label in the external database",
		text: func(r *genetable.Row) string { return r.Xref.Label }},
	{name: "external_description", description: "Description in the external database", details: genetable.XrefDescription,
		text: func(r *genetable.Row) string { return r.Xref.Description }},
	{name: "object_type", description: "What the record belongs to: gene, transcript or translation",
		text: func(r *genetable.Row) string { return r.Xref.ObjectType }},
})

var geneXrefColumns = about(geneOf, []column{
	accessionColumn("hgnc_id", "HGNC IDs of the gene", "HGNC", genetable.GeneXrefs),
	accessionColumn("entrez_id", "NCBI Gene (Entrez) IDs of the gene", "EntrezGene", genetable.GeneXrefs),
})

var transcriptXrefColumns = about(transcriptOf, []column{
	accessionColumn("refseq_mrna", "RefSeq mRNAs that match the transcript", "RefSeq_mRNA", genetable.TranscriptXrefs),
	accessionColumn("ccds_id", "CCDS IDs of the transcript", "CCDS", genetable.TranscriptXrefs),
	accessionColumn("uniprot_id", "UniProtKB/Swiss-Prot accessions of the protein", "Uniprot/SWISSPROT",
		genetable.TranscriptXrefs|genetable.ProteinXrefs),
})

// accessionColumn lists the accessions that a gene or a transcript has in one external database.
func accessionColumn(name, description, database string, details genetable.Details) column {
	list := func(r *genetable.Row) (accessions []string) {
		xrefs := r.Gene.Xrefs
		if details != genetable.GeneXrefs {
			xrefs = r.Transcript.Xrefs
		}

		for _, x := range xrefs {
			if x.Database == database && !slices.Contains(accessions, x.Accession) {
				accessions = append(accessions, x.Accession)
			}
		}
		return accessions
	}
	return column{name: name, description: description, details: details, database: database,
		data: datakind.External(database), list: list}
}
