package input

import (
	"cmp"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"mirrornet/pkg/ensembl/internal/spelling"
	"mirrornet/pkg/ensembl/vep/internal/variant"
	"mirrornet/pkg/internal/iditem"
	"mirrornet/pkg/internal/idlist"
)

// table rewrites the rows below some titles in a format that needs no titles.
type table struct {
	*titles
	// These are columns, or -1. The table has either whole or pos.
	whole, chrom, pos, end, ref, alt, firstAlt, alleles, strand, id, qual, filter, info int
	wholeColumns

	shift     int  // 1 if each row begins with a name that has no title
	isAligned bool // a row has proved shift

	hasSamples  bool
	isUnordered bool // ref and alt are the columns a1 and a2
	isWholeMAF  bool // the rows need no rewriting
}

// part is a role beside a position, with its field of a table.
type part struct {
	role   role
	column *int
}

func (t *table) parts() []part {
	ref, alt := refRole, altRole
	if t.isUnordered {
		ref, alt = a1Role, a2Role
	}
	return []part{{chromRole, &t.chrom}, {posRole, &t.pos}, {endRole, &t.end}, {ref, &t.ref}, {alt, &t.alt},
		{firstAltRole, &t.firstAlt}, {allelesRole, &t.alleles}, {strandRole, &t.strand}, {idRole, &t.id}, {infoRole, &t.info}}
}

// tableOf gives each part the first column of its role.
func tableOf(h *titles) *table {
	t := &table{titles: h, whole: -1, qual: -1, filter: -1, isUnordered: h.has(a1Role)}
	for _, p := range t.parts() {
		*p.column = h.column(p.role)
	}
	return t
}

// newTable proposes the columns. It returns nil if the rows are to be read as they are. If the titles leave a doubt, it
// returns the incomplete table with an error.
func newTable(h *titles, first idlist.Row) (*table, error) {
	t := tableOf(h)
	t.alleles = -1

	hasPlace := t.chrom >= 0 && t.pos >= 0
	if t.chrom < 0 {
		t.pos = max(t.pos, h.column(locusRole))
		hasPlace = t.pos >= 0 && strings.Contains(first.Cell(t.pos)+first.Cell(t.pos+1), ":")
	}
	if t.id < 0 && h.column(wholeRole) == 2 && t.ref == 3 { // where VCF has its ID
		t.id = 2
	}
	if t.id >= 0 {
		t.qual, t.filter = h.named("QUAL"), h.named("FILTER")
	}
	if t.info < 0 && t.id == t.chrom+2 && t.alt == t.chrom+4 { // where VCF has its INFO
		t.info = t.chrom + columns - 1
	}

	isMAF := strings.EqualFold(t.cell(h.Row, t.alt), "Tumor_Seq_Allele2")
	isWholeMAF := isMAF && t.chrom == 4 && t.pos == 5 && t.ref == 10 && t.alt == 12 && t.separator == '\t'
	alleles := []role{refRole, altRole}

	switch {
	case isWholeMAF && !first.MayHaveName(h.Row):
		t.isWholeMAF, t.strand = true, -1
		return t, nil
	case hasPlace && t.ref < 0 && t.alt < 0 && h.has(allelesRole) && h.column(wholeRole) != 0:
		t.alleles, alleles = h.column(allelesRole), []role{allelesRole, strandRole}
	case !hasPlace || t.ref < 0 || t.alt < 0:
		if whole, err := t.chooseWhole(first); err != errOnlyParts {
			return whole, err
		}

		t.whole = -1
		if pair := h.columns[unorderedRole]; len(pair) == 2 && t.ref < 0 && t.alt < 0 {
			t.ref, t.alt = pair[0], pair[1]
			t.isUnordered, t.firstAlt = true, -1
		}
		if !hasPlace || !t.isUnordered {
			return t, fmt.Errorf("no column is known to hold %s", strings.Join(t.markMissing(), " or "))
		}
	case isMAF || h.haveFixedOrder(): // MAF, ANNOVAR and VCF have the alleles of the forward strand
		t.strand = -1
	}

	t.hasSamples = h.haveSamples()
	if standardTitles.MatchString(strings.Join(h.Cells(), " ")) {
		return t, nil
	}
	return t, t.doubt(append(alleles, chromRole, posRole, endRole)...)
}

// cut splits a row. One that was typed may have another separator than the titles.
func (t *titles) cut(text string) idlist.Row {
	row, _ := idlist.CutRow(text, t.separator)
	for i := 0; row.Len() == 1 && !row.IsOpen && !t.isChosen && i < len(idlist.Separators); i++ {
		row, _ = idlist.CutRow(text, idlist.Separators[i])
	}
	return row
}

// fits reports whether a row has a variant in the table's columns, if these are shifted.
func (t *table) fits(row idlist.Row, shift int) bool {
	if t.whole >= 0 {
		_, fits, _ := t.pick(row, shift)
		return fits
	}

	pos := row.Cell(t.pos + shift)
	pos, _, _ = strings.Cut(pos[strings.LastIndexByte(pos, ':')+1:], "-")
	_, isPosition := spelling.Position(wholeNumber(pos))
	ref, _ := cutAlleles(row.Cell(max(t.ref, t.alleles) + shift))
	isBases := func(cell string) bool { return cell != "." && spelling.IsBases(allele(cell)) }
	hasEnd := t.end < 0 || !isBases(row.Cell(t.end+shift))
	hasID := t.id != t.pos+1 || !isBases(row.Cell(t.id+shift))
	return isPosition && isBases(ref) && hasEnd && (hasID || shift == 0)
}

// align learns from the first row with a variant whether the rows have names, as those of R's write.table.
func (t *table) align(row idlist.Row) {
	if t.isAligned {
		return
	}

	asTitled, shifted := t.fits(row, 0), row.MayHaveName(t.Row) && t.fits(row, 1)
	t.isAligned = asTitled || shifted
	isNumbered := isNumber(row.Cell(0)) && row.Len() > t.Len() // its last cell may be empty
	if shifted && (!asTitled || isNumbered || len(row.Cells()) > len(t.Cells())) {
		t.shift = 1
	}
}

func (t *table) cell(row idlist.Row, column int) string {
	if column < 0 {
		return ""
	}
	return cleanCell(row.Cell(column + t.shift))
}

// cleanCell returns "" for a missing value.
func cleanCell(cell string) string {
	if strings.ContainsFunc(cell, func(r rune) bool { return r < '0' || r > 'z' }) { // most cells need no cleaning
		cell = strings.Join(strings.Fields(iditem.Clean(cell)), " ")
	}

	if isMissing(cell) {
		return ""
	}
	return cell
}

// rewrite returns the variant of a row. text is the whole row.
func (t *table) rewrite(text string, row idlist.Row) (string, error) {
	t.align(row)
	width := len(row.Cells()) - t.shift

	if t.whole >= 0 {
		return t.wholeVariant(text, row)
	}
	if !t.isChosen && !t.isUnordered && (t.isOfOtherFormat(row) || t.isRecord(text, row)) {
		return text, nil
	}

	isUneven := (t.separator != '\t' && width > t.Len()) || (t.separator == ' ' && row.Len()-t.shift < t.Len())
	if isUneven && t.mayHaveMoved(row) {
		return "", fmt.Errorf("it has %d cells below %d titles. Save the table with tabs", width, t.Len())
	}

	fields, err := t.fields(row)
	if len(fields) == columns && t.hasSamples {
		for column := columns; column < len(t.Cells()); column++ {
			fields = append(fields, cmp.Or(t.cell(row, column), "."))
		}
	}
	return strings.Join(fields, "\t"), err
}

// mayHaveMoved reports whether a separator within a cell may have moved a row's position or alleles.
func (t *table) mayHaveMoved(row idlist.Row) bool {
	own := slices.DeleteFunc([]int{t.chrom, t.pos, t.end, t.ref, t.alt, t.alleles}, func(c int) bool { return c < 0 })
	last := slices.Max(own)
	areLeading := last < len(own) || t.haveFixedOrder()
	return !areLeading || spelling.IsBases(strings.Trim(t.cell(row, last+1), ".-"))
}

// isRecord reports whether a row has the columns of VCF, and no value that R has changed. It then keeps its samples.
func (t *table) isRecord(text string, row idlist.Row) bool {
	hasSite := t.chrom == 0 && t.pos == 1 && t.id == 2 && t.ref == 3 && t.alt == 4
	hasNoOthers := t.Len() == 5 || (t.column(infoRole) == columns-1 && t.end < 0)
	if !hasSite || !hasNoOthers || t.shift > 0 || t.separator == '|' || strings.Contains(text, "\n") {
		return false
	}
	if t.hasSamples && (t.separator != '\t' || row.IsQuoted) {
		return false
	}

	isChanged := func(cell string) bool { return allele(cell) != cell }
	return !strings.ContainsAny(row.Cell(t.pos), "eE") && !isChanged(row.Cell(t.ref)) && !isChanged(row.Cell(t.alt))
}

// isOfOtherFormat reports whether a line is no row of the table, but may be an ID, a name or a record of VCF.
func (t *table) isOfOtherFormat(row idlist.Row) bool {
	width := len(row.Cells())
	if t.chrom != 0 || t.pos != 1 || t.shift > 0 {
		return row.Len() == 1
	}

	if width == 3 && t.fits(row, 0) && t.alleles == 2 { // a list may have 7 100 A/C, but only so plainly
		_, isPosition := spelling.Position(row.Cell(1))
		return isPosition && slices.Equal(strings.Fields(row.Text), row.Cells())
	}

	hasID := t.ref == 2 && width > t.Len() && (row.Cell(2) == "." || spelling.IsKnownID(row.Cell(2)))
	return width < 4 || hasID
}

// fields returns the columns of VCF, of ANNOVAR or of VEP's default format.
func (t *table) fields(row idlist.Row) ([]string, error) {
	chrom, pos := t.cell(row, t.chrom), t.cell(row, t.pos)
	end := strings.Trim(t.cell(row, t.end), ".")
	if t.chrom < 0 {
		chrom, pos, _ = strings.Cut(pos, ":")
	}
	if first, last, isRange := strings.Cut(pos, "-"); isRange && first != "" && end == "" {
		pos, end = first, last
	}

	pos, end = wholeNumber(pos), wholeNumber(end)
	id, strand := strings.ReplaceAll(t.cell(row, t.id), " ", "_"), t.cell(row, t.strand)

	ref, alt := allele(t.cell(row, t.ref)), allele(t.cell(row, t.alt))
	if t.firstAlt >= 0 && (alt == "" || alt == ref) {
		alt = allele(t.cell(row, t.firstAlt))
	}
	if t.alleles >= 0 {
		ref, alt = cutAlleles(t.cell(row, t.alleles))
	}

	switch {
	case chrom == "" || chrom[0] == '#' || strings.Contains(chrom, " "):
		return nil, errors.New("it names no chromosome")
	case !isNumber(pos):
		return nil, fmt.Errorf("its position is '%.40s'. Write a whole number with all its digits", pos)
	case t.alleles >= 0 && end != "" && ref != "":
		return []string{chrom, pos, end, t.cell(row, t.alleles), cmp.Or(strand, "+"), id}[:5+min(len(id), 1)], nil
	case ref == "" || alt == "":
		return nil, errors.New("an allele is missing. Write its bases, or - for none")
	case strings.HasPrefix(strand, "-"):
		return nil, errors.New("its strand may be that of the alleles or of a gene. Write the alleles of the forward " +
			"strand, and choose the columns without strand")
	case t.isUnordered:
		return unorderedFields([]string{chrom, pos, id, strings.ToUpper(ref), strings.ToUpper(alt)}, end)
	}

	info := t.cell(row, t.info)
	if !t.has(infoRole) && !strings.Contains(info, "=") {
		info = ""
	}
	return t.siteFields(row, []string{chrom, pos, cmp.Or(id, "."), ref, alt}, end, info)
}

// unorderedFields checks the columns CHROM to ALT of unordered alleles. It drops an ID that is empty or like an end.
func unorderedFields(site []string, end string) ([]string, error) {
	start, _ := spelling.Position(site[1])
	endsThere := func(allele string) bool { return end == strconv.Itoa(start+len(allele)-1) }

	switch {
	case !variant.IsACGT(site[3] + site[4]):
		return nil, errors.New("the genome can order only alleles of A, C, G and T. Choose the columns as ref and alt")
	case end != "" && !slices.ContainsFunc(site[3:], endsThere):
		return nil, fmt.Errorf("its end %.40s fits neither allele. Count the position from 1", end)
	case site[2] == "" || site[2] == "." || spelling.MayBeEnd(site[1], site[2], site[3]+site[4]):
		return slices.Delete(site, 2, 3), nil
	}
	return site, nil
}

// siteFields completes the columns CHROM to ALT of a row, which may also have an end and an INFO.
func (t *table) siteFields(row idlist.Row, site []string, end, info string) ([]string, error) {
	pos, id := site[1], site[2]
	ref, alt := site[3], site[4]
	qual := cmp.Or(strings.Replace(t.cell(row, t.qual), ",", ".", 1), ".")
	filter := cmp.Or(strings.ReplaceAll(t.cell(row, t.filter), " ", "_"), ".")
	isRecord := t.qual >= 0 || t.filter >= 0 || strings.Contains(info, "=") || info == "."

	switch {
	case end != "" && alt[0] == '<':
		return append(site, qual, filter, strings.TrimSuffix("END="+end+";"+strings.Trim(info, "."), ";")), nil
	case end != "":
		site[2] = end
		if !spelling.HasEnd(site) {
			return nil, fmt.Errorf("its end %.40s does not fit its alleles. Write the last position of ref", end)
		}
		return rangeWithID(site, id), nil
	case spelling.MayBeEnd(pos, id, ref) && (ref == "-" || alt == "-"):
		site[2] = "."
	case isRecord || spelling.MayBeEnd(pos, id, ref):
		return append(site, qual, filter, cmp.Or(info, ".")), nil
	case id == "." && ref != "." && spelling.IsBases(ref) && info == "":
		return slices.Delete(site, 2, 3), nil
	}
	return site, nil
}

// rangeWithID turns ANNOVAR's columns, which have no place for an ID, into those of VEP's default format.
func rangeWithID(site []string, id string) []string {
	if id == "." {
		return site
	}
	if e := spelling.Recognise(strings.Join(site, "\t"), spelling.Unknown); e.Format == spelling.Default {
		return append(e.Fields, "+", id)
	}
	return site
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

	decimals, exponent := strings.TrimRight(m[2], "0"), int(m[4][0]-'0')
	isExact := len(m[2]) >= exponent || (m[3] == "e" && len(cell) <= exponent)
	if !isExact || len(decimals) > exponent {
		return cell
	}
	return m[1] + decimals + strings.Repeat("0", exponent-len(decimals))
}
