package annotate

import (
	"archive/zip"
	"compress/flate"
	"encoding/csv"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"path/filepath"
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
	file := excelize.NewFile().SetZipWriter(newQuickZip)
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

	if err := s.finish(); err != nil {
		return err
	}
	return file.Write(out)
}

// newQuickZip compresses at the lowest level. The default would take twice as long, to save a sixth of the bytes.
func newQuickZip(out io.Writer) excelize.ZipWriter {
	archive := zip.NewWriter(out)
	archive.RegisterCompressor(zip.Deflate, func(w io.Writer) (io.WriteCloser, error) {
		return flate.NewWriter(w, flate.BestSpeed)
	})
	return archive
}

const sheetName = "Annotated"

// sheet writes the rows of a table, of which the first has the titles. All have the same number of cells.
type sheet struct {
	*excelize.StreamWriter
	file       *excelize.File
	titleStyle int
	styles     map[string]int // by the format of their numbers

	// These hold the cells of the latest row below the titles.
	texts  []string
	values []any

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

func (s *sheet) add(cells []string) (err error) {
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

	for i, cell := range cells {
		// The rows of one variant share most cells.
		if cell == s.texts[i] {
			continue
		}

		if err := checkCell(cell); err != nil {
			return fmt.Errorf("column %d of line %s %w", i+1, cells[s.lineColumn], err)
		}
		s.texts[i] = cell
		if s.values[i], err = s.value(cell); err != nil {
			return err
		}
	}
	return blameTempFolder(s.SetRow("A"+strconv.Itoa(s.rows), s.values))
}

func (s *sheet) addTitles(titles []string) error {
	s.texts, s.values = make([]string, len(titles)), make([]any, len(titles))

	row := make([]any, len(titles))
	for i, title := range titles {
		if err := checkCell(title); err != nil {
			return fmt.Errorf("column %d of the line of the titles %w", i+1, err)
		}

		// A table that was annotated before has this title twice.
		if title == "LINE" || title == "vep_LINE" {
			s.lineColumn = i
		}
		row[i] = excelize.Cell{StyleID: s.titleStyle, Value: title}
	}
	return s.SetRow("A1", row)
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

// value returns what the library takes for a cell below the titles.
func (s *sheet) value(text string) (any, error) {
	if text == "" {
		return nil, nil
	}

	number, isNumber := spreadsheet.ParseNumber(text)
	if !isNumber {
		return text, nil
	}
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

// finish gives the titles their filter buttons, and ends the sheet.
func (s *sheet) finish() error {
	lastCell, err := excelize.CoordinatesToCellName(max(len(s.values), 1), max(s.rows, 1))
	if err != nil {
		return err
	}
	if err := s.file.AutoFilter(sheetName, "A1:"+lastCell, nil); err != nil {
		return err
	}
	return blameTempFolder(s.Flush())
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
