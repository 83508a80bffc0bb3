package genomes

import (
	"bytes"
	"cmp"
	"encoding/csv"
	"fmt"
	"maps"
	"math/rand/v2"
	"net/http"
	"net/http/httptest"
	"path/filepath"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"

	"mirrornet/pkg/genome/bio/effect"
	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/load"
	"mirrornet/pkg/origin"
	"mirrornet/pkg/test/kit/goldentest"
)

type span struct{ Start, End int }

// geneTable is a response of /variation/:species/gene/:gene.
type geneTable struct {
	GeneID   string `json:"gene_id"`
	Sequence string `json:"seq_region_name"`
	span
	Transcript struct {
		ID, MANE string
		Exons    []span
		CDS      *span
	}
	Flank         int
	ConsequenceIn string `json:"consequence_in"`
	Loaded, Notes []string
	Intronic      *int `json:"intronic_count"`
	Variants      []geneRow
}

type geneRow struct {
	ID       string
	OtherIDs []string `json:"other_ids"`
	span
	Ref, Alt, Consequence string
	Transcript            string `json:"transcript_id"`
	HGVSc, HGVSp          string
	Frequency             float64
	FrequencyIn           string   `json:"frequency_in"`
	Clinical              []string `json:"clinical_significance"`
}

func serveOrigin(t *testing.T, config origin.Config) server {
	t.Helper()

	config.Modules = quickModules()
	handler, err := origin.New(config)
	if err != nil {
		t.Fatal(err)
	}

	s := httptest.NewServer(handler)
	t.Cleanup(s.Close)
	return server{Server: s, registry: config.Genome}
}

// checkGeneTable compares a gene's table with /overlap, and with the stream of /vep that origin annotate writes. It
// returns the number of rows.
func checkGeneTable(t *testing.T, s server, species, gene string) int {
	t.Helper()
	table := get[geneTable](t, s, "/variation/"+species+"/gene/"+gene)

	type place struct {
		ID string
		span
	}
	others := get[[]place](t, s, fmt.Sprintf("/overlap/region/%s/%s:%d-%d?feature=variation", species, table.Sequence,
		max(table.Start-table.Flank, 1), table.End+table.Flank))

	for _, r := range table.Variants {
		for _, id := range append(r.OtherIDs, r.ID) {
			others = slices.DeleteFunc(others, func(p place) bool { return p.ID == id })
		}
	}
	if len(others) != *table.Intronic {
		t.Errorf("%s: /overlap has %d variants without a row, and the table counts %d", gene, len(others), *table.Intronic)
	}

	rows := slices.DeleteFunc(table.Variants, func(r geneRow) bool { return r.Consequence == "sequence_variant" })
	for i, inTranscripts := range annotateRows(t, s, species, table, rows) {
		var worst effect.Terms
		for _, cells := range inTranscripts {
			worst |= termsOf(cells["Consequence"])
		}

		r := rows[i]
		own := inTranscripts[r.Transcript]
		hasWorst := worst != 0 && r.Consequence == worst.Worst().String() && termsOf(own["Consequence"]).Has(worst.Worst())
		if !hasWorst || r.HGVSc != change(own["HGVSc"]) || r.HGVSp != change(own["HGVSp"]) {
			t.Errorf("%s: the table has %+v; the gene has %v, and that transcript %v", gene, r, worst, own)
		}
	}
	return len(rows)
}

func termsOf(cell string) (terms effect.Terms) {
	names := strings.FieldsFunc(cell, func(c rune) bool { return c == ',' || c == '&' })

	for term := range effect.Terms(1<<(effect.Intergenic+1) - 1).All() {
		if slices.Contains(names, term.String()) {
			terms |= effect.SetOf(term)
		}
	}
	return terms
}

// annotateRows returns, for each row, the cells of /vep for each transcript of the table's gene.
func annotateRows(t *testing.T, s server, species string, table geneTable,
	rows []geneRow) (byRow []map[string]map[string]string) {
	t.Helper()
	if len(rows) == 0 {
		return nil
	}

	var lines bytes.Buffer
	for _, r := range rows {
		fmt.Fprintf(&lines, "%s %d %d %s/%s +\n", table.Sequence, r.Start, r.End, r.Ref, r.Alt)
		byRow = append(byRow, map[string]map[string]string{})
	}

	request := httptest.NewRequest(http.MethodPost, "/vep/"+species+"/region?hgvs=1", &lines)
	request.Header.Set("Accept", "text/tab-separated-values")
	request.Header.Set("Content-Type", "text/plain")
	response := httptest.NewRecorder()
	s.Config.Handler.ServeHTTP(response, request)

	var header []string
	for line := range strings.Lines(response.Body.String()) {
		values := strings.Split(strings.TrimSuffix(line, "\n"), "\t")

		number, err := strconv.Atoi(values[0])
		if err != nil {
			header = values
			continue
		}

		cells := map[string]string{}
		for column, value := range values {
			cells[header[column]] = value
		}
		if cells["Gene"] == table.GeneID {
			byRow[number-1][cells["Feature"]] = cells
		}
	}
	return byRow
}

func TestGeneVariantsOfFiftyGenes(t *testing.T) {
	folder := realFile(t, "human-chr22")
	t.Parallel()

	s := serveConfig(t, load.GenomeConfig{DB: t.TempDir() + "/genome.sqlite", Species: species, Assembly: assembly,
		Annotation: filepath.Join(folder, "ensembl111.gtf.gz"), FASTA: filepath.Join(folder, "genome.fa.gz"),
		Variants: filepath.Join(folder, "hg002.vcf.gz"), Release: 111})

	genes := slices.Sorted(maps.Keys(gtfValues(readReal(t, "human-chr22/ensembl111.gtf.gz"), "gene_id", "\tgene\t")))
	rows := 0
	for _, i := range rand.New(rand.NewPCG(1, 2)).Perm(len(genes))[:50] {
		rows += checkGeneTable(t, s, species, genes[i])
	}

	t.Log(rows, "rows")
	if rows < 200 {
		t.Errorf("only %d rows were compared", rows)
	}
}

func TestGeneVariantsInDatabases(t *testing.T) {
	for name, c := range map[string]struct {
		open func(testing.TB) *genomedb.Registry
		gene string
	}{
		"sample":         {goldentest.SampleGenome, "BRAF"},
		"SQL":            {goldentest.Genome, "ENSG00000176515"},
		"compact tables": {goldentest.GenomeInFolder, "ENSG00000176515"},
	} {
		t.Run(name, func(t *testing.T) {
			s := serveOrigin(t, origin.Config{Genome: c.open(t)})
			if checkGeneTable(t, s, "human", c.gene) == 0 {
				t.Error("the table is empty")
			}
		})
	}
}

// serveMadeGenes serves a coding gene with the exons 201-230 and 601-630, and a non-coding one on the other strand. The
// genome has ACGT over and over, but AAAA at 205-208.
func serveMadeGenes(t *testing.T, records ...string) server {
	bases := []byte(strings.Repeat("ACGT", 250))
	copy(bases[200:], "ATGCAAAACG")

	const rows = `1 . gene 201 630 . + . ID=g;Name=TWIN
1 . mRNA 201 630 . + . ID=t;Parent=g
1 . CDS 201 230 . + 0 Parent=t
1 . CDS 601 630 . + 0 Parent=t
1 . ncRNA_gene 190 240 . - . ID=n;Name=TWIN
1 . lnc_RNA 190 240 . - . ID=nt;Parent=n
1 . exon 190 240 . - . Parent=nt
`
	tabs := strings.NewReplacer(" ", "\t")
	config := load.GenomeConfig{DB: t.TempDir() + "/genome.sqlite", Species: species, Assembly: assembly,
		Release: 115, Annotation: writeFile(t, "genes.gff3", tabs.Replace(rows)),
		FASTA: writeFile(t, "genome.fa", ">1\n"+string(bases)+"\n")}

	if len(records) > 0 {
		lines := "##fileformat=VCFv4.2\n#CHROM POS ID REF ALT QUAL FILTER INFO\n" + strings.Join(records, "\n") + "\n"
		config.Variants = writeFile(t, "known.vcf", tabs.Replace(lines))
	}
	return serveConfig(t, config)
}

var madeRecords = []string{
	"1 204 first CA C . . CLNSIG=Likely_pathogenic",
	"1 207 rs1 AA A . . AF=0.25",
	"1 213 =cmd A C,G,* . . AF=0.1,0.2,0.3",
	"1 217 filtered A C . LowQual .",
	"1 221 symbolic A <DEL> . . END=700",
	"1 305 border A AG . . .",
	"1 401 deep A C . . .",
	"1 501 long " + strings.Repeat("ACGT", 26) + " A . . .",
}

func TestGeneVariantRows(t *testing.T) {
	s := serveMadeGenes(t, madeRecords...)
	const path = "/variation/" + species + "/gene/"

	var got []string
	table := get[geneTable](t, s, path+"g")
	for _, r := range table.Variants {
		got = append(got, fmt.Sprint(r.ID, r.OtherIDs, r.span, r.Alt, " ", r.Frequency, r.FrequencyIn, r.Clinical))
	}

	want := []string{"rs1[first] {208 208}- 0.25cohort[likely_pathogenic]", "=cmd[] {213 213}C 0.1cohort[]",
		"=cmd[] {213 213}G 0.2cohort[]", "long[] {502 604}- 0[]"}
	if !slices.Equal(got, want) || *table.Intronic != 2 || *table.Transcript.CDS != (span{201, 630}) {
		t.Errorf("got %q, %d intronic variants and the CDS %v; want %q", got, *table.Intronic, table.Transcript.CDS, want)
	}

	checkGeneTable(t, s, species, "g")
	checkGeneTable(t, s, species, "n")
	s.expect(t, path+"n", 200, `"strand":-1`, `"hgvsc":"n.28T`, "non_coding_transcript_exon_variant")

	ofSymbol := get[struct{ ID string }](t, s, "/lookup/symbol/"+species+"/TWIN")
	other := map[string]string{"g": "n", "n": "g"}[ofSymbol.ID]
	s.expect(t, path+"twin", 200, `"gene_id":"`+ofSymbol.ID+`"`, `"notes":["2 genes`, ": "+other+".")
	if len(table.Notes) > 0 {
		t.Errorf("an ID means one gene, but its table has the notes %q", table.Notes)
	}

	s.expect(t, path+"g?transcript=nt", 400, "'nt'")
	s.expect(t, path+"none", 400, "'none'")

	_, text := s.send(t, http.MethodGet, path+"g?content-type=text/csv", nil)
	cells, err := csv.NewReader(bytes.NewReader(text)).ReadAll()
	if err != nil || len(cells) != 1+len(want) || cells[2][0] != "'=cmd" {
		t.Errorf("CSV: %v\n%s", err, text)
	}
}

func TestGeneVariantsThatAreNotLoaded(t *testing.T) {
	const path = "/variation/" + species + "/gene/g"
	serveMadeGenes(t).expect(t, path, 400, "origin load")

	s := serveMadeGenes(t, "1 401 deep A C . . .")
	s.expect(t, path, 200, `"loaded":[]`, `"variants":[]`, `"intronic_count":1`)

	s = serveMadeGenes(t, "1 901 elsewhere A C . . CLNSIG=Benign")
	s.expect(t, path, 200, `"loaded":["clinical_significance"]`)
}

// mirrorOf returns a mirror of a server that, like Ensembl's, takes "gene" for the ID of a variant. It counts the
// requests for /overlap.
func mirrorOf(t *testing.T, s server, overlaps *atomic.Int32) server {
	return serveOrigin(t, origin.Config{Upstream: http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if strings.HasPrefix(r.URL.Path, "/overlap/") {
			overlaps.Add(1)
		}
		if strings.Contains(r.URL.Path, "/gene/") {
			http.Error(w, `{"error":"gene not found for human"}`, http.StatusBadRequest)
			return
		}
		s.Config.Handler.ServeHTTP(w, r)
	})})
}

func TestGeneVariantsAtAMirror(t *testing.T) {
	var overlaps atomic.Int32
	s := serveOrigin(t, origin.Config{Genome: goldentest.SampleGenome(t)})
	mirror := mirrorOf(t, s, &overlaps)

	const path = "/variation/human/gene/"
	want := get[geneTable](t, s, path+"BRAF")

	for _, name := range []string{"BRAF", want.GeneID, want.GeneID + ".1"} {
		got := get[geneTable](t, mirror, path+name)

		sameAlleles := slices.EqualFunc(got.Variants, want.Variants, func(a, b geneRow) bool {
			return a.ID == b.ID && a.span == b.span && a.Alt == b.Alt && a.Consequence != ""
		})
		sameGene := reflect.DeepEqual(got.Transcript, want.Transcript) && *got.Intronic == *want.Intronic
		if !sameAlleles || !sameGene || got.ConsequenceIn != "any_gene" || slices.Contains(got.Loaded, "frequency") {
			t.Errorf("%s:\ngot  %+v\nwant %+v", name, got, want)
		}
	}

	mirror.expect(t, path+"BRAF?content-type=text/csv", 200, "any_gene")
	mirror.expect(t, path+"nothing", 400, "'nothing'")
	mirror.expect(t, "/openapi.json", 200, "/variation/{species}/gene/{gene}")
	mirrorOf(t, serveMadeGenes(t), &overlaps).expect(t, "/variation/"+species+"/gene/g", 400, "no known variants")

	// A server that has the endpoint answers and refuses by itself.
	mirror = serveOrigin(t, origin.Config{Upstream: s.Config.Handler})
	mirror.expect(t, path+"BRAF?transcript=other", 400, "'other'")
	mirror.expect(t, path+"BRAF", 200, `"consequence_in":"gene"`)
}

func TestMirrorAsksAroundTheExonsOfALongGene(t *testing.T) {
	const exons, step = 6, 20_000

	rows := fmt.Sprintf("1\t.\tgene\t101\t%d\t.\t+\t.\tID=g\n1\t.\tlnc_RNA\t101\t%[1]d\t.\t+\t.\tID=t;Parent=g\n",
		(exons-1)*step+200)
	vcf := "##fileformat=VCFv4.2\n#CHROM\tPOS\tID\tREF\tALT\tQUAL\tFILTER\tINFO\n"
	for i := range exons {
		rows += fmt.Sprintf("1\t.\texon\t%d\t%d\t.\t+\t.\tParent=t\n", i*step+101, i*step+200)

		ref := cmp.Or(map[int]string{3: strings.Repeat("A", step)}[i], "A") // the deletion reaches the next exon
		vcf += fmt.Sprintf("1\t%d\tnear%d\t%s\tC\t.\t.\t.\n", i*step+150, i, ref)
		vcf += fmt.Sprintf("1\t%d\tdeep%d\tA\tC\t.\t.\t.\n", i*step+step/2, i)
	}

	s := serveConfig(t, load.GenomeConfig{DB: t.TempDir() + "/genome.sqlite", Species: species, Assembly: assembly,
		Release: 115, Annotation: writeFile(t, "genes.gff3", rows), Variants: writeFile(t, "known.vcf", vcf),
		FASTA: writeFile(t, "genome.fa", ">1\n"+strings.Repeat("A", exons*step)+"\n")})
	checkGeneTable(t, s, species, "g")

	var overlaps atomic.Int32
	got := get[geneTable](t, mirrorOf(t, s, &overlaps), "/variation/"+species+"/gene/g")
	if len(got.Variants) != exons || got.Intronic != nil || overlaps.Load() != exons {
		t.Errorf("%d requests gave %d rows and the count %v", overlaps.Load(), len(got.Variants), got.Intronic)
	}
}
