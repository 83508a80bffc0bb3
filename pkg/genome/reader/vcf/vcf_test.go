package vcf_test

import (
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"mirrornet/pkg/genome/format/tabix"
	"mirrornet/pkg/genome/reader/vcf"
)

const (
	header = `##INFO=<ID=DP,Description="Depth, \"raw\"">` +
		"\n#CHROM\tPOS\tID\tREF\tALT\tQUAL\tFILTER\tINFO\tFORMAT\tA\tB\tC\n"
	record   = "chr1\t10\trs1;rs2\tACG\tA,T\t.\tPASS\tDP=3;DB\tGT:DP\t0|2:7\t./1\t3"
	settings = `{"collections": [{"id": 1, "species": "human", "chromosomes": [1], "strict_name_match": "1",
		"filename_template": "c###CHR###.vcf.gz", "population_prefix": "p:", "sample_populations": {"A": ["EUR"]}}]}`
)

// write writes a settings file next to a VCF file for chromosome 1.
func write(t *testing.T, text string) string {
	dir := t.TempDir()
	name, columns := filepath.Join(dir, "settings.json"), tabix.Columns{Sequence: 1, Start: 2, VCF: true}
	if err := errors.Join(os.WriteFile(name, []byte(text), 0o600),
		tabix.Write(filepath.Join(dir, "c1.vcf.gz"), []byte(header+record+"\n"), columns)); err != nil {
		t.Fatal(err)
	}
	return name
}

func TestRead(t *testing.T) {
	all, err := vcf.Open(write(t, "\ufeff"+settings))
	if err != nil {
		t.Fatal(err)
	}
	defer all.Close()
	c := all.ByID("1")
	got := fmt.Sprintln(c.Samples, c.Meta[0].Fields["Description"], c.StrictNameMatch, c.PopulationsOf("A"))
	for _, chromosome := range []string{"1", "2"} {
		err = errors.Join(err, c.Each(t.Context(), chromosome, 12, 20, func(r *vcf.Record) error {
			got += fmt.Sprintln(r.IDs, r.Alts, maps.Collect(r.InfoFields()), r.Sample(0))
			for _, sample := range []int{2, 0, 1} {
				got += fmt.Sprintln(r.Genotype(nil, sample))
			}
			return vcf.ErrStop
		}))
	}
	const want = `[A B C] Depth, "raw" true [p:EUR]
[rs1 rs2] [A T] map[DB: DP:3] [0|2 7]
[-1] false
[0 2] true
[-1 1] false
`
	if err != nil || got != want {
		t.Errorf("%v\n%s\nwant\n%s", err, got, want)
	}
}

func TestSettingsErrors(t *testing.T) {
	for _, c := range []struct{ old, new, want string }{
		{`"p:",`, `"p:"`, "line 2"},
		{`"collections"`, `"files"`, "lists no VCF files"},
		{`"id": 1,`, ``, `"id" is missing`},
		{`"id": 1,`, `"id": 1, "id": 2,`, `line 1: the name "id" occurs twice`},
		{`"species"`, `"specie"`, `unknown field "specie"`},
		{`"1"`, `"maybe"`, `"strict_name_match" is "maybe"; write 0 or 1`},
		{`[1]`, `[]`, `add a list like "chromosomes"`},
		{`[1]`, `[1, 2]`, "c2.vcf.gz"},
		{`"c#`, `"https://example.org/c#`, "is a URL"},
		{`["EUR"]`, `"EUR"`, `"sample_populations" is`},
		{`}]}`, `}, {"id": 1, "species": "human", "filename_template": "c1.vcf.gz"}]}`, `the same "id"`},
	} {
		_, err := vcf.Open(write(t, strings.Replace(settings, c.old, c.new, 1)))
		if err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%s for %s: %v, want %s", c.new, c.old, err, c.want)
		}
	}
}

func FuzzRecord(f *testing.F) {
	f.Add(record, uint8(0))
	f.Add(record+strings.Repeat("\t0|1\t1|1\t.", 40), uint8(50))
	f.Fuzz(func(t *testing.T, line string, skip uint8) {
		var r vcf.Record
		if r.Parse([]byte(line)) != nil {
			return
		}
		columns := strings.Split(line, "\t")
		for i := 0; 9+i < len(columns); i += 1 + int(skip) {
			if got := strings.Join(r.Sample(i), ":"); got != columns[9+i] {
				t.Fatalf("sample %d is %q, want %q", i, got, columns[9+i])
			}
			alleles, _ := r.Genotype([]int{0}, i)
			if slices.Min(alleles) < vcf.Missing || slices.Max(alleles) > len(r.Alts) {
				t.Fatalf("sample %d has the alleles %v of %v", i, alleles, r.Alts)
			}
		}
	})
}

func FuzzHeader(f *testing.F) {
	f.Add(header)
	f.Fuzz(func(t *testing.T, text string) {
		h, err := vcf.ParseHeader(strings.Split(text, "\n"))
		if err == nil && !strings.Contains(text, strings.Join(h.Samples, "\t")) {
			t.Errorf("samples %q", h.Samples)
		}
	})
}

func FuzzSettings(f *testing.F) {
	f.Add([]byte(settings))
	f.Fuzz(func(t *testing.T, text []byte) {
		if list, err := vcf.ParseSettings(text); err == nil && (list[0].ID == "" || list[0].FilenameTemplate == "") {
			t.Errorf("accepted %+v", list[0])
		}
	})
}
