package genomes

import (
	"regexp"
	"strconv"
	"strings"

	"mirrornet/pkg/genome/bio/effect"
)

// The corrections of HGVS names in TestEdges.
const (
	intronAsUTR      = "VEP numbers an intron beside the last base of the CDS as 3' UTR"
	unnamedExtension = "VEP 116 names a lost stop as unchanged, or as followed by a stop"
	otherSpelling    = "VEP's names depend on the spelling of the allele"
)

// correctsName reports whether a row differs by one of these corrections.
func (e engine) correctsName(c comparison) bool {
	return namesIntronAsUTR(c) || e.hidesExtension(c) || e.namesOtherSpelling(c)
}

// change returns the part of an HGVS name after its reference sequence.
func change(name string) string { return name[strings.IndexByte(name, ':')+1:] }

var intronic = regexp.MustCompile(`([0-9]+)[-+][0-9]`)

func namesIntronAsUTR(c comparison) bool {
	if !c.differsOnlyIn("HGVSc", "FLAGS") {
		return false
	}

	got := change(c.got["HGVSc"])
	for _, m := range intronic.FindAllStringSubmatch(got, -1) {
		if strings.NewReplacer(m[1]+"+", "*", m[1]+"-", "*-").Replace(got) == change(c.want["HGVSc"]) {
			return true
		}
	}
	return false
}

var extension = regexp.MustCompile(`^(p\.Ter[0-9]+)([A-Za-z]{3})(?:ext|fs)Ter`)

func (e engine) hidesExtension(c comparison) bool {
	got, want := extension.FindStringSubmatch(change(c.got["HGVSp"])), change(c.want["HGVSp"])
	if e.rules == effect.Rules115 || got == nil || !c.differsOnlyIn("HGVSp", "FLAGS") {
		return false
	}
	return want == got[1]+"=" || (strings.HasPrefix(want, got[1]+"delins"+got[2]) && strings.HasSuffix(want, "Ter"))
}

// namesOtherSpelling requires that the allele has several spellings, and that they lie differently in the transcript.
func (e engine) namesOtherSpelling(c comparison) bool {
	if c.transcript == "" || !c.differsOnlyIn("HGVSc", "HGVSp", "HGVS_OFFSET", "FLAGS") {
		return false
	}

	const flank = 1000
	sequence, v := variantOf(c.variant)
	v.Rules = e.rules
	bases := effect.Stretch{Start: v.Start - flank, Seq: e.bases(sequence, v.Start-flank, v.End+flank)}
	t := e.transcript(c)

	left, right := v.Leftmost(bases), v.Rightmost(bases)
	atTranscriptEnd := min(left.Start, left.End) < t.Start || max(right.Start, right.End) > t.End
	if atTranscriptEnd && left != right {
		return true
	}

	named := right
	if t.Strand < 0 {
		named = left
	}
	named.Moved = 0

	padded := v.Trim() != v
	if padded && t.StartPhase > 0 && c.differsOnlyIn("HGVSc", "FLAGS") {
		return withoutMissingBases(change(c.got["HGVSc"]), t.StartPhase) == change(c.want["HGVSc"])
	}

	otherTerms := t.Predict(&named).Terms != t.Predict(&v).Terms
	return c.differsOnlyIn("HGVSp", "FLAGS") && (padded || otherTerms)
}

var codingSNV = regexp.MustCompile(`^c\.([0-9]+)([ACGT]>[ACGT])$`)

// withoutMissingBases returns VEP's name for a coding SNV that is written with padding, or "" for another change.
func withoutMissingBases(name string, missing int) string {
	m := codingSNV.FindStringSubmatch(name)
	if m == nil {
		return ""
	}

	position, _ := strconv.Atoi(m[1])
	return "c." + strconv.Itoa(position-missing) + m[2]
}
