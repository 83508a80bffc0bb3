package annotate

import (
	"bytes"
	"encoding/csv"
	"encoding/json"
	"fmt"
	"math"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/xuri/excelize/v2"
)

// This file gives the same rows to the command's writer of workbooks and to that of the dashboard's pages.

// numberCase is a cell of the table of cases. Shown is what a spreadsheet shows of a number.
type numberCase struct {
	Text      string `json:"text"`
	StaysText bool   `json:"staysText"`
	Format    string `json:"format"`
	Shown     string `json:"shown"`
}

// numberCases returns the cases, and a table that has them in its second column.
func numberCases(t *testing.T) (cases []numberCase, rows [][]string) {
	text, err := os.ReadFile("../../ensembl/shared/spreadsheet/testdata/numbers.json")
	must(t, err)
	must(t, json.Unmarshal(text, &cases))

	rows = [][]string{{"LINE", "Cell"}}
	for i, c := range cases {
		rows = append(rows, []string{strconv.Itoa(i + 2), c.Text})
	}
	return cases, rows
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func writtenByCommand(t *testing.T, rows [][]string) []byte {
	var tsv, book bytes.Buffer
	w := csv.NewWriter(&tsv)
	w.Comma = '\t'
	must(t, w.WriteAll(rows))
	_, err := writeWorkbook(&book, &tsv, new(""))
	must(t, err)
	return book.Bytes()
}

func writtenByPage(t *testing.T, rows [][]string) []byte {
	const scripts = "../../../edge/dashboard/assets/files"

	node, err := exec.LookPath("node")
	if err != nil {
		t.Skipf("install Node.js 26: %v", err)
	}
	_, err = os.ReadDir(scripts) // Go's cache of results then notices a changed script
	must(t, err)

	encoded, _ := json.Marshal(rows) // strings always encode
	script := exec.Command(node, "--input-type=module", "-e", `import {json} from 'node:stream/consumers';
		import {workbookOf} from './workbook-write.js';
		const book = await workbookOf(await json(process.stdin));
		process.stdout.write(await book.bytes());`)
	script.Dir, script.Stdin = scripts, bytes.NewReader(encoded)
	script.Stderr = t.Output()

	book, err := script.Output()
	must(t, err)
	return book
}

// withEachWriter runs a test on the workbook that each writer makes of some rows.
func withEachWriter(t *testing.T, rows [][]string, test func(t *testing.T, book []byte)) {
	t.Run("command", func(t *testing.T) { test(t, writtenByCommand(t, rows)) })
	t.Run("page", func(t *testing.T) { test(t, writtenByPage(t, rows)) })
}

func openBook(t *testing.T, book []byte) (file *excelize.File, sheet string) {
	file, err := excelize.OpenReader(bytes.NewReader(book), excelize.Options{RawCellValue: true})
	must(t, err)
	t.Cleanup(func() { file.Close() })
	return file, file.GetSheetName(0)
}

// storedCell returns a cell's value, which is a string or a float64 of 15 digits, and the format of a number.
func storedCell(t *testing.T, file *excelize.File, sheet, place string) (value any, format string) {
	text, err := file.GetCellValue(sheet, place, excelize.Options{RawCellValue: true})
	must(t, err)
	kind, err := file.GetCellType(sheet, place)
	must(t, err)
	if kind == excelize.CellTypeInlineString {
		return text, ""
	}

	exact, err := strconv.ParseFloat(text, 64)
	must(t, err)
	number, err := strconv.ParseFloat(fmt.Sprintf("%.15g", exact), 64)
	must(t, err)

	id, err := file.GetCellStyle(sheet, place)
	must(t, err)
	style, err := file.GetStyle(id)
	must(t, err)

	if style.CustomNumFmt == nil {
		return number, ""
	}
	return number, *style.CustomNumFmt
}

func TestNumbersAreNumbersAndLabelsAreText(t *testing.T) {
	cases, rows := numberCases(t)

	withEachWriter(t, rows, func(t *testing.T, book []byte) {
		file, sheet := openBook(t, book)
		for i, c := range cases {
			var want any = c.Text
			if !c.StaysText {
				want, _ = strconv.ParseFloat(strings.TrimPrefix(c.Shown, "<"), 64)
			}

			got, format := storedCell(t, file, sheet, fmt.Sprint("B", i+2))
			if got != want || format != c.Format {
				t.Errorf("%q becomes %#v with the format %q, want %#v with %q", c.Text, got, format, want, c.Format)
			}
		}
	})
}

func TestSmallestNumbersStayShortAndReadable(t *testing.T) {
	rows := [][]string{{"LINE", "P", "Q"}, {"2", "1.2e-350", "7e-400"}, {"3", "1.2e-350", "0.5"}, {"4", "0.1", "1e+300"}}
	for range 3000 { // the sheet is written in several pieces
		rows = append(rows, []string{"5", "3.6e-260", "1.23456789012345e-245"})
	}

	withEachWriter(t, rows, func(t *testing.T, book []byte) {
		file, sheet := openBook(t, book)
		content, _ := file.Pkg.Load("xl/worksheets/sheet1.xml")
		if long := regexp.MustCompile(`<v>[^<]{25,}`).Find(content.([]byte)); long != nil {
			t.Errorf("a number is spelt %s", long)
		}

		// A reader may rely on a declared range, and sorting moves only the cells in the filter's.
		declared, err := file.GetSheetDimension(sheet)
		filtered := file.GetDefinedName()[0].RefersTo
		if err != nil || (declared != "" && declared != "A1:D3004") || !strings.HasSuffix(filtered, "$D$3004") {
			t.Errorf("the sheet declares %q, and filters %q; %v", declared, filtered, err)
		}

		for place, want := range map[string]any{"B2": 2.3e-308, "D2": "P is 1.2e-350; Q is 7e-400", "D3": "P is 1.2e-350",
			"C4": 1e300, "B3004": 3.6e-260, "C3004": 1.23456789012345e-245} {
			if got, _ := storedCell(t, file, sheet, place); got != want {
				t.Errorf("%s is %#v, want %#v", place, got, want)
			}
		}
	})
}

func TestTitlesAreFrozenAndHaveFilterButtons(t *testing.T) {
	withEachWriter(t, [][]string{{"LINE", "P", "Note"}, {"2", "0.5", ""}, {"3", "", "x"}}, func(t *testing.T, book []byte) {
		file, sheet := openBook(t, book)

		panes, err := file.GetPanes(sheet)
		if err != nil || !panes.Freeze || panes.YSplit != 1 {
			t.Errorf("the panes are %+v, %v", panes, err)
		}

		names := file.GetDefinedName()
		if len(names) != 1 || names[0].RefersTo != "'"+sheet+"'!$A$1:$C$3" {
			t.Errorf("the filter's range is %+v", names)
		}

		content, _ := file.Pkg.Load("xl/worksheets/sheet1.xml")
		if !bytes.Contains(content.([]byte), []byte(`<autoFilter ref="$A$1:$C$3"`)) {
			t.Errorf("the sheet has no filter: %s", content)
		}
	})
}

// inLibreOffice returns what LibreOffice shows in a sheet, whose number counts from 1.
func inLibreOffice(t *testing.T, book []byte, sheet int) [][]string {
	if testing.Short() {
		t.Skip("released program: LibreOffice")
	}
	if _, err := exec.LookPath("soffice"); err != nil {
		t.Skipf("install LibreOffice (Debian, Ubuntu: apt-get install libreoffice-calc): %v", err)
	}

	dir := t.TempDir()
	must(t, os.WriteFile(filepath.Join(dir, "book.xlsx"), book, 0o600))

	// The filter writes commas, double quotes, UTF-8 and English numbers, and each cell as it is shown.
	convert := exec.CommandContext(t.Context(), "soffice", "--headless", "-env:UserInstallation=file://"+dir+"/profile",
		"--convert-to", fmt.Sprint("csv:Text - txt - csv (StarCalc):44,34,76,1,,1033,false,true,true,false,false,", sheet),
		"book.xlsx")
	convert.Dir = dir
	said, _ := convert.CombinedOutput() // its status is 0 even if it fails

	written, _ := filepath.Glob(filepath.Join(dir, "*.csv")) // the pattern is valid
	if len(written) != 1 {
		t.Fatalf("LibreOffice wrote %q, and said %s", written, said)
	}
	text, err := os.ReadFile(written[0])
	must(t, err)

	rows, err := csv.NewReader(bytes.NewReader(text)).ReadAll()
	must(t, err)
	return rows
}

func TestLibreOfficeShowsTheWrittenDigits(t *testing.T) {
	cases, rows := numberCases(t)

	withEachWriter(t, rows, func(t *testing.T, book []byte) {
		shown := inLibreOffice(t, book, 1)
		for i, c := range cases {
			want := c.Shown
			if c.StaysText {
				want = c.Text
			}
			if got := shown[i+1][1]; got != want {
				t.Errorf("%q shows as %q, want %q", c.Text, got, want)
			}
		}
	})
}

// scoreTable returns random rows in the spellings of CADD and of the programs that write GWAS tables.
func scoreTable() [][]string {
	random := rand.New(rand.NewPCG(1, 2))
	rows := [][]string{{"RawScore", "PHRED", "P of PLINK", "P of BOLT", "P of R", "Beta"}}

	for range 2000 {
		phred, p := 40*random.Float64(), math.Pow(10, -40*math.Pow(random.Float64(), 3))
		rows = append(rows, []string{fmt.Sprintf("%.6f", 3*random.NormFloat64()), fmt.Sprintf("%#.4g", phred),
			fmt.Sprintf("%.4g", p), fmt.Sprintf("%.1E", p), fmt.Sprint(p), fmt.Sprintf("%.4f", random.NormFloat64()/100)})
	}
	return append(rows, slices.Repeat([]string{"NA"}, len(rows[0])))
}

func TestLibreOfficeCountsAllScores(t *testing.T) {
	rows := scoreTable()

	withEachWriter(t, rows, func(t *testing.T, book []byte) {
		// The formulas get a sheet of their own, so that the writer's sheet stays as it is.
		file, sheet := openBook(t, book)
		_, err := file.NewSheet("Sums")
		must(t, err)

		for column := range rows[0] {
			letter := string(rune('A' + column))
			for i, formula := range []string{"COUNT(%s)", `COUNTIF(%s,"<5e-8")`, `TEXT(MIN(%s),"0.0000000000E+00")`} {
				cells := sheet + "!" + letter + ":" + letter
				must(t, file.SetCellFormula("Sums", fmt.Sprint(letter, i+1), fmt.Sprintf(formula, cells)))
			}
		}
		withSums, err := file.WriteToBuffer()
		must(t, err)

		sums := inLibreOffice(t, withSums.Bytes(), 2)
		for column, title := range rows[0] {
			got := strings.Join([]string{sums[0][column], sums[1][column], sums[2][column]}, " ")
			if want := sumsOf(rows, column); got != want {
				t.Errorf("%s has the count, the count below 5e-8 and the minimum %s, want %s", title, got, want)
			}
		}
	})
}

func sumsOf(rows [][]string, column int) string {
	count, significant := 0, 0
	least := math.Inf(1)

	for _, row := range rows[1:] {
		value, err := strconv.ParseFloat(row[column], 64)
		if err != nil {
			continue
		}

		count++
		least = min(least, value)
		if value < 5e-8 {
			significant++
		}
	}
	return fmt.Sprintf("%d %d %.10E", count, significant, least)
}
