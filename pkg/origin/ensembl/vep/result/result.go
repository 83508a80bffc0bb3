// Package result holds the consequences that annotation passes to output, their JSON, and the limit of their size.
package result

import (
	"encoding/json"
	"math"
	"regexp"
	"strconv"

	"mirrornet/pkg/genome/bio/spdi"
	"mirrornet/pkg/origin/ensembl"
)

// Result is the response object for one variant. Empty fields are omitted.
type Result struct {
	Input       string        `json:"input"`
	ID          string        `json:"id,omitempty"`
	Sequence    string        `json:"seq_region_name,omitempty"`
	Start       int           `json:"start,omitempty"`
	End         int           `json:"end,omitempty"`
	Strand      int           `json:"strand,omitempty"`
	Alleles     string        `json:"allele_string,omitempty"`
	Assembly    string        `json:"assembly_name,omitempty"`
	Severe      string        `json:"most_severe_consequence,omitempty"`
	Class       string        `json:"variant_class,omitempty"`
	VCF         any           `json:"vcf_string,omitempty"` // a string, or a list for several alleles
	Ambiguity   string        `json:"ambiguity,omitempty"`
	Minimised   int           `json:"minimised,omitempty"`
	Known       []Colocated   `json:"colocated_variants,omitempty"`
	Transcripts []*Transcript `json:"transcript_consequences,omitempty"`
	Regulatory  []*Regulatory `json:"regulatory_feature_consequences,omitempty"`
	Motifs      []*Motif      `json:"motif_feature_consequences,omitempty"`
	Intergenic  []Feature     `json:"intergenic_consequences,omitempty"`

	Custom map[string][]CustomAnnotation `json:"custom_annotations,omitempty"` // by parameter

	Warnings     []string `json:"warnings,omitempty"`
	WarningCodes []string `json:"warning_codes,omitempty"` // one for each warning

	// LacksKnown writes an empty Known as null, because an absent colocated_variants says that the variant is novel.
	LacksKnown bool `json:"-"`
}

// Feature holds the fields that all consequences share.
type Feature struct {
	Terms    []string `json:"consequence_terms"`
	Impact   string   `json:"impact,omitempty"`
	Allele   string   `json:"variant_allele"`
	Number   *int     `json:"allele_num,omitempty"`
	Ref      string   `json:"ref_allele,omitempty"`
	Pick     int      `json:"pick,omitempty"`
	Location string   `json:"location,omitempty"`
	// Overlap and Percentage are set for structural variants.
	Overlap    int             `json:"bp_overlap,omitempty"`
	Percentage *ensembl.Number `json:"percentage_overlap,omitempty"`

	VRS *VRSAllele `json:"ga4gh_vrs,omitempty"`

	Scores Fields `json:"-"` // encoded fields from plugins and score files
}

type Regulatory struct {
	Feature
	ID      string `json:"regulatory_feature_id,omitempty"`
	Biotype string `json:"biotype,omitempty"`
}

type Motif struct {
	Feature
	ID          string          `json:"motif_feature_id,omitempty"`
	Matrix      string          `json:"motif_name,omitempty"`
	Factors     []string        `json:"transcription_factors,omitzero"`
	Strand      int             `json:"strand,omitempty"`
	Position    int             `json:"motif_pos,omitempty"`
	Informative string          `json:"high_inf_pos,omitempty"` // Y or N
	Change      *ensembl.Number `json:"motif_score_change,omitempty"`
}

// Transcript declares the fields that appendTranscript writes.
type Transcript struct {
	Feature
	ID           string `json:"transcript_id"`
	GeneID       string `json:"gene_id,omitempty"`
	Strand       int    `json:"strand"`
	Biotype      string `json:"biotype,omitempty"`
	Symbol       string `json:"gene_symbol,omitempty"`
	SymbolSource string `json:"gene_symbol_source,omitempty"`
	HGNC         Scalar `json:"hgnc_id,omitempty"`
	Distance     *int   `json:"distance,omitempty"`

	CDNAStart    int    `json:"cdna_start,omitempty"`
	CDNAEnd      int    `json:"cdna_end,omitempty"`
	CDSStart     int    `json:"cds_start,omitempty"`
	CDSEnd       int    `json:"cds_end,omitempty"`
	ProteinStart int    `json:"protein_start,omitempty"`
	ProteinEnd   int    `json:"protein_end,omitempty"`
	AminoAcids   string `json:"amino_acids,omitempty"`
	Codons       string `json:"codons,omitempty"`
	Exon         string `json:"exon,omitempty"`
	Intron       string `json:"intron,omitempty"`

	SIFT          string          `json:"sift_prediction,omitempty"`
	SIFTScore     *ensembl.Number `json:"sift_score,omitempty"`
	PolyPhen      string          `json:"polyphen_prediction,omitempty"`
	PolyPhenScore *ensembl.Number `json:"polyphen_score,omitempty"`

	Blosum62 *int   `json:"blosum62,omitempty"`
	NMD      string `json:"nmd,omitempty"`

	HGVSTranscript string `json:"hgvsc,omitempty"`
	HGVSProtein    string `json:"hgvsp,omitempty"`
	HGVSOffset     int    `json:"hgvs_offset,omitempty"`

	GivenRef     string `json:"given_ref,omitempty"`
	UsedRef      string `json:"used_ref,omitempty"`
	RefSeqOffset int    `json:"refseq_offset,omitempty"`

	Flags       []string `json:"flags,omitempty"`
	ProteinID   string   `json:"protein_id,omitempty"`
	CCDS        string   `json:"ccds,omitempty"`
	RefSeq      []string `json:"refseq_transcript_ids,omitempty"`
	RefSeqMatch []string `json:"refseq_match,omitempty"`
	BAMEdit     string   `json:"bam_edit,omitempty"`
	Source      string   `json:"source,omitempty"`
	SwissProt   []string `json:"swissprot,omitempty"`
	TrEMBL      []string `json:"trembl,omitempty"`
	UniParc     []string `json:"uniparc,omitempty"`
	Isoform     []string `json:"uniprot_isoform,omitempty"`
	Canonical   int      `json:"canonical,omitempty"`
	MANE        []string `json:"mane,omitempty"`
	MANESelect  string   `json:"mane_select,omitempty"`
	MANEPlus    string   `json:"mane_plus_clinical,omitempty"`
	TSL         int      `json:"tsl,omitempty"`
	APPRIS      Scalar   `json:"appris,omitempty"`
	Domains     []Domain `json:"domains,omitzero"`
	MicroRNA    []string `json:"mirna,omitempty"`
}

type Domain struct {
	Database Scalar `json:"db"`
	Name     Scalar `json:"name"`
}

// Colocated is a known variant at the same position.
type Colocated struct {
	ID             string                    `json:"id,omitempty"`
	Sequence       string                    `json:"seq_region_name,omitempty"`
	Start          int                       `json:"start"`
	End            int                       `json:"end"`
	Strand         int                       `json:"strand"`
	Alleles        string                    `json:"allele_string,omitempty"`
	MinorAllele    Scalar                    `json:"minor_allele,omitempty"`
	MinorFrequency *ensembl.Number           `json:"minor_allele_freq,omitempty"`
	Frequencies    map[string]map[string]any `json:"frequencies,omitempty"` // see SetFrequencies
	Clinical       []Scalar                  `json:"clin_sig,omitempty"`
	ClinicalAllele string                    `json:"clin_sig_allele,omitempty"`
	SomaticClass   string                    `json:"clinvar_somatic_classification,omitempty"`
	PubMed         []Scalar                  `json:"pubmed,omitempty"`
	Synonyms       map[string][]Scalar       `json:"var_synonyms,omitempty"`
	Somatic        int                       `json:"somatic,omitempty"`
	Phenotype      int                       `json:"phenotype_or_disease,omitempty"`

	matched []knownAllele
}

// Scalar is a string that is encoded as a JSON number if it looks like one, as on the Perl server.
type Scalar string

var numeric = regexp.MustCompile(`^\s*[-+]?(?:\d+\.?\d*|\.\d+)(?:[eE][-+]?\d+)?\s*$`)

func (s Scalar) MarshalJSON() ([]byte, error) {
	if numeric.MatchString(string(s)) {
		if f, err := strconv.ParseFloat(string(s), 64); err == nil && !math.IsInf(f, 0) {
			return ensembl.AppendNumber(nil, f), nil
		}
	}
	return json.Marshal(string(s))
}

func Scalars(texts []string) (list []Scalar) {
	for _, t := range texts {
		list = append(list, Scalar(t))
	}
	return list
}

func NumberOf(f float64) *ensembl.Number {
	return new(ensembl.Number(f))
}

// VRSAllele is an allele in the GA4GH Variation Representation Specification (VRS), version 1.
type VRSAllele struct {
	Type     string      `json:"type"`
	Location vrsLocation `json:"location"`
	State    vrsState    `json:"state"`
}

type vrsLocation struct {
	Type     string      `json:"type"`
	Sequence string      `json:"sequence_id"`
	Interval vrsInterval `json:"interval"`
}

type vrsInterval struct {
	Type  string `json:"type"`
	Start any    `json:"start"` // as on the Perl server, a string in the recoder and a number in /vep
	End   int    `json:"end"`
}

type vrsState struct {
	Type     string `json:"type"`
	Sequence string `json:"sequence"`
}

// CustomAnnotation is a table's structural variant that a variant covers, or a record of --custom.
type CustomAnnotation struct {
	Name   Scalar         `json:"name,omitempty"`
	Allele string         `json:"allele,omitempty"` // set if the record has this allele
	Fields map[string]any `json:"fields,omitempty"` // each is a Scalar, or a list of strings
}

func VRSOf(n spdi.Name) VRSAllele {
	return VRSAllele{
		Type: "Allele",
		Location: vrsLocation{Type: "SequenceLocation", Sequence: "refseq:" + n.Sequence,
			Interval: vrsInterval{Type: "SimpleInterval", Start: strconv.Itoa(n.Position), End: n.Position + n.Length}},
		State: vrsState{Type: "SequenceState", Sequence: n.Inserted},
	}
}
