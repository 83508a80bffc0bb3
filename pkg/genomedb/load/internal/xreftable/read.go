// Package xreftable reads Ensembl's tables of cross-references: xref.tsv of a gene set, and entrez.tsv, refseq.tsv and
// uniprot.tsv of a release. Those of a release have no labels or descriptions.
package xreftable

import (
	"bufio"
	"cmp"
	"encoding/csv"
	"errors"
	"fmt"
	"io"
	"math"
	"slices"
	"strconv"
	"strings"

	"mirrornet/pkg/words"
)

// Row is one cross-reference. At least one of Gene, Transcript and Protein is set.
type Row struct {
	Gene, Transcript, Protein     string
	Database, Accession           string
	Label, Description, InfoType  string
	EnsemblIdentity, XrefIdentity int8     // percentages, or 0
	Evidence                      []string // the codes of a GO term, such as IEA
}

const maxLine = 1 << 20

var (
	errHeader = errors.New("expected a header with the columns gene_stable_id, xref_id (or xref) and db_name, as in " +
		"Ensembl's xref.tsv, entrez.tsv, refseq.tsv and uniprot.tsv")
	errENA = errors.New("this is Ensembl's ena.tsv, which lists the sequence that each gene lies on and has no " +
		"column db_name: leave it out")
	errNoLineEnds = errors.New("the rows have no line ends between them: put each row on its own line")
)

// synonyms maps the columns of a release's tables to those of xref.tsv.
var synonyms = map[string]string{"xref": "xref_id", "source_identity": "ensembl_identity"}

// Read calls use for each row. The header tells the order of the columns and their separator.
func Read(text io.Reader, file string, use func(Row) error) error {
	lines := bufio.NewScanner(text)
	lines.Buffer(nil, maxLine)

	var table layout
	number := 0
	for lines.Scan() {
		number++
		line := strings.ToValidUTF8(lines.Text(), "\uFFFD")
		if strings.Trim(line, " \t,;\"\r") == "" {
			continue
		}

		if err := table.readLine(line, use); err != nil {
			return fmt.Errorf("%s:%d: %w", file, number, cmp.Or(lines.Err(), err))
		}
	}

	err := lines.Err()
	if errors.Is(err, bufio.ErrTooLong) {
		err = errNoLineEnds
	}
	if err != nil {
		return fmt.Errorf("%s:%d: %w", file, number+1, err)
	}
	if table.columns == nil {
		return fmt.Errorf("%s:1: %w", file, errHeader)
	}
	return nil
}

// layout is what the header says.
type layout struct {
	separator rune
	columns   map[string]int // from 1
	width     int
}

func (l *layout) readLine(line string, use func(Row) error) error {
	switch {
	case strings.Contains(strings.TrimSpace(line), "\r"):
		return errors.New("the lines end in a carriage return alone: save the file with Unix or Windows line endings")
	case l.columns == nil:
		return l.readHeader(line)
	case line[0] == '#':
		return nil
	}

	row, err := l.readRow(l.split(line))
	if err != nil {
		return err
	}
	return use(row)
}

func (l *layout) readHeader(line string) error {
	for _, separator := range "\t,;" {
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

		if columns["gene_stable_id"] != 0 && columns["xref_id"] != 0 && columns["db_name"] != 0 {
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

func (l *layout) readRow(fields []string) (Row, error) {
	if len(fields) > l.width && strings.TrimSpace(strings.Join(fields[l.width:], "")) != "" {
		return Row{}, fmt.Errorf("the row has %s, but the header has %d", words.Count(len(fields), "field"), l.width)
	}

	field := func(name string) string {
		column := l.columns[name]
		if column == 0 || column > len(fields) {
			return ""
		}

		value := strings.TrimSpace(fields[column-1])
		if value == "-" || value == `\N` || value == "NULL" {
			return ""
		}
		return value
	}

	row := Row{
		Gene: field("gene_stable_id"), Transcript: field("transcript_stable_id"), Protein: field("protein_stable_id"),
		Database: strings.ReplaceAll(field("db_name"), "\u00a0", " "), Accession: field("xref_id"),
		Label: field("xref_label"), Description: field("description"), InfoType: strings.ToUpper(field("info_type")),
	}
	if row.Database == "" || row.Accession == "" || row.Gene+row.Transcript+row.Protein == "" {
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
		return 0, fmt.Errorf("%s is %q: write a number from 0 to 100, or nothing", column, text)
	}
	return int8(math.Round(value)), nil
}
