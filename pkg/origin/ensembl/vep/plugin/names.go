package plugin

import "strings"

// Names lists the options of Ensembl's REST API that add data from outside: the plugins of releases 115 and 116, and
// the tracks that it accepts.
var Names = strings.Fields(`AlphaMissense AncestralAllele CADD ClinPred ClinVar_SV Conservation DosageSensitivity EVE
	Enformer GO GeneSplicer Geno2MP IntAct LOEUF LoF MaveDB MaxEntScan OpenTargets Paralogues Phenotypes ProtVar REVEL
	RiboseqORFs SpliceAI UTRAnnotator dbNSFP dbscSNV gnomAD_SV mutfunc phastCons phyloP`)

// CommandLine lists options and plugins of VEP's command line that users try on the REST API, which has none of them.
// It leaves out those that are always on, such as sift and symbol.
var CommandLine = strings.Fields(`allele_number check_ref coding_only custom everything exclude_predicted gene_phenotype
	hgvsg mane_select max_af most_severe nearest no_intergenic plugin shift_hgvs shift_length spdi summary total_length
	AVADA BayesDel CAPICE CSN Carol Condel DisGeNET Downstream FATHMM FunMotifs G2P GWAS LOFTEE LOVD LoFtool MPC MTR
	Mastermind NearestExonJB NearestGene PrimateAI PromoterAI SpliceRegion SpliceVault TSSDistance VARITY gnomADc pLI`)

// Meant returns the option that a name most likely stands for, or "". Case, dashes and underscores do not count. A name
// of four letters may have one typing error, and one of eight letters two.
func Meant(name string, options []string) (best string) {
	const longest = 40
	if len(name) > longest {
		return ""
	}

	typed, fewest := fold(name), 3
	for _, option := range options {
		right := fold(option)
		allowed := min(max(len(typed), len(right))/4, 2)
		if min(len(typed), len(right)) < 3 {
			allowed = 0
		}

		errors := typingErrors(typed, right)
		if errors <= allowed && errors < fewest {
			best, fewest = option, errors
		}
	}
	return best
}

var separators = strings.NewReplacer("_", "", "-", "", " ", "")

func fold(name string) string { return strings.ToLower(separators.Replace(name)) }

// typingErrors counts the inserted, deleted, replaced and swapped letters that turn a into b. It stops at 3.
func typingErrors(a, b string) int { return errorsUpTo(a, b, 3) }

func errorsUpTo(a, b string, limit int) int {
	for a != "" && b != "" && a[0] == b[0] {
		a, b = a[1:], b[1:]
	}

	gap := max(len(a)-len(b), len(b)-len(a))
	if a == "" || b == "" || gap >= limit {
		return min(gap, limit)
	}

	rest := min(errorsUpTo(a[1:], b, limit-1), errorsUpTo(a, b[1:], limit-1), errorsUpTo(a[1:], b[1:], limit-1))
	swapped := len(a) > 1 && len(b) > 1 && a[0] == b[1] && a[1] == b[0]
	if swapped {
		rest = min(rest, errorsUpTo(a[2:], b[2:], limit-1))
	}
	return 1 + rest
}
