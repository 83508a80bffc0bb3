package annotation

import (
	"context"

	"mirrornet/pkg/genome/bio/effect"
	"mirrornet/pkg/genome/reader/variation"
)

// Transcript is a prepared transcript with its metadata. Missing values are empty.
type Transcript struct {
	*effect.Prepared
	Gene
	Source     string // annotation source, such as havana or BestRefSeq
	Collection string // Ensembl or RefSeq; set only in the merged collection
	Canonical  bool
	// Uncurated marks entries of the RefSeq set that are not RefSeq transcripts, such as ESTs. Responses omit them.
	Uncurated bool
	// BAMEdit is the result of correcting a RefSeq transcript's sequence from its alignment: ok, failed or "".
	BAMEdit string

	CCDS                                string   // with its version
	RefSeq                              []string // RefSeq accessions
	SwissProt, TrEMBL, UniParc, Isoform []string // UniProt accessions
	Attributes                          []Attribute
	Domains                             []Domain

	// Predictions returns the [variation.SIFT] or [variation.PolyPhen] scores for all substitutions in the protein, or
	// nil if they are missing. The field is nil if the transcript has no scores at all.
	Predictions func(ctx context.Context, analysis string) (*variation.Predictions, error)
}

// Gene is a transcript's gene.
type Gene struct {
	GeneID      string
	GeneVersion int
	GeneRange   effect.Range
	// Symbol comes from SymbolSource, such as HGNC. HGNC is the gene's HGNC ID as stored: HGNC:6284 or 6284.
	Symbol, SymbolSource, HGNC string
	Phenotype                  bool // a phenotype or disease is known for the gene
}

// Attribute is a transcript attribute, such as TSL: tsl1.
type Attribute struct{ Code, Value string }

// Domain is a protein domain, such as Pfam: PF00250.
type Domain struct {
	effect.Range
	Program, ID string
}

// Attribute returns the value of the first attribute with the given code.
func (t *Transcript) Attribute(code string) (value string, ok bool) {
	for _, a := range t.Attributes {
		if a.Code == code {
			return a.Value, true
		}
	}
	return "", false
}
