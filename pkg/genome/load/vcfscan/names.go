package vcfscan

import (
	"bytes"

	"mirrornet/pkg/genome/reader/assembly"
	"mirrornet/pkg/genome/reader/vcf"
	"mirrornet/pkg/genome/reader/vcfstore"
)

// NamesPerRecord returns how many names [Scan] would index for the average record of some lines. That is about 2 for
// ClinVar, whose records have an ID of their own and an rsID. It is 1 if the lines have no readable record.
func NamesPerRecord(lines []byte) float64 {
	var record vcf.Record
	var anywhere assembly.Sequence
	var records, names float64

	for line := range bytes.Lines(lines) {
		// The header has no names, and the load itself reports an odd record.
		if err := record.Parse(trimLine(line)); err != nil {
			continue
		}
		variants, err := vcfstore.Append(nil, &record, &anywhere)
		if err != nil {
			continue
		}
		vcfstore.NameByRS(variants)

		// A name has one row, even if the record's short and structural variant share it.
		distinct := map[string]bool{}
		for _, v := range variants {
			for _, name := range v.Names {
				distinct[name] = true
			}
		}

		// A reference block counts as one name, because a gVCF file may begin with nothing else.
		records++
		names += float64(max(len(distinct), 1))
	}

	if records == 0 {
		return 1
	}
	return names / records
}
