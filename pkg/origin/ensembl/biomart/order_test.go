package biomart

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/test/kit/goldentest"
)

// withRows adds rows to the tables of a handwritten database. Each addition begins with a line that has the table's
// name, or the definition of a new table.
func withRows(tables string, additions ...string) string {
	list := strings.Split(strings.TrimSpace(tables), "\n\n")

	for _, addition := range additions {
		name, rows, _ := strings.Cut(strings.TrimSpace(addition), "\n")

		at := slices.IndexFunc(list, func(table string) bool { return strings.HasPrefix(table, name+" (") })
		if at < 0 {
			at = len(list)
			list = append(list, name)
		}
		list[at] += "\n" + rows
	}
	return strings.Join(list, "\n\n")
}

func humanOf(t *testing.T, tables string) *genomedb.Registry {
	return goldentest.FolderOf(t, map[string]string{"homo_sapiens_core_115_1": tables})
}

// rowsOf returns the lines of a [shortQuery], which must succeed.
func rowsOf(t *testing.T, genome *genomedb.Registry, query string) []string {
	t.Helper()

	body, err := resultOf(t, genome, shortQuery(t, query))
	if err != nil {
		t.Fatalf("%.200s: %v", query, err)
	}
	return strings.FieldsFunc(body, func(r rune) bool { return r == '\n' })
}

// scatteredGenome has more genes than a page, with IDs in another order than their keys. Each gene has three
// transcripts that share an exon. Names and external IDs belong to several features, and a feature has several.
func scatteredGenome(t *testing.T) *genomedb.Registry {
	const genes, firstKey, externalIDs = 140, 10, 200

	random := rand.New(rand.NewPCG(1, 2))
	numbers := random.Perm(20 * genes)
	id := func(prefix string) string {
		number := numbers[0]
		numbers = numbers[1:]
		return fmt.Sprint(prefix, []string{"a", "B", "_"}[number%3], number)
	}

	additions := []string{
		"external_db\n2|RefSeq_mRNA|1|RefSeq|\\N",
		"object_xref (object_xref_id int, ensembl_id int, ensembl_object_type varchar(20), xref_id int)\n1|1|Gene|1",
	}
	add := func(format string, args ...any) { additions = append(additions, fmt.Sprintf(format, args...)) }

	for x := firstKey; x < firstKey+2*externalIDs; x++ {
		add("xref\n%d|%d|%s|%s|0|\\N", x, 1+x%2, id("X"), id("N"))
	}
	symbol := func() int { return firstKey + 2*random.IntN(externalIDs) }

	for g := firstKey; g < firstKey+genes; g++ {
		add("gene\n%d|%s|1|1|6|32|1|protein_coding|lab|%d|%d|1|\\N", g, id("G"), symbol(), 3*g)
		add("exon\n%d|%s|1|1|6|17|1|-1|0", 1000+g, id("E"))
		add("object_xref\n%d|%d|Gene|%d\n%d|%[2]d|Gene|%[5]d", 10_000+g, g, symbol(), 20_000+g, symbol())

		for key := 3 * g; key < 3*g+3; key++ {
			biotype := []string{"protein_coding", "other"}[random.IntN(2)]
			add("transcript\n%d|%d|%s|1|1|6|32|1|%s|lab|\\N|%[1]d|1|1|\\N", key, g, id("T"), biotype)
			add("translation\n%d|%[1]d|%s|1|%d|4|%[1]d|6", key, id("P"), 1000+g)
			add("exon\n%d|%s|1|1|24|32|1|0|-1", key, id("E"))
			add("exon_transcript\n%d|%d|1\n%[2]d|%[2]d|2", 1000+g, key)
			add("object_xref\n%d|%[1]d|Transcript|%d\n%d|%[1]d|Transcript|%[4]d", key, symbol()+1, 30_000+key, symbol()+1)
		}
	}
	return humanOf(t, withRows(fileText(t, "../table/testdata/dna.txt"), additions...))
}

func firstCell(row string) string {
	cell, _, _ := strings.Cut(row, "\t")
	return cell
}

func byFirstCell(a, b string) int {
	return strings.Compare(strings.ToUpper(firstCell(a)), strings.ToUpper(firstCell(b)))
}

func withoutRepeats(rows []string) []string {
	seen := map[string]bool{}
	return slices.DeleteFunc(slices.Clone(rows), func(row string) bool {
		isRepeat := seen[row]
		seen[row] = true
		return isRepeat
	})
}

func TestRowsAreSortedByTheFilteredID(t *testing.T) {
	genome := scatteredGenome(t)

	for name := range strings.FieldsSeq("ensembl_gene_id ensembl_transcript_id_version ensembl_peptide_id " +
		"ensembl_exon_id external_gene_name hgnc_symbol refseq_mrna") {
		t.Run(name, func(t *testing.T) {
			listed := map[string]bool{}
			filters := "; transcript_biotype=protein_coding; " + name + "=unknown"
			for i, id := range rowsOf(t, genome, "UNIQUE "+name) {
				if i%10 != 0 {
					listed[id] = true
					filters += "," + strings.ToLower(id)
				}
			}

			checkSortedTable(t, genome, name, filters, listed)
			for _, sequence := range []string{"gene_exon_intron", "cdna", "gene_exon"} {
				checkSortedSequences(t, genome, sequence, name, filters)
			}
		})
	}
}

// checkSortedTable compares the rows of an ID filter with those of the whole table.
func checkSortedTable(t *testing.T, genome *genomedb.Registry, name, filters string, listed map[string]bool) {
	columns := name + " ensembl_gene_id ensembl_transcript_id"
	got := rowsOf(t, genome, columns+filters)
	if len(got) == 0 || !slices.IsSortedFunc(got, byFirstCell) {
		t.Errorf("the rows are not sorted by their first cell: %.12q", got)
	}

	want := slices.DeleteFunc(rowsOf(t, genome, columns+"; transcript_biotype=protein_coding"),
		func(row string) bool { return !listed[firstCell(row)] })
	if diff := cmp.Diff(slices.Sorted(slices.Values(want)), slices.Sorted(slices.Values(got))); diff != "" {
		t.Errorf("rows (-whole table +filtered)\n%s", diff)
	}

	var genes []string
	for _, row := range got {
		genes = append(genes, strings.Split(row, "\t")[1])
	}
	genes = withoutRepeats(genes)

	if diff := cmp.Diff(genes, rowsOf(t, genome, "UNIQUE ensembl_gene_id"+filters)); diff != "" {
		t.Errorf("unique rows without the ID's column (-want +got)\n%s", diff)
	}
	if count := rowsOf(t, genome, "COUNT"+filters); count[0] != fmt.Sprint(len(genes)) {
		t.Errorf("the count is %s, want %d", count, len(genes))
	}
}

// checkSortedSequences checks that each sequence comes once, at its first ID, and lists all its IDs.
func checkSortedSequences(t *testing.T, genome *genomedb.Registry, sequence, name, filters string) {
	subject := map[string]string{
		"gene_exon_intron": "ensembl_gene_id", "cdna": "ensembl_transcript_id", "gene_exon": "ensembl_exon_id",
	}[sequence]

	var wantOrder []string
	wantIDs := map[string][]string{}
	for _, row := range rowsOf(t, genome, "UNIQUE "+name+" "+subject+filters) {
		id, feature, _ := strings.Cut(row, "\t")
		wantOrder = append(wantOrder, feature)
		wantIDs[feature] = append(wantIDs[feature], id)
	}

	var order []string
	ids := map[string][]string{}
	for _, row := range rowsOf(t, genome, sequence+" "+subject+" "+name+filters) {
		cells := strings.Split(row, "\t")
		order = append(order, cells[1])
		ids[cells[1]] = slices.SortedFunc(strings.SplitSeq(cells[2], ";"), byFirstCell)
	}

	if diff := cmp.Diff(withoutRepeats(wantOrder), order) + cmp.Diff(wantIDs, ids); diff != "" {
		t.Errorf("%s (-want +got)\n%s", sequence, diff)
	}
}

func TestTheLongestListOfIDsGivesTheOrder(t *testing.T) {
	checkRows(t, goldentest.FolderOf(t, awkwardDatabases(t)), map[string]string{
		"ensembl_gene_id; ensembl_gene_id=G3,G2,G6; hgnc_symbol=SEPT2,ALPHA":       "G2|G3",
		"ensembl_gene_id; ensembl_gene_id=G3,G2; hgnc_symbol=SEPT2,ALPHA,X":        "G3|G2",
		"ensembl_transcript_id; ensembl_gene_id=G3; ensembl_exon_id=E5,E3,E1":      "T3|T5|T4",
		"ensembl_transcript_id; ensembl_transcript_id=T4; hgnc_symbol=SEPT2,ALPHA": "T4",
	})
}

// checkRows takes the results by query, with "|" between rows and "," between cells.
func checkRows(t *testing.T, genome *genomedb.Registry, results map[string]string) {
	t.Helper()

	for query, want := range results {
		got := strings.ReplaceAll(strings.Join(rowsOf(t, genome, query), "|"), "\t", ",")
		if got != want {
			t.Errorf("%s:\n got %s\nwant %s", query, got, want)
		}
	}
}
