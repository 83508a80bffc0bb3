package phenotype_test

import (
	"net/http/httptest"
	"testing"

	"mirrornet/pkg/origin"
	"mirrornet/pkg/origin/ensembl"
	"mirrornet/pkg/origin/ensembl/phenotype"
	"mirrornet/pkg/test/kit/goldentest"
)

// BenchmarkAnswers sends sequential requests to the Perl server's test databases.
func BenchmarkAnswers(b *testing.B) {
	h, err := origin.New(origin.Config{Modules: []ensembl.Module{phenotype.Module()}, Genome: goldentest.Genome(b)})
	if err != nil {
		b.Fatal(err)
	}
	for name, target := range map[string]string{
		"gene":       "/phenotype/gene/homo_sapiens/FOXF2",
		"associated": "/phenotype/gene/homo_sapiens/FOXF2?include_associated=1;include_overlap=1",
		"region":     "/phenotype/region/homo_sapiens/6:1312000-1315000",
		"term":       "/phenotype/term/homo_sapiens/Brugada%20syndrome",
		"accession":  "/phenotype/accession/homo_sapiens/Orphanet:15",
	} {
		b.Run(name, func(b *testing.B) {
			r := httptest.NewRequest("GET", target, nil)
			r.Header.Set("Accept", "application/json")
			for b.Loop() {
				w := httptest.NewRecorder()
				if h.ServeHTTP(w, r); w.Code != 200 || w.Body.Len() < 10 {
					b.Fatalf("%d %s", w.Code, w.Body)
				}
			}
		})
	}
}
