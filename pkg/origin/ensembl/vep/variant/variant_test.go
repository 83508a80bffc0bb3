package variant

import (
	"strings"
	"testing"

	"mirrornet/pkg/genome/bio/effect"
	"mirrornet/pkg/genome/reader/annotation"
)

func TestClassOfAlleles(t *testing.T) {
	for alleles, want := range map[string]string{
		"A/C": "SNV", "A/Z/G": "SNV", "AC/GT": "substitution", "AC/GT/T": "indel", "-/A/CC": "insertion",
		"AC/-": "deletion", "AC/LARGEDELETION": "deletion", "A/-/C": "sequence_alteration", "-/A/*": "sequence_alteration",
		"(CA)12/(CA)14": "tandem_repeat", "(LARGE)/-": "sequence_alteration", "ALU_INS": "insertion",
		"LARGEDELETION": "deletion", "COSMIC_MUTATION": "sequence_alteration",
	} {
		if got := ClassOf(alleles); got != want {
			t.Errorf("%s is %s, want %s", alleles, got, want)
		}
	}
}

func TestStrictErrorNamesTheOtherAssembly(t *testing.T) {
	list := Warnings{{RefMismatch, "First"}, {InnerStop, "Second"}, {OtherAssembly, "Third"}}
	for want, list := range map[string]Warnings{": First. Third": list, ": First": list[:2], ": Third": list[2:]} {
		if got := strictError("x", list).Error(); !strings.HasSuffix(got, want) {
			t.Errorf("%s, want the end %q", got, want)
		}
	}
}

func TestModelsThatNeedAWarning(t *testing.T) {
	for _, c := range []struct {
		model  effect.Transcript
		source string
		want   string
	}{
		{effect.Transcript{Biotype: "protein_coding", CodingStart: 1, Protein: "MA*K"}, "", "inner_stop"},
		{effect.Transcript{Biotype: "protein_coding_LoF", CodingStart: 1, Protein: "MA*K"}, "", ""},
		{effect.Transcript{Biotype: "nonsense_mediated_decay"}, "", "cds_missing"},
		{effect.Transcript{Biotype: "non_stop_decay"}, "", "cds_missing"},
		{effect.Transcript{ID: "NM_1", StartNotFound: true}, "BestRefSeq", "refseq_mismatch"},
		{effect.Transcript{ID: "NM_1"}, "BestRefSeq", ""},
		{effect.Transcript{ID: "XM_1", StartNotFound: true}, "Gnomon", ""},
	} {
		var list Warnings
		transcript := &annotation.Transcript{Prepared: &effect.Prepared{Transcript: &c.model}, Source: c.source}
		list.AddModelWarnings(transcript, ModelUse{Numbers: true, Coding: true, Protein: true})
		if _, codes := list.Columns(); strings.Join(codes, " ") != c.want {
			t.Errorf("%+v: %q", c, codes)
		}
	}
}

func TestTermOfEachCode(t *testing.T) {
	for term, codes := range map[string]string{
		"insertion":                     "INS DUP/INS INS:MT",
		"deletion":                      "DEL RPL CN0",
		"duplication":                   "DUP INVDUP CN2 CN=2 DUP:INT",
		"tandem_duplication":            "TDUP DUP:TANDEM",
		"inversion":                     "INV",
		"copy_number_variation":         "CNV MCNV CN1",
		"copy_number_gain":              "CN3 CN12",
		"tandem_repeat":                 "CNV:TR TREP STR7",
		"chromosome_breakpoint":         "BND TRA CTX ITX",
		"complex_structural_alteration": "DEL/INV INV/INVDUP CPX",
		"structural_variant":            "UNK",
		"loss_of_heterozygosity":        "LOH",
	} {
		for code := range strings.FieldsSeq(codes) {
			if got := TermOf("<" + code + ">"); got != term {
				t.Errorf("<%s> is %q, want %s", code, got, term)
			}
		}
	}

	for subtype, element := range map[string]string{
		"ME": "mobile_element", "ME:ALU": "Alu", "ME:HERV": "HERV", "ME:LINE1": "LINE1", "ME:L1": "LINE1", "ME:SVA": "SVA",
	} {
		inserted, deleted := TermOf("<INS:"+subtype+">"), TermOf("<DEL:"+subtype+">")
		if inserted != element+"_insertion" || deleted != element+"_deletion" {
			t.Errorf("%s gives %s and %s", subtype, inserted, deleted)
		}
	}
}
