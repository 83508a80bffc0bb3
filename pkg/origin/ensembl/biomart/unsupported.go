package biomart

import (
	"context"
	"regexp"
	"slices"
	"strings"

	"mirrornet/pkg/origin/ensembl"
)

// What Ensembl's mart has from other databases than the core database.
const (
	noProbes = "This server's mart has no array probes, whatever is loaded. " +
		"Convert the probes with the array's annotation, and ask by gene ID"
	noPhenotypes = "This server's mart has no phenotypes, whatever is loaded. " +
		"With a variation database, /phenotype/gene has them"
	noVariants = "This server's mart has no variants, whatever is loaded. " +
		"With a variation database, /overlap/id has those of a gene"
	noMarkers      = "This server's mart has no markers. Use the filters start and end"
	noHomoeologues = "This server's mart has no homoeologues, whatever is loaded. Ask for orthologues or paralogues"
	retired        = "Ensembl no longer has this data. Leave it out"
)

// arrays are those of the species that most scripts ask about. Their names follow from these titles.
var arrays = map[string][]string{
	human: {
		"AFFY HC G110", "AFFY HG Focus", "AFFY HG U133A 2", "AFFY HG U133B", "AFFY HG U133 Plus 2", "AFFY HG U95A",
		"AFFY HG U95Av2", "AFFY HG U95B", "AFFY HG U95C", "AFFY HG U95D", "AFFY HG U95E", "AFFY HTA 2 0",
		"AFFY HT HG U133 Plus PM", "AFFY HuEx 1 0 st v2", "AFFY HuGeneFL", "AFFY HuGene 1 0 st v1",
		"AFFY HuGene 2 0 st v1", "AFFY HuGene 2 1 st v1", "AFFY PrimeView", "AFFY U133 X3P", "AGILENT CGH 44b",
		"AGILENT GPL19072", "AGILENT GPL26966", "AGILENT GPL6848", "AGILENT SurePrint G3 GE 8x60k",
		"AGILENT SurePrint G3 GE 8x60k v2", "AGILENT WholeGenome", "AGILENT WholeGenome 4x44k v1",
		"AGILENT WholeGenome 4x44k v2", "CODELINK CODELINK", "ILLUMINA HumanRef 8 V3", "ILLUMINA HumanWG 6 V3",
		"PHALANX OneArray",
	},
	mouse: {
		"AFFY MG U74Av2", "AFFY MOE430A", "AFFY MoEx 1 0 st v1", "AFFY MoGene 1 0 st v1", "AFFY MoGene 2 1 st v1",
		"AFFY Mouse430 2", "AFFY Mouse430A 2", "ILLUMINA MouseRef 8", "ILLUMINA MouseWG 6 V2",
	},
}

var arrayMakers = []string{"affy_", "agilent_", "codelink", "efg_", "illumina_", "nimblegen_", "phalanx_"}

var phenotypeAttributes = [][2]string{
	{"phenotype_description", "Phenotype description"}, {"source_name", "Source name"},
	{"study_external_id", "Study external reference"}, {"strain_name", "Strain name"},
	{"strain_gender", "Strain gender"}, {"p_value", "P value"},
}

var variantNames = []string{
	"variation_name", "germ_line_variation_source", "source_description", "allele", "validated", "mapweight",
	"minor_allele", "minor_allele_freq", "minor_allele_count", "clinical_significance", "transcript_location",
	"snp_chromosome_strand", "peptide_location", "chromosome_start", "chromosome_end", "peptide_shift",
	"synonymous_status", "validated_snp", "so_mini_parent_name", "so_parent_name", "refsnp_id", "snp_filter",
}

var retiredNames = []string{"status", "transcript_status", "family", "family_description"}

var retiredOfHomologues = regexp.MustCompile(`_(homolog|paralog)_(dn|ds|paralogy_confidence)$`)

// declareUnsupported declares what the mart never has, so that a query for it learns why.
func declareUnsupported(_ context.Context, s *schema) error {
	refused := func(message string) provider {
		return provider{check: func(context.Context, *dataset) error {
			err := ensembl.BadRequest("%s", message)
			if s.species.Name != human && s.species.Name != mouse { // only these are known to have all of it at Ensembl
				return unlisted{err}
			}
			return err
		}}
	}
	addFilter := func(name, display, description string, kind filterType, message string) {
		s.filters = append(s.filters, &filter{name: name, display: display, description: description, kind: kind,
			provider: refused(message)})
	}

	for _, title := range arrays[s.species.Name] {
		name := identifier(title)
		s.add(name, title+" probe", "Probe of an array", featurePage, refused(noProbes), nil)
		addFilter(name, title+" probe ID(s)", "Probes of an array", idListFilter, noProbes)
		addFilter("with_"+name, "With "+title+" probe ID(s)", "Any probe of an array", booleanListFilter, noProbes)
	}

	for _, a := range phenotypeAttributes {
		s.add(a[0], a[1], "Detail of a gene's phenotype", featurePage, refused(noPhenotypes), nil)
	}
	addFilter("phenotype_description", "Phenotype description", "Phenotypes of a gene", listFilter, noPhenotypes)
	addFilter("phenotype_source", "Phenotype source", "Sources of a gene's phenotypes", listFilter, noPhenotypes)
	addFilter("marker_start", "Marker Start", "Marker before the genes", textFilter, noMarkers)
	addFilter("marker_end", "Marker End", "Marker after the genes", textFilter, noMarkers)

	s.explainers = append(s.explainers, explainUnsupported)
	return nil
}

func explainUnsupported(name string) error {
	name = strings.TrimPrefix(name, "with_")
	isProbe := slices.ContainsFunc(arrayMakers, func(maker string) bool { return strings.HasPrefix(name, maker) })
	isOfVariant := slices.Contains(variantNames, name) || strings.HasPrefix(name, "somatic_") ||
		strings.HasSuffix(name, "_2076")

	isRetired := slices.Contains(retiredNames, name) || retiredOfHomologues.MatchString(name)

	switch {
	case isProbe:
		return ensembl.BadRequest(noProbes)
	case isOfVariant:
		return ensembl.BadRequest(noVariants)
	case strings.Contains(name, "homoeolog"):
		return ensembl.BadRequest(noHomoeologues)
	case isRetired:
		return ensembl.BadRequest(retired)
	}
	return nil
}
