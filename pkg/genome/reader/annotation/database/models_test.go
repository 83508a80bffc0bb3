package database_test

import (
	"context"
	"crypto/sha256"
	"database/sql"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/load"
	"mirrornet/pkg/genome/reader/annotation"
	"mirrornet/pkg/genome/reader/annotation/database"
	"mirrornet/pkg/genome/reader/genestore"
	"mirrornet/pkg/test/kit/sharedtest"
)

const (
	testSpecies = "test_species"
	geneSpacing = 1000 // gene number n of the sequence "line" starts at n*geneSpacing + 1
)

// writeGenome writes a GFF3 file with its sequences. The sequence "line" has the given number of small genes on both
// strands, and one gene that spans them all. The sequence "circle" has a gene across its origin.
func writeGenome(t *testing.T, genes int) string {
	var b strings.Builder
	row := func(sequence, kind string, start, end int, strand byte, phase, attributes string) {
		fmt.Fprintf(&b, "%s\ttest\t%s\t%d\t%d\t.\t%c\t%s\t%s\n", sequence, kind, start, end, strand, phase, attributes)
	}
	transcript := func(sequence, gene, id string, start, end int, strand byte) {
		row(sequence, "mRNA", start, end, strand, ".", "ID="+id+";Parent="+gene)
		for _, exonStart := range []int{start, end - 29} {
			row(sequence, "exon", exonStart, exonStart+29, strand, ".", "Parent="+id)
			row(sequence, "CDS", exonStart, exonStart+29, strand, "0", "Parent="+id+";protein_id=p"+id)
		}
	}

	b.WriteString("##gff-version 3\n")
	length := genes * geneSpacing
	row("line", "gene", 500, length-100, '+', ".", "ID=long")
	transcript("line", "long", "long1", 500, length-100, '+')
	for n := range genes {
		id, start, strand := fmt.Sprint("g", n), n*geneSpacing+1, "+-"[n%2]
		row("line", "gene", start, start+199, strand, ".", "ID="+id+";Name=SYMBOL"+id)
		transcript("line", id, id+"a", start, start+199, strand)
		transcript("line", id, id+"b", start, start+99, strand)
	}

	row("circle", "region", 1, 1000, '+', ".", "ID=circle;Is_circular=true")
	row("circle", "gene", 801, 1100, '+', ".", "ID=around")
	transcript("circle", "around", "across", 801, 1100, '+')
	transcript("circle", "around", "before", 801, 900, '+')

	b.WriteString("##FASTA\n")
	r := rand.New(rand.NewPCG(1, 2))
	for i, name := range []string{"line", "circle"} {
		bases := make([]byte, []int{length, 1000}[i])
		for j := range bases {
			bases[j] = "ACGTacgt"[r.IntN(8)]
		}
		copy(bases[10:], "NNRy")
		fmt.Fprintf(&b, ">%s\n%s\n", name, bases)
	}

	file := filepath.Join(t.TempDir(), "genome.gff3")
	if err := os.WriteFile(file, []byte(b.String()), 0o644); err != nil {
		t.Fatal(err)
	}
	return file
}

// loadGenome loads a genome into a new folder or single file of that name. It returns the path.
func loadGenome(t *testing.T, name, annotationFile, fasta string) string {
	c := load.GenomeConfig{DB: t.TempDir() + "/" + name, Annotation: annotationFile, FASTA: fasta, Species: testSpecies,
		Assembly: "Test1"}
	if _, err := load.Genome(t.Context(), c); err != nil {
		t.Fatal(err)
	}
	return c.DB
}

func open(t *testing.T, path string) *genomedb.Registry {
	reg, err := genomedb.Open(t.Context(), genomedb.Config{SQLite: path})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { reg.Close() })
	return reg
}

// coldSource returns a source with a cache of its own.
func coldSource(t *testing.T, reg *genomedb.Registry, species string) *database.Source {
	s, _ := reg.Resolve(species)
	source, err := (&database.Cache{Memory: 1 << 30}).Source(t.Context(), reg, s, annotation.Ensembl)
	if err != nil {
		t.Fatal(err)
	}
	return source
}

// texts returns the first column of a query.
func texts(t *testing.T, db *genomedb.Database, query string) (all []string) {
	err := db.Each(t.Context(), query, nil, func(scan func(...any) error) error {
		var text string
		err := scan(&text)
		all = append(all, text)
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	return all
}

// contents is what a source has in an interval.
type contents struct {
	transcripts []annotation.Transcript
	omitted     []*database.Omitted
}

func read(ctx context.Context, s *database.Source, sequence string, start, end int) (c contents, err error) {
	list, err := s.Transcripts(ctx, sequence, start, end)
	if err != nil {
		return c, err
	}
	for _, t := range list {
		copied := *t
		copied.Predictions = nil // functions cannot be compared
		c.transcripts = append(c.transcripts, copied)
	}

	c.omitted, err = s.Omitted(ctx, sequence, start, end)
	return c, err
}

// compareSources compares each sequence with genes, first around some of its transcripts and then whole. It returns the
// number of transcripts.
func compareSources(t *testing.T, got, want *genomedb.Registry, species string) (transcripts int) {
	t.Helper()
	s, _ := want.Resolve(species)
	gotSource, wantSource := coldSource(t, got, species), coldSource(t, want, species)

	mustRead := func(s *database.Source, sequence string, start, end int) contents {
		c, err := read(t.Context(), s, sequence, start, end)
		if err != nil {
			t.Fatal(err)
		}
		return c
	}
	compare := func(sequence string, start, end int) {
		a, b := mustRead(gotSource, sequence, start, end), mustRead(wantSource, sequence, start, end)
		if !reflect.DeepEqual(a, b) {
			t.Fatalf("%s %s:%d-%d differs: it has %d transcripts and omits %d, want %d and %d", species, sequence, start,
				end, len(a.transcripts), len(a.omitted), len(b.transcripts), len(b.omitted))
		}
	}

	const all = 1 << 31
	for _, sequence := range texts(t, s.Core(),
		`SELECT DISTINCT s.name FROM {gene} g JOIN {seq_region} s ON s.seq_region_id = g.seq_region_id`) {
		whole := mustRead(coldSource(t, got, species), sequence, 1, all-1).transcripts
		for i := 0; i < len(whole); i += 1 + len(whole)/10 {
			compare(sequence, whole[i].End, whole[i].End+1)
			compare(sequence, whole[i].Start, whole[i].Start-1)
		}

		compare(sequence, 1, all-1)
		transcripts += len(whole)
	}
	return transcripts
}

// hasModels fails t unless each sequence with genes has stored models.
func hasModels(t *testing.T, reg *genomedb.Registry, species string) {
	t.Helper()
	s, _ := reg.Resolve(species)

	lacking := texts(t, s.Core(), `SELECT seq_region_id FROM {gene} EXCEPT SELECT id FROM {gene_model_index}`)
	if len(lacking) > 0 {
		t.Errorf("the sequences %v of %s have no stored models", lacking, species)
	}
}

// changed returns a copy of a folder's core database after a statement. The statement has @ for the database's name.
func changed(t *testing.T, folder, statement string) *genomedb.Registry {
	files, _ := filepath.Glob(filepath.Join(folder, "databases", "*.sqlite"))
	content, err := os.ReadFile(files[0])
	if err != nil {
		t.Fatal(err)
	}
	file := filepath.Join(t.TempDir(), "changed.sqlite")
	if err := os.WriteFile(file, content, 0o644); err != nil {
		t.Fatal(err)
	}

	db, err := sql.Open("sqlite", file+"?_pragma=synchronous(OFF)")
	if err != nil {
		t.Fatal(err)
	}
	name, _, _ := strings.Cut(filepath.Base(files[0]), ".")
	_, err = db.Exec(strings.ReplaceAll(statement, "@", name))
	if err := errors.Join(err, db.Close()); err != nil {
		t.Fatal(err)
	}
	return open(t, file)
}

func TestStoredModels(t *testing.T) {
	const genes = 20
	gff3 := writeGenome(t, genes)
	path := loadGenome(t, "folder/", gff3, "")
	folder, file := open(t, path), open(t, loadGenome(t, "file.sqlite", gff3, ""))

	t.Run("equal the tables", func(t *testing.T) {
		hasModels(t, folder, testSpecies)
		if n := compareSources(t, folder, file, testSpecies); n != 2*genes+2 {
			t.Errorf("%d transcripts, want %d", n, 2*genes+2)
		}
	})

	t.Run("need no other table", func(t *testing.T) {
		// An omitted transcript has no model, so its exons come from their table.
		var omitted []string
		for _, sequence := range []string{"line", "circle"} {
			c, err := read(t.Context(), coldSource(t, file, testSpecies), sequence, 1, 1e6)
			if err != nil {
				t.Fatal(err)
			}
			for _, o := range c.omitted {
				omitted = append(omitted, o.ID)
			}
		}

		compareSources(t, changed(t, path, `DELETE FROM "@.gene"; DELETE FROM "@.dna";
			DELETE FROM "@.exon" WHERE exon_id NOT IN (SELECT exon_id FROM "@.exon_transcript"
				JOIN "@.transcript" USING (transcript_id) WHERE stable_id IN ('`+strings.Join(omitted, "','")+`'))`),
			file, testSpecies)
	})

	t.Run("of another version are ignored", func(t *testing.T) {
		compareSources(t, changed(t, path, `UPDATE "@.gene_model_index" SET record = x'7f00'; DELETE FROM "@.gene_model"`),
			file, testSpecies)
	})

	t.Run("cross the origin", func(t *testing.T) {
		for position, want := range map[int]int{50: 1, 500: 0, 950: 1} {
			c, err := read(t.Context(), coldSource(t, folder, testSpecies), "circle", position, position)
			if err != nil || len(c.omitted) != want || len(c.transcripts) > 0 {
				t.Errorf("position %d has %+v, %v; want only %d omitted transcripts", position, c, err, want)
			}
		}
	})

	t.Run("report damage", func(t *testing.T) {
		for _, statement := range []string{
			`DELETE FROM "@.gene_model" WHERE id = 3`,
			`DELETE FROM "@.gene_model"`,
			`UPDATE "@.gene_model" SET record = (SELECT record FROM "@.gene_model" WHERE id = 4) WHERE id = 3`,
			`UPDATE "@.gene_model_index" SET record = substr(record, 1, length(record) - 1)`,
			`UPDATE "@.gene_model_index" SET record = x''`,
		} {
			_, err := read(t.Context(), coldSource(t, changed(t, path, statement), testSpecies), "line", 1, 1e6)
			if err == nil || !strings.Contains(err.Error(), "is damaged") {
				t.Errorf("after %s: %v", statement, err)
			}
		}
	})

	t.Run("keep their format", func(t *testing.T) {
		s, _ := folder.Resolve(testSpecies)
		records := slices.Concat(texts(t, s.Core(), `SELECT record FROM {gene_model_index} ORDER BY id`),
			texts(t, s.Core(), `SELECT record FROM {gene_model} ORDER BY id`))

		got := fmt.Sprintf("%d %.8x", genestore.Version, sha256.Sum256([]byte(strings.Join(records, ""))))
		if want := "1 a5de533e199ff1ff"; got != want {
			t.Errorf("the version and the hash of the records are %s, want %s. If the same tables give other records now, "+
				"raise genestore.Version", got, want)
		}
	})
}

func TestStoredModelsOfRealGenomes(t *testing.T) {
	for _, name := range []string{"demo/ensembl111.gtf.gz", "human-mt/ensembl.gff3.gz", "human-refseq/refseq.gff3.gz",
		"sars-cov-2/ensembl101.gff3.gz", "chloroplast/genes.gff3.gz"} {
		t.Run(name, func(t *testing.T) {
			annotationFile := sharedtest.Path(t, "genomes/"+name)

			fasta := filepath.Join(filepath.Dir(annotationFile), "genome.fa.gz")
			folder := open(t, loadGenome(t, "folder/", annotationFile, fasta))
			hasModels(t, folder, testSpecies)

			if compareSources(t, folder, open(t, loadGenome(t, "file.sqlite", annotationFile, fasta)), testSpecies) == 0 {
				t.Error("there are no transcripts")
			}
		})
	}
}

// matchesStoredModels compares the test databases with their stored models. They have contig assemblies, a patch,
// cross-references and domains.
func matchesStoredModels(t *testing.T, tables, folder *genomedb.Registry) {
	transcripts := 0
	for _, s := range folder.Species() {
		if s.Core().HasTable(genestore.IndexTable) {
			transcripts += compareSources(t, folder, tables, s.Name)
		}
	}
	if transcripts != 89 {
		t.Errorf("%d transcripts were compared, want 89", transcripts)
	}
}
