package hostroute

import (
	"compress/gzip"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"net/url"
	"slices"
	"strings"
	"testing"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/protocol/advice"
	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/protocol/header"
)

const restSite, martSite = "https://rest.ensembl.org", "https://www.ensembl.org" + martPath + "?"

// summaryOf sends requests to a folder's handler. Each is a URL, or "URL BODY" for a POST.
func summaryOf(t *testing.T, handler http.Handler, requests ...string) string {
	w := newWorld(t)
	w.set("local", handler)

	cfg := w.config("http://local")
	cfg.Names = map[string]string{"local": "--db my db"}
	rt, err := New(t.Context(), cfg)
	if err != nil {
		t.Fatal(err)
	}

	for _, request := range requests {
		target, body, isPost := strings.Cut(request, " ")
		if !isPost {
			get(rt, target)
			continue
		}

		r := httptest.NewRequest("POST", target, strings.NewReader(body))
		r.Header.Set("Accept", r.URL.Query().Get("content-type"))
		r.Header.Set("Content-Type", apispec.Plain)
		if strings.HasPrefix(body, "{") {
			r.Header.Set("Content-Type", apispec.JSON)
		}
		send(rt, r)
	}

	var summary strings.Builder
	rt.WriteSummary(&summary, func() string { return "AGAIN" })
	return summary.String()
}

func TestSummaryTellsWhatWasMissing(t *testing.T) {
	const (
		mouse     = restSite + "/lookup/id/ENSMUSG00000000001?content-type="
		batch     = restSite + `/lookup/id {"ids": ["ENSMUSG00000000002"]}`
		loadMouse = "--species mus_musculus --kinds core --db 'my db'\n"
		stream    = restSite + "/vep/yeti/region?content-type="

		marts      = martSite + "type=registry"
		datasets   = martSite + "type=datasets&mart=ensembl"
		attributes = martSite + "type=attributes&dataset=drerio_gene_ensembl"

		test = ` query=<Query><Dataset name = "hsapiens_gene_ensembl" interface = "default" >
			<Filter name = "ensembl_gene_id" value = "ENSG00000000003"/><Attribute name = "ensembl_gene_id" />
			</Dataset></Query>`
	)
	query := func(species, attribute string) string {
		return martSite + "query=" + url.QueryEscape(fmt.Sprintf(
			`<Query><Dataset name="%s_gene_ensembl"><Attribute name=%q/></Dataset></Query>`, species, attribute))
	}
	genes := query("drerio", "ensembl_gene_id")
	handler := loadOrigin(t, "danio_rerio GRCz11 116", "yeti Y1 116")

	for _, c := range []struct {
		requests      []string
		count, once   string
		downloadHelps bool
	}{
		{[]string{marts, datasets, attributes, genes}, "answered by", "\n", false},
		{[]string{mouse + apispec.JSON}, "refused", loadMouse, true},
		{[]string{mouse + apispec.XML}, "refused", loadMouse, true},
		{[]string{mouse + apispec.HTML}, "refused", loadMouse, true},
		{[]string{restSite + "/info/assembly/mouse?content-type=" + apispec.YAML}, "refused", loadMouse, true},
		{[]string{batch}, "refused", loadMouse, true},
		{[]string{batch, mouse + apispec.JSON, query("mmusculus", "strand")}, "3 requests", loadMouse, true},
		{[]string{restSite + "/variation/danio_rerio/rs1"}, "refused", "--upstream " + restSite, false},
		{[]string{query("drerio", "pfam")}, "refused", "replace the genome", false},
		{[]string{restSite + "/nothing"}, "an error", "1 request", false},
		{[]string{restSite + "/info/species"}, "answered by", "only the loaded", true},
		{[]string{stream + apispec.NDJSON + " nonsense"}, "in part", "variation database", false},
		{[]string{stream + apispec.VCF + " nonsense"}, "in part", "variation database", false},
		{[]string{stream + apispec.TSV + " nonsense"}, "in part", "variation database", false},
		{[]string{martSite + "type=datasets&mart=ENSEMBL_MART_SNP"}, "an error", "MART_SNP", false},
		{[]string{genes, marts}, "answered by", "variation", false},
		{[]string{marts, datasets}, "answered by", "opened none", true},
		{[]string{datasets, datasets, attributes, genes}, "answered by", "only the loaded", true},
		{[]string{datasets, attributes}, "answered by", "no query", true},
		{[]string{martSite + "redirect=no" + test}, "biomaRt", "\n", false},
		{[]string{martSite + test}, "refused", "--species homo_sapiens", true},
	} {
		got := summaryOf(t, handler, c.requests...)

		isRight := strings.Contains(got, c.count) && strings.Count(got, c.once) == 1 &&
			strings.Contains(got, "answered by") == (c.count == "answered by")
		if !isRight || strings.HasSuffix(got, "AGAIN\n") != c.downloadHelps {
			t.Errorf("got the summary\n%swant %+v", got, c)
		}
	}
}

func TestSummaryOfManyRefusalsIsShort(t *testing.T) {
	refuse := func(w http.ResponseWriter, r *http.Request) {
		refusal := genomedb.RefuseFor(advice.Data{}.NoDumps(r.FormValue("of"), "core"), "No %s.", r.FormValue("id"))
		w.Header().Set(header.Refusal, refusal.Unloaded.Field())
		io.WriteString(w, "Words that no program reads")
	}

	var requests []string
	for i := range 200 {
		requests = append(requests, fmt.Sprintf("%sid=%d&of=s%d", martSite, i, i/5))
	}

	got := summaryOf(t, humanMock("lab", "116", "GRCh38").with(refuse), requests...)
	isBounded := strings.Count(got, "--species") == mostRemedies && strings.Count(got, "No ") == mostRemedies*mostCauses
	if !isBounded || !strings.Contains(got, "200 requests") || !strings.Contains(got, "lacks more") {
		t.Errorf("got the summary\n%swant all counted, and %d remedies", got, mostRemedies)
	}
}

func TestOlderServersRefusalIsShownAsItIs(t *testing.T) {
	message := "This server has no genes of elf. " + advice.Data{}.AddDumps("elf", "core")

	refuse := func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Content-Encoding", "gzip")
		http.NewResponseController(w).Flush()

		packer := gzip.NewWriter(w)
		io.WriteString(packer, "Query ERROR: "+message)
		packer.Close()
	}

	got := summaryOf(t, humanMock("lab", "116", "GRCh38").with(refuse), martSite+"query=x")
	if !strings.Contains(got, message) {
		t.Errorf("got the summary\n%swant %q in it", got, message)
	}
}

func TestFailedLineOfPackedStream(t *testing.T) {
	stream := func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Content-Type", apispec.NDJSON)
		w.Header().Set("Content-Encoding", "gzip")
		http.NewResponseController(w).Flush()

		packer := gzip.NewWriter(w)
		fmt.Fprintln(packer, strings.Repeat("{}\n", 50000)+`{"input":"a","error":"no such line"}`)
		packer.Close()
	}

	got := summaryOf(t, humanMock("lab", "116", "GRCh38").with(stream), restSite+"/x")
	if !strings.Contains(got, "in part") || !strings.Contains(got, "no such line") || strings.Count(got, "request") != 1 {
		t.Errorf("got the summary\n%swant one partial answer, and its error", got)
	}
}

func TestRateLimitFields(t *testing.T) {
	w := newWorld(t)
	w.set("lab", humanMock("lab", "116", "GRCh38").with(func(out http.ResponseWriter, _ *http.Request) {
		out.Header().Set("X-RateLimit-Remaining", "7")
	}))

	got := fmt.Sprint(get(w.router("http://lab"), restSite+"/x").Header())
	const want = "X-RateLimit-Limit:[55000] X-RateLimit-Period:[3600] X-RateLimit-Remaining:[7] X-RateLimit-Reset:[3600]]"
	if !strings.HasSuffix(got, want) {
		t.Errorf("got the header %s, want %s", got, want)
	}
}

func TestMartFollowsTheLocalRelease(t *testing.T) {
	w := newWorld(t)
	w.set("lab", http.HandlerFunc(func(out http.ResponseWriter, r *http.Request) {
		out.Header().Set("Ensembl-Source", "local")
		out.Header().Set("Cache-Tag", r.FormValue("tag"))

		if r.FormValue("type") == "registry" {
			io.WriteString(out, `<MartURLLocation database="ensembl_mart_115" name="ENSEMBL_MART_ENSEMBL" />`)
			return
		}
		humanMock("lab", "111", "GRCh38").ServeHTTP(out, r)
	}))
	rt := w.router("http://lab")

	expect(t, rt, "https://sep2025.archive.ensembl.org"+martPath, 200, "lab")
	expect(t, rt, "https://sep2025.archive.ensembl.org"+martPath+"?tag=species:yeti", 502, "from release 111")
	expect(t, rt, "https://jan2024.archive.ensembl.org"+martPath, 200, "Ensembl")
	expect(t, rt, "https://jan2024.rest.ensembl.org/x", 200, "lab")
	expect(t, rt, "https://sep2025.rest.ensembl.org/x", 200, "Ensembl")
}

func FuzzFailedLines(f *testing.F) {
	f.Add("{}\n"+`{"input":"a","error":"bad"}`+"\n1\tVEP_ERROR=a%20b\tGT\nA\tWARNINGS\tERROR\n\t\t\n\t\tbad\n", uint8(2))

	f.Fuzz(func(t *testing.T, body string, size uint8) {
		body = body[:min(len(body), maxLineEnd)]
		errorMessage(body)

		for _, format := range []string{apispec.NDJSON, apispec.VCF, apispec.TSV} {
			errorsIn := func(size int) (found []string) {
				w := lineWatcher{format: format, report: func(message string) { found = append(found, message) }}
				for chunk := range slices.Chunk([]byte(body), size) {
					w.Write(chunk)
				}
				return found
			}

			if got, want := errorsIn(int(size)+1), errorsIn(maxLineEnd); !slices.Equal(got, want) {
				t.Errorf("%q as %s in pieces has the errors %q, want %q", body, format, got, want)
			}
		}
	})
}
