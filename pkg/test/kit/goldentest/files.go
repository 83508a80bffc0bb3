package goldentest

import (
	"net/http"
	"strings"
	"testing"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/reader/refset"
	"mirrornet/pkg/genome/sample"
	"mirrornet/pkg/origin"
	"mirrornet/pkg/origin/ensembl"
	"mirrornet/pkg/test/kit/sharedtest"
)

// Config returns an origin's configuration for the sample genome or the test databases, with the variant files that
// belong to them. The files stay open until t ends.
func Config(t testing.TB, modules []ensembl.Module, genome *genomedb.Registry) origin.Config {
	t.Helper()
	collections := openCollections(t, variantSettings(t, genome)...)
	sets, err := referenceSets(t, genome)
	if err != nil {
		t.Fatal(err)
	}
	return origin.Config{Modules: modules, Genome: genome, VariantFiles: collections, ReferenceSets: sets}
}

// replayer is an origin that has the collections of the Perl server. That server has settings for each group of
// endpoints, and its /variation read no collection during the recording.
type replayer struct {
	*origin.Handler
	variation http.Handler
}

func recordedOrigin(cfg origin.Config) (*replayer, error) {
	h, err := origin.New(cfg)
	if err != nil {
		return nil, err
	}

	cfg.VariantFiles = nil
	variation, err := origin.New(cfg)
	return &replayer{h, variation}, err
}

func (h *replayer) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	if strings.HasPrefix(r.URL.Path, "/variation/") {
		h.variation.ServeHTTP(w, r)
		return
	}
	h.Handler.ServeHTTP(w, r)
}

func referenceSets(t testing.TB, genome *genomedb.Registry) (refset.Sets, error) {
	if genome.Data() != "" {
		return sample.ReferenceSets(t.Context(), genome)
	}
	return refset.Read(sharedtest.Path(t, "ensembl/test-genome-DBs/testdata/ga_data/ga_references.json"))
}

func variantSettings(t testing.TB, genome *genomedb.Registry) (files []string) {
	if genome.Data() != "" {
		file, err := sample.WriteVariantFiles(t.Context(), genome, t.TempDir())
		if err != nil {
			t.Fatal(err)
		}
		return []string{file}
	}
	for _, name := range []string{"ld_vcf_config.json", "haplotypes_vcf_config.json", "ga_data/ga_vcf_config.json"} {
		files = append(files, sharedtest.Path(t, "ensembl/test-genome-DBs/testdata/"+name))
	}
	return files
}
