package input

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"mirrornet/pkg/origin/ensembl"
	"mirrornet/pkg/origin/ensembl/shared/spelling"
	"mirrornet/pkg/origin/ensembl/vep/source"
	"mirrornet/pkg/origin/ensembl/vep/variant"
)

// Each form of NDJSON line yields the equivalent list element.
func TestElement(t *testing.T) {
	columns := "7\t100\t.\tA\tC\t.\t.\t."
	for _, c := range []struct{ list, line, want string }{
		{"variants", columns, columns},
		{"variants", `"7 100 . A C"`, "7 100 . A C"},
		{"variants", `{"input":"7 100 . A C","id":"x"}`, "7 100 . A C"},
		{"variants", ` {"variant": "rs1"}`, "rs1"},
		{"variants", `{"#CHROM": 7, "POS": "100", "REF": "A", "ALT": ["C", "G"]}`, "7\t100\t.\tA\tC,G\t.\t.\t."},
		{"variants", `{"info": "END=9", "filter": "PASS", "qual": 3, "id": "x", "ref": "A", "pos": 5, "chrom": "7"}`,
			"7\t5\tx\tA\t.\t3\tPASS\tEND=9"},
		{"variants", `{"chrom": "7", "pos": 100}`, ""},
		{"variants", `{"variants": ["7 100 . A C"]}`, ""},
		{"variants", `{"variant": `, ""},
		{"ids", `{"id":"rs1"}`, "rs1"},
		{"ids", `{"chrom": "7", "pos": 100, "ref": "A"}`, ""},
		{"hgvs_notations", `{"hgvs_notation":"7:g.1A>C"}`, "7:g.1A>C"},
	} {
		if got, err := Element(ensembl.Line{Text: c.line}, c.list); got != c.want || (err != nil) != (c.want == "") {
			t.Errorf("%s in %s is %q, %v; want %q", c.line, c.list, got, err, c.want)
		}
	}
	if got, err := Element(ensembl.Line{Text: columns + "\tGT\t0|1", Cut: true}, "variants"); got != columns ||
		err != nil {
		t.Errorf("a line with many samples is %q, %v", got, err)
	}
	if got, err := Element(ensembl.Line{Text: "7\t100\t.\tAAAA", Cut: true}, "variants"); err == nil {
		t.Errorf("truncated variant = %q, want an error", got)
	}
}

func TestEndsOfLines(t *testing.T) {
	for text, want := range map[string][2]string{
		"a": {"a", ""}, "a\nb\rc": {"a", "b\rc"}, "a\rb\nc": {"a", "b\nc"}, "a\r\n": {"a", "\n"},
	} {
		if line, rest := CutLine(text); [2]string{line, rest} != want {
			t.Errorf("%q is cut into %q and %q", text, line, rest)
		}
	}
}

func TestClinGenIDsHaveNoCase(t *testing.T) {
	var wanted WantedIDs
	wanted.Add(spelling.Entry{Format: spelling.ClinGen, Text: "ca12"}, spelling.Unknown)
	if !slices.Equal(wanted.clinGenIDs, []string{"CA12"}) {
		t.Errorf("%q are looked up", wanted.clinGenIDs)
	}
}

// formatVariant formats a variant and its alleles for comparison.
func formatVariant(v *variant.Variant) string {
	if v == nil {
		return "none"
	}
	text := fmt.Sprintf("%d-%d %s %s", v.Start, v.End, v.AlleleString(), v.Class)
	for _, a := range v.Each {
		text += fmt.Sprintf(", %d %s %d-%d %s>%s %d", a.Number, a.Text, a.Start, a.End, a.Ref, a.Alt, a.Kind)
	}
	return text
}

// readColumns parses a line of VCF or of VEP's default format.
func readColumns(q *Reader, line string) *variant.Variant {
	e := spelling.Recognise(line, spelling.Unknown)
	if e.Format == spelling.VCF {
		return q.readRecord(e.Text, e.Fields)
	}
	return q.ReadVEP(e.Text, e.Fields)
}

func TestRead(t *testing.T) {
	for _, c := range []struct {
		line    string
		minimal bool
		want    string
	}{
		{"7 100 . A C . . .", false, "100-100 A/C , 1 C 100-100 A>C 0"},
		{"7 100 . CT C . . .", false, "101-101 T/- , 1 - 101-101 T> 0"},
		{"7 100 . C CTA . . .", false, "101-100 -/TA , 1 TA 101-100 >TA 0"},
		{"7 100 . CT C,CTT . . .", false, "101-101 T/-/TT , 1 - 101-101 T> 0, 2 TT 101-101 T>TT 0"},
		{"7 100 . A *,C . . .", false, "100-100 A/*/C , 2 C 100-100 A>C 0"},
		{"7 100 . A . . . .", false, "none"},
		{"7 100 . ACT GCT . . .", false, "100-102 ACT/GCT , 1 GCT 100-102 ACT>GCT 0"},
		{"7 100 . ACT GCT . . .", true, "100-100 A/G , 1 G 100-100 A>G 0"},
		{"7 100 . N <DEL> . . SVTYPE=DEL;END=200", false, "101-200 <DEL> deletion, 1 deletion 101-200 > 1"},
		{"7 100 . N <DUP:TANDEM> . . SVLEN=50", false,
			"101-150 <DUP:TANDEM> tandem_duplication, 1 tandem_duplication 101-150 > 4"},
		{"7 100 . N N[7:500[ . . SVTYPE=BND", false,
			"101-101 N/N[7:500[ chromosome_breakpoint, 0 N. 101-101 > 9, 1 N[7:500[ 101-101 > 9"},
		{"7 100 . N N. . . SVTYPE=BND", false, "101-101 N. chromosome_breakpoint, 1 chromosome_breakpoint 101-101 > 9"},
		{"7 100 101 AC/- +", false, "100-101 AC/- , 1 - 100-101 AC> 0"},
		{"7 100 101 AC/G -", false, "100-101 AC/G , 1 G 100-101 GT>C 0"},
		{"7 100 100 A/A/C/C 1", false, "100-100 A/A/C/C , 1 C 100-100 A>C 0"},
		{"7 100 200 INV 1", false, "100-200 inversion inversion, 1 inversion 100-200 > 5"},
		{"7 100 102 ACT/GCT/ACA 1", true, "100-102 ACT/GCT/ACA , 1 G 100-100 A>G 0, 2 A 102-102 T>A 0"},
	} {
		q := &Reader{Options: Options{Minimal: c.minimal}}
		if got := formatVariant(readColumns(q, c.line)); got != c.want {
			t.Errorf("%s\n is %s,\nwant %s", c.line, got, c.want)
		}
	}
}

// The fast path takes only lines that the general one reads in the same way.
func FuzzPlainSeparator(f *testing.F) {
	for _, line := range []string{"7 100 . A C", "7\t100\tx\tAT\tA,<*>\t.\t.\tEND=5", "rs1 1 100 A C", "7 100 . A "} {
		f.Add(line)
	}

	f.Fuzz(func(t *testing.T, line string) {
		separator := PlainSeparator(line)
		if separator == 0 {
			return
		}

		columns := new(Reader).split(line, separator)
		e := spelling.Recognise(line, spelling.Unknown)
		if e.Format != spelling.VCF || !slices.Equal(e.Fields[:5], columns[:5]) {
			t.Errorf("%q is %+v, but the fast path reads %q", line, e, columns)
		}
	})
}

// Inconsistent variants are skipped with a reason.
func TestCheck(t *testing.T) {
	for line, want := range map[string]string{
		"7 100 102 A/C 1":  "Length of reference allele (A length 1) does not match coordinates 100-102",
		"7 100 100 -/C 1":  "Alleles look like an insertion (-/C) but coordinates are not start = end + 1",
		"7 200 100 A/C 1":  "start > end+1 : (START=200, END=100)",
		"7 100 rs1 A/C 1":  "Invalid start '100' or end 'rs1' coordinate",
		"7 101 100 -/AC 1": "",
	} {
		q := new(Reader)
		if v := readColumns(q, line); v != nil {
			q.check(v)
		}
		if got := fmt.Sprint(q.Skipped); (want == "") != (q.Skipped == nil) || !strings.Contains(got, want) {
			t.Errorf("%s is skipped for %q, want %q", line, got, want)
		}
	}
}

// The total allele length of a request is limited, but 200 HGVS variants of 5,000 bases fit.
func TestLongAlleles(t *testing.T) {
	q := new(Reader)
	for range 200 {
		q.Add(&variant.Variant{Alleles: strings.Repeat("A", 5000) + "/" + strings.Repeat("C", 4990)})
	}
	if len(q.All) != 200 || q.Skipped != nil {
		t.Errorf("of 200 variants %d were accepted: %q", len(q.All), q.Skipped)
	}
	if q.Add(&variant.Variant{Alleles: strings.Repeat("A", 5000) + "/-"}); q.All[200].Refusal == "" ||
		len(q.Skipped) != 1 {
		t.Errorf("a variant over the limit was accepted")
	}
}

func FuzzLines(f *testing.F) {
	for _, line := range []string{"7 100 . A C . . .", "7 100 101 AC/- +", "7 1 . N N[7:5[ . . SVTYPE=BND;CHR2=7",
		"7 1 2 <CN0> 1", "7 9 . A C,<DEL>,<STR4>,.A . . SVLEN=.,-5,6,.;RU=CA",
		"7 9 . A <CNV:TR>,<CNV:TR> . . SVLEN=6;RN=2,1;RUS=CA,T,CA;RUC=3,1,2.5"} {
		f.Add(line, true)
	}
	f.Fuzz(func(t *testing.T, line string, minimal bool) {
		q := &Reader{Options: Options{Minimal: minimal}}
		columns := strings.Split(line, " ")
		for _, v := range []*variant.Variant{q.ReadVEP(line, columns), q.readVCF(columns), readColumns(q, line)} {
			if v != nil && q.check(v) {
				v.Identity()
				v.InVCF(&source.Window{Err: fmt.Errorf("none")})
			}
		}
	})
}
