package mapping_test

import (
	"bytes"
	"compress/gzip"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/load"
	"mirrornet/pkg/origin"
	"mirrornet/pkg/origin/ensembl"
	"mirrornet/pkg/origin/ensembl/info"
	"mirrornet/pkg/origin/ensembl/lookup"
	"mirrornet/pkg/origin/ensembl/mapping"
	"mirrornet/pkg/origin/ensembl/sequence"
	"mirrornet/pkg/test/kit/fixture"
)

// hg19Chains lead to the genome of loadGenome.
const hg19Chains = `# a gap on each side; the same again under another spelling
chain 9 chr1 900 + 0 210 chr1 1000 + 100 320 1
100 10 20
100

chain 9 1 900 + 0 210 1 1000 + 100 320 1
100 10 20
100

# an inversion in two chains
chain 8 chr1 900 + 300 320 chr1 1000 - 0 20 2
20
chain 8 chr1 900 + 320 350 chr1 1000 - 20 50 2
30

# two more sources for the bases 151 to 170
chain 7 chr1 900 + 500 520 chr1 1000 + 150 170 3
20
chain 6 chrOld 50 + 0 20 chr1 1000 - 830 850 4
20

chain 5 chr1 900 + 600 610 chrUn_KI270742v1 40 + 0 10 5
10
chain 4 chrLost 30 + 0 30 chr1_KI270762v1_alt 30 + 0 30 6
30
chain 3 chrM 16571 + 0 60 chrM 60 + 0 58 7
30 2 0
28
`

const hg18Chains = "chain 1 chr1 800 + 700 800 chr1 1000 + 100 200\n100\n"

func write(t testing.TB, name, text string) string {
	t.Helper()
	path := filepath.Join(t.TempDir(), name)
	if err := os.WriteFile(path, []byte(text), 0o644); err != nil {
		t.Fatal(err)
	}
	return path
}

func chainFile(t testing.TB, assembly, text string) load.ChainFile {
	return load.ChainFile{Assembly: assembly, Path: write(t, "file.chain", text)}
}

func gzipped(text string) string {
	var packed bytes.Buffer
	w := gzip.NewWriter(&packed)
	w.Write([]byte(text))
	w.Close()
	return packed.String()
}

// loadGenome loads a human genome with a scaffold, so its coordinate system is primary_assembly.
func loadGenome(t *testing.T, db, assembly string, chains ...load.ChainFile) error {
	fasta := fmt.Sprintf(">1\n%s\n>MT\n%s\n>KI270742.1\n%s\n", strings.Repeat("A", 1000), strings.Repeat("C", 60),
		strings.Repeat("G", 40))

	_, err := load.Genome(t.Context(), load.GenomeConfig{DB: db, Species: "homo_sapiens", Assembly: assembly,
		Annotation: write(t, "genes.gtf", geneOn("1")), FASTA: write(t, "genome.fa", fasta), Chains: chains})
	return err
}

func geneOn(sequence string) string {
	return sequence + "\tx\texon\t1\t9\t.\t+\t.\tgene_id \"g\"; transcript_id \"t\";\n"
}

func addChains(t *testing.T, db string, chains ...load.ChainFile) error {
	_, err := load.Add(t.Context(), load.AddConfig{DB: db, Species: "human", Chains: chains})
	return err
}

func must(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// open serves the data, and returns its fingerprint of human.
func open(t *testing.T, db string) (h http.Handler, fingerprint string) {
	genome, err := genomedb.Open(t.Context(), genomedb.Config{SQLite: db})
	must(t, err)
	t.Cleanup(func() { genome.Close() })

	modules := []ensembl.Module{mapping.Module(), info.Module(), lookup.Module(), sequence.Module()}
	h, err = origin.New(origin.Config{Modules: modules, Genome: genome})
	must(t, err)

	_, bySpecies := genome.Fingerprints()
	return h, bySpecies["homo_sapiens"]
}

func eachForm(t *testing.T, test func(t *testing.T, db string)) {
	t.Run("folder", func(t *testing.T) { test(t, t.TempDir()+"/data/") })
	t.Run("file", func(t *testing.T) { test(t, t.TempDir()+"/genome.sqlite") })
}

// expectParts compares the parts of each request with "original onto mapped, …".
func expectParts(t *testing.T, h http.Handler, want map[string]string) {
	t.Helper()
	for target, parts := range want {
		var got []string
		for _, part := range converted(t, h, "/map/human/"+target) {
			got = append(got, fmt.Sprintf("%v onto %v", part.Original, part.Mapped))
		}

		if strings.Join(got, ", ") != parts {
			t.Errorf("%s:\n got %s\nwant %s", target, strings.Join(got, ", "), parts)
		}
	}
}

func expectText(t *testing.T, h http.Handler, target string, status int, text string) {
	t.Helper()
	w := send(h, "GET", target)
	if w.Code != status || !strings.Contains(w.Body.String(), text) {
		t.Errorf("%s: got %d %s, want %d with %s", target, w.Code, w.Body, status, text)
	}
}

var throughChains = map[string]string{
	"hg19/chr1:91-120/GRCh38":    "chr1:91-100:1 onto 1:191-200:1, chr1:111-120:1 onto 1:221-230:1",
	"grch37/1:91-120:-1/HG38":    "chr1:111-120:-1 onto 1:221-230:-1, chr1:91-100:-1 onto 1:191-200:-1",
	"hg19/chr1:311-330/hg38":     "chr1:311-330:1 onto 1:971-990:-1",
	"hg38/chr1:971-990:-1/hg19":  "1:971-990:-1 onto chr1:311-330:1",
	"hg19/chr1:101-110/hg38":     "",
	"hg19/chrLost:1-5/hg38":      "",
	"hg19/chr1:601-605/hg38":     "chr1:601-605:1 onto KI270742.1:1-5:1",
	"hg19/chrM:41-42/hg38":       "chrM:41-42:1 onto MT:39-40:1",
	"hg19/chr1:11-10/hg38":       "chr1:11-10:1 onto 1:111-110:1",
	"hg19/chr1:312-311:-1/hg38":  "chr1:312-311:-1 onto 1:990-989:1",
	"hg19/chr1:891-950/GRCh37":   "chr1:891-900:1 onto chr1:891-900:1",
	"hg38/1:5-6/GRCh38":          "1:5-6:1 onto 1:5-6:1",
	"hg18/chr1:691-705/hg19":     "chr1:701-705:1 onto chr1:1-5:1",
	"hg19/chr1:91-120:-1/NCBI36": "chr1:91-100:-1 onto chr1:791-800:-1",

	"hg38/1:166-175/hg19": "1:166-175:1 onto chr1:66-75:1, 1:166-170:1 onto chr1:516-520:1, " +
		"1:166-170:1 onto chrOld:1-5:-1",
}

func TestChains(t *testing.T) {
	eachForm(t, func(t *testing.T, db string) {
		must(t, loadGenome(t, db, "GRCh38", chainFile(t, "hg19", gzipped(hg19Chains))))
		must(t, addChains(t, db, chainFile(t, "hg18", hg18Chains)))

		h, fingerprint := open(t, db)
		expectParts(t, h, throughChains)

		expectText(t, h, "/map/human/GRCh37/MT:41-42/GRCh38", 400, "16571")
		expectText(t, h, "/map/human/GRCh38/MT:41-42/GRCh37", 400, "16571")
		expectText(t, h, "/map/human/hg19/chr1:20-10/GRCh38", 400, "start")
		expectText(t, h, "/map/human/mm10/1:1-2/GRCh38", 400, "GRCh38, hg19, hg18")
		expectText(t, h, "/map/human/GRCh38/1:1-2/T2T", 400, "GRCh38, hg19, hg18")
		expectText(t, h, "/info/assembly/human", 200, `"coord_system_versions":["GRCh38","hg19","hg18"]`)
		expectText(t, h, "/info/assembly/human?sources=1", 200, `"role":"chain"`)

		// The other assemblies have no sequences outside /map.
		expectText(t, h, "/info/species", 200, `"groups":["core"]`)
		expectText(t, h, "/info/assembly/human/chrOld", 400, "chrOld")
		expectText(t, h, "/sequence/region/human/chrOld:1-5", 400, "chrOld")
		expectText(t, h, "/sequence/region/human/1:1-5?coord_system_version=hg19", 400, "GRCh38")
		expectText(t, h, "/lookup/id/g?db_type=chain", 400, "error")
		expectText(t, h, "/lookup/id/g?db_type=chain;species=human;object_type=gene", 400, "error")

		if !strings.HasSuffix(db, "/") {
			folder := t.TempDir()
			_, err := load.Convert(t.Context(), load.ConvertConfig{From: db, DB: folder})
			must(t, err)

			h, after := open(t, folder)
			expectParts(t, h, throughChains)
			if after != fingerprint {
				t.Error("the conversion changed the fingerprint")
			}
		}
	})
}

func TestGRCh37WithAChainFile(t *testing.T) {
	db := t.TempDir() + "/genome.sqlite"
	must(t, loadGenome(t, db, "GRCh37", chainFile(t, "hg18", hg18Chains)))

	h, _ := open(t, db)
	expectParts(t, h, map[string]string{
		"hg19/chr1:1-2/GRCh37":  "1:1-2:1 onto 1:1-2:1",
		"hg19/chrMT:1-2/GRCh37": "MT:1-2:1 onto MT:1-2:1",
		"GRCh37/chrM:1-2/b37":   "MT:1-2:1 onto MT:1-2:1",
	})
	expectText(t, h, "/map/human/hg19/chrM:1-2/GRCh37", 400, "different sequences")
	expectText(t, h, "/map/human/GRCh37/MT:1-2/hg19", 400, "different sequences")

	genome, err := genomedb.Open(t.Context(), genomedb.Config{SQLite: db})
	must(t, err)
	defer genome.Close()

	// An origin with an upstream server keeps only the requests that its chain files answer.
	for names, want := range map[[2]string]bool{
		{"hg18", "GRCh37"}: true, {"hg19", "NCBI36"}: true,
		{"GRCh37", "hg19"}: false, {"hg18", "GRCh38"}: false, {"GRCh38", "hg18"}: false,
	} {
		call := ensembl.Call{Genome: genome}
		call.Path = map[string]string{"species": "human", "asm_one": names[0], "asm_two": names[1]}

		if got := mapping.Module().Endpoints[0].Reads(call).FromFiles; got != want {
			t.Errorf("files answer %s to %s: %t", names[0], names[1], got)
		}
	}
}

func TestChainsAcrossLoads(t *testing.T) {
	eachForm(t, func(t *testing.T, db string) {
		var fingerprints []string
		serve := func() http.Handler {
			h, fingerprint := open(t, db)
			fingerprints = append(fingerprints, fingerprint)
			return h
		}

		must(t, loadGenome(t, db, "GRCh38"))
		expectText(t, serve(), "/map/human/GRCh37/1:1-2/GRCh38", 400, "only GRCh38.")

		must(t, addChains(t, db, chainFile(t, "hg19", hg19Chains)))
		expectParts(t, serve(), map[string]string{"hg19/1:1-2/hg38": "chr1:1-2:1 onto 1:101-102:1"})

		replaced := map[string]string{"hg19/1:1-701/hg38": "chr1:701-701:1 onto 1:101-101:1"}
		must(t, addChains(t, db, chainFile(t, "HG19", hg18Chains)))
		expectParts(t, serve(), replaced)

		if len(slices.Compact(fingerprints)) != 3 {
			t.Errorf("a change of the chains kept the fingerprint: %q", fingerprints)
		}

		must(t, loadGenome(t, db, "GRCh38"))
		expectParts(t, serve(), replaced)

		must(t, loadGenome(t, db, "other"))
		expectText(t, serve(), "/map/human/hg19/1:701/other", 400, "only other.")
	})
}

func TestRefusedChainsChangeNothing(t *testing.T) {
	packed := gzipped(hg19Chains)
	tests := []struct{ assembly, text, want string }{
		{"hg19", "chain 1 chr1 1000 + 0 9 chr1 900 + 0 9\n9\n", "wrong direction"},
		{"hg19", "chain 1 chr1 900 + 0 9 chr1 1001 + 0 9\n9\n", "another assembly"},
		{"hg19", "chain 1 2L 900 + 0 9 2L 1000 + 0 9\n9\n", "none of its target sequences"},
		{"hg19", packed[:len(packed)-4], "cut off"},
		{"hg19", packed[:len(packed)/2], "cut off"},
		{"hg38", hg19Chains, "is the loaded assembly"},
		{"HG18", hg19Chains, "two chain files"},
		{"a:b", hg19Chains, "no name"},
	}

	eachForm(t, func(t *testing.T, db string) {
		must(t, loadGenome(t, db, "GRCh38"))
		_, before := open(t, db)

		for _, tt := range tests {
			files := []load.ChainFile{chainFile(t, "hg18", hg18Chains), chainFile(t, tt.assembly, tt.text)}
			for _, err := range []error{addChains(t, db, files...), loadGenome(t, db, "GRCh38.p14", files...)} {
				if err == nil || !strings.Contains(err.Error(), tt.want) {
					t.Errorf("got %v, want %q", err, tt.want)
				}
			}
		}

		if _, after := open(t, db); after != before {
			t.Error("the data has changed")
		}
	})
}

func TestChainsBesideADumpsAssemblies(t *testing.T) {
	db := filepath.Join(t.TempDir(), "sample.sqlite")
	fixture.Sample(t, db)
	must(t, addChains(t, db, chainFile(t, "hs1", "chain 1 chr7 500 + 0 500 chr7 420000 + 42000 42500\n500\n")))

	h, _ := open(t, db)
	expectParts(t, h, map[string]string{
		"HG19/chr7:42001-42002/hg38": "7:42001-42002:1 onto 7:42151-42152:1",
		"T2T/7:1-2/GRCh38":           "chr7:1-2:1 onto 7:42001-42002:1",
		"T2T/7:141-152/hg19":         "chr7:151-152:1 onto 7:42001-42002:1",
		"hg19/7:41999-42002:-1/t2t":  "7:42001-42002:-1 onto chr7:151-152:-1",
	})
	expectText(t, h, "/map/human/hg18/7:1-2/GRCh38", 400, "GRCh38, GRCh37, hs1")
}
