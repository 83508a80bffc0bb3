package vcf

import (
	"bytes"
	"fmt"
	"iter"
	"strconv"
	"strings"
)

// fixedColumns is the number of columns from CHROM to INFO.
const fixedColumns = 8

// Missing is the allele index of a missing call.
const Missing = -1

// Record is a data line of a VCF file. Its text fields are as in the file, where "." is a missing value.
type Record struct {
	Header       *Header // of the record's file
	Chromosome   string
	Position     int // 1-based
	IDs          []string
	Ref          string
	Alts         []string
	Qual, Filter string
	Info         string   // see InfoFields
	Format       []string // nil if the record has no samples

	samples []byte // the sample columns
	column  int    // the sample at which the next search starts
	offset  int    // where its column starts in samples
}

// Parse sets r to a data line. The methods that read samples refer to line.
func (r *Record) Parse(line []byte) error {
	// One copy of the text serves all fields.
	var ends [fixedColumns + 1]int // of the columns up to FORMAT
	columns, next := 0, 0
	for columns < len(ends) && next <= len(line) {
		length := bytes.IndexByte(line[next:], '\t')
		if length < 0 {
			length = len(line) - next
		}

		ends[columns] = next + length
		columns, next = columns+1, next+length+1
	}
	if columns < fixedColumns {
		return fmt.Errorf("a VCF record needs %d tab-separated columns, and this one has %d: %.100q", fixedColumns,
			columns, line)
	}

	text := string(line[:ends[columns-1]])
	column := func(i int) string { return text[ends[i-1]+1 : ends[i]] }

	position, err := strconv.Atoi(column(1))
	if err != nil || position < 0 || column(3) == "" {
		return fmt.Errorf("a VCF record needs a number in POS and bases in REF: %.100q", line)
	}

	*r = Record{Header: r.Header, Chromosome: text[:ends[0]], Position: position, Ref: column(3), Qual: column(5),
		Filter: column(6), Info: column(7)}
	r.IDs, r.Alts = splitBoth(column(2), column(4))

	if columns > fixedColumns {
		r.Format = strings.Split(column(fixedColumns), ":")
	}
	if next <= len(line) {
		r.samples = line[next:]
	}
	return nil
}

// splitBoth splits the columns ID and ALT. Most records have one of each, which then share an allocation.
func splitBoth(id, alt string) (ids, alts []string) {
	if strings.Contains(id, ";") || strings.Contains(alt, ",") {
		return strings.Split(id, ";"), strings.Split(alt, ",")
	}

	both := []string{id, alt}
	return both[:1:1], both[1:]
}

// Clone returns a copy of r that stays valid after the line is reused.
func (r *Record) Clone() Record {
	c := *r
	c.samples = bytes.Clone(r.samples)
	return c
}

// InfoFields yields the keys and values of the INFO column. A flag has the value "".
func (r *Record) InfoFields() iter.Seq2[string, string] {
	return func(yield func(key, value string) bool) {
		for field := range strings.SplitSeq(r.Info, ";") {
			if key, value, _ := strings.Cut(field, "="); key != "." && key != "" && !yield(key, value) {
				return
			}
		}
	}
}

// seek returns the line from a sample's column on, or nil if the line has no such column.
func (r *Record) seek(sample int) []byte {
	text := r.samples
	column, offset := r.column, r.offset
	if sample < column {
		column, offset = 0, 0
	}
	const stride = 64 // bytes.Count is faster than a loop over distant columns
	for sample-column > stride/4 && offset+stride <= len(text) {
		n := bytes.Count(text[offset:offset+stride], []byte("\t"))
		if column+n >= sample {
			break
		}
		column, offset = column+n, offset+stride
	}
	for ; column < sample; offset++ {
		if offset == len(text) {
			return nil
		}
		if text[offset] == '\t' {
			column++
		}
	}
	r.column, r.offset = column, offset
	return text[offset:]
}

// Sample returns the values of the sample with an index in Header.Samples, in the order of Format. Trailing values may
// be absent. Read samples in ascending order, because each search continues from the previous sample.
func (r *Record) Sample(sample int) []string {
	column, _, _ := bytes.Cut(r.seek(sample), []byte("\t"))
	if len(column) == 0 {
		return nil
	}
	return strings.Split(string(column), ":")
}

// Genotype appends a sample's allele indexes to dst: 0 for Ref, 1 for Alts[0] and so on. An index that is absent or
// invalid is [Missing]. If the record has no GT field, Genotype appends nothing. Read samples in ascending order.
func (r *Record) Genotype(dst []int, sample int) (alleles []int, phased bool) {
	if len(r.Format) == 0 || r.Format[0] != "GT" { // the VCF specification puts GT first
		return dst, false
	}
	text := r.seek(sample)
	if len(text) > 3 && text[3] == '\t' && text[1] == '|' && text[0]-'0' <= 1 && text[2]-'0' <= 1 { // the usual case
		r.column, r.offset = r.column+1, r.offset+4
		return append(dst, int(text[0]-'0'), int(text[2]-'0')), true
	}
	if len(text) > 0 && (text[0] == '|' || text[0] == '/') { // VCF 4.4 allows a leading separator
		text = text[1:]
	}
	allele, valid := Missing, true
	for _, b := range text {
		switch {
		case b == '\t' || b == ':':
			return append(dst, allele), phased
		case b == '|' || b == '/':
			dst, phased = append(dst, allele), phased || b == '|'
			allele, valid = Missing, true
		default:
			allele = max(allele, 0)*10 + int(b-'0')
			if !valid || b-'0' > 9 || allele > len(r.Alts) {
				allele, valid = Missing, false
			}
		}
	}
	return append(dst, allele), phased
}
