package vep_test

import (
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/synctest"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/load"
	"mirrornet/pkg/origin/ensembl/vep"
	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/test/kit/goldentest"
)

// The gene has a missense variant at 20 G>T, and a stop at 23 A>T.
const (
	smallBases = "CCCCCCCCCCGCCACCATGGCTAAACGTGAGTAAGTTTTTTTTTTTTCAGACTGTGGTAACCAATAAACCCCCCCCCCCC"
	smallGene  = `1|x|gene|11|70|.|+|.|ID=g1
1|x|mRNA|11|70|.|+|.|ID=transcript:ENST01;Parent=g1;transcript_id=ENST01;version=3
1|x|exon|11|30|.|+|.|Parent=transcript:ENST01
1|x|exon|51|70|.|+|.|Parent=transcript:ENST01
1|x|CDS|17|30|.|+|0|ID=p1;Parent=transcript:ENST01
1|x|CDS|51|60|.|+|1|ID=p1;Parent=transcript:ENST01
`
)

// tabFile writes a file in which each | is a tab.
func tabFile(t *testing.T, name, text string) string {
	path := filepath.Join(t.TempDir(), name)
	if err := os.WriteFile(path, []byte(strings.ReplaceAll(text, "|", "\t")), 0o600); err != nil {
		t.Fatal(err)
	}
	return path
}

// loadSmallGenome loads genes on two sequences of smallBases, and returns the folder.
func loadSmallGenome(t *testing.T, genes, xrefs string) string {
	config := load.GenomeConfig{Species: "homo_sapiens", Assembly: "v1", DB: t.TempDir() + "/data/", Xrefs: xrefs,
		Annotation: tabFile(t, "g.gff3", genes), FASTA: tabFile(t, "g.fa", ">1\n"+smallBases+"\n>2\n"+smallBases+"\n")}

	if _, err := load.Genome(t.Context(), config); err != nil {
		t.Fatal(err)
	}
	return config.DB
}

func addTo(t *testing.T, c load.AddConfig) {
	if _, err := load.Add(t.Context(), c); err != nil {
		t.Fatal(err)
	}
}

func serveFolder(t *testing.T, db string) http.Handler {
	registry, err := genomedb.Open(t.Context(), genomedb.Config{SQLite: db})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { registry.Close() })
	return goldentest.Serve(t, vep.Module(), registry)
}

func TestMANETableNamesThePair(t *testing.T) {
	const name = "/vep/homo_sapiens/hgvs/"
	const header = "#NCBI_GeneID|Ensembl_Gene|RefSeq_nuc|RefSeq_prot|Ensembl_nuc|Ensembl_prot|MANE_status\r\n"

	linked := tabFile(t, "xref.tsv",
		"gene_stable_id|transcript_stable_id|db_name|xref_id\ng1|ENST01|RefSeq_mRNA|NM_01.2\n")
	mane := tabFile(t, "MANE.txt", header+"GeneID:1|g1|NM_01.2|NP_01.1|ENST01.3|p1|MANE Select\r\n")
	later := tabFile(t, "later.txt", header+"GeneID:1|g1|NM_01.2|NP_01.1|ENST01.4|p1|MANE Select\r\n")

	goldentest.CheckResponses(t, serveFolder(t, loadSmallGenome(t, smallGene, "")),
		map[string]string{name + "NM_01.2:c.5del": `400 .*summary.txt.*--xrefs MANE`})

	db := loadSmallGenome(t, smallGene, linked)
	addTo(t, load.AddConfig{DB: db, Xrefs: []string{later}})
	goldentest.CheckResponses(t, serveFolder(t, db), map[string]string{name + "NM_01.2:c.5del": `400 .*MANE.*--xrefs`})

	added := loadSmallGenome(t, smallGene, linked)
	for range 2 {
		addTo(t, load.AddConfig{DB: added, Xrefs: []string{mane}})
	}

	for _, db := range []string{added, loadSmallGenome(t, smallGene, mane)} {
		goldentest.CheckResponses(t, serveFolder(t, db), map[string]string{
			name + "NM_01.2:c.5del?strict=1": `200 .*frameshift_variant`,
			name + "NM_01:c.5del?mane=1":     `200 .*"mane":\["MANE_Select"\],"mane_select":"NM_01.2"`,
			name + "NP_01.1:p.Ala2Ser":       `200 .*missense_variant`,
			name + "NM_01.1:c.5del":          `400 .*MANE pair of NM_01.2`,
		})
	}
}

func TestVariantInAnUnusableTranscript(t *testing.T) {
	faulty := strings.NewReplacer("ENST01", "ENST02", "g1", "g2", "p1", "p2", "exon|51|70|.|+", "exon|51|70|.|-",
		"CDS|51", "CDS|25").Replace(smallGene)
	onSecond := strings.ReplaceAll(faulty, "1|x|", "2|x|")

	const region = "/vep/homo_sapiens/region/"
	goldentest.CheckResponses(t, serveFolder(t, loadSmallGenome(t, smallGene+onSecond, "")), map[string]string{
		region + "2-23-A-T": `400 .*ENST02 cannot be predicted`,
		region + "2-5-C-T":  `200 .*transcript_omitted`,
		region + "1-23-A-T": `200 .*stop_gained`,
	})

	// The CDS of this one lies outside it. 40 is in no row but the transcript's own.
	const beside = "1|x|mRNA|11|70|.|+|.|ID=t3;Parent=g1\n1|x|exon|11|30|.|+|.|Parent=t3\n" +
		"1|x|CDS|72|77|.|+|0|Parent=t3\n"
	goldentest.CheckResponses(t, serveFolder(t, loadSmallGenome(t, smallGene+beside, "")), map[string]string{
		region + "1-23-A-T":                      `400 .*t3 cannot be predicted`,
		region + "1-23-A-T?transcript_id=ENST01": `200 .*stop_gained`,
		region + "1-40-T-A":                      `200 .*intron_variant.*transcript_omitted`,
	})
}

func TestRowWithAnIDGetsOnlyItsAlleles(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		db := loadSmallGenome(t, smallGene, "")
		addTo(t, load.AddConfig{DB: db, Variants: []string{tabFile(t, "known.vcf",
			"##fileformat=VCFv4.2\n#CHROM|POS|ID|REF|ALT|QUAL|FILTER|INFO\n1|23|rs5|A|G,T|.|.|.\n")}})
		server := newServer(t, serveFolder(t, db))

		for _, table := range []string{
			"SNP\tCHR\tBP\tA1\tA2\nrs5\t1\t23\tG\tA", "rsid,ref,alt\nrs5,A,G", "rsid;alleles\nrs5;A/G",
			"\"rsid\" \"effect_allele\"\n\"1\" \"rs5\" \"G\"",
		} {
			for _, query := range []string{"", "?input_columns=variant=" + strings.FieldsFunc(table, isNoLetter)[0]} {
				got := postFile(t, server, "/vep/homo_sapiens/region"+query, apispec.NDJSON, table)
				if !strings.Contains(got, "missense_variant") || strings.Contains(got, "stop_gained") {
					t.Errorf("%q with %q: %s", table, query, got)
				}
			}
		}
	})
}

func TestRecodedNamesLeadBack(t *testing.T) {
	h := serveFolder(t, loadSmallGenome(t, smallGene, ""))

	// The genome has AAA at 23 to 25.
	for change, name := range map[string]string{
		"23-A-T": "1:22:A:T", "24-A-T": "1:23:1:T", "24-AA-TC": "1:23:2:TC", "23-AA-TC": "1:22:AA:TC",
	} {
		goldentest.CheckResponses(t, h, map[string]string{
			"/variant_recoder/homo_sapiens/1-" + change:        `200 .*"spdi":\["` + name,
			"/vep/homo_sapiens/hgvs/" + name + "?vcf_string=1": `200 .*"vcf_string":"1-` + change,
		})
	}
}

func TestRecodedStreamGetsAVerdict(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		server := newServer(t, serveFolder(t, loadSmallGenome(t, smallGene, "")))
		const fitting, foreign = "1\t23\t.\tA\tT\n", "1\t1\t.\tA\tT\n1\t2\t.\tA\tT\n1\t3\t.\tA\tT\n"

		for _, c := range []struct {
			query, body string
			isRecoded   bool
		}{
			{"", fitting, true},
			{"", foreign + fitting, false},
			{"", `{"ids": ["1-23-A-T", "1-1-A-T", "1-2-A-T", "1-3-A-T"]}`, false},
			{"?input_assembly=v1", foreign + fitting, true},
		} {
			got := postFile(t, server, "/variant_recoder/homo_sapiens"+c.query, apispec.NDJSON, c.body)
			if strings.Contains(got, "g.23A") != c.isRecoded || strings.Contains(got, "another assembly") == c.isRecoded {
				t.Errorf("%q with %q: %s", c.body, c.query, got)
			}
		}
	})
}

func isNoLetter(r rune) bool { return r < 'A' }
