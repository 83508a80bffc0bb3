package vcfscan

import (
	"bytes"
	"errors"
	"io"
	"regexp"
	"strings"
)

var errSamples = errors.New("it has samples, which the copy leaves out")

// firstSample is the number of columns before the first sample's: those from CHROM to FORMAT.
const firstSample = 9

// sampleLine matches the header lines that name samples. They all remain after bcftools view -G. Other command lines do
// not count, because the large public files have some too, and a copy of those would fill the disk.
var sampleLine = regexp.MustCompile(`(?i)^##(?:` + strings.Join([]string{
	// The lines of the standard, and Mutect's ##tumor_sample.
	`(?:\w+_)?(?:samples?|pedigree|individual)=`,
	// A command has selected or joined samples.
	`bcftools_viewCommand=.* (?-i:-[A-Za-z]*s|--samples[ =])`, `bcftools_mergeCommand=`, `.* --sample-name[ =]`,
	// A caller has read the files of single samples, which are named after them.
	`.*\w\.(?:bam|cram|fastq|fq|g\.?vcf)\b`,
}, "|") + `)`)

// trimLine removes white space, and the byte-order mark of a first line.
func trimLine(line []byte) []byte { return bytes.TrimSpace(bytes.TrimPrefix(line, []byte("\uFEFF"))) }

// hasSamples reports whether a line holds the name or the genotype of a sample.
func hasSamples(line []byte) bool {
	line = trimLine(line)

	switch {
	case bytes.HasPrefix(line, []byte("##")):
		return sampleLine.Match(line)
	case len(line) > len("#CHROM") && bytes.EqualFold(line[:len("#CHROM")], []byte("#CHROM")):
		return len(bytes.Fields(line)) > firstSample
	}
	return bytes.Count(line, []byte("\t")) >= firstSample
}

// HasSamples reports whether the header or the first record of a VCF file has samples. It reads no further, because
// dbSNP's file would take many minutes.
func HasSamples(path string) (found bool, err error) {
	err = textLines(path, func(line []byte, _ int64) error {
		found = hasSamples(line)

		text := trimLine(line)
		isRecord := len(text) > 0 && text[0] != '#'
		if found || isRecord {
			return io.EOF
		}
		return nil
	})

	if err == io.EOF {
		return found, nil
	}
	return false, err
}

// withoutSamples returns the columns from CHROM to INFO.
func withoutSamples(line []byte) []byte {
	end := 0
	for range 8 {
		i := bytes.IndexByte(line[end:], '\t')
		if i < 0 {
			return line
		}
		end += i + 1
	}
	return line[:end-1]
}
