package vcfscan

import (
	"bytes"

	"mirrornet/pkg/genome/reader/assembly"
	"mirrornet/pkg/genome/reader/vcf"
	"mirrornet/pkg/genome/reader/vcfstore"
)

// NamesPerRecord returns how many names [Scan] would index for the average record of some lines. That is about 2 for
// ClinVar, whose records have an ID of their own and an rsID. It is 1 if the lines have no readable variant.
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
		if err != nil || len(variants) == 0 {
			continue
		}

		vcfstore.NameByRS(variants)
		records++
		for _, v := range variants {
			names += float64(len(v.Names))
		}
	}

	if records == 0 {
		return 1
	}
	return names / records
}
