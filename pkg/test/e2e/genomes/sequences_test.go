package genomes

import (
	"maps"
	"slices"
	"strings"
	"testing"
)

// sequence is a response of /sequence.
type sequence struct{ Query, ID, Seq string }

// published reads a publisher's FASTA file. The key is the first ID of each header.
func published(t *testing.T, name string) map[string]string {
	t.Helper()

	byID := map[string]string{}
	for record := range strings.SplitSeq(strings.TrimPrefix(readReal(t, name), ">"), "\n>") {
		header, lines, _ := strings.Cut(record, "\n")
		id, _, _ := strings.Cut(strings.Fields(header)[0], "|")
		byID[id] = strings.TrimSuffix(strings.ToUpper(strings.ReplaceAll(lines, "\n", "")), "*")
	}
	return byID
}

// checkSequences compares all sequences of a type, such as cdna, with the publisher's. count is their number.
func checkSequences(t *testing.T, s server, kind string, want map[string]string, count int) {
	t.Helper()

	ids := slices.Sorted(maps.Keys(want))
	got := map[string]string{}
	for batch := range slices.Chunk(ids, 50) {
		for _, found := range post[[]sequence](t, s, "/sequence/id?type="+kind, "ids", batch) {
			got[found.Query] = found.Seq
		}
	}

	wrong := slices.DeleteFunc(ids, func(id string) bool { return got[id] == want[id] })
	for _, id := range wrong[:min(len(wrong), 10)] {
		t.Errorf("%s of %s: %.30s… (%d letters), want %.30s… (%d)", kind, id, got[id], len(got[id]), want[id], len(want[id]))
	}

	t.Logf("%s: %d of %d equal the publisher's", kind, len(want)-len(wrong), len(want))
	if len(want) != count {
		t.Errorf("%s: compared %d sequences, want %d", kind, len(want), count)
	}
}

// gtfValues returns the values of an attribute in the rows that contain any of the texts.
func gtfValues(gtf, attribute string, texts ...string) map[string]bool {
	values := map[string]bool{}
	for line := range strings.Lines(gtf) {
		if slices.ContainsFunc(texts, func(text string) bool { return strings.Contains(line, text) }) {
			_, rest, _ := strings.Cut(line, attribute+` "`)
			value, _, _ := strings.Cut(rest, `"`)
			values[value] = true
		}
	}
	return values
}
