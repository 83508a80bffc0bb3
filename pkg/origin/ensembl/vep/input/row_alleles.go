package input

import (
	"cmp"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"mirrornet/pkg/origin/ensembl/vep/variant"
	"mirrornet/pkg/protocol/idlist"
	"mirrornet/pkg/util/lists"
)

// An ID names all alleles of a site. This file keeps those that the ID's row has.

// alleleColumns are the columns whose titles promise alleles.
type alleleColumns struct {
	ref    int // or -1
	others []int
}

// allelesBesideID returns a row's alleles for [ensembl.Line.Alleles], or "".
func (t *table) allelesBesideID(row idlist.Row) string {
	if t.alleleColumns == nil {
		t.alleleColumns = t.findAlleleColumns()
	}

	var others []string
	for _, column := range t.alleleColumns.others {
		others = append(others, splitAlleles(t.cell(row, column))...)
	}

	ref := splitAlleles(t.cell(row, t.alleleColumns.ref))
	if len(ref) == 1 && len(others) > 0 {
		return ref[0] + ">" + strings.Join(others, "/")
	}
	return strings.Join(others, "/")
}

// findAlleleColumns reads the titles also if the user has chosen the column of IDs, because alleles only narrow an ID.
func (t *table) findAlleleColumns() *alleleColumns {
	found := &alleleColumns{ref: -1}
	for column, title := range t.Cells() {
		switch roleOf(title) {
		case refRole:
			found.ref = column
		case altRole, firstAltRole, allelesRole, unorderedRole:
			found.others = append(found.others, column)
		}
	}
	return found
}

// statedAllele matches bases, also after an rsID as in the GWAS Catalog, and the codes for an insertion and a deletion.
var statedAllele = regexp.MustCompile(`^(?:RS\d+-)?([ACGT]+|[-*ID]|INS|DEL)$`)

// splitAlleles returns the alleles in a text such as A/G, [A/G] or C,T. Anything else states no allele, such as NR, N,
// a count of reads, or PLINK's 0, 1 and 2.
func splitAlleles(text string) (all []string) {
	separates := func(r rune) bool { return strings.ContainsRune("/>,;|[] ", r) }

	for word := range strings.FieldsFuncSeq(strings.ToUpper(allele(text)), separates) {
		if variant.IsACGT(word) { // the common case
			all = append(all, word)
		} else if match := statedAllele.FindStringSubmatch(word); match != nil {
			all = append(all, match[1])
		}
	}
	return all
}

func isIndelCode(allele string) bool { return allele[0] == 'I' || allele[0] == 'D' }

// keepRowAlleles removes from v.Alleles the alternative alleles that a row lacks. The error is a sentence for the user.
func keepRowAlleles(v *variant.Variant, row string) error {
	stated, isOrdered := splitAlleles(row), strings.Contains(row, ">")
	if len(stated) == 0 || !strings.Contains(v.Alleles, "/") {
		return nil
	}

	known := strings.Split(strings.ToUpper(v.Alleles), "/")
	keepsLength := func(alt string) bool { return len(basesOfAllele(alt)) == len(basesOfAllele(known[0])) }
	indels := slices.DeleteFunc(slices.Clone(known[1:]), keepsLength)

	// The codes I and D do not tell which indel is meant.
	if len(indels) > 0 && slices.ContainsFunc(stated, isIndelCode) {
		v.Alleles = known[0] + "/" + strings.Join(indels, "/")
		return nil
	}

	// Where the ID has no indel, a dash is an empty cell. Only ref and alt such as A and - do state an indel.
	statesIndel := isOrdered && stated[0] != stated[len(stated)-1]
	if len(indels) == 0 && !statesIndel {
		stated = slices.DeleteFunc(stated, func(a string) bool { return a == "-" })
	}
	if len(stated) == 0 {
		return nil
	}

	// Some tables write two SNV alleles as AG.
	isSNV := !slices.ContainsFunc(known, func(a string) bool { return len(a) != 1 || a == "-" })
	if isSNV && len(stated) == 1 && len(stated[0]) == 2 {
		stated = strings.Split(stated[0], "")
	}

	// An array may report the other strand. The ID tells the site, so that is no guess if the forward strand fails.
	for _, strand := range []int{v.Strand, -v.Strand} {
		turned := make([]string, len(stated))
		for i, a := range stated {
			turned[i] = variant.OrDash(variant.Forward(a, strand))
		}

		alts, fits, err := matchAlleles(known, turned, isOrdered)
		if err != nil {
			return err
		}
		if fits {
			v.Alleles = known[0] + "/" + strings.Join(alts, "/")
			return nil
		}
	}

	// One allele with an anchor base cannot be compared. But it leaves no choice here.
	if len(stated) == 1 && len(known) == 2 && len(indels) == 1 {
		return nil
	}
	return fmt.Errorf("its row has the alleles %.60s, but the ID has %.60s. Give the position with ref and alt, or "+
		"remove the row's alleles to get all", row, v.Alleles)
}

// matchAlleles returns the known alternative alleles that a row states. known begins with the reference allele.
func matchAlleles(known, stated []string, isOrdered bool) (alts []string, fits bool, _ error) {
	isUnknown := func(a string) bool { return !slices.Contains(known, a) }
	if slices.ContainsFunc(stated, isUnknown) {
		return matchIndels(known, stated, isOrdered)
	}

	alts = slices.DeleteFunc(slices.Clone(known[1:]), func(a string) bool { return !slices.Contains(stated, a) })
	switch {
	case len(alts) > 0:
		return alts, true, nil
	case len(stated) == 1: // a risk allele may be the reference, and then says nothing about the others
		return known[1:], true, nil
	}
	return nil, false, errors.New("its row has only the reference allele")
}

// matchIndels is matchAlleles for alleles that are padded in another way than the known ones.
func matchIndels(known, stated []string, isOrdered bool) (alts []string, fits bool, _ error) {
	find := func(ref string, others []string) (found []string) {
		for _, other := range others {
			i := slices.IndexFunc(known[1:], func(alt string) bool { return sameIndel(known[0], alt, ref, other) })
			if i < 0 {
				return nil
			}
			found = lists.AppendNew(found, known[1+i])
		}
		return found
	}

	alts = find(stated[0], stated[1:])
	if isOrdered || len(stated) != 2 {
		return alts, alts != nil, nil
	}

	reversed := find(stated[1], stated[:1])
	if alts != nil && reversed != nil {
		return nil, false, errors.New("its row's alleles fit both an insertion and a deletion of the ID. If the table " +
			"tells which is the reference allele, title the columns ref and alt")
	}
	alts = append(alts, reversed...)
	return alts, alts != nil, nil
}

// sameIndel reports whether two changes of one site insert or delete the same bases. In a repeat, these may be rotated.
func sameIndel(ref, alt, otherRef, otherAlt string) bool {
	lost, gained := changedBases(ref, alt)
	otherLost, otherGained := changedBases(otherRef, otherAlt)

	if len(lost) == len(gained) || len(lost) != len(otherLost) || len(gained) != len(otherGained) {
		return false
	}
	if lost != "" && gained != "" {
		return lost == otherLost && gained == otherGained
	}
	return strings.Contains(strings.Repeat(cmp.Or(lost, gained), 2), cmp.Or(otherLost, otherGained))
}

// changedBases returns two alleles without the bases that they share at either end.
func changedBases(ref, alt string) (lost, gained string) {
	lost, gained = basesOfAllele(ref), basesOfAllele(alt)
	for lost != "" && gained != "" && lost[0] == gained[0] {
		lost, gained = lost[1:], gained[1:]
	}
	for lost != "" && gained != "" && lost[len(lost)-1] == gained[len(gained)-1] {
		lost, gained = lost[:len(lost)-1], gained[:len(gained)-1]
	}
	return lost, gained
}

func basesOfAllele(allele string) string { return strings.ReplaceAll(allele, "-", "") }
