package input

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"mirrornet/pkg/internal/genomics/idlist"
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

var titlesOfRoles = map[role]string{
	chromRole: "chr chrom chromosome xchr xchrom chrname chromosomename contig seqname seqnames seqregionname",
	posRole:   "pos position bp basepairlocation pos1based start startpos startposition",
	endRole:   "end stop endpos endposition",
	refRole:   "ref reference refallele referenceallele refbase",
	altRole: "alt alts alternate alternative altallele alternateallele alternativeallele altbase variantallele " +
		"tumorseqallele2",
	allelesRole:   "allele alleles allelestring refalt",
	locusRole:     "locus location chrpos",
	firstAltRole:  "tumorseqallele1",
	unorderedRole: "a0 a1 a2 allele0 allele1 allele2 ea nea effectallele otherallele majorallele minorallele",
	strandRole:    "strand",
	infoRole:      "info",
	idRole:        "id name identifier",
	wholeRole: "variant variants variantid uploadedvariation rsid snp snpid dbsnp spdi hgvs hgvsc hgvsg hgvsp " +
		"cdna mutation",
}

var roleOfTitle = func() map[string]role {
	roles := map[string]role{}
	for r, titles := range titlesOfRoles {
		for title := range strings.FieldsSeq(titles) {
			roles[title] = r
		}
	}
	return roles
}()

var (
	// titleNoise matches bcftools' [1], an assembly, the suffix of a repeated title, and punctuation. It spares
	// the marks that end the error values #REF! and #NAME?.
	titleNoise = regexp.MustCompile(`\[\d+\]|(?:hg|grch)\d\d|\.+\d+$|[._][xy]$|[^\pL\d!?]`)
	// defaultTitles matches what R and pandas write above columns without names.
	defaultTitles = regexp.MustCompile(`^(?:(?:""[\t;,])?(?:"?x"?$|"V1")|V1$|V1\WV2|[\t;,]0(?:$|\W1\W2))`)
	vcfTitles     = regexp.MustCompile(`(?i)^#?CHROM\s+POS\s+ID\s+REF\s+ALT(?:\s|$)`)
	// wholeVariant matches an ID, an HGVS name, and a position with its alleles.
	wholeVariant = regexp.MustCompile(`(?i)^(?:rs|CA|COS[MV]|[en]sv)\d+$|:[cgmnpr]\.|` +
		`[-_: ]\d+[-_: ]?[ACGTN]*[-_:>/][ACGTN]+$|:\d+:[\w-]+:\S*$`)
	// standardTitles matches the first columns of ANNOVAR and VCF, whose later ones only describe the variant.
	standardTitles = regexp.MustCompile(`(?i)^(?:chr start end|chrom pos id) ref alt `)
)

// titles is the row of a table that names its columns.
type titles struct {
	idlist.Row
	line      int // the last line of the titles; only findLayout sets it
	separator byte
	columns   map[role][]int
	isChosen  bool // the user has given the roles
}

// titlesAt returns the roles that a line names between some separators.
func titlesAt(text string, separator byte) *titles {
	const longestTitle = 50

	t := &titles{separator: separator, columns: map[role][]int{}}
	t.Row, _ = idlist.CutRow(text, separator)

	for column, title := range t.Cells() {
		if len(title) > longestTitle {
			continue
		}
		if r, ok := roleOfTitle[titleNoise.ReplaceAllString(strings.ToLower(title), "")]; ok {
			t.columns[r] = append(t.columns[r], column)
		}
	}
	return t
}

// findTitles returns nil unless a line is a row of titles.
func findTitles(text string) (best *titles) {
	if strings.HasPrefix(strings.TrimSpace(text), "{") {
		return nil
	}

	for _, separator := range []byte(idlist.Separators) {
		t := titlesAt(text, separator)
		firstWord, _, _ := strings.Cut(text, " ")
		splitsTitle := separator == ' ' && best != nil && strings.IndexByte(firstWord, best.separator) >= 0
		if splitsTitle || (!t.areTitles() && !defaultTitles.MatchString(text)) {
			continue
		}
		if best == nil || len(t.columns) > len(best.columns) || (best.Len() == 1 && len(t.columns) == len(best.columns)) {
			best = t
		}
	}
	return best
}

// areTitles tells titles from a sentence, and from a row with a value such as SNP.
func (t *titles) areTitles() bool {
	if t.siteRoles() > 2 || (t.has(chromRole) && t.has(posRole) && t.has(allelesRole)) {
		return true
	}

	isSentence := t.separator == ' ' && !t.IsQuoted && t.siteRoles() < 2 && t.column(wholeRole) != 0
	return len(t.columns) > 0 && !t.haveValues() && !isSentence
}

func (t *titles) haveValues() bool {
	return strings.ContainsAny(t.Cell(0)+t.Cell(1), "0123456789") ||
		slices.ContainsFunc(t.Cells(), func(cell string) bool { return isNumber(cell) || wholeVariant.MatchString(cell) })
}

// titlesAbove returns nil unless the row below proves that some words are titles, as R writes them without quotes.
func titlesAbove(text, below string) *titles {
	isVariant := func(cell string) bool { return rankOf(cell) > unranked } // slow for a wide row

	for _, separator := range []byte(idlist.Separators) {
		t := titlesAt(text, separator)
		row, _ := idlist.CutRow(below, separator)

		isSite := row.Len() > 4 && isNumber(row.Cell(1))
		isNumbered := row.Len() == t.Len()+1 && isNumber(row.Cell(0)) &&
			(t.has(wholeRole) || slices.ContainsFunc(row.Cells(), isVariant))
		isTitled := row.Len() == t.Len() && t.column(wholeRole) > 0 &&
			slices.IndexFunc(row.Cells(), wholeVariant.MatchString) == t.column(wholeRole)

		if (isNumbered || isTitled) && !isSite {
			return t
		}
	}
	return nil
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

// haveSamples reports whether the titles are those of a VCF file with genotypes.
func (t *titles) haveSamples() bool {
	return strings.EqualFold(t.Cell(columns), "FORMAT") && vcfTitles.MatchString(strings.Join(t.Cells(), " "))
}

// column returns the first column of a role, or -1.
func (t *titles) column(r role) int {
	if !t.has(r) {
		return -1
	}
	return t.columns[r][0]
}

func (t *titles) has(r role) bool { return len(t.columns[r]) > 0 }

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
	ref := 2
	if t.column(endRole) == 2 || t.column(idRole) == 2 || t.column(wholeRole) == 2 {
		ref = 3
	}

	for r, column := range map[role]int{chromRole: 0, posRole: 1, refRole: ref, altRole: ref + 1} {
		if t.has(r) && t.column(r) != column {
			return false
		}
	}
	return t.Cell(0) != "" && !t.has(unorderedRole) && (ref == 3 || len(t.Cells()) <= 4)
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
