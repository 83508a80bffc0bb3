package explorer

import (
	"regexp"
	"slices"
	"strings"
	"unicode"

	"mirrornet/pkg/util/textfile"
)

// This file parses the text of list fields. assets/shared/list.js does the same in the browser; TestList checks that they
// agree.

const digits = `[0-9]{1,3}(?:[ ,.'][0-9]{3})+|[0-9]+`

var (
	// writtenRegion matches an interval as papers, spreadsheets and genome browsers write it, with the separator after
	// it: "chr6:1,080,164-1,080,184, 7:100-200".
	writtenRegion = regexp.MustCompile(`(?i)^(?:(?:chromosome|chr|scaffold|contig) +)?` +
		`([0-9a-z_][0-9a-z_.|#-]*(?:;[a-z]+=[0-9a-z_.-]+)*) *: *` +
		`(` + digits + `)(?: *(-|\.\.+|_|to) *(` + digits + `))?(?: *bp)?` +
		`(?: *: *([-+]?1|[-+])| *\(([-+])\)| +(forward|reverse) strand)?\.?(?:[ \t\r\n,;]+|$)`)
	plainSigns    = regexp.MustCompile(`^[0-9A-Za-z_.:+-]*$`)
	groupedByDots = regexp.MustCompile(`:.*[0-9]\.[0-9]{3}`)
)

// plain reports whether the API accepts entry unchanged.
func plain(entry string) bool {
	return plainSigns.MatchString(entry) && !groupedByDots.MatchString(entry)
}

// lines splits a list field into entries: one per line, or several if the line holds several intervals.
func lines(s string) (list []string) {
	for l := range strings.FieldsFuncSeq(s, func(r rune) bool { return r == '\n' || r == '\r' }) {
		l = strings.Trim(l, " \t")
		if l == "" {
			continue
		}
		if !plain(l) {
			if regions, ok := regionsIn(l); ok {
				list = append(list, regions...)
				continue
			}
		}
		list = append(list, l)
	}
	return list
}

// entries returns the lines of a list field without its comments, such as the header of a VCF.
func entries(s string) []string {
	return slices.DeleteFunc(lines(s), textfile.IsComment)
}

// regionsIn returns the intervals in line. It reports false if line holds anything else.
func regionsIn(line string) (list []string, ok bool) {
	for text := strings.TrimSpace(tidy(line)); text != ""; {
		m := writtenRegion.FindStringSubmatch(text)
		if m == nil {
			return nil, false
		}
		list = append(list, cleanRegion(m))
		text = text[len(m[0]):]
	}
	return list, true
}

// cleanRegion converts a match of writtenRegion to the API's syntax.
func cleanRegion(m []string) string {
	if written := strings.TrimRight(m[0], " \t\r\n,;"); plain(written) {
		return written
	}
	number := strings.NewReplacer(" ", "", ",", "", ".", "", "'", "").Replace
	clean := m[1] + ":" + number(m[2])
	if m[4] != "" {
		separator := "-"
		if strings.HasPrefix(m[3], "..") {
			separator = ".."
		}
		clean += separator + number(m[4])
	}
	switch strand := m[5] + m[6] + strings.ToLower(m[7]); {
	case strand == "":
	case strand[0] == '-' || strand == "reverse":
		clean += ":-1"
	default:
		clean += ":1"
	}
	return clean
}

// tidy replaces typographic characters with ASCII and removes invisible ones.
func tidy(s string) string {
	var b strings.Builder
	for _, r := range s {
		switch {
		case r == '\u00AD', r >= '\u200B' && r <= '\u200F', r >= '\u202A' && r <= '\u202E',
			r >= '\u2060' && r <= '\u2064', r >= '\u2066' && r <= '\u2069', r == '\uFEFF':
		case r >= '\uFF01' && r <= '\uFF5E': // full width
			b.WriteRune(r - 0xFEE0)
		case r >= '\u2010' && r <= '\u2015', r == '\u2043', r == '\u2212', r == '\uFE58', r == '\uFE63':
			b.WriteByte('-')
		case r >= '\u2018' && r <= '\u201B', r == '\u2032':
			b.WriteByte('\'')
		case r == '«', r == '»', r >= '\u201C' && r <= '\u201F', r == '\u2033':
			b.WriteByte('"')
		case r == '\u2025', r == '\u2026':
			b.WriteString("..")
		case r == '\u2236':
			b.WriteByte(':')
		case r == '\u3001':
			b.WriteByte(',')
		case r == '\u2028', r == '\u2029':
			b.WriteByte('\n')
		case unicode.Is(unicode.Zs, r):
			b.WriteByte(' ')
		default:
			b.WriteRune(r)
		}
	}
	return b.String()
}
