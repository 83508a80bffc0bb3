package browser

import (
	"archive/zip"
	"bytes"
	"encoding/json"
	"fmt"
	"html"
	"io/fs"
	"math/rand/v2"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// sheetReading is the text of all sheets of a workbook, or the error for the user.
type sheetReading struct{ Text, Error string }

func (r sheetReading) isRefusal() bool { return strings.HasPrefix(r.Error, "This ") }

func (p *page) readWorkbooks(files ...[]byte) []sheetReading {
	p.Helper()

	encoded, err := json.Marshal(files)
	if err != nil {
		p.Fatal(err)
	}

	return eval[[]sheetReading](p, `(async () => {
		const {readWorkbook} = await import(new URL('../files/workbook.js', document.querySelector('script[src]').src));
		const {lineGroups} = await import(new URL('../files/file.js', document.querySelector('script[src]').src));
		async function read(file) {
			const sheets = await readWorkbook(new Blob([Uint8Array.from(atob(file), (c) => c.charCodeAt(0))]));
			let Text = '';
			for (const sheet of sheets) {
				for await (const lines of lineGroups(await sheet.read())) Text += lines.join('\n') + '\n';
			}
			return {Text};
		}
		return Promise.all(`+string(encoded)+`.map((file) => read(file).catch((error) => ({Error: error.message}))));
	})()`)
}

func testWorkbookCells(p *page) {
	const noon = `<c><v>44076.503472222219</v></c>` // 2 September 2020, 12:05
	const runs = `<si><r><t>BR</t></r><r><t xml:space="preserve">AF </t></r><rPh><t>sound</t></rPh></si>`
	const sections = `<c t="inlineStr"><is><t>a<![CDATA[<b>&lt;]]><!-- </t> -->c</t></is></c>`

	for _, test := range []struct{ cells, format, want string }{
		{noon, "mmm\\-yy;@", "Sep-20"},
		{noon, `[$-409]dddd, mmmm dd "of" yyyy`, "Wednesday, September 02 of 2020"},
		{noon, "DD/MM/YY HH:MM:SS", "02/09/20 12:05:00"},
		{noon, "mm:ss.0", "05:00.0"},
		{noon, "[Red][>5]0.0", "44076.50347222222"},
		{`<c><v>59</v></c><c><v>-1</v></c>`, "yyyy-mm-dd", "1900-02-28\t-1"},
		{`<c t="d"><v>2020-09-02T00:00:00</v></c>`, "d-mmm", "2-Sep"},
		{`<c><v>7.0000000000000007E-2</v></c><c><v>1.40453136E8</v></c>`, "General", "0.07\t140453136"},
		{`<c><v>12345678901234567890</v></c>`, "0.00E+00", "12345678901234567890"},
		{`<c t="s"><v>0</v></c>`, "d-mmm", "BRAF "},
		{`<c t="e"><f>NA()</f><v>#N/A</v></c><c><f>A1</f><v/></c>`, "", "#N/A\t=A1"},
		{`<c t="str"><f>C1</f><v/></c><c t="str"><f>A1</f></c>`, "", "\t=A1"},
		{`<c t="str"><f>A1</f><v>&#233;&#x1F9EC;_x0009__x005F_x0009_</v></c>`, "", "\"é🧬\t_x0009_\""},
		{`<c r="A1"/><x:c t='b' r='C1'><x:v>0</x:v></x:c><c r="Z1"/>`, "", "\t\tFALSE"},
		{strings.Repeat(sections, 10_000), "", strings.Repeat("\ta<b>&lt;c", 10_000)[1:]},
	} {
		styles := fmt.Sprintf(`<numFmt numFmtId="164" formatCode="%s"/><cellXfs><xf numFmtId="164"/></cellXfs>`,
			html.EscapeString(test.format))
		packed := madeWorkbook{sheets: []string{"<row>" + test.cells + "</row>"}, strings: runs, styles: styles}
		stored := packed
		stored.uncompressed = true

		for _, got := range p.readWorkbooks(packed.bytes(), stored.bytes()) {
			if got.Text != test.want+"\n" {
				p.Errorf("%.200s in the format %q reads as %.200q, want %.200q", test.cells, test.format, got, test.want)
			}
		}
	}
}

// damage returns a copy of a file with one fault.
func damage(random *rand.Rand, file []byte) []byte {
	file = slices.Clone(file)
	at := random.IntN(len(file))
	if random.IntN(2) == 0 {
		at = len(file) - 1 - at/8 // the archive's directory has no checksum
	}

	switch random.IntN(8) {
	case 0:
		return file[:at]
	case 1:
		return slices.Delete(file, at, at+1)
	case 2:
		copy(file[at:], "\xff\xff\xff\xff")
	default:
		file[at] ^= 1 << random.IntN(8)
	}
	return file
}

// A damaged archive gives the whole text or a refusal.
func testDamagedWorkbooks(p *page) {
	random := rand.New(rand.NewPCG(1, 2))
	rounds := 500
	if testing.Short() {
		rounds = 60
	}

	for _, writer := range writers {
		files := [][]byte{workbookFile(p.T, writer+".xlsx")}
		for range rounds {
			files = append(files, damage(random, files[0]))
		}

		readings := p.readWorkbooks(files...)
		if !strings.Contains(readings[0].Text, "2-Sep") {
			p.Fatalf("%s reads as %q", writer, readings[0])
		}
		for i, got := range readings {
			if got != readings[0] && !got.isRefusal() {
				p.Errorf("%s with fault %d reads as %q, want a refusal or %q", writer, i, got, readings[0].Text)
			}
		}
	}
}

// withPart returns a sound archive in which change has rewritten one file.
func withPart(t *testing.T, file []byte, name string, change func([]byte) []byte) []byte {
	t.Helper()
	source, err := zip.NewReader(bytes.NewReader(file), int64(len(file)))
	if err != nil {
		t.Fatal(err)
	}

	var changed bytes.Buffer
	archive := zip.NewWriter(&changed)
	for _, part := range source.File {
		content, err := fs.ReadFile(source, part.Name)
		if err != nil {
			t.Fatal(err)
		}
		if part.Name == name {
			content = change(content)
		}

		w, _ := archive.Create(part.Name) // the buffer takes everything
		w.Write(content)
	}

	archive.Close()
	return changed.Bytes()
}

var (
	tagOfValues    = regexp.MustCompile(`</?(?:row|c|v|si|t|cellXfs)(?: [^>]*[^/])?>`)
	attributeValue = regexp.MustCompile(`"[^"]*"`)
)

// replaceOne replaces a random match of a pattern.
func replaceOne(random *rand.Rand, xml []byte, pattern *regexp.Regexp, with string) []byte {
	matches := pattern.FindAllIndex(xml, -1)
	if matches == nil {
		return xml
	}

	match := matches[random.IntN(len(matches))]
	return slices.Concat(xml[:match[0]], []byte(with), xml[match[1]:])
}

// A faulty program can write a sound archive with faulty XML. If tags are lost, the reader must not move or drop cells.
// A changed value cannot be noticed, but must give some table or a refusal.
func testFaultyXML(p *page) {
	random := rand.New(rand.NewPCG(3, 4))
	rounds := 100
	if testing.Short() {
		rounds = 8
	}

	oddValues := []string{"", "0", "-1", "1.5", "1e9", "1048576", "A0", "XFE1", "s", "d", "length", "%", "&#99999999;"}
	faults := []struct {
		name       string
		keepsCells bool
		change     func([]byte) []byte
	}{
		{"a lost tag", true, func(xml []byte) []byte { return replaceOne(random, xml, tagOfValues, "") }},
		{"a lost end", true, func(xml []byte) []byte { return xml[:random.IntN(len(xml))] }},
		{"a changed byte", false, func(xml []byte) []byte { return damage(random, xml) }},
		{"an odd value", false, func(xml []byte) []byte {
			return replaceOne(random, xml, attributeValue, `"`+oddValues[random.IntN(len(oddValues))]+`"`)
		}},
	}

	sound := workbookFile(p.T, "libreoffice.xlsx")
	want := p.readWorkbooks(sound)[0]

	for _, part := range []string{"_rels/.rels", "xl/_rels/workbook.xml.rels", "xl/workbook.xml", "xl/styles.xml",
		"xl/sharedStrings.xml", "xl/worksheets/sheet2.xml"} {
		for _, fault := range faults {
			var files [][]byte
			for range rounds {
				files = append(files, withPart(p.T, sound, part, fault.change))
			}

			for _, got := range p.readWorkbooks(files...) {
				isTable := got.Text != "" && !strings.Contains(got.Text, "undefined")
				if fault.keepsCells {
					isTable = got == want
				}
				if !isTable && !got.isRefusal() {
					p.Errorf("%s with %s reads as %.300q, want a table or a refusal", part, fault.name, got)
				}
			}
		}
	}
}

// No cell may vanish because its place is impossible, or is that of another cell.
func testMisplacedCells(p *page) {
	for _, rows := range []string{
		`<row r="1"><c><v>1</v></c></row><row r="2.5"><c><v>2</v></c></row>`,
		`<row r="1"><c><v>1</v></c></row><row r="1"><c><v>2</v></c></row>`,
		`<row><c r="A1"><v>1</v></c><c r="A1"><v>2</v></c></row>`,
	} {
		if got := p.readWorkbooks(madeWorkbook{sheets: []string{rows}}.bytes())[0]; !got.isRefusal() {
			p.Errorf("%s reads as %q, want a refusal", rows, got)
		}
	}
}
