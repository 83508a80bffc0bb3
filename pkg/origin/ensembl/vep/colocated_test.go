package vep_test

import (
	"bytes"
	"compress/gzip"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/reader/annotation/cached"
	"mirrornet/pkg/genome/reader/assembly"
	"mirrornet/pkg/genome/reader/vepcache"
	"mirrornet/pkg/origin"
	"mirrornet/pkg/origin/ensembl"
	"mirrornet/pkg/origin/ensembl/vep"
	"mirrornet/pkg/test/kit/goldentest"
	"mirrornet/pkg/test/kit/sharedtest"
	"mirrornet/pkg/test/kit/tabixtest"
)

// madeCache is a complete VEP cache of the sample genome's chromosome 7. It has no features but known variants.
type madeCache struct {
	genome *genomedb.Registry
	folder string
	bases  string
}

// sampleChromosome returns the sample genome and the bases of a human chromosome.
func sampleChromosome(t *testing.T, name string) (*genomedb.Registry, string) {
	genome := goldentest.SampleGenome(t)
	human, _ := genome.Resolve("human")
	a, err := assembly.New(t.Context(), human.Core())
	if err != nil {
		t.Fatal(err)
	}
	on, err := a.Find(t.Context(), name, nil)
	if err != nil {
		t.Fatal(err)
	}
	bases, err := a.Bases(t.Context(), assembly.Slice{On: on, Start: 1, End: on.Length, Strand: 1})
	if err != nil {
		t.Fatal(err)
	}
	return genome, strings.ToUpper(string(bases))
}

// write writes the cache with size bases in each file. Each of the sorted rows has a name, start, end, alleles, strand
// and frequencies.
func (c *madeCache) write(t *testing.T, size int, indexed bool, rows ...string) {
	c.folder = filepath.Join(t.TempDir(), "homo_sapiens", "115_GRCh38")
	info := fmt.Sprintf("regulatory\t1\ncache_region_size\t%d\nvariation_cols\t", size)
	const columns = "variation_name,start,end,allele_string,strand,gnomADg\n"
	if indexed {
		info += "chr," + columns + "var_type\ttabix\n"
	} else {
		info += columns
	}
	err := errors.Join(os.MkdirAll(filepath.Join(c.folder, "7"), 0o700),
		os.WriteFile(filepath.Join(c.folder, "info.txt"), []byte(info), 0o600))

	const emptyHash = "pst0\x05\x0b\x03\x00\x00\x00\x00"
	for start := 1; start <= len(c.bases); start += size {
		name := filepath.Join(c.folder, "7", fmt.Sprintf("%d-%d", start, start+size-1))
		err = errors.Join(err, writeZipped(name+".gz", emptyHash), writeZipped(name+"_reg.gz", emptyHash))

		text := ""
		for _, row := range rows {
			var at int
			fmt.Sscan(strings.Fields(row)[1], &at)
			if at >= start && at < start+size {
				text += row + "\n"
			}
		}
		if !indexed {
			err = errors.Join(err, writeZipped(name+"_var.gz", text))
		}
	}
	if err != nil {
		t.Fatal(err)
	}

	if indexed {
		table := strings.ReplaceAll("7 "+strings.Join(rows, "\n7 ")+"\n", " ", "\t")
		tabixtest.Write(t, filepath.Join(c.folder, "7", "all_vars.gz"), table, 1, 3, 3)
	}
}

// zippers spares the megabyte that each new writer takes.
var zippers = sync.Pool{New: func() any { return gzip.NewWriter(nil) }}

func writeZipped(name, text string) error {
	var b bytes.Buffer
	w := zippers.Get().(*gzip.Writer)
	defer zippers.Put(w)
	w.Reset(&b)
	_, err := w.Write([]byte(text))
	return errors.Join(err, w.Close(), os.WriteFile(name, b.Bytes(), 0o600))
}

func withCache(t *testing.T, genome *genomedb.Registry, folder string) http.Handler {
	caches, err := cached.Open(folder, vepcache.Options{})
	if err != nil {
		t.Fatal(err)
	}
	h, err := origin.New(origin.Config{Modules: []ensembl.Module{vep.Module()}, Genome: genome, VEPCache: caches})
	if err != nil {
		t.Fatal(err)
	}
	return h
}

type knownResult struct {
	Severe   string `json:"most_severe_consequence"`
	Warnings []string
	Codes    []string `json:"warning_codes"`
	Known    []struct {
		ID          string
		Sequence    string `json:"seq_region_name"`
		Frequencies map[string]map[string]float64
	} `json:"colocated_variants"`
}

func (r knownResult) ids() (ids []string) {
	for _, k := range r.Known {
		ids = append(ids, k.ID)
	}
	return ids
}

func knownResults(t *testing.T, h http.Handler, query string, variants ...string) (results []knownResult) {
	t.Helper()
	body, _ := json.Marshal(map[string]any{"variants": variants})
	r := httptest.NewRequest("POST", "/vep/human/region?"+query, bytes.NewReader(body))
	r.Header.Set("Content-Type", "application/json")
	w := httptest.NewRecorder()
	h.ServeHTTP(w, r)

	if err := json.Unmarshal(w.Body.Bytes(), &results); err != nil || len(results) != len(variants) {
		t.Fatalf("%q: %d %.500s", variants, w.Code, w.Body)
	}
	return results
}

// Each spelling of the deletion of one C from ACCCCT finds the same known variants, however they are stored.
func TestKnownVariantsOfEverySpelling(t *testing.T) {
	var cache madeCache
	cache.genome, cache.bases = sampleChromosome(t, "7")
	p := 20_002 + strings.Index(cache.bases[20_000:], "ACCCCT") // the first C
	at := func(format string, offsets ...any) string {
		for i := range offsets {
			offsets[i] = p + offsets[i].(int)
		}
		return fmt.Sprintf(format, offsets...)
	}
	rows := []string{
		at("padded %d %d ACCCCT/ACCCT 1 ACCCT:0.1", -1, 4),
		at("left %d %d C/- 1 -:0.1", 0, 0),
		at("repeat %d %d CCCC/CC/CCC/CCCCC 1 CC:0.2,CCC:0.1,CCCCC:0.3", 0, 3),
		at("reverse %d %d GG/G -1 G:0.1", 1, 2),
		at("COSV1 %d %d COSMIC_MUTATION 1 .", 2, 2),
		at("snv %d %d C/G 1 G:0.5", 2, 2),
		at("right %d %d C/- 1 -:0.1", 3, 3),
		at("beside %d %d T/- 1 -:0.5", 4, 4),
	}
	want := []string{"padded", "left", "repeat", "reverse", "COSV1", "right"}

	for _, indexed := range []bool{false, true} {
		cache.write(t, p+1, indexed, rows...) // a file ends inside the repeat
		h := withCache(t, cache.genome, cache.folder)

		for _, c := range []struct{ input, query, allele string }{
			{at("7 %d . AC A", -1), "", "-"},
			{at("7 %d . CCCCT CCCT", 0), "", "-"},
			{at("7:g.%ddel", 3), "", "-"},
			{at("7 %d %d G/- -", 2, 2), "", "-"},
			{at("7 %d . AC ACC,A", -1), "", "-"},
			{at("7 %d . ACC ACCC,AC", -1), "", "C"},
			{at("7 %d . ACC ACCC,AC", -1), "minimal=1", "-"},
			{at("7 %d . ACC A,AC", -1), "minimal=1", "C"},
		} {
			r := knownResults(t, h, c.query, c.input)[0]
			if !slices.Equal(r.ids(), want) || r.Warnings != nil {
				t.Errorf("indexed %v, %s?%s: %q %q, want %q", indexed, c.input, c.query, r.ids(), r.Warnings, want)
			}
			for _, k := range r.Known {
				if (k.ID != "COSV1" && k.Frequencies[c.allele]["gnomadg"] != 0.1) || (k.Sequence == "7") != indexed {
					t.Errorf("indexed %v, %s?%s: %+v", indexed, c.input, c.query, k)
				}
			}
		}
	}
}

// The sample's known deletions are found in the database if the input is padded or has a further allele.
func TestKnownVariantsOfTheDatabase(t *testing.T) {
	genome := goldentest.SampleGenome(t)
	h := goldentest.Serve(t, vep.Module(), genome)
	var stored []struct {
		Sequence   string `json:"seq_region_name"`
		Start, End int
	}
	const name = "sample_inframe_deletion"
	w := goldentest.Get(h, "/vep/human/id/"+name)
	if err := json.Unmarshal(w.Body.Bytes(), &stored); err != nil || len(stored) != 1 {
		t.Fatalf("%d %.300s", w.Code, w.Body)
	}

	on, start, end := stored[0].Sequence, stored[0].Start, stored[0].End
	_, bases := sampleChromosome(t, on)
	before, after := bases[start-11:start-1], bases[end:end+10]
	ref := before + bases[start-1:end] + after
	line := fmt.Sprintf("%s %d . %s %sA,%s", on, start-10, ref, ref, before+after)
	for _, query := range []string{"", "minimal=1"} {
		if ids := knownResults(t, h, query, line)[0].ids(); !slices.Contains(ids, name) {
			t.Errorf("%s?%s: %q", line, query, ids)
		}
	}

	// Only the deletion has the name.
	w = goldentest.Get(h, "/variant_recoder/human/"+url.PathEscape(line)+"?fields=id")
	if w.Code != 200 || strings.Count(w.Body.String(), name) != 1 {
		t.Errorf("%s: %d %s", line, w.Code, w.Body)
	}
}

func TestIncompleteCache(t *testing.T) {
	var cache madeCache
	cache.genome, cache.bases = sampleChromosome(t, "7")
	snv := func(at int) string {
		ref := cache.bases[at-1 : at]
		return fmt.Sprintf("7 %d . %s %s", at, ref, map[bool]string{true: "C", false: "A"}[ref == "A"])
	}
	last := len(cache.bases)

	for _, c := range []struct {
		indexed     bool
		remove      string // a pattern
		input, want string
	}{
		{false, "nothing", snv(1), ""},
		{true, "nothing", snv(last), ""},
		{false, "20001-40000.gz", snv(30_000), "the transcripts of 7:20001-40000"},
		{false, "20001-40000.gz", snv(16_000), "the transcripts of 7:20001-40000,"},
		{false, "20001-40000.gz", snv(14_000), ""},
		{false, "20001-40000_var.gz", snv(30_000), "the known variants of 7:20001-40000,"},
		{false, "20001-40000_var.gz", "7 30000 30100 DEL", ""},
		{false, "20001-40000_reg.gz", snv(30_000), "the regulatory features of 7:20001-40000,"},
		{false, "20001-40000.gz", "7 1000 50000 DEL", "the transcripts of 7:20001-40000"},
		{false, "20001-40000.gz", "7 1000 . N N[7:30000[ . . SVTYPE=BND", "the transcripts of 7:20001-40000,"},
		{true, "all_vars.gz", snv(30_000), "the known variants of 7:"},
		{false, "*", snv(30_000), "the transcripts of 7:20001-40000"},
	} {
		cache.write(t, 20_000, c.indexed, "rs1 5 5 A/C 1 .")
		files, _ := filepath.Glob(filepath.Join(cache.folder, "7", c.remove))
		for _, file := range files {
			if err := os.Remove(file); err != nil {
				t.Fatal(err)
			}
		}

		r := knownResults(t, withCache(t, cache.genome, cache.folder), "", c.input)[0]
		i := slices.Index(r.Codes, "cache_incomplete")
		if (i >= 0) != (c.want != "") || (i >= 0 && !strings.Contains(r.Warnings[i], c.want)) {
			t.Errorf("%s without %s: %q, want %q", c.input, c.remove, r.Warnings, c.want)
		}

		isInMissingFile := strings.HasSuffix(c.want, "transcripts of 7:20001-40000")
		if slices.Contains(r.Codes, "not_annotated") != isInMissingFile || (r.Severe == "") != isInMissingFile {
			t.Errorf("%s without %s: %+v", c.input, c.remove, r)
		}
	}

	// The last cache has an empty folder for chromosome 7, and none for the others.
	h := withCache(t, cache.genome, cache.folder)
	if r := knownResults(t, h, "", "13 1000 . N A", snv(30_000))[0]; !slices.Equal(r.Codes, []string{"not_annotated"}) {
		t.Errorf("a chromosome without a folder: %+v", r)
	}
	goldentest.CheckResponses(t, h, map[string]string{
		"/vep/human/id/rs699":          `400 .*lacks the transcripts`,
		"/vep/human/id/rs699?strict=1": `400 .*cache_incomplete`,
	})
}

func TestLostKnownVariantsDoNotLookNovel(t *testing.T) {
	genome, bases := sampleChromosome(t, "7")
	cache := madeCache{genome: genome, bases: bases}
	const target = "/vep/human/region/7:30000-30000:1/-"

	cache.write(t, 20_000, false, "rs1 5 5 A/C 1 .")
	if err := os.Remove(filepath.Join(cache.folder, "7", "20001-40000_var.gz")); err != nil {
		t.Fatal(err)
	}
	goldentest.CheckResponses(t, withCache(t, genome, cache.folder), map[string]string{
		target: `200 .*"colocated_variants":null`,
	})

	// An unpacking that has stopped leaves a part of the file.
	cache.write(t, 20_000, true, "rs1 5 5 A/C 1 .", "rs2 30000 30000 "+bases[29_999:30_000]+"/- 1 .")
	file := filepath.Join(cache.folder, "7", "all_vars.gz")
	info, err := os.Stat(file)
	if err != nil {
		t.Fatal(err)
	}

	for size := info.Size(); size >= 0; size-- {
		if err := os.Truncate(file, size); err != nil {
			t.Fatal(err)
		}
		goldentest.CheckResponses(t, withCache(t, genome, cache.folder), map[string]string{target: `(5\d\d |200 .*"rs2")`})
	}
}

// Ensembl's test cache has no file for the megabase in which CROT ends.
func TestGeneThatExtendsIntoAMissingFile(t *testing.T) {
	folder := sharedtest.Path(t, "ensembl/test-genome-DBs/testdata/vep/homo_sapiens")
	h := withCache(t, goldentest.Genome(t), folder)

	const missense = "7 87005037 87005037 C/T +" // the test database has no bases there
	for _, batch := range [][]string{{missense}, {missense, "7 86325374 86325374 A/G +"}} {
		r := knownResults(t, h, "", batch...)[0]
		if r.Severe != "" || !slices.Equal(r.Codes, []string{"ref_unchecked", "cache_incomplete", "not_annotated"}) {
			t.Errorf("%q: %+v", batch, r)
		}
	}

	// Chromosome 6 has no file of regulatory features. The first variant is in a transcript, and the second is not.
	r := knownResults(t, h, "", "6 1102327 . G C", "6 1050000 . N A")
	if r[0].Codes != nil || !slices.Equal(r[1].Codes, []string{"cache_incomplete"}) {
		t.Errorf("without regulation: %+v", r)
	}
}
