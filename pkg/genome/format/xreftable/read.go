// Package xreftable reads Ensembl's tables of cross-references: xref.tsv of a gene set, and entrez.tsv, refseq.tsv and
// uniprot.tsv of a release. Those of a release have no labels or descriptions. It also reads MANE's summary table.
package xreftable

import (
	"bufio"
	"cmp"
	"encoding/csv"
	"errors"
	"fmt"
	"io"
	"math"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"

	"mirrornet/pkg/util/textfile"
	"mirrornet/pkg/util/words"
)

// Row is one cross-reference. At least one of Gene, Transcript and Protein is set.
type Row struct {
	Gene, Transcript, Protein     string
	Database, Accession           string
	Label, Description, InfoType  string
	EnsemblIdentity, XrefIdentity int8     // percentages, or 0
	Evidence                      []string // the codes of a GO term, such as IEA

	// These are set in a row of MANE's table, whose Accession is the RefSeq transcript that equals Transcript.
	MANE             string // MANE_Select or MANE_Plus_Clinical
	ProteinAccession string
}

const maxLine = 1 << 20

var (
	errHeader = errors.New("expected a header with the columns gene_stable_id, xref_id (or xref) and db_name, as in " +
		"Ensembl's xref.tsv, entrez.tsv, refseq.tsv and uniprot.tsv, or that of MANE's summary.txt")
	errENA = errors.New("this is Ensembl's ena.tsv, which lists the sequence that each gene lies on and has no " +
		"column db_name: leave it out")
	errNoLineEnds = errors.New("the rows have no line ends between them")
	errNoID       = errors.New("the row has no accession (xref_id or xref)")
)

// synonyms maps the columns of a release's tables to those of xref.tsv.
var synonyms = map[string]string{"xref": "xref_id", "source_identity": "ensembl_identity"}

// Skipped counts what Read left out.
type Skipped struct {
	Empty    int   // rows without an accession, as an export has for a gene without one
	Odd      int   // rows that cannot be read; Ensembl's files do not escape the tabs and line breaks of a description
	FirstOdd error // with the file and the line

	// Foreign counts the rows that were read, but without their bytes that are not UTF-8.
	Foreign, FirstForeignLine int
}

// Read calls use for each row. The header tells the order of the columns and their separator. A table fails if it has
// rows, but none that can be used.
func Read(text io.Reader, file string, use func(Row) error) (skipped Skipped, err error) {
	lines := bufio.NewReaderSize(textfile.UnixLines(text), maxLine)

	var table layout
	var firstEmpty error
	used := false

	for number := 1; ; number++ {
		at := func(err error) error { return fmt.Errorf("%s:%d: %w", file, number, err) }

		line, whole, err := nextLine(lines)
		switch {
		case errors.Is(err, io.EOF) && table.columns == nil:
			return skipped, fmt.Errorf("%s:1: %w", file, errHeader)
		case errors.Is(err, io.EOF) && !used:
			return skipped, cmp.Or(skipped.FirstOdd, firstEmpty)
		case errors.Is(err, io.EOF):
			return skipped, nil
		case err != nil:
			return skipped, at(err)
		}

		isComment := table.columns != nil && strings.HasPrefix(line, "#")
		if isComment || strings.Trim(line, " \t,;\"") == "" {
			continue
		}

		if table.columns == nil {
			if err := table.readHeader(line, whole); err != nil {
				return skipped, at(err)
			}
			continue
		}

		if !utf8.ValidString(line) {
			line = strings.ToValidUTF8(line, "\uFFFD")
			skipped.Foreign++
			skipped.FirstForeignLine = cmp.Or(skipped.FirstForeignLine, number)
		}

		row, fault := table.readRow(line, whole)
		switch {
		case errors.Is(fault, errNoID):
			skipped.Empty++
			firstEmpty = cmp.Or(firstEmpty, at(fault))
		case fault != nil:
			skipped.Odd++
			skipped.FirstOdd = cmp.Or(skipped.FirstOdd, at(fault))
		default:
			used = true
			if err := use(row); err != nil {
				return skipped, at(err)
			}
		}
	}
}

// nextLine returns a line without its end. Of a line that is too long it returns the start, and skips the rest.
func nextLine(lines *bufio.Reader) (line string, whole bool, err error) {
	start, err := lines.ReadSlice('\n')
	line = strings.TrimSuffix(string(start), "\n")

	whole = !errors.Is(err, bufio.ErrBufferFull)
	for errors.Is(err, bufio.ErrBufferFull) {
		_, err = lines.ReadSlice('\n')
	}

	if errors.Is(err, io.EOF) && len(start) > 0 {
		err = nil
	}
	return line, whole, err
}

// layout is what the header says.
type layout struct {
	separator rune
	columns   map[string]int // from 1
	width     int
	isMANE    bool

	sawRow     bool
	rowNumbers bool // each row begins with a number that the header does not name, as R's write.table has it
}

func (l *layout) readHeader(line string, whole bool) error {
	switch {
	case strings.Contains(line, "\x00"):
		return errors.New(textfile.HasNUL + "; " + textfile.Advice)
	case !whole:
		return errNoLineEnds
	}

	separators := "\t,;"
	if line[0] != '#' { // a comment may name the columns in a sentence
		separators += " "
	}

	for _, separator := range separators {
		l.separator = separator
		names := l.split(strings.TrimLeft(line, "# "))

		columns := map[string]int{}
		for i, name := range names {
			name = strings.Join(strings.Fields(strings.ToLower(name)), "_")
			columns[cmp.Or(synonyms[name], name)] = i + 1

			// Some of Ensembl's files were written as one line.
			if strings.HasPrefix(name, "xref_identityens") {
				return errNoLineEnds
			}
		}

		l.isMANE = columns["refseq_nuc"] != 0 && columns["ensembl_nuc"] != 0 && columns["mane_status"] != 0
		isEnsembls := columns["gene_stable_id"] != 0 && columns["xref_id"] != 0 && columns["db_name"] != 0
		if l.isMANE || isEnsembls {
			l.columns, l.width = columns, len(names)
			return nil
		}
		if columns["gene_stable_id"] != 0 && columns["primary_accession"] != 0 {
			return errENA
		}
	}

	if line[0] == '#' {
		return nil
	}
	return errHeader
}

// split undoes a spreadsheet's quoting. Ensembl's own file has none, so other quotes are text.
func (l *layout) split(line string) []string {
	if strings.Contains(line, `"`) {
		quoted := csv.NewReader(strings.NewReader(line))
		quoted.Comma = l.separator

		fields, err := quoted.Read()
		if err == nil {
			return fields
		}
	}
	return strings.Split(line, string(l.separator))
}

// infoTypes are the values of the column info_type in Ensembl's tables.
var infoTypes = strings.Fields(`NONE PROJECTION MISC DEPENDENT DIRECT SEQUENCE_MATCH INFERRED_PAIR PROBE UNMAPPED
	COORDINATE_OVERLAP CHECKSUM`)

// cells returns the values of a row, in the order of the header.
func (l *layout) cells(line string) ([]string, error) {
	cells := l.split(line)

	if !l.sawRow {
		isNumber := cells[0] != "" && strings.Trim(cells[0], "0123456789") == ""
		hasOneMore := len(cells) == l.width+1 && (cells[l.width] != "" || line[0] == '"')
		l.rowNumbers = isNumber && hasOneMore
		l.sawRow = true
	}
	if l.rowNumbers {
		cells = cells[1:]
	}
	if len(cells) <= l.width {
		return cells, nil
	}

	// Empty cells may follow a row. But a tab in a description pushes one out too, and moves db_name to info_type.
	infoType := strings.ToUpper(l.value(cells, "info_type"))
	isShifted := infoType != "" && !slices.Contains(infoTypes, infoType)

	if isShifted || strings.TrimSpace(strings.Join(cells[l.width:], "")) != "" {
		return nil, fmt.Errorf("the row has %s, but the header has %d", words.Count(len(cells), "field"), l.width)
	}
	return cells, nil
}

// missingValues are what Ensembl, MySQL, R, pandas and spreadsheets write for an empty cell. Their case counts,
// because na and nan are genes of the fly.
var missingValues = []string{"-", `\N`, "NULL", "NA", "<NA>", "NaN", "N/A", "#N/A"}

// cell returns the text in a column, or "" if the row lacks it.
func (l *layout) cell(cells []string, name string) string {
	column := l.columns[name]
	if column == 0 || column > len(cells) {
		return ""
	}
	return strings.TrimSpace(cells[column-1])
}

// value is like cell, but returns "" for a missing value.
func (l *layout) value(cells []string, name string) string {
	text := l.cell(cells, name)
	if slices.Contains(missingValues, text) {
		return ""
	}
	return text
}

func (l *layout) readRow(line string, whole bool) (Row, error) {
	if !whole {
		return Row{}, errNoLineEnds
	}

	cells, err := l.cells(line)
	if err != nil {
		return Row{}, err
	}
	if l.isMANE {
		return l.readPair(cells)
	}
	field := func(name string) string { return l.value(cells, name) }

	row := Row{
		Gene: field("gene_stable_id"), Transcript: field("transcript_stable_id"), Protein: field("protein_stable_id"),
		Database: strings.ReplaceAll(field("db_name"), "\u00a0", " "), Accession: wholeNumber(field("xref_id")),
		Label: field("xref_label"), Description: field("description"), InfoType: strings.ToUpper(field("info_type")),
	}
	if row.Transcript+row.Protein == "" && l.cell(cells, "gene_stable_id") == "NA" { // influenza has such a gene
		row.Gene = "NA"
	}

	hasFeature := row.Gene+row.Transcript+row.Protein != ""
	hasAllCells := len(cells) >= max(l.columns["xref_id"], l.columns["db_name"])

	switch {
	case hasFeature && hasAllCells && row.Accession == "":
		return row, errNoID
	case !hasFeature || row.Database == "" || row.Accession == "":
		return row, errors.New("the row needs a stable ID, an accession (xref_id or xref) and a db_name")
	}

	if strings.EqualFold(row.Database, "GO") {
		row.Evidence = evidenceCodes(field("source"))
	}

	var first, second error
	row.EnsemblIdentity, first = percentage("ensembl_identity or source_identity", field("ensembl_identity"))
	row.XrefIdentity, second = percentage("xref_identity", field("xref_identity"))
	return row, cmp.Or(first, second)
}

// floatID matches a numeric ID as pandas writes it in a column with missing values, 410.0, and as R does, 1e+05.
var floatID = regexp.MustCompile(`^(\d{1,15}\.0|\d(\.\d+)?e\+\d\d)$`)

// wholeNumber returns the digits of an accession that was written as a real number. Any other stays as it is.
func wholeNumber(accession string) string {
	if !floatID.MatchString(accession) {
		return accession
	}

	number, _ := strconv.ParseFloat(accession, 64) // the pattern admits only numbers
	return strconv.FormatFloat(number, 'f', -1, 64)
}

// knownCodes are the Gene Ontology's evidence codes. A list may be cut off anywhere, so no other word counts.
var knownCodes = strings.Fields(`EXP IDA IPI IMP IGI IEP HTP HDA HMP HGI HEP IBA IBD IKR IRD ISS ISO ISA ISM IGC RCA
	TAS NAS IC ND IEA NR`)

// evidenceCodes returns the distinct codes of a list such as "UniProtKB:P15056:IDA; InterPro:IPR000719:IEA".
func evidenceCodes(sources string) (codes []string) {
	for source := range strings.SplitSeq(sources, ";") {
		last := source[strings.LastIndexByte(source, ':')+1:]

		known := slices.Index(knownCodes, strings.TrimSpace(last))
		if known >= 0 && !slices.Contains(codes, knownCodes[known]) {
			codes = append(codes, knownCodes[known])
		}
	}
	return codes
}

func percentage(column, text string) (int8, error) {
	if text == "" {
		return 0, nil
	}

	value, err := strconv.ParseFloat(text, 64)
	inRange := value >= 0 && value <= 100
	if err != nil || !inRange {
		return 0, fmt.Errorf("%s is %.40q, and not a number from 0 to 100", column, text)
	}
	return int8(math.Round(value)), nil
}
