// Package varfile writes annotated variants as VCF and as a table with tabs. It knows the syntax of these formats, and
// nothing about consequences.
package varfile

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"mirrornet/pkg/origin/ensembl/shared/spelling"
)

// The INFO keys that annotation owns. Their old values are removed.
const (
	CSQ             = "CSQ"
	warningsKey     = "VEP_WARNINGS"
	warningCodesKey = "VEP_WARNING_CODES"
	errorKey        = "VEP_ERROR"
	inputKey        = "VEP_INPUT" // describes a generated record, so it is kept
)

const (
	siteColumns  = 5 // CHROM to ALT
	fixedColumns = 8 // CHROM to INFO
)

// These columns of a record count from 0.
const (
	qualColumn   = 5
	filterColumn = 6
)

// Layout is what the start of an input says about its records.
type Layout struct {
	declared bool // the input has the line #CHROM
	samples  int
	key      string // see Key
}

// Key returns the INFO key of the consequences.
func (l Layout) Key() string { return cmp.Or(l.key, CSQ) }

// replaces reports whether annotation removes the old value of an INFO key.
func (l Layout) replaces(key string) bool {
	return key == l.Key() || key == warningsKey || key == warningCodesKey || key == errorKey
}

// Declared reports whether the input has the line that names VCF's columns.
func (l Layout) Declared() bool { return l.declared }

// AsDeclared returns the layout for a line that is known to be a record.
func (l Layout) AsDeclared() Layout {
	l.declared = true
	return l
}

// Record is a line of VCF without the INFO keys that annotation owns.
type Record struct {
	fixed   string // CHROM to INFO, with tabs
	info    int    // where INFO starts in fixed
	samples string // the other columns, each after a tab
}

// Parse returns the record of a line, or false if the line is not VCF. Under a declared layout, a line with tabs is a
// record even if its values are wrong.
func (l Layout) Parse(line string) (Record, bool) {
	tabs := tabsOf(line)
	if tabs.count < siteColumns-1 {
		fields := strings.Fields(line)
		if len(fields) < siteColumns || strings.Contains(line, "\n") {
			return Record{}, false
		}
		line, l.declared = strings.Join(fields, "\t"), false
		tabs = tabsOf(line)
	}

	if !l.declared && !looksLikeRecord(line, tabs) {
		return Record{}, false
	}
	if missing := fixedColumns - 1 - tabs.count; missing > 0 {
		line += strings.Repeat("\t.", missing)
		tabs = tabsOf(line)
	}

	end := tabs.at[fixedColumns-1]
	r := Record{fixed: line[:end], info: tabs.at[fixedColumns-2] + 1, samples: line[end:]}
	r.removeOwnKeys(l)
	return r, true
}

// tabs holds the ends of the fixed columns. Those that a line lacks end with the line.
type tabs struct {
	at    [fixedColumns]int
	count int
}

func tabsOf(line string) (t tabs) {
	for i := 0; i < len(line) && t.count < fixedColumns; i++ {
		if line[i] == '\t' {
			t.at[t.count] = i
			t.count++
		}
	}
	for i := t.count; i < fixedColumns; i++ {
		t.at[i] = len(line)
	}
	return t
}

// looksLikeRecord tells VCF from VEP's own format and from other tables.
func looksLikeRecord(line string, t tabs) bool {
	column := func(i int) string { return line[t.at[i-1]+1 : t.at[i]] }
	pos := column(1)
	ref, alt := column(3), column(4)

	hasEnd := spelling.MayBeEnd(pos, column(2), ref) && spelling.HasEnd(strings.SplitN(line, "\t", fixedColumns+1))
	if hasEnd || line[0] == '#' { // as a record, a row that starts with #N/A would look like a comment
		return false
	}

	fixed := line[:t.at[fixedColumns-1]]
	isOneLine := strings.IndexByte(fixed, '\r') < 0 && strings.IndexByte(fixed, '\n') < 0
	hasAlleles := madeOf(ref, &bases) && alt != "" && !madeOf(alt, &strands)
	return t.at[0] > 0 && madeOf(pos, &digits) && hasAlleles && isOneLine
}

// byteSet tells for each byte whether it is a member. strings.Trim would build such a set for each line.
type byteSet [256]bool

func setOf(members string) (set byteSet) {
	for _, c := range []byte(members) {
		set[c] = true
	}
	return set
}

var (
	digits  = setOf("0123456789")
	bases   = setOf("ACGTNacgtn")
	strands = setOf("+-1")
)

func madeOf(text string, set *byteSet) bool {
	for i := range len(text) {
		if !set[text[i]] {
			return false
		}
	}
	return text != ""
}

func (r *Record) removeOwnKeys(l Layout) {
	info := r.fixed[r.info:]
	if !strings.Contains(info, l.Key()) && !strings.Contains(info, "VEP_") {
		return
	}

	kept := slices.DeleteFunc(strings.Split(info, ";"), func(field string) bool {
		key, _, _ := strings.Cut(field, "=")
		return l.replaces(key)
	})
	if len(kept) == 0 {
		kept = []string{"."}
	}

	// A long line is copied only once.
	var b strings.Builder
	b.Grow(len(r.fixed) + 1)
	b.WriteString(r.fixed[:r.info])
	for i, field := range kept {
		if i > 0 {
			b.WriteByte(';')
		}
		b.WriteString(field)
	}
	r.fixed = b.String()
}

// Variant returns the columns that describe the variant, CHROM to INFO.
func (r Record) Variant() string { return r.fixed }

// Site returns the columns CHROM to ALT. Those of the zero value are empty.
func (r Record) Site() []string {
	if r.fixed == "" {
		return make([]string, siteColumns)
	}
	return strings.SplitN(r.fixed, "\t", siteColumns+1)[:siteColumns]
}

// SplitAlts returns the alleles of the column ALT. A slash separates them too, except in a symbol such as <DUP/INS>.
func SplitAlts(column string) (alts []string) {
	for item := range strings.SplitSeq(column, ",") {
		if strings.ContainsAny(item, "<[]") {
			alts = append(alts, item)
			continue
		}
		alts = slices.AppendSeq(alts, strings.SplitSeq(item, "/"))
	}
	return alts
}

// WithOnlyAlt returns the record with only one of its alternative alleles, which count from 1. INFO and the samples
// still describe them all.
func (r Record) WithOnlyAlt(number int) Record {
	tabs := tabsOf(r.fixed)
	from, to := tabs.at[siteColumns-2]+1, tabs.at[siteColumns-1]
	if !strings.ContainsAny(r.fixed[from:to], ",/") {
		return r
	}

	alt := SplitAlts(r.fixed[from:to])[number-1]
	r.fixed = r.fixed[:from] + alt + r.fixed[to:]
	r.info -= to - from - len(alt)
	return r
}

// column returns one of the columns POS to INFO. Those of the zero value are empty.
func (r Record) column(i int) string {
	if r.fixed == "" {
		return ""
	}

	tabs := tabsOf(r.fixed)
	return r.fixed[tabs.at[i-1]+1 : tabs.at[i]]
}

// isCall tells the record of a variant caller from a variant that is only spelled as in VCF, such as 7 100 . T C.
func (r Record) isCall() bool {
	quality, filter := cmp.Or(r.column(qualColumn), "."), cmp.Or(r.column(filterColumn), ".")

	// A list may go on with columns of its own, such as a sample's name, or an effect and its standard error.
	isQuality := quality == "." || digits[quality[0]]
	_, err := strconv.ParseFloat(filter, 64)
	if !isQuality || err == nil {
		return false
	}
	return quality != "." || filter != "." || r.samples != ""
}

// Site is a variant in the terms of VCF. The zero value stands for an input without a position.
type Site struct {
	Sequence string
	Position int
	ID       string
	Ref      string
	Alts     []string
	End      int // of a structural variant; otherwise 0
}

// noSequence is the CHROM of an input without a position.
const noSequence = "."

// Generate returns a record for an input that is not VCF.
func (l Layout) Generate(s Site, input string) Record {
	if s.Sequence == "" {
		s.Sequence, s.Ref = noSequence, "N"
	}

	var b []byte
	id := string(appendEscaped(nil, s.ID, &idEscapes))
	for _, column := range []string{s.Sequence, strconv.Itoa(s.Position), id, s.Ref, strings.Join(s.Alts, ","), "", ""} {
		if column == "" {
			column = "."
		}
		b = append(append(b, column...), '\t')
	}

	r := Record{info: len(b)}
	if s.End > 0 {
		b = strconv.AppendInt(AppendKey(b, "END"), int64(s.End), 10)
	}
	r.fixed = string(appendTexts(b, inputKey, input))

	if l.samples > 0 {
		r.samples = "\tGT" + strings.Repeat("\t.", l.samples)
	}
	return r
}

// AppendStart appends the record up to the end of its own INFO fields.
func (r Record) AppendStart(b []byte) []byte {
	if r.fixed[r.info:] == "." {
		return append(b, r.fixed[:r.info]...)
	}
	return append(b, r.fixed...)
}

// AppendKey starts an INFO field after [Record.AppendStart] or another field.
func AppendKey(b []byte, key string) []byte {
	if last := b[len(b)-1]; last != '\t' && last != ';' {
		b = append(b, ';')
	}
	return append(append(b, key...), '=')
}

// Remarks holds what went wrong with a line.
type Remarks struct {
	Warnings, Codes []string
	Error           string
}

// AppendEnd appends the remarks as INFO fields, and the rest of the line.
func (r Record) AppendEnd(b []byte, remarks Remarks) []byte {
	if len(remarks.Warnings) > 0 {
		b = appendTexts(b, warningCodesKey, remarks.Codes...)
		b = appendTexts(b, warningsKey, remarks.Warnings...)
	}
	if remarks.Error != "" {
		b = appendTexts(b, errorKey, remarks.Error)
	}
	if b[len(b)-1] == '\t' {
		b = append(b, '.')
	}
	return append(append(b, r.samples...), '\n')
}

func appendTexts(b []byte, key string, texts ...string) []byte {
	b = AppendKey(b, key)
	for i, text := range texts {
		if i > 0 {
			b = append(b, ',')
		}
		b = appendEscaped(b, text, &infoEscapes)
	}
	return b
}

// AppendAbort appends the end of an incomplete VCF file, at which readers fail. bcftools +split-vep takes a line that
// it cannot parse for the end of the file, so a record with too few fields in CSQ comes first.
func (l Layout) AppendAbort(b []byte, message string) []byte {
	r := l.Generate(Site{}, "none")
	b = append(AppendKey(r.AppendStart(b), l.Key()), "incomplete"...)
	return AppendLastLine(r.AppendEnd(b, Remarks{Error: incomplete + message}), message)
}

const incomplete = "This file is incomplete: "

// AppendLastLine appends the last line of an incomplete file of either format. It is no valid record or row. htslib
// accepts nearly any line, but no position of this size.
func AppendLastLine(b []byte, message string) []byte {
	b = append(b, "ERROR\t99999999999999999999\t"+incomplete...)
	return append(appendEscaped(b, message, &cellEscapes), '\n')
}
