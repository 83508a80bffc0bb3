package annotate

import (
	"bytes"
	"io"
	"io/fs"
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
	cut, err := writeWorkbook(&book, strings.NewReader("note\tvep_LINE\n"+longest+"\t6\n"+tooLong+"\t7\n"+tooLong+"\t9\n"))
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

func TestFullTemporaryFolderIsNamed(t *testing.T) {
	full := &fs.PathError{Op: "write", Path: "/scratch/excelize-1", Err: syscall.ENOSPC}

	message := writeError(blameTempFolder(full)).Error()
	for _, want := range []string{"/scratch:", "TMPDIR", syscall.ENOSPC.Error()} {
		if !strings.Contains(message, want) {
			t.Errorf("%q lacks %q", message, want)
		}
	}
}
