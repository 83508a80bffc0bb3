package spelling

import (
	"regexp"
	"slices"
	"strings"

	"mirrornet/pkg/util/textfile"
)

// separators lists the characters that separate columns, in the order in which they are tried.
const separators = "\t;, "

// cells splits a row at a separator outside quotes, and removes the quotes. With a space as the separator, any run of
// spaces and tabs separates two cells. It returns nil if the row has no such separator.
func cells(text string, separator byte) (row []string) {
	if strings.IndexByte(text, separator) < 0 {
		return nil
	}

	from, quoted := 0, false
	for i := 0; i <= len(text); i++ {
		if i < len(text) {
			quoted = quoted != (text[i] == '"')
			separates := text[i] == separator || (separator == ' ' && text[i] == '\t')
			if quoted || !separates {
				continue
			}
		}

		if i > from || separator != ' ' {
			row = append(row, strings.Trim(text[from:i], ` "'`))
		}
		from = i + 1
	}
	return row
}

// wellFormedRow reads a row whose columns are those of VCF, of VEP's default format or of ANNOVAR.
func wellFormedRow(line, text string) (Entry, bool) {
	return readRow(line, text, func(row []string) Format {
		switch {
		case !isPosition(row[1]):
			return Unknown
		case len(row) > 4 && IsBases(row[3]):
			return VCF
		case isPosition(row[2]) && allelesOrType.MatchString(row[3]):
			return Default
		}
		return Unknown
	})
}

var allelesOrType = regexp.MustCompile(`(?i)[a-z]{2,}|[ACGTN-]+[/>][ACGTN-]+`)

// faultyRow reads a row that is meant to be VCF or VEP's default format, but has a wrong value or too few columns.
func faultyRow(line, text string) (Entry, bool) {
	return readRow(line, text, func(row []string) Format {
		switch {
		case strings.Contains(row[3], "/") && (isPosition(row[1]) || isPosition(row[2])):
			return Default
		case isPosition(row[1]), len(row) > 4 && IsBases(row[3]):
			return VCF
		}
		return Unknown
	})
}

// readRow tries each separator until formatOf accepts the row. formatOf gets at least four cells.
func readRow(line, text string, formatOf func(row []string) Format) (Entry, bool) {
	for _, separator := range []byte(separators) {
		row := cells(text, separator)
		if separator != '\t' && separator != ' ' {
			row = withoutTrailingBlanks(row)
		}
		if len(row) < 4 {
			continue
		}

		isChromosome := row[0] != "" && !strings.ContainsAny(row[0], " \t") && !isDBSNP(row[0])
		splitAlleles := separator == ',' && len(row) > 5 && row[5] != "." && IsBases(row[5])
		if !isChromosome || (splitAlleles && !HasEnd(row)) {
			continue
		}

		row[0] = withoutDecimals(row[0])
		e := Entry{Text: singleSpaced(unquote(line)), Fields: row}
		if len(row) == 4 && IsBases(row[2]) && row[2] != "." { // chromosome, position, REF and ALT
			e.Fields = slices.Insert(row, 2, e.Text)
		}
		if HasEnd(row) {
			return rangeRow(e.Text, row), true
		}

		e.Format = formatOf(e.Fields)
		if e.Format != Unknown {
			return e, true
		}

		if separator == '\t' && slices.Contains(row[:4], "") {
			break // other separators would close the gap and shift the columns
		}
	}
	return Entry{}, false
}

// withoutDecimals turns the chromosome 7.0 of a table into 7.
func withoutDecimals(chromosome string) string {
	whole, ok := strings.CutSuffix(chromosome, ".0")
	if ok && isPosition(whole) {
		return whole
	}
	return chromosome
}

func isDBSNP(cell string) bool { return strings.HasPrefix(cell, "rs") && dbSNP.MatchString(cell) }

func withoutTrailingBlanks(row []string) []string {
	for len(row) > 0 && row[len(row)-1] == "" {
		row = row[:len(row)-1]
	}
	return row
}

// IsBases reports whether a cell holds bases in either case, or a dash or dot in their place.
func IsBases(cell string) bool { return cell != "" && strings.Trim(cell, "ACGTNacgtn-.") == "" }

// heading matches the titles that people give to a first column of chromosomes or of variants.
var heading = regexp.MustCompile(`(?i)^(?:chr|chrom|chromosome|contig|seqnames?|seq_region_name|` +
	`(?:rs|snp|dbsnp|marker|variant|variation|gnomad)?[_.]?(?:id|name)?s?|input|spdi|hgvs[_.]?(?:[cgp]|notations?)?)$`)

// isHeader reports whether a text is the row of column titles above a list of variants.
func isHeader(text string) bool {
	first := firstWord(text)
	if strings.EqualFold(first, "Hugo_Symbol") { // of a MAF file
		return true
	}
	if len(first) < 2 || !heading.MatchString(first) {
		return false
	}

	// A row with a number holds data.
	return !slices.ContainsFunc(strings.FieldsFunc(text, isSeparator), isPosition)
}

func isSeparator(r rune) bool { return strings.ContainsRune(separators, r) }

// isRemark reports whether a text is a comment, a row of empty cells, a Markdown fence, or Excel's note of
// its separator.
func isRemark(text string) bool {
	content := strings.TrimLeft(text, separators+`"`)
	namesSeparator := len(text) <= len("sep=;") && strings.HasPrefix(text, "sep=")
	isFence := strings.HasPrefix(text, "```") && strings.Count(text, "`") == 3 && !strings.ContainsAny(text, "0123456789")

	return content == "" || textfile.IsComment(content) || namesSeparator || isFence
}
