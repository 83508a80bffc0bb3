package input

import (
	"math"
	"strconv"
	"strings"

	"mirrornet/pkg/genome/bio/effect"
	"mirrornet/pkg/origin/ensembl/vep/variant"
)

// This file finds the length of a tandem repeat's alleles, from ExpansionHunter's <STR40> or VCF 4.4's <CNV:TR>.

// resizeRepeat makes a an expansion or contraction, if its length is known. size is from [repeatSizes.next].
func (l *structuralLine) resizeRepeat(a *variant.Allele, alt string, size int) {
	inReference := a.End - a.Start + 1
	if m := variant.UnitCount.FindStringSubmatch(variant.CodeOf(alt)); m != nil {
		units, _ := number(m[1])
		size = l.sizeOfUnits(units, inReference)
	}
	if size == effect.UnknownLength {
		return
	}

	a.Kind, a.Inserted = effect.TandemRepeat, size
	switch {
	case size > inReference:
		a.Text = "tandem_repeat_expansion"
	case size < inReference:
		a.Text = "tandem_repeat_contraction"
	}
}

// sizeOfUnits returns the length of a repeat with so many units. RU is the unit, and REF its count in the reference,
// which may have a partial unit besides.
func (l *structuralLine) sizeOfUnits(units, inReference int) int {
	unit := l.info["RU"]
	if !variant.IsLetters(strings.ToUpper(unit)) {
		return effect.UnknownLength
	}

	referenceUnits, ok := number(l.info["REF"])
	if !ok && l.info["END"] == "" && l.info["SVLEN"] == "" {
		return effect.UnknownLength
	}
	if !ok {
		referenceUnits = inReference / len(unit)
	}
	return max(inReference+(units-referenceUnits)*len(unit), 0)
}

// repeatSizes reads the lists that describe <CNV:TR> alleles. An allele consists of RN runs. Each run has a length in
// bases (RB), or a count (RUC) of a unit with a sequence (RUS) or a length (RUL).
type repeatSizes struct{ runs, bases, counts, units, unitLengths values }

// values is the rest of a comma-separated list.
type values string

func (list *values) next() string {
	first, rest, _ := strings.Cut(string(*list), ",")
	*list = values(rest)
	return first
}

func newRepeatSizes(info map[string]string) *repeatSizes {
	return &repeatSizes{runs: values(info["RN"]), bases: values(info["RB"]), counts: values(info["RUC"]),
		units: values(info["RUS"]), unitLengths: values(info["RUL"])}
}

// next returns the length of the line's next allele, or [effect.UnknownLength].
func (s *repeatSizes) next(alt string) int {
	text := s.runs.next()
	if !strings.HasPrefix(variant.CodeOf(alt), "CNV:TR") {
		return effect.UnknownLength
	}

	runs, isKnown := number(text)
	if text == "" {
		runs, isKnown = 1, true
	}

	size := 0
	for range runs {
		if s.bases == "" && s.counts == "" {
			return effect.UnknownLength
		}

		length, ok := s.nextRun()
		size, isKnown = size+length, isKnown && ok
	}
	if !isKnown {
		return effect.UnknownLength
	}
	return size
}

func (s *repeatSizes) nextRun() (length int, ok bool) {
	bases, hasBases := number(s.bases.next())
	count, err := strconv.ParseFloat(s.counts.next(), 64)
	unitLength, _ := number(s.unitLengths.next())
	unit := s.units.next()

	if hasBases {
		return bases, true
	}
	if variant.IsLetters(strings.ToUpper(unit)) {
		unitLength = len(unit)
	}

	hasCount := err == nil && count >= 0
	if !hasCount || unitLength == 0 {
		return 0, false
	}
	return int(math.Round(min(count*float64(unitLength), maxPlace))), true
}
