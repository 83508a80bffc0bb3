package vep_test

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"runtime"
	"runtime/debug"
	"strings"
	"testing"
	"testing/synctest"

	"mirrornet/pkg/protocol/apispec"
)

// A batch returns the same results as single requests, both as JSON and as NDJSON.
func TestBatchEqualsSingleRequests(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		server := fileServer(t)
		for _, c := range []struct {
			path, list string
			elements   []string
		}{
			{"/vep/human/region?hgvs=1&numbers=1&vcf_string=1", "variants", []string{
				"7 43810 . C A . . .", "7 43815 . TT T . . .", "7 43810 . C A,G . . .", "7 1 . N <WIBBLE> . . SVTYPE=WIBBLE",
				"7 43811 . AG A . . .",
				"wibble 43810 . C A . . .", "7 43810 . C . . . .", "X 30000 . C CT . . .",
				"7 43000 . N <DEL> . . SVTYPE=DEL;END=44000"}},
			{"/vep/human/id?canonical=1", "ids", []string{"rs699", "wibble", "rs56116432", "COSM476", "rs699"}},
			{"/vep/human/hgvs?protein=1", "hgvs_notations", []string{"ENST00000288602:c.1799del", "7:g.43810del", "wibble",
				"BRAF:c.wibble", "7:g.43810C>A"}},
			{"/variant_recoder/human?vcf_string=1", "ids", []string{"rs699", "7:43809:C:", "7:g.43810C>A", "CA699",
				"7 43811 . AG A . . ."}},
		} {
			var single, lines []json.RawMessage
			succeeded := 0
			for _, e := range c.elements {
				body, _ := json.Marshal(map[string][]string{c.list: {e}})
				status, got := post(t, server, c.path, apispec.JSON, string(body))
				var list []json.RawMessage
				if status == http.StatusOK {
					if err := json.Unmarshal([]byte(got), &list); err != nil {
						t.Fatal(err)
					}
					succeeded++
				}
				single = append(single, list...)

				// An unreadable element keeps its place in a list, with the error that it gets alone.
				if status == http.StatusBadRequest && c.list != "ids" {
					var refusal struct{ Error json.RawMessage }
					_ = json.Unmarshal([]byte(got), &refusal) // the comparison fails without it
					single = append(single, json.RawMessage(`{"input":"`+e+`","warnings":[`+string(refusal.Error)+
						`],"warning_codes":["not_annotated"]}`))
				}

				_, alone := post(t, server, c.path, apispec.NDJSON, e)
				annotated := len(list) > 0 && !strings.Contains(got, "not_annotated")
				if (annotated && alone != join(list)) || strings.Count(alone, "\n") != max(len(list), 1) {
					t.Errorf("%s: %s is %s as a line, and %s in a list", c.path, e, alone, got)
				}
				lines = append(lines, json.RawMessage(strings.TrimSuffix(alone, "\n")))
			}
			if succeeded < 2 {
				t.Errorf("%s: only %d requests succeeded", c.path, succeeded)
			}
			body, _ := json.Marshal(map[string][]string{c.list: c.elements})
			if _, got := post(t, server, c.path, apispec.JSON, string(body)); got != "["+
				strings.ReplaceAll(strings.TrimSuffix(join(single), "\n"), "\n", ",")+"]" {
				t.Errorf("%s: the list is\n%s\nand its elements are\n%s", c.path, got, join(single))
			}
			for _, body := range []string{string(body), strings.Join(c.elements, "\n"),
				"# a comment\r\n\r\n" + strings.Join(c.elements, "\r\n") + "\r\n"} {
				if _, got := post(t, server, c.path, apispec.NDJSON, body); got != join(lines) {
					t.Errorf("%s: the lines are\n%s\nand alone they are\n%s", c.path, got, join(lines))
				}
			}
		}
	})
}

// Groups of lines that are answered at the same time do not mix their inputs.
func TestConcurrentGroupsKeepTheirLines(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		server := fileServer(t)

		const repeats = 300
		for path, lines := range map[string]string{
			"/variant_recoder/human?fields=spdi": "CA699\n7 43811 . AG A . . .\n7:43809:C:\n",
			"/vep/human/region":                  "CA699\n7 43811 . AG A . . .\n7:43809:C:\n",
			"/vep/human/id":                      "rs699\nrs56116432\n",
			"/vep/human/hgvs":                    "7:g.43810del\n7:g.43810C>A\n",
		} {
			_, once := post(t, server, path, apispec.NDJSON, lines)
			if strings.Contains(once, `"error"`) {
				t.Fatalf("%s: %s", path, once)
			}

			_, got := post(t, server, path, apispec.NDJSON, strings.Repeat(lines, repeats))
			if got != strings.Repeat(once, repeats) {
				t.Errorf("%s: %d of %d repeats are answered as the first", path, strings.Count(got, once), repeats)
			}
		}
	})
}

// The limit on the length of alleles applies to each line of a stream, and not to a group of lines.
func TestLongAllelesDoNotAddUp(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		server := fileServer(t)

		lines := strings.Repeat("7:g.2_400000del\n", 6)
		_, got := post(t, server, "/variant_recoder/human?fields=hgvsg", apispec.NDJSON, lines)
		if strings.Count(got, `"hgvsg"`) != 6 {
			t.Errorf("got %.1000s", got)
		}
	})
}

func join(list []json.RawMessage) string {
	var b bytes.Buffer
	for _, e := range list {
		b.Write(e)
		b.WriteByte('\n')
	}
	return b.String()
}

// variants generates count VCF lines for the sample genome as they are read.
type variants struct {
	count, at int
	rest      []byte
}

func (v *variants) Read(p []byte) (int, error) {
	for len(v.rest) < 4096 && v.at < v.count {
		v.rest = fmt.Appendf(v.rest, "7\t%d\t.\tC\t%c\t.\t.\t.\n", 20_000+v.at*37%400_000, "AGT"[v.at%3])
		v.at++
	}
	if len(v.rest) == 0 {
		return 0, io.EOF
	}
	n := copy(p, v.rest)
	v.rest = v.rest[n:]
	return n, nil
}

// Memory use does not grow with the length of a batch.
func TestBatchMemory(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		lengths := []int{10_000, 1_000_000}
		if testing.Short() {
			lengths = []int{1000, 3000}
		}
		defer debug.SetGCPercent(debug.SetGCPercent(100)) // the peak includes garbage

		server := fileServer(t)
		peak := func(count int) uint64 {
			r, _ := http.NewRequestWithContext(t.Context(), http.MethodPost, server.URL+"/vep/human/region",
				&variants{count: count})
			r.Header.Set("Accept", apispec.NDJSON)
			resp, err := server.client.Do(r)
			if err != nil {
				t.Fatal(err)
			}
			defer resp.Body.Close()
			var most, size uint64
			var m runtime.MemStats
			lines, sampled := 0, 0
			piece := make([]byte, 64<<10)
			for err == nil {
				var n int
				n, err = resp.Body.Read(piece)
				size += uint64(n)
				if lines += bytes.Count(piece[:n], []byte("\n")); lines >= sampled {
					runtime.ReadMemStats(&m)
					most, sampled = max(most, m.HeapInuse), sampled+count/100
				}
			}
			if err != io.EOF || lines != count {
				t.Fatalf("%d lines for %d, %v", lines, count, err)
			}
			t.Logf("%d variants: %d MB of output, %d MB of heap at most", count, size>>20, most>>20)
			return most
		}
		peak(lengths[0]) // warm the annotation cache
		short, long := peak(lengths[0]), peak(lengths[1])
		if long > short+short/2+32<<20 {
			t.Errorf("%d variants take %d MB, and %d take %d MB", lengths[0], short>>20, lengths[1], long>>20)
		}
	})
}
