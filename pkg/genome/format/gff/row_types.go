package gff

import (
	"cmp"
	"strings"
)

// kind is the role of a row in a gene model.
type kind uint8

const (
	kindExon kind = iota
	kindCDS
	kindUTR
	kindStartCodon
	kindStopCodon
	kindSelenocysteine
	kindIntron
	kindTranscript
	kindGene
	kindSequence
	kindUnknown   // a transcript if exons or a CDS name it as their parent
	kindUnrelated // never a part of a gene
)

const proteinCoding = "protein_coding"

// rowType is a value of column 3.
type rowType struct {
	name    string // in lower case
	kind    kind
	biotype string // that the type implies, or ""
	skipped string // the finding for rows that are not used
}

var typesByAccession = map[string]string{
	"so:0000704": "gene", "so:0000234": "mrna", "so:0000673": "transcript", "so:0000147": "exon", "so:0000316": "cds",
}

// biotypes gives Ensembl's names for the terms of NCBI and the Sequence Ontology, which are in lower case.
var biotypes = map[string]string{
	"mrna": proteinCoding, "protein_coding": proteinCoding, "protein-coding": proteinCoding,
	"trna": "tRNA", "rrna": "rRNA", "tmrna": "tmRNA", "ncrna": "ncRNA",
	"snrna": "snRNA", "snorna": "snoRNA", "scrna": "scRNA", "scarna": "scaRNA", "pirna": "piRNA",
	"lnc_rna": "lncRNA", "lncrna": "lncRNA", "lincrna": "lincRNA",
	"mirna": "miRNA", "mirna_primary_transcript": "miRNA",
	"pseudogene": "pseudogene", "pseudogenic_transcript": "pseudogene",
	"pseudogenic_trna": "tRNA_pseudogene", "pseudogenic_rrna": "rRNA_pseudogene",
	"nmd_transcript_variant": "nonsense_mediated_decay", "processed_transcript": "processed_transcript",
	"v_gene_segment": "IG_V_gene", "v_segment": "IG_V_gene", "v_segment_pseudogene": "IG_V_pseudogene",
	"d_gene_segment": "IG_D_gene", "d_segment": "IG_D_gene", "d_segment_pseudogene": "IG_D_pseudogene",
	"j_gene_segment": "IG_J_gene", "j_segment": "IG_J_gene", "j_segment_pseudogene": "IG_J_pseudogene",
	"c_gene_segment": "IG_C_gene", "c_region": "IG_C_gene", "c_region_pseudogene": "IG_C_pseudogene",

	// These say nothing of the product.
	"transcript": "", "primary_transcript": "", "rna": "", "other": "",
}

func (r *reader) typeOf(column []byte) *rowType {
	typ := r.types[string(column)]
	if typ != nil {
		return typ
	}

	written := unescape(column)
	name := strings.ToLower(written)
	name = cmp.Or(typesByAccession[name], name)

	biotype, listed := biotypes[strings.TrimSuffix(name, "_gene")]
	if !listed && strings.HasSuffix(name, "rna") {
		biotype = written
	}

	typ = &rowType{name: name, kind: kindOf(name), biotype: biotype, skipped: "rows of type " + written}
	r.types[string(column)] = typ

	return typ
}

func kindOf(name string) kind {
	switch name {
	case "exon", "pseudogenic_exon", "noncoding_exon":
		return kindExon
	case "cds":
		return kindCDS
	case "utr", "five_prime_utr", "three_prime_utr", "5utr", "3utr", "5'utr", "3'utr", "5'-utr", "3'-utr",
		"utr5", "utr3", "utr_5", "utr_3":
		return kindUTR
	case "start_codon":
		return kindStartCodon
	case "stop_codon":
		return kindStopCodon
	case "selenocysteine", "stop_codon_redefined_as_selenocysteine":
		return kindSelenocysteine
	case "intron":
		return kindIntron
	case "region", "chromosome", "scaffold", "supercontig", "contig", "plasmid", "source", "databank_entry":
		return kindSequence
	case "biological_region", "match_part", "repeat_region", "enhancer", "silencer", "polypeptide", "protein":
		return kindUnrelated
	}

	switch {
	case strings.HasSuffix(name, "gene"):
		return kindGene
	case strings.HasSuffix(name, "rna"), strings.HasSuffix(name, "transcript"), strings.HasSuffix(name, "gene_segment"):
		return kindTranscript
	case strings.HasSuffix(name, "match"):
		return kindUnrelated
	default:
		return kindUnknown
	}
}

// ensemblBiotype returns Ensembl's name for a biotype of the file, or "" if it says nothing.
func ensemblBiotype(written string) string {
	biotype, listed := biotypes[strings.ToLower(written)]
	if listed {
		return biotype
	}

	return written
}

func isPseudogene(biotype string) bool { return strings.HasSuffix(biotype, "pseudogene") }

// transcriptBiotype chooses the biotype of a transcript whose row has none.
func transcriptBiotype(typ *rowType, geneBiotype string, coding, pseudo bool) string {
	implied := typ.biotype
	isSegment := strings.HasPrefix(implied, "IG_")

	switch {
	case coding && isSegment:
		return implied
	case coding:
		return proteinCoding
	case isPseudogene(geneBiotype):
		return geneBiotype
	case pseudo:
		return "pseudogene"
	case implied != "" && implied != proteinCoding:
		return implied
	case geneBiotype == proteinCoding, implied == proteinCoding:
		return "processed_transcript"
	default:
		return cmp.Or(geneBiotype, "misc_RNA")
	}
}

// receptorBiotype tells the gene segments of T-cell receptors from those of immunoglobulins. NCBI does not.
func receptorBiotype(biotype, symbol string) string {
	segment, isSegment := strings.CutPrefix(biotype, "IG_")
	if isSegment && strings.HasPrefix(strings.ToUpper(symbol), "TR") {
		return "TR_" + segment
	}

	return biotype
}
