package scores

import (
	"cmp"
	"context"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// This file keeps a table whose two alleles have no fixed order, such as a GWAS table, from giving a misleading value.

// refuseUnnamedAlleles returns an error if two columns look like alleles. Matched by position, the table would give a
// variant the value of another allele. Nothing tells which column is the reference, so the operator must say it.
func (t *table) refuseUnnamedAlleles() error {
	var rows [][]string
	width := 0
	_ = t.firstRows(context.Background(), t.spellings, func(_ spelling, r *Row) { // see learnAlleles for the error
		rows, width = append(rows, r.cells), max(width, len(r.cells))
	})

	var ofBases []int
	for column := 1; column <= width; column++ {
		if column == t.Columns().Sequence || !holdsBases(rows, column) {
			continue
		}

		i := slices.IndexFunc(ofBases, func(earlier int) bool { return lookLikeAlleles(rows, earlier, column) })
		if i >= 0 {
			return fmt.Errorf("the columns %s and %s of %s look like alleles. If they are, name them with ref and alt, "+
				"and write match: either_order if either may be the reference. Otherwise write match: position",
				t.titleOf(ofBases[i]), t.titleOf(column), t.name)
		}
		ofBases = append(ofBases, column)
	}
	return nil
}

// holdsBases reports whether a column has bases in most rows.
func holdsBases(rows [][]string, column int) bool {
	withBases := 0
	for _, cells := range rows {
		if isAllele(at(cells, column)) {
			withBases++
		}
	}
	return 2*withBases > len(rows)
}

// lookLikeAlleles tells two alleles from the reference beside other bases. An ancestral base agrees with the reference
// in some row, and a context or a codon is never a single base.
func lookLikeAlleles(rows [][]string, first, second int) (hasSNV bool) {
	for _, cells := range rows {
		one, other := at(cells, first), at(cells, second)
		if !isAllele(one) || !isAllele(other) {
			continue
		}
		if strings.EqualFold(one, other) {
			return false
		}

		hasSNV = hasSNV || (len(one+other) == 2 && !strings.Contains(one+other, "-"))
	}
	return hasSNV
}

// titleOf returns the title of a column, or else its number.
func (t *table) titleOf(column int) string {
	if len(t.names) < 2 {
		return strconv.Itoa(column)
	}
	return cmp.Or(strings.TrimSpace(at(t.names, column)), strconv.Itoa(column))
}

// reportAlleles adds the two alleles of each table that matches in either order to the values, because the sign of an
// effect depends on their order.
func (s *Source) reportAlleles() error {
	// A request chooses its own columns, and alleles have neither a mean nor a least value.
	if s.any || s.rows == meanRow || s.rows == leastRow {
		return nil
	}

	listed := len(s.values)
	for _, t := range s.tables {
		if t.order == refFirst {
			continue
		}

		for _, column := range []int{t.cells["ref"].at, t.cells["alt"].at} {
			isReported := slices.ContainsFunc(t.values, func(p placed) bool { return p.at == column && p.isWholeCell() })
			if isReported {
				continue
			}

			i := s.outputFor(s.name + "_" + notInNames.ReplaceAllString(t.titleOf(column), "_"))
			if i < listed {
				return lineError(s.line, "%s has a value %s, which is the field of an allele: give it another name", s.name,
					s.Outputs[i].Name)
			}
			t.values[i].at = column
		}
	}
	return nil
}

var notInNames = regexp.MustCompile(`\W`)

// outputFor returns the index of the output with a name. A new one is empty in all tables, so that the files of a
// source give the same fields even if their titles differ.
func (s *Source) outputFor(name string) int {
	if i := slices.IndexFunc(s.Outputs, func(o Output) bool { return o.Name == name }); i >= 0 {
		return i
	}

	o := Output{Name: name, Type: Text}
	s.Outputs = append(s.Outputs, o)
	s.values = append(slices.Clip(s.values), value{Output: o}) // the defaults may share this list
	for _, t := range s.tables {
		t.values = append(t.values, placed{})
	}
	return len(s.Outputs) - 1
}
