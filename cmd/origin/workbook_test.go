package main

import (
	"bytes"
	"encoding/csv"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/xuri/excelize/v2"
)

var (
	formulaCells = []string{"=1+1", "@SUM(1)", "+A1", "-A1", " =1", "=\"a\",\t\n"}
	awkwardCells = append([]string{"SEPT2", "1/1", "00017", "3-5", "17", "-0.25", "1.10", "1e5", "2310009E13",
		"123456789012345678", "TRUE", "-/TG", "+", "", " a ", "#3", "# x", "#N/A", "'tis", `"a"`, `5" x`, "a,b;c", "a\tb",
		"two\nlines", "<b>&amp;", "_x0041_", "Müller’s 検体 🧬"}, formulaCells...)
)

// saveAppended annotates some rows of three cells, beside a variant of the sample. It returns the output's path.
func saveAppended(t *testing.T, rows [][]string, output string, flags ...string) string {
	var table bytes.Buffer
	w := csv.NewWriter(&table)
	w.Write([]string{"sample", "chr", "pos", "ref", "alt", "note", "remark"})
	for _, row := range rows {
		w.Write([]string{row[0], "7", "43810", "C", "A", row[1], row[2]})
	}
	w.Flush()

	dir := t.TempDir()
	input, output := filepath.Join(dir, "in.csv"), filepath.Join(dir, output)
	if err := os.WriteFile(input, table.Bytes(), 0o644); err != nil {
		t.Fatal(err)
	}

	var said strings.Builder
	args := append([]string{"annotate", "--db", sampleFile(t), "--species", "human", "--format", "appended", input,
		"-o", output}, flags...)
	if run(args, &said, &said) != 0 {
		t.Fatal(said.String())
	}
	return output
}

func readDelimited(t *testing.T, path string, separator rune) [][]string {
	text, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}

	r := csv.NewReader(bytes.NewReader(text))
	r.Comma, r.LazyQuotes = separator, true
	rows, err := r.ReadAll()
	if err != nil {
		t.Fatal(err)
	}
	return rows
}

// checkOwnCells compares the rows of an output of saveAppended with those that were given.
func checkOwnCells(t *testing.T, format string, got, want [][]string) {
	if len(got) != len(want)+1 {
		t.Fatalf("%s has %d rows below its titles, want %d", format, len(got)-1, len(want))
	}

	for i, row := range got[1:] {
		own := []string{row[0], row[5], row[6]}
		if !slices.Equal(own, want[i]) || !strings.Contains(strings.Join(row, " "), "_variant") {
			t.Errorf("%s, row %d: got %q, want %q and a consequence", format, i+1, row, want[i])
		}
	}
}

func TestEveryCellComesBack(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	var rows, guarded [][]string
	for range 300 {
		var row, inTSV []string
		for range 3 {
			cell := awkwardCells[random.IntN(len(awkwardCells))]
			row = append(row, cell)
			if slices.Contains(formulaCells, cell) {
				cell = "'" + cell
			}
			inTSV = append(inTSV, cell)
		}
		rows, guarded = append(rows, row), append(guarded, inTSV)
	}

	checkOwnCells(t, "TSV", readDelimited(t, saveAppended(t, rows, "out.tsv"), '\t'), guarded)
	checkOwnCells(t, "raw TSV", readDelimited(t, saveAppended(t, rows, "out.tsv", "--raw"), '\t'), rows)

	book, err := excelize.OpenFile(saveAppended(t, rows, "out.xlsx"))
	if err != nil {
		t.Fatal(err)
	}
	defer book.Close()

	got, err := book.GetRows(book.GetSheetName(0))
	if err != nil {
		t.Fatal(err)
	}
	checkOwnCells(t, "the workbook", got, rows)
}

func TestLibreOfficeShowsTheCellsUnchanged(t *testing.T) {
	if testing.Short() {
		t.Skip("further program: LibreOffice")
	}
	if _, err := exec.LookPath("soffice"); err != nil {
		t.Skip("soffice is missing, so no spreadsheet opens the workbook; install libreoffice-calc")
	}

	var rows [][]string
	for _, cell := range awkwardCells {
		rows = append(rows, []string{"S1", cell, "x"})
	}
	book := saveAppended(t, rows, "out.xlsx")
	dir := filepath.Dir(book)

	// The filter writes commas, double quotes and UTF-8, and each cell as it is shown.
	said, err := exec.CommandContext(t.Context(), "soffice", "-env:UserInstallation=file://"+dir+"/profile", "--headless",
		"--convert-to", "csv:Text - txt - csv (StarCalc):44,34,76", "--outdir", dir, book).CombinedOutput()
	if err != nil {
		t.Fatalf("%v: %s", err, said)
	}
	checkOwnCells(t, "LibreOffice", readDelimited(t, filepath.Join(dir, "out.csv"), ','), rows)
}
