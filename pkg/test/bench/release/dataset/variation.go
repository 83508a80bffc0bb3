package dataset

import (
	"fmt"
	"slices"

	"mirrornet/pkg/test/bench/internal/dumps"
	"mirrornet/pkg/test/bench/internal/genemodel"
)

// Rows of attrib. The schema's SET columns prescribe the IDs of the kinds of evidence.
const (
	snvClass          = 2
	substitutionClass = 5
	copyNumberClass   = 7
	insertionClass    = 10
	deletionClass     = 12
	traitClass        = 375

	citedEvidence     = ",371"
	phenotypeEvidence = ",418"
)

// The rows of attrib_type.
const (
	classType = iota + 1
	evidenceType
	phenotypeType
	geneType
	riskAlleleType
	significanceType
)

// The rows of source.
const (
	dbSNP = iota + 1
	clinVar
	dgva
)

const (
	// Population is the population for which LD is computed.
	Population = "1000GENOMES:phase_3:AFR"

	samplePrefix = "1000GENOMES:phase_3:"
	cohortSize   = 2504
)

// variation writes a variation database.
type variation struct {
	*dumps.Writer
	random     genemodel.Random
	phenotypes int

	islandsToStore int
	storedProteins []string
}

func newVariation(w *dumps.Writer, size Size) *variation {
	db := &variation{Writer: w, random: human.random(0, variationStream),
		phenotypes: size.Phenotypes, islandsToStore: size.StoredIslands}

	addMeta(w, "variation")
	db.Add("meta", metaColumns, 1, "species.production_name", human.name)
	db.addLookupTables()
	db.addPeople()

	for i := range db.phenotypes {
		id := db.Add("phenotype", "description class_attrib_id", termName(i+1), traitClass)
		db.Add("phenotype_ontology_accession", "phenotype_id accession mapping_type", id, termAccession(id), "is")
	}
	return db
}

func (db *variation) close() error {
	db.AddMetaCoord(chromosomeSystem)
	return db.Close()
}

func (db *variation) addLookupTables() {
	for i, code := range []string{"SO_term", "evidence", "phenotype_type", "associated_gene", "risk_allele",
		"clinvar_clin_sig"} {
		db.Add("attrib_type", "attrib_type_id code name", i+1, code, code)
	}

	for _, a := range []struct {
		id, kind int
		value    string
	}{
		{snvClass, classType, "SNV"}, {substitutionClass, classType, "substitution"},
		{copyNumberClass, classType, "copy_number_variation"}, {insertionClass, classType, "insertion"},
		{deletionClass, classType, "deletion"}, {traitClass, phenotypeType, "trait"},
		{368, evidenceType, "Frequency"}, {370, evidenceType, "1000Genomes"}, {371, evidenceType, "Cited"},
		{418, evidenceType, "Phenotype_or_Disease"}, {573, evidenceType, "TOPMed"}, {585, evidenceType, "gnomAD"},
	} {
		db.Add("attrib", "attrib_id attrib_type_id value", a.id, a.kind, a.value)
	}

	for _, s := range [][2]string{
		{"dbSNP", "variation"}, {"ClinVar", "phenotype_feature"}, {"DGVa", "structural_variation"},
	} {
		db.Add("source", "name version description data_types", s[0], 156, "Invented data in the form of "+s[0], s[1])
	}

	for _, allele := range "ACGT" {
		db.Add("allele_code", "allele", string(allele))
	}
	db.Add("failed_description", "description", "Variant maps to more than one genomic location")
	db.Add("variation_set", "name description", "Common variants", "Variants of the invented person")
	db.Add("study", "source_id name description", dgva, "nstd1", "An invented study")
}

// addPeople adds the cohort. A quarter of it belongs to Population.
func (db *variation) addPeople() {
	const columns = "name size freqs_from_gts display"
	population := db.Add("population", columns, Population, cohortSize/4, 1, "LD")
	others := db.Add("population", columns, samplePrefix+"EUR", cohortSize*3/4, 1, "LD")
	db.Add("individual_type", "individual_type_id name", 3, "outbred")

	for i := range cohortSize {
		name := samplePrefix + sampleName(i)
		individual := db.Add("individual", "name individual_type_id", name, 3)
		sample := db.Add("sample", "individual_id name", individual, name)

		own := others
		if i%4 == 0 {
			own = population
		}
		db.Add("sample_population", "sample_id population_id", sample, own)
	}
}

func sampleName(i int) string { return fmt.Sprintf("HG%05d", i) }

// addChromosome adds a chromosome's variants in the order of their names, and not of their positions.
func (db *variation) addChromosome(v *variants) {
	db.Add("seq_region", "seq_region_id name coord_system_id", v.number, v.name, chromosomeSystem)

	byName := make([]*known, len(v.known))
	for i := range v.known {
		byName[i] = &v.known[i]
	}
	slices.SortFunc(byName, func(a, b *known) int { return a.number - b.number })

	first := db.Rows("variation") + 1
	for i, k := range byName {
		k.id = first + i
	}

	db.addConsequences(v)
	for _, k := range byName {
		db.addVariant(v.chromosome, k)
	}

	for i, g := range v.genes {
		if g.Biotype == genemodel.Coding && i%3 == 0 {
			db.addPhenotype("Gene", g.ID, v.number, g.From+1, g.To)
		}
	}
	if v.number == 1 {
		db.addStructuralVariants(v.chromosome)
	}
}

// rareEvidence holds the usual combinations of Frequency, TOPMed and gnomAD.
var rareEvidence = []string{"368", "368,573", "368,585", "368,573,585"}

func (db *variation) addVariant(c *chromosome, k *known) {
	name, v := k.name(), k.trimmed()
	evidence := rareEvidence[db.random.IntN(len(rareEvidence))]

	var minor, clinical string
	var frequency float64
	var count int
	if k.common {
		count = 50 + db.random.IntN(cohortSize-50)
		evidence = "368,370,573,585"
		minor = v.Alt
		frequency = float64(count*10_000/(2*cohortSize)) / 10_000
		db.addFrequencies(k, count)
	}

	display := 1
	switch chance := db.random.IntN(200); {
	case k.failed():
		display = 0
		db.Add("failed_variation", "variation_id failed_description_id", k.id, 1)
	case chance == 0:
		evidence += citedEvidence
		db.addCitation(k)
	case chance == 1 && k.isSNV():
		evidence += phenotypeEvidence
		clinical = "likely benign"
		db.addClinVarClaim(c, k)
	case chance >= 198:
		db.Add("variation_synonym", "variation_id source_id name", k.id, dbSNP, fmt.Sprint("rs", 3_000_000_000+k.id))
	}

	const shared = "source_id class_attrib_id minor_allele minor_allele_freq minor_allele_count " +
		"clinical_significance evidence_attribs display "
	db.Add("variation", shared+"name", dbSNP, classOf(k), dumps.Optional(minor), dumps.Optional(frequency),
		dumps.Optional(count), dumps.Optional(clinical), evidence, display, name)

	db.Add("variation_feature", shared+"variation_name variation_id seq_region_id seq_region_start seq_region_end "+
		"seq_region_strand allele_string ancestral_allele map_weight consequence_types",
		dbSNP, classOf(k), dumps.Optional(minor), dumps.Optional(frequency),
		dumps.Optional(count), dumps.Optional(clinical), evidence, display, name, k.id, c.number, v.Start, v.End,
		1, k.alleles(), dumps.Optional(v.Ref), 1, k.terms.String())
}

func classOf(k *known) int {
	switch {
	case k.isSNV():
		return snvClass
	case len(k.Ref) < len(k.Alt):
		return insertionClass
	case len(k.Ref) > len(k.Alt):
		return deletionClass
	}
	return substitutionClass
}

var alleleCodes = map[string]int{"A": 1, "C": 2, "G": 3, "T": 4}

// addFrequencies adds rows for one in 25 common SNVs. Ensembl reads most frequencies from VCF files.
func (db *variation) addFrequencies(k *known, count int) {
	if !k.isSNV() || db.random.IntN(25) > 0 {
		return
	}

	const columns, alleles = "variation_id allele_code_id population_id frequency count", 2 * cohortSize
	db.Add("allele", columns, k.id, alleleCodes[k.Ref], 1, float64(alleles-count)/alleles, alleles-count)
	db.Add("allele", columns, k.id, alleleCodes[k.Alt], 1, float64(count)/alleles, count)
	db.Add("variation_set_variation", "variation_id variation_set_id", k.id, 1)
}

func (db *variation) addCitation(k *known) {
	pubMed := 10_000_000 + scatter(db.Rows("publication"), 20_000_003)
	id := db.Add("publication", "title authors pmid pmcid year",
		"An invented title of the usual length for a paper on a variant", "Nobody N, Noone O, Nemo P", pubMed,
		fmt.Sprint("PMC", pubMed), 2020)
	db.Add("variation_citation", "variation_id publication_id", k.id, id)
}

func (db *variation) addClinVarClaim(c *chromosome, k *known) {
	id := db.addPhenotype("Variation", k.name(), c.number, k.At, k.At)

	const columns = "phenotype_feature_id attrib_type_id value"
	db.Add("phenotype_feature_attrib", columns, id, geneType, c.genes[k.At*len(c.genes)/len(c.bases)].Symbol)
	db.Add("phenotype_feature_attrib", columns, id, riskAlleleType, k.Alt)
	db.Add("phenotype_feature_attrib", columns, id, significanceType, "likely benign")
}

// addPhenotype annotates an object. The phenotypes take turns, so that each has annotations.
func (db *variation) addPhenotype(kind, object string, chromosome, start, end int) int {
	return db.Add("phenotype_feature",
		"phenotype_id source_id type object_id seq_region_id seq_region_start seq_region_end seq_region_strand",
		1+db.Rows("phenotype_feature")%db.phenotypes, clinVar, kind, object, chromosome, start, end, 1)
}

// addStructuralVariants adds one in each kilobase. The first covers half of the chromosome, so that meta_coord does
// not narrow a search.
func (db *variation) addStructuralVariants(c *chromosome) {
	length := c.usable.Len() / 2
	for from := c.usable.From; from+length < c.usable.To; from += 1 + db.random.IntN(2000) {
		name := fmt.Sprint("nsv", 1+db.Rows("structural_variation"))
		const shared = "variation_name source_id study_id class_attrib_id "

		id := db.Add("structural_variation", shared, name, dgva, 1, copyNumberClass)
		db.Add("structural_variation_feature",
			shared+"structural_variation_id seq_region_id seq_region_start seq_region_end seq_region_strand",
			name, dgva, 1, copyNumberClass, id, c.number, from+1, from+length, 1)

		length = db.random.LogNormal(1500, 1.2, 50, 100_000)
	}
}
