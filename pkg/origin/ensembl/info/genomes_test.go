package info_test

import (
	_ "embed"
	"net/http"
	"regexp"
	"testing"

	"mirrornet/pkg/origin/ensembl/info"
	"mirrornet/pkg/test/kit/goldentest"
)

//go:embed testdata/metadata.txt
var metadata string

func only(name string) string { return `200 \[{"name":"` + name + `"[^{]*}\]$` }

func TestGenomesFromMetadata(t *testing.T) {
	databases := map[string]string{"ensembl_metadata_115": metadata,
		"homo_sapiens_core_115_38": "meta (meta_id int, meta_key text, meta_value text)\n1|schema_version|115"}
	goldentest.OnTables(t, info.Module(), databases, func(t *testing.T, h http.Handler) {
		goldentest.CheckResponses(t, h, map[string]string{
			"/info/eg_version":   `200 .*{"version":70}`,
			"/info/divisions":    `200 .*\["EnsemblBacteria","EnsemblPlants"\]`,
			"/info/genomes/Corn": `200 .*"genebuild":"2020-01".*"base_count":2182075994.*"data_release_id":1}$`,

			"/info/genomes/wibble":                   `400 .*Genome wibble not found`,
			"/info/genomes/division/epl":             only("zea_mays"),
			"/info/genomes/division/EnsemblFungi":    `200 \[\]$`,
			"/info/genomes/assembly/GCA_000005845.2": `200 .*"strain":"K-12"`,
			"/info/genomes/assembly/GCA_000005845.1": `400 `,
			"/info/genomes/accession/u00096":         only("escherichia_coli_k12"),
			"/info/genomes/accession/U00096.3":       only("escherichia_coli_k12"),
			"/info/genomes/accession/U0009_":         `200 \[\]$`,
			"/info/genomes/taxonomy/562":             only("escherichia_coli_k12"),
			"/info/genomes/taxonomy/zea":             only("zea_mays"),
			"/info/genomes/taxonomy/Poaceae":         `400 .*compara`,
			"/info/genomes/escherichia_coli_k12?expand=1": `200 .*"compara_pan","set_name":null,"is_pan_compara":1,` +
				`"is_peptide_compara":0,"is_dna_compara":0,.*"pair","is_pan_compara":0,"is_peptide_compara":0,"is_dna_compara":1`,
			"/info/genomes/zea_mays?expand=1": "200 .*" + regexp.QuoteMeta(`"sequences":[{"name":"1","acc":null}],`+
				`"annotations":{"nProteinCoding":"39756"},"features":{"repeatFeatures":{"dust":7,"trf":8}},`+
				`"other_alignments":{},"variations":{"variations":{"HapMap":9}},"compara":[{"method":"PROTEIN_TREES",`+
				`"division":"EnsemblPlants","dbname":"compara_plants","set_name":null,"is_pan_compara":0,`+
				`"is_peptide_compara":1,"is_dna_compara":0,"genomes":["zea_mays","escherichia_coli_k12"]}]}`),
		})
	})
}

func TestGenomesFromCores(t *testing.T) {
	goldentest.CheckResponses(t, goldentest.Sample(t, info.Module()), map[string]string{
		"/info/eg_version":             `200 .*{"version":62}`,
		"/info/divisions":              `200 .*\["EnsemblVertebrates"\]`,
		"/info/genomes/human":          `200 .*"taxonomy_id":9606.*"has_variations":1.*"has_genome_alignments":1`,
		"/info/genomes/mouse?expand=1": `200 .*"assembly_level":"chromosome","base_count":420000.*"sequences":\[{"name":"5"`,

		"/info/genomes/division/EV":                       `200 .*homo_sapiens.*mus_musculus`,
		"/info/genomes/assembly/GCA_000001635":            `200 .*"name":"mus_musculus"`,
		"/info/genomes/accession/NC_000007":               only("homo_sapiens"),
		"/info/genomes/taxonomy/40674":                    `200 .*homo_sapiens.*mus_musculus`,
		"/info/genomes/taxonomy/rodents":                  only("mus_musculus"),
		"/info/genomes/taxonomy/Hominidae":                only("homo_sapiens"),
		"/info/genomes/taxonomy/wibble":                   `400 .*wibble`,
		"/info/genomes/division/EV?content-type=text/xml": `200 .*assembly_name="GRCm39"`,
	})
}

// The metadata database does not know genomes from annotation files.
func TestAddedGenomeBesideMetadata(t *testing.T) {
	const meta = "meta (meta_id int, meta_key text, meta_value text)\n"
	databases := map[string]string{"ensembl_metadata_115": metadata,
		"homo_sapiens_core_115_38": meta + "1|schema_version|115",
		"own_core_115_1":           meta + "1|mirrornet.release|none\n2|species.division|EnsemblFungi"}

	goldentest.OnTables(t, info.Module(), databases, func(t *testing.T, h http.Handler) {
		goldentest.CheckResponses(t, h, map[string]string{
			"/info/genomes/own":                   `200 .*"name":"own"`,
			"/info/genomes/division/EnsemblFungi": only("own"),
			"/info/genomes/accession/u00096":      only("escherichia_coli_k12"),
		})
	})
}

// The test databases state clinical significance, but do not list ClinVar as a source.
func TestLoadedWithoutClinVar(t *testing.T) {
	goldentest.CheckResponses(t, goldentest.Serve(t, info.Module(), goldentest.Genome(t)), map[string]string{
		"/info/variation/homo_sapiens?loaded=1": `200 .*"loaded":\["frequency","clinical_significance"\]`,
	})
}
