// Package genecopies tells the primary copy of a gene from those on haplotypes, patches and the like. It reads only
// names, because annotation files have no other mark.
package genecopies

import (
	"regexp"
	"strings"
)

// Rank orders sequences by their claim to the name of a gene that has a copy on each. The lowest wins.
type Rank int

const (
	Primary Rank = iota
	Y            // X has the pseudoautosomal genes too
	Unplaced
	Alternative // a haplotype or a patch, which is no part of the reference
)

// haplotype matches the names that UCSC and the Genome Reference Consortium give haplotypes and patches, but for those
// that their suffix marks. A name such as chr1_hap1 is a chromosome of a diploid assembly.
var haplotype = regexp.MustCompile(`^(chr\d+_(apd|cox|dbb|mann|mcf|qbl|ssto|ctg\d)_hap\d$|` +
	`(CHR_)?(HS|MM)CHR[\dXY]\w*$|CHR_[HM]G\d)`)

// RankOf returns the rank of the sequence with a name.
func RankOf(sequence string) Rank {
	switch {
	case sequence == "Y" || sequence == "chrY":
		return Y
	case !strings.Contains(sequence, "_"):
		return Primary
	case strings.HasPrefix(sequence, "chrUn"), strings.HasSuffix(sequence, "_random"),
		strings.Contains(sequence, "_RANDOM"), strings.Contains(sequence, "_UNLOCALIZED"):
		return Unplaced
	case strings.HasSuffix(sequence, "_alt"), strings.HasSuffix(sequence, "_fix"), strings.HasSuffix(sequence, "_PATCH"),
		haplotype.MatchString(sequence):
		return Alternative
	}
	return Primary
}

// Original returns an ID without the number of a copy, as in NM_002116_2 or NCBI's HLA-A-2. It returns "" for an ID
// that ends otherwise.
func Original(id string) string {
	rest := strings.TrimRight(id, "0123456789")
	hasSeparator := strings.HasSuffix(rest, "_") || strings.HasSuffix(rest, "-")
	if rest == id || !hasSeparator {
		return ""
	}
	return rest[:len(rest)-1]
}
