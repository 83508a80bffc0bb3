package research

import (
	"slices"
	"testing"
)

func TestOnlyKnownNotationsAreSentWithoutAQuestion(t *testing.T) {
	known := []string{
		"rs699", "RS699", "rs699 rs700", "COSM476", "CA699", "esv1", "7 43810 . C A", "7 43000 . N <DEL> . . END=44000",
		"7-43810-C-A", "chr7_43810_C_A", "7 43810 C A", "7:43810 C>A", "7:43810C>A", "7:43810:C:A", "7-43810-C-A,T",
		"chr7-43,810-c-a", "7 43810 43810 C/A +", "7 43810 C/A", "7:43810_C/A", "7 43810 43810 - T", "7 42000 43000 DUP +",
		"7:43810-43810:1/A", "7:42000-43000/DEL", "7:g.43810C>A", "ENST00000288602:c.1799del", "m.3243A>G",
		"NM_000484.4(APP):c.2149G>A", "NM_000484.4 c.-12G>A", "APP NM_000484.4:c.*5del", "APP V717I", "BRAF p.(Val600Glu)",
		"NC_000007.14:43809:C:A", "NC_000007.14:43809:1:", "scaffold_12 100 . A G", "scaffold_12-100-A-G",
		"YAL001C_mRNA:c.10A>G", "７－43810－C－A",
	}
	unknown := []string{
		"Patient_0042", `"Patient_0042"`, "patient_12_A", "Ann_Lee", "NA12878_T", "FAM1_1A_T", "sample_stop_gained",
		"Smith1980/JOHN", "Ann.p.Lee", "Patient_0042 V600E", "Patient_0042 NM_000484.4:c.2149G>A", "Lee:1980:Ann:Jo",
	}

	lines := slices.Concat(known, unknown)
	got := runTablesScript[[]string](t, `Promise.all(
		['line', 'notation'].map((name) => import('../assets/annotate/' + name + '.js')))
		.then(([{fromLine}, {needsConsent}]) => input.map((line) => fromLine(line))
		.map((variant) => (variant.isWithheld ? 'withheld' : needsConsent(variant) ? 'asked' : 'sent')))`, lines)

	for i, line := range lines {
		if isKnown := i < len(known); isKnown != (got[i] == "sent") {
			t.Errorf("%q is %s; its notation is known: %t", line, got[i], isKnown)
		}
	}
}
