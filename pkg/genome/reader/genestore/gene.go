// Package genestore reads genes with the transcript models that consequence prediction needs.
//
// A [Reader] finds genes by position in an [Index] and reads them in batches. It has two ways, with equal results. It
// can build the models from the tables of any core or otherfeatures database, in about eight queries. Or it can decode
// the records that [Prepare] made from those tables when the database was loaded, in one query.
//
// # Stored format
//
// [IndexTable] has one row for each sequence, and [GeneTable] one for each gene. Both have the columns id and record.
// The genes of a sequence have consecutive IDs, in the order of their starts. A gene that crosses the origin of a
// circular sequence is stored once for each side.
//
// An index record begins with the [Version] in one byte. Each record ends with a CRC-32C of its ID and its other bytes.
// index.go and encode.go describe what lies between. A sequence without an index of this version is read from the
// tables.
package genestore

import (
	"unsafe"

	"mirrornet/pkg/genome/bio/effect"
	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/reader/annotation"
	"mirrornet/pkg/genome/reader/assembly"
)

// Reader reads the genes of one database. It is safe for concurrent use.
type Reader struct {
	DB       *genomedb.Database
	Assembly *assembly.Assembly // of the species' core database
	RefSeq   bool               // DB is an otherfeatures database
}

// Details selects the optional fields of transcripts.
type Details struct {
	References bool // CCDS, RefSeq and the UniProt accessions
	Domains    bool
}

// Gene is a gene on a top-level sequence.
type Gene struct {
	Key int64 // primary key
	annotation.Gene

	// Transcripts are sorted by primary key. Their Collection, Phenotype and Predictions are not set.
	Transcripts []annotation.Transcript
	Omitted     []Omitted
}

// Omitted is a transcript that cannot be modelled.
type Omitted struct {
	ID     string
	Reason string
	Parts  []effect.Range // two if the transcript crosses the origin of a circular sequence
}

// Size estimates the gene's memory in bytes.
func (g *Gene) Size() int64 {
	const (
		text       = int(unsafe.Sizeof(""))
		transcript = int(unsafe.Sizeof(annotation.Transcript{}) + unsafe.Sizeof(effect.Prepared{}) +
			unsafe.Sizeof(effect.Transcript{}))
		identifiers = 120 // of a transcript and its protein, with and without versions
		exon        = 80  // a Prepared holds it in three forms
		accession   = text + 16
		domain      = int(unsafe.Sizeof(annotation.Domain{})) + 8
		omitted     = int(unsafe.Sizeof(Omitted{})) + 100
	)

	size := int(unsafe.Sizeof(*g)) + len(g.GeneID) + len(g.Symbol) + len(g.HGNC) + omitted*len(g.Omitted)
	for i := range g.Transcripts {
		t := &g.Transcripts[i]
		size += transcript + identifiers + exon*len(t.Exons) + domain*len(t.Domains)
		size += accession * (len(t.RefSeq) + len(t.SwissProt) + len(t.TrEMBL) + len(t.UniParc) + len(t.Isoform))

		size += len(t.Spliced) + len(t.Protein)
		if t.StartPhase > 0 { // the padded CDS is a copy
			size += t.CodingEnd - t.CodingStart
		}

		for _, a := range t.Attributes {
			size += 2*text + len(a.Value)
		}
	}
	return int64(size + size/8) // the allocator rounds sizes up
}
