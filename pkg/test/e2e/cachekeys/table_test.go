package cachekeys

import (
	"net/http"
	"strings"
	"testing"

	"mirrornet/pkg/origin"
	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/protocol/header"
	"mirrornet/pkg/test/kit/fixture"
	"mirrornet/pkg/test/sim/rig"
)

const geneTable = "/table/human/genes"

func TestTablesThroughAnEdge(t *testing.T) {
	h := newOrigin(t, origin.Config{Genome: fixture.OpenSample(t)}, "table")

	for name, check := range map[string]func(*testing.T, *rig.Edge){
		"formats": eachFormatIsFetchedOnce, "lists": listsShareATableButNotItsNote,
		"missing format": missingFormatOfAStoredTableIsRefused, "broken": brokenTableIsNotStored,
		"large": largeTableIsToldTheWayOut,
	} {
		t.Run(name, func(t *testing.T) {
			rig.Run(t, func(t *testing.T, n *rig.Network) {
				addOrigin(t, n, h)
				check(t, n.Edge("europe-1"))
			})
		})
	}
}

func eachFormatIsFetchedOnce(t *testing.T, e *rig.Edge) {
	for _, body := range []string{"", idList("BRAF", "unknown"), idList("unknown", "BRAF")} {
		for _, format := range []string{apispec.TSV, apispec.CSV, apispec.NDJSON} {
			target := geneTable + "?content-type=" + format
			want := call(e.Origin.Caller, target, body)

			for range 2 {
				got := call(e.Caller, target, body, "Accept-Encoding", "gzip")
				media := got.Header.Get("Content-Type")

				hasFormat := media == want.Header.Get("Content-Type") && strings.HasPrefix(media, format)
				if !isWhole(got) || !hasFormat || string(decodedBody(got, rawRequest{})) != want.Body {
					t.Errorf("%s %s: %v as %s, want %v", target, body, got, media, want)
				}
			}
			wantFetches(t, e.Origin, target+" "+body, 1)
		}
	}
}

func largeTableIsToldTheWayOut(t *testing.T, e *rig.Edge) {
	const rows = 5000
	table := "gene,note\n" + strings.Repeat("BRAF,"+strings.Repeat("x", 1000)+"\n", rows)

	got := e.Do(http.MethodPost, geneTable, table, "Content-Type", apispec.Plain)
	must(t, got.Err)
	if got.Status != http.StatusRequestEntityTooLarge || !strings.Contains(got.Body, "only the column of the IDs") {
		t.Errorf("a table of %d bytes gets %v, want 413 and the advice to send one column", len(table), got)
	}

	got = e.Do(http.MethodPost, geneTable, "gene\n"+strings.Repeat("BRAF\n", rows), "Content-Type", apispec.Plain)
	must(t, got.Err)
	if found := strings.Count(got.Body, "\tsymbol\t"); found != rows {
		t.Errorf("its column gets %d rows, want %d", found, rows)
	}
}

func listsShareATableButNotItsNote(t *testing.T, e *rig.Edge) {
	for _, c := range []struct{ query, body, note string }{
		{"", "hit\tlfc\n1\tBRCA2\t1.5\n2\tIRAK1\t2\n", `column=2, title="hit"`},
		{"", "BRCA2\nIRAK1\n", ""},
		{"", "BRCA2\n#2 BRAF\nIRAK1\n", "skipped-lines=1, comment-lines=1"},
		{"?input_column=2", "BRAF,BRCA2\nBRAF,IRAK1\n", "column=2"},
	} {
		got := e.Do(http.MethodPost, geneTable+c.query, c.body, "Content-Type", apispec.Plain)
		must(t, got.Err)

		note := got.Header.Get(header.Input)
		if note != c.note || strings.Count(got.Body, "\tsymbol\t") != 2 || strings.Contains(got.Body, "BRAF") {
			t.Errorf("%q gives %s (%s), want BRCA2 and IRAK1 (%s)", c.body, got.Body, note, c.note)
		}
	}
	wantFetches(t, e.Origin, "three lists", 1)
}

func missingFormatOfAStoredTableIsRefused(t *testing.T, e *rig.Edge) {
	for _, c := range []struct {
		query string
		want  int
	}{{"", 200}, {"?content-type=application/json", 400}, {"", 200}} {
		if got := call(e.Caller, geneTable+c.query, ""); got.Status != c.want || got.Err != nil {
			t.Errorf("%s: got %v, want status %d", geneTable+c.query, got, c.want)
		}
	}
}

func brokenTableIsNotStored(t *testing.T, e *rig.Edge) {
	const exons = "/table/human/exons"
	h := e.Origin.Handler()

	e.Origin.Handle(func(w http.ResponseWriter, r *http.Request) { h(breakingWriter{w}, r) })
	if got := e.Get(exons); isWhole(got) {
		t.Errorf("half a table: got %v, want an error", got)
	}

	e.Origin.Handle(h)
	if got, want := e.Get(exons), e.Origin.Get(exons); !isWhole(got) || got.Body != want.Body {
		t.Errorf("afterwards: got %v, want %v", got, want)
	}
}

// breakingWriter sends half of the first write, without a length as for a long table, and drops the connection.
type breakingWriter struct{ http.ResponseWriter }

func (w breakingWriter) WriteHeader(status int) {
	w.Header().Del("Content-Length")
	w.ResponseWriter.WriteHeader(status)
}

func (w breakingWriter) Write(b []byte) (int, error) {
	w.ResponseWriter.Write(b[:len(b)/2])
	http.NewResponseController(w.ResponseWriter).Flush()
	panic(http.ErrAbortHandler)
}
