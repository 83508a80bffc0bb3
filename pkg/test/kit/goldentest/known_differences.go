package goldentest

import (
	"net/http"
	"testing"
)

// ByLot maps the IDs of records that are not reproduced to the reason. Reports list them in Diffs.
var ByLot = map[string]string{
	"vep-0467":    testPlugin,
	"vep-4660":    testPlugin,
	"vep-p2-1092": testPlugin,
	"vep-p2-1758": testPlugin,

	"transcript_haplotypes-1054":    "malformed XML: attribute names start with a digit",
	"transcript_haplotypes-p2-0014": ambiguousStart,
	"transcript_haplotypes-p2-0031": ambiguousStart,
	"transcript_haplotypes-p2-0036": ambiguousStart,
	"transcript_haplotypes-p2-0045": ambiguousStart,
	"transcript_haplotypes-p2-0051": ambiguousStart,
	"transcript_haplotypes-p2-0065": ambiguousStart,
}

const (
	testPlugin = "a plugin of the Perl server's tests adds a field"
	// Transcript::translate writes M if BioPerl's is_start_codon accepts the first codon. BioPerl 1.6.924, which Ensembl
	// tests with, requires every reading of an ambiguous codon to be a start. BioPerl 1.7.8 requires only one, so NNN and
	// NNG become M. golden.jsonl follows the first rule and golden_part2.jsonl the second, even for the same transcript.
	ambiguousStart = "an ambiguous first codon is M as in BioPerl 1.7.8, but X here and in BioPerl 1.6.924"
)

// Check requires that every record of rep matches strictly or is listed in [ByLot].
func Check(t *testing.T, rep Report) {
	t.Helper()
	if rep.Total == 0 || rep.Strict != rep.Held {
		t.Errorf("%d of %d records match, %d strictly", rep.Held, rep.Total, rep.Strict)
	}
	for _, d := range rep.Diffs {
		if ByLot[d.Record.ID] == "" {
			t.Errorf("%s does not match: %s", d.Record.ID, d.Why)
		}
	}
}

// CheckAmended is like Check. A listed record must also match h's response after amend has removed the listed
// difference from it.
func CheckAmended(t *testing.T, rep Report, h http.Handler, amend func(*Record)) {
	t.Helper()
	Check(t, rep)
	for _, d := range rep.Diffs {
		if ByLot[d.Record.ID] == "" {
			continue
		}
		amend(&d.Record)
		req, got := replay(h, d.Record)
		if res := compare(d.Record, req, got); !res.strict() {
			t.Errorf("%s does not match: %s", d.Record.ID, res.why)
		}
	}
}
