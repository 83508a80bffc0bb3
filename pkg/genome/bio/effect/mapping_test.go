package effect

import "testing"

// TestRNAEdits maps positions of a transcript that differs from the genome.
func TestRNAEdits(t *testing.T) {
	for name, c := range map[string]struct {
		edits []Edit
		// want maps genomic positions to cDNA positions; 0 means unmapped.
		want map[int]int
	}{
		"none":              {nil, map[int]int{100: 0, 101: 1, 120: 20, 140: 40, 150: 0, 201: 41, 330: 110}},
		"other bases":       {[]Edit{{Range{20, 21}, "TT"}}, map[int]int{120: 20, 121: 21, 201: 41}},
		"two bases more":    {[]Edit{{Range{21, 20}, "GG"}}, map[int]int{120: 20, 121: 23, 140: 42, 201: 43, 330: 112}},
		"three bases fewer": {[]Edit{{Range{21, 23}, ""}}, map[int]int{120: 20, 121: 0, 123: 0, 124: 21, 201: 38, 330: 107}},
		"one after another": {[]Edit{{Range{45, 45}, ""}, {Range{21, 20}, "GG"}},
			map[int]int{121: 23, 204: 46, 205: 0, 206: 47, 330: 111}},
		"three in a row": {[]Edit{{Range{21, 20}, "GG"}, {Range{45, 45}, ""}, {Range{60, 59}, "TTT"}},
			map[int]int{218: 59, 219: 60, 220: 64, 330: 114}},
		"poly-A tail":        {[]Edit{{Range{111, 110}, "AAAA"}}, map[int]int{330: 110}},
		"at an exon's start": {[]Edit{{Range{41, 41}, ""}}, map[int]int{140: 40, 201: 0, 202: 41}},
	} {
		tr := gene()
		tr.RNAEdits, tr.Spliced = c.edits, tr.Spliced+"AAAA"
		for _, tr := range []*Transcript{tr, mirrorTranscript(len(bases), tr)} {
			p := prepare(t, tr)
			for place, want := range c.want {
				if tr.Strand < 0 {
					place = len(bases) + 1 - place
				}
				got := p.onTranscript(Range{place, place}).first
				if got.Start != want || got.ok != (want > 0) {
					t.Errorf("%s, strand %d: %d is at %d, want %d", name, tr.Strand, place, got.Start, want)
				}
				if back, ok := p.pieces.genomic(want, p.Strand); want > 0 && (!ok || back != place) {
					t.Errorf("%s, strand %d: %d maps back to %d, want %d", name, tr.Strand, want, back, place)
				}
			}
		}
	}
}
