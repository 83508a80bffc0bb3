package origin

import (
	"bytes"
	"database/sql"
	"fmt"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"runtime"
	"runtime/debug"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/genomedb/sqlwatch"
	"mirrornet/pkg/genome/load"
	"mirrornet/pkg/origin/ensembl"
	"mirrornet/pkg/origin/ensembl/biomart"
	"mirrornet/pkg/origin/ensembl/table"
	"mirrornet/pkg/test/kit/fixture"
	"mirrornet/pkg/test/kit/mariadbtest"
)

// useCores lets a test read ahead on any machine, and under the race detector's -cpu 1.
func useCores(t *testing.T, cores int) {
	before := runtime.GOMAXPROCS(cores)
	t.Cleanup(func() { runtime.GOMAXPROCS(before) })
}

func TestIdleCores(t *testing.T) {
	useCores(t, 4)
	var isShort bool
	cfg := Config{Workers: 3, Budget: NewBudget(1 << 30), MemoryShort: func() bool { return isShort }}
	mirror := mustNew(t, Config{Upstream: http.NotFoundHandler(), Budget: cfg.Budget})

	synctest.Test(t, func(t *testing.T) {
		idle := newAdmission(cfg, nil).newIdleCores()
		check := func(situation string, want int) {
			if got := idle.count(); got != want {
				t.Errorf("%s: %d cores are idle, want %d", situation, got, want)
			}
		}
		check("fewer workers than cores", 3)

		other := permit{admission: newAdmission(cfg, nil)}
		if err := other.take(t.Context()); err != nil {
			t.Fatal(err)
		}
		check("a request for another hostname computes", 2)
		other.leave()
		other.leave()
		check("that request waits for its client", 3)

		for range 5 {
			request(mirror, "GET", "/favicon.ico", "")
		}
		check("short requests that need no worker", 0)
		time.Sleep(arrivalPeriod)
		check("one period later", 0)
		time.Sleep(arrivalPeriod)
		check("two periods later", 3)

		isShort = true
		check("memory is short", 0)
	})
}

// helpersRead reports whether a helper of package workahead sends a query while f runs.
func helpersRead(f func()) bool {
	var seen atomic.Bool
	defer sqlwatch.Start(func(sqlwatch.Statement) {
		if !seen.Load() && bytes.Contains(debug.Stack(), []byte(").help(")) {
			seen.Store(true)
		}
	})()

	f()
	return seen.Load()
}

// manyGenes is enough for five of the largest pages.
const manyGenes = 600

// loadManyGenes returns a data folder, and the path of its one database.
func loadManyGenes(t *testing.T) (dir, database string) {
	const gene = `1|s|gene|%[2]d|%[3]d|.|+|.|ID=G%[1]d;Name=N%[1]d;biotype=%[4]s;Dbxref=GeneID:%[1]d
1|s|mRNA|%[2]d|%[3]d|.|+|.|ID=T%[1]d;Parent=G%[1]d
1|s|CDS|%[2]d|%[3]d|.|+|0|ID=P%[1]d;Parent=T%[1]d
`
	var genes strings.Builder
	for i := range manyGenes {
		fmt.Fprintf(&genes, gene, i+1, 9*i+1, 9*i+9, []string{"protein_coding", "IG_V_gene"}[i%2])
	}

	write := func(name, text string) string {
		path := filepath.Join(t.TempDir(), name)
		if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		return path
	}

	dir = t.TempDir() + "/data/"
	_, err := load.Genome(t.Context(), load.GenomeConfig{DB: dir, Species: "homo_sapiens", Assembly: "A1", Release: 115,
		Annotation: write("genes.gff3", strings.ReplaceAll(genes.String(), "|", "\t")),
		FASTA:      write("dna.fa", ">1\n"+strings.Repeat("ATGAAATAA", manyGenes)+"\n")})

	files, _ := filepath.Glob(dir + "databases/*")
	if err != nil || len(files) != 1 {
		t.Fatalf("the load wrote %q: %v", files, err)
	}
	return dir, files[0]
}

// This test is here, and not in genestore, because the race detector watches this package.
func TestGeneModelsAreTheSameOnIdleCores(t *testing.T) {
	files := map[int][]byte{}
	for _, cores := range []int{1, 4} {
		useCores(t, cores)

		var path string
		helped := helpersRead(func() { _, path = loadManyGenes(t) })
		if helped != (cores > 1) {
			t.Errorf("on %d cores, helpers read: %t", cores, helped)
		}

		var err error
		if files[cores], err = os.ReadFile(path); err != nil {
			t.Fatal(err)
		}
	}

	if !bytes.Equal(files[1], files[4]) {
		t.Error("the files differ")
	}
}

func martTarget(filter string, attributes ...string) string {
	query := `<Query formatter="TSV"><Dataset name="hsapiens_gene_ensembl">` + filter
	for _, name := range attributes {
		query += `<Attribute name="` + name + `"/>`
	}
	return "/biomart/martservice?query=" + url.QueryEscape(query+"</Dataset></Query>")
}

func TestExportsAreTheSameOnIdleCores(t *testing.T) {
	useCores(t, 8)
	dir, path := loadManyGenes(t)
	genome := fixture.Open(t, dir)

	t.Run("folder", func(t *testing.T) { compareExports(t, genome) })

	t.Run("MariaDB with fewer connections than readers", func(t *testing.T) {
		if testing.Short() {
			t.Skip("database: the same tables in MariaDB")
		}
		file, err := sql.Open("sqlite", "file:"+path+"?mode=ro")
		if err != nil {
			t.Fatal(err)
		}
		defer file.Close()

		name := genome.Databases()[0].Name
		dump := filepath.Join(t.TempDir(), "table") // the schema gets the name of its folder, and Load reads table.sql
		fixture.ExportDump(t, file, name, dump)
		server := mariadbtest.Start(t)
		if err := server.Load(t.Context(), name, dump); err != nil {
			t.Fatal(err)
		}

		onServer, err := genomedb.Open(t.Context(), genomedb.Config{DSN: server.DSN(), Connections: 2})
		if err != nil {
			t.Fatal(err)
		}
		defer onServer.Close()
		compareExports(t, onServer)
	})
}

// compareExports asks an origin with idle cores, and one whose only worker is busy with the export itself.
func compareExports(t *testing.T, genome *genomedb.Registry) {
	modules := []ensembl.Module{biomart.Module(), table.Module()}
	idle := mustNew(t, Config{Modules: modules, Genome: genome, DeferExamples: true})
	busy := mustNew(t, Config{Modules: modules, Genome: genome, DeferExamples: true, Workers: 1})

	for _, target := range []string{
		martTarget("", "ensembl_gene_id", "entrezgene_id"),
		martTarget("", "ensembl_transcript_id", "transcript_length", "percentage_gene_gc_content"),
		martTarget(`<Filter name="biotype" value="protein_coding"/>`, "ensembl_gene_id", "exon_chrom_start"),
		martTarget("", "ensembl_transcript_id", "peptide"),
		"/table/homo_sapiens/transcripts?biotype=protein_coding",
		"/table/homo_sapiens/exons?limit=300",
		"/table/homo_sapiens/xrefs",
	} {
		ask := func(h *Handler) string { return request(h, "GET", target, "").Body.String() }

		// These come first, so that the helpers meet empty caches.
		answers := make([]string, 2)
		helped := helpersRead(func() {
			var clients sync.WaitGroup
			for i := range answers {
				clients.Go(func() { answers[i] = ask(idle) })
			}
			clients.Wait()
		})

		var want string
		helpedWhileBusy := helpersRead(func() { want = ask(busy) })
		if strings.Count(want, "\n") < manyGenes/2 {
			t.Fatalf("%s: too few rows: %.300s", target, want)
		}

		if !helped || helpedWhileBusy {
			t.Errorf("%s: the idle origin read ahead: %t; the busy one: %t", target, helped, helpedWhileBusy)
		}
		for _, got := range answers {
			if got != want {
				t.Errorf("%s: the answers differ:\n%.300s\n%.300s", target, got, want)
			}
		}
	}

	// Both origins share the cached object xrefs, which were read in several ranges.
	ids := request(idle, "GET", martTarget("", "ensembl_gene_id", "entrezgene_id"), "").Body.String()
	for i := 1; i <= manyGenes; i++ {
		if !strings.Contains(ids, fmt.Sprintf("G%d\t%[1]d\n", i)) {
			t.Fatalf("G%d lacks its Entrez ID", i)
		}
	}

	if helpersRead(func() { request(idle, "GET", "/table/homo_sapiens/genes?limit=10", "") }) {
		t.Error("a preview reads ahead")
	}
}
