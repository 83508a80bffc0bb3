package gff

import (
	"bytes"
	"errors"
	"fmt"
	"math"
	"regexp"
	"strconv"
	"unicode/utf8"
)

const (
	columnSequence = iota
	columnSource
	columnType
	columnStart
	columnEnd
	columnScore
	columnStrand
	columnPhase
	columnAttributes
	columnCount
)

const noPhase = -1

// row is the current line. Its byte slices are valid until the next line is read.
type row struct {
	Segment // the strand is 0 if unknown
	attributes
	columns [columnCount][]byte
	typ     *rowType
	phase   int8
}

func (r *reader) readRow(line []byte) error {
	row := &r.row

	count := row.split(line)

	// Only GFF 1 and 2 may leave out the last column.
	mayLackAttributes := r.result.Format == "" && !r.unterminated
	if count < columnAttributes || (count == columnAttributes && !mayLackAttributes) {
		return columnError(line, count)
	}

	isColumnHeading := bytes.EqualFold(row.columns[columnStart], []byte("start"))
	if isColumnHeading {
		return nil
	}

	row.typ = r.typeOf(row.columns[columnType])
	r.check.count(row.typ.kind)

	// In a slice of a genome, rows may begin before the first base. No transcript depends on these.
	start := row.columns[columnStart]
	beginsEarly := string(start) == "0" || (bytes.HasPrefix(start, []byte("-")) && number(start[1:]) > 0)

	if beginsEarly && row.typ.kind == kindGene {
		row.columns[columnStart] = []byte("1")
		r.inferred.add("starts for genes that begin before their sequence", r.line)
	} else if beginsEarly && row.typ.kind > kindGene {
		r.skipped.add(row.typ.skipped, r.line)
		return nil
	}

	if err := row.parseColumns(); err != nil {
		return err
	}

	r.enterScope(row.columns[columnSequence])

	if row.typ.kind == kindUnrelated {
		if row.typ.name == "protein" || row.typ.name == "polypeptide" {
			r.collectProteinRow()
		}

		kept := row.typ.name == "cdna_match" && r.collectMatch()
		if !kept {
			r.skipped.add(row.typ.skipped, r.line)
		}

		return nil
	}

	if err := row.attributes.parse(row.columns[columnAttributes]); err != nil {
		return err
	}

	r.detectFormat()

	return r.collect()
}

func (r *reader) detectFormat() {
	if r.result.Format != "" {
		return
	}

	switch {
	case r.row.has(keyID), r.row.has(keyParent):
		r.result.Format = "GFF3"
	case r.row.has(keyTranscriptID):
		r.result.Format = "GTF"
	}
}

// split fills the columns and returns their number.
func (row *row) split(line []byte) int {
	rest := line

	for i := range columnAttributes {
		end := bytes.IndexByte(rest, '\t')
		if end < 0 {
			return row.splitAtBlanks(line)
		}

		row.columns[i] = cell(rest[:end])
		rest = rest[end+1:]
	}

	row.columns[columnAttributes] = cell(rest)

	return columnCount
}

// sourceWithBlank matches RefSeq's sources of two words.
var sourceWithBlank = regexp.MustCompile(`^(Protein Homology|Curated Genomic)\S*`)

// splitAtBlanks splits a line whose tabs an editor has turned into spaces.
func (row *row) splitAtBlanks(line []byte) int {
	clear(row.columns[:])

	for i := range columnCount {
		line = bytes.TrimSpace(line)
		if len(line) == 0 {
			return i
		}

		end := bytes.IndexAny(line, " \t")
		if end < 0 || i == columnAttributes {
			end = len(line)
		}

		if i == columnSource {
			end = max(end, len(sourceWithBlank.Find(line)))
		}

		row.columns[i] = cell(line[:end])
		line = line[end:]
	}

	return columnCount
}

// cell removes the padding and the quotes that a spreadsheet puts around a column.
func cell(text []byte) []byte {
	if len(text) > 0 && isPlain(text[0]) && isPlain(text[len(text)-1]) {
		return text
	}

	text = bytes.TrimSpace(text)

	quoted := len(text) >= 2 && text[0] == '"' && text[len(text)-1] == '"'
	if !quoted {
		return text
	}

	return bytes.ReplaceAll(text[1:len(text)-1], []byte(`""`), []byte(`"`))
}

// isPlain reports whether c is surely neither white space nor a quote.
func isPlain(c byte) bool { return c > '"' && c < utf8.RuneSelf }

func (row *row) parseColumns() error {
	if len(row.columns[columnSequence]) == 0 || len(row.columns[columnType]) == 0 {
		return errors.New("column 1 or 3 is empty: write the sequence's name in column 1 and the type in column 3")
	}

	row.Start = position(row.columns[columnStart])
	row.End = position(row.columns[columnEnd])

	if row.Start == 0 || row.End == 0 {
		return fmt.Errorf("start and end are %.30q and %.30q: GFF3 and GTF have whole numbers from 1 to %d "+
			"in columns 4 and 5", row.columns[columnStart], row.columns[columnEnd], uint32(math.MaxUint32))
	}

	switch string(row.columns[columnStrand]) {
	case "+", "1", "+1":
		row.Strand = 1
	case "-", "-1":
		row.Strand = -1
	case ".", "?":
		row.Strand = 0
	default:
		return fmt.Errorf("the strand is %.30q: write +, - or . in column 7", row.columns[columnStrand])
	}

	switch string(row.columns[columnPhase]) {
	case "0", "1", "2":
		row.phase = int8(row.columns[columnPhase][0] - '0')
	case ".", "", "-1":
		row.phase = noPhase
	default:
		return fmt.Errorf("the phase is %.30q: write 0, 1, 2 or . in column 8", row.columns[columnPhase])
	}

	return nil
}

// position is like number, but also reads 1e+05, as R writes round numbers. A spreadsheet's 1.23E+08 has lost digits.
func position(text []byte) uint32 {
	value := number(text)
	if value > 0 || !bytes.Contains(text, []byte("e+")) {
		return value
	}

	float, err := strconv.ParseFloat(string(text), 64)
	if err != nil || float < 1 || float > math.MaxUint32 || float != math.Trunc(float) {
		return 0
	}

	return uint32(float)
}

// number returns the value of decimal digits, or 0 for any other text.
func number[T string | []byte](text T) uint32 {
	var value uint64

	for i := range len(text) {
		digit := text[i] - '0'
		value = value*10 + uint64(digit)

		if digit > 9 || value > math.MaxUint32 {
			return 0
		}
	}

	return uint32(value)
}

func columnError(line []byte, count int) error {
	switch {
	case bytes.HasPrefix(line, []byte("LOCUS ")), bytes.HasPrefix(line, []byte("ID   ")):
		return errors.New("this is a GenBank or EMBL flat file: give the annotation as GFF3 or GTF")
	case bytes.HasPrefix(line, []byte("<")):
		return errors.New("this is HTML or XML, perhaps from a failed download: give a GFF3 or GTF file")
	default:
		return fmt.Errorf("%.60q has %d of the 9 columns of GFF3 and GTF: "+
			"write whole rows with tabs between the columns, and # before a comment", line, count)
	}
}
