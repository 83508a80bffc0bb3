package homologytsv

import (
	"slices"
	"strings"
	"testing"
	"testing/iotest"

	"mirrornet/pkg/genome/genomedb/schema/homologyschema"
)

const (
	header = "gene_stable_id\tprotein_stable_id\tspecies\tidentity\thomology_type\thomology_gene_stable_id\t" +
		"homology_protein_stable_id\thomology_species\thomology_identity\tdn\tds\tgoc_score\twga_coverage\t" +
		"is_high_confidence\thomology_id\n"
	row   = "G1\tP1\thomo_sapiens\t34.3137\tortholog_one2one\tG2\tP2\tmus_musculus\t100\tNULL\tNULL\tNULL\t46.60\t1\t9\n"
	table = header + row
)

func readAll(text string) (records []Record, file File, err error) {
	file, err = Read(iotest.OneByteReader(strings.NewReader(text)), "f.tsv", func(r *Record) error {
		records = append(records, *r)
		return nil
	})
	return records, file, err
}

func TestFormsOfATable(t *testing.T) {
	want := []Record{{"homo_sapiens", "mus_musculus",
		homologyschema.Row{"G1", "P1", "34.3137", "ortholog_one2one", "G2", "P2", "100", "", "46.60", "1"}}}

	for name, text := range map[string]string{
		"plain":          table,
		"CRLF":           strings.ReplaceAll(table, "\n", "\r\n"),
		"CR":             strings.ReplaceAll(table, "\n", "\r"),
		"no last end":    strings.TrimSpace(table),
		"title":          "My orthologues\n\n" + table + "\t\t\n",
		"long title":     strings.Repeat("title\n", titleLines) + table,
		"joined":         header + table,
		"quoted CSV":     `"` + strings.TrimSuffix(strings.NewReplacer("\t", `","`, "\n", "\"\n\"").Replace(table), `"`),
		"decimal commas": strings.NewReplacer("\t", ";", ".", ",").Replace(table),
		"from R":         strings.NewReplacer("NULL", "NA", "46.60\t1", "46.6\tTRUE", "100", "100.0").Replace(table),
	} {
		got, file, err := readAll(text)
		if err != nil || !slices.Equal(got, want) || file.Unended != (name == "no last end") {
			t.Errorf("%s: %v, %+v, %v", name, got, file, err)
		}
	}
}

func TestEarlyFileLacksConfidence(t *testing.T) {
	text := strings.NewReplacer("\tis_high_confidence\thomology_id", "", "\t1\t9", "").Replace(table)

	got, file, err := readAll(text)
	if err != nil || len(got) != 1 || !slices.Equal(file.Lacks, []string{"is_high_confidence"}) {
		t.Errorf("%v, %+v, %v", got, file, err)
	}
}

func TestFaults(t *testing.T) {
	const bestHits = "ref_species\tref_assembly\tquery_species\tquery_assembly\tref_gene_stable_id\tref_gene_name\t" +
		"query_gene_stable_id\tquery_gene_name\thomology_type\tquery_perc_id\tquery_perc_cov\n"
	with := func(old, new string) string { return strings.Replace(table, old, new, 1) }

	for _, c := range []struct{ text, line, says string }{
		{"", "1", "no header"},
		{row, "1", "no header"},
		{"<html>Not found</html>\n", "1", "no header"},
		{bestHits, "1", "best hits"},
		{with("ortholog_one2one", "homolog_rbbh"), "2", "best hits"},
		{with("\tidentity", "\toverlap"), "1", "lacks identity"},
		{strings.ReplaceAll(table, "\n", "\r\n") + row[:30], "3", "cut off"},
		{with("34.3137", "NaN"), "2", "identity"},
		{with("34.3137", "100.1"), "2", "identity"},
		{with("34.3137", "-1"), "2", "identity"},
		{with("G1", ""), "2", "gene_stable_id"},
		{with("P2", `\N`), "2", "homology_protein_stable_id"},
		{with("homo_sapiens", ""), "2", "production name"},
		{strings.Repeat("title\n", titleLines+1) + table, "1", "no header"},
		{with("G2", "NULL"), "2", "homology_gene_stable_id"},
		{with("mus_musculus", "Mus musculus"), "2", "production name"},
		{with("\t1\t9", "\t2\t9"), "2", "is_high_confidence"},
	} {
		_, _, err := readAll(c.text)
		if err == nil || !strings.HasPrefix(err.Error(), "f.tsv:"+c.line+": ") || !strings.Contains(err.Error(), c.says) {
			t.Errorf("want %q in line %s: %v", c.says, c.line, err)
		}
	}
}

func TestCollection(t *testing.T) {
	for _, c := range []struct{ name, protein, want string }{
		{"mouse.Compara.116.protein_pig_breeds.homologies.tsv.gz", "", "protein_pig_breeds"},
		{"Compara.116.ncrna_default.homologies (1).tsv", "", "ncrna_default"},
		{"mouse_ncRNA.tsv", "", "ncrna_default"},
		{"mouse.tsv", "ENSMUST00000000001", "ncrna_default"},
		{"mouse.tsv", "ENSMUSP00000000001", "protein_default"},
	} {
		if got := Collection(c.name, c.protein); got != c.want {
			t.Errorf("%+v: %s", c, got)
		}
	}
}

// Each row that is accepted can be stored and read back.
func FuzzRead(f *testing.F) {
	f.Add(table)
	f.Add(strings.ReplaceAll(table, "\t", ","))

	f.Fuzz(func(t *testing.T, text string) {
		records, _, _ := readAll(text)
		for _, r := range records {
			if homologyschema.ParseLine(string(r.AppendLine(nil))) != r.Row {
				t.Errorf("%q changes when it is stored", r.Row)
			}
		}
	})
}
