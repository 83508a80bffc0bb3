package gff

// Annotation is the gene set of one file. Every gene has a transcript, and every transcript has an exon.
type Annotation struct {
	Format    string // GFF3 or GTF
	Header    Header
	Sequences []*Sequence // all that the file names, in the order of their first mention
	Genes     []*Gene     // sorted by Sequence.Index, then by start
	Inferred  []Finding   // what the file left out or had wrong, and the reader supplied
	Skipped   []Finding   // rows that became no part of a gene
	Omitted   []*Omitted  // sorted by line
	Warnings  []Warning
	Files     []File
	FASTALine int // the line where the last sequences begin, or 0

	HasGeneBiotypes, HasTranscriptBiotypes bool // the file states any
}

// Header is what the file says about the genome. Unknown fields are empty.
type Header struct {
	Species      string // scientific or common name
	TaxonID      int
	Assembly     string // GRCh38
	AssemblyName string // GRCh38.p14
	Accession    string // GCA_000001405.29
	AssemblyDate string // 2013-12
	GeneSetDate  string
	Prokaryote   bool // the file comes from a program or archive that annotates only bacteria and archaea
}

// Sequence is a chromosome, scaffold or contig as the annotation describes it.
type Sequence struct {
	Index       int // in Annotation.Sequences
	Name        string
	Aliases     []string // from Alias, chromosome and Name of its region row
	Length      int      // declared length, or 0
	Kind        string   // chromosome or scaffold, or "" if the file does not tell
	Location    string   // mitochondrion, chloroplast, plastid or plasmid, as NCBI's genome attribute, or ""
	Circular    bool
	GeneticCode int // the commonest transl_table of its CDS rows, or 0
	Line        int // of its length, or else of its first mention
}

// Segment is a stretch of a sequence: 1-based and inclusive, with Start <= End. On a circular sequence, positions may
// lie past the end.
type Segment struct {
	Start, End uint32
	Strand     int8 // 1 or -1
}

// Len returns the number of bases.
func (s Segment) Len() int { return int(s.End) - int(s.Start) + 1 }

// ID identifies a feature. Name has no type prefix, such as "gene:" or "rna-", and no version, unless these are
// part of Ensembl's stable ID.
type ID struct {
	Name    string
	Version int32 // 0 if there is none
}

// Xref is a reference to another database, such as GeneID:945803.
type Xref struct {
	Database, Accession string
}

// Gene is a gene. Its segment spans its transcripts.
type Gene struct {
	Segment
	Naming
	ID          ID       // unique among the genes
	OtherIDs    []string // further identifiers in the file: the ID attribute as written, locus_tag
	Symbol      string
	Synonyms    []string
	Description string
	Biotype     string // as Ensembl names it
	Source      string
	LogicName   string
	Xrefs       []Xref
	Sequence    *Sequence
	Transcripts []*Transcript
	Line        int

	extraCopy bool // Liftoff found it beside the main copy
}

// Transcript is a transcript. Its segment spans its exons.
type Transcript struct {
	Segment
	Naming
	ID           ID // unique among the transcripts
	OtherIDs     []string
	Name         string
	Biotype      string
	Source       string
	Tags         []string // as Ensembl's GTF spells them, such as MANE_Select; transcripts share the slice
	SupportLevel string   // transcript_support_level
	Xrefs        []Xref
	Exons        []Exon // from 5' to 3'; they overlap or leave a tiny gap where the ribosome slips
	CDS          *CDS   // nil for a non-coding transcript
	Line         int

	Indels           []Indel // of its RefSeq record, from 5' to 3'
	NumberingDiffers bool    // its RefSeq record may have other c. or n. numbers, in spite of Indels
	LacksCDS         bool    // the file calls it coding, but has no CDS rows for it

	hasRow, geneHasRow bool // in the file
}

// Indel is a place where a RefSeq record has more or fewer bases than the spliced exons. One of its counts is 0.
type Indel struct {
	Start    int // in the spliced exons: the first deleted base, or the base after the insertion
	Deleted  int
	Inserted int // the annotation does not tell which bases
}

// Exon is an exon of one transcript.
type Exon struct {
	Segment
	ID ID // empty if the file has none
}

// CDS is the coding part of a transcript.
type CDS struct {
	Naming
	ID          ID // of the protein; unique among the proteins
	OtherIDs    []string
	Xrefs       []Xref
	Start, End  int  // in the spliced transcript, 1-based and inclusive, with the stop codon if the file has it
	Phase       int8 // bases before the first whole codon, as in column 8
	GeneticCode int  // transl_table, or 0
	Recodings   []Recoding
}

// Recoding is a codon that is not read as the genetic code says, such as selenocysteine.
type Recoding struct {
	Position int  // of the codon's first base in the spliced transcript, 1-based
	Residue  byte // one-letter code; '*' for a stop
}

// Omitted is a transcript that was left out, because its rows contradict each other.
type Omitted struct {
	ID     string
	Names  []string // of it, its protein and its gene, unless a loaded feature has them
	Places []Place  // one for each sequence that it has rows on
	Exons  []Place  // its rows of exons and their parts
	Cause  string
	Line   int
}

// Place is a segment of a sequence.
type Place struct {
	Sequence *Sequence
	Segment
}

// Warning is a sign that the result is not what the file means.
type Warning struct {
	Code      string
	Message   string // with the count, the first line and what to do
	Count     int
	FirstLine int
}

// Finding counts the cases of one kind, for the load's report.
type Finding struct {
	What      string // reads well after the count: "transcripts for CDS rows without one"
	Count     int
	FirstLine int
}
