package annotate

import (
	"encoding/csv"
	"errors"
	"fmt"
	"io"
	"math"
	"regexp"
	"strconv"
	"strings"
	"sync"
	"unicode/utf16"
	"unicode/utf8"

	"github.com/xuri/excelize/v2"

	"mirrornet/pkg/util/textfile"
	"mirrornet/pkg/util/words"
)

var errDiscarded = errors.New("the workbook was discarded")

// useTSV ends the message about something that a workbook cannot hold.
const useTSV = "write TSV instead, as with -o out.tsv"

// workbook takes the command's TSV, and writes it as an Excel workbook. Nothing is written before finish.
type workbook struct {
	*io.PipeWriter
	result func() error // waits for the conversion
}

func newWorkbook(out io.Writer) *workbook {
	tsv, w := io.Pipe()
	done := make(chan error, 1)

	go func() {
		err := writeWorkbook(out, tsv)
		tsv.CloseWithError(err)
		done <- err
	}()
	return &workbook{w, sync.OnceValue(func() error { return <-done })}
}

// finish writes the workbook, unless there is a cause to give it up. It removes the library's temporary file.
func (w *workbook) finish(cause error) error {
	w.CloseWithError(cause)
	return w.result()
}

func writeWorkbook(out io.Writer, tsv io.Reader) error {
	file := excelize.NewFile()
	defer file.Close()

	s, err := newSheet(file)
	if err != nil {
		return err
	}

	rows := csv.NewReader(tsv)
	rows.Comma = '\t'
	rows.LazyQuotes = true // only a cell that begins with a quote is quoted
	rows.ReuseRecord = true

	for {
		cells, err := rows.Read()
		if err == io.EOF {
			break
		}
		if err != nil {
			return err
		}
		if err := s.add(cells); err != nil {
			return err
		}
	}

	if err := s.Flush(); err != nil {
		return err
	}
	return file.Write(out)
}

// sheet writes the rows of a table, of which the first has the titles.
type sheet struct {
	*excelize.StreamWriter
	titleStyle int

	rows       int
	lineColumn int // has the line of the input; the results begin with it, and the user's own columns precede it
}

func newSheet(file *excelize.File) (s *sheet, err error) {
	const name = "Annotated"

	s = &sheet{}
	if s.titleStyle, err = file.NewStyle(&excelize.Style{Font: &excelize.Font{Bold: true}}); err != nil {
		return nil, err
	}

	if err := file.SetSheetName(file.GetSheetName(0), name); err != nil {
		return nil, err
	}
	if s.StreamWriter, err = file.NewStreamWriter(name); err != nil {
		return nil, err
	}
	return s, s.SetPanes(&excelize.Panes{Freeze: true, YSplit: 1, TopLeftCell: "A2", ActivePane: "bottomLeft"})
}

func (s *sheet) add(cells []string) error {
	s.rows++
	switch {
	case s.rows > excelize.TotalRows:
		return fmt.Errorf("a workbook holds at most %s; %s", words.Count(excelize.TotalRows, "row"), useTSV)
	case len(cells) > excelize.MaxColumns:
		return fmt.Errorf("a workbook holds at most %s; %s", words.Count(excelize.MaxColumns, "column"), useTSV)
	}

	values := make([]any, len(cells))
	for i, cell := range cells {
		if err := checkCell(cell); err != nil {
			return fmt.Errorf("column %d of %s %w", i+1, s.place(cells), err)
		}
		if s.rows > 1 {
			values[i] = s.value(cell, i > s.lineColumn)
			continue
		}

		// A table that was annotated before has this title twice.
		if cell == "LINE" || cell == "vep_LINE" {
			s.lineColumn = i
		}
		values[i] = excelize.Cell{StyleID: s.titleStyle, Value: cell}
	}
	return s.SetRow("A"+strconv.Itoa(s.rows), values)
}

// place names the current row as the user finds it in the input.
func (s *sheet) place(cells []string) string {
	if s.rows == 1 {
		return "the line of the titles"
	}
	return "line " + cells[s.lineColumn]
}

// checkCell refuses a text that the library would change or cut in silence. Its error is a predicate.
func checkCell(text string) error {
	isNoXML := func(r rune) bool { return (r < ' ' && r != '\t' && r != '\n') || r == 0xFFFE || r == 0xFFFF }

	switch {
	case !utf8.ValidString(text):
		return fmt.Errorf("is not in the encoding UTF-8; %s, or %s", textfile.Advice, useTSV)
	case strings.ContainsFunc(text, isNoXML):
		return fmt.Errorf("has a control character, which a workbook cannot hold; remove it, or %s", useTSV)
	case len(text) > excelize.TotalCellChars && len(utf16.Encode([]rune(text))) > excelize.TotalCellChars:
		return fmt.Errorf("has more than the %s that a workbook's cell holds; %s",
			words.Count(excelize.TotalCellChars, "character"), useTSV)
	}
	return nil
}

// smallNumber matches a frequency or a score as the results have it. No name has a negative exponent.
var smallNumber = regexp.MustCompile(`^-?\d(?:\.\d+)?[eE]-\d\d?$`)

// value returns what a cell holds. A text is a number only if a spreadsheet prints it back unchanged, so 00017, 1.10
// and the gene 2310009E13 stay text.
func (s *sheet) value(text string, isResult bool) any {
	const (
		mostDigits = 15   // that Excel keeps
		leastLong  = 1e11 // from which on it shows an exponent
	)

	if text == "" {
		return nil
	}
	if last := text[len(text)-1]; last < '0' || last > '9' {
		return text
	}

	number, err := strconv.ParseFloat(text, 64)
	digits := strings.TrimLeft(strings.Replace(text, ".", "", 1), "-0")

	switch {
	case err != nil:
		return text
	case isResult && smallNumber.MatchString(text):
		return number
	case strconv.FormatFloat(number, 'f', -1, 64) != text || text == "-0":
		return text
	case len(digits) > mostDigits || math.Abs(number) >= leastLong:
		return text
	}
	return number
}
