package annotate

import (
	"encoding/csv"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"
	"unicode/utf16"
	"unicode/utf8"

	"github.com/xuri/excelize/v2"

	"mirrornet/pkg/origin/ensembl/shared/spreadsheet"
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
	cut    cutCells     // may be read after that
}

func newWorkbook(out io.Writer) *workbook {
	tsv, w := io.Pipe()
	done := make(chan error, 1)
	book := &workbook{PipeWriter: w, result: sync.OnceValue(func() error { return <-done })}

	go func() {
		var err error
		book.cut, err = writeWorkbook(out, tsv)
		tsv.CloseWithError(err)
		done <- err
	}()
	return book
}

// finish writes the workbook, unless there is a cause to give it up. It removes the library's temporary file.
func (w *workbook) finish(cause error) error {
	w.CloseWithError(cause)
	return w.result()
}

func writeWorkbook(out io.Writer, tsv io.Reader) (cutCells, error) {
	file := excelize.NewFile()
	defer file.Close()

	s, err := newSheet(file)
	if err != nil {
		return cutCells{}, err
	}
	if err := s.addAll(tsv); err != nil {
		return cutCells{}, err
	}

	extent, err := s.finish()
	if err != nil {
		return cutCells{}, err
	}

	file.SetZipWriter(func(out io.Writer) excelize.ZipWriter { return newArchive(out, extent) })
	return s.cut, file.Write(out)
}

func (s *sheet) addAll(tsv io.Reader) error {
	rows := csv.NewReader(tsv)
	rows.Comma = '\t'
	rows.LazyQuotes = true // only a cell that begins with a quote is quoted
	rows.ReuseRecord = true

	for {
		cells, err := rows.Read()
		if err == io.EOF {
			return nil
		}
		if err != nil {
			return err
		}
		if err := s.add(cells); err != nil {
			return err
		}
	}
}

const sheetName = "Annotated"

// sheet writes the rows of a table, of which the first has the titles. All have the same number of cells.
type sheet struct {
	*excelize.StreamWriter
	file       *excelize.File
	titleStyle int
	styles     map[string]int // by the format of their numbers

	// These hold the cells of the latest row below the titles.
	texts   []string
	values  []any
	isBound []bool // see [spreadsheet.Number]
	isCut   []bool

	titles   []string
	hasNotes bool // some row has a further cell, with the texts of its bounds
	cut      cutCells

	rows       int
	lineColumn int // has the line of the input, by which the user finds a faulty cell
}

func newSheet(file *excelize.File) (s *sheet, err error) {
	s = &sheet{file: file, styles: map[string]int{}}
	if s.titleStyle, err = file.NewStyle(&excelize.Style{Font: &excelize.Font{Bold: true}}); err != nil {
		return nil, err
	}

	if err := file.SetSheetName(file.GetSheetName(0), sheetName); err != nil {
		return nil, err
	}

	// A title needs room beside its filter button.
	if err := file.SetSheetProps(sheetName, &excelize.SheetPropsOptions{DefaultColWidth: new(18.0),
		DefaultRowHeight: new(15.0)}); err != nil {
		return nil, err
	}

	if s.StreamWriter, err = file.NewStreamWriter(sheetName); err != nil {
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

	if s.rows == 1 {
		return s.addTitles(cells)
	}

	var written []string
	for i, cell := range cells {
		// The rows of one variant share most cells.
		if cell != s.texts[i] {
			if err := checkCell(cell); err != nil {
				return fmt.Errorf("column %d of line %s %w", i+1, cells[s.lineColumn], err)
			}
			if err := s.set(i, cell); err != nil {
				return err
			}
		}

		if s.isBound[i] {
			written = append(written, s.titles[i]+" is "+cell)
		}
		if s.isCut[i] {
			s.cut.add(cells[s.lineColumn])
		}
	}

	// The titles are written before the need for this cell is known, so it names its columns itself.
	values := s.values
	if written != nil {
		note, _ := fitted(strings.Join(written, "; "))
		values, s.hasNotes = append(slices.Clip(values), note), true
	}
	return blameTempFolder(s.SetRow("A"+strconv.Itoa(s.rows), values))
}

func (s *sheet) addTitles(titles []string) error {
	s.texts, s.values = make([]string, len(titles)), make([]any, len(titles))
	s.isBound, s.isCut = make([]bool, len(titles)), make([]bool, len(titles))
	s.titles = slices.Clone(titles)

	row := make([]any, len(titles))
	for i, title := range titles {
		if err := checkCell(title); err != nil {
			return fmt.Errorf("column %d of the line of the titles %w", i+1, err)
		}

		// A table that was annotated before has this title twice.
		if title == "LINE" || title == "vep_LINE" {
			s.lineColumn = i
		}
		shown, _ := fitted(title)
		row[i] = excelize.Cell{StyleID: s.titleStyle, Value: shown}
	}
	return s.SetRow("A1", row)
}

// checkCell refuses a text that the library would change in silence. Its error is a predicate.
func checkCell(text string) error {
	isNoXML := func(r rune) bool { return (r < ' ' && r != '\t' && r != '\n') || r == 0xFFFE || r == 0xFFFF }

	switch {
	case !utf8.ValidString(text):
		return fmt.Errorf("is not in the encoding UTF-8; %s, or %s", textfile.Advice, useTSV)
	case strings.ContainsFunc(text, isNoXML):
		return fmt.Errorf("has a control character, which a workbook cannot hold; remove it, or %s", useTSV)
	}
	return nil
}

const cutMark = "… [cut]"

// fitted returns as much of a text as a cell holds. Excel counts in units of UTF-16.
func fitted(text string) (_ string, isCut bool) {
	if len(text) <= excelize.TotalCellChars {
		return text, false
	}

	units := utf16.Encode([]rune(text))
	if len(units) <= excelize.TotalCellChars {
		return text, false
	}

	kept := string(utf16.Decode(units[:excelize.TotalCellChars-len(cutMark)]))
	return strings.TrimSuffix(kept, string(utf8.RuneError)) + cutMark, true // the cut may have halved a character
}

// cutCells counts the lines of the input that have a cell which was too long.
type cutCells struct {
	lines int
	first []string // their numbers
	last  string
}

func (c *cutCells) add(line string) {
	if line == c.last {
		return
	}

	c.lines++
	c.last = line
	if len(c.first) < examplesPerCode {
		c.first = append(c.first, line)
	}
}

// sentence tells the user of the cut cells. It is "" if there are none.
func (c cutCells) sentence() string {
	if c.lines == 0 {
		return ""
	}

	lines := strings.Join(c.first, ", line ")
	if more := c.lines - len(c.first); more > 0 {
		lines += " and " + words.Count(more, "other line")
	}
	return fmt.Sprintf("A workbook's cell holds %s, so longer cells of line %s end in %q. To get them whole, %s.",
		words.Count(excelize.TotalCellChars, "character"), lines, cutMark, useTSV)
}

// set gives a column of the current row its text.
func (s *sheet) set(column int, text string) (err error) {
	number, isNumber := spreadsheet.ParseNumber(text)
	s.texts[column] = text
	s.isBound[column], s.isCut[column] = number.IsBound, false

	switch {
	case text == "":
		s.values[column] = nil
	case isNumber:
		s.values[column], err = s.value(number)
	default:
		s.values[column], s.isCut[column] = fitted(text)
	}
	return err
}

// value returns what the library takes for a number.
func (s *sheet) value(number spreadsheet.Number) (any, error) {
	if number.Format == "" {
		return int64(number.Value), nil
	}

	style, isKnown := s.styles[number.Format]
	if !isKnown {
		// A number that is wider than its column would show as ####.
		var err error
		style, err = s.file.NewStyle(&excelize.Style{CustomNumFmt: new(number.Format),
			Alignment: &excelize.Alignment{ShrinkToFit: true}})
		if err != nil {
			return nil, err
		}
		s.styles[number.Format] = style
	}
	return excelize.Cell{StyleID: style, Value: number.Value}, nil
}

// finish gives the titles their filter buttons, and ends the sheet. It returns the range of the cells.
func (s *sheet) finish() (extent string, _ error) {
	// A cell outside the filter's range would stay behind when the rows are sorted.
	width := max(len(s.values), 1)
	if s.hasNotes {
		width++
	}

	lastCell, err := excelize.CoordinatesToCellName(width, max(s.rows, 1))
	if err != nil {
		return "", err
	}

	extent = "A1:" + lastCell
	if err := s.file.AutoFilter(sheetName, extent, nil); err != nil {
		return "", err
	}
	return extent, blameTempFolder(s.Flush())
}

// blameTempFolder explains a failure of the file in which the library collects the rows. It may be on another disk than
// the output. err may be nil.
func blameTempFolder(err error) error {
	failed, ok := errors.AsType[*fs.PathError](err)
	if !ok {
		return err
	}
	return fmt.Errorf("a workbook's rows are collected in the temporary folder %s: %w. Make room there, or name "+
		"another folder in TMPDIR", filepath.Dir(failed.Path), failed.Err)
}
