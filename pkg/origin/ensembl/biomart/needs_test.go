package biomart

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/load"
	"mirrornet/pkg/protocol/advice"
	"mirrornet/pkg/protocol/martquery"
	"mirrornet/pkg/test/kit/fixture"
	"mirrornet/pkg/test/kit/goldentest"
)

func TestListsOmitWhatEnsemblLacks(t *testing.T) {
	fromGTF := func(species, assembly string) *genomedb.Registry {
		return files{species: species, assembly: assembly, annotation: gencodeGTF}.open(t)
	}

	for _, c := range []struct {
		name, species   string
		genome          *genomedb.Registry
		listed, omitted string // each is an attribute and a filter
	}{
		{"yeast's GTF", "saccharomyces_cerevisiae", fromGTF("saccharomyces_cerevisiae", "R64-1-1"),
			"pfam entrezgene_id transcript_tsl", "transcript_appris transcript_gencode_basic ccds phenotype_description"},
		{"human's GTF", human, fromGTF(human, "GRCh38"), "transcript_appris ccds pfam", "mgi_id"},
		{"a whole dump", human, goldentest.FolderOf(t, awkwardDatabases(t)), "hgnc_id", "merops sfld profile"},
	} {
		for _, kind := range []string{"attributes", "filters", "configuration"} {
			text := metadataText(t, c.genome, martquery.Metadata{Type: kind, Dataset: c.species + mainSuffix})

			for names, want := range map[string]bool{c.listed: true, c.omitted: false} {
				for name := range strings.FieldsSeq(names) {
					got := strings.Contains(text, "\n"+name+"\t") || strings.Contains(text, `internalName="`+name+`"`)
					if got != want {
						t.Errorf("%s: %s has %s: %t, want %t", c.name, kind, name, got, want)
					}
				}
			}
		}

		for name := range strings.FieldsSeq(c.omitted) {
			_, err := sortedRows(t, c.genome, name)
			if !isUsageError(err) || !strings.Contains(err.Error(), "has no") {
				t.Errorf("%s: %s gives the error %v, want its reason", c.name, name, err)
			}
		}
	}
}

func TestMANEIsListedOnlyForGRCh38(t *testing.T) {
	for assembly, species := range map[string]string{"GRCh38": human, "GRCh37": human, "GRCg7b": "gallus_gallus"} {
		genome := files{species: species, assembly: assembly, annotation: gencodeGTF}.open(t)
		text := metadataText(t, genome, martquery.Metadata{Type: "configuration", Dataset: species + mainSuffix})

		if got := strings.Contains(text, "mane_"); got != (assembly == "GRCh38") {
			t.Errorf("%s lists MANE: %t", assembly, got)
		}
	}
}

// withoutTable loads the awkward core database from a dump that lacks the file of a table.
func withoutTable(t *testing.T, absent string) *genomedb.Registry {
	const core = "homo_sapiens_core_115_1"
	c := load.Config{From: t.TempDir(), DB: t.TempDir() + "/data/", AllowMissing: true}

	texts := map[string]string{}
	for table := range strings.SplitSeq(strings.TrimSpace(awkwardDatabases(t)[core]), "\n\n") {
		definition, rows, _ := strings.Cut(table+"\n", "\n")
		texts["table.sql"] += "CREATE TABLE " + definition + ";\n"
		texts[strings.Fields(definition)[0]+".txt"] = strings.ReplaceAll(rows, "|", "\t")
	}
	delete(texts, absent+".txt")

	if err := os.Mkdir(filepath.Join(c.From, core), 0o755); err != nil {
		t.Fatal(err)
	}
	for name, text := range texts {
		if err := os.WriteFile(filepath.Join(c.From, core, name), []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
	}

	if _, err := load.Run(t.Context(), c); err != nil {
		t.Fatal(err)
	}
	return fixture.Open(t, c.DB)
}

func TestDataOfAMissingTableIsListedAndRefused(t *testing.T) {
	for table, names := range map[string]string{
		"xref":            "external_gene_name external_transcript_name interpro_description hgnc_id",
		"external_db":     "external_gene_source",
		"exon_transcript": "ensembl_exon_id transcript_length",
		"protein_feature": "pfam",
	} {
		genome := withoutTable(t, table)
		listed := humanList(t, genome, "attributes")

		for name := range strings.FieldsSeq(names) {
			rows, err := sortedRows(t, genome, name)
			if err == nil || !advice.EndsInCommand(err.Error()) {
				t.Errorf("without %s, %s gives %q and the error %v, want advice", table, name, rows, err)
			}
			if !strings.Contains(listed, "\n"+name+"\t") {
				t.Errorf("without %s, %s is not listed", table, name)
			}
		}
	}
}
