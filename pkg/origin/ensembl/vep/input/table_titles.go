package input

import (
	"cmp"
	"maps"
	"regexp"
	"slices"
	"strings"

	"mirrornet/pkg/protocol/columntitles"
	"mirrornet/pkg/protocol/idlist"
)

// role is what a title says of its column. Messages show it.
type role string

const (
	chromRole     role = "chr"
	posRole       role = "pos"
	endRole       role = "end"
	refRole       role = "ref"
	altRole       role = "alt"
	allelesRole   role = "alleles" // such as A/C
	locusRole     role = "locus"   // such as 7:100
	firstAltRole  role = "alt2"    // MAF's Tumor_Seq_Allele1
	unorderedRole role = "A1"      // may be REF or ALT
	strandRole    role = "strand"
	infoRole      role = "info"
	idRole        role = "id"
	wholeRole     role = "variant"

	// Only a [Choice] has these roles.
	a1Role, a2Role           role = "a1", "a2"
	geneRole, transcriptRole role = "gene", "transcript"
)

// vocabulary is shared with annotate/titles.js of the dashboard.
var vocabulary = columntitles.Read()

var (
	roleOfTitle    = rolesByTitle(vocabulary.Roles)
	roleOfFallback = rolesByTitle(vocabulary.Fallbacks)
)

func rolesByTitle(titlesOfRoles map[string][]string) map[string]role {
	roles := map[string]role{}
	for r, titles := range titlesOfRoles {
		for _, title := range titles {
			roles[title] = role(r)
		}
	}
	return roles
}

var (
	titleNoise      = regexp.MustCompile(vocabulary.Noise)
	defaultTitles   = regexp.MustCompile(vocabulary.Default)
	standardTitles  = regexp.MustCompile(`(?i)` + vocabulary.Standard)
	geneTitle       = regexp.MustCompile(`(?i)` + vocabulary.Gene)
	transcriptTitle = regexp.MustCompile(`(?i)` + vocabulary.Transcript)

	// wholeVariant matches an ID, an HGVS name, and a position with its alleles.
	wholeVariant = regexp.MustCompile(`(?i)^(?:rs|CA|COS[MV]|[en]sv)\d+$|:[cgmnpr]\.|` +
		`[-_: ]\d+[-_: ]?[ACGTN]*[-_:>/][ACGTN]+$|:\d+:[\w-]+:\S*$`)
)

// longestTitle spares the patterns a cell of prose.
const longestTitle = 50

// roleOf returns the role that a title names, or "".
func roleOf(title string) role {
	if len(title) > longestTitle {
		return ""
	}
	return roleOfTitle[withoutNoise(title)]
}

// fallbackRoleOf is like roleOf, but also knows titles such as POS_b37 and "cDNA change".
func fallbackRoleOf(title string) role {
	if len(title) > longestTitle {
		return ""
	}

	word := withoutNoise(withoutAssemblies(title))
	return cmp.Or(roleOfTitle[word], roleOfFallback[word])
}

func withoutNoise(title string) string {
	return titleNoise.ReplaceAllString(strings.ToLower(title), "")
}

// titles is the row of a table that names its columns.
type titles struct {
	idlist.Row
	line      int // a line of the titles; in a layout, their last
	separator byte
	columns   map[role][]int
	isChosen  bool // the user has given the roles

	lacksRowNames bool               // the first rows show that a further cell is a remark
	claims        map[int]titleClaim // by column; only readClaims sets it
	records       *recordColumns     // nil unless the output has VCF's header in place of these titles
}

// titlesAt returns the roles that a line names between some separators.
func titlesAt(text string, separator byte) *titles {
	t := &titles{separator: separator, columns: map[role][]int{}}
	t.Row, _ = idlist.CutRow(text, separator)

	for column, title := range t.Cells() {
		if r := roleOf(title); r != "" {
			t.columns[r] = append(t.columns[r], column)
		}
	}
	t.addFallbacks()
	t.preferVCFTitles()
	return t
}

// addFallbacks gives columns to the roles that have none. So in "pos, pos_b37", the plain title is the position.
func (t *titles) addFallbacks() {
	// The rsIDs in "rsid, chr, pos_b37, ref, alt" hold on every assembly.
	if t.has(wholeRole) {
		return
	}

	fallbacks := map[role][]int{}
	for column, title := range t.Cells() {
		if r := fallbackRoleOf(title); r != "" && !t.has(r) {
			fallbacks[r] = append(fallbacks[r], column)
		}
	}
	maps.Copy(t.columns, fallbacks)
}

// preferVCFTitles gives the roles to titles such as PositionVCF. ClinVar has them beside a ReferenceAllele that is na.
func (t *titles) preferVCFTitles() {
	preferred := map[role][]int{}
	for column, title := range t.Cells() {
		word, endsInVCF := strings.CutSuffix(strings.ToLower(title), "vcf")
		if !endsInVCF {
			continue
		}

		if r := roleOf(word); slices.Contains([]role{chromRole, posRole, refRole, altRole}, r) {
			preferred[r] = append(preferred[r], column)
		}
	}

	// VCF places an indel at its anchor base, so its columns give another variant if they are mixed with others.
	if preferred[posRole] == nil || preferred[refRole] == nil || preferred[altRole] == nil {
		return
	}
	maps.Copy(t.columns, preferred)
	delete(t.columns, endRole)
}

// findTitles returns nil unless a line is a row of titles.
func findTitles(text string) (best *titles) {
	// The keys of a line of JSON, such as "chrom" and "pos", are no titles.
	if strings.HasPrefix(strings.TrimSpace(text), "{") {
		return nil
	}

	for _, separator := range []byte(idlist.Separators) {
		t := titlesAt(text, separator)
		if !t.areTitles() && !defaultTitles.MatchString(text) {
			continue
		}
		if best == nil || t.areBetterThan(best) {
			best = t
		}
	}
	return best
}

// areBetterThan compares two ways to split one line.
func (t *titles) areBetterThan(other *titles) bool {
	// In "Gene,Variant ID,Ref allele", the spaces are within the titles.
	firstWord, _, _ := strings.Cut(t.Text, " ")
	if t.separator == ' ' && strings.IndexByte(firstWord, other.separator) >= 0 {
		return false
	}

	// A separator that the line lacks leaves it whole. Another is then at least as likely.
	if len(t.columns) == len(other.columns) {
		return other.Len() == 1
	}
	return len(t.columns) > len(other.columns)
}

// areTitles tells titles from a sentence, and from a row with a value such as SNP.
func (t *titles) areTitles() bool {
	// No row and no sentence names so many parts of a variant.
	if t.siteRoles() > 2 || t.haveAll(chromRole, posRole, allelesRole) {
		return true
	}

	if len(t.columns) == 0 || t.haveValues() {
		return false
	}
	return !t.areSentence()
}

// areSentence reports whether the line is prose with a word that may be a title, as "The position is unknown".
func (t *titles) areSentence() bool {
	if t.separator != ' ' || t.IsQuoted {
		return false
	}
	return t.siteRoles() < 2 && t.column(wholeRole) != 0
}

// haveValues reports whether the line has a cell that only a row would have.
func (t *titles) haveValues() bool {
	if slices.ContainsFunc(t.Cells(), isNumber) || slices.ContainsFunc(t.Cells(), wholeVariant.MatchString) {
		return true
	}

	// A row begins with a chromosome, a position or a numbered name. Later titles may have digits, as log2FC has.
	if !hasDigit(withoutAssemblies(t.Cell(0)) + withoutAssemblies(t.Cell(1))) {
		return false
	}

	// In "Variant,log2FC", the first title promises the variant, so a digit alone does not make a row.
	if t.separator != ' ' && t.column(wholeRole) == 0 {
		return slices.ContainsFunc(t.Cells(), isPlaceOrChange)
	}
	return true
}

// isPlaceOrChange leaves out changes such as V600E, because the title Log2FC looks like one.
func isPlaceOrChange(cell string) bool {
	return holdsPosition(cell) || rankOf(cell) > bareProteinRank
}

// titlesAbove returns nil unless the row below proves that some words are titles, as R writes them without quotes.
func titlesAbove(text, below string) *titles {
	for _, separator := range []byte(idlist.Separators) {
		t := titlesAt(text, separator)
		row, _ := idlist.CutRow(below, separator)

		// In "7 100 rs1 A C", the first number is a chromosome, and the line above may be any caption.
		if row.Len() > 4 && isNumber(row.Cell(1)) {
			continue
		}
		if t.areAboveNumberedRow(row) || t.areAboveTheirVariant(row) {
			return t
		}
	}
	return nil
}

// areAboveNumberedRow is true of "marker" above "1 rs699".
func (t *titles) areAboveNumberedRow(row idlist.Row) bool {
	if row.Len() != t.Len()+1 || !isNumber(row.Cell(0)) {
		return false
	}
	return t.has(wholeRole) || slices.ContainsFunc(row.Cells(), isRanked)
}

// areAboveTheirVariant is true of "sample rsid" above "Ann rs699".
func (t *titles) areAboveTheirVariant(row idlist.Row) bool {
	column := t.column(wholeRole)
	if row.Len() != t.Len() || column <= 0 {
		return false
	}
	return slices.IndexFunc(row.Cells(), wholeVariant.MatchString) == column
}

// named returns the column with a title, or -1.
func (t *titles) named(title string) int {
	return slices.IndexFunc(t.Cells(), func(cell string) bool { return strings.EqualFold(cell, title) })
}

// isRepeated reports whether another column has the same title.
func (t *titles) isRepeated(column int) bool {
	isSame := func(cell string) bool { return strings.EqualFold(cell, t.Cell(column)) }
	return t.named(t.Cell(column)) < column || slices.ContainsFunc(t.Cells()[column+1:], isSame)
}

// column returns the first column of a role, or -1.
func (t *titles) column(r role) int {
	if !t.has(r) {
		return -1
	}
	return t.columns[r][0]
}

func (t *titles) has(r role) bool { return len(t.columns[r]) > 0 }

func (t *titles) haveAll(roles ...role) bool {
	return !slices.ContainsFunc(roles, func(r role) bool { return !t.has(r) })
}

// siteRoles counts the roles that are parts of a variant.
func (t *titles) siteRoles() (n int) {
	for _, r := range []role{chromRole, posRole, refRole, altRole, unorderedRole} {
		if t.has(r) {
			n++
		}
	}
	return n
}

// haveFixedOrder reports whether the titles agree with a format that needs none.
func (t *titles) haveFixedOrder() bool {
	// Those formats have no names of rows, and tell which allele is the reference.
	if t.Cell(0) == "" || t.has(unorderedRole) {
		return false
	}

	// ANNOVAR has an end before ref, and VCF an ID. Only these two may have further columns.
	ref := 2
	if slices.Contains([]int{t.column(endRole), t.column(idRole), t.column(wholeRole)}, 2) {
		ref = 3
	} else if len(t.Cells()) > 4 {
		return false
	}

	for r, column := range map[role]int{chromRole: 0, posRole: 1, refRole: ref, altRole: ref + 1} {
		if t.has(r) && t.column(r) != column {
			return false
		}
	}
	return true
}
