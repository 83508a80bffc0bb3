package output

import (
	"reflect"
	"strings"
	"testing"

	"mirrornet/pkg/genome/bio/effect"
	"mirrornet/pkg/genome/reader/annotation"
	"mirrornet/pkg/origin/ensembl"
	"mirrornet/pkg/origin/ensembl/vep/result"
	"mirrornet/pkg/origin/ensembl/vep/source"
	"mirrornet/pkg/origin/ensembl/vep/varfile"
)

// A label that cannot be split does not repeat the entry before it. Two hits of one domain are two entries.
func TestDomains(t *testing.T) {
	at := effect.Range{Start: 5, End: 5}
	transcript := &annotation.Transcript{Domains: []annotation.Domain{
		{Range: at, Program: "Pfam", ID: "PF1"},
		{Range: at, Program: "Low complexity (Seg)", ID: "seg"},
		{Range: at, Program: "SMART", ID: "SM1"},
		{Start: 1, End: 9, Program: "SMART", ID: "SM1"},
		{Start: 6, End: 9, Program: "SMART", ID: "SM2"},
	}}

	want := []result.Domain{{Database: "Pfam", Name: "PF1"}, {Database: "SMART", Name: "SM1"},
		{Database: "SMART", Name: "SM1"}}
	if got := domains(transcript, at); !reflect.DeepEqual(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}

func TestFlagsOfAnIncompleteCDS(t *testing.T) {
	var got result.Transcript
	attributes := []annotation.Attribute{{Code: "cds_start_NF"}, {Code: "mRNA_end_NF"}, {Code: "cds_end_NF"}}
	(&Writer{Data: &source.Data{}}).describeAttributes(&annotation.Transcript{Attributes: attributes}, &got)

	if want := (result.Transcript{Flags: []string{"cds_start_NF", "cds_end_NF"}}); !reflect.DeepEqual(got, want) {
		t.Errorf("got %+v", got)
	}
}

func TestEndOfAnIncompleteFile(t *testing.T) {
	const last = "ERROR\t99999999999999999999\tThis file is incomplete: why\n"
	if got := string((&File{TSV: true}).AppendAbort([]byte("row\n"), "why")); got != "row\n"+last {
		t.Errorf("TSV ends with %q", got)
	}

	record, end, _ := strings.Cut(string((&File{}).AppendAbort(nil, "why")), "\n")
	if !strings.HasPrefix(record, ".\t0\t.\tN\t") || !strings.Contains(record, ";CSQ=incomplete;") || end != last {
		t.Errorf("VCF ends with %q and %q", record, end)
	}
}

func TestLaterCommentsStayOnlyInVCF(t *testing.T) {
	line := ensembl.Line{Text: "# cut", Whole: "# cut short"}
	columns := []string{"#CHROM\tPOS\tID\tREF\tALT\tQUAL\tFILTER\tINFO"}
	declared, other := varfile.ReadHeader(columns, "", ""), varfile.ReadHeader([]string{"#a\tb\tc\td\te"}, "rs1", "")
	for f, want := range map[*File]string{
		{Layout: declared.Layout}: "# cut short\n", {Layout: other.Layout}: "", nil: "",
	} {
		if got := string(f.AppendComment(nil, line)); got != want {
			t.Errorf("%+v: %q, want %q", f, got, want)
		}
	}
}
