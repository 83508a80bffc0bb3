package annotate

import (
	"bytes"
	"io"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"github.com/xuri/excelize/v2"
)

func TestWorkbookRefusesWhatItCannotHold(t *testing.T) {
	const titles = "note\tvep_LINE\n"

	for tsv, want := range map[string]string{
		titles + "M\xe9decin\t7\n":                                "column 1 of line 7 is not in the encoding UTF-8",
		"M\xe9decin\tvep_LINE\n":                                  "column 1 of the line of the titles is not in",
		titles + "a\vb\t7\n":                                      "column 1 of line 7 has a control character",
		strings.Repeat("a\t", excelize.MaxColumns) + "vep_LINE\n": "at most 16384 columns",

		// The note of the bound would need a further column.
		strings.Repeat(strings.Repeat("\t", excelize.MaxColumns-1)+"1e-400\n", 2): "at most 16384 columns",
	} {
		var out bytes.Buffer
		w := newWorkbook(&out)
		_, _ = io.WriteString(w, tsv) // finish has the error too

		err := w.finish(nil)
		if err == nil || !strings.Contains(err.Error(), want) || !strings.Contains(err.Error(), "TSV") || out.Len() > 0 {
			t.Errorf("%.40q gives %d bytes and %v, want %q", tsv, out.Len(), err, want)
		}
	}
}

func TestLongCellIsCutVisibly(t *testing.T) {
	longest, tooLong := strings.Repeat("é", excelize.TotalCellChars), strings.Repeat("🧬", 16384)

	var book bytes.Buffer
	cut, err := writeWorkbook(&book, strings.NewReader("note\tvep_LINE\n"+longest+"\t6\n"+tooLong+"\t7\n"+tooLong+"\t9\n"),
		new(""))
	must(t, err)

	file, sheet := openBook(t, book.Bytes())
	whole, _ := storedCell(t, file, sheet, "A2")
	shortened, _ := storedCell(t, file, sheet, "A3")
	kept, isMarked := strings.CutSuffix(shortened.(string), cutMark)
	if whole != longest || !isMarked || !strings.HasPrefix(tooLong, kept) || len(kept) < len(tooLong)-100 {
		t.Errorf("the cells have %d and %d bytes", len(whole.(string)), len(shortened.(string)))
	}
	if !strings.Contains(cut.sentence(), "line 7, line 9 ") {
		t.Errorf("the summary says %q", cut.sentence())
	}
}

func TestWorkbookHasRoomForExcelsLastRow(t *testing.T) {
	file := excelize.NewFile()
	defer file.Close()

	s, err := newSheet(file)
	if err != nil {
		t.Fatal(err)
	}

	must(t, s.add([]string{"LINE"}))
	s.rows = excelize.TotalRows - 1
	last, beyond := s.add([]string{"1"}), s.add([]string{"2"})
	if last != nil || beyond == nil || !strings.Contains(beyond.Error(), "TSV") {
		t.Errorf("the last row gives %v, and the next %v", last, beyond)
	}
}

// spillEarly lets few rows fill the memory, and gives them a temporary folder.
func spillEarly(t *testing.T, folder string) {
	before := rowsInMemory
	rowsInMemory = 1000
	t.Cleanup(func() { rowsInMemory = before })
	t.Setenv("TMPDIR", folder)
}

func TestRowsInATemporaryFileKeepTheirOrder(t *testing.T) {
	rows := scoreTable()
	want := writtenByCommand(t, rows)

	spillEarly(t, t.TempDir())
	if !bytes.Equal(writtenByCommand(t, rows), want) {
		t.Error("the workbook differs from one whose rows stayed in memory")
	}
}

func TestKilledCommandLeavesNoRows(t *testing.T) {
	folder := t.TempDir()
	spillEarly(t, folder)

	s, err := newSheet(excelize.NewFile())
	must(t, err)
	defer s.xml.close()
	must(t, s.addAll(strings.NewReader("LINE\n"+strings.Repeat("7\n", 100))))

	left, err := os.ReadDir(folder)
	if s.xml.earlier == nil || len(left) > 0 || err != nil {
		t.Errorf("the rows are in %v, and the folder has %v; %v", s.xml.earlier, left, err)
	}
}

func TestOnlyALargeWorkbookNeedsTheTemporaryFolder(t *testing.T) {
	missing := filepath.Join(t.TempDir(), "missing")
	spillEarly(t, missing)
	writtenByCommand(t, [][]string{{"LINE"}, {"7"}})

	w := newWorkbook(io.Discard)
	_, _ = io.WriteString(w, "LINE\n"+strings.Repeat("7\n", 100)) // finish has the error too

	message := writeError(w.finish(nil)).Error()
	for _, want := range []string{missing + ":", "TMPDIR", syscall.ENOENT.Error()} {
		if !strings.Contains(message, want) {
			t.Errorf("%q lacks %q", message, want)
		}
	}
}

// The escapes are those of ST_Xstring in ECMA-376.
func TestSpellingOfTexts(t *testing.T) {
	for text, want := range map[string]string{
		"a<b>&c":        "<t>a&lt;b&gt;&amp;c</t>",
		"</sheetData>":  "<t>&lt;/sheetData&gt;</t>",
		"Müller 🧬":      "<t>Müller 🧬</t>",
		" lead":         `<t xml:space="preserve"> lead</t>`,
		"trail\n":       "<t xml:space=\"preserve\">trail\n</t>",
		"score_x":       "<t>score_x</t>",
		"_x004G_":       "<t>_x004G_</t>",
		"_x0041_":       "<t>_x005F_x0041_</t>",
		"_x005F_x0041_": "<t>_x005F_x005F_x005F_x0041_</t>",
		"_x0041_x00e9_": "<t>_x005F_x0041_x005F_x00e9_</t>",
	} {
		file, sheet := openBook(t, writtenByCommand(t, [][]string{{"note"}, {text}}))
		content, _ := file.Pkg.Load(sheetPart)
		if !bytes.Contains(content.([]byte), []byte(want)) {
			t.Errorf("%q is not spelt %s in %s", text, want, content)
		}
		if got, _ := storedCell(t, file, sheet, "A2"); got != text {
			t.Errorf("%q is read as %q", text, got)
		}
	}
}

// A library such as openpyxl reads a number with an exponent as a decimal.
func TestLongIntegerKeepsItsSpelling(t *testing.T) {
	file, sheet := openBook(t, writtenByCommand(t, [][]string{{"barcode"}, {"123456789012345"}}))
	if got, err := file.GetCellValue(sheet, "A2", excelize.Options{RawCellValue: true}); got != "123456789012345" {
		t.Errorf("the number is spelt %s; %v", got, err)
	}
}
