package effect

import (
	"strings"
	"testing"

	"mirrornet/pkg/genome/bio/hgvs"
)

// sentenceOf returns what a user is told about a name: why it is refused, or else what is doubtful.
func sentenceOf(found Located, err error) string {
	switch {
	case found.Misfit != "":
		return found.Misfit
	case err != nil:
		return err.Error()
	}
	return found.Ambiguity + found.Mismatch
}

// The positions are those of the HGVS recommendations. Of the names that these do not allow, the cases say which are
// read and which are refused.
func TestRulesOfLocating(t *testing.T) {
	const refused, nothing = "", ""

	plain, withUTRs := draw("ATG GCT TAA").between("c", "cccccccccc"), draw("cc ATG GCT TAA gc")
	spliced, noncoding := draw("ATG GCT", intron, "TAA"), draw("acgtacgt")
	lacksOne, hasMore := draw("c TG GCT TAA cc").withoutStart(1), plain.rnaEdit(4, 3, "AAA")

	for _, c := range []struct {
		rule   string
		on     drawing
		name   string
		allele string // by the positions of the drawing
		says   string // the end of a sentence, or a part that is followed by "..."
	}{
		{"both readings fit", draw("TG GCT TAA").withoutStart(1), "c.3G>A", "c.2G>A", "For the other base, write c.4"},
		{"only the plain reading fits", lacksOne, "c.4C>A", "c.4C>A", "so it was read as c.5"},
		{"only VEP's reading fits", lacksOne, "c.5C>A", "c.4C>A", nothing},
		{"VEP's reading names a missing base", lacksOne, "c.1G>A", refused, "(T) does not match..."},
		{"a base of the UTR is not the missing one", draw("cc G TAA").withoutStart(2), "c.1C>A", refused,
			"(G) does not match..."},
		{"nor if it equals the first base", draw("cg G TAA").withoutStart(2), "c.1G>A", "c.1G>A", "it was read as c.3"},
		{"the plain reading lies after the CDS", lacksOne, "c.9C>A", refused, "(A) does not match..."},
		{"an n. name has one reading", lacksOne, "n.4G>A", "c.3G>A", "from the first base of the transcript"},
		{"a range has one reading", lacksOne, "c.4_5CT>AA", "c.4_5delinsAA", nothing},

		{"no stop codon before the start", noncoding, "n.*1_2del", refused, "Write an n. name"},
		{"no stop codon before the end", noncoding, "n.1_*1del", refused, "Write an n. name"},
		{"no stop codon", noncoding, "n.*1del", refused, "Write an n. name"},
		{"c. without a CDS", noncoding, "c.2del", "n.2del", "from the first base of the transcript"},
		{"n. with a CDS", withUTRs, "n.4del", "c.2del", "from the first base of the transcript"},
		{"n. after the stop codon", withUTRs, "n.*1del", "c.*1del", "from the first base of the transcript"},
		{"counted past the stop", withUTRs, "c.10del", "c.*1del", "into the 3' UTR"},
		{"the start counted past the stop", withUTRs, "c.10_*2del", "c.*1_*2del", "into the 3' UTR"},
		{"a UTR that is longer than the CDS", draw("ATG TAA ccccccg"), "c.*7del", "c.*7del", nothing},

		{"before the transcript", plain, "c.-1_1del", "c.-1_1del", nothing},
		{"after the transcript", plain, "c.9_*1del", "c.9_*1del", nothing},
		{"a coding position after the transcript", plain, "c.9_10del", refused, "Unable to map..."},
		{"wholly after the transcript", plain, "c.*1del", refused, "Unable to map..."},
		{"wholly before the transcript", plain, "c.-1del", refused, "Unable to map..."},
		{"a start after the transcript", plain, "c.*2_1del", refused, "Unable to map..."},
		{"position 0", plain, "c.0_2del", refused, "Unable to map..."},
		{"a base that the genome lacks", hasMore, "c.4del", refused, "Write a g. name"},
		{"before an edited transcript", hasMore, "c.-1del", refused, "Unable to map..."},
		{"after an edited transcript", hasMore, "c.*1del", refused, "Unable to map..."},
		{"one base beside inserted ones", hasMore, "c.7del", "c.4del", nothing},

		{"stated bases leave the exon", spliced, "c.6del2", refused, "Write the first and the last position"},
		{"a range may leave it", spliced, "c.6_6+1del2", "c.6_6+1del", nothing},
		{"stated bases over a substituted one", plain.rnaEdit(5, 5, "A"), "c.4del2", "c.4_5del", "the first of them"},
		{"a misfit comes first", spliced, "c.5+1del2", refused, "has no intron there"},
		{"a substitution states all its bases", plain, "c.4_5G>A", refused, "does not match..."},
		{"all copies of a repeat but one", draw("caaag"), "n.2_3A[3]", "n.3_4insA", "were replaced by 3 copies"},

		{"a negative position after the stop", plain, "c.*-2del", refused, "is not a position"},
		{"a range with a hyphen", withUTRs, "c.4-6del", refused, "Write a range as 4_6"},
		{"no intron", plain, "c.4+1del", refused, "has no intron there"},
		{"no range in the UTR", withUTRs, "c.-1-1del", refused, "has no intron there"},
		{"no range within a range", withUTRs, "c.2-3_4del", refused, "has no intron there"},
		{"an intron that looks like a range", spliced, "c.7-9del", "c.7-9del", nothing},
		{"past the intron", spliced, "c.6+31del", refused, "is shorter"},
	} {
		var want Variant
		if c.allele != refused {
			want = c.on.allele(c.allele)
			want.Rules = 0
		}

		c.on.onBothStrands(t, want, func(p *Prepared, want *Variant, genome Bases) {
			got, err := p.Locate(parseName(c.name), genome)
			if (err != nil) != (c.allele == refused) || (err == nil && got != *want) {
				t.Errorf("%s, %s, strand %d: got %+v, %v; want %q", c.rule, c.name, p.Strand, got, err, c.allele)
			}
			if sentence := sentenceOf(p.Resolve(parseName(c.name), genome)); !says(sentence, c.says) {
				t.Errorf("%s, %s, strand %d: got %q, want %q", c.rule, c.name, p.Strand, sentence, c.says)
			}
		})
	}
}

// says reports whether a sentence ends with want, or contains it if want ends with "...". An empty want needs none.
func says(sentence, want string) bool {
	if part, isPart := strings.CutSuffix(want, "..."); isPart {
		return strings.Contains(sentence, part)
	}
	return strings.HasSuffix(sentence, want) && (sentence == "") == (want == "")
}

func TestNameBeforeTheSequence(t *testing.T) {
	genome, tr := draw("ATG GCT TAA").layout()

	_, err := prepare(t, tr).Locate(parseName("c.-2_1del"), Stretch{1, genome})
	if err == nil || !strings.Contains(err.Error(), "past the end of the sequence") {
		t.Errorf("got %v, want an error about the end of the sequence", err)
	}
}

func TestRefusedNameHasNoWarning(t *testing.T) {
	draw("ATG TAA c").onBothStrands(t, Variant{}, func(p *Prepared, _ *Variant, genome Bases) {
		if found, err := p.Resolve(parseName("c.7_6del"), genome); err == nil || found != (Located{}) {
			t.Errorf("strand %d: got %+v, %v; want only an error", p.Strand, found, err)
		}
	})
}

// allA is a genome without an end.
type allA struct{}

func (allA) Base(int) byte { return 'A' }

// A name cannot make the program read or repeat an unlimited number of bases.
func TestLimitsOfGenomicNames(t *testing.T) {
	million := strings.Repeat("A", maxSpelledOut)
	long := func(kind hgvs.Type, ref string) hgvs.Name {
		return hgvs.Name{Type: kind, Start: hgvs.Position{Base: 1}, End: hgvs.Position{Base: maxSpelledOut + 1}, Ref: ref}
	}

	for rule, n := range map[string]hgvs.Name{
		"a repeat over too many bases":     long(hgvs.Repeat, "A"),
		"too many stated bases to compare": long(hgvs.Deletion, million+"A"),
	} {
		if _, err := Locate(n, allA{}); err == nil || !strings.Contains(err.Error(), "must be smaller") {
			t.Errorf("%s: got %v, want a limit", rule, err)
		}
	}

	genome := Stretch{1, million + "AAAA"}
	if v, err := Locate(parseName("g.1A[1]"), genome); err != nil || v.End != maxSpelledOut {
		t.Errorf("a repeat is followed to %d, %v; want %d", v.End, err, maxSpelledOut)
	}
	if _, err := Locate(parseName("g.1_500C>T"), genome); err == nil || len(err.Error()) > 300 {
		t.Errorf("got %v, want an error with shortened bases", err)
	}
}

// Ensembl's errors give its own references without their version.
func TestReferenceInErrors(t *testing.T) {
	for reference, want := range map[string]string{"ENST1.2": "ENST1", "LRG_1.2": "LRG_1", "NC_1.2": "NC_1.2"} {
		n := parseName("g.1C>T")
		n.Reference = reference

		if _, err := Locate(n, allA{}); err == nil || !strings.Contains(err.Error(), " "+want+":1-1") {
			t.Errorf("%s: got %v, want %s", reference, err, want)
		}
	}
}

func TestRulesOfLocatingResidues(t *testing.T) {
	const refused = ""

	for _, c := range []struct {
		rule               string
		on                 drawing
		name, allele, says string
	}{
		{"an edited residue", draw("ATG TGA TAA").selenocysteine(2), "p.Ala2del", refused, "Residue 2 is Sec..."},
		{"an unknown codon contradicts nothing", draw("ATG ANC TAA"), "p.Ala2del", "c.4_6del", ""},
		{"a split first codon", draw("A", intron, "TG TAA"), "p.Met1del", refused, "more than one exon..."},
		{"a split last codon", draw("ATG T", intron, "AA"), "p.Ter2del", refused, "more than one exon..."},
		{"an incomplete codon before a UTR", draw("ATG T at"), "p.Tyr2del", "c.4_*2del", ""},
		{"an incomplete codon at the end", draw("ATG T"), "p.Ala2del", refused, "has 1 residue"},
		{"the last residue of a CDS without a stop counts", draw("ATG GCT"), "p.Ala3del", refused, "has 2 residues"},
	} {
		var want Variant
		if c.allele != refused {
			want = c.on.allele(c.allele)
			want.Rules = 0
		}

		c.on.onBothStrands(t, want, func(p *Prepared, want *Variant, genome Bases) {
			got, err := p.LocateProtein(parseName(c.name), genome, false)
			isRight := c.allele == refused || (len(got) == 1 && got[0] == *want)
			if !isRight || !says(sentenceOf(Located{}, err), c.says) {
				t.Errorf("%s, strand %d: got %+v, %v; want %q, %q", c.rule, p.Strand, got, err, c.allele, c.says)
			}
		})
	}
}
