package biomart

import (
	"slices"
	"strings"
	"testing"

	"mirrornet/pkg/genome/reader/compara/homology"
	"mirrornet/pkg/genome/reader/genetable"
	"mirrornet/pkg/test/kit/goldentest"
)

// Each way to write a filter selects BRAF, which has a symbol and lies on the reverse strand, or does not.
func TestSpellingsOfFilterValues(t *testing.T) {
	genome := goldentest.SampleGenome(t)

	for want, filters := range map[string]string{
		"BRAF\n": "with_hgnc=only with_hgnc=included with_hgnc=TRUE with_hgnc=1 strand=-1 strand=- strand=1,-1 " +
			"chromosomal_region=7:41980-41980:- chromosomal_region=7:56897:56897 start=56897 end=41980",
		"": "with_hgnc=excluded with_hgnc=False with_hgnc=0 strand=1 strand=+1 strand=+ " +
			"chromosomal_region=7:41980-41980:+ chromosomal_region=7:56898:56898 start=56898 end=41979",
	} {
		for filter := range strings.FieldsSeq(filters) {
			got, err := resultOf(t, genome, shortQuery(t, "external_gene_name; external_gene_name=BRAF;"+filter))
			if got != want || err != nil {
				t.Errorf("%s: got %q and the error %v, want %q", filter, got, err, want)
			}
		}
	}
}

func TestFiltersIgnoreTheCaseOfLettersOnly(t *testing.T) {
	if got := string(lower([]byte("@AZ[`az{É"))); got != "@az[`az{É" {
		t.Errorf("got %s", got)
	}
}

func TestTermNamesWithCommas(t *testing.T) {
	names := rejoined([]string{"a", "b", "c", "d", "e"})

	for _, name := range []string{"c", "b,a", "b, a", "e,d, c,b, a"} {
		if !slices.Contains(names, name) {
			t.Errorf("%q is not tried", name)
		}
	}
}

func TestLongestFlank(t *testing.T) {
	for text, want := range map[string]int64{"1": 1, "1e+06": 1_000_000, "1000001": 0, "1.5": 0} {
		if got, err := flankLength(upstreamFlank, []string{text}); got != want || (err != nil) != (want == 0) {
			t.Errorf("%s: got %d and the error %v, want %d", text, got, err, want)
		}
	}
}

// Each field of the homologue holds the name of its column.
func TestColumnsOfAHomologue(t *testing.T) {
	h := &homology.Homologue{
		Type: "orthology_type", Gene: "ensembl_gene", Protein: "ensembl_peptide", Ancestor: "subtype",
		QueryProtein: "canonical_transcript_protein", Identity: "perc_id_r1", QueryIdentity: "perc_id",
		GeneOrder: "goc_score", GenomeCoverage: "wga_coverage", HighConfidence: "orthology_confidence",
		Name: "associated_gene_name", Sequence: "chromosome", Start: "chrom_start", End: "chrom_end",
	}
	optional := map[string]homology.Details{
		"subtype": homology.WithAncestor, "goc_score": homology.WithGeneOrder,
		"wga_coverage": homology.WithGenomeCoverage, "orthology_confidence": homology.WithConfidence,
		"associated_gene_name": homology.WithGene, "chromosome": homology.WithGene,
		"chrom_start": homology.WithGene, "chrom_end": homology.WithGene,
	}

	for _, c := range homologColumns {
		if got := c.value(h); got != c.suffix || c.needs != optional[c.suffix] {
			t.Errorf("%s shows %s, and asks for the details %b", c.suffix, got, c.needs)
		}
	}
}

// A gene and its transcript have fields of the same names.
func TestColumnsOfAGeneAndItsTranscript(t *testing.T) {
	s := humanSchema(t, goldentest.SampleGenome(t))

	g, x := new(genetable.Gene), new(genetable.Transcript)
	g.Name, g.NameSource, g.Source, g.Biotype, g.Version, g.Start, g.End = "a", "b", "c", "d", 1, 2, 3
	x.Name, x.NameSource, x.Source, x.Biotype, x.Version, x.Start, x.End = "e", "f", "g", "h", 4, 5, 6
	x.ProteinVersion = 7

	for name, want := range map[string]string{
		"external_gene_name": "a", "external_gene_id": "a", "external_gene_source": "b", "external_gene_db": "b",
		"source": "c", "gene_biotype": "d", "version": "1", "start_position": "2", "end_position": "3",
		"external_transcript_name": "e", "external_transcript_id": "e", "external_transcript_source_name": "f",
		"transcript_source": "g", "transcript_biotype": "h", "transcript_version": "4", "transcript_start": "5",
		"transcript_end": "6", "peptide_version": "7",
	} {
		if got := string(s.attribute(name).cell(nil, &row{gene: g, transcript: x})); got != want {
			t.Errorf("%s is %q, want %s", name, got, want)
		}
	}
}
