package sequence_test

import (
	"database/sql"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"net/http"
	"net/http/httptest"
	"path/filepath"
	"runtime"
	"strings"
	"testing"

	"mirrornet/pkg/genome/bio"
	"mirrornet/pkg/origin"
	"mirrornet/pkg/origin/ensembl"
	"mirrornet/pkg/origin/ensembl/sequence"
	"mirrornet/pkg/test/kit/fixture"
)

const (
	longLength = 10_500_000
	contig     = 100_000
	longGap    = 5_000_001 // one contig is missing from here on
)

// long returns an origin for the sample genome plus a chromosome of 10.5 million bases, and those bases. The chromosome
// has contigs on both strands.
func long(t testing.TB) (http.Handler, []byte) {
	t.Helper()
	file := fixture.Sample(t, filepath.Join(t.TempDir(), "long.sqlite"))
	db, err := sql.Open("sqlite", file)
	if err != nil {
		t.Fatal(err)
	}
	tx, err := db.Begin()
	if err != nil {
		t.Fatal(err)
	}
	exec := func(table, columns string, values ...any) {
		t.Helper()
		marks := strings.TrimSuffix(strings.Repeat("?,", len(values)), ",")
		if _, err := tx.ExecContext(t.Context(), `INSERT INTO "homo_sapiens_core_115_38.`+table+`" (`+columns+`) VALUES (`+
			marks+`)`, values...); err != nil {
			t.Fatal(err)
		}
	}
	rnd := rand.New(rand.NewPCG(1, 2))
	bases := make([]byte, longLength)
	for i := range bases {
		bases[i] = "ACGT"[rnd.IntN(4)]
	}
	exec("seq_region", "seq_region_id, name, coord_system_id, length", 9000, "LONG", 1, longLength)
	for i := 0; i*contig < longLength; i++ {
		start, end := i*contig+1, min((i+1)*contig, longLength)
		part := bases[start-1 : end]
		if start == longGap {
			copy(part, strings.Repeat("N", len(part)))
			continue
		}
		strand := 1
		stored := string(part)
		if i%3 == 1 {
			strand, stored = -1, string(bio.ReverseComplement([]byte(stored)))
		}
		id := 9001 + i
		exec("seq_region", "seq_region_id, name, coord_system_id, length", id, fmt.Sprint("LC", i), 2, len(part))
		exec("assembly", "asm_seq_region_id, cmp_seq_region_id, asm_start, asm_end, cmp_start, cmp_end, ori", 9000, id,
			start, end, 1, len(part), strand)
		exec("dna", "seq_region_id, sequence", id, stored)
	}
	for i := range 3000 {
		start := 1 + rnd.IntN(longLength-400)
		exec("repeat_feature", "repeat_feature_id, seq_region_id, seq_region_start, seq_region_end, seq_region_strand, "+
			"repeat_start, repeat_end, repeat_consensus_id, analysis_id",
			900_000+i, 9000, start, start+rnd.IntN(400), 0, 1, 10, 1, 5)
	}
	if err := errors.Join(tx.Commit(), db.Close()); err != nil {
		t.Fatal(err)
	}
	h, err := origin.New(origin.Config{Modules: []ensembl.Module{sequence.Module()}, Genome: fixture.Open(t, file)})
	if err != nil {
		t.Fatal(err)
	}
	return h, bases
}

func TestLong(t *testing.T) {
	h, bases := long(t)
	t.Run("same", func(t *testing.T) { testStream(t, h, bases) })
	t.Run("memory", func(t *testing.T) { testStreamMemory(t, h) })
	runtime.KeepAlive(bases) // freeing it would distort the memory measurements
}

// testStream checks that a streamed sequence has the right bases.
func testStream(t *testing.T, h http.Handler, bases []byte) {
	const start, end = 1_000_007, 3_300_011 // not at a contig or block boundary
	want := string(bases[start-1 : end])
	target := fmt.Sprintf("/sequence/region/human/LONG:%d..%d", start, end)
	if got := text(t, h, target+":1"); got != want {
		t.Error("forward: wrong sequence")
	}
	back := string(bio.ReverseComplement([]byte(want)))
	if got := text(t, h, target+":-1"); got != back {
		t.Error("backward: wrong sequence")
	}
	fasta := send(h, "GET", target+":-1", "text/x-fasta", "").Body.String()
	name, lines, _ := strings.Cut(fasta, "\n")
	if name != fmt.Sprintf(">chromosome:GRCh38:LONG:%d:%d:-1", start, end) ||
		lines != string(bio.Wrap([]byte(back), 60)) {
		t.Errorf("FASTA: wrong sequence under %.80s", name)
	}
	var value struct{ ID, Query, Seq string }
	w := send(h, "GET", target+":-1", "application/json", "")
	if err := json.Unmarshal(w.Body.Bytes(), &value); err != nil || value.Seq != back ||
		value.Query != fmt.Sprintf("LONG:%d..%d:-1", start, end) {
		t.Errorf("JSON: %v, %s", err, value.Query)
	}
	if n := w.Header().Get("Content-Length"); n != fmt.Sprint(w.Body.Len()) {
		t.Errorf("Content-Length %s of %d bytes", n, w.Body.Len())
	}
	if head := send(h, "HEAD", target+":-1", "application/json", ""); head.Header().Get("Content-Length") !=
		w.Header().Get("Content-Length") || head.Header().Get("ETag") != w.Header().Get("ETag") || head.Body.Len() != 0 {
		t.Errorf("HEAD: %v", head.Header())
	}
	if xml := send(h, "GET", target+":1", sequence.SeqXML, "").Body.String(); !strings.Contains(xml,
		"<DNAseq>"+want+"</DNAseq>") {
		t.Error("SeqXML: wrong sequence")
	}
	if xml := send(h, "GET", target+":1", "text/xml", "").Body.String(); !strings.Contains(xml,
		` query="LONG:1000007..3300011:1" seq="`+want+`" />`) {
		t.Error("XML: wrong sequence")
	}
	if js := send(h, "GET", target+":-1?callback=f", "text/javascript", "").Body.String(); js != "f("+w.Body.String()+");" {
		t.Error("JSONP: the body is not the JSON wrapped in the callback")
	}
	if page := send(h, "GET", target+":-1", "text/html", "").Body.String(); !strings.Contains(page, "\n"+lines+"</pre>") {
		t.Error("HTML: wrong sequence")
	}
	regions := fmt.Sprintf(`{"regions":["LONG:%[1]d..%[2]d:1","LONG:%[1]d..%[2]d:-1"]}`, start, end)
	var list []struct{ Seq string }
	if err := json.Unmarshal(send(h, "POST", "/sequence/region/human", "application/json", regions).Body.Bytes(),
		&list); err != nil || len(list) != 2 ||
		list[0].Seq != want || list[1].Seq != back {
		t.Errorf("POST: %v, wrong result with %d sequences", err, len(list))
	}
	if both := send(h, "POST", "/sequence/region/human", "text/plain", regions).Body.String(); both != want+"\n"+back+"\n" {
		t.Error("POST for text: wrong sequences")
	}
	// A masked stream equals the concatenation of short, unstreamed requests.
	for _, mask := range []string{"mask=soft", "mask=hard", "mask_feature=1"} {
		for _, strand := range []string{"1", "-1"} {
			whole := text(t, h, target+":"+strand+"?"+mask)
			first := text(t, h, fmt.Sprintf("/sequence/region/human/LONG:%d..%d:%s?%s", start, start+999_999, strand, mask))
			at := 0
			if strand == "-1" {
				at = len(whole) - 1_000_000
			}
			if whole[at:at+1_000_000] != first {
				t.Errorf("%s, strand %s: wrong sequence", mask, strand)
			}
		}
	}
}

// testStreamMemory checks in every format that memory use does not grow with the length or number of sequences.
func testStreamMemory(t *testing.T, h http.Handler) {
	if testing.Short() {
		t.Skip("size: the memory of 150 MB of responses")
	}

	const region = "/sequence/region/human/LONG:1..10000000:-1?mask=soft;content-type="
	measure := func(name string, r *http.Request, bases int) {
		r.RequestURI = r.URL.RequestURI()
		w := &weigher{header: http.Header{}, before: heap()}
		h.ServeHTTP(w, r)
		if w.status != 200 || w.bytes < bases {
			t.Fatalf("%s: %d, %d bytes", name, w.status, w.bytes)
		}
		if w.most > 5<<20 {
			t.Errorf("%s: %d kB more are in use while it is written", name, w.most>>10)
		}
		t.Logf("%s: %d bytes written, at most %d kB more in use", name, w.bytes, w.most>>10)
	}
	for _, format := range []string{"text/plain", "text/x-fasta", "application/json", "text/xml", "text/html",
		"text/javascript", sequence.SeqXML} {
		measure(format, httptest.NewRequest("GET", region+strings.ReplaceAll(format, "+", "%2B"), nil), 10_000_000)
	}
	for _, format := range []string{"text/plain", "text/x-fasta", "application/json", "text/xml"} {
		r := httptest.NewRequest("POST", "/sequence/region/human",
			strings.NewReader(`{"regions":["LONG:1..10000000"`+strings.Repeat(`,"LONG:1..5000000:-1"`, 2)+`]}`))
		r.Header.Set("Accept", format)
		r.Header.Set("Content-Type", "application/json")
		measure("POST for "+format, r, 20_000_000)
	}
}

// heap returns the live heap. The handler goes on while a slow client is written to, and what it allocates during the
// collection would count as live.
func heap() int64 {
	var before, after runtime.MemStats
	runtime.ReadMemStats(&before)
	runtime.GC()
	runtime.ReadMemStats(&after)

	return int64(after.HeapAlloc) - int64(after.TotalAlloc-before.TotalAlloc)
}

// weigher measures memory use after each megabyte written.
type weigher struct {
	header       http.Header
	status       int
	bytes        int
	before, most int64
}

var _ io.Writer = (*weigher)(nil)

func (w *weigher) Header() http.Header { return w.header }
func (w *weigher) WriteHeader(s int)   { w.status = s }
func (w *weigher) Write(b []byte) (int, error) {
	if (w.bytes+len(b))>>20 > w.bytes>>20 {
		w.most = max(w.most, heap()-w.before)
	}
	w.bytes += len(b)
	return len(b), nil
}
