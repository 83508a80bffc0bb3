package scores

import (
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

// fits reports whether the row has the change, and records the index of its allele. For each of its alternative
// alleles, the first of these rules decides:
//
//  1. The allele makes the change as it is written: the row fits.
//  2. With ref and alt swapped, it does not make the change either: the row does not fit.
//  3. The table's alleles have no order: the row fits.
//  4. The genome has ref: the row does not fit. Beside the deletion GA>G, the insertion G>GA is another variant.
//  5. The row fits, but is marked as swapped. [Source.FindAll] keeps it only if the settings say so.
func (r *Row) fits(c *change) (bool, error) {
	t := r.table
	ref, alts := at(r.cells, t.cells["ref"].at), t.splitAlts(at(r.cells, t.cells["alt"].at))
	r.alts = len(alts)

	start, err := strconv.Atoi(at(r.cells, t.Columns().Start))
	if err != nil {
		return false, err
	}

	for i, alt := range alts {
		r.alt = i
		if r.makes(c, start, ref, alt) {
			return true, nil
		}
	}

	for i, alt := range alts {
		r.alt = i
		if ref == "" || !r.makes(c, start, alt, ref) {
			continue
		}
		if t.order == unordered {
			return true, nil
		}

		// An N says nothing about the order.
		if !isAnyBase(ref) && !isAnyBase(alt) && !c.mayHave(r.place(start, ref), ref, alt) {
			r.isSwapped = true
			return true, nil
		}
	}
	return false, nil
}

// splitAlts returns the alleles of a cell such as A,C or A/C.
func (t *table) splitAlts(cell string) []string {
	// In VCF, a slash is part of a symbol such as <DUP/INS>. And N/A is a missing value.
	if !t.Columns().VCF && !strings.EqualFold(cell, "N/A") {
		cell = strings.ReplaceAll(cell, "/", ",")
	}
	return strings.Split(cell, ",")
}

func isAnyBase(allele string) bool { return allele == "N" || allele == "n" }

// makes reports whether two alleles of the row make a change. start is the row's position.
func (r *Row) makes(c *change, start int, ref, alt string) bool {
	wanted := c.given[0]
	if len(wanted.ref) == 1 && len(wanted.alt) == 1 {
		if isAnyBase(ref) {
			ref = wanted.ref
		}
		if isAnyBase(alt) {
			alt = wanted.alt
		}
	}

	// Tables of substitutions may omit the reference allele.
	if r.table.cells["ref"].at == 0 {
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
	if t.endAt != 0 {
		isBaseBefore = r.number(t.endAt) >= start
	}
	if isBaseBefore {
		return start + 1
	}
	return start
}
