package vcfstore

import (
	"fmt"
	"strings"
	"testing"

	"mirrornet/pkg/genome/reader/assembly"
	"mirrornet/pkg/genome/reader/vcf"
)

var records = map[string]string{
	"10 rs1;old a g . . .":               "[rs1 old] 10-10 A/G SNV",
	"10 . A G,T . . .":                   "[22_10_A_G_T] 10-10 A/G/T SNV",
	"10 x A G,*,<NON_REF> . . .":         "[x] 10-10 A/G SNV",
	"10 x AC GT . . .":                   "[x] 10-11 AC/GT substitution",
	"10 . A ACC . . .":                   "[22_10_A_ACC] 11-10 -/CC insertion",
	"10 x ACC A . . .":                   "[x] 11-12 CC/- deletion",
	"1 x ACG G . . .":                    "[x] 1-2 AC/- deletion",
	"10 x AC A,ACC . . .":                "[x] 11-11 C/-/CC indel",
	"10 x AC A,GC . . .":                 "[x] 10-11 AC/A/GC indel",
	"10 . A <DEL> . . END=90":            "[22_10_90_deletion] 11-90  deletion",
	"10 x A <DEL> . . SVLEN=-80":         "[x] 11-90  deletion",
	"10 x A <INS> . . SVLEN=80":          "[x] 11-11  insertion",
	"10 x A <CN0>,<CN2> . . END=900":     "[x] 11-100  copy_number_variation",
	"10 x A A[2:5[ . . END=50":           "[x] 11-11  chromosome_breakpoint",
	"10 x A G,<INV> . . END=20":          "[x] 10-10 A/G SNV; [x] 11-20  inversion",
	"10 x,,y A C . . .":                  "[x y] 10-10 A/C SNV",
	"10 x A <DUP> . . SVLEN=30;END=20":   "[x] 11-40  duplication",
	"10 x A <DEL>,<DEL> . . SVLEN=-5,-9": "[x] 11-19  deletion",
	"10 x A <DUP>,<CNV> . . END=20":      "[x] 11-20  copy_number_variation",
	"10 x A <DEL>,<INV> . . END=20":      "[x] 11-20  structural_variant",
	"10 x A <INV>,<DEL> . . END=20":      "[x] 11-20  structural_variant",
	"100 x A <INS:ME> . . .":             "[x] 100-100  mobile_element_insertion",
	"10 x A . . . .":                     "",
}

func lineOf(record string) string { return "chr22\t" + strings.ReplaceAll(record, " ", "\t") }

func parse(line string) ([]Variant, error) {
	var r vcf.Record
	if err := r.Parse([]byte(line)); err != nil {
		return nil, err
	}
	return Append(nil, &r, &assembly.Sequence{Name: "22", Length: 100})
}

func TestRecords(t *testing.T) {
	for record, want := range records {
		variants, err := parse(lineOf(record))

		var got []string
		for _, v := range variants {
			got = append(got, fmt.Sprintf("%v %d-%d %s %s", v.Names, v.Start, v.End, v.AlleleString(), v.Class))
		}
		if err != nil || strings.Join(got, "; ") != want {
			t.Errorf("%s: got %q, %v; want %q", record, got, err, want)
		}
	}
}

func TestInvalidAlleles(t *testing.T) {
	for record, want := range map[string]string{"10 x - A . . .": `REF is "-"`, "10 x A - . . .": `ALT has "-"`} {
		if _, err := parse(lineOf(record)); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v, want %s", record, err, want)
		}
	}
}

func FuzzRecord(f *testing.F) {
	for record := range records {
		f.Add(lineOf(record) + ";MAF=0.1;CLNSIG=Benign;AA=a")
	}

	f.Fuzz(func(t *testing.T, line string) {
		variants, _ := parse(line)
		for _, v := range variants {
			v.Details()
			if len(v.Names) == 0 || v.Class == "" || v.Start-v.End > 1 {
				t.Errorf("malformed variant %+v", v)
			}
		}
	})
}
