package effect

import "testing"

// edited returns the test gene with one RNA edit in its CDS.
func edited(start, end int, seq string) *Transcript {
	t := gene()
	t.RNAEdits = []Edit{{Range{start, end}, seq}}
	t.Spliced = t.Spliced[:start-1] + seq + t.Spliced[end:]
	t.CodingEnd += len(seq) - (end - start + 1)
	return t
}

// The CDS of the test gene begins at 111, or 11 of the cDNA, with ATG GCT TGG CAA GAA CTT TCT AAA GGT.
func TestOwnBases(t *testing.T) {
	for _, c := range []struct {
		name       string
		transcript *Transcript
		start, end int
		alt, want  string
	}{
		{"the transcript's base", edited(14, 14, "C"), 114, 114, "C",
			"synonymous_variant cdna 14-14 cds 4-4 protein 2-2 Cct/Cct P c.4= p.Pro2="},
		{"a third base", edited(14, 14, "C"), 114, 114, "T",
			"missense_variant cdna 14-14 cds 4-4 protein 2-2 Cct/Tct P/S c.4C>T p.Pro2Ser"},
		{"beside the edit", edited(14, 14, "C"), 115, 115, "A",
			"missense_variant cdna 15-15 cds 5-5 protein 2-2 cCt/cAt P/H c.5C>A p.Pro2His"},
		{"a deletion shifts over the own base", edited(14, 14, "C"), 114, 114, "",
			"frameshift_variant cdna 14-14 cds 4-4 protein 2-2 Cct/ct P/X c.5del p.Pro2LeufsTer30"},
		{"a duplication of the own base", edited(14, 14, "A"), 115, 114, "A",
			"frameshift_variant cdna 15-14 cds 5-4 protein 2-2 act/aAct T/NX c.4dup p.Thr2AsnfsTer7"},
		{"after inserted bases", edited(14, 13, "CAT"), 114, 114, "A",
			"missense_variant cdna 17-17 cds 7-7 protein 3-3 Gct/Act A/T c.7G>A p.Ala3Thr"},
		{"after deleted bases", edited(14, 16, ""), 118, 118, "A",
			"stop_gained cdna 15-15 cds 5-5 protein 2-2 tGg/tAg W/* c.5G>A p.Trp2Ter"},
		{"the inserted bases, elsewhere in the repeat", edited(32, 31, "AAA"), 135, 134, "AAA",
			"synonymous_variant cdna 32-34 cds 22-24 protein 8-8 AAA/AAA K c.22_24= p.Lys8="},
		{"the deleted bases, elsewhere in the repeat", edited(21, 23, ""), 122, 124, "",
			"synonymous_variant cdna 20-21 cds 10-11 protein 4-4 CAa/CAa Q c.10_11= p.Gln4="},
	} {
		for _, strand := range []int{1, -1} {
			tr, v, genome := c.transcript, at(c.start, c.end, c.alt), Stretch{1, bases}
			if strand < 0 {
				tr, v, genome = mirrorTranscript(len(bases), tr), mirrorVariant(len(bases), v), Stretch{1, onStrand(bases, -1)}
			}

			p := prepare(t, tr)
			aligned := p.Align(v, genome)
			got := p.Predict(&aligned)
			got.Names = p.NameOf(&aligned, &got, genome)
			if summary(got) != c.want {
				t.Errorf("%s, strand %d: %s, want %s", c.name, strand, summary(got), c.want)
			}
		}
	}
}

func TestEditOffset(t *testing.T) {
	tr := edited(14, 13, "CAT")
	tr.RNAEdits = append(tr.RNAEdits, Edit{Range{50, 50}, ""})

	p := prepare(t, tr)
	for cdna, want := range map[int]int{13: 0, 14: 3, 49: 3, 60: 2} {
		if got := p.EditOffset(cdna); got != want {
			t.Errorf("at %d: %d, want %d", cdna, got, want)
		}
	}
}
