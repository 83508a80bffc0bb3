package input

import (
	"fmt"
	"strings"
	"testing"

	"mirrornet/pkg/genome/bio/effect"
	"mirrornet/pkg/origin/ensembl/vep/source"
	"mirrornet/pkg/origin/ensembl/vep/variant"
)

// structuralReading formats the alleles of a line at 7:100, or its refusal. columns holds REF, ALT and INFO.
func structuralReading(columns string) string {
	f := strings.Fields(columns)
	r := new(Reader)
	v := r.readVCF([]string{"7", "100", ".", f[0], f[1], ".", ".", f[2]})
	if v == nil {
		return "refused: " + r.Skipped[0].Message
	}
	if v.Unsupported != "" {
		return "refused: " + v.Unsupported
	}

	var list []string
	for _, a := range v.Each {
		text := fmt.Sprintf("%d %s %d-%d", a.Number, a.Text, a.Start, a.End)
		if a.Inserted != 0 {
			text += fmt.Sprint(" to ", a.Inserted)
		}
		list = append(list, text)
	}
	return strings.Join(list, ", ")
}

func TestDialectsOfCallers(t *testing.T) {
	const pair = "0 A. 101-101, 1 "
	for _, c := range []struct{ name, columns, want string }{
		{"Manta, spelled out", "ACGT A END=103;SVTYPE=DEL;SVLEN=-3", "1 - 101-103"},
		{"Manta, with new bases", "A <DEL> END=2100;SVTYPE=DEL;SVLEN=-2000;SVINSLEN=4", "1 deletion 101-2100 to 4"},
		{"Manta, open insertion", "A <INS> END=100;SVTYPE=INS;LEFT_SVINSSEQ=AC", "1 insertion 101-100"},
		{"Delly", "A A]2:900] SVTYPE=BND;END=101;CHR2=2;POS2=900", pair + "A]2:900] 101-101"},
		{"Delly 0.7", "A <TRA> SVTYPE=TRA;CHR2=2;END=50", pair + "N[2:50[ 101-101"},
		{"Delly, no length", "A <INV> SVTYPE=INV;SVLEN=0;END=900", "1 inversion 101-900"},
		{"Sniffles, deletion", "ACGTA N SVTYPE=DEL;SVLEN=-5;END=105", "1 deletion 101-105"},
		{"Sniffles, insertion", "N ACGTA SVTYPE=INS;SVLEN=5;END=140", "1 insertion 101-100"},
		{"Sniffles, inverted copy", "N <INVDUP> SVTYPE=INVDUP;SVLEN=70;END=170", "1 duplication 101-170"},
		{"Sniffles, copy or insertion", "N <DUP/INS> SVTYPE=DUP/INS;SVLEN=70;END=100", "1 insertion 101-100"},
		{"Sniffles, complex", "N <DEL/INV> SVTYPE=DEL/INV;SVLEN=-70;END=170",
			"1 complex_structural_alteration 101-170"},
		{"Sniffles, translocation", "A <TRA> SVTYPE=TRA;CHR2=MT;END=3916;SVLEN=-1199826434",
			pair + "N[MT:3916[ 101-101"},
		{"Sniffles 2", "N ]2:900]N SVTYPE=BND;CHR2=2", "0 .N 101-101, 1 ]2:900]N 101-101"},
		{"GRIDSS, no mate", "A .TTGA SVTYPE=BND;REF=30", "1 chromosome_breakpoint 101-101"},
		{"GRIDSS, with a simple type", "A A[7:900[ SVTYPE=DEL;SVLEN=800", pair + "A[7:900[ 101-101"},
		{"GRIDSS, colons in a name", "A A[HLA-A*01:01:9[ SVTYPE=BND", pair + "A[HLA-A*01:01:9[ 101-101"},
		{"CNVkit", "N <DUP> IMPRECISE;SVTYPE=DUP;END=900;SVLEN=800;FOLD_CHANGE=1.5", "1 duplication 101-900"},
		{"ExpansionHunter", "A <STR8>,<STR10>,<STR40> END=131;REF=10;RL=31;RU=GCN",
			"1 tandem_repeat_contraction 101-131 to 25, 2 tandem_repeat 101-131 to 31, " +
				"3 tandem_repeat_expansion 101-131 to 121"},
		{"a repeat without its unit", "A <STR40> END=130", "1 tandem_repeat 101-130"},
		{"VCF 4.4, repeats", "A <CNV:TR>,<CNV:TR> SVLEN=30,30;RN=2,1;RUS=CAG,CA,CAG;RUC=10,2.5,.;RB=.,.,9",
			"1 tandem_repeat_expansion 101-130 to 35, 2 tandem_repeat_contraction 101-130 to 9"},
		{"VCF 4.4, endless runs", "A <CNV:TR> SVLEN=30;RN=4000000000;RB=9", "1 tandem_repeat 101-130"},
		{"VCF 4.4, lengths", "A <DEL>,<DEL>,<INS> SVLEN=50,20,300;END=150",
			"1 deletion 101-150, 2 deletion 101-120, 3 insertion 101-100"},
		{"Pindel", "A <RPL> END=140;SVLEN=-40;SVTYPE=RPL;NTLEN=7", "1 deletion 101-140 to 7"},
		{"Pindel, spelled out", "ACG ANT END=102;SVLEN=-2;SVTYPE=RPL;NTLEN=2", "1 ANT 100-102"},
		{"gnomAD, mate", "A <BND> END=100;SVLEN=-1;CHR2=2;END2=900", pair + "N[2:900[ 101-101"},
		{"gnomAD, no mate", "A <BND> END=101;CHR2=2", "1 chromosome_breakpoint 101-101"},
		{"1000 Genomes", "A <CN0>,<CN2>,<CN3> SVTYPE=CNV;END=900",
			"1 deletion 101-900, 2 duplication 101-900, 3 copy_number_gain 101-900"},
		{"1000 Genomes, subtypes", "A <INS:ME:L1>,<INS:MT> SVLEN=6000",
			"1 LINE1_insertion 101-100, 2 insertion 101-100"},
		{"novoBreak", ". <TRA> SVTYPE=TRA;CHR2=2;END=900;SVLEN=0", "0 N. 101-101, 1 N[2:900[ 101-101"},
		{"GATK gCNV", "N <DEL>,<DUP> END=900", "1 deletion 101-900, 2 duplication 101-900"},
		{"bases beside a symbol", "A *,<DEL>,AT,<NON_REF> SVTYPE=DEL;END=900", "2 deletion 101-900, 3 T 101-100"},
	} {
		if got := structuralReading(c.columns); got != c.want {
			t.Errorf("%s: %s\n  is %s,\nwant %s", c.name, c.columns, got, c.want)
		}
	}
}

func TestStructuralRefusalNamesItsCause(t *testing.T) {
	for columns, cause := range map[string]string{
		"A <DEL>,<WIBBLE> END=900": "'<WIBBLE>' is no known type",
		"A <DEL> SVTYPE=DEL":       "no length",
		"A <DUP> END=50":           "before POS",
		"A A[2[ SVTYPE=BND":        "between its brackets",
		"A <DEL>,7 END=900":        "'7' is not bases",
	} {
		if got := structuralReading(columns); !strings.HasPrefix(got, "refused: ") || !strings.Contains(got, cause) {
			t.Errorf("%s: %s, want a refusal with %q", columns, got, cause)
		}
	}
}

func TestKindOfEachClass(t *testing.T) {
	for class, want := range map[string]effect.Kind{
		"deletion": effect.Deletion, "Alu_deletion": effect.Deletion, "insertion": effect.Insertion,
		"SVA_insertion": effect.Insertion, "duplication": effect.Duplication, "inversion": effect.Inversion,
		"tandem_duplication": effect.TandemDuplication, "copy_number_gain": effect.CopyNumberGain,
		"copy_number_loss": effect.CopyNumberLoss, "copy_number_variation": effect.CopyNumber,
		"intrachromosomal_breakpoint": effect.Breakpoint, "loss_of_heterozygosity": effect.OtherKind,
	} {
		if got := variant.KindOf(class); got != want {
			t.Errorf("%s has the kind %d, want %d", class, got, want)
		}
	}

	for _, kind := range []effect.Kind{effect.Deletion, effect.TandemDuplication, effect.Inversion} {
		v := new(Reader).located("name", "7", 1, effect.Located{Kind: kind}, nil)
		if len(v.Each) != 1 || v.Each[0].Kind != kind {
			t.Errorf("a long HGVS name of the kind %d is %s", kind, formatVariant(v))
		}
	}
}

func TestClassOfSeveralStructuralAlleles(t *testing.T) {
	for alts, want := range map[string]string{
		"<DEL>,<DEL>": "deletion", "<DEL>,<DUP>": "copy_number_variation", "<CN3>,<CN0>": "copy_number_variation",
		"<DEL>,<INV>": "sequence_alteration", "<DUP>,C": "sequence_alteration",
	} {
		if got := new(Reader).readVCF(strings.Fields("7 100 . A " + alts + " . . END=200")).Class; got != want {
			t.Errorf("%s is %s, want %s", alts, got, want)
		}
	}
}

func TestLengthsOfStructuralAlleles(t *testing.T) {
	for columns, want := range map[string]string{
		"A <INS> SVLEN=50;END=150":               "1 insertion 101-100",
		"A <INS> SVLEN=50;END=149":               "1 insertion 101-100",
		"A <INS> SVLEN=50;END=148":               "1 insertion 101-148",
		"A <INS> SVLEN=1;END=101":                "1 insertion 101-100",
		"A <INS> SVLEN=300;END=101":              "1 insertion 101-100",
		"A <INS> SVLEN=300;END=102":              "1 insertion 101-102",
		"A <DEL> SVLEN=-1":                       "1 deletion 101-101",
		"A <DEL> SVLEN=-1;END=150":               "1 deletion 101-150",
		"A <DEL> SVLEN=-2;END=150":               "1 deletion 101-102",
		"A <DEL>,<DUP> SVLEN=20":                 "1 deletion 101-120, 2 duplication 101-120",
		"A <DEL>,<DUP> SVLEN=-20":                "1 deletion 101-120, 2 duplication 101-120",
		"ACGT <DEL> END=-5":                      "1 deletion 101-103",
		"ACGT <DUP> .":                           "1 duplication 101-103",
		"A <DUP> .":                              "1 duplication 101-101",
		"A <RPL> END=140":                        "1 deletion 101-140 to -1",
		"A <DEL>,C,A,C,G END=140":                "1 deletion 101-140, 2 C 100-100, 5 G 100-100",
		"A <TRA> CHR2=2;POS2=900":                "0 A. 101-101, 1 N[2:900[ 101-101",
		"A <TRA> CHR2=2;END=100":                 "1 chromosome_breakpoint 101-101",
		"A <TRA> CHR2=.;END=900":                 "1 chromosome_breakpoint 101-101",
		"A <TRA> END=900":                        "1 chromosome_breakpoint 101-101",
		"A <TRA> CHR2=2":                         "1 chromosome_breakpoint 101-101",
		"A [2:900[A .":                           "0 .A 101-101, 1 [2:900[A 101-101",
		"A <STR4> RU=CAG":                        "1 tandem_repeat 101-101",
		"A <STR4> RU=CAG;SVLEN=31":               "1 tandem_repeat_contraction 101-131 to 13",
		"A <STR12> RU=CAG;END=130":               "1 tandem_repeat_expansion 101-130 to 36",
		"A <STR0> RU=CAG;END=130;REF=11":         "1 tandem_repeat_contraction 101-130",
		"A <CNV:TR> SVLEN=30;RUL=4;RUC=10":       "1 tandem_repeat_expansion 101-130 to 40",
		"A <CNV:TR> SVLEN=30;RUS=CAG;RUC=2.5":    "1 tandem_repeat_contraction 101-130 to 8",
		"A <CNV:TR> SVLEN=30;RUS=CAG;RUC=0":      "1 tandem_repeat_contraction 101-130",
		"A <CNV:TR> SVLEN=30;RUS=CAG;RUC=-1":     "1 tandem_repeat 101-130",
		"A <CNV:TR> SVLEN=30;RUC=10":             "1 tandem_repeat 101-130",
		"A <CNV:TR> SVLEN=30;RN=2;RB=.,9":        "1 tandem_repeat 101-130",
		"A <CNV:TR> SVLEN=30;RN=.;RUS=CA;RUC=10": "1 tandem_repeat 101-130",
	} {
		if got := structuralReading(columns); got != want {
			t.Errorf("%s is %s, want %s", columns, got, want)
		}
	}
}

func TestMovedVariantTakesItsAllelesAlong(t *testing.T) {
	v := new(Reader).readVCF(strings.Fields("7 100 . A A[2:900[,C"))
	v.Move(1000)

	got := fmt.Sprint(v.Range, v.Stated.Start)
	for _, a := range v.Each {
		got += fmt.Sprint(" ", a.Range, a.Break)
	}
	if want := "{1100 1101} 1100 {1101 1101} {1101 1101} {1101 1101} {900 900} {1100 1100} {0 0}"; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}

// The limit of structural variants may be lower than that of small ones, which a request can only raise.
func TestLimitOfTheSize(t *testing.T) {
	for _, c := range []struct {
		limit, length        int
		structural, tooLarge bool
	}{
		{100, 101, true, false}, {100, 102, true, true}, {100, defaultMaxSize + 1, false, false},
		{100, defaultMaxSize + 2, false, true}, {2 * defaultMaxSize, defaultMaxSize + 2, false, false},
	} {
		r := &Reader{Data: &source.Data{MaxSize: c.limit}}
		if got := r.whyTooLarge(&variant.Variant{Range: variant.RangeOf(1, c.length),
			Structural: c.structural}); (got != "") != c.tooLarge {
			t.Errorf("%+v: %q", c, got)
		}
	}
}
