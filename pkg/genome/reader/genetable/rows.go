// Package genetable reads the tables of genes, transcripts, exons and cross-references from a core database.
//
// An [Export] first lists the genes that it needs. It then loads them a page at a time, each with its transcripts,
// exons and cross-references, and filters them in memory. So a gene's fields are read once, however many rows repeat
// them, and no query is open while a client is slow to read.
//
// A [Reader] hands out such pages whole, for a caller that makes its own rows. [Choose] and [ChooseIntervals] find the
// genes for it, and [SummaryOf] tells which fields a database can fill.
package genetable

import (
	"strconv"

	"mirrornet/pkg/genome/bio/cdna"
	"mirrornet/pkg/genome/reader/assembly"
)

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
	XrefEvidence
	GeneXrefSynonyms // Gene.Synonyms, from all cross-references of the gene and not only from its name
	GeneNameSource
	GeneBand
	GeneGC
	GeneTranscriptCount
	GeneTranscripts      // for a [Reader]; each detail of a transcript implies it
	TranscriptNameSource // and name
	TranscriptCoding     // Transcript.CDSLength, Exon.Parts and Exon.Constitutive; implies exons and protein
	ProteinInterPro
	TranscriptLength // Transcript.SplicedLength, which TranscriptExons sets too
	BareTranscripts  // for a [Reader]: no position, strand or biotype, without exons or TranscriptPlace
	TranscriptPlace
	XrefNegation // Xref.Negated, which XrefEvidence sets too
)

// None stands for a number that is missing, such as the version of an unversioned feature.
const None = -1 << 31

// Row is one row of a table. The features below its level are nil. All are nil in the row of an input without results.
type Row struct {
	Answer // only in the rows of a list of IDs

	Gene       *Gene
	Transcript *Transcript // nil for a gene's own cross-reference
	Exon       *Exon
	Xref       *Xref
}

// Answer tells which input a row answers.
type Answer struct {
	Input string // the whole input, or one of its parts
	Index int    // of the whole input in its list, from 0
	Match Match
}

// Feature holds what genes, transcripts and exons have in common.
type Feature struct {
	ID                 string
	Version            int64
	On                 *assembly.Sequence
	Start, End, Strand int64

	key, sequence int64
}

// Key tells the features of one kind and one database apart, also those without an ID.
func (f *Feature) Key() int64 { return f.key }

// Versioned appends a version to an ID, unless it is [None] or 0.
func Versioned(id string, version int64) string {
	if id == "" || version <= 0 {
		return id
	}
	return id + "." + strconv.FormatInt(version, 10)
}

// Gene is a current gene.
type Gene struct {
	Feature
	Name, Biotype, Source string // Name is empty if the gene has none
	Description           string // with its [Source:…]
	Canonical             string // stable ID of the canonical transcript
	Reference             bool   // not on a patch or an alternative haplotype
	Synonyms              []string
	Xrefs                 []Xref

	NameSource      string // display name of the external database that gave the name
	Band            string // of the karyotype, at the gene's 5' end, such as q13.33
	GC              string // percentage with two decimals; empty if the bases are unknown
	TranscriptCount int64  // of all current transcripts, chosen or not

	canonicalKey int64
	transcripts  []*Transcript
	isPart       bool // it has only the transcripts of one name
}

// Transcripts returns the transcripts that were read.
func (g *Gene) Transcripts() []*Transcript { return g.transcripts }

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

	NameSource    string
	SplicedLength int64       // the bases of all exons
	CDSLength     int64       // with the stop codon; 0 without a protein
	Attributes    []Attribute // those of Reader.Attributes, sorted
	Domains       []Domain    // those of Reader.Analyses, sorted by analysis and position
	InterPro      []Domain    // the features of any analysis that InterPro lists, under its IDs

	proteinKey  int64 // read only with ProteinXrefs
	geneKey     int64
	page        map[int64]*Transcript // those that were loaded with it
	hasProtein  bool
	translation cdna.Translation[int64] // on the exons, by their keys
}

// Attribute is an attribute of a transcript, with its whole value.
type Attribute struct{ Code, Value string }

// Domain is a feature of a protein.
type Domain struct {
	Analysis          string // logic name in lower case, such as pfam; empty for an entry of InterPro
	ID                string
	Name, Description string // only of an entry of InterPro
	Start, End        int64  // in the protein
}

// Exon is an exon at its place in one transcript.
type Exon struct {
	Feature
	Rank, Phase, EndPhase int64
	Constitutive          bool
	Parts                 *ExonParts // not nil if TranscriptCoding was read
}

// ExonParts divides an exon by the translation of its transcript. All are zero without a protein.
type ExonParts struct {
	UTR5, Coding, UTR3 Span // on the genome, with Start ≤ End on either strand
	InCDNA, InCDS      Span // the coding part
}

// Span is a range of positions from 1, with both ends. The zero value stands for none.
type Span struct{ Start, End int64 }

// Xref is a record of an external database.
type Xref struct {
	ObjectType                              string // gene, transcript or translation
	Database, Accession, Label, Description string
	Evidence                                []string // the codes of an ontology's term, such as IEA; sorted

	// Negated is set if all object xrefs say that the feature does NOT have the term. It is read with Evidence, which has
	// only the codes of the other object xrefs.
	Negated bool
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
