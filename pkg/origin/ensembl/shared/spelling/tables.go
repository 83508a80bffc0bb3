package spelling

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
)

// This file reads rows of chromosome, start, end, REF and ALT, as ANNOVAR and MAF files have them.

// MayBeEnd reports whether the third cell of a row can be the end of a reference allele, and not only a numeric ID. It
// allows for an end that is somewhat wrong.
func MayBeEnd(start, third, ref string) bool {
	startsWithDigit := third != "" && third[0]-'0' <= 9 // few IDs do, and this much is inlined
	return startsWithDigit && fitsAsEnd(start, third, ref)
}

func fitsAsEnd(start, third, ref string) bool {
	const leeway = 100

	first, validFirst := Position(start)
	last, validLast := Position(third)
	isNear := last >= first && last-first < len(ref)+leeway
	return validFirst && validLast && (isNear || ref == "-" || ref == "0")
}

// HasEnd reports whether a row has the columns of ANNOVAR, and not those of VCF.
func HasEnd(row []string) bool {
	if len(row) < 5 || !MayBeEnd(row[1], row[2], row[3]) {
		return false
	}

	isAllele := func(cell string) bool { return cell == "0" || IsBases(strings.ReplaceAll(cell, ",", "")) }
	isNumber := func(cell string) bool {
		_, err := strconv.ParseFloat(cell, 64)
		return err == nil
	}

	hasDash := row[3] == "-" || row[4] == "-"
	hasQualAndFilter := len(row) >= 8 && (row[5] == "." || isNumber(row[5])) && !isNumber(row[6])
	return isAllele(row[3]) && isAllele(row[4]) && row[4] != "." && (hasDash || !hasQualAndFilter)
}

// MayCountFromZero reports whether a row that reads as VCF also fits a table whose Start counts from 0, as in BED.
// Otherwise its alleles are at the same place in both readings.
func MayCountFromZero(row []string) bool {
	if len(row) < 5 || !MayBeEnd(row[1], row[2], row[3]) {
		return false
	}

	start, _ := Position(row[1])
	end, _ := Position(row[2])
	return end == start+len(row[3])
}

// rangeRow reads a row for which [HasEnd] holds. A further allele is MAF's Tumor_Seq_Allele2.
func rangeRow(text string, row []string) Entry {
	refused := func(format string, args ...any) Entry {
		return Entry{Format: Faulty, Text: text, Fault: "the columns seem to be Chr, Start, End, Ref and Alt, as in " +
			"ANNOVAR and MAF files, but " + fmt.Sprintf(format, args...)}
	}

	start, _ := Position(row[1])
	end, _ := Position(row[2])
	ref, alt := row[3], row[4]

	second := ""
	if len(row) > 5 && row[5] != "." && IsBases(row[5]) {
		second = row[5]
	}
	if second != "" && strings.EqualFold(alt, ref) {
		alt = second
	}

	switch {
	case ref == "0" || alt == "0":
		return refused("an allele is 0. Write its bases, or - for none")
	case strings.EqualFold(alt, ref):
		return refused("Alt equals Ref. Write the other allele as Alt")
	case ref == "-" && second != "" && second != "-" && !strings.EqualFold(second, alt):
		return refused("the fourth may be a strand. Remove that column, or else the one after Alt")
	case ref != "-" && end != start+len(ref)-1:
		return refused("Ref ends at %d, not at %d. Write its first and last position, counted from 1. If the third column "+
			"is the ID of VCF, write . there", start+len(ref)-1, end)
	case ref != "-":
	case end == start || end == start+1: // ANNOVAR names the base before an insertion, and MAF the bases on both sides
		start, end = start+1, start
	case end != start-1:
		return refused("an insertion spans %d to %d. Write the position before it as both Start and End", start, end)
	}

	alleles := ref + "/" + strings.ReplaceAll(alt, ",", "/")
	return Entry{Format: Default, Text: text, Fields: []string{row[0], strconv.Itoa(start), strconv.Itoa(end), alleles}}
}

// The first columns of a whole MAF file.
const (
	mafChromosome = 4
	mafStart      = 5
	mafEnd        = 6
	mafType       = 9
	mafRef        = 10 // Tumor_Seq_Allele1 and 2 follow
	mafColumns    = 13
)

var mafTypes = []string{"SNP", "DNP", "TNP", "ONP", "INS", "DEL"}

// mafRow reads a row of a whole MAF file. Its alleles are those of the forward strand.
func mafRow(line, _ string) (Entry, bool) {
	for _, separator := range []byte("\t;,") {
		if strings.Count(line, string(separator)) < mafColumns-1 {
			continue
		}

		row := cells(line, separator) // not of the plain text, which lacks an empty first cell
		isMAF := len(row) >= mafColumns && slices.Contains(mafTypes, row[mafType])
		if !isMAF || !isPosition(row[mafStart]) || !isPosition(row[mafEnd]) {
			continue
		}

		ref, alt := row[mafRef], row[mafRef+2]
		if alt == "" || strings.EqualFold(alt, ref) {
			alt = row[mafRef+1]
		}
		return rangeRow(singleSpaced(unquote(line)), []string{row[mafChromosome], row[mafStart], row[mafEnd], ref, alt}), true
	}
	return Entry{}, false
}
