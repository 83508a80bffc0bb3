package scores

import (
	"regexp"
	"strconv"
	"strings"
)

// This file decides whether a row with alleles is a variant's.

// order tells which of a table's two columns of alleles is the genome's.
type order int

const (
	refFirst     order = iota // ref is; a row in the other order gives no value
	usuallyFirst              // ref is, unless only alt fits the genome
	unordered                 // either is, as in effect_allele and other_allele
)

// fit tells how a row matches a change. [Source.best] chooses among the rows by it.
type fit uint8

const (
	unrated    fit = iota // the row does not match by its alleles
	exactFit              // it spells the change
	swappedFit            // the genome has its ALT, and not its REF
	looseFit              // it may stand for the change; see [Row.mayMake]
)

// fits reports whether the row has the change, and records how well, and the index of its allele. The first of these
// rules decides:
//
//  1. An allele makes the change as it is written, or in either order if the table has none: the fit is exact.
//  2. It does so with ref and alt swapped, and the genome lacks ref: the row is swapped. If the genome has ref, the row
//     is another variant's, as the insertion G>GA is beside the deletion GA>G.
//  3. An allele may stand for the change: the fit is loose.
func (r *Row) fits(c *change) (bool, error) {
	t := r.table
	ref, alts := at(r.cells, t.cells["ref"].at), t.splitAlts(at(r.cells, t.cells["alt"].at))
	r.alts = len(alts)

	start, err := strconv.Atoi(at(r.cells, t.Columns().Start))
	if err != nil {
		return false, err
	}

	for i, alt := range alts {
		if r.makes(c, start, ref, alt) {
			r.alt, r.fit = i, exactFit
			return true, nil
		}
	}

	for i, alt := range alts {
		if ref == "" || !r.makes(c, start, alt, ref) {
			continue
		}
		if t.order == unordered {
			r.alt, r.fit = i, exactFit
			return true, nil
		}
		if !c.mayHave(r.place(start, ref), ref, alt) {
			r.alt, r.fit = i, swappedFit
			return true, nil
		}
	}

	for i, alt := range alts {
		if r.mayMake(c, start, ref, alt) {
			r.alt, r.fit = i, looseFit
			return true, nil
		}
	}
	return false, nil
}

// indelCode matches the letters by which a GWAS table names the alleles of an indel.
var indelCode = regexp.MustCompile(`(?i)^(?:[ID]\d*|INS|DEL)$`)

// mayMake reports whether two alleles stand for a change that they do not spell.
func (r *Row) mayMake(c *change, start int, ref, alt string) bool {
	wanted, isPair := c.given[0], r.table.order == unordered

	// I and D tell only the place. That is the base before the indel, or the first one that it removes.
	if len(wanted.ref) != len(wanted.alt) {
		place := r.place(start, "")
		isThere := place == c.left.Start-1 || place == min(c.left.Start, c.left.End)
		return isPair && isThere && (indelCode.MatchString(ref) || indelCode.MatchString(alt))
	}

	// In VCF, N is a base that the caller could not read.
	if len(wanted.ref) != 1 || r.table.isVCF() || r.place(start, "") != wanted.start {
		return false
	}

	// An N is any base. A table of substitutions may omit ref.
	is := func(allele, base string) bool {
		return strings.EqualFold(allele, base) || strings.EqualFold(allele, "N")
	}
	are := func(first, second string) bool { return is(ref, first) && is(alt, second) }
	if !isPair {
		return is(alt, wanted.alt) && (is(ref, wanted.ref) || r.table.cells["ref"].at == 0)
	}
	if are(wanted.ref, wanted.alt) || are(wanted.alt, wanted.ref) {
		return true
	}

	// An array reports some pairs on the other strand. The genome has neither allele then, so they are no other SNV's.
	first, second := otherStrand.Replace(wanted.ref), otherStrand.Replace(wanted.alt)
	return strings.EqualFold(ref+"/"+alt, first+"/"+second) || strings.EqualFold(ref+"/"+alt, second+"/"+first)
}

var otherStrand = strings.NewReplacer("A", "T", "C", "G", "G", "C", "T", "A")

// splitAlts returns the alleles of a cell such as A,C or A/C.
func (t *table) splitAlts(cell string) []string {
	// In VCF, a slash is part of a symbol such as <DUP/INS>. And N/A is a missing value.
	if !t.Columns().VCF && !strings.EqualFold(cell, "N/A") {
		cell = strings.ReplaceAll(cell, "/", ",")
	}
	return strings.Split(cell, ",")
}

// makes reports whether two alleles of the row make a change. start is the row's position.
func (r *Row) makes(c *change, start int, ref, alt string) bool {
	// Tables of substitutions may omit the reference allele.
	if r.table.cells["ref"].at == 0 {
		wanted := c.given[0]
		return wanted.start == r.place(start, alt) && len(wanted.ref) == len(alt) && strings.EqualFold(wanted.alt, alt)
	}
	return c.is(r.place(start, ref), ref, alt)
}

// mayHave reports whether the genome may have ref at a place. It is known to have alt there.
func (c *change) mayHave(place int, ref, alt string) bool {
	if c.genome == nil {
		return len(ref) != len(alt)
	}

	for i, base := range []byte(strings.ToUpper(strings.Trim(ref, "-"))) {
		if c.genome.Base(place+i) != base {
			return false
		}
	}
	return true
}

// place returns the 1-based position at which the row's alleles begin. start is that in the row.
func (r *Row) place(start int, ref string) int {
	t := r.table
	if t.Columns().FromZero {
		return start + 1
	}
	if ref != "-" {
		return start
	}

	// ANNOVAR and MAF place an insertion at the base before it. VEP names the base after it, and an end before that.
	isBaseBefore := t.impliesAlleles
	if t.endAt != 0 && (t.endAt == t.Columns().End || r.endsBesideStart(t.endAt)) {
		isBaseBefore = r.number(t.endAt) >= start
	}
	if isBaseBefore {
		return start + 1
	}
	return start
}

// endsBesideStart reports whether a column has the end that VEP, ANNOVAR or MAF gives an insertion.
func (r *Row) endsBesideStart(column int) bool {
	start, end := r.number(r.table.Columns().Start), r.number(column)
	return end >= start-1 && end <= start+1
}
