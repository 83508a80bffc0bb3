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
		"NM_000484.4(APP):c.2149G>A (p.Val717Ile)", "NM_000484.4 (APP):c.2149G>A (V717I)", "APP exon 17 c.2149 G > A",
		"NM_000484.4:c.100+1G>A p.?", "BRAF p.Val600_Lys601delinsGlu", "EGFR p.E746_A750delELREA", "7:43,810 C>A (hg38)",
		"chr7:g.43810C>A (GRCh38.p14)", "chr7:43810 C>A (b38)",
		"NM_004006.2:c.(4071+1_4072-1)_(5154+1_5155-1)del", "NM_1.2:c.[4G>A;7del]", "7-43810-C-A 7-43811-C-A",
		"APP:NM_000484:exon17:c.G2149A:p.V717I", "NM_1.2:c.5dup (p.Arg97ProfsTer23)",
	}
	unknown := []string{
		"Patient_0042", `"Patient_0042"`, "patient_12_A", "Ann_Lee", "NA12878_T", "FAM1_1A_T", "sample_stop_gained",
		"Smith1980/JOHN", "Ann.p.Lee", "Patient_0042 V600E", "Patient_0042 NM_000484.4:c.2149G>A", "Lee:1980:Ann:Jo",
		"7-43810-C-A (Miller)", "7-43810-C-A (Ann)", "7-43810-C-A 4471021", "7-43810-C-A 1984-03-02", "7:43810C>A/Miller",
		"NM_1.2:c.4G>A (Miller)", "NM_1.2:c.4G>A(Ann)", "NM_1.2:c.4G>A 4471021", "7:g.1A>C,4471021", "7:g.1A>C_Miller",
		"NM_1.2:c.4G>A (p.Val2Ile Miller)", "COSV1234 (Miller)",
	}

	lines := slices.Concat(known, unknown)
	got := runTablesScript[[]string](t, `import('../assets/annotate/outgoing.js')
		.then(({fromLine}) => input.map((line) => fromLine(line))
		.map((variant) => (variant.isWithheld ? 'withheld' : variant.needsConsent ? 'asked' : 'sent')))`, lines)

	for i, line := range lines {
		if isKnown := i < len(known); isKnown != (got[i] == "sent") {
			t.Errorf("%q is %s; its notation is known: %t", line, got[i], isKnown)
		}
	}
}
