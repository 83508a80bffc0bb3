package vepcache

import (
	"encoding/binary"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"mirrornet/pkg/genome/bio/effect"
	"mirrornet/pkg/genome/format/perlstorable"
	"mirrornet/pkg/genome/reader/annotation"
)

// hash is a Perl hash of scalars, hashes and lists of hashes.
type hash map[string]any

// stored returns a hash as if it were read from a file.
func (h hash) stored(t *testing.T) perlstorable.Value {
	doc, err := perlstorable.Read(h.appendTo([]byte("pst0\x05\x0b")))
	if err != nil {
		t.Fatal(err)
	}
	return doc.Root()
}

func (h hash) appendTo(b []byte) []byte {
	const codeText, codeArray, codeHash, codeReference = 1, 2, 3, 4
	appendLength := func(b []byte, n int) []byte { return binary.BigEndian.AppendUint32(b, uint32(n)) }

	b = appendLength(append(b, codeHash), len(h))
	for key, value := range h {
		switch value := value.(type) {
		case hash:
			b = value.appendTo(append(b, codeReference))
		case []hash:
			b = appendLength(append(b, codeReference, codeArray), len(value))
			for _, item := range value {
				b = item.appendTo(append(b, codeReference))
			}
		default:
			text := fmt.Sprint(value)
			b = append(appendLength(append(b, codeText), len(text)), text...)
		}
		b = append(appendLength(b, len(key)), key...)
	}
	return b
}

// An older cache has the CDS and the UTRs apart, or lacks the UTRs.
func TestSplicedSequenceFromItsParts(t *testing.T) {
	utr := func(seq string) hash { return hash{"primary_seq": hash{"seq": seq}} }
	edit := func(value string) []hash { return []hash{{"code": "_rna_edit", "value": value}} }
	for _, c := range []struct {
		phase, start, end int
		parts             hash
		edits             []hash
		want              string
	}{
		{-1, 3, 8, hash{"translateable_seq": "ATGTAA", "five_prime_utr": utr("CC"), "three_prime_utr": utr("G")}, nil,
			"CCATGTAAG"},
		{0, 3, 8, hash{"translateable_seq": "ATGTAA", "five_prime_utr": utr("C")}, nil, "NNATGTAAN"},
		{1, 1, 9, hash{"translateable_seq": "NTGGCTTAAC"}, nil, "TGGCTTAAC"},
		{0, 3, 8, hash{"translateable_seq": "ATGTAA"}, edit("9 8 CC"), "NNATGTAANNN"},
		{0, 3, 8, hash{"translateable_seq": "ATGTAA"}, edit("9 9"), "NNATGTAA"},
		{0, 3, 8, hash{"translateable_seq": "ATGTAA"}, edit("9"), "an edit is a start, an end and bases"},
		{0, 3, 8, hash{"translateable_seq": "ATGTAA"}, edit("1 9"), "0 bases in its exons"},
		{0, 3, 8, hash{"translateable_seq": "ATGTA"}, nil, "5 coding bases in its sequence, and 6 from 3 to 8 of 9"},
		{0, 5, 10, hash{"translateable_seq": "ATGTAA"}, nil, "from 5 to 10 of 9"},
		{0, 0, 5, hash{"translateable_seq": "ATGTAA"}, nil, "from 0 to 5 of 9"},
		{0, 0, 0, hash{"spliced_seq": "TCATGTAAG"}, edit("1 1 T"), "TCATGTAAG"},
	} {
		h := hash{"stable_id": "T", "strand": 1, "_trans_exon_array": []hash{{"start": 11, "end": 19}},
			"attributes": c.edits, "_variation_effect_feature_cache": c.parts}
		if c.end > 0 {
			h["translation"] = hash{"start_exon": hash{"phase": c.phase}}
			h["cdna_coding_start"], h["cdna_coding_end"] = c.start, c.end
		}

		got, err := (&builder{texts: texts{}}).transcript(h.stored(t))
		if (err == nil && got.Spliced != c.want) || (err != nil && !strings.HasSuffix(err.Error(), c.want)) {
			t.Errorf("%+v: %+v, %v", c, got, err)
		}
	}
}

func TestMatricesOfMotifs(t *testing.T) {
	motif := func(id string, count int) perlstorable.Value {
		return hash{"binding_matrix": hash{"stable_id": id, "elements": hash{"1": hash{"A": count, "C": 1}}}}.stored(t)
	}
	b, matrices := &builder{texts: texts{}}, map[matrixKey]*annotation.Motif{}

	first, second := b.motif(motif("", 9), matrices), b.motif(motif("", 1), matrices)
	if first.Matrix[0][0] <= first.Matrix[0][1] || second.Matrix[0][0] != second.Matrix[0][1] {
		t.Errorf("matrices without an ID: %v and %v", first.Matrix, second.Matrix)
	}
	if got := b.motif(motif("M", -1), matrices); got.Matrix != nil {
		t.Errorf("a negative count gives %v", got.Matrix)
	}
	if got := b.regulatory(hash{"feature_type": hash{"so_name": "promoter"}}.stored(t)); got.Type != "promoter" {
		t.Errorf("the type is %q", got.Type)
	}
}

func TestColumnsOfKnownVariants(t *testing.T) {
	c, err := readColumns(strings.Fields("end start allele_string clin_sig_allele clinical_impact var_synonyms AFR"))
	if err != nil {
		t.Fatal(err)
	}

	want := annotation.Known{Start: 5, End: 6, Strand: 1, Alleles: "AC/T",
		ClinicalByAllele: "T:benign", ClinicalImpact: "oncogenic", Synonyms: "OMIM::1",
		Frequencies: []annotation.Frequency{{Population: "AFR", Frequency: 0.5}}}
	const line = "6 5 AC/T T:benign oncogenic OMIM::1 0.5"
	if got, err := c.parse(line, " "); err != nil || !reflect.DeepEqual(got, want) {
		t.Errorf("got %+v, %v", got, err)
	}

	for line, want := range map[string]string{
		line: "5 6 <nil>", ". 1": "1 1 <nil>", "6 .": "0 6 the position is missing",
	} {
		if got := fmt.Sprintln(c.place(line, " ")); got != want+"\n" {
			t.Errorf("%s lies at %s, want %s", line, got, want)
		}
	}
	for _, names := range []string{"start allele_string", "end allele_string"} {
		if _, err := readColumns(strings.Fields(names)); err == nil {
			t.Errorf("the columns %s are accepted", names)
		}
	}
}

// emptyCache returns a cache of empty files.
func emptyCache(t *testing.T, info string, files ...string) *Cache {
	folder := filepath.Join(t.TempDir(), "homo_sapiens", "110_GRCh38")
	for _, name := range append(files, "info.txt") {
		name = filepath.Join(folder, name)
		os.MkdirAll(filepath.Dir(name), 0o700)
		if err := os.WriteFile(name, []byte(info), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	return open(t, folder, Options{})
}

func TestMissingIntervals(t *testing.T) {
	c := emptyCache(t, "cache_region_size\t1000\n", "MT/1001-2000.gz", "MT/4001-5000.gz")
	for at, want := range map[[2]int]string{
		{1001, 2000}: "[]", {1000, 2001}: "[{1 1000} {2001 3000}]", {1500, 4001}: "[{2001 4000}]",
		{3001, 4000}: "[{3001 4000}]",
	} {
		if got, err := c.Missing(t.Context(), TranscriptPart, "chrM", at[0], at[1]); fmt.Sprint(got) != want || err != nil {
			t.Errorf("%v lacks %v, %v; want %s", at, got, err, want)
		}
	}
	if !c.HasInterval("MT", 2000) || c.HasInterval("MT", 2001) {
		t.Error("the file 1001-2000.gz must end at 2000")
	}
}

func TestFlagsOfTheInfoFile(t *testing.T) {
	for value, want := range map[string]bool{"1": true, "0": false, "": false, "-": false} {
		text := fmt.Sprintf("regulatory\t%s\n\nbam\t%[1]s\nserialiser_type\tstorable\n", value)
		if info := emptyCache(t, text, "7/x").Info(); info.Regulation != want || info.Corrected != want {
			t.Errorf("%q gives %+v", value, info)
		}
	}
}

func TestRewrittenCacheIsNoticed(t *testing.T) {
	for added, later := range map[string]time.Duration{"\n": 0, "": time.Hour} {
		c := emptyCache(t, "", "7/x")
		file, modified := filepath.Join(c.Info().Folder, "info.txt"), c.opened.ModTime().Add(later)
		if err := errors.Join(os.WriteFile(file, []byte(added), 0o600), os.Chtimes(file, modified, modified)); err != nil {
			t.Fatal(err)
		}
		if c.unchanged() == nil {
			t.Errorf("with %q added, %v later: no error", added, later)
		}
	}
}

func TestPreferredCopyOfARefSeqTranscript(t *testing.T) {
	copyOf := func(number int, source string) transcript {
		model := &effect.Prepared{Transcript: &effect.Transcript{ID: "NM_1"}}
		return transcript{&annotation.Transcript{Prepared: model, Source: source}, number}
	}
	c := &Cache{info: Info{Kind: RefSeq}}
	for want, list := range map[int][]transcript{
		1: {copyOf(2, "refseq"), copyOf(1, "refseq"), copyOf(3, "refseq")},
		2: {copyOf(3, "refseq"), copyOf(2, "ensembl"), copyOf(1, "refseq")},
	} {
		if got := c.oneByName(list); len(got) != 1 || got[0].number != want {
			t.Errorf("got %v, want %d", got, want)
		}
	}
}

// An insertion overlaps the features of both its flanking bases.
func TestInsertionOverlapsBothFlanks(t *testing.T) {
	c := open(t, "testdata/homo_sapiens/110_GRCh38", Options{})
	features, err := c.Regulatory(t.Context(), "7", 1, 1_000_000)
	known, otherErr := c.Known(t.Context(), "7", 1, 1_000_000)
	if len(features) == 0 || len(known) == 0 {
		t.Fatal(err, otherErr)
	}

	for _, start := range []int{features[0].Start, features[0].End + 1} {
		if got, _ := c.Regulatory(t.Context(), "7", start, start-1); !slices.Contains(got, features[0]) {
			t.Errorf("an insertion before %d has %v", start, got)
		}
	}
	k := known[0]
	for _, start := range []int{k.Start, k.End + 1} {
		got, _ := c.Known(t.Context(), "7", start, start-1)
		if !slices.ContainsFunc(got, func(other annotation.Known) bool { return other.Name == k.Name }) {
			t.Errorf("an insertion before %d has %v", start, got)
		}
	}
}

func TestLinkedFolderIsAChromosome(t *testing.T) {
	folder := emptyCache(t, "", "7/x").Info().Folder
	err := errors.Join(os.Symlink("7", filepath.Join(folder, "8")),
		os.WriteFile(filepath.Join(folder, "chr_synonyms.txt"), []byte("no tab\neight\t8\n"), 0o600))
	if err != nil {
		t.Fatal(err)
	}
	if c := open(t, folder, Options{}); !c.Has("8") || !c.Has("eight") || c.Has("info.txt") {
		t.Errorf("the names are %v", c.names)
	}
}

func TestStoredTranscripts(t *testing.T) {
	c := open(t, "testdata/homo_sapiens/110_GRCh38", Options{Memory: 64 << 20})
	want, _ := c.Transcripts(t.Context(), "7", 1, 1_000_000)
	if got, err := c.Stored(t.Context(), "7", 1); len(want) == 0 || !slices.Equal(got, want) {
		t.Errorf("got %v, %v; want %v", got, err, want)
	}
	if got, err := c.Stored(t.Context(), "7", 5_000_000); got != nil || err != nil {
		t.Errorf("without a file: %v, %v", got, err)
	}
}
