package info_test

import (
	"testing"

	"mirrornet/pkg/ensembl"
	"mirrornet/pkg/ensembl/goldentest"
	"mirrornet/pkg/ensembl/info"
)

// TestGolden compares the module with the Perl server's recorded responses.
func TestGolden(t *testing.T) {
	rep := goldentest.Run(t, []ensembl.Module{info.Module()}, goldentest.Groups("info", "info/assembly"))
	goldentest.Check(t, rep)
}

// The test databases state clinical significance, but do not list ClinVar as a source.
func TestLoadedWithoutClinVar(t *testing.T) {
	goldentest.CheckResponses(t, goldentest.Serve(t, info.Module(), goldentest.Genome(t)), map[string]string{
		"/info/variation/homo_sapiens?loaded=1": `200 .*"loaded":\["frequency","clinical_significance"\]`,
	})
}
