// Package vcffreq holds the names under which the frequencies of loaded VCF files reach /vep, beside VEP's own.
package vcffreq

const (
	// Cohort is the population of a file that is not from a known project, unless the user has named its source.
	// Its parts have names such as cohort_AFR.
	Cohort = "cohort"
	// CohortKey is the meta key of a variation database that has frequencies of a Cohort.
	CohortKey = "mirrornet.cohort_frequencies"

	// Overall repeats a frequency in all samples of a project or cohort. It is not reported. It tells whether an allele
	// is common if the 1000 Genomes Project does not. No source can have this name.
	Overall = ":overall"

	// Lowest follows the name of a cohort's frequency, for the lowest value of its files.
	Lowest = "_min"
)
