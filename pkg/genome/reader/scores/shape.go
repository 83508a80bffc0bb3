package scores

import (
	"cmp"
	"context"
	"errors"
	"regexp"
	"slices"
	"strings"

	"mirrornet/pkg/protocol/columntitles"
)

// This file learns from a table's titles and rows what its settings do not say.

var (
	refTitle = regexp.MustCompile(`(?i)^ *ref(erence)?[ ._]?(allele)? *$`)
	altTitle = regexp.MustCompile(`(?i)^ *alt(ernate|ernative)?[ ._]?(allele)? *$`)
	endTitle = regexp.MustCompile(`(?i)^ *(end|stop)[ ._]?(pos|position)? *$`)

	indel = regexp.MustCompile(`(?i)^-$|^[ACGT]{2}`) // in the column of the alternative allele
)

// pairTitles are those of alleles of which either may be the reference, as in a table of variants.
var pairTitles = columntitles.Read().Roles["A1"]

// learnShape sets what the search needs to know of an indexed table.
func (t *table) learnShape(s *settings) error {
	if err := t.learnAlleles(s); err != nil {
		return err
	}
	t.endAt = t.endColumn()

	if s.isMatchOpen && !t.impliesAlleles {
		if err := t.refuseUnnamedAlleles(); err != nil {
			return err
		}
	}

	if !s.takesSwapped || t.order == unordered {
		return nil
	}
	if t.cells["ref"].at == 0 {
		return errors.New("match: either_order needs two columns of bases; name them with ref and alt")
	}
	t.order = usuallyFirst
	t.version += " in either order"
	return nil
}

// endColumn returns the column of a row's last position, by the index or else by the titles. It is 0 if there is none.
func (t *table) endColumn() int {
	if columns := t.Columns(); columns.End != 0 && columns.End != columns.Start {
		return columns.End
	}

	end := 1 + slices.IndexFunc(t.names, endTitle.MatchString)
	if t.cells["ref"].at == 0 || end == 0 || end == t.Columns().Start {
		return 0
	}

	// The column may have the end of a gene, or of the inserted bases. Some insertions would then mislead by chance.
	isOtherEnd := false
	_ = t.firstRows(context.Background(), t.spellings, func(_ spelling, r *Row) { // see learnAlleles for the error
		isInsertion := at(r.cells, t.cells["ref"].at) == "-"
		isOtherEnd = isOtherEnd || (isInsertion && !r.endsBesideStart(end))
	})
	if isOtherEnd {
		return 0
	}
	return end
}

// pairColumns returns two columns such as effect_allele and other_allele, if they hold bases in most rows. PLINK also
// codes alleles as 1 and 2.
func (t *table) pairColumns() (pair []int) {
	withoutMarks := strings.NewReplacer("_", "", " ", "", ".", "", "-", "")
	for i, name := range t.names {
		if slices.Contains(pairTitles, withoutMarks.Replace(strings.ToLower(name))) {
			pair = append(pair, i+1)
		}
	}
	if len(pair) != 2 {
		return nil
	}

	var rows, withBases int
	_ = t.firstRows(context.Background(), t.spellings, func(_ spelling, r *Row) { // see learnAlleles for the error
		rows++
		if isAllele(at(r.cells, pair[0])) && isAllele(at(r.cells, pair[1])) {
			withBases++
		}
	})

	if 2*withBases <= rows {
		return nil
	}
	return pair
}

func isAllele(cell string) bool { return cell != "" && strings.Trim(cell, "ACGTacgt-") == "" }

// learnAlleles finds the columns of the alleles, and how their rows are padded.
func (t *table) learnAlleles(s *settings) error {
	ref, alt := t.alleleColumns()

	// REF and ALT win, because PLINK 2 writes A1 beside them.
	if s.isMatchOpen && (ref == 0 || alt == 0) {
		if pair := t.pairColumns(); pair != nil {
			ref, alt = pair[0], pair[1]
			t.order = unordered
		}
	}
	if alt == 0 {
		return nil
	}

	var rows, withBases, crowded, previous int
	var endsByLength, hasIndels bool

	// A row that cannot be read fails the searches that meet it, and leaves the others their values.
	_ = t.firstRows(context.Background(), t.spellings, func(_ spelling, r *Row) {
		rows++
		if strings.Trim(at(r.cells, cmp.Or(ref, alt)), "ACGTNacgtn,/-") == "" {
			withBases++
		}

		position := r.number(t.Columns().Start)
		if position >= previous && position < previous+usualPadding {
			crowded++
		}
		previous = position

		hasIndels = hasIndels || indel.MatchString(at(r.cells, alt))
		t.padsAlleles = t.padsAlleles || isPadded(at(r.cells, ref), t.splitAlts(at(r.cells, alt)))
		if t.Columns().VCF && r.isSymbolic() {
			endsByLength = endsByLength || t.EndsByLength([]byte(strings.Join(r.cells, "\t")))
		}
	})

	t.isDense = 2*crowded > rows

	// Columns with such titles may also hold residues, or counts of reads.
	hasAlleles := t.Columns().VCF || 2*withBases > rows
	t.impliesAlleles = hasAlleles && s.isMatchOpen

	// Matching by allele would lose the indels, and matching by position would give them another allele's value.
	if t.impliesAlleles && ref == 0 && hasIndels {
		return errors.New("the table has insertions or deletions, but no column Ref; " +
			"name the columns of the alleles with ref and alt, or write match: position")
	}

	if t.impliesAlleles {
		t.cells["alt"] = placed{at: alt}
		t.version += " by allele" // edges may have stored the values of the position
	}
	if hasAlleles && ref != 0 && t.cells["alt"].at != 0 && t.cells["ref"].at == 0 {
		t.cells["ref"] = placed{at: ref}
	}
	t.basesAt = cmp.Or(t.cells["ref"].at, t.cells["alt"].at)

	// No symbolic record has the allele of a small variant.
	isByAllele := s.match == byAllele || t.impliesAlleles
	if endsByLength && !isByAllele {
		return t.IndexLengths()
	}
	return nil
}

// alleleColumns returns the numbers of the columns with the alleles, by the settings, the format or the titles. Each is
// 0 if the table has none.
func (t *table) alleleColumns() (ref, alt int) {
	ref, alt = vcfREF, vcfALT
	if !t.Columns().VCF {
		ref = 1 + slices.IndexFunc(t.names, refTitle.MatchString)
		alt = 1 + slices.IndexFunc(t.names, altTitle.MatchString)
	}
	return cmp.Or(t.cells["ref"].at, ref), cmp.Or(t.cells["alt"].at, alt)
}

// isPadded reports whether one of a row's alleles keeps more bases of REF than a change of a codon can.
func isPadded(ref string, alts []string) bool {
	const keptInCodon = 2
	if len(ref) <= keptInCodon {
		return false
	}

	for _, alt := range alts {
		if len(ref)-len(alleles(0, ref, alt)[0].ref) > keptInCodon {
			return true
		}
	}
	return false
}
