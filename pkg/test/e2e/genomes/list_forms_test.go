package genomes

import (
	"context"
	"fmt"
	"strconv"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"mirrornet/pkg/origin"
	"mirrornet/pkg/origin/ensembl"
	vepmodule "mirrornet/pkg/origin/ensembl/vep"
	"mirrornet/pkg/origin/ensembl/vep/input"
	"mirrornet/pkg/protocol/apispec"
)

// site is a variant of chromosome 22 as VCF states it.
type site struct{ position, ref, alt string }

// listForm is a way to save variants. In row, the arguments are the sequence, position, REF, ALT and row number.
type listForm struct {
	name, titles, row string
	quotesCommas      bool
}

var listForms = []listForm{
	{name: "VCF", titles: "#CHROM\tPOS\tID\tREF\tALT\n", row: "%[1]s\t%[2]s\t.\t%[3]s\t%[4]s\n"},
	{name: "colons", row: "%[1]s:%[2]s:%[3]s:%[4]s\n"},
	{name: "dashes", row: "%[1]s-%[2]s-%[3]s-%[4]s\n"},
	{name: "write.csv", titles: `"","chr","pos","ref","alt","gene"` + "\n",
		row: `"%[5]d","%[1]s",%[2]s,"%[3]s","%[4]s",NA` + "\n"},
	{name: "write.table", titles: `"chr" "pos" "ref" "alt" "genotype"` + "\n",
		row: `"%[5]d" "%[1]s" %[2]s "%[3]s" "%[4]s" "TC"` + "\n"},
	{name: "to_csv", titles: ",CHROM,POS,REF,ALT,vaf\n", row: "%[5]d,%[1]s,%[2]s.0,%[3]s,%[4]s,0.5\n", quotesCommas: true},
	{name: "spreadsheet with semicolons", titles: "\ufeffGene;Chromosome;Position;Alt;Ref;VAF\r\n",
		row: "ARSA;%[1]s;%[2]s;%[4]s;%[3]s;0,5\r\n"},
	{name: "spreadsheet with tabs", titles: "Sample\tPos\tChr\tRef\tAlt\tNote\r\n",
		row: "HG 002\t%[2]s\t%[1]s\t%[3]s\t%[4]s\t\r\n", quotesCommas: true},
}

func (f listForm) write(sequence string, sites []site) string {
	text := []byte(f.titles)
	for i, v := range sites {
		if f.quotesCommas && strings.Contains(v.alt, ",") {
			v.alt = `"` + v.alt + `"`
		}
		text = fmt.Appendf(text, f.row, sequence, v.position, v.ref, v.alt, i+1)
	}
	return string(text)
}

// annotateList returns the rows of VEP's table for a file, and the remarks of the summary. Only a short
// list with colons may have lines in doubt.
func annotateList(t rapid.TB, s server, file string) (rows, remarks []string) {
	options := vepmodule.FileOptions{Table: vepmodule.TabTable, Assembly: new(input.Census),
		Fields: []string{"Location", "Allele", "Feature", "Consequence", "HGVSc", "HGVSp"},
		Remark: func(sentence string) { remarks = append(remarks, sentence) }}

	batch := origin.Batch{Target: vep + "/region?hgvs=1", Format: apispec.TSV, Local: options}
	isShortVote := strings.Contains(file, ":") && strings.Count(file, "\n") < 20
	batch.Notify = func(n ensembl.Notice) {
		if n.Code == "" || (n.Code == "ambiguous_input" && !isShortVote) || n.Code == "ref_mismatch" {
			t.Errorf("%.60q: %+v", file, n)
		}
	}

	var out strings.Builder
	config := origin.Config{Modules: []ensembl.Module{vepmodule.Module()}, Genome: s.registry}
	if err := batch.Run(context.Background(), config, strings.NewReader(file), &out); err != nil {
		t.Fatalf("%.60q: %v", file, err)
	}

	for line := range strings.Lines(out.String()) {
		if !strings.HasPrefix(line, "#") {
			rows = append(rows, strings.TrimPrefix(line, "chr"))
		}
	}
	return rows, remarks
}

// checkListForm requires the wanted rows of a form, and returns the remarks of its summary.
func checkListForm(t rapid.TB, s server, f listForm, sequence string, sites []site, want []string) []string {
	got, remarks := annotateList(t, s, f.write(sequence, sites))
	if len(got) != len(want) || len(got) < len(sites) {
		t.Fatalf("%s on %s: %d variants have %d rows, want %d", f.name, sequence, len(sites), len(got), len(want))
	}

	for i := range got {
		if got[i] != want[i] {
			t.Fatalf("%s on %s: got the row %q, want %q", f.name, sequence, got[i], want[i])
		}
	}
	return remarks
}

func TestHG002InEveryForm(t *testing.T) {
	s := serveReal(t, "human-chr22/ensembl111.gtf.gz")

	var sites []site
	for i, line := range strings.Split(readReal(t, "human-chr22/hg002.vcf.gz"), "\n") {
		isChosen := !testing.Short() || i%100 == 0
		if cells := strings.Split(line, "\t"); len(cells) > 4 && line[0] != '#' && isChosen {
			sites = append(sites, site{cells[1], cells[3], cells[4]})
		}
	}

	want, _ := annotateList(t, s, listForms[0].write("22", sites))
	for _, f := range listForms {
		for _, sequence := range []string{"22", "chr22"} {
			remarks := checkListForm(t, s, f, sequence, sites, want)

			namesReading := len(remarks) == 1 && strings.Contains(remarks[0], "from 1")
			if namesReading != (f.name == "colons") {
				t.Errorf("%s on %s: the summary has %q, want the reading once, and only for colons", f.name, sequence, remarks)
			}
		}
	}
	t.Logf("%d variants have the same %d rows in %d files", len(sites), len(want), 2*len(listForms))
}

func TestRandomVariantsInEveryForm(t *testing.T) {
	s := serveRows(t, geneRows("22", 0, "g", "t", ""), "22")

	randomSite := rapid.Custom(func(t *rapid.T) site {
		start := rapid.IntRange(0, len(cassette)-1).Draw(t, "start")
		ref := cassette[start:min(start+rapid.IntRange(1, 4).Draw(t, "length"), len(cassette))]
		alt := rapid.StringMatching("[ACGT]{1,4}").Filter(func(alt string) bool { return alt != ref }).Draw(t, "alt")
		return site{strconv.Itoa(start + 1), ref, alt}
	})

	rapid.Check(t, func(t *rapid.T) {
		sites := rapid.SliceOfN(randomSite, 1, 20).Draw(t, "sites")
		sites = append(sites, site{"101", "A", "G"}) // it fits only one reading
		sequence := rapid.SampledFrom([]string{"22", "chr22"}).Draw(t, "sequence")

		want, _ := annotateList(t, s, listForms[0].write("22", sites))
		for _, f := range listForms {
			checkListForm(t, s, f, sequence, sites, want)
		}
	})
}
