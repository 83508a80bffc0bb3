package search

import (
	"math"
	"regexp"
	"strconv"
	"strings"
)

// locus is an interval as it was typed.
type locus struct {
	sequence   string
	start, end int64
	whole      bool // the text is only a name
}

const (
	positionPattern = `(\d+(?:\.\d+)? ?[km]b?|\d{1,3}(?:[,.']\d{3})+|\d+)`
	// rangePattern allows a missing end, which is yet to be typed, and ignores a strand.
	rangePattern = positionPattern + `(?:(?: ?(?:-|\.\.|[:_]) ?| )` + positionPattern + `?)?(?::[-+]?1|:[-+])?$`
)

var (
	locusWithColon = regexp.MustCompile(`(?i)^([^ :]+) ?: ?(?:g\.)?` + rangePattern)
	// locusWithoutColon matches gnomAD's 7-1000-2000, and the columns of a table.
	locusWithoutColon = regexp.MustCompile(`(?i)^([^ :]+?)[- ]` + rangePattern)
	spacedDigits      = regexp.MustCompile(`(\d) (\d{3})\b`)

	// chromosomeName matches names that are worth a look at the assembly, even if genes have similar ones.
	chromosomeName = regexp.MustCompile(`(?i)^(?:(?:chr)?(?:\d\d?[a-z]?|[WXYZ]|[IVX]+|MT|Mito)|chrM|` +
		`chr[0-9a-z]+_[a-z]+\d+v\d+(?:_[a-z]+)?|N[CTW]_\d{6,}(?:\.\d+)?)$`)
)

// parseLocus reads chr7:1,000-2,000, a position such as 7:1000, or a name alone. It does not know which names exist.
func parseLocus(text string) (locus, bool) {
	name := strings.TrimSuffix(text, ":")
	if !strings.ContainsAny(name, ": -") {
		return locus{sequence: name, whole: true}, name != ""
	}

	pattern := locusWithoutColon
	if strings.Contains(text, ":") {
		pattern = locusWithColon
		text = withoutDigitSpaces(text)
	}

	m := pattern.FindStringSubmatch(text)
	if m == nil {
		return locus{sequence: name, whole: true}, !strings.ContainsAny(name, ": ")
	}

	first, second := m[2], m[3]
	endIsStrand := second == "1" && strings.HasSuffix(text, first+":1")
	if second == "" || endIsStrand {
		second = first
	}

	start, hasStart := parsePosition(first)
	end, hasEnd := parsePosition(second)

	// In 140-141Mb, the unit belongs to both. In 1-2Mb, the reading from base 1 contains the other one.
	scaled, readable := parsePosition(first + unitOf(second))
	sharesUnit := readable && unitOf(first) == "" && start > 1 && scaled <= end
	if sharesUnit {
		start = scaled
	}
	return locus{sequence: m[1], start: start, end: end}, hasStart && hasEnd
}

func unitOf(position string) string { return strings.TrimLeft(position, "0123456789,.' ") }

// withoutDigitSpaces joins the groups of 7:1 000-2 000. Without a dash, a space may separate the two positions.
func withoutDigitSpaces(text string) string {
	if !strings.Contains(text, "-") {
		return text
	}

	for spacedDigits.MatchString(text) {
		text = spacedDigits.ReplaceAllString(text, "$1$2")
	}
	return text
}

// parsePosition reads 1500, 1,500 or 1.5kb.
func parsePosition(text string) (int64, bool) {
	text = strings.ToLower(text)
	number := strings.TrimRight(text, " kmb")
	if number == text {
		n, err := strconv.ParseInt(strings.Map(withoutGrouping, text), 10, 64)
		return n, err == nil
	}

	unit := 1e3
	if strings.Contains(text, "m") {
		unit = 1e6
	}

	const longestSequence = 1e12
	n, err := strconv.ParseFloat(number, 64)
	return int64(math.Round(min(n*unit, longestSequence))), err == nil
}

func withoutGrouping(r rune) rune {
	if r < '0' || r > '9' {
		return -1
	}
	return r
}

// addInterval adds a locus on a known sequence, or a note on what is wrong with it.
func (f *findings) addInterval(l locus, sequence string, length int64) {
	start, end := max(l.start, 1), max(l.end, 1)
	if l.whole {
		start, end = 1, length
	}

	switch {
	case start > length:
		f.note("The sequence %s has %d bases. Write a position before its end, or check the assembly.", sequence, length)
		return
	case end < start:
		f.note("The interval ends at %d, before its start at %d. Write the lower position first.", end, start)
		return
	case end > length:
		f.note("The sequence %s has %d bases, so the interval ends there.", sequence, length)
		end = length
	}

	// Columns between tabs are often a row of BED, whose start counts from 0.
	mayBeBED := strings.Count(f.typed, "\t") >= 2 && l.start > 0
	if mayBeBED {
		f.note("Positions count from 1 here. If this is a row of BED, write %d as its start.", start+1)
	}

	location := formatLocation(sequence, start, end)
	r := searchResult{Type: intervalType, ID: location, Location: location,
		Matched: byLocation, MatchedText: f.text, Exact: true}
	if l.whole {
		r.Name = sequence
	}
	f.add(r)
}

func (f *findings) noteUnknownSequence(l locus) {
	f.note("No sequence of %s is named '%s' here.", f.species, l.sequence)
}
