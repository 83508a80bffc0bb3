package variation

import "strings"

// classes holds the display names that differ from their Sequence Ontology terms.
var classes = map[string]string{
	"SNV": "SNP", "structural_variant": "SV", "copy_number_variation": "CNV", "probe": "CNV_PROBE",
	"copy_number_gain": "gain", "copy_number_loss": "loss", "complex_structural_alteration": "complex alteration",
}

// plainClasses holds the terms whose display name only replaces underscores with spaces.
var plainClasses = func() map[string]bool {
	all := map[string]bool{}
	for term := range strings.FieldsSeq(`substitution insertion deletion indel tandem_repeat
		sequence_alteration genetic_marker
		inversion duplication tandem_duplication translocation interchromosomal_translocation intrachromosomal_translocation
		chromosome_breakpoint interchromosomal_breakpoint intrachromosomal_breakpoint novel_sequence_insertion
		mobile_element_insertion mobile_element_deletion Alu_insertion Alu_deletion HERV_insertion HERV_deletion
		LINE1_insertion LINE1_deletion SVA_insertion SVA_deletion complex_chromosomal_rearrangement complex_substitution
		short_tandem_repeat_variation loss_of_heterozygosity`) {
		all[term] = true
	}
	return all
}()

// ClassName returns Ensembl's name for a variant class, given its Sequence Ontology term. It returns "" for an
// unknown term.
func ClassName(term string, somatic bool) string {
	name, ok := classes[term]
	switch {
	case ok && somatic && term == "SNV":
		name = term
	case !ok && plainClasses[term]:
		name = strings.ReplaceAll(term, "_", " ")
	}
	if somatic && name != "" {
		return "somatic " + name
	}
	return name
}
