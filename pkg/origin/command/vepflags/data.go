package vepflags

import (
	"cmp"
	"context"
	"regexp"
	"slices"
	"strings"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/reader/annotation"
	"mirrornet/pkg/genome/reader/annotation/database"
	"mirrornet/pkg/genome/reader/vcffreq"
	"mirrornet/pkg/genome/reader/vepcache"
	"mirrornet/pkg/origin/ensembl/vep"
)

// Data is what a species is annotated with.
type Data struct {
	Genome  *genomedb.Registry
	Species *genomedb.Species
	Cache   *vepcache.Info // of the VEP cache that replaces the databases, or nil
}

// WhyUnmet tells why the data cannot meet a flag, or fill a field of frequencies. Otherwise it returns "".
func (d Data) WhyUnmet(ctx context.Context, name string) (string, error) {
	variants, hasVariants := d.Species.Database("variation")
	_, hasRegulation := d.Species.Database("funcgen")
	_, hasRefSeq := d.Species.Database("otherfeatures")
	fromDump := hasVariants && !variants.FromAnnotation()

	has := vepcache.Info{Variants: hasVariants, Regulation: hasRegulation, SIFT: fromDump, PolyPhen: fromDump}
	if d.Cache != nil {
		has = *d.Cache
	}

	pattern := cmp.Or(populationsOf[name], strings.TrimSuffix(frequencyField.FindString(name), "_AF"))
	switch {
	case pattern != "":
		return d.whyNoFrequencies(ctx, pattern)
	case (name == "check_existing" || name == "pubmed") && !has.Variants:
		return "no known variants are loaded. A VEP cache or a variation database has them", nil
	case (name == "sift" || name == "polyphen") && !has.SIFT && !has.PolyPhen:
		return "no SIFT or PolyPhen scores are loaded. A VEP cache has them", nil
	case name == "polyphen" && !has.PolyPhen:
		return "the VEP cache has no PolyPhen scores", nil
	case name == "regulatory" && !has.Regulation:
		return "no regulatory features are loaded. A VEP cache or a funcgen database has them", nil

	case d.Cache != nil:
		return "", nil
	case name == "gene_phenotype" && !fromDump:
		return "no phenotypes are loaded. A VEP cache or a variation database has them", nil
	case name == "merged" && !hasRefSeq:
		return "only one set of transcripts is loaded. A merged VEP cache or an otherfeatures database adds more", nil
	}
	return vep.WhyEmpty(ctx, d.Genome, d.Species, name)
}

const continents = "AFR|AMR|ASN|EAS|EUR|SAS"
const subpopulations = continents + "|gnomAD[eg]_[A-Z]+"

// populationsOf has a pattern for the populations that a flag or a field reads.
var populationsOf = map[string]string{
	"af": "AF", "AF": "AF", "af_1kg": continents,
	"filter_common": "AF|minor_allele_freq|" + vcffreq.Overall,
	"af_gnomad":     "gnomADe.*", "af_gnomade": "gnomADe.*", "af_gnomadg": "gnomADg.*",
	"max_af": subpopulations, "MAX_AF": subpopulations, "MAX_AF_POPS": subpopulations,
}

var frequencyField = regexp.MustCompile(`^(gnomAD[eg]|` + subpopulations + `)_AF$`)

// IsFrequencyField reports whether a field of the output comes from the frequencies in populations.
func IsFrequencyField(name string) bool {
	return populationsOf[name] != "" || frequencyField.MatchString(name)
}

// whyNoFrequencies returns "" if a population that matches a pattern has frequencies.
func (d Data) whyNoFrequencies(ctx context.Context, pattern string) (string, error) {
	loaded, err := d.populations(ctx)
	if err != nil || slices.ContainsFunc(loaded, regexp.MustCompile("^("+pattern+")$").MatchString) {
		return "", err
	}
	return "no such frequencies are loaded. Ensembl's VEP cache for human has them, " +
		"as do the VCF files of gnomAD and 1000 Genomes", nil
}

func (d Data) populations(ctx context.Context) ([]string, error) {
	if d.Cache != nil {
		return d.Cache.Columns, nil
	}

	known, err := new(database.Cache).Source(ctx, d.Genome, d.Species, annotation.Ensembl)
	if err != nil {
		return nil, err
	}
	return known.Populations(ctx)
}
