package organismsite

import (
	"fmt"
	"os"
	"strings"
	"testing"
)

// indexOf returns an index with a genome for each text: its species, its accession and the providers of its gene sets.
// The provider "none" lists no files.
func indexOf(genomes ...string) string {
	var species []string

	for _, genome := range genomes {
		words := strings.Fields(genome)

		var providers []string

		for _, name := range words[2:] {
			files := `"genes.gtf.gz": "x"`
			if name == "none" {
				files = ""
			}

			providers = append(providers,
				fmt.Sprintf(`%q: {"d": {"paths": {"genebuild": {"files": {"annotations": {%s}}}}}}`, name, files))
		}

		species = append(species, fmt.Sprintf(`%q: {"assemblies": {%q: {"genebuild_providers": {%s}}}}`,
			words[0], words[1], strings.Join(providers, ",")))
	}

	return `{"species": {` + strings.Join(species, ",") + "}}"
}

func TestOrderOfASearch(t *testing.T) {
	s := newTestSite(t)
	s.Cache = ""
	s.change(func() {
		s.files["/species.json"] = indexOf("apex A p", "b_ape B p", "a_ape D p", "a__ape C p", "c_ape E r q p none",
			"ape F p", "cat G p", "d_ape H none")
	})

	for query, want := range map[string]string{"ape": "F E C D B A", "": "E C D F A B G"} {
		genomes, err := s.Search(t.Context(), query)

		var got []string

		for _, g := range genomes {
			got = append(got, g.Accession)

			if g.Accession == "E" && fmt.Sprint(g.GeneSets) != "[p/d q/d r/d]" {
				t.Errorf("the gene sets are %v", g.GeneSets)
			}
		}

		if err != nil || strings.Join(got, " ") != want {
			t.Errorf("%q: got %v, %v, want %s", query, got, err, want)
		}
	}
}

func TestAmbiguousNameListsTenGenomes(t *testing.T) {
	var genomes []string
	for i := range 12 {
		genomes = append(genomes, fmt.Sprintf("ape_%d GCA_%[1]d p", i))
	}

	s := newTestSite(t)
	s.change(func() { s.files["/species.json"] = indexOf(genomes...) })

	_, err := s.Find(t.Context(), "ape")
	if text := fmt.Sprint(err); strings.Count(text, "GCA_") != 10 || !strings.Contains(text, "and 2 more") {
		t.Errorf("got %v", err)
	}
}

func TestPreviewCountsWhatIsLeft(t *testing.T) {
	s := newTestSite(t)
	s.change(func() { s.cut = gtfPath })

	if _, err := s.download(t, false); err == nil {
		t.Fatal("a broken download succeeded")
	}

	genome, _ := s.Find(t.Context(), "GCA_000146045.2")
	preview, err := s.Preview(t.Context(), Request{Genome: genome, GeneSet: genome.GeneSets[0], Dir: s.dir})

	if want := len("genes as GTF"+"genes as GFF3"+"bases"+"proteins") - 5; err != nil || preview.Bytes != int64(want) {
		t.Errorf("got %+v, %v, want %d bytes", preview, err, want)
	}
}

func TestFileWithoutChecksumIsKnownByItsSize(t *testing.T) {
	s := newTestSite(t)
	if err := os.Truncate(s.mustDownload(t, false).FASTA, 2); err != nil {
		t.Fatal(err)
	}

	wantFile(t, s.mustDownload(t, false).FASTA, "bases")
}
