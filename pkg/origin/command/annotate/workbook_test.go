package annotate

import (
	"bytes"
	"io"
	"strings"
	"testing"

	"github.com/xuri/excelize/v2"
)

func TestTypesOfCells(t *testing.T) {
	var s sheet
	for text, want := range map[string]any{
		"17": 17.0, "0": 0.0, "-0.25": -0.25, "0.0000001": 1e-7, "99999999999": 99999999999.0, "": nil,
	} {
		if got := s.value(text, false); got != want {
			t.Errorf("%q becomes %#v, want %#v", text, got, want)
		}
	}

	for text := range strings.FieldsSeq(`SEPT2 1/1 00017 =1+1 1.10 +1 -0 .5 1,5 1e5 2310009E13 0x10 1_000 NaN +Inf
		100000000000 0.1234567890123456`) {
		if own, result := s.value(text, false), s.value(text, true); own != text || result != text {
			t.Errorf("%q becomes %#v and %#v", text, own, result)
		}
	}

	if own, result := s.value("3.98e-06", false), s.value("3.98e-06", true); own != "3.98e-06" || result != 3.98e-06 {
		t.Errorf("a frequency becomes %#v in the user's columns, and %#v in the results", own, result)
	}
}

func TestWorkbookRefusesWhatItCannotHold(t *testing.T) {
	const titles = "note\tvep_LINE\n"

	for tsv, want := range map[string]string{
		titles + "M\xe9decin\t7\n":                                "column 1 of line 7 is not in the encoding UTF-8",
		"M\xe9decin\tvep_LINE\n":                                  "column 1 of the line of the titles is not in",
		titles + "a\vb\t7\n":                                      "column 1 of line 7 has a control character",
		titles + strings.Repeat("🧬", 16384) + "\t7\n":             "more than the 32767 characters",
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

func TestWorkbookHasRoomForExcelsLastRow(t *testing.T) {
	file := excelize.NewFile()
	defer file.Close()

	s, err := newSheet(file)
	if err != nil {
		t.Fatal(err)
	}

	s.rows = excelize.TotalRows - 1
	last, beyond := s.add([]string{"1"}), s.add([]string{"2"})
	if last != nil || beyond == nil || !strings.Contains(beyond.Error(), "TSV") {
		t.Errorf("the last row gives %v, and the next %v", last, beyond)
	}
}
