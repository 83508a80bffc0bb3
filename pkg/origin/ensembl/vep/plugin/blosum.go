// Package plugin computes the values of VEP's plugins that need no outside file.
package plugin

import "strings"

// residues is the order of the rows and columns of blosum62.
const residues = "ARNDCQEGHILKMFPSTWYV"

// blosum62 is the lower half of the symmetric substitution matrix of Henikoff and Henikoff, PNAS 89:10915 (1992).
var blosum62 = [][]int{
	{4},
	{-1, 5},
	{-2, 0, 6},
	{-2, -2, 1, 6},
	{0, -3, -3, -3, 9},
	{-1, 1, 0, 0, -3, 5},
	{-1, 0, 0, 2, -4, 2, 5},
	{0, -2, 0, -1, -3, -2, -2, 6},
	{-2, 0, 1, -1, -3, 0, 0, -2, 8},
	{-1, -3, -3, -3, -1, -3, -3, -4, -3, 4},
	{-1, -2, -3, -4, -1, -2, -3, -4, -3, 2, 4},
	{-1, 2, 0, -1, -3, 1, 1, -2, -1, -3, -2, 5},
	{-1, -1, -2, -3, -1, 0, -2, -3, -2, 1, 2, -1, 5},
	{-2, -3, -3, -3, -2, -3, -3, -3, -1, 0, 0, -3, 0, 6},
	{-1, -2, -2, -1, -3, -1, -1, -2, -2, -3, -3, -1, -2, -4, 7},
	{1, -1, 1, 0, -1, 0, 0, 0, -1, -2, -2, 0, -1, -2, -1, 4},
	{0, -1, 0, -1, -1, -1, -1, -2, -2, -1, -1, -1, -1, -2, -1, 1, 5},
	{-3, -3, -4, -4, -2, -2, -3, -2, -2, -3, -2, -3, -1, 1, -4, -3, -2, 11},
	{-2, -2, -2, -3, -2, -1, -2, -3, 2, -1, -1, -2, -1, 3, -3, -2, -2, 2, 7},
	{0, -3, -3, -3, -1, -2, -2, -3, -3, 3, 1, -2, 1, -1, -2, -2, 0, -3, -1, 4},
}

// Blosum62 returns the score of a substitution such as K/R. ok is false for any other change.
func Blosum62(change string) (score int, ok bool) {
	if len(change) != 3 || change[1] != '/' {
		return 0, false
	}

	before, after := strings.IndexByte(residues, change[0]), strings.IndexByte(residues, change[2])
	if before < 0 || after < 0 {
		return 0, false
	}
	return blosum62[max(before, after)][min(before, after)], true
}
