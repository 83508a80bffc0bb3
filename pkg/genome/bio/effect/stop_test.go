package effect

import (
	"cmp"
	"strings"
	"testing"

	"pgregory.net/rapid"
)

// withoutUTR ends the test gene at its stop codon.
func withoutUTR(t *Transcript) { t.Exons[2].End, t.Spliced = 305, t.Spliced[:85] }

// withoutStart begins the CDS at the first base, in the middle of a codon. Its first bases repeat after two.
func withoutStart(t *Transcript) {
	t.CodingStart, t.StartPhase, t.Spliced = 1, 2, "CACAC"+t.Spliced[5:]
}

// oneBaseIntron skips position 123 and ends the first exon one base later.
func oneBaseIntron(t *Transcript) {
	t.Exons = append([]Range{{101, 122}, {124, 141}}, t.Exons[1:]...)
	t.Spliced = bases[100:122] + bases[123:141] + exon2 + exon3
}

// selenocysteine turns the codons at 216 into AAA and a TGA that is read as U.
func selenocysteine(t *Transcript) {
	t.Spliced = t.Spliced[:55] + "AAATGA" + t.Spliced[61:]
	t.ProteinEdits = []Edit{{Range{17, 17}, "U"}}
}

// lateSelenocysteine turns the last sense codon into a TGA that is read as U.
func lateSelenocysteine(t *Transcript) {
	t.Spliced = t.Spliced[:79] + "TGA" + t.Spliced[82:]
	t.ProteinEdits = []Edit{{Range{24, 24}, "U"}}
}

// withoutEnd ends the transcript with the first two bases of the last sense codon.
func withoutEnd(t *Transcript) {
	t.Exons[2].End, t.Spliced, t.CodingEnd, t.EndNotFound = 301, t.Spliced[:81], 81, true
}

// The test gene ends with TGG CTG TAA at 297 to 305, followed by GCATCTTGA.
func TestStopRules(t *testing.T) {
	for _, c := range []struct {
		name             string
		change           func(*Transcript)
		start, end       int
		alt              string
		want115, want116 string // want116 is empty if it is the same
	}{
		// VEP 116 changed these.
		{"deletion in the stop codon", nil, 303, 303, "", "frameshift_variant,stop_lost", "stop_lost"},
		{"deletion of the stop codon", nil, 303, 305, "", "stop_lost,inframe_deletion", "stop_lost"},
		{"residue before the stop codon", nil, 303, 302, "GCT", "inframe_insertion,stop_retained_variant",
			"inframe_insertion"},
		{"two residues before the stop codon", nil, 303, 302, "GCTGCT", "inframe_insertion,stop_retained_variant",
			"inframe_insertion"},
		{"three residues before the stop codon", nil, 303, 302, "GCTGCTGCT", "inframe_insertion", ""},

		// VEP rates these too high in at least one release.
		{"deletion that leaves TAG", nil, 304, 304, "", "stop_retained_variant", ""},
		{"insertion that leaves TAG", nil, 305, 304, "G", "stop_retained_variant", ""},
		{"second stop codon", nil, 303, 302, "TGA", "stop_retained_variant", ""},

		// VEP rates these below HIGH in at least one release.
		{"frameshift that keeps a residue and adds a stop", nil, 122, 121, "ATGA", "stop_gained,frameshift_variant", ""},
		{"codon that keeps a residue and adds a stop", nil, 122, 121, "ATA", "stop_gained,inframe_insertion", ""},
		{"frameshift before the stop codon", nil, 303, 302, "G", "frameshift_variant,stop_lost", ""},
		{"frameshift in the last codon", nil, 302, 301, "T", "frameshift_variant,stop_lost", ""},
		{"frameshift with a stop at the usual position", nil, 300, 299, "CGTT", "frameshift_variant", ""},
		{"stop codon one codon earlier", nil, 300, 305, "TAGCAA", "stop_gained", ""},
		{"new stop in a substitution that reaches the UTR", nil, 299, 306, "ACTGTAAC", "stop_gained,3_prime_UTR_variant", ""},
		{"deletion that moves a stop of the UTR into place", nil, 299, 307, "", "stop_lost,3_prime_UTR_variant", ""},
		{"deletion from the stop codon past the transcript", withoutUTR, 304, 310, "", "stop_lost,3_prime_UTR_variant", ""},
		{"deletion from the CDS past the transcript", withoutUTR, 298, 310, "", "stop_lost,3_prime_UTR_variant", ""},
		{"new stop with unchanged bases in the UTR", nil, 109, 119, "CCATGGCTTGA",
			"stop_gained,start_retained_variant,5_prime_UTR_variant", ""},
		{"substitution from the UTR that keeps ATG and brings a stop", nil, 110, 116, "GATGTAA",
			"stop_gained,start_retained_variant,5_prime_UTR_variant", ""},
		{"deletion from before the transcript into the start codon", nil, 99, 112, "", "start_lost,5_prime_UTR_variant", ""},
		{"deletion from before the transcript up to the start codon", nil, 99, 110, "", "5_prime_UTR_variant", ""},
		{"deletion that reaches into an intron of one base", oneBaseIntron, 121, 123, "", "frameshift_variant", ""},
		{"deletion over the start of an incomplete CDS", withoutStart, 100, 102, "",
			"coding_sequence_variant,5_prime_UTR_variant", ""},
		{"stop codon before selenocysteine", selenocysteine, 218, 217, "ATG", "stop_gained,inframe_insertion", ""},
		{"another stop codon for selenocysteine", lateSelenocysteine, 300, 306, "TAGTAAC",
			"stop_gained,3_prime_UTR_variant", ""},
		{"frameshift in an incomplete codon, padded past the end", withoutEnd, 300, 303, "TAGGCTGT",
			"stop_gained,frameshift_variant,incomplete_terminal_codon_variant,3_prime_UTR_variant", ""},
		{"stop codon inserted into an incomplete codon, padded past the end", withoutEnd, 301, 302, "GCTAATG",
			"stop_gained,frameshift_variant,incomplete_terminal_codon_variant,3_prime_UTR_variant", ""},
		{"deletion of the last residue with another stop codon", nil, 300, 305, "TGA", "inframe_deletion", ""},
	} {
		tr := gene()
		if c.change != nil {
			c.change(tr)
		}
		forward, reverse := prepare(t, tr), prepare(t, mirrorTranscript(len(bases), tr))

		for rules, want := range map[Rules]string{Rules115: c.want115, Rules116: cmp.Or(c.want116, c.want115)} {
			v := at(c.start, c.end, c.alt)
			v.Rules = rules

			got, mirrored := forward.Predict(v).Terms, reverse.Predict(mirrorVariant(len(bases), v)).Terms
			if got.String() != want || mirrored.String() != want {
				t.Errorf("%s, rules %d: %s, and %s on the reverse strand; want %s", c.name, rules, got, mirrored, want)
			}
		}
	}
}

// An intron, in lower case, splits the stop codon of these genes.
func TestDelinsOverSplitStop(t *testing.T) {
	const (
		afterOne = "CCATGGCTTGGT" + "gtgagtccatgattttgatttag" + "AATAATTCTCCGG"
		afterTwo = "CCATGGCTCAGTA" + "gtcagtccatgattttgatttag" + "GTAATTCTCCGG"
	)
	lost, unknown := SetOf(StopLost, CodingSequence), SetOf(CodingSequence)
	judged := SetOf(StopLost, StopGained, StopRetained, Frameshift, Missense, CodingSequence)

	for _, c := range []struct {
		name, gene, ref, alt string
		want                 Terms
	}{
		{"lost donor, TAA in a shifted frame", afterTwo, "CAGTAgtc", "TTAATCTAATTT", lost},
		{"lost donor, TG and the next exon make a later stop", afterOne, "GGTgtg", "TTAGCTCAGAAAGTGTGTGGGA", lost},
		{"lost donor, the stop codon stays", afterTwo, "CAGTAgtc", "AAGTACCCCC", unknown},
		{"lost acceptor, only an inner gap would leave TAA", afterTwo, "tgatttagGTAATTCT", "ATATATGCC", lost},
		{"whole donor, the gap is in the intron", afterTwo, "CAGTAgtc", "AAGTAGTTTTT", SetOf(Missense, StopRetained)},
	} {
		size := len(c.gene)
		intron := Range{strings.Index(c.gene, "gt") + 1, strings.LastIndex(c.gene, "ag") + 2}
		tr := &Transcript{
			Biotype: "protein_coding", Strand: 1, CodingStart: 3, CodingEnd: 14,
			Exons:   []Range{{1, intron.Start - 1}, {intron.End + 1, size}},
			Spliced: c.gene[:intron.Start-1] + c.gene[intron.End:],
		}
		forward, reverse := prepare(t, tr), prepare(t, mirrorTranscript(size, tr))

		offset := strings.Index(c.gene, c.ref)
		v := &Variant{Range: Range{offset + 1, offset + len(c.ref)}, Ref: strings.ToUpper(c.ref), Alt: c.alt}
		for _, v.Rules = range []Rules{Rules115, Rules116} {
			got, mirrored := forward.Predict(v).Terms&judged, reverse.Predict(mirrorVariant(size, v)).Terms&judged
			if got != c.want || mirrored != c.want {
				t.Errorf("%s, rules %d: %s, and %s on the reverse strand; want %s", c.name, v.Rules, got, mirrored, c.want)
			}
		}
	}
}

// The stop codon is made of two inserted bases and the last known base, which VEP does not translate.
func TestFrameshiftInIncompleteCodon(t *testing.T) {
	tr := gene()
	tr.Exons[2].End, tr.Spliced, tr.CodingEnd, tr.EndNotFound = 300, tr.Spliced[:79]+"G", 80, true

	got := prepare(t, tr).Predict(at(300, 299, "GTGTA")).Terms
	if got != SetOf(Frameshift, IncompleteTerminalCodon) {
		t.Errorf("got %s, want frameshift_variant,incomplete_terminal_codon_variant", got)
	}
}

// Another allele of the line can pad an insertion at the border of an exon with bases of the intron.
func TestInsertionPaddedWithIntron(t *testing.T) {
	got := prepare(t, gene()).Predict(at(198, 200, "CAGT")).Terms
	if got != SetOf(Frameshift, SpliceRegion) {
		t.Errorf("got %s, want frameshift_variant,splice_region_variant", got)
	}
}

// An insertion from the 5' UTR that shifts into the start codon leaves the CDS whole.
func TestInsertionShiftedIntoStartCodon(t *testing.T) {
	p := prepare(t, gene())
	v := at(111, 110, "ATC").Shift(1, Stretch{1, bases})

	got := p.Predict(&v).Terms
	if v.Moved != 2 || got != SetOf(StartRetained) {
		t.Errorf("moved by %d: %s; want 2 and start_retained_variant", v.Moved, got)
	}
}

// Any allele in an exon that shifts the frame or brings an early stop is HIGH, however it is padded. One that brings
// its own stop codon to the old position changes the length of the UTR, and so is missense.
func TestTruncationIsHigh(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		codons := rapid.SampledFrom([]string{"TTG", "TTA", "TAT", "AAT", "GAT", "AGT", "AAA", "ATG"})
		cds := "ATG" + strings.Join(rapid.SliceOfN(codons, 3, 5).Draw(t, "codons"), "") +
			rapid.SampledFrom([]string{"TAA", "TAG", "TGA"}).Draw(t, "stop")
		anyBases := func(least, most int) string {
			return rapid.StringOfN(rapid.RuneFrom([]rune("TTAAG")), least, most, -1).Draw(t, "bases")
		}
		cdna := "CC" + cds + anyBases(12, 12)

		tr := &Transcript{Biotype: "protein_coding", Strand: 1, Exons: []Range{{1, len(cdna)}}, Spliced: cdna,
			CodingStart: 3, CodingEnd: 2 + len(cds)}
		forward, _ := Prepare(tr)
		reverse, _ := Prepare(mirrorTranscript(len(cdna), tr))
		translate := func(cdna string) string {
			protein, _, _ := strings.Cut(string(forward.table.Translate([]byte(cdna[2:]))), "*")
			return protein
		}
		was := translate(cdna)

		alt := anyBases(0, 7)
		for start := 6; start < tr.CodingEnd-1; start++ {
			for end := start - 1; end < start+8; end++ {
				v := &Variant{Range: Range{start, end}, Ref: cdna[start-1 : end], Alt: alt}
				now := translate(cdna[:start-1] + alt + cdna[end:])
				grows := len(alt) - len(v.Ref)

				inStop := start > tr.CodingEnd-3 && v.Ref != ""
				shifted := grows%3 != 0 && now != was
				early := !strings.HasPrefix(now, was) && len(now) < len(was)+grows/3
				if inStop || (!shifted && !early) {
					continue
				}

				for _, v.Rules = range []Rules{Rules115, Rules116} {
					for _, c := range []Consequence{forward.Predict(v), reverse.Predict(mirrorVariant(len(cdna), v))} {
						substitutes := end >= tr.CodingEnd-2 && len(now) == len(was) && c.Terms.Has(Missense)
						if c.Terms.Worst().Impact() != High && !substitutes {
							t.Fatalf("%+v in %s turns %s into %s, but is %s", v, cdna, was, now, c.Terms)
						}
					}
				}
			}
		}
	})
}
