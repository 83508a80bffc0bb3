package input

import (
	"cmp"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"mirrornet/pkg/origin/ensembl/shared/spelling"
	"mirrornet/pkg/origin/ensembl/vep/variant"
	"mirrornet/pkg/protocol/idlist"
	"mirrornet/pkg/protocol/idlist/iditem"
)

// This file writes the position and the alleles of a row in a format that needs no titles.

// rowSite holds the cleaned cells that state a row's variant. A missing one is empty.
type rowSite struct {
	chrom, pos, end string
	id, strand      string
	ref, alt        string
}

func (t *table) siteOf(row idlist.Row) rowSite {
	s := rowSite{
		chrom:  t.cell(row, t.chrom),
		pos:    t.cell(row, t.pos),
		end:    strings.Trim(t.cell(row, t.end), "."),
		id:     strings.ReplaceAll(t.cell(row, t.id), " ", "_"),
		strand: t.cell(row, t.strand),
	}
	s.ref, s.alt = t.allelesOf(row)

	// The position's cell may also hold the chromosome and the end, as in 7:100-102.
	if t.chrom < 0 {
		s.chrom, s.pos, _ = strings.Cut(s.pos, ":")
	}
	isRange := strings.IndexByte(s.pos, '-') > 0
	if isRange && s.end == "" {
		s.pos, s.end, _ = strings.Cut(s.pos, "-")
	}

	s.pos, s.end = wholeNumber(s.pos), wholeNumber(s.end)
	return s
}

func (t *table) allelesOf(row idlist.Row) (ref, alt string) {
	if t.alleles >= 0 {
		return cutAlleles(t.cell(row, t.alleles))
	}
	ref, alt = allele(t.cell(row, t.ref)), allele(t.cell(row, t.alt))

	// MAF has both alleles of the tumour, and either may be the changed one.
	statesNoChange := alt == "" || alt == ref
	if statesNoChange && t.firstAlt >= 0 {
		alt = allele(t.cell(row, t.firstAlt))
	}
	return ref, alt
}

// isChromosomeName rejects a cell that would turn the rewritten line into a comment, or shift its fields.
func isChromosomeName(cell string) bool {
	return cell != "" && cell[0] != '#' && !strings.Contains(cell, " ")
}

// fields returns the columns of VCF, of ANNOVAR or of VEP's default format.
func (t *table) fields(row idlist.Row) ([]string, error) {
	s := t.siteOf(row)
	if !isChromosomeName(s.chrom) {
		return nil, errors.New("it names no chromosome")
	}
	if !isNumber(s.pos) {
		return nil, fmt.Errorf("its position is '%.40s'. Write a whole number with all its digits", s.pos)
	}

	// These are the columns of VEP's default format. Only there is the strand known to be that of the alleles.
	hasJoinedAlleles := t.alleles >= 0 && s.ref != ""
	if hasJoinedAlleles && s.end != "" {
		return s.defaultFields(t.cell(row, t.alleles)), nil
	}

	if s.ref == "" || s.alt == "" {
		return nil, errors.New("an allele is missing. Write its bases, or - for none")
	}
	if strings.HasPrefix(s.strand, "-") {
		return nil, errors.New("its strand may be that of the alleles or of a gene. Write the alleles of the forward " +
			"strand, and choose the columns without strand")
	}

	if t.isUnordered {
		return s.unorderedFields()
	}
	return t.orderedFields(row, s)
}

// defaultFields returns the columns of VEP's default format.
func (s rowSite) defaultFields(alleles string) []string {
	fields := []string{s.chrom, s.pos, s.end, alleles, cmp.Or(s.strand, "+")}
	if s.id != "" {
		fields = append(fields, s.id)
	}
	return fields
}

func (s rowSite) hasID() bool { return s.id != "" && s.id != "." }

// unorderedFields returns the columns that [Reader.OrderedElement] reads.
func (s rowSite) unorderedFields() ([]string, error) {
	first, second := strings.ToUpper(s.ref), strings.ToUpper(s.alt)
	if !variant.IsACGT(first + second) {
		return nil, errors.New("the genome can order only alleles of A, C, G and T. Choose the columns as ref and alt")
	}

	// An end that fits neither allele suggests that the start counts from 0, as in BED.
	start, _ := spelling.Position(s.pos)
	endsThere := func(allele string) bool { return s.end == strconv.Itoa(start+len(allele)-1) }
	if s.end != "" && !slices.ContainsFunc([]string{first, second}, endsThere) {
		return nil, fmt.Errorf("its end %.40s fits neither allele. Count the position from 1", s.end)
	}

	// A numeric ID is left out if it could be read as ANNOVAR's end.
	if !s.hasID() || spelling.MayBeEnd(s.pos, s.id, first+second) {
		return []string{s.chrom, s.pos, first, second}, nil
	}
	return []string{s.chrom, s.pos, s.id, first, second}, nil
}

// orderedFields returns the columns of a row with ref and alt.
func (t *table) orderedFields(row idlist.Row, s rowSite) ([]string, error) {
	id, info := cmp.Or(s.id, "."), t.infoOf(row)

	// A symbol such as <DEL> has its end in INFO.
	if s.end != "" && s.alt[0] == '<' {
		info = strings.TrimSuffix("END="+s.end+";"+strings.Trim(info, "."), ";")
		return t.recordFields(row, s, info), nil
	}

	// Below VCF's header, each line is taken for a record.
	if t.records != nil {
		return t.recordFields(row, s, info), nil
	}
	if s.end != "" {
		return s.rangeFields()
	}

	// A numeric ID could be read as ANNOVAR's end. All eight columns prevent that, unless an allele is ANNOVAR's dash.
	if spelling.MayBeEnd(s.pos, id, s.ref) {
		if s.ref == "-" || s.alt == "-" {
			return []string{s.chrom, s.pos, ".", s.ref, s.alt}, nil
		}
		return t.recordFields(row, s, info), nil
	}

	// VCF output repeats these columns.
	hasQuality := t.qual >= 0 || t.filter >= 0
	hasInfo := strings.Contains(info, "=") || info == "."
	if hasQuality || hasInfo {
		return t.recordFields(row, s, info), nil
	}

	// Four columns are recognised only by the bases in the third.
	hasOnlySite := !s.hasID() && info == ""
	hasBases := s.ref != "." && spelling.IsBases(s.ref)
	if hasOnlySite && hasBases {
		return []string{s.chrom, s.pos, s.ref, s.alt}, nil
	}
	return []string{s.chrom, s.pos, id, s.ref, s.alt}, nil
}

// infoOf returns a row's INFO. A column without that title counts only if it has a key with a value.
func (t *table) infoOf(row idlist.Row) string {
	info := t.cell(row, t.info)
	if t.has(infoRole) || strings.Contains(info, "=") {
		t.hasInfo = true
		return info
	}
	return ""
}

// recordFields returns the eight fixed columns of VCF.
func (t *table) recordFields(row idlist.Row, s rowSite, info string) []string {
	qual := strings.Replace(t.cell(row, t.qual), ",", ".", 1) // a decimal comma
	filter := strings.ReplaceAll(t.cell(row, t.filter), " ", "_")

	fields := []string{s.chrom, s.pos, s.id, s.ref, s.alt, qual, filter, info}
	for i, field := range fields {
		fields[i] = cmp.Or(field, ".")
	}
	return fields
}

// rangeFields returns the columns of a row with an end.
func (s rowSite) rangeFields() ([]string, error) {
	annovar := []string{s.chrom, s.pos, s.end, s.ref, s.alt}
	if !spelling.HasEnd(annovar) {
		return nil, fmt.Errorf("its end %.40s does not fit its alleles. Write the last position of ref", s.end)
	}
	if !s.hasID() {
		return annovar, nil
	}

	// ANNOVAR's columns have no place for an ID, but VEP's default format has.
	e := spelling.Recognise(strings.Join(annovar, "\t"), spelling.Unknown)
	if e.Format == spelling.Default {
		return append(e.Fields, "+", s.id), nil
	}
	return annovar, nil
}

func cutAlleles(cell string) (ref, alt string) {
	ref, alt, _ = strings.Cut(strings.Replace(cell, ">", "/", 1), "/")
	return ref, alt
}

// isMissing spares the dash and the dot, which are alleles.
func isMissing(cell string) bool { return len(cell) > 1 && iditem.IsMissing(cell) }

// allele undoes R's reading of a column that has only T. Its NA is no pair of bases.
func allele(cell string) string {
	if cell == "TRUE" {
		return "T"
	}
	if isMissing(cell) {
		return ""
	}
	return cell
}

var scientific = regexp.MustCompile(`^([1-9])(?:[.,](\d+))?([eE])\+?0?(\d)$`)

// wholeNumber returns the digits of a position, or else the cell. R writes 1e+05 only if that is exact and shorter,
// whereas a spreadsheet's 5.06E+07 has lost digits.
func wholeNumber(cell string) string {
	if cell == "" || isNumber(cell) {
		return cell
	}
	if n, ok := spelling.Position(cell); ok {
		return strconv.Itoa(n)
	}

	m := scientific.FindStringSubmatch(cell)
	if m == nil {
		return cell
	}

	firstDigit, decimals := m[1], m[2]
	letter, exponent := m[3], int(m[4][0]-'0')

	hasAllDigits := len(decimals) >= exponent
	isFromR := letter == "e" && len(cell) <= exponent
	if !hasAllDigits && !isFromR {
		return cell
	}

	// A fraction is no position.
	decimals = strings.TrimRight(decimals, "0")
	if len(decimals) > exponent {
		return cell
	}
	return firstDigit + decimals + strings.Repeat("0", exponent-len(decimals))
}
