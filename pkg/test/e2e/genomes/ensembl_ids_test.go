package genomes

import (
	"fmt"
	"net/http"
	"net/url"
	"os"
	"strings"
	"testing"

	"mirrornet/pkg/genome/load"
)

// featureIDs are the IDs of a gene, its transcript and its protein.
type featureIDs struct{ gene, transcript, protein string }

// imported has stable IDs of the forms that Ensembl imports, and the IDs that version 0.7.0 made of them.
var imported = []struct{ whole, short featureIDs }{
	{featureIDs{"gene-Sol1.1", "mRNA-Sol1.1.1", "CDS-Sol1.1.1"}, featureIDs{"Sol1.1", "mRNA-Sol1.1.1", "Sol1.1.1"}},
	{featureIDs{"gene-LOC2", "rna-XM_000002.3", "cds-XP_000002.3"}, featureIDs{"LOC2", "XM_000002", "XP_000002"}},
	{featureIDs{"id-LOC2", "rna-t3", "KAF0000003.1"}, featureIDs{"LOC2_2", "t3", "KAF0000003"}},
}

// importedFiles returns a load of those genes from Ensembl's GTF, and the path of its GFF3. Gene n has the symbol abcn.
func importedFiles(t *testing.T) (config load.GenomeConfig, gff3 string) {
	var gtfRows, gffRows string

	for n, ids := range imported {
		row := func(kind, attributes string) string {
			text := fmt.Sprintf("1\tcommunity\t%s\t%d\t%d\t.\t+\t0\t%s\n", kind, 300*n+101, 300*n+190, attributes)
			return strings.NewReplacer("$G", ids.whole.gene, "$T", ids.whole.transcript, "$P", ids.whole.protein,
				"$N", fmt.Sprint(n)).Replace(text)
		}

		const gene = `gene_id "$G"; gene_version "1"; gene_name "abc$N"; gene_source "community"; `
		gtfRows += row("gene", gene) + row("transcript", gene+`transcript_id "$T";`) +
			row("CDS", gene+`transcript_id "$T"; protein_id "$P";`)

		gffRows += row("gene", "ID=gene:$G;gene_id=$G;version=1;Name=abc$N;description=kinase%3B $N") +
			row("mRNA", "ID=transcript:$T;Parent=gene:$G;transcript_id=$T") +
			row("CDS", "ID=CDS:$P;Parent=transcript:$T;protein_id=$P")
	}

	config = load.GenomeConfig{DB: t.TempDir() + "/data/", Species: species, Assembly: assembly,
		Annotation: writeFile(t, "genes.gtf", gtfRows),
		FASTA:      writeFile(t, "genome.fa", ">1\n"+strings.Repeat(cassette, len(imported))+"\n")}
	return config, writeFile(t, "genes.gff3", gffRows)
}

// expectMart checks the whole result of a query for one attribute. An empty value keeps all rows.
func (s server) expectMart(t *testing.T, attribute, filter, value, want string) {
	t.Helper()

	query := fmt.Sprintf(`<Query><Dataset name="%s_gene_ensembl"><Filter name=%q value=%q/><Attribute name=%q/>`+
		`</Dataset></Query>`, species, filter, value, attribute)
	_, got := s.send(t, http.MethodGet, "/biomart/martservice?query="+url.QueryEscape(query), nil)
	if string(got) != want {
		t.Errorf("%s for %s=%s: got %q, want %q", attribute, filter, value, got, want)
	}
}

func TestEnsemblsIDsStayWhole(t *testing.T) {
	for _, format := range []string{"GTF", "GFF3"} {
		t.Run(format, func(t *testing.T) {
			config, gff3 := importedFiles(t)
			if format == "GFF3" {
				config.Annotation = gff3
			}
			s := serveConfig(t, config)

			for n, ids := range imported {
				s.expectFeatures(t, n, ids.whole, ids.whole)
				s.expectFeatures(t, n, ids.short, ids.whole)
			}

			s.expectMart(t, "ensembl_gene_id", "ensembl_gene_id", "loc2,gene-LOC2,none", "gene-LOC2\n")
			s.expectMart(t, "ensembl_gene_id", "ensembl_gene_id_version", "Sol1.1.1,LOC2.9", "gene-Sol1.1\n")
			s.expectMart(t, "ensembl_gene_id", "ensembl_transcript_id_version", "XM_000002.3", "gene-LOC2\n")
			s.expect(t, "/archive/id/LOC2", http.StatusOK, `"latest":"gene-LOC2.1"`)
			s.expect(t, "/archive/id/XM_000002.3", http.StatusOK, `"latest":"rna-XM_000002.3"`)
			s.expect(t, "/xrefs/symbol/"+species+"/LOC2", http.StatusOK, "gene-LOC2")
			s.expect(t, "/lookup/id/t3-E1", http.StatusOK, "Exon")
		})
	}
}

// expectFeatures asks for the features of gene n by some IDs.
func (s server) expectFeatures(t *testing.T, n int, asked, want featureIDs) {
	t.Helper()

	for _, f := range []struct{ filter, asked, want string }{
		{"ensembl_gene_id", asked.gene, want.gene},
		{"ensembl_transcript_id", asked.transcript, want.transcript},
		{"ensembl_peptide_id", asked.protein, want.protein},
	} {
		s.expectMart(t, f.filter, f.filter, f.asked, f.want+"\n")
		s.expect(t, "/lookup/id/"+f.asked, http.StatusOK, fmt.Sprintf(`"start":%d,`, 300*n+101))
		s.expect(t, "/sequence/id/"+f.asked, http.StatusOK, `"id":"`+f.want+`"`)
		s.expect(t, "/search/"+species+"?q="+f.asked, http.StatusOK, f.want)
	}

	transcript := `"transcript_id":"` + want.transcript + `"`
	for _, target := range []string{
		"/hgvs/" + asked.transcript + ":c.1A%3EC?strict=1",
		fmt.Sprintf("/region/1:%d/C?strict=1&transcript_id=%s", 300*n+101, asked.transcript),
	} {
		status, text := s.send(t, http.MethodGet, "/vep/"+species+target, nil)
		if !strings.Contains(string(text), transcript) || strings.Contains(string(text), "warning") {
			t.Errorf("%s: %d %s; want %s without a warning", target, status, text, transcript)
		}
	}
}

func TestDescriptionsBesideGTF(t *testing.T) {
	// The authority wins, an entry with another name describes nothing, and a short ID finds its gene.
	xrefs := writeFile(t, "xref.tsv", strings.ReplaceAll(`gene_stable_id|xref_id|xref_label|description|db_name
gene-Sol1.1|7|abc0|second|EntrezGene
gene-Sol1.1|ZDB-1|abc0|first|ZFIN
LOC2|HGNC:2|abc1|by a short ID|HGNC Symbol
id-LOC2|ZDB-3|other|unrelated|ZFIN
`, "|", "\t"))
	const fromXrefs = "first [Source:ZFIN;Acc:ZDB-1]\nby a short ID [Source:HGNC Symbol;Acc:HGNC:2]\n"

	t.Run("GFF3", func(t *testing.T) {
		config, gff3 := importedFiles(t)
		config.Xrefs, config.Descriptions = xrefs, gff3
		serveConfig(t, config).expectMart(t, "description", "ensembl_gene_id", "", "kinase; 0\nkinase; 1\nkinase; 2\n")
	})

	t.Run("cross-references", func(t *testing.T) {
		config, _ := importedFiles(t)
		config.Xrefs = xrefs
		serveConfig(t, config).expectMart(t, "description", "ensembl_gene_id", "", fromXrefs)
	})

	t.Run("added cross-references", func(t *testing.T) {
		config, _ := importedFiles(t)
		if _, err := load.Genome(t.Context(), config); err != nil {
			t.Fatal(err)
		}
		if _, err := load.Add(t.Context(), load.AddConfig{DB: config.DB, Xrefs: []string{xrefs}}); err != nil {
			t.Fatal(err)
		}
		serveLoaded(t, config.DB).expectMart(t, "description", "ensembl_gene_id", "", fromXrefs)
	})

	t.Run("added later", func(t *testing.T) { checkAddedDescriptions(t, xrefs) })

	t.Run("another file", func(t *testing.T) {
		config, _ := importedFiles(t)
		config.Descriptions = config.Annotation
		if _, err := load.Genome(t.Context(), config); err == nil {
			t.Error("a GTF file was accepted for the descriptions")
		}
	})
}

// A genome that gets its descriptions later answers as one that had them in its first load.
func checkAddedDescriptions(t *testing.T, xrefs string) {
	answers := func(db string) (all string) {
		s := serveLoaded(t, db)
		for _, target := range []string{
			"/table/" + species + "/genes?columns=gene_id,gene_name,gene_description,hgnc_id,entrez_id",
			"/table/" + species + "/xrefs?columns=gene_id,external_db,external_id,external_name,external_description",
			"/sequence/region/" + species + "/1:101..190",
		} {
			status, text := s.send(t, http.MethodGet, target, nil)
			all += fmt.Sprintf("%d %s\n", status, text)
		}
		return all
	}

	for _, c := range []struct{ name, db, xrefs string }{
		{"a folder", "/data/", ""}, {"a folder with cross-references", "/data/", xrefs}, {"a file", "/genome.db", xrefs},
	} {
		config, gff3 := importedFiles(t)
		rows, err := os.ReadFile(gff3)
		if err != nil {
			t.Fatal(err)
		}
		withSource := strings.Replace(string(rows), "kinase%3B 2", "kinase [Source:HGNC Symbol%3BAcc:HGNC:9]", 1)
		gff3 = writeFile(t, "sourced.gff3", withSource)

		config.DB, config.Xrefs = t.TempDir()+c.db, c.xrefs
		atOnce := config
		atOnce.DB, atOnce.Descriptions = t.TempDir()+c.db, gff3
		for _, config := range []load.GenomeConfig{config, atOnce} {
			if _, err := load.Genome(t.Context(), config); err != nil {
				t.Fatal(err)
			}
		}

		before := answers(config.DB)
		_, err = load.Add(t.Context(), load.AddConfig{DB: config.DB, Descriptions: config.Annotation})
		if got := answers(config.DB); err == nil || got != before {
			t.Errorf("%s: a GTF file gives the error %v and\n%s\nwant an error and\n%s", c.name, err, got, before)
		}

		report, err := load.Add(t.Context(), load.AddConfig{DB: config.DB, Descriptions: gff3})
		if err != nil || report.Descriptions != len(imported) {
			t.Fatalf("%s: %d descriptions (%v), want %d", c.name, report.Descriptions, err, len(imported))
		}
		if got, want := answers(config.DB), answers(atOnce.DB); got != want || !strings.Contains(got, "\tHGNC:9\t") {
			t.Errorf("%s: got\n%s\nwant HGNC:9 and\n%s", c.name, got, want)
		}
	}
}
