package assembly

import (
	"regexp"
	"strings"
	"unicode"
)

// toASCII undoes the character substitutions of word processors, PDF files and web pages.
func toASCII(r rune) rune {
	switch {
	case r < 0x80:
		return r
	case unicode.Is(unicode.Pd, r), r == '\u2212': // dashes, and the minus sign
		return '-'
	case r == '\uFF1A' || r == '\u2236':
		return ':'
	case unicode.IsSpace(r):
		return ' '
	case unicode.Is(unicode.Cf, r): // zero-width characters and direction marks
		return -1
	}
	return r
}

var (
	// grouped matches a range whose digits are grouped by dots, apostrophes or underscores.
	grouped = regexp.MustCompile(`^([^:]+:)([0-9]{1,3}(?:[.'\x{2019}_][0-9]{3})+|[0-9]+)` +
		`(-|\.\.)([0-9]{1,3}(?:[.'\x{2019}_][0-9]{3})+)(:.*)?$`)
	// backward and forward match ranges with a BED-style strand. The Perl server accepts 1..9:- but not 1-9:-.
	backward = regexp.MustCompile(`^(.*[0-9]) ?\(-\)$|^(.*[0-9]-[0-9, ]*[0-9]):-$`)
	forward  = regexp.MustCompile(`^(.*[0-9]) ?\(\+\)$`)
	// ungroup removes digit separators.
	ungroup = strings.NewReplacer(".", "", "'", "", "\u2019", "", "_", "")
)

// normalize rewrites a location in the API's syntax. It changes only input that the Perl server rejects, so every
// location that server accepts keeps its meaning.
func normalize(text string) string {
	text = strings.Trim(strings.Map(toASCII, text), " \t\r\n\"'")
	text = strings.Replace(text, ":g.", ":", 1) // HGVS
	if m := grouped.FindStringSubmatch(text); m != nil {
		text = m[1] + ungroup.Replace(m[2]) + m[3] + ungroup.Replace(m[4]) + m[5]
	}
	text = backward.ReplaceAllString(text, "$1$2:-1")
	text = forward.ReplaceAllString(text, "$1:1")
	return text
}

// sliceName matches a slice name as it appears in responses: chromosome:GRCh38:7:1:100:-1.
var sliceName = regexp.MustCompile(`^([A-Za-z]+|primary_assembly):([^:]*):(.+):([0-9]+):([0-9]+):(-?1)$`)

// parseSliceName parses a slice name into a location and a coordinate system.
func parseSliceName(text string) (l Location, on System, ok bool) {
	m := sliceName.FindStringSubmatch(normalize(text))
	if m == nil {
		return Location{}, System{}, false
	}
	l = Location{Name: m[3], Start: positionOf(m[4]), End: positionOf(m[5]), Strand: strandOf(m[6]), StrandText: true}
	return l, System{Name: m[1], Version: m[2]}, true
}
