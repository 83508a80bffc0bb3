package goldentest

import (
	"errors"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"mirrornet/pkg/genome/format/tabix"
	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/reader/vcf"
	"mirrornet/pkg/origin"
	"mirrornet/pkg/origin/ensembl"
)

// WithRecords returns an origin with one human VCF collection. Each record has the space-separated columns CHROM, POS,
// ID, REF and ALT, followed by genotypes. The samples S0, S1 … form the population P. settings holds further JSON
// fields of the collection.
func WithRecords(t testing.TB, m ensembl.Module, genome *genomedb.Registry, settings string,
	records ...string) http.Handler {
	t.Helper()
	table, members := "#CHROM POS ID REF ALT QUAL FILTER INFO FORMAT", []string{}
	for i := range len(strings.Fields(records[0])) - 5 {
		table, members = table+fmt.Sprintf(" S%d", i), append(members, fmt.Sprintf(`"S%d": ["P"]`, i))
	}
	for _, r := range records {
		table += "\n" + strings.Join(slices.Insert(strings.Fields(r), 5, ". . . GT"), " ")
	}
	name := filepath.Join(t.TempDir(), "cohort")
	text := fmt.Appendf(nil, `{"collections": [{"id": "test", "species": "human", "filename_template": "cohort.vcf.gz",
		"sample_populations": {%s}, %s}]}`, strings.Join(members, ","), settings)
	if err := errors.Join(os.WriteFile(name, text, 0o600), tabix.Write(name+".vcf.gz",
		[]byte(strings.ReplaceAll(table, " ", "\t")), tabix.Columns{Sequence: 1, Start: 2, VCF: true})); err != nil {
		t.Fatal(err)
	}
	cfg := origin.Config{Modules: []ensembl.Module{m}, Genome: genome, VariantFiles: openCollections(t, name)}
	h, err := origin.New(cfg)
	if err != nil {
		t.Fatal(err)
	}
	return h
}

func openCollections(t testing.TB, settingsFiles ...string) vcf.Collections {
	collections, err := vcf.Open(settingsFiles...)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { collections.Close() })
	return collections
}
