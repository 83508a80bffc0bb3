package vcfscan

import (
	"bytes"
	"fmt"
	"io"
	"regexp"
	"strings"
)

// samplesError tells why a file must not be published as it is.
type samplesError struct{ sign string }

func (e samplesError) Error() string {
	if e.sign == sampleColumns {
		return e.sign + ", which the copy leaves out"
	}
	return e.sign + ". The copy has no header. To have a file without samples read in place, remove that line"
}

const sampleColumns = "it has samples"

// firstSample is the number of columns before the first sample's: those from CHROM to FORMAT.
const firstSample = 9

// sampleLine matches the header lines that name samples. They all remain after bcftools view -G. Other command lines do
// not count, because the large public files have some too, and a copy of those would fill the disk.
var sampleLine = regexp.MustCompile(`(?i)^##(?:` + strings.Join([]string{
	// The lines of the standard, and Mutect's ##tumor_sample.
	`(?:\w+_)?(?:samples?|pedigree|individual)=`,
	// A command has selected samples. A merge is no sign, because its files may as well be chromosomes or databases.
	`bcftools_viewCommand=.* (?-i:-[A-Za-z]*s|--samples[ =])`, `.* --sample-name[ =]`,
	// A caller has read the files of single samples, which are named after them.
	`.*?\w\.(?:bam|cram|fastq|fq|g\.?vcf)\b`,
}, "|") + `)`)

// harmless matches what names no sample: the description of a field, and a file that is named after a chromosome.
var harmless = regexp.MustCompile(`(?i)^##(?:INFO|FILTER|FORMAT|ALT)=.*|[ =]chr(?:\d+|[XYM]|MT)\.g\.?vcf`)

// trimLine removes white space, and the byte-order mark of a first line.
func trimLine(line []byte) []byte { return bytes.TrimSpace(bytes.TrimPrefix(line, []byte("\uFEFF"))) }

// signOfSamples returns a clause that tells how a line reveals samples, or "".
func signOfSamples(line []byte) string {
	line = trimLine(line)

	var hasColumns bool
	switch {
	case bytes.HasPrefix(line, []byte("##")):
		return signInHeader(line)
	case len(line) > len("#CHROM") && bytes.EqualFold(line[:len("#CHROM")], []byte("#CHROM")):
		hasColumns = len(bytes.Fields(line)) > firstSample
	default:
		hasColumns = bytes.Count(line, []byte("\t")) >= firstSample
	}

	if hasColumns {
		return sampleColumns
	}
	return ""
}

// signInHeader quotes a line that may name a sample. Of a long command, it quotes the start and the telling part.
func signInHeader(line []byte) string {
	masked := harmless.ReplaceAllFunc(line, func(m []byte) []byte { return bytes.Repeat([]byte(" "), len(m)) })
	match := sampleLine.FindIndex(masked)
	if match == nil {
		return ""
	}

	const around = 40
	end := min(match[1]+around, len(line))
	quoted := string(line[:end])
	if end > 3*around {
		quoted = quoted[:around] + "…" + quoted[end-2*around:]
	}
	if end < len(line) {
		quoted += "…"
	}
	return fmt.Sprintf("its header may name a sample in the line %q", quoted)
}

// SignOfSamples returns a clause that tells how the header or the first record of a VCF file reveals samples, or "". It
// reads no further, because dbSNP's file would take many minutes.
func SignOfSamples(path string) (sign string, err error) {
	err = textLines(path, func(line []byte, _ int64) error {
		sign = signOfSamples(line)

		text := trimLine(line)
		isRecord := len(text) > 0 && text[0] != '#'
		if sign != "" || isRecord {
			return io.EOF
		}
		return nil
	})

	if err == io.EOF {
		return sign, nil
	}
	return "", err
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
