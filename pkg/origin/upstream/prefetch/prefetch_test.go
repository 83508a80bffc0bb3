package prefetch

import (
	"bytes"
	"compress/gzip"
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/iotest"
	"testing/synctest"
	"time"

	"mirrornet/pkg/origin"
	"mirrornet/pkg/origin/ensembl/all"
	"mirrornet/pkg/protocol/apispec"
)

var index = sync.OnceValue(func() *apispec.Index {
	spec, err := origin.Catalogue(origin.Config{Modules: all.Modules()})
	if err != nil {
		panic(err)
	}

	index, err := apispec.NewIndex(spec)
	if err != nil {
		panic(err)
	}

	return index
})

// describe returns a file's requests and problems with their line numbers, or the error.
func describe(o Options, text string) string {
	o.Index, o.Species, o.Upstream = index(), "human", &url.URL{Host: "rest.ensembl.org"}

	l, err := NewList(o)
	if err == nil {
		err = l.Read(context.Background(), "f", strings.NewReader(text))
	}
	if err != nil {
		return err.Error()
	}

	var parts []string
	for _, r := range l.Requests {
		parts = append(parts, fmt.Sprint(r.Line, r.Target))
	}
	for _, p := range l.Problems {
		parts = append(parts, p.String())
	}
	if l.Posts+l.Ignored > 0 {
		parts = append(parts, fmt.Sprintf("posts=%d ignored=%d", l.Posts, l.Ignored))
	}

	return strings.Join(parts, " ")
}

func compressed(text string) string {
	var b bytes.Buffer
	w := gzip.NewWriter(&b)
	w.Write([]byte(text))
	w.Close()

	return b.String()
}

// A wanted text that ends with … is a prefix.
var files = []struct {
	name       string
	options    Options
	text, want string
}{
	{"kinds of ID", Options{}, "ENSG00000157764.3\nrs699\nBRAF\nRS1\nBRAF",
		"1/lookup/id/ENSG00000157764.3 2/variation/human/rs699 3/lookup/symbol/human/BRAF 4/lookup/symbol/human/RS1"},
	{"saved by Excel", Options{}, "\ufeffGene stable ID,\r\n,\r\n\"rs1\u00a0\",\r\n# note\r\n", "3/variation/human/rs1"},
	{"title and heading", Options{}, "My genes\n\nhgnc_symbol\nBRAF", "4/lookup/symbol/human/BRAF"},
	{"symbol like a heading", Options{}, "IDS\nID", "1/lookup/symbol/human/IDS 2/lookup/symbol/human/ID"},
	{"UTF-16 with CR", Options{}, "\xff\xfer\x00s\x001\x00\r\x00r\x00s\x002\x00", "1/variation/human/rs1 2/var…"},
	{"gzip", Options{}, compressed("rs1, rs2"), "1/variation/human/rs1 1/variation/human/rs2"},
	{"truncated gzip", Options{}, compressed("rs1")[:20], "f: unexpected EOF"},
	{"xlsx", Options{}, "PK\x03\x04", "f: this is a spreadsheet…"},
	{"date", Options{}, "1-Mar", `f:1: "1-Mar" is a date…`},
	{"error value", Options{}, "#N/A", "f:1: #N/A is a spreadsheet…"},
	{"error value in another column", Options{Column: "2"}, "#REF!,rs1", "1/variation/human/rs1"},
	{"table", Options{}, "BRAF\t0.5", "f:1: the line has several columns…"},
	{"odd symbols", Options{}, "ARG5,6\nPIP2;1\nPP2A-B'\n'SEPT2\n'y'", "1/lookup/symbol/human/ARG5%2C6 " +
		"2/lookup/symbol/human/PIP2%3B1 3/lookup/symbol/human/PP2A-B%27 4/lookup/symbol/human/SEPT2 " +
		"5/lookup/symbol/human/y"},
	{"comma in the only column", Options{Column: "gene"}, "gene\nARG5,6", "2/lookup/symbol/human/ARG5%2C6"},
	{"symbol and count", Options{Column: "1"}, "TP53,6\nRB1,7", "1/lookup/symbol/human/TP53 2/lookup/symbol/human/RB1"},
	{"named column", Options{Column: "snp"}, "Title\nnote;SNP\n\"a;b\";rs1\nc", "3/variation/human/rs1 f:4: the line…"},
	{"VCF", Options{Column: "ID"}, "##x\n#CHROM\tPOS\tID\n1\t5\t.\n1\t6\trs1", "4/variation/human/rs1"},
	{"column by number", Options{Column: "2"}, "n,gene_id\n1,A/B", "2/lookup/symbol/human/A%2FB"},
	{"missing column", Options{Column: "id"}, "a,b", `f: no column has the heading "id"…`},
	{"endpoints", Options{Endpoints: []string{"sequence/id?type=cds", "/vep/:species/id/:id"}}, "X",
		"1/sequence/id/X?type=cds 1/vep/human/id/X"},
	{"endpoint and page", Options{Endpoints: []string{"/xrefs/id/"}, Pages: true}, "X",
		"1/xrefs/id/X 1/lookup/symbol/human/X"},
	{"ID in a query", Options{Endpoints: []string{"/info/species?division={id}"}}, "a&b", "1/info/species?division=a%26b"},
	{"unknown placeholder", Options{Endpoints: []string{"/lookup/symbol/{taxon}/{id}"}}, "X", `--endpoint "/lookup/…`},
	{"column 0", Options{Column: "0"}, "X", "--column 0: write…"},
	{"Excel's hint", Options{Column: "2"}, "sep=;\na;rs1\nb;\n;\nc;rs2", "2/variation/human/rs1 5/variation/human/rs2"},
	{"empty row", Options{Column: "3"}, "a|b|rs1\n|", "1/variation/human/rs1"},
	{"column of URLs", Options{Column: "url"}, "n,url\n1,HTTP://rest.ensembl.org/lookup/id/A", "2/lookup/id/A"},
	{"row of IDs", Options{}, "FBgn1\trs1", "1/lookup/id/FBgn1 1/variation/human/rs1"},
	{"two formats", Options{}, "/lookup/id/A\n/lookup/id/A.xml", "1/lookup/id/A 2/lookup/id/A.xml"},
	{"sentence", Options{}, "rs1\nnot this one", `1/variation/human/rs1 f:2: "not this one" is not an ID…`},
	{"binary", Options{}, "\x00\x00\x00\x01", "f: this is neither text…"},
	{"beyond the head", Options{}, strings.Repeat("\n", headLines-1) + "rs1\nrs2\r\nrs3\r",
		"100/variation/human/rs1 101/variation/human/rs2 102/variation/human/rs3"},
	{"log without messages", Options{}, `{"method":"GET","target":"/lookup/id/A"}` + "\n\n" +
		`{"method":"GET","target":"/info/ping"}` + "\n" + `{"method":"PUT","target":"/lookup/id/B"}`,
		"1/lookup/id/A posts=0 ignored=2"},
	{"wrong endpoint", Options{Endpoints: []string{"/nothing"}}, "X", `--endpoint "/nothing" is not…`},
	{"URLs", Options{}, "https://mirror.test/lookup/id/A?expand=1;mane=1\nGET /lookup/id/A?mane=1&expand=1\n/nothing",
		`1/lookup/id/A?expand=1;mane=1 f:3: "/nothing" is not…`},
	{"another assembly", Options{}, "https://grch37.rest.ensembl.org/lookup/id/A", "f:1: grch37.rest.ensembl.org may…"},
	{"JSON log", Options{}, `serving http://127.0.0.1:8000
{"msg":"request","method":"GET","target":"/lookup/id/A","status":503}
edge-1 | {"msg":"request","method":"HEAD","target":"/lookup/id/B","status":200}
{"msg":"request","method":"GET","target":"/lookup/id/C","status":400}
{"msg":"request","method":"POST","target":"/lookup/id","status":200}`, "2/lookup/id/A 3/lookup/id/B posts=1 ignored=2"},
	{"common log", Options{}, `::1 - - [01/Jan/2026:00:00:00 +0000] "GET /lookup/id/\xC3\xA4 HTTP/1.1" 200 5 "-" "curl"
::1 - - [01/Jan/2026:00:00:00 +0000] "GET /robots.txt HTTP/1.1" 200 5`, "1/lookup/id/%C3%A4 posts=0 ignored=1"},
}

func TestRead(t *testing.T) {
	for _, c := range files {
		got := describe(c.options, c.text)

		prefix, isPrefix := strings.CutSuffix(c.want, "…")
		if got != c.want && (!isPrefix || !strings.HasPrefix(got, prefix)) {
			t.Errorf("%s:\n got %s\nwant %s", c.name, got, c.want)
		}
	}
}

func TestURLLosesTheUpstreamsPrefix(t *testing.T) {
	l, _ := NewList(Options{Index: index(), Upstream: &url.URL{Host: "lab.test", Path: "/rest/"}})
	text := strings.Repeat("#\r\n", 50) + "/rest/lookup/id/A\r\n/lookup/id/B\r\n"
	if err := l.Read(t.Context(), "f", iotest.OneByteReader(strings.NewReader(text))); err != nil {
		t.Fatal(err)
	}
	if got, want := fmt.Sprint(l.Requests), "[{{f 51} /lookup/id/A } {{f 52} /lookup/id/B }]"; got != want {
		t.Errorf("%s, want %s", got, want)
	}
}

func TestProblemsAreSortedByFileAndLine(t *testing.T) {
	problems := []Problem{{Position{"b", 1}, "x"}, {Position{"a", 10}, "y"},
		{Position{"a", 10}, "x"}, {Position{"a", 9}, "z"}}
	Sort(problems)
	if got := fmt.Sprint(problems); got != "[a:9: z a:10: x a:10: y b:1: x]" {
		t.Error(got)
	}
}

func FuzzRead(f *testing.F) {
	for _, c := range files {
		f.Add(c.options.Column, c.text)
	}

	f.Fuzz(func(t *testing.T, column, text string) {
		l, err := NewList(Options{Index: index(), Upstream: &url.URL{}, Species: "human", Column: column})
		if err != nil || l.Read(t.Context(), "f", strings.NewReader(text)) != nil {
			return
		}

		for _, r := range l.Requests {
			if !strings.HasPrefix(r.Target, "/") || r.Line < 1 {
				t.Errorf("request %+v", r)
			}
		}
	})
}

func numbered(count int) *List {
	requests := make([]Request, count)
	for i := range requests {
		requests[i] = Request{Position: Position{"f", i + 1}, Target: fmt.Sprint("/", i+1)}
	}

	return &List{Requests: requests, options: Options{Index: index()}}
}

func TestOutcomes(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var refusals atomic.Int64
		mirror := http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			switch r.URL.Path {
			case "/1":
				w.Header().Set("Cache-Status", "origin; hit")
			case "/2":
				if refusals.Add(1) < 10 {
					w.WriteHeader(http.StatusTooManyRequests)
				}
			case "/3":
				w.WriteHeader(http.StatusBadRequest)
			case "/4":
				panic(http.ErrAbortHandler)
			}
			fmt.Fprint(w, `{"error":"not found"}`)
		})

		result, err := Fetch(t.Context(), mirror, numbered(4), func(Counts) {})
		Sort(result.Problems)

		const want = "{{1 1 1 1} 0 0 [f:3: /3: not found f:4: /4: status 502: the response broke off]}"
		if err != nil || fmt.Sprint(result) != want {
			t.Errorf("%v, %v; want %s", result, err, want)
		}
	})
}

func TestEarlyEnd(t *testing.T) {
	for want, mirror := range map[error]http.HandlerFunc{
		ErrServerDown:            func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(503) },
		context.DeadlineExceeded: func(_ http.ResponseWriter, r *http.Request) { <-r.Context().Done() },
	} {
		synctest.Test(t, func(t *testing.T) {
			ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
			defer cancel()

			result, err := Fetch(ctx, mirror, numbered(5000), func(Counts) {})
			if !errors.Is(err, want) || result.Done() > maxPending {
				t.Errorf("%v after %+v; want %v", err, result.Counts, want)
			}
		})
	}
}
