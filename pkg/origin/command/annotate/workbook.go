package annotate

import (
	"encoding/csv"
	"errors"
	"fmt"
	"io"
	"slices"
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

	description string // for its properties; may be set until finish
}

func newWorkbook(out io.Writer) *workbook {
	tsv, w := io.Pipe()
	done := make(chan error, 1)
	book := &workbook{PipeWriter: w, result: sync.OnceValue(func() error { return <-done })}

	go func() {
		var err error
		book.cut, err = writeWorkbook(out, tsv, &book.description)
		tsv.CloseWithError(err)
		done <- err
	}()
	return book
}

// finish writes the workbook, unless there is a cause to give it up.
func (w *workbook) finish(cause error) error {
	w.CloseWithError(cause)
	return w.result()
}

func writeWorkbook(out io.Writer, tsv io.Reader, description *string) (cutCells, error) {
	file := excelize.NewFile()
	defer file.Close()

	s, err := newSheet(file)
	if err != nil {
		return cutCells{}, err
	}
	defer s.xml.close()

	if err := s.addAll(tsv); err != nil {
		return cutCells{}, err
	}
	if err := file.SetDocProps(&excelize.DocProperties{Creator: "mirrornet", Description: *description}); err != nil {
		return cutCells{}, err
	}

	rows, err := s.finish()
	if err != nil {
		return cutCells{}, err
	}

	return s.cut, writeArchive(out, file, rows)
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
	file       *excelize.File // has all but the rows
	xml        rowsXML
	titleStyle int
	styles     map[string]int // by the format of their numbers

	columns  []column // one for each title, and a last one for the texts of a row's bounds
	hasNotes bool     // some row uses that last one
	cut      cutCells

	rows       int
	lineColumn int // has the line of the input, by which the user finds a faulty cell
}

// column has the cell of the latest row.
type column struct {
	letters string // as in AB
	title   string

	text    string
	xml     cellXML
	isBound bool // see [spreadsheet.Number]
	isCut   bool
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

	return s, file.SetPanes(sheetName, &excelize.Panes{Freeze: true, YSplit: 1, TopLeftCell: "A2",
		ActivePane: "bottomLeft"})
}

var errTooWide = fmt.Errorf("a workbook holds at most %s; %s", words.Count(excelize.MaxColumns, "column"), useTSV)

func (s *sheet) add(cells []string) error {
	s.rows++
	switch {
	case s.rows > excelize.TotalRows:
		return fmt.Errorf("a workbook holds at most %s; %s", words.Count(excelize.TotalRows, "row"), useTSV)
	case len(cells) > excelize.MaxColumns:
		return errTooWide
	}

	if s.rows == 1 {
		return s.addTitles(cells)
	}

	var written []string
	for i, cell := range cells {
		c := &s.columns[i]

		// The rows of one variant share most cells.
		if cell != c.text {
			if err := checkCell(cell); err != nil {
				return fmt.Errorf("column %d of line %s %w", i+1, cells[s.lineColumn], err)
			}
			if err := s.set(c, cell); err != nil {
				return err
			}
		}

		if c.isBound {
			written = append(written, c.title+" is "+cell)
		}
		if c.isCut {
			s.cut.add(cells[s.lineColumn])
		}
	}

	if written == nil {
		return s.xml.add(s.rows, s.columns[:len(cells)])
	}
	if len(s.columns) > excelize.MaxColumns {
		return errTooWide
	}

	// The titles are written before the need for this cell is known, so it names its columns itself.
	note, _ := fitted(strings.Join(written, "; "))
	s.columns[len(cells)].xml.setText(note, plainStyle)
	s.hasNotes = true
	return s.xml.add(s.rows, s.columns)
}

func (s *sheet) addTitles(titles []string) error {
	s.columns = make([]column, len(titles)+1)
	for i := range s.columns {
		s.columns[i].letters, _ = excelize.ColumnNumberToName(i + 1) // add uses none beyond Excel's last
	}

	row := slices.Clone(s.columns)
	for i, title := range titles {
		if err := checkCell(title); err != nil {
			return fmt.Errorf("column %d of the line of the titles %w", i+1, err)
		}

		// A table that was annotated before has this title twice.
		if title == "LINE" || title == "vep_LINE" {
			s.lineColumn = i
		}

		s.columns[i].title = title
		shown, _ := fitted(title)
		row[i].xml.setText(shown, s.titleStyle)
	}
	return s.xml.add(s.rows, row)
}

// checkCell refuses a text that XML cannot hold. Its error is a predicate.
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
func (s *sheet) set(c *column, text string) error {
	number, isNumber := spreadsheet.ParseNumber(text)
	c.text = text
	c.isBound, c.isCut = number.IsBound, false

	switch {
	case text == "":
		c.xml = c.xml[:0]
	case isNumber:
		style, err := s.styleOf(number.Format)
		if err != nil {
			return err
		}
		c.xml.setNumber(number.Value, style)
	default:
		text, c.isCut = fitted(text)
		c.xml.setText(text, plainStyle)
	}
	return nil
}

// styleOf returns the style that shows a number in a format.
func (s *sheet) styleOf(format string) (int, error) {
	if format == "" {
		return plainStyle, nil
	}
	if style, isKnown := s.styles[format]; isKnown {
		return style, nil
	}

	// A number that is wider than its column would show as ####.
	style, err := s.file.NewStyle(&excelize.Style{CustomNumFmt: new(format),
		Alignment: &excelize.Alignment{ShrinkToFit: true}})
	s.styles[format] = style
	return style, err
}

// finish gives the titles their filter buttons, and returns the XML of the rows.
func (s *sheet) finish() (io.Reader, error) {
	// A cell outside the filter's range would stay behind when the rows are sorted.
	width := max(len(s.columns)-1, 1)
	if s.hasNotes {
		width++
	}

	lastCell, err := excelize.CoordinatesToCellName(width, max(s.rows, 1))
	if err != nil {
		return nil, err
	}

	extent := "A1:" + lastCell
	if err := s.file.AutoFilter(sheetName, extent, nil); err != nil {
		return nil, err
	}

	// In its mode read_only, openpyxl reads only the declared range.
	if err := s.file.SetSheetDimension(sheetName, extent); err != nil {
		return nil, err
	}
	return s.xml.all()
}
