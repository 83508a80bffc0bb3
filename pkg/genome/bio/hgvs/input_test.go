package hgvs

import (
	"fmt"
	"strings"
	"testing"
)

func TestRead(t *testing.T) {
	for text, want := range map[string]string{
		"APP V717I":                          "APP:p.Val717Ile",
		"app v717i":                          "app:p.Val717Ile",
		"kras g12d":                          "kras:p.Gly12Asp",
		"APP (V717I)":                        "APP:p.Val717Ile",
		"RS1 R102Q":                          "RS1:p.Arg102Gln",
		"NM_1.2:c.4G>A\t(p.V2I)\tx":          "NM_1.2:c.4G>A protein p.V2I",
		"S:N501Y":                            "S:p.Asn501Tyr",
		"APP p.Val717Ile":                    "APP:p.Val717Ile",
		"APP:P.(VAL717ILE)":                  "APP:p.Val717Ile",
		"APP:p.E693X":                        "APP:p.Glu693Ter",
		"APP:p.Glu693Stop":                   "APP:p.Glu693Ter",
		"APP:p.Glu693Xaa":                    "APP:p.Glu693Xaa",
		"APP:p.Glu693%3D":                    "APP:p.Glu693=",
		"APC:p.I1557fs*30":                   "APC:p.Ile1557fsTer30",
		"EGFR E746_A750delELREA":             "EGFR:p.Glu746_Ala750del",
		"EGFR:p.L747_A750delinsQP":           "EGFR:p.Leu747_Ala750delinsGlnPro",
		"MTHFR C677T":                        "MTHFR:p.Cys677Thr or bases",
		"NM_1.2:c.88\u20131G\u2192A":         "NM_1.2:c.88-1G>A",
		"NM_1.2: c.88 + 1 g > a":             "NM_1.2:c.88+1G>A",
		"NM_1.2 c.5_7dup3":                   "NM_1.2:c.5_7dup",
		"NM_1.2c.5del (p.V2fs)":              "NM_1.2:c.5del protein p.V2fs",
		"NM_1.2:c5del":                       "NM_1.2:c.5del",
		"NM_1.2(APP)C.5DEL":                  "NM_1.2:c.5del [APP]",
		"NM_1.2(APP):c.4G>A (p.(Val2Ile))":   "NM_1.2:c.4G>A [APP] protein p.(Val2Ile)",
		"NM_1.2:c.4G>A, p.Val2Ile":           "NM_1.2:c.4G>A protein p.Val2Ile",
		"NM_1.2:c.4G>A; p.Val2Ile":           "NM_1.2:c.4G>A protein p.Val2Ile",
		"APP:NM_1:intron2:c.4+1G>A":          "NM_1:c.4+1G>A [APP]",
		"NM_1.2:c.4G>A (V2I)":                "NM_1.2:c.4G>A protein V2I",
		"NM_1.2:c.4G>A (p.?)":                "NM_1.2:c.4G>A",
		"APP p.V2I (c.4G>A)":                 "APP:c.4G>A protein p.V2I",
		"APP(NM_1.2):c.4G>A":                 "NM_1.2:c.4G>A [APP]",
		"NC_000021.9(NM_1.2):c.4+1G>A":       "NM_1.2:c.4+1G>A [NC_000021.9]",
		"APP:NM_1:exon2:c.G4A:p.V2I":         "NM_1:c.4G>A [APP] protein p.V2I",
		"chr21(GRCh37/hg19):g.1,000del":      "chr21:g.1000del [GRCh37 hg19]",
		"chr21:g.100\u2013102del (GRCh38)":   "chr21:g.100_102del [GRCh38]",
		"17:g.37687472Gdel":                  "17:g.37687472del",
		"21:25891784C>T":                     "21:g.25891784C>T",
		"m.3243A>G":                          "MT:m.3243A>G",
		"tP(UGG)A_tRNA:n.5del":               "tP(UGG)A_tRNA:n.5del",
		"NM_1.2:c.5del\t6":                   "NM_1.2:c.5del",
		"APP\tc.4G>A\tp.V2I\tcase 1\tfemale": "APP:c.4G>A protein p.V2I",
	} {
		in, err := Read(text)
		got := in.String()
		if len(in.Labels) > 0 {
			got += fmt.Sprint(" ", in.Labels)
		}
		if in.Protein.Numbering != 0 {
			got += " protein " + in.Protein.Text
		}
		if in.MayBeBases {
			got += " or bases"
		}

		if err != nil || got != want || !Resembles(text) {
			t.Errorf("%q is %q, %v, and Resembles is %v; want %q", text, got, err, Resembles(text), want)
		}
	}
}

func TestReadRefuses(t *testing.T) {
	for _, text := range []string{"NM_1.2:c.88 1G>A", "c.4G>A", "NM_1.2:c.4G>A (c.9del)", "NM_1.2:c.[4G>A;9del]",
		"NM_1.2:c.4del0", "EGFR:p.E746_A750delELREK", "EGFR:p.E746_A750delEA", "NM_1.2:r.4g>a"} {
		in, err := Read(text)
		if err == nil || !Resembles(text) {
			t.Errorf("%q is %v, %v, and Resembles is %v", text, in, err, Resembles(text))
		}
	}
}

func TestOtherFormatsDoNotResemble(t *testing.T) {
	for _, text := range []string{"", "# NM_1.2:c.4G>A", "21 25891784 . C T", "21\t25891784\tNM_1.2:c.4G>A\tC\tT",
		"21 25891784 25891784 C/T + APP:p.V717I", "21,25891784,c.4G>A,C,T", "rs699", "rs699\tV717I", "rs699 c.803T>C",
		"rs6375006\t6", "CA699", "COSV56056643", "PAH_c.1222C>T", "esv1815690", "NC_000007.14:43809:C:A", "7:43809:22:",
		"7:43809::GT", "7:43810-43810:1/A", "7:43810-43812:DEL", "7:100..200/DUP", "21-25891784-C-T", "21_25891784_C_T",
		"21:25891784:C:T", "21-25891784-C-T\tp.V717I", "7:43809:C:A c.4G>A", "wibble", "two words"} {
		if Resembles(text) {
			t.Errorf("%q resembles HGVS", text)
		}
	}
}

func TestRareSpellings(t *testing.T) {
	for text, want := range map[string]string{
		"G:c.4[3]AC":                "G:c.4[3] AC",
		"G:c.4A[5000]":              "G:c.4[5000] A",
		"G:c.4[2500]AC":             "G:c.4[2500] AC",
		"G:c.4_6invGCT":             "G:c.4_6inv GCT",
		"G:c.4[5000]":               "G:c.4[5000] ",
		"G c.4del p.A2fs":           "G:c.4del ",
		"c.1:c.4del":                "c.1:c.4del ",
		"G:c.4G/A":                  "G:c.4G>A G",
		"G:g.999999999del":          "G:g.999999999del ",
		"G:p.Met1_?2":               "G:p.Met1_?2 M",
		"G:p.Ter9extTer5":           "G:p.Ter9delextTer5 *",
		"G:p.W3GfsX9":               "G:p.Trp3GlyfsTer9 W",
		"G:p.W3_Q4delTrpGln":        "G:p.Trp3_Gln4del WQ",
		"G:p.3delW":                 "G:p.Trp3del W",
		"G:p.W3_Q4dup":              "G:p.Trp3_Gln4dup WQ",
		"G:p.Z3delZ":                "G:p.Glx3del Z",
		"a:b:c:d:e:c.4del":          "a:c.4del ",
		"NM_1.2:c.4del (G1 hg19)":   "NM_1.2:c.4del ",
		"NM_1.2:c.4G>A (p.Ala2Thr)": "NM_1.2:c.4G>A G",
	} {
		if in, err := Read(text); err != nil || in.String()+" "+in.Ref != want {
			t.Errorf("%q is %v %s, %v; want %s", text, in, in.Ref, err, want)
		}
	}
}

func TestIncompleteChangesAreRefused(t *testing.T) {
	for text := range strings.FieldsSeq(`
		G:c.G4 G:c.G4Ax G:c.4delins G:c.4dup0 G:c.4dupx G:c.4inv0 G:c.4_5invx G:c.4_5insx G:c.4_5insAx G:c.4>A G:c.4G>
		G:c.4G>Ax G:c.4=x G:c.4Gdel1 G:c.4A[3]A G:c.4[3]Ax G:c.4[0] G:c.4[] G:c.4[3 G:c.4[5001] G:c.4AC[2501]
		G:c.4[2501]AC G:g.1000000000del G:c.4_del G:c.4del(5) G:c.4+del
		G:p.(A2T G:p.M1_? G:p.M1_?2x G:p.A2_Wdel G:p.A2_3del G:p.A2delins G:p.A2_W3ins G:p.A2_W3insA1 G:p.A2fs9 G:p.A2fs*
		G:p.A2fs*9x G:p.A2fs*?x G:p.A2_W3delGW G:p.A2_W3delAlaTrp1 G:p.A2_Q4delA1Q G:p.A2_Q4delA~Q G:p.A2=x
		G:2T 7:100del a:b:c:d:e:f:c.4del ():c.4del`) {
		if in, err := Read(text); err == nil {
			t.Errorf("%q is read as %v", text, in)
		}
	}

	for length, valid := range map[int]bool{maxHead: true, maxHead + 1: false} {
		long := strings.Repeat("G", length)
		for _, text := range []string{long + ":c.4del", "G:c.4del (" + long + ")"} {
			if _, err := Read(text); (err == nil) != valid {
				t.Errorf("%.20s with a label of %d letters: %.40v", text, length, err)
			}
		}
	}
}
