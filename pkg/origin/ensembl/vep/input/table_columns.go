package input

import (
	"fmt"
	"slices"
	"strings"

	"mirrornet/pkg/protocol/idlist"
)

// This file proposes the columns of a table from its titles.

// table rewrites the rows below some titles in a format that needs no titles.
type table struct {
	*titles

	// These are columns, or -1. The table has either whole or pos.
	whole                       int
	chrom, pos, end, strand     int
	ref, alt, firstAlt, alleles int
	id, qual, filter, info      int
	wholeColumns
	alleleColumns *alleleColumns // nil until a row needs them

	shift     int  // 1 if each row begins with a name that has no title
	isAligned bool // a row has proved shift

	hasInfo     bool // some row had an INFO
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
	return []part{
		{chromRole, &t.chrom}, {posRole, &t.pos}, {endRole, &t.end},
		{ref, &t.ref}, {alt, &t.alt}, {firstAltRole, &t.firstAlt}, {allelesRole, &t.alleles},
		{strandRole, &t.strand}, {idRole, &t.id}, {infoRole, &t.info},
	}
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
	t.alleles = -1 // beside ref and alt, such a column only describes the variant
	hasPlace := t.findPlace(first)
	t.findVCFColumns()

	// A whole row of MAF is an input format of its own.
	if t.hasMAFOrder() && !h.mayHaveName(first) {
		t.isWholeMAF, t.strand = true, -1
		return t, nil
	}

	if hasPlace && t.hasOnlyJoinedAlleles() {
		t.alleles = h.column(allelesRole)
		return t, t.finishProposal(allelesRole, strandRole)
	}

	hasAlleles := t.ref >= 0 && t.alt >= 0
	if !hasPlace || !hasAlleles {
		return t.proposeWithoutSite(first, hasPlace)
	}

	// MAF, ANNOVAR and VCF have the alleles of the forward strand, so a strand is that of a gene.
	if t.isMAF() || h.haveFixedOrder() {
		t.strand = -1
	}
	return t, t.finishProposal(refRole, altRole)
}

// findPlace reports whether the table has chromosomes and positions. It sets pos if one column may hold both.
func (t *table) findPlace(first idlist.Row) bool {
	// A leading rsID holds on every assembly, and so is better than the position under a title such as pos_b37.
	hasOnlyFallback := t.pos >= 0 && roleOf(t.Cell(t.pos)) == ""
	if hasOnlyFallback && rankOf(first.Cell(0)) == idRank {
		return false
	}

	if t.chrom >= 0 {
		return t.pos >= 0
	}

	t.pos = max(t.pos, t.column(locusRole))
	if t.pos < 0 {
		return false
	}

	// If the rows have names, 7:100 stands one cell further right.
	return strings.Contains(first.Cell(t.pos)+first.Cell(t.pos+1), ":")
}

// findVCFColumns sets the further columns of a table that was made from VCF.
func (t *table) findVCFColumns() {
	// A title such as rsid stands where VCF has its ID.
	hasNameBeforeRef := t.column(wholeRole) == 2 && t.ref == 3
	if t.id < 0 && hasNameBeforeRef {
		t.id = 2
	}

	if t.id >= 0 {
		t.qual, t.filter = t.named("QUAL"), t.named("FILTER")
	}

	// INFO may lack its title, and a structural variant needs the END in it.
	hasVCFOrder := t.id == t.chrom+2 && t.alt == t.chrom+4
	if t.info < 0 && hasVCFOrder {
		t.info = t.chrom + columns - 1
	}
}

func (t *table) isMAF() bool { return strings.EqualFold(t.cell(t.Row, t.alt), "Tumor_Seq_Allele2") }

// hasMAFOrder reports whether the columns stand where MAF's specification has them.
func (t *table) hasMAFOrder() bool {
	if !t.isMAF() || t.separator != '\t' {
		return false
	}
	return [...]int{t.chrom, t.pos, t.ref, t.alt} == [...]int{4, 5, 10, 12}
}

func (t *table) lacksRefAndAlt() bool { return t.ref < 0 && t.alt < 0 }

// hasOnlyJoinedAlleles reports whether the alleles must come from a cell such as A/C.
func (t *table) hasOnlyJoinedAlleles() bool {
	// VEP's own table begins with the whole variant, and its column Allele has only one allele.
	if t.column(wholeRole) == 0 {
		return false
	}
	return t.lacksRefAndAlt() && t.has(allelesRole)
}

// proposeWithoutSite is newTable for titles that lack the place, ref or alt.
func (t *table) proposeWithoutSite(first idlist.Row, hasPlace bool) (*table, error) {
	// Whole variants come first, because an rsID holds on every assembly.
	whole, err := t.chooseWhole(first)
	if err != errOnlyParts {
		return whole, err
	}
	t.whole = -1

	t.takePair()
	if !hasPlace || !t.isUnordered {
		return t, fmt.Errorf("no column is known to hold %s", strings.Join(t.markMissing(), " or "))
	}
	return t, t.finishProposal(refRole, altRole)
}

// takePair reads the alleles from columns such as A1 and A2. A GWAS table does not say which is the reference.
func (t *table) takePair() {
	pair := t.columns[unorderedRole]
	if len(pair) == 2 && t.lacksRefAndAlt() {
		t.ref, t.alt = pair[0], pair[1]
		t.isUnordered, t.firstAlt = true, -1
	}
}

// finishProposal completes a table of positions. It returns an error if the place or the alleles have rival columns.
func (t *table) finishProposal(alleles ...role) error {
	// In ANNOVAR and VCF, the first columns are the variant, whatever follows them.
	if standardTitles.MatchString(strings.Join(t.Cells(), " ")) {
		return nil
	}
	return t.doubt(append(alleles, chromRole, posRole, endRole)...)
}

// doubt returns an error if one of some roles has several columns.
func (t *table) doubt(roles ...role) (err error) {
	for _, p := range t.parts() {
		if c := t.columns[p.role]; len(c) > 1 && slices.Contains(roles, p.role) {
			*p.column = unknownColumn
			err = fmt.Errorf("both '%s' and '%s' may hold %s", t.Cell(c[0]), t.Cell(c[1]), p.role)
		}
	}
	return err
}

// markMissing returns the roles that a position with two alleles still needs, and marks their columns as unknown.
func (t *table) markMissing() (missing []string) {
	for _, p := range t.parts() {
		if *p.column < 0 && slices.Contains([]*int{&t.chrom, &t.pos, &t.ref, &t.alt}, p.column) {
			*p.column = unknownColumn
			missing = append(missing, string(p.role))
		}
	}
	return missing
}
