package biomart

import (
	"bytes"
	"flag"
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/reader/genetable"
	"mirrornet/pkg/origin/ensembl"
	"mirrornet/pkg/protocol/advice"
	"mirrornet/pkg/protocol/martquery"
	"mirrornet/pkg/test/kit/goldentest"
)

var update = flag.Bool("update", false, "rewrite the golden files")

const humanDataset = "hsapiens_gene_ensembl"

// shortQuery reads a query of the human dataset: settings in capitals and attributes, then each filter after a ";".
// A boolean filter ends in + or -.
func shortQuery(t testing.TB, text string) *martquery.Query {
	t.Helper()

	settings := map[string]string{"CSV": `formatter="CSV"`, "FASTA": `formatter="FASTA"`, "HEADER": `header="1"`,
		"UNIQUE": `uniqueRows="1"`, "COUNT": `count="1"`, "STAMP": `completionStamp="1"`}
	parts := strings.Split(text, ";")

	var top, elements string
	for word := range strings.FieldsSeq(parts[0]) {
		if settings[word] != "" {
			top += " " + settings[word]
		} else {
			elements += `<Attribute name="` + word + `"/>`
		}
	}

	for _, f := range parts[1:] {
		name, values, hasValues := strings.Cut(strings.TrimSpace(f), "=")
		if hasValues {
			elements += `<Filter name="` + name + `" value="` + values + `"/>`
			continue
		}

		last := len(name) - 1
		elements += fmt.Sprintf(`<Filter name="%s" excluded="%d"/>`, name[:last], strings.IndexByte("+-", name[last]))
	}

	q, err := martquery.Parse(`<Query` + top + `><Dataset name="` + humanDataset + `">` + elements + `</Dataset></Query>`)
	if err != nil {
		t.Fatalf("%s: %v", text, err)
	}
	return q
}

// resultOf returns the body of a query's response, or the error that comes before its first byte.
func resultOf(t testing.TB, genome *genomedb.Registry, q *martquery.Query) (string, error) {
	t.Helper()

	a, err := answer(t.Context(), ensembl.Call{Genome: genome}, q)
	if err != nil {
		if !isUsageError(err) {
			t.Fatalf("%+v: %v", q, err)
		}
		return "", err
	}

	var body bytes.Buffer
	if err := a.Stream.Write(t.Context(), &body); err != nil {
		t.Fatalf("%+v: the response fails after it has begun: %v", q, err)
	}
	return body.String(), nil
}

func fileText(t testing.TB, name string) string {
	t.Helper()

	text, err := os.ReadFile(name)
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

func checkGoldenFile(t *testing.T, name, got string) {
	t.Helper()

	if *update && !strings.HasSuffix(t.Name(), "MariaDB") {
		if err := os.WriteFile(name, []byte(got), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	if diff := cmp.Diff(fileText(t, name), got); diff != "" {
		t.Errorf("%s (-want +got)\n%s", name, diff)
	}
}

// awkwardDatabases returns a genome with a patch, a circular sequence, a retired gene, shared names, a lab's own
// external databases, and text that trips up readers of tables.
func awkwardDatabases(t *testing.T) map[string]string {
	return map[string]string{
		"homo_sapiens_core_115_1": fileText(t, "testdata/awkward_core.txt"),
		"ensembl_ontology_115":    fileText(t, "testdata/awkward_ontology.txt"),
	}
}

// Each line of the golden file that starts with ">" is a query. Its result follows.
func TestQueries(t *testing.T) {
	const golden = "testdata/queries.txt"

	goldentest.OnGenomes(t, awkwardDatabases(t), func(t *testing.T, genome *genomedb.Registry) {
		data := genome.Advice(human)
		withoutAdvice := strings.NewReplacer(data.NoCoreTables().Remedy, "ADVICE", data.NoExternalIDs().Remedy, "ADVICE")

		var got strings.Builder
		for line := range strings.Lines(fileText(t, golden)) {
			text, isQuery := strings.CutPrefix(strings.TrimSpace(line), "> ")
			if !isQuery {
				continue
			}

			body, err := resultOf(t, genome, shortQuery(t, text))
			if err != nil {
				body = "ERROR " + withoutAdvice.Replace(err.Error()) + "\n"
			}
			fmt.Fprintf(&got, "> %s\n%s\n", text, body)
		}
		checkGoldenFile(t, golden, got.String())
	})
}

func humanSchema(t testing.TB, genome *genomedb.Registry) *schema {
	t.Helper()

	s, err := findDataset(ensembl.Call{Genome: genome}, humanDataset).schema(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	return s
}

func TestEveryAttribute(t *testing.T) {
	t.Run("sample", func(t *testing.T) { checkEveryAttribute(t, goldentest.SampleGenome(t)) })
	t.Run("awkward", func(t *testing.T) { checkEveryAttribute(t, goldentest.FolderOf(t, awkwardDatabases(t))) })
}

// checkEveryAttribute checks that each attribute has a value in some row, or is refused with the reason. An ID filter
// must find the rows that show its value.
func checkEveryAttribute(t *testing.T, genome *genomedb.Registry) {
	s := humanSchema(t, genome)

	for _, a := range s.attributes {
		if a.sequence != nil || a.pointer || a.pages == homologPage {
			continue
		}

		column, err := resultOf(t, genome, shortQuery(t, "UNIQUE "+a.name))
		switch {
		case err != nil:
			isExplained := advice.EndsInCommand(err.Error()) || strings.Contains(err.Error(), "whatever is loaded")
			if !isExplained || !strings.Contains(err.Error(), a.name) {
				t.Errorf("%s: %v", a.name, err)
			}
		case column == "":
			t.Errorf("%s is empty in all rows", a.name)
		default:
			value, _, _ := strings.Cut(column, "\n")
			checkFilterFinds(t, s, a.name, value)
		}
	}
}

func checkFilterFinds(t *testing.T, s *schema, name, value string) {
	f := s.filter(name)
	if f == nil || f.kind != idListFilter {
		return
	}

	rowsWithValue := func(query string) []string {
		body, err := resultOf(t, s.genome, shortQuery(t, query))
		if err != nil {
			t.Fatal(err)
		}

		lacksValue := func(line string) bool { return !strings.HasPrefix(strings.ToLower(line), strings.ToLower(value)+"\t") }
		return slices.DeleteFunc(slices.Sorted(strings.Lines(body)), lacksValue)
	}

	all := "UNIQUE " + name + " ensembl_gene_id"
	if diff := cmp.Diff(rowsWithValue(all), rowsWithValue(all+";"+name+"="+value)); diff != "" {
		t.Errorf("%s=%s (-without +with the filter)\n%s", name, value, diff)
	}
}

// wideGenome returns a core database whose genes have the same records in four external databases.
func wideGenome(t *testing.T, genes, records int) string {
	var tables []string
	for table := range strings.SplitSeq(fileText(t, "testdata/awkward_core.txt"), "\n\n") {
		definition, _, _ := strings.Cut(table, "\n")
		rows := []string{definition}

		switch strings.Fields(definition)[0] {
		case "gene":
			for g := range genes {
				rows = append(rows, fmt.Sprintf(`%d|G%[1]d|1|3|1|9|1|lncRNA|lab|\N|0|1|\N`, g+1))
			}
		case "transcript":
			for g := range genes {
				rows = append(rows, fmt.Sprintf(`%d|%[1]d|T%[1]d|1|3|1|9|1|lncRNA|lab|\N|\N|1`, g+1))
			}
		case "xref":
			for x := range 4 * records {
				rows = append(rows, fmt.Sprintf(`%d|%d|X%[1]d|X%[1]d|0|\N`, x+1, []int{1, 2, 5, 8}[x%4]))
			}
		case "object_xref":
			for row := range genes * 4 * records {
				rows = append(rows, fmt.Sprintf("%d|%d|Gene|%d", row+1, row%genes+1, row/genes+1))
			}
		default:
			rows = []string{table}
		}
		tables = append(tables, strings.Join(rows, "\n"))
	}
	return strings.Join(tables, "\n\n")
}

func TestLimitOfRows(t *testing.T) {
	const genes, records = 130, 25 // 130 × 25⁴ is just above the limit
	const wide = "hgnc_id entrezgene_id mim_gene_accession labstock_2"

	databases := map[string]string{"homo_sapiens_core_115_1": wideGenome(t, genes, records)}
	genome := goldentest.FolderOf(t, databases)

	var most []string
	for g := range maxRows / (records * records * records * records) {
		most = append(most, fmt.Sprint("G", g+1))
	}

	for query, isRefused := range map[string]bool{
		wide:             true,
		"UNIQUE " + wide: true,
		"COUNT " + wide:  false,
		wide + "; ensembl_gene_id=" + strings.Join(most, ","): false,
		wide + "; hgnc_id=X1":                      false,
		"hgnc_id entrezgene_id mim_gene_accession": false,
	} {
		_, err := answer(t.Context(), ensembl.Call{Genome: genome}, shortQuery(t, query))
		if (err != nil) != isRefused || (isRefused && err.Error() != tooManyRows().Error()) {
			t.Errorf("%.90s: %v", query, err)
		}
	}
}

func TestLimitOfSequenceNames(t *testing.T) {
	genome := goldentest.SampleGenome(t)

	list := func(format string, count int) string {
		values := make([]string, count)
		for i := range values {
			values[i] = fmt.Sprintf(format, i+1)
		}
		return strings.Join(values, ",")
	}

	for filters, isRefused := range map[string]bool{
		"chromosome_name=" + list("S%d", maxSequenceNames+1):                             true,
		"chromosomal_region=" + list("S%d:1:9", maxSequenceNames+1):                      true,
		"chromosome_name=7; chromosomal_region=" + list("S%d:1:9", maxSequenceNames):     true,
		"chromosome_name=7; chromosomal_region=" + list("7:%d:9000", 2*maxSequenceNames): false,
	} {
		_, err := resultOf(t, genome, shortQuery(t, "ensembl_gene_id;"+filters))
		if (err != nil) != isRefused {
			t.Errorf("%.60s: %v", filters, err)
		}
	}
}

func TestRowsNeedNoAllocation(t *testing.T) {
	genome := goldentest.SampleGenome(t)
	q := shortQuery(t, "UNIQUE ensembl_transcript_id_version description ensembl_exon_id cds_start hgnc_symbol "+
		"uniprotswissprot go_id name_1006; transcript_biotype=protein_coding")

	p, err := newPlan(t.Context(), findDataset(ensembl.Call{Genome: genome}, humanDataset), q, q.Datasets[0])
	if err != nil {
		t.Fatal(err)
	}

	// AllocsPerRun counts for the whole process, and rounds its mean down. Many runs leave other goroutines out.
	const runs = 1000

	lines := 0
	add := func([]byte) error {
		lines++
		return nil
	}

	err = p.eachGene(t.Context(), func() error { return nil }, func(r *run, g *genetable.Gene) (err error) {
		lines = 0
		allocations := testing.AllocsPerRun(runs, func() { err = r.allLines(t.Context(), g, add) })
		if allocations > 0 {
			t.Errorf("%s: %v allocations for %d lines", g.ID, allocations, lines/(runs+1))
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
}
