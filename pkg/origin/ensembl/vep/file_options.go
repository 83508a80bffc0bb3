package vep

import (
	"context"
	"sync/atomic"

	"mirrornet/pkg/origin/ensembl/vep/input"
	"mirrornet/pkg/origin/ensembl/vep/output"
)

// FileOptions holds the options of VEP's command line that the REST API lacks. A stream takes them from
// [ensembl.Call.Local].
type FileOptions struct {
	// These options shape VCF and TSV.
	Table         Table
	Fields        []string // if set, the only fields, in this order
	TotalLength   bool     // positions end with the length of the sequence, as in 14/203
	NoEscape      bool     // = is not written as %3D
	GenePhenotype bool     // add the field GENE_PHENO
	HGVSg         bool     // add the field HGVSg
	Raw           bool     // a formula in TSV gets no apostrophe
	InfoKey       string   // if set, it replaces the name CSQ

	// Appended makes TSV the input's own table, with a result after each row. It needs Remark and OfferColumns.
	Appended bool
	// OfferColumns, if set beside Remark, is told how the command line chooses other columns of the input's table.
	OfferColumns func(advice string)

	// Assembly, if set, is told what all lines say about their assembly. The caller must not wait for a line's result
	// before it gives the next line.
	Assembly *AssemblyCensus
	// ReadAgain, if set beside Assembly, runs the request on the whole input once more, with other options and for no
	// output. It is called if some lines raise a doubt, so that a file is never judged by a part.
	ReadAgain  func(context.Context, FileOptions) error
	onlyCounts bool // the lines are read for Assembly alone

	RefAllele bool // add the field REF_ALLELE, which is ref_allele in JSON
	KeepInput bool // JSON repeats each line of the input as it is, with its tabs

	// With one of these, a variant has one result for all its alleles and features.
	MostSevere bool // it has the most severe term
	Summary    bool // it has all terms

	// Command, if set, stands in the header in place of the request's parameters.
	Command string
	// Unmet, if set, returns warnings for the header. It is called after EmptyField.
	Unmet func() []string

	CodingOnly   bool // keep only the consequences in a CDS
	NoIntergenic bool // keep no consequence of an intergenic allele
	FilterCommon bool // leave out the alleles with a frequency of 1% or more; see GlobalFrequency

	// Remark, if set, is told a sentence about how the whole input was read. It is no warning.
	Remark func(sentence string)
	// EmptyField, if set, is told each of Fields that the data and the options do not provide.
	EmptyField func(name string)
	// CommonLines, if set, counts the lines that FilterCommon leaves out.
	CommonLines *atomic.Int64
	// GuardedCells, if set, counts the cells of TSV that get an apostrophe as formulas.
	GuardedCells *atomic.Int64
	// Tables, if set, is told what the score tables give.
	Tables *TableReport
	// Gaps, if set, is told which sequences lack known variants or frequencies.
	Gaps *GapReport
}

// AssemblyCensus judges the assembly of an input by all its lines.
type AssemblyCensus = input.Census

// AssemblyFinding tells the likely cause for which an [AssemblyCensus] refuses an input.
type AssemblyFinding = input.Finding

// Table is a layout of TSV.
type Table = output.Table

const (
	OwnTable   = output.OwnTable   // for spreadsheets
	TabTable   = output.TabTable   // that of vep --tab
	ExtraTable = output.ExtraTable // VEP's default, whose last column has the other fields as NAME=VALUE
)
