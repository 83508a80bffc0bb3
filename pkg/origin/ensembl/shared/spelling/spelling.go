// Package spelling tells in which format a line describes a variant. It accepts lines as people paste them from
// browsers, spreadsheets and papers. It reads no genome, so it cannot tell whether the variant exists.
package spelling

import (
	"regexp"
	"strings"

	"mirrornet/pkg/genome/bio/hgvs"
	"mirrornet/pkg/genome/bio/spdi"
	"mirrornet/pkg/util/textfile"
)

// Format is an input format for variants.
type Format int

const (
	Unknown Format = iota
	Nothing        // a comment, a header row or a row of empty cells
	VCF            // VCF columns, or a shorter spelling of the same, such as 1-123-A-T
	Default        // VEP's default format: chromosome, start, end, alleles, strand and name
	Region         // 1:123-123:1/T
	ID             // the name of a known variant
	ClinGen        // an ID of the ClinGen Allele Registry
	HGVS
	SPDI
	Faulty // a row of a table with a known fault
)

// Entry is a line whose format is known.
type Entry struct {
	Format Format
	// Text is the variant as a response repeats it.
	Text string
	// Fields holds the columns of VCF and Default, without quotes. For Region, it holds the chromosome, start, end,
	// strand and allele.
	Fields []string
	// Ignored is the text after the variant, if that may be a part of it or a second variant.
	Ignored string
	// IsList means that the ignored text plainly consists of other variants.
	IsList bool
	// Fault tells what is wrong with a Faulty entry, and what to write.
	Fault string
}

// Recognise returns the format of a line. If usual is ID or HGVS, a line that has no other format is taken for that.
// Short spellings of VCF include 7-43810-C-A, chr7_43810_C_A and 7 43810 C A.
func Recognise(line string, usual Format) Entry {
	text := Plain(line)
	if isRemark(text) {
		return Entry{Format: Nothing, Text: line}
	}

	if value := textfile.ErrorValue(strings.TrimLeft(text, separators+`"`)); value != "" {
		return Entry{Format: Faulty, Text: singleSpaced(unquote(line)),
			Fault: value + " is a spreadsheet's error value. Correct that cell, or remove the row"}
	}

	for _, read := range []func(line, text string) (Entry, bool){mafRow, wellFormedRow, readWithoutColumns, firstColumn} {
		if e, ok := read(line, text); ok {
			return e
		}
	}

	if isHeader(text) {
		return Entry{Format: Nothing, Text: line}
	}
	if hgvs.Resembles(text) {
		return Entry{Format: HGVS, Text: unquote(line)}
	}
	if e, ok := faultyRow(line, text); ok {
		return e
	}
	if usual == HGVS && !knownID.MatchString(firstWord(text)) {
		return Entry{Format: HGVS, Text: unquote(line)}
	}
	return guess(text, usual)
}

// RecogniseOn is like [Recognise] for a line that begins with the name of a sequence, whose characters separate
// nothing. If name is empty, the line may begin with anything.
func RecogniseOn(name, line string, usual Format) Entry {
	if name == "" {
		return Recognise(line, usual)
	}

	const plainName = "chrSEQUENCE"
	restore := func(text string) string { return strings.Replace(text, plainName, name, 1) }

	e := Recognise(plainName+line[len(name):], usual)
	e.Text, e.Fault = restore(e.Text), restore(e.Fault)
	for i, field := range e.Fields {
		e.Fields[i] = restore(field)
	}
	return e
}

const (
	sequence = `([^\s:,;"]+?)`
	position = `(\d{1,3}(?:[,.']\d{3})+|\d+(?:\.0+)?)`
	bases    = `(?:[ACGTN]+|-)`
	gap      = `[-_:|/\s]`
	change   = `(` + bases + `)(?:\s*-?>\s*|` + gap + `+?)(` + bases + `(?:[,/](?:` + bases + `|\*))*)`
)

var (
	short   = regexp.MustCompile(`(?i)^` + sequence + gap + `+` + position + gap + `*?` + change + `$`)
	ranged  = regexp.MustCompile(`(?i)^([^\s:]+):` + position + `-` + position + `[:_\s]+` + change + `$`)
	region  = regexp.MustCompile(`(?i)^([^:]+):([\d,]+)-([\d,]+)(:[-+]?1)?[/:]([a-z0-9:]{3,}|[ACGTN-]+)$`)
	clinGen = regexp.MustCompile(`(?i)^CA\d+$`)
	dbSNP   = regexp.MustCompile(`^[rs]s\d+$`)

	twoNumbers = regexp.MustCompile(`^\d+\s+\d`)
	// knownID matches the IDs of the large variant databases. People write some of them with a space.
	knownID = regexp.MustCompile(`(?i)^(?:rs|ss|CA|COS[MV]|[en]s+v) *\d+$`)
)

// IsKnownID reports whether a text has the form of an ID of a large variant database, such as rs699.
func IsKnownID(text string) bool { return knownID.MatchString(text) }

// readWithoutColumns reads a text that is one variant in a format without columns, except HGVS.
func readWithoutColumns(line, text string) (Entry, bool) {
	if knownID.MatchString(text) {
		return named(withoutSpaces(text)), true
	}
	if hasNumbering(text) { // the patterns below would take long to fail
		return Entry{}, false
	}
	if _, err := spdi.Parse(text); err == nil {
		if twoNumbers.MatchString(text) { // without the space, 1 and 2 would be chromosome 12
			return Entry{Format: Faulty, Text: singleSpaced(text),
				Fault: "a number stands before the chromosome. Remove it, or give the columns titles"}, true
		}
		return Entry{Format: SPDI, Text: withoutSpaces(text)}, true
	}

	written := singleSpaced(unquote(line))
	if m := ranged.FindStringSubmatch(text); m != nil {
		alleles := m[4] + "/" + strings.ReplaceAll(m[5], ",", "/")
		return Entry{Format: Default, Text: written, Fields: []string{m[1], m[2], m[3], alleles, "1", written}}, true
	}
	if m := region.FindStringSubmatch(text); m != nil {
		return Entry{Format: Region, Text: written, Fields: m[1:]}, true
	}

	m := short.FindStringSubmatch(text)
	if m == nil || isSPDIWithDash(text, m[3], m[4]) {
		return Entry{}, false
	}
	return Entry{Format: VCF, Text: written, Fields: []string{m[1], m[2], written, m[3], m[4]}}, true
}

// hasNumbering reports whether a letter and a dot follow the first colon of a text, as in NM_000484.4:c.2149G>A. Only
// HGVS writes that.
func hasNumbering(text string) bool {
	_, change, _ := strings.Cut(text, ":")
	return len(change) > 1 && 'a' <= change[0] && change[0] <= 'z' && change[1] == '.'
}

// isSPDIWithDash reports whether a text is like 1:123:A:-. Its position may count from 0 or from 1.
func isSPDIWithDash(text, ref, alt string) bool {
	return strings.Count(text, ":") == 3 && (ref == "-" || alt == "-")
}

// named returns the entry for the ID of a variant.
func named(id string) Entry {
	if clinGen.MatchString(id) {
		return Entry{Format: ClinGen, Text: id}
	}
	return Entry{Format: ID, Text: id}
}

// firstColumn reads a row whose first cell is certainly a whole variant.
func firstColumn(_, text string) (Entry, bool) {
	for _, separator := range []byte(separators) {
		row := cells(text, separator)
		if len(row) < 2 {
			continue
		}

		e, ok := wellFormedRow(row[0], row[0])
		if !ok {
			e, ok = readWithoutColumns(row[0], row[0])
		}
		if e.Format == ID || e.Format == ClinGen {
			ok = dbSNP.MatchString(row[0]) || !hgvs.Resembles(text) // RS1 and CA2 are genes, too
		}
		if !ok && isWholeName(row[0], text, separator) {
			e, ok = Entry{Format: HGVS, Text: row[0]}, true
		}

		if ok {
			e.Ignored, e.IsList = ignored(row[1:], separator), isList(text)
			return e, true
		}
	}
	return Entry{}, false
}

// isWholeName reports whether the first cell of a row is an HGVS name that the other cells do not continue.
func isWholeName(cell, row string, separator byte) bool {
	if separator == ' ' {
		return false // names are written with spaces
	}
	if _, err := hgvs.Parse(cell); err == nil {
		return true
	}

	_, err := hgvs.Parse(row)
	return separator == '\t' && err != nil && hgvs.Resembles(cell)
}

// ignored joins the cells after a variant. It returns "" for the further columns of a table.
func ignored(rest []string, separator byte) string {
	if len(rest) == 0 || (separator == '\t' && !knownID.MatchString(rest[0])) {
		return ""
	}
	return strings.TrimSpace(strings.Join(rest, " "))
}

// isList reports whether a line consists of different IDs of one database, as rs1, rs2 does. Positions and HGVS names
// prove no list, because they differ for one variant on another assembly or transcript.
func isList(text string) bool {
	ids := strings.FieldsFunc(strings.ToLower(text), func(r rune) bool { return strings.ContainsRune(separators, r) })

	// A table's titles may be unknown to us, as lead,proxy is. So what programs write is a row.
	isPair := len(ids) == 2 && !strings.Contains(text, " ")
	if isPair || strings.Contains(text, "\t") {
		return false
	}

	database := func(id string) string { return strings.TrimRight(id, "0123456789") }
	hasOther := false
	for _, id := range ids {
		if !knownID.MatchString(id) || database(id) != database(ids[0]) {
			return false
		}
		hasOther = hasOther || id != ids[0]
	}
	return hasOther
}

var (
	likeHGVS       = regexp.MustCompile(`^[^:]+:.*[*\-0-9]`)
	likeChromosome = regexp.MustCompile(`(?i)^(?:chr.*|[0-9]+|[XYZWM]|MT|[IVX]+)$`)
)

// guess returns the format that a text most likely has, so that an error speaks of that format.
func guess(text string, usual Format) Entry {
	joined, first := withoutSpaces(text), firstWord(text)
	if usual != ID && !knownID.MatchString(first) {
		switch {
		case strings.Count(joined, ":") > 1:
			return Entry{Format: SPDI, Text: joined}
		case likeHGVS.MatchString(joined):
			return Entry{Format: HGVS, Text: text}
		case first != text && likeChromosome.MatchString(first):
			return Entry{Format: Unknown, Text: singleSpaced(text)}
		}
	}
	if first == "" {
		return Entry{Format: Unknown, Text: singleSpaced(text)}
	}

	e := named(first)
	if i := strings.IndexAny(text, separators); i >= 0 {
		e.Ignored = ignored(cells(text, text[i])[1:], text[i])
	}
	return e
}
