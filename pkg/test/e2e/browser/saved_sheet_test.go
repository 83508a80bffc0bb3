package browser

import (
	"archive/zip"
	"encoding/csv"
	"encoding/xml"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
)

const genesWorkbook = "homo_sapiens.genes.xlsx"

// savedSheet is the sheet of a workbook that a page has saved.
type savedSheet struct {
	file string

	Rows []struct {
		Hidden bool `xml:"hidden,attr"`
		Cells  []struct {
			Place string `xml:"r,attr"`
			Type  string `xml:"t,attr"`
			Value string `xml:"v"`
			Text  string `xml:"is>t"`
		} `xml:"c"`
	} `xml:"sheetData>row"`

	Merges []struct {
		Range string `xml:"ref,attr"`
	} `xml:"mergeCells>mergeCell"`
}

// downloadFile is like downloadTable, but returns the file in one piece.
func (p *page) downloadFile(selector, name string) string {
	p.Helper()
	return strings.Join(p.downloadTable(selector, name), "\n")
}

func (p *page) downloadSheet(selector, name string) savedSheet {
	p.Helper()
	sheet := savedSheet{file: p.downloadFile(selector, name)}

	archive, err := zip.NewReader(strings.NewReader(sheet.file), int64(len(sheet.file)))
	if err != nil {
		p.Fatal(err)
	}
	content, err := fs.ReadFile(archive, "xl/worksheets/sheet1.xml")
	if err == nil {
		err = xml.Unmarshal(content, &sheet)
	}
	if err != nil {
		p.Fatal(err)
	}
	return sheet
}

var controlCode = regexp.MustCompile(`_x[\dA-F]{4}_`)

// texts returns the stored value of each cell.
func (s savedSheet) texts() (rows [][]string) {
	decode := func(code string) string {
		number, _ := strconv.ParseUint(code[2:6], 16, 16) // the pattern has matched
		return string(rune(number))
	}

	for _, row := range s.Rows {
		var cells []string
		for _, cell := range row.Cells {
			column := 0
			for _, letter := range strings.TrimRight(cell.Place, "0123456789") {
				column = 26*column + int(letter-'A') + 1
			}

			cells = append(cells, make([]string, column-1-len(cells))...)
			cells = append(cells, cell.Value+controlCode.ReplaceAllStringFunc(cell.Text, decode))
		}
		rows = append(rows, cells)
	}
	return rows
}

// below is like cellsBelow.
func (s savedSheet) below(titles ...string) []string { return recordsBelow(s.texts(), titles...) }

func recordsBelow(records [][]string, titles ...string) (rows []string) {
	for _, record := range records[1:] {
		cells := make([]string, len(titles))
		for i, title := range titles {
			if column := slices.Index(records[0], title); column >= 0 && column < len(record) {
				cells[i] = record[column]
			}
		}
		rows = append(rows, strings.Join(cells, "-"))
	}
	return rows
}

func recordsOf(t *testing.T, text string, separator rune) [][]string {
	t.Helper()

	reader := csv.NewReader(strings.NewReader(text))
	reader.Comma = separator
	records, err := reader.ReadAll()
	if err != nil {
		t.Fatal(err)
	}
	return records
}

// inLibreOffice returns the lines that LibreOffice shows. Only cells of text have quotes.
func (s savedSheet) inLibreOffice(t *testing.T) []string {
	t.Helper()
	if testing.Short() {
		t.Skip("size: a start of LibreOffice")
	}
	program, err := exec.LookPath("soffice")
	if err != nil {
		t.Skipf("install LibreOffice (Debian, Ubuntu: apt-get install libreoffice-calc): %v", err)
	}

	dir := t.TempDir()
	if err := os.WriteFile(filepath.Join(dir, "saved.xlsx"), []byte(s.file), 0o600); err != nil {
		t.Fatal(err)
	}

	convert := exec.Command(program, "--headless", "-env:UserInstallation=file://"+dir+"/profile",
		"--convert-to", "csv:Text - txt - csv (StarCalc):44,34,76,1,,1033,true,true,true", "saved.xlsx")
	convert.Dir = dir
	out, _ := convert.CombinedOutput() // its status is 0 even if it fails

	shown, err := os.ReadFile(filepath.Join(dir, "saved.csv"))
	if err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	return strings.Split(strings.TrimSpace(string(shown)), "\n")
}
