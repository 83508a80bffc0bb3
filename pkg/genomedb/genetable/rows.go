// Package genetable reads the rows of the tables of genes, transcripts, exons and cross-references from a core database.
//
// An [Export] first lists the genes that it needs. It then loads them a page at a time, each with its transcripts,
// exons and cross-references, and filters them in memory. So a gene's fields are read once, however many rows repeat
// them, and no query is open while a client is slow to read.
package genetable

import "mirrornet/pkg/genomedb/assembly"

// Level is the subject of a table's rows.
type Level int

const (
	Genes Level = iota
	Transcripts
	Exons
	Xrefs
)

// Details is a set of optional fields. Each costs a join or a query.
type Details uint

const (
	GeneDescription Details = 1 << iota
	GeneSynonyms
	GeneCanonical
	GeneXrefs
	TranscriptName
	TranscriptSource // and version
	TranscriptProtein
	TranscriptMANE
	TranscriptFlags // support level, APPRIS and GENCODE sets
	TranscriptExons
	TranscriptXrefs
	ProteinXrefs
	XrefDescription
)

// None stands for a number that is missing, such as the version of an unversioned feature.
const None = -1 << 31

// Row is one row of a table. The features below its level are nil. All are nil in the row of an input without results.
type Row struct {
	Input string // only in the rows of a list of IDs
	Match Match

	Gene       *Gene
	Transcript *Transcript // nil for a gene's own cross-reference
	Exon       *Exon
	Xref       *Xref
}

// Feature holds what genes, transcripts and exons have in common.
type Feature struct {
	ID                 string
	Version            int64
	On                 *assembly.Sequence
	Start, End, Strand int64

	key, sequence int64
}

// Gene is a current gene.
type Gene struct {
	Feature
	Name, Biotype, Source, Description string
	Canonical                          string // stable ID of the canonical transcript
	Reference                          bool   // not on a patch or an alternative haplotype
	Synonyms                           []string
	Xrefs                              []Xref

	canonicalKey int64
	transcripts  []*Transcript
}

// Transcript is a current transcript.
type Transcript struct {
	Feature
	Name, Biotype, Source string
	Canonical             bool
	Protein               string // stable ID of the canonical translation
	ProteinVersion        int64

	MANE, MANEMatch              string // the set, and the equal transcript of the other gene set
	SupportLevel, APPRIS         string
	GencodeBasic, GencodePrimary bool

	Exons []Exon // in reading direction
	Xrefs []Xref // its own, and then those of its protein

	geneKey int64
	page    map[int64]*Transcript // those that were loaded with it
}

// Exon is an exon at its place in one transcript.
type Exon struct {
	Feature
	Rank, Phase, EndPhase int64
}

// Xref is a record of an external database.
type Xref struct {
	ObjectType                              string // gene, transcript or translation
	Database, Accession, Label, Description string
}

// Match says how an input was found, or why it has no rows.
type Match string

const (
	byStableID   Match = "stable_id"
	bySymbol     Match = "symbol"
	byExternalID Match = "external_id"
	bySynonym    Match = "synonym"
	otherVersion Match = "other_version"
	tooMany      Match = "too_many"
	notFound     Match = "not_found"
	noRows       Match = "no_rows"
)
