package effect

// Rules selects the release of VEP whose rules a prediction follows. Under 115, an indel that destroys the stop codon
// also has frameshift_variant or inframe_deletion, and a codon inserted before the stop also has stop_retained_variant.
type Rules uint8

const (
	Rules115 Rules = iota // release 115 and earlier
	Rules116              // release 116, which changed the terms at stop codons
)

// RulesOf returns the rules for data of an Ensembl release. Release 0, a genome without a number, gets the newest.
func RulesOf(release int) Rules {
	if release > 0 && release < 116 {
		return Rules115
	}
	return Rules116
}
