package browser

import (
	"bytes"
	"compress/gzip"
	"encoding/base64"
	"encoding/binary"
	"fmt"
	"io"
	"os"
	"slices"
	"strconv"
	"strings"
	"testing"
	"unicode/utf16"
)

// testAnnotateReading checks what the page would send of each form of a file, or how it refuses the file.
func testAnnotateReading(t *testing.T, c *chromium) {
	const (
		header = "##fileformat=VCFv4.2\n" + vcfColumns + "\tFORMAT\tAnn\n"
		body   = "7\t100\tid\tA\tC\t9\tPASS\tDP=3\tGT\t0/1\n7\t200\t.\tG\tT\t.\t.\t.\tGT\t1\n"
		vcf    = header + body
		sent   = "7 100 . A C . . .|7 200 . G T . . ."
	)
	with := func(old, replacement string) []byte { return []byte(strings.ReplaceAll(vcf, old, replacement)) }
	blocks := bgzipped(vcf)

	cases := map[string]struct {
		file []byte
		want string // lines that are sent, or a part of the error
	}{
		"plain":            {[]byte(vcf), sent},
		"CRLF":             {with("\n", "\r\n\r\n"), sent},
		"CR":               {with("\n", "\r"), sent},
		"spaces":           {with("\t", "  "), sent},
		"commas":           {with("\t", ","), sent},
		"semicolons":       {with("\t", ";"), sent},
		"quotes":           {[]byte(`"` + strings.NewReplacer("\t", `","`, "\n", "\"\n\"").Replace(vcf) + `"`), sent},
		"titles without #": {with("#CHROM", "CHROM"), sent},
		"no header":        {[]byte(strings.TrimSpace(body)), sent},
		"byte-order mark":  {[]byte("\ufeff" + vcf), sent},
		"Windows-1252":     {with("Ann", "Ren\xe9e"), "encoding of this file is not utf-8"},
		"half a character": {[]byte(vcf + "#caf\xe9"), "encoding of this file is not utf-8"},
		"pasted CRLF":      {with("\tFORMAT", "\r\tFORMAT"), sent},
		"mixed line ends":  {[]byte(header + strings.ReplaceAll(body, "\n", "\r")), sent},
		"unmarked UTF-16":  {inUTF16(binary.LittleEndian, vcf), "UTF-16 without a byte-order mark"},
		"UTF-16LE":         {inUTF16(binary.LittleEndian, "\ufeff"+vcf), sent},
		"UTF-16BE":         {inUTF16(binary.BigEndian, "\ufeff"+vcf), sent},
		"gzip":             {gzipped(vcf, nil), sent},
		"joined gzip":      {slices.Concat(gzipped(header, nil), gzipped(body, nil)), sent},
		"bgzip":            {blocks, sent},

		"table": {[]byte("chr,pos,ref,alt,Ann\n7,100,A,C,0/1\n7,200,G,T,het\n"), "7 100 A C|7 200 G T"},
		"IDs":   {[]byte("rsid\tAnn\nrs1\t7\t100\tAG\nrs2 AG\nrs3, rs4\n"), "rs1|rs2|rs3 rs4"},
		"names": {[]byte("7-100-A-C,Ann\nNM_1.2:c.5A>G\tAnn\n\"7:g.1,000A>C\"\n"),
			"7-100-A-C|NM_1.2:c.5A>G|7:g.1,000A>C"},
		"VEP":      {[]byte("7 100 100 A/C - Ann\n7:100 A>C 0/1\n"), "7 100 100 A/C -|7:100 A>C"},
		"deletion": {[]byte("7\t1\t.\tN\t<DEL>\t.\t.\tBY=Ann;END=9\tGT\t0/1\n"), "7 1 . N <DEL> . . END=9"},
		"repeat": {[]byte("7\t1\t.\tA\t<STR9>\t.\t.\tEND=7;REF=2;RU=CAG;BY=Ann\n"),
			"7 1 . A <STR9> . . END=7;REF=2;RU=CAG"},
		"read count": {[]byte("7\t1\t.\tA\tA.\t.\t.\tREF=30;SVTYPE=BND\n"), "7 1 . A A. . . SVTYPE=BND"},

		"allele GT":    {[]byte("7 1 G GT\n7 2 GT G\n7 3 4 GT/- +\n"), "7 1 G GT|7 2 GT G|7 3 4 GT/- +"},
		"other titles": {[]byte("Marker,Ann,Bob\nrs1,AG,GG\n"), "rs1"},
		"spellings": {[]byte("APP V717I\nm.3243del\nNC_1.2:9:C:\n7:5-9:1/DUP\n"),
			"APP V717I|m.3243del|NC_1.2:9:C:|7:5-9:1/DUP"},

		"name before HGVS": {[]byte("Ann Lee\tNM_1.2:c.5A>G\nBob\t7:g.1,000A>C\n"), "NM_1.2:c.5A>G|7:g.1,000A>C"},

		"title above VCF": {[]byte("Table S1\n" + vcf), sent},
		"quoted cells":    {[]byte(`"rs1",3,"Ann"`), "rs1"},
		"quoted site":     {[]byte(`"7","100","A","C","0/1"`), "7 100 A C"},
		"VEP's heading":   {[]byte("Uploaded_variation\nrs1\n"), "rs1"},

		"sample first":      {[]byte("Sample\tChr\tPos\tRef\tAlt\nAnn\t7\t100\tA\tG\n"), "7 100 A G"},
		"no titles":         {[]byte("NA12878\t7\t100\tA\tG\n"), "asks for columns"},
		"cut gzip":          {gzipped(vcf, nil)[:60], "damaged or incomplete"},
		"bgzip without end": {blocks[:len(blocks)-28], "damaged or incomplete"},
		"BCF":               {bgzipped("BCF\x02\x02" + vcf), "a BCF file"},
		"Excel":             {[]byte("PK\x03\x04\x14\x00"), "an Excel workbook"},
		"binary":            {[]byte("\x89PNG\r\n\x1a\n"), "is not text"},
		"BED":               {[]byte("7\t100\t200\tpeak\n"), "asks for columns"},
		"patients":          {[]byte("name,born\nAnn,1970\n"), "asks for columns"},
		"words":             {[]byte("BRAF\nTP53\n"), "neither VCF nor a list"},
		"header":            {[]byte(header), "has no variants"},
	}

	p := openAnnotate(t, c, "", "human")
	for name, test := range cases {
		got := eval[string](p.page, fmt.Sprintf(`(async () => {
			const load = (name) => import(new URL('../annotate/' + name + '.js', document.querySelector('script[src]').src));
			const [{readInput}, {previewOf}, {Choice}, {proposeRoles}] =
				await Promise.all(['input', 'preview', 'choice', 'roles'].map(load));
			const file = new File([Uint8Array.from(atob(%q), (c) => c.charCodeAt(0))], 'file');

			return previewOf(file).then((preview) => {
				const choice = preview.table && new Choice(preview.table, proposeRoles(preview.table));
				if (choice?.lacking()) throw new Error('asks for columns');
				return readInput(file, preview, choice);
			}).then(
				({variants}) => variants.filter((v) => !v.isWithheld).map((v) => v.sent.replaceAll('\t', ' ')).join('|'),
				(error) => 'error: ' + error.message);
		})()`, base64.StdEncoding.EncodeToString(test.file)))

		isRefusal := strings.HasPrefix(got, "error: ") && strings.Contains(got, test.want)
		if got != test.want && !isRefusal {
			t.Errorf("%s: got %q, want %q", name, got, test.want)
		}
	}
}

func inUTF16(order binary.AppendByteOrder, text string) (b []byte) {
	for _, unit := range utf16.Encode([]rune(text)) {
		b = order.AppendUint16(b, unit)
	}
	return b
}

// gzipped returns one gzip member with an optional extra field.
func gzipped(text string, extra []byte) []byte {
	var b bytes.Buffer
	z := gzip.NewWriter(&b)
	z.Extra = extra

	io.WriteString(z, text)
	z.Close()
	return b.Bytes()
}

// bgzipped compresses a text as bgzip does, in at least three blocks and the end block.
func bgzipped(text string) (file []byte) {
	const (
		endBlock = "\x1f\x8b\x08\x04\x00\x00\x00\x00\x00\xff\x06\x00BC\x02\x00\x1b\x00" +
			"\x03\x00\x00\x00\x00\x00\x00\x00\x00\x00"
		sizeAt = 16
	)

	for piece := range slices.Chunk([]byte(text), min(len(text)/3, 60_000)) {
		block := gzipped(string(piece), []byte("BC\x02\x00\x00\x00"))
		binary.LittleEndian.PutUint16(block[sizeAt:], uint16(len(block)-1))
		file = append(file, block...)
	}
	return append(file, endBlock...)
}

// hg002 returns the text of a real VCF file for human chromosome 22.
func hg002(t *testing.T) string {
	t.Helper()

	file, err := os.ReadFile(genomeFile(t, "human-chr22/hg002.vcf.gz"))
	if err != nil {
		t.Fatal(err)
	}
	z, err := gzip.NewReader(bytes.NewReader(file))
	if err != nil {
		t.Fatal(err)
	}
	text, err := io.ReadAll(z)
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

// swapped returns the SNVs of a VCF file with REF and ALT exchanged, as PLINK may write them.
func swapped(vcf string) string {
	var b strings.Builder

	for line := range strings.Lines(vcf) {
		cells := strings.Split(line, "\t")
		if isRecord(line) {
			if len(cells[3]) != 1 || len(cells[4]) != 1 {
				continue
			}
			cells[3], cells[4] = cells[4], cells[3]
		}
		b.WriteString(strings.Join(cells, "\t"))
	}
	return b.String()
}

// shifted moves the records of a VCF file, as another assembly does.
func shifted(vcf string) string {
	var b strings.Builder

	for line := range strings.Lines(vcf) {
		cells := strings.Split(line, "\t")
		if isRecord(line) {
			position, _ := strconv.Atoi(cells[1])
			cells[1] = strconv.Itoa(position + 1234)
		}
		b.WriteString(strings.Join(cells, "\t"))
	}
	return b.String()
}
