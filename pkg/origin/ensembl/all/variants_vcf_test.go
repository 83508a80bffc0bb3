package all_test

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"mirrornet/pkg/genome/format/tabix"
	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/genomedb/folder"
	"mirrornet/pkg/genome/load"
	"mirrornet/pkg/origin"
	"mirrornet/pkg/protocol/manifest"
	"mirrornet/pkg/test/kit/goldentest"
)

// vcfBases has one gene, from 1001 to 1300.
var vcfBases = strings.Repeat("ACGT", 250) + "ATG" + strings.Repeat("GCT", 98) + "TAA" + strings.Repeat("ACGT", 5000)

const vcfGenes = `##gff-version 3
22	t	gene	1001	1300	.	+	.	ID=g1;Dbxref=GeneID:1
22	t	mRNA	1001	1300	.	+	.	ID=t1;Parent=g1
22	t	exon	1001	1300	.	+	.	Parent=t1
22	t	CDS	1001	1300	.	+	0	ID=p1;Parent=t1
`

// vcfRecords returns special cases, and then an insertion and two SNVs at each base from 10001 to 10500.
func vcfRecords() []string {
	records := []string{
		"901 sv1 A <DEL> . . SVLEN=-15000",
		"1004 rs1;old1 G A,T . PASS MA=A;MAF=0.25;AA=G;E_Freq;CLNSIG=Likely_benign",
		"1007 . GC G . . .",
		"1012 rs2 T C . . .",
		"1013 poor G C . q10 .",
		"9001 rs2 A C . . .",
	}
	for at := 10001; at <= 10500; at++ {
		ref := vcfBases[at-1 : at]
		for i, alt := range []string{ref + "A", vcfBases[at : at+1], vcfBases[at+1 : at+2]} {
			records = append(records, fmt.Sprintf("%d v%d.%d %s %s . . .", at, at, i, ref, alt))
		}
	}
	return records
}

func vcfText(records []string) []byte {
	text := "#CHROM POS ID REF ALT QUAL FILTER INFO\nchr22 " + strings.Join(records, "\nchr22 ") + "\n"
	return []byte(strings.ReplaceAll(text, " ", "\t"))
}

// vcfGenome is a genome with variants in a folder of its own.
type vcfGenome struct {
	t *testing.T
	load.GenomeConfig
}

func newVCFGenome(t *testing.T, records []string) *vcfGenome {
	dir := t.TempDir()
	g := &vcfGenome{t, load.GenomeConfig{Species: "homo_sapiens", Assembly: "GRCh38", DB: filepath.Join(dir, "g.sqlite"),
		Annotation: filepath.Join(dir, "g.gff3"), FASTA: filepath.Join(dir, "g.fa"),
		Variants: filepath.Join(dir, "v.vcf.gz")}}

	g.must(os.WriteFile(g.Annotation, []byte(vcfGenes), 0o600))
	g.must(os.WriteFile(g.FASTA, []byte(">22\n"+vcfBases+"\n"), 0o600))
	g.must(tabix.Write(g.Variants, vcfText(records), tabix.Columns{Sequence: 1, Start: 2, VCF: true}))
	g.load()
	return g
}

func (g *vcfGenome) must(err error) {
	g.t.Helper()
	if err != nil {
		g.t.Fatal(err)
	}
}

func (g *vcfGenome) load() {
	_, err := load.Genome(g.t.Context(), g.GenomeConfig)
	g.must(err)
}

func (g *vcfGenome) open() *genomedb.Registry {
	reg, err := genomedb.Open(g.t.Context(), genomedb.Config{SQLite: g.DB})
	g.must(err)
	g.t.Cleanup(func() { reg.Close() })
	return reg
}

func (g *vcfGenome) serve() http.Handler {
	h := newOrigin(g.t, origin.Config{Modules: quickModules(), Genome: g.open()})
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		r.Header.Set("Content-Type", "application/json")
		h.ServeHTTP(w, r)
	})
}

// expectParts checks the status of a request, such as "/path" or "/path body", and that its answer has all parts.
func expectParts(t *testing.T, h http.Handler, request string, status int, parts ...string) {
	t.Helper()
	method := http.MethodGet
	target, body, hasBody := strings.Cut(request, " ")
	if hasBody {
		method = http.MethodPost
	}

	w := httptest.NewRecorder()
	h.ServeHTTP(w, httptest.NewRequest(method, target, strings.NewReader(body)))
	for _, part := range parts {
		if w.Code != status || !strings.Contains(w.Body.String(), part) {
			t.Errorf("%s: want %d with %s, got %d %.900s", request, status, part, w.Code, w.Body)
		}
	}
}

var vcfAnswers = map[string][]string{
	"/variation/homo_sapiens/OLD1?pops=1": {
		`"name":"rs1"`, `["old1"]`, "G/A/T", "missense_variant", `"MAF":0.25`, `["likely benign"]`, `["Frequency"]`},
	"/variation/homo_sapiens/22_1007_GC_G": {"22:1008-1008", "C/-", "frameshift_variant"},
	"/variation/homo_sapiens/rs2":          {"22:1012-1012", "22:9001-9001", "synonymous_variant"},
	"/variation/homo_sapiens/poor":         {"failed the filter q10"},
	"/variation/homo_sapiens/v10500.0":     {"-/A", "intergenic_variant"},

	`/variation/homo_sapiens {"ids":["old1","sv1","no"]}`: {`"rs1":{`, "22:902-15901"},

	"/info/variation/homo_sapiens?loaded=1": {`"loaded":["clinical_significance"]`},

	"/variation/homo_sapiens/gene/g1": {`"id":"rs1"`, "missense_variant", `["likely_benign"]`},

	"/overlap/id/g1?feature=variation":                     {`"rs1"`, "missense_variant", `"source":"v.vcf.gz"`},
	"/overlap/translation/p1?feature=transcript_variation": {`"rs1"`, "A/T/S", "Gct/Act/Tct"},

	"/overlap/region/homo_sapiens/22:15000-15001?feature=structural_variation": {`"sv1"`},

	"/vep/homo_sapiens/region/22:1004/T":      {`"id":"rs1"`, "likely_benign"},
	"/vep/homo_sapiens/id/22_1007_GC_G":       {"frameshift_variant", "colocated_variants"},
	"/vep/homo_sapiens/id/sv1":                {"transcript_ablation"},
	"/variant_recoder/homo_sapiens/rs1":       {"p.Ala2Thr"},
	"/variant_recoder/homo_sapiens/t1:c.4G>A": {`"rs1"`},

	"/ga4gh/beacon/query?referenceName=22;start=1003;referenceBases=G;alternateBases=A;assemblyId=GRCh38": {
		`"exists":true`},
}

func TestVariantsFromVCF(t *testing.T) {
	unsorted := vcfRecords()
	slices.Reverse(unsorted)
	copied := newVCFGenome(t, unsorted)
	copied.must(os.Remove(copied.Variants))

	for _, g := range []*vcfGenome{newVCFGenome(t, vcfRecords()), copied} {
		h := g.serve()
		for request, parts := range vcfAnswers {
			expectParts(t, h, request, 200, parts...)
		}
		expectParts(t, h, "/variation/homo_sapiens/rs3", 400, "not found")
		expectParts(t, h, "/info/variation/homo_sapiens", 200, "Variants from v.vcf.gz")

		// An empty list would say that there are none.
		for _, subject := range []string{"gene/homo_sapiens/g1", "region/homo_sapiens/22:1-2000", "accession/human/EFO:1"} {
			expectParts(t, h, "/phenotype/"+subject, 400, "no phenotypes")
		}

		// An insertion counts if both of its flanking bases are in the interval.
		for interval, want := range map[string]int{"1-20000": 1504, "10080-10179": 299, "1013-1013": 0} {
			type feature struct{ Start int }
			var found []feature
			w := goldentest.Get(h, "/overlap/region/homo_sapiens/22:"+interval+"?feature=variation")
			g.must(json.Unmarshal(w.Body.Bytes(), &found))

			sorted := slices.IsSortedFunc(found, func(a, b feature) int { return a.Start - b.Start })
			if len(found) != want || !sorted {
				t.Errorf("%s has %d variants, want %d; sorted: %v", interval, len(found), want, sorted)
			}
		}
	}
}

func TestLostVCFIsAnError(t *testing.T) {
	g := newVCFGenome(t, vcfRecords())
	h := g.serve()
	original, err := os.ReadFile(g.Variants)
	g.must(err)

	write := func(data []byte, second int64) {
		g.must(os.WriteFile(g.Variants, data, 0o600))
		g.must(os.Chtimes(g.Variants, time.Time{}, time.Unix(second, 0)))
	}
	fails := func(reason string) {
		for request := range vcfAnswers {
			expectParts(t, h, request, 503, "v.vcf.gz", reason)
		}
		_, err := genomedb.Open(t.Context(), genomedb.Config{SQLite: g.DB})
		if err == nil || !strings.Contains(err.Error(), reason) {
			t.Errorf("Open: %v, want %q", err, reason)
		}
	}

	g.must(os.Remove(g.Variants))
	fails("is missing")
	expectParts(t, h, "/lookup/id/g1", 200, "g1")

	changed := slices.Clone(original)
	changed[len(changed)/2]++
	write(changed, 1)
	fails("has changed")

	write(original, 2)
	expectParts(t, h, "/variation/homo_sapiens/rs1", 200, "G/A/T")

	moved := filepath.Join(t.TempDir(), "moved")
	g.must(os.Rename(filepath.Dir(g.DB), moved))
	g.DB = filepath.Join(moved, "g.sqlite")
	expectParts(t, g.serve(), "/variation/homo_sapiens/rs1", 200, "G/A/T")
}

// A folder opens a VCF file on demand, so its loss affects only the requests that read it.
func TestVCFOfAFolder(t *testing.T) {
	t.Setenv("MIRRORNET_MOST_COPIED", "1") // so the folder reads its files in place

	g := newVCFGenome(t, vcfRecords())
	g.DB = filepath.Join(filepath.Dir(g.DB), "data") + "/"
	g.load()

	const request = "/variation/homo_sapiens/rs1"
	inFolder := filepath.Join(g.DB, "v.vcf.gz")
	expectParts(t, g.serve(), request, 200, "G/A/T")

	g.must(os.Rename(g.Variants, g.Variants+".away"))
	h := g.serve()
	expectParts(t, h, request, 503, "v.vcf.gz", "is missing")
	expectParts(t, h, "/lookup/id/g1", 200, "g1")

	g.must(os.Rename(g.Variants+".away", inFolder))
	expectParts(t, h, request, 200, "G/A/T")

	snapshot, err := folder.Open(g.DB)
	g.must(err)
	defer snapshot.Close()

	databases := snapshot.Manifest.Databases
	linked := databases[slices.IndexFunc(databases, func(d manifest.Database) bool { return d.Linked != nil })].Linked
	g.must(snapshot.VerifyLinked(t.Context(), linked))

	g.must(os.Truncate(inFolder, linked.Size-1))
	if snapshot.VerifyLinked(t.Context(), linked) == nil {
		t.Error("a truncated VCF file is verified")
	}
}

func TestVCFFingerprint(t *testing.T) {
	fingerprint := func(records []string) string {
		_, species := newVCFGenome(t, records).open().Fingerprints()
		return species["homo_sapiens"]
	}

	first := fingerprint([]string{"1 a A C . . ."})
	if fingerprint([]string{"1 a A C . . ."}) != first {
		t.Error("the fingerprint depends on the folder")
	}
	if fingerprint([]string{"1 a A G . . ."}) == first {
		t.Error("the fingerprint does not depend on the variants")
	}
}

func TestReloadWithoutVCF(t *testing.T) {
	g := newVCFGenome(t, vcfRecords())
	path := g.Variants
	g.must(os.Rename(path, path+".away"))
	g.Variants = ""

	// The file may only be out of reach for now, so its variants go only on request.
	g.load()
	g.must(os.Rename(path+".away", path))
	expectParts(t, g.serve(), "/variation/homo_sapiens/rs1", 200, "mappings")

	g.Replace = true
	g.load()
	expectParts(t, g.serve(), "/variation/homo_sapiens/rs1", 400, "variation database")
}
