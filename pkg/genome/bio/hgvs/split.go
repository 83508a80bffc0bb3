package hgvs

import "strings"

// parts is one way to split a name at its numbering.
type parts struct {
	head      string
	numbering byte
	change    string

	guessed          bool // the text has no numbering such as "c." after a separator
	substitutionOnly bool
}

// typography undoes what word processors, PDF files and web pages do to a name.
var typography = strings.NewReplacer(
	"\u2010", "-", "\u2011", "-", "\u2012", "-", "\u2013", "-", "\u2014", "-", "\u2212", "-",
	"->", ">", "\u2192", ">", "\uff1e", ">", "&gt;", ">", "%3E", ">", "%3D", "=",
	"\u2217", "*", "\uff1a", ":", "\uff08", "(", "\uff09", ")",
	"\u00ad", "", "\u200b", "", "\ufeff", "",
)

// plain returns a line with ASCII punctuation and single spaces.
func plain(line string) string {
	line = strings.Join(strings.Fields(typography.Replace(line)), " ")
	return strings.ReplaceAll(line, " .", ".")
}

func withoutSpaces(text string) string { return strings.ReplaceAll(text, " ", "") }

func isNumber(text string) bool { return strings.Trim(text, "0123456789") == "" }

func isLetter(c byte) bool { return c|0x20 >= 'a' && c|0x20 <= 'z' }

// supported lists the numberings that a name can have.
const supported = "cgmnp"

// hasNumbering reports whether text begins with a numbering, such as "p.".
func hasNumbering(text string, numbering byte) bool {
	return len(text) > 1 && text[0]|0x20 == numbering && text[1] == '.'
}

// marker returns the index of the first numbering at or after from that begins a word, or -1.
func marker(text string, from int) int {
	for i := from; i+1 < len(text); i++ {
		if text[i+1] != '.' || !isLetter(text[i]) || strings.IndexByte(supported+"ro", text[i]|0x20) < 0 {
			continue
		}

		lacksReference := i == 0 && !strings.Contains(text, ":")
		if lacksReference || (i > 0 && strings.IndexByte(": ()", text[i-1]) >= 0) {
			return i
		}
	}
	return -1
}

// gluedMarker returns the index of a numbering that follows the reference directly, as in NM_000484.4c.2149G>A, or -1.
func gluedMarker(text string) int {
	if strings.Contains(text, ":") {
		return -1
	}

	for i := 1; i+1 < len(text); i++ {
		afterName := digit(text[i-1]) || isLetter(text[i-1]) || text[i-1] == '.'
		if afterName && text[i+1] == '.' && strings.IndexByte(supported, text[i]) >= 0 {
			return i
		}
	}
	return -1
}

// splits returns the ways to split a line, the most likely first.
func splits(line string) (all []parts) {
	marked, glued := marker(line, 0), gluedMarker(line)
	if glued >= 0 && (marked < 0 || glued < marked) {
		all = append(all, parts{head: line[:glued], numbering: line[glued], change: line[glued+2:], guessed: true})
	}
	if marked >= 0 {
		return append(all, parts{head: line[:marked], numbering: line[marked] | 0x20, change: line[marked+2:]})
	}

	i := strings.LastIndexAny(line, ": (") + 1
	head, word := line[:i], line[i:]
	if head == "" || word == "" {
		return all
	}

	if strings.IndexByte(supported, word[0]) >= 0 { // NM_000484.4:c2149G>A
		all = append(all, parts{head: head, numbering: word[0], change: word[1:], guessed: true})
	}
	all = append(all, parts{head: head, numbering: 'p', change: word, guessed: true}) // APP V717I

	head, change, _ := strings.Cut(line, ":")
	if change != "" && digit(change[0]) { // 21:25891784C>T
		all = append(all, parts{head: head, numbering: 'g', change: change, guessed: true, substitutionOnly: true})
	}
	return all
}

// cutAddition splits a change from a second change or from a word in brackets that follows it.
func cutAddition(text string) (change, addition string) {
	if i := marker(text, 1); i >= 0 {
		change, addition = strings.TrimRight(text[:i], " "), text[i:]
		if strings.HasSuffix(change, "(") {
			addition = strings.TrimSuffix(addition, ")")
		}
		return strings.TrimRight(change, " (:,;"), addition
	}

	i := openingBracket(text)
	if i > 0 && isLetter(text[i+1]) {
		return text[:i], text[i+1 : len(text)-1]
	}
	return text, ""
}

// openingBracket returns the index of the bracket that the last byte of text closes, or -1.
func openingBracket(text string) int {
	if !strings.HasSuffix(text, ")") {
		return -1
	}

	depth := 0
	for i := len(text) - 1; i >= 0; i-- {
		switch text[i] {
		case ')':
			depth++
		case '(':
			depth--
		}

		if depth == 0 {
			return i
		}
	}
	return -1
}

// labels splits the text before the change into names. Brackets within a name stay, as in yeast's tP(UGG)A_tRNA.
func labels(head string) []string {
	const separators = " :,/"

	head = strings.Trim(head, separators)
	if head == "" || len(head) > maxHead {
		return nil
	}

	if i := openingBracket(head); i >= 0 {
		return append(labels(head[:i]), labels(head[i+1:len(head)-1])...)
	}

	i := strings.LastIndexAny(head, separators) + 1
	return append(labels(head[:i]), head[i:])
}
