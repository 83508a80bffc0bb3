package annotation

import "mirrornet/pkg/genome/bio/effect"

// Regulatory is a regulatory feature.
type Regulatory struct {
	effect.Regulatory
	Type string // such as enhancer
}

// Motif is a transcription factor binding site.
type Motif struct {
	effect.Motif
	Number   int      // primary key; motifs are sorted by its decimal string
	MatrixID string   // binding matrix ID, such as ENSPFM0572
	Factors  []string // transcription factors or complexes, such as TEAD4::PITX1
}

// Known is a known variant.
type Known struct {
	Name string
	// Sequence is set only by a tabix-indexed VEP cache.
	Sequence string
	effect.Range
	Strand int
	// Alleles is slash-separated, with the reference allele first. COSMIC and HGMD variants have a placeholder word
	// instead.
	Alleles string

	Failed    bool // failed Ensembl's quality control; omitted by default
	Somatic   bool
	Phenotype bool // associated with a phenotype or disease

	// MinorAllele has the frequency MinorFrequency in the 1000 Genomes Project.
	MinorAllele    string
	MinorFrequency float64
	Frequencies    []Frequency

	ClinicalSignificance []string
	// ClinicalByAllele is the clinical significance per allele, as in A:benign;A:likely_benign.
	ClinicalByAllele string
	ClinicalImpact   string // of somatic variants
	PubMed           []string
	Synonyms         string // by source, as in ClinVar::RCV000012345--PharmGKB::PA166
}

// Frequency is an allele's frequency in a population. Allele is empty in old caches.
type Frequency struct {
	Population string // such as AFR or gnomADe_AFR
	Allele     string
	Frequency  float64

	// IsCohort means that it is of a user's own samples, whose files may disagree. IsGroup means a part of those.
	IsCohort, IsGroup bool
}
