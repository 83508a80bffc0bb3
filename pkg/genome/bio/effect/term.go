package effect

import (
	"math/bits"
	"strings"
)

// Term is a Sequence Ontology consequence term. Terms are ordered by rank, most severe first.
type Term uint8

const (
	TranscriptAblation Term = iota
	SpliceAcceptor
	SpliceDonor
	StopGained
	Frameshift
	StopLost
	StartLost
	TranscriptAmplification
	FeatureElongation
	FeatureTruncation
	InframeInsertion
	InframeDeletion
	Missense
	ProteinAltering
	SpliceDonor5thBase
	SpliceRegion
	SpliceDonorRegion
	SplicePolypyrimidineTract
	IncompleteTerminalCodon
	StartRetained
	StopRetained
	Synonymous
	CodingSequence
	MatureMiRNA
	FivePrimeUTR
	ThreePrimeUTR
	NoncodingTranscriptExon
	Intron
	NMDTranscript
	NoncodingTranscript
	CodingTranscript
	UpstreamGene
	DownstreamGene
	TFBSAblation
	TFBSAmplification
	TFBindingSite
	RegulatoryRegionAblation
	RegulatoryRegionAmplification
	RegulatoryRegion
	Intergenic
	Sequence
	termCount
)

var terms = [termCount]struct {
	name   string
	impact Impact
}{
	TranscriptAblation:            {"transcript_ablation", High},
	SpliceAcceptor:                {"splice_acceptor_variant", High},
	SpliceDonor:                   {"splice_donor_variant", High},
	StopGained:                    {"stop_gained", High},
	Frameshift:                    {"frameshift_variant", High},
	StopLost:                      {"stop_lost", High},
	StartLost:                     {"start_lost", High},
	TranscriptAmplification:       {"transcript_amplification", High},
	FeatureElongation:             {"feature_elongation", High},
	FeatureTruncation:             {"feature_truncation", High},
	InframeInsertion:              {"inframe_insertion", Moderate},
	InframeDeletion:               {"inframe_deletion", Moderate},
	Missense:                      {"missense_variant", Moderate},
	ProteinAltering:               {"protein_altering_variant", Moderate},
	SpliceDonor5thBase:            {"splice_donor_5th_base_variant", Low},
	SpliceRegion:                  {"splice_region_variant", Low},
	SpliceDonorRegion:             {"splice_donor_region_variant", Low},
	SplicePolypyrimidineTract:     {"splice_polypyrimidine_tract_variant", Low},
	IncompleteTerminalCodon:       {"incomplete_terminal_codon_variant", Low},
	StartRetained:                 {"start_retained_variant", Low},
	StopRetained:                  {"stop_retained_variant", Low},
	Synonymous:                    {"synonymous_variant", Low},
	CodingSequence:                {"coding_sequence_variant", Modifier},
	MatureMiRNA:                   {"mature_miRNA_variant", Modifier},
	FivePrimeUTR:                  {"5_prime_UTR_variant", Modifier},
	ThreePrimeUTR:                 {"3_prime_UTR_variant", Modifier},
	NoncodingTranscriptExon:       {"non_coding_transcript_exon_variant", Modifier},
	Intron:                        {"intron_variant", Modifier},
	NMDTranscript:                 {"NMD_transcript_variant", Modifier},
	NoncodingTranscript:           {"non_coding_transcript_variant", Modifier},
	CodingTranscript:              {"coding_transcript_variant", Modifier},
	UpstreamGene:                  {"upstream_gene_variant", Modifier},
	DownstreamGene:                {"downstream_gene_variant", Modifier},
	TFBSAblation:                  {"TFBS_ablation", Moderate},
	TFBSAmplification:             {"TFBS_amplification", Modifier},
	TFBindingSite:                 {"TF_binding_site_variant", Modifier},
	RegulatoryRegionAblation:      {"regulatory_region_ablation", Modifier},
	RegulatoryRegionAmplification: {"regulatory_region_amplification", Modifier},
	RegulatoryRegion:              {"regulatory_region_variant", Modifier},
	Intergenic:                    {"intergenic_variant", Modifier},
	Sequence:                      {"sequence_variant", Modifier},
}

// String returns the term's name, such as missense_variant.
func (t Term) String() string { return terms[t].name }

// Rank returns the term's severity rank. The most severe term has rank 1.
func (t Term) Rank() int { return int(t) + 1 }

// Impact returns Ensembl's impact rating of the term.
func (t Term) Impact() Impact { return terms[t].impact }

// TermNamed looks up a term by name.
func TermNamed(name string) (Term, bool) {
	for i := range terms {
		if terms[i].name == name {
			return Term(i), true
		}
	}
	return 0, false
}

// Impact is a coarse rating of a consequence's severity.
type Impact uint8

const (
	Modifier Impact = iota
	Low
	Moderate
	High
)

func (i Impact) String() string {
	return [...]string{"MODIFIER", "LOW", "MODERATE", "HIGH"}[i]
}

// Terms is a set of terms.
type Terms uint64

// SetOf returns the set of the given terms.
func SetOf(list ...Term) Terms {
	var s Terms
	for _, t := range list {
		s |= 1 << t
	}
	return s
}

// Has reports whether t is in the set.
func (terms Terms) Has(t Term) bool { return terms&(1<<t) != 0 }

// Worst returns the most severe term. The set must not be empty.
func (terms Terms) Worst() Term { return Term(bits.TrailingZeros64(uint64(terms))) }

// All iterates over the terms by rank.
func (terms Terms) All() func(yield func(Term) bool) {
	return func(yield func(Term) bool) {
		for s := uint64(terms); s != 0; s &= s - 1 {
			if !yield(Term(bits.TrailingZeros64(s))) {
				return
			}
		}
	}
}

// String returns the comma-separated names.
func (terms Terms) String() string {
	var names []string
	for t := range terms.All() {
		names = append(names, t.String())
	}
	return strings.Join(names, ",")
}
