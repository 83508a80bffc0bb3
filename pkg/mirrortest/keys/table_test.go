package keys

import (
	"io"
	"net/http"
	"strings"
	"testing"

	"mirrornet/pkg/apispec"
	"mirrornet/pkg/ensembl"
	"mirrornet/pkg/ensembl/table"
	"mirrornet/pkg/origin"
)

func TestTablesThroughAnEdge(t *testing.T) {
	h, err := origin.New(origin.Config{Modules: []ensembl.Module{table.Module()}, Genome: sampleGenome(t)})
	must(t, err)
	n := newBatchNetwork(t, h).start(nil, "europe")

	fetch := func(base, target, body string) (string, error) {
		method := http.MethodPost
		if body == "" {
			method = http.MethodGet
		}
		r, err := http.NewRequest(method, base+"/table/human/"+target, strings.NewReader(body))
		must(t, err)
		r.Header.Set("Content-Type", apispec.JSON)

		response, err := http.DefaultClient.Do(r)
		if err != nil {
			return "", err
		}
		defer response.Body.Close()

		text, err := io.ReadAll(response.Body)
		return response.Status + " " + response.Header.Get("Content-Type") + "\n" + string(text), err
	}

	t.Run("each format is fetched once", func(t *testing.T) {
		for _, body := range []string{"", idList("BRAF", "unknown"), idList("unknown", "BRAF")} {
			for _, format := range []string{apispec.TSV, apispec.CSV, apispec.NDJSON} {
				target := "genes?content-type=" + format
				want, err := fetch(n.url.String(), target, body)
				must(t, err)
				n.seen()

				for range 2 {
					got, err := fetch(n.urls[0], target, body)
					if err != nil || got != want || !strings.HasPrefix(got, "200 OK "+format) {
						t.Errorf("%s %s: %v %.200q, want %.200q", target, body, err, got, want)
					}
				}
				if fetches := len(n.seen()); fetches != 1 {
					t.Errorf("%s %s: %d fetches", target, body, fetches)
				}
			}
		}
	})

	t.Run("a list shares the response of a table, but not its note", func(t *testing.T) {
		n.seen()
		for _, c := range []struct{ query, body, note string }{
			{"", "hit\tlfc\n1\tBRCA2\t1.5\n2\tIRAK1\t2\n", `column=2, title="hit"`},
			{"", "BRCA2\nIRAK1\n", ""},
			{"?input_column=2", "BRAF,BRCA2\nBRAF,IRAK1\n", "column=2"},
		} {
			response, err := http.Post(n.urls[0]+"/table/human/genes"+c.query, apispec.Plain, strings.NewReader(c.body))
			must(t, err)
			text, err := io.ReadAll(response.Body)
			response.Body.Close()
			must(t, err)

			note := response.Header.Get(apispec.InputField)
			if note != c.note || strings.Count(string(text), "\tsymbol\t") != 2 || strings.Contains(string(text), "BRAF") {
				t.Errorf("%q gives %s (%s), want BRCA2 and IRAK1 (%s)", c.body, text, note, c.note)
			}
		}
		if fetches := len(n.seen()); fetches != 1 {
			t.Errorf("%d fetches, want 1", fetches)
		}
	})

	t.Run("a missing format is refused although the table is stored", func(t *testing.T) {
		for _, c := range [][2]string{{"genes", "200"}, {"genes?content-type=application/json", "400"}, {"genes", "200"}} {
			got, err := fetch(n.urls[0], c[0], "")
			if err != nil || !strings.HasPrefix(got, c[1]) {
				t.Errorf("%s: got %.100q %v, want status %s", c[0], got, err, c[1])
			}
		}
	})

	t.Run("a broken table is an error, and is not stored", func(t *testing.T) {
		n.replaceOrigin(func(w http.ResponseWriter, r *http.Request) { h.ServeHTTP(breakingWriter{w}, r) })
		got, err := fetch(n.urls[0], "exons", "")
		if err == nil && strings.HasPrefix(got, "200") {
			t.Errorf("%d bytes look like a whole table", len(got))
		}

		n.replaceOrigin(nil)
		want, err := fetch(n.url.String(), "exons", "")
		must(t, err)
		got, err = fetch(n.urls[0], "exons", "")
		if err != nil || got != want {
			t.Errorf("afterwards: %d bytes of %d, %v", len(got), len(want), err)
		}
	})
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
