package varfile

import (
	"fmt"
	"iter"
	"slices"
	"strconv"
	"strings"
)

var columnNames = []string{"#CHROM", "POS", "ID", "REF", "ALT", "QUAL", "FILTER", "INFO"}

// Header is the header of an input.
type Header struct {
	Layout
	format  string   // the line ##fileformat
	meta    []string // the other lines before #CHROM
	columns []string

	hasFilter bool
}

// ReadHeader reads the comments that precede the line first. Without the line #CHROM, first tells the number of
// samples. key is the INFO key of the consequences, or "" for CSQ.
func ReadHeader(comments []string, first, key string) *Header {
	h := &Header{key: key, format: "##fileformat=VCFv4.2", meta: make([]string, 0, len(comments))}
	for _, line := range comments {
		switch {
		case strings.HasPrefix(line, "##fileformat=VCF"):
			h.format = line
		case h.isOwnLine(line):
			continue
		case strings.HasPrefix(line, "##") && strings.Contains(line, "="):
			h.meta = append(h.meta, line)
		default:
			isColumnLine := h.readColumns(line)
			if !isColumnLine {
				h.meta = append(h.meta, "##comment="+strings.TrimSpace(strings.TrimLeft(line, "#")))
			}
		}
	}

	if !h.declared {
		h.nameColumns(first)
	}
	h.samples = max(len(h.columns)-fixedColumns-1, 0)
	return h
}

// isOwnLine reports whether a header line describes an earlier annotation.
func (h *Header) isOwnLine(line string) bool {
	if rest, ok := strings.CutPrefix(line, "##INFO=<ID="); ok {
		key, _, _ := strings.Cut(rest, ",")
		return key == inputKey || h.replaces(key)
	}

	key, _, _ := strings.Cut(line, "=")
	return slices.Contains([]string{"##VEP", "##VEP-command-line", "##VEP-warning"}, key)
}

// SplitTitles returns the titles in a line such as #CHROM. They stand between tabs, or else between spaces.
func SplitTitles(line string) []string {
	names := strings.Split(line, "\t")
	if len(names) < siteColumns {
		return strings.Fields(line)
	}

	// Somebody has typed a space in place of a tab. An empty title stays, because its column may have been inserted.
	spaced := strings.Split(strings.ReplaceAll(line, " ", "\t"), "\t")
	if !AreTitles(names) && AreTitles(spaced) {
		return spaced
	}
	return names
}

// AreTitles reports whether some titles are those of VCF, each in its place. They may end after ALT, and any may
// follow INFO.
func AreTitles(names []string) bool {
	for len(names) > 0 && strings.TrimSpace(names[len(names)-1]) == "" {
		names = names[:len(names)-1]
	}
	own := min(len(names), fixedColumns)

	return own >= siteColumns && slices.EqualFunc(names[:own], columnNames[:own], func(name, wanted string) bool {
		return strings.EqualFold(strings.Trim(name, "# "), strings.TrimPrefix(wanted, "#"))
	})
}

// readColumns reports whether line is the line #CHROM, and if so reads it.
func (h *Header) readColumns(line string) bool {
	names := SplitTitles(line)
	if !AreTitles(names) || !strings.EqualFold(names[0], columnNames[0]) {
		return false
	}

	h.declared, h.columns = true, slices.Concat(columnNames, names[min(len(names), fixedColumns):])
	h.hasFilter = len(names) > filterColumn && strings.TrimSpace(names[filterColumn]) != ""
	return true
}

// nameColumns invents the line #CHROM from the first line of the input.
func (h *Header) nameColumns(first string) {
	h.columns = slices.Clone(columnNames)

	r, _ := h.Parse(first)
	h.hasFilter = r.isCall()

	samples := strings.Count(r.samples, "\t") - 1
	if samples > 0 {
		h.columns = append(h.columns, "FORMAT")
	}
	for i := range samples {
		h.columns = append(h.columns, "SAMPLE"+strconv.Itoa(i+1))
	}
}

// HasFilter reports whether the records have a FILTER. A VCF file has one even without its header, as after
// bcftools view -H.
func (h *Header) HasFilter() bool { return h.hasFilter }

// Contig is a sequence that a header declares.
type Contig struct {
	Name   string
	Length int64 // 0 if it is not stated
}

// Contigs returns the declared sequences.
func (h *Header) Contigs() iter.Seq[Contig] {
	return func(yield func(Contig) bool) {
		for _, line := range h.meta {
			c := contigOf(line)
			if c.Name != "" && !yield(c) {
				return
			}
		}
	}
}

// contigOf returns the sequence that a line declares, or the zero value.
func contigOf(line string) (c Contig) {
	fields, ok := strings.CutPrefix(line, "##contig=<")
	if !ok {
		return c
	}

	for field := range strings.SplitSeq(fields, ",") {
		field, _, _ = strings.Cut(field, ">")
		key, value, _ := strings.Cut(field, "=")

		switch {
		case key == "ID" && c.Name == "":
			c.Name = value
		case key == "length" && c.Length == 0 && madeOf(value, &digits):
			c.Length, _ = strconv.ParseInt(value, 10, 64) // too large a number is wrong anyway
		}
	}
	return c
}

// Reference returns the value of ##reference, or "".
func (h *Header) Reference() string {
	for _, line := range h.meta {
		if value, ok := strings.CutPrefix(line, "##reference="); ok {
			return value
		}
	}
	return ""
}

// IsFromPLINK reports whether PLINK wrote the file. It ends each contig after its last variant.
func (h *Header) IsFromPLINK() bool {
	return slices.ContainsFunc(h.meta, func(line string) bool { return strings.HasPrefix(line, "##source=PLINK") })
}

// Annotation describes what is added to a file.
type Annotation struct {
	Source   string   // the value of ##VEP
	Command  string   // or the parameters of a request; may be empty
	Fields   []string // of CSQ
	Warnings []string // about the whole input
	Contigs  []Contig // declared if the input is not VCF
}

// AppendVCF appends the header of the annotated file.
func (h *Header) AppendVCF(b []byte, a Annotation) []byte {
	const ownLines = 4 << 10
	size := ownLines
	for _, text := range slices.Concat(h.columns, a.Fields) {
		size += len(text) + 1
	}
	for _, line := range h.meta {
		size += len(line) + 1
	}

	b = append(append(slices.Grow(b, size), h.format...), '\n')
	for _, line := range h.meta {
		b = append(append(b, line...), '\n')
	}

	info := func(key, number, kind, description string) {
		b = fmt.Appendf(b, "##INFO=<ID=%s,Number=%s,Type=%s,Description=\"%s\">\n", key, number, kind, description)
	}
	if !h.declared {
		b = h.appendMissing(b, a.Contigs)
	}

	b = appendMeta(b, "##VEP=", a.Source)
	b = appendMeta(b, "##VEP-command-line=", a.Command)
	b = appendMeta(b, "##VEP-warning=", a.Warnings...)

	// Readers find the names of the fields by VEP's wording.
	info(h.Key(), ".", "String", "Consequence annotations from Ensembl VEP. Format: "+strings.Join(a.Fields, "|"))
	info(warningCodesKey, ".", "String", "The code of each warning")
	info(warningsKey, ".", "String", "Why the annotation may not be what was asked for")
	info(errorKey, "1", "String", "Why the line is not annotated")
	info(inputKey, "1", "String", "The input of a line that was not VCF")

	return append(append(b, strings.Join(h.columns, "\t")...), '\n')
}

// appendMeta appends one line of a header for each text that is not empty.
func appendMeta(b []byte, prefix string, texts ...string) []byte {
	for _, text := range texts {
		if text != "" {
			b = append(appendEscaped(append(b, prefix...), text, &cellEscapes), '\n')
		}
	}
	return b
}

// appendMissing declares what generated records use, unless the input does.
func (h *Header) appendMissing(b []byte, contigs []Contig) []byte {
	lacks := func(prefix string) bool {
		return !slices.ContainsFunc(h.meta, func(line string) bool { return strings.HasPrefix(line, prefix) })
	}

	if lacks("##contig=") {
		for _, c := range contigs {
			b = fmt.Appendf(b, "##contig=<ID=%s,length=%d>\n", c.Name, c.Length)
		}
		b = append(b, "##contig=<ID="+noSequence+",description=\"Inputs without a position\">\n"...)
	}
	if lacks("##INFO=<ID=END,") {
		b = append(b, "##INFO=<ID=END,Number=1,Type=Integer,Description=\"Last base of a structural variant\">\n"...)
	}
	if h.samples > 0 && lacks("##FORMAT=<ID=GT,") {
		b = append(b, "##FORMAT=<ID=GT,Number=1,Type=String,Description=\"Genotype\">\n"...)
	}
	return b
}
