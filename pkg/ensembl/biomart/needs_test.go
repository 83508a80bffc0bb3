package biomart

import (
	"strings"
	"testing"

	"mirrornet/pkg/ensembl/goldentest"
	"mirrornet/pkg/genomedb"
	"mirrornet/pkg/internal/martquery"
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
