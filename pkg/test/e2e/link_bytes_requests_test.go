package e2e

import (
	"compress/gzip"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"mirrornet/pkg/protocol/apispec"
)

// apiRequest is a request to the API. A body that is not JSON is plain text.
type apiRequest struct{ method, target, accept, body string }

func (q apiRequest) String() string {
	return strings.TrimSpace(fmt.Sprintf("%s %s as %s %.100s", q.method, q.target, q.accept,
		strings.ReplaceAll(q.body, "\n", `\n`)))
}

// transfer is a response, and what it has cost.
type transfer struct {
	status  int
	header  http.Header
	content string
	bytes   []int64 // on each link
}

// send sends the request into the first of some links. It accepts a coding, unless that is "".
func (q apiRequest) send(links []*link, coding string) (got transfer, err error) {
	r, err := http.NewRequest(q.method, links[0].url+q.target, strings.NewReader(q.body))
	if err != nil {
		return got, err
	}

	r.Host = "asia.localhost"
	r.Header.Set("Accept", q.accept)
	if coding != "" {
		r.Header.Set("Accept-Encoding", coding)
	}
	if strings.HasPrefix(q.body, "{") {
		r.Header.Set("Content-Type", apispec.JSON)
	} else if q.body != "" {
		r.Header.Set("Content-Type", apispec.Plain)
	}

	for _, l := range links {
		l.bytes.Store(0)
	}
	resp, err := client.Do(r)
	if err != nil {
		return got, err
	}
	defer resp.Body.Close()

	var body io.Reader = resp.Body
	if resp.Header.Get("Content-Encoding") == "gzip" {
		if body, err = gzip.NewReader(body); err != nil {
			return got, err
		}
	}
	content, err := io.ReadAll(body)

	got = transfer{status: resp.StatusCode, header: resp.Header, content: string(content)}
	for _, l := range links {
		got.bytes = append(got.bytes, l.bytes.Load())
	}
	return got, err
}

// goldenRequests returns the requests whose answers for the sample are pinned. They use each parameter and each format.
func goldenRequests(t *testing.T) (all []apiRequest) {
	files, _ := filepath.Glob(filepath.Join(Root(t), "pkg/origin/ensembl/all/testdata/answers/sample/*.txt"))
	unescape := strings.NewReplacer(`\n`, "\n", `\t`, "\t")

	for _, file := range files {
		text, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}

		for line := range strings.Lines(string(text)) {
			if !strings.HasPrefix(line, ">") {
				continue
			}

			words := append(strings.SplitN(strings.TrimSpace(line), " ", 5), "")
			q := apiRequest{words[1], words[2], words[3], words[4]}
			if !strings.HasPrefix(q.body, "{") {
				q.body = unescape.Replace(q.body)
			}
			all = append(all, q)
		}
	}
	return all
}

// longRequests returns requests for long bodies, which the golden ones mostly avoid. It reads IDs from the origin.
func longRequests(t *testing.T, origin *link) []apiRequest {
	find := func(pattern, feature string) (found []string) {
		for _, chromosome := range []string{"7", "13", "X"} {
			q := apiRequest{"GET", "/overlap/region/human/" + chromosome + "?feature=" + feature, apispec.JSON, ""}
			got, err := q.send([]*link{origin}, "")

			for _, match := range regexp.MustCompile(pattern).FindAllStringSubmatch(got.content, -1) {
				found = append(found, match[1])
			}
			if len(found) == 0 {
				t.Fatalf("%s gives %.200q (%v), want a match of %s", q, got.content, err, pattern)
			}
		}
		return found[:min(len(found), 200)]
	}
	genes, symbols := find(`"id":"(\w+)"`, "gene"), find(`"external_name":"(\w+)"`, "gene")
	transcripts, exons := find(`"id":"(\w+)"`, "transcript"), find(`"id":"(\w+)"`, "exon")
	variants := find(`"id":"(rs\d+)"`, "variation")

	var rows, notations []string
	for position := 43_700; position < 43_900; position++ {
		rows = append(rows, fmt.Sprintf("7 %d . C A . . .", position))
		notations = append(notations, fmt.Sprintf("7:g.%ddel", position))
	}

	get := func(target, accept string) apiRequest { return apiRequest{"GET", target, accept, ""} }
	batch := func(target, accept, field string, list []string) apiRequest {
		body, _ := json.Marshal(map[string][]string{field: list})
		return apiRequest{"POST", target, accept, string(body)}
	}
	stream := func(target, accept string, lines []string) apiRequest {
		return apiRequest{"POST", target, accept, strings.Join(lines, "\n") + "\n"}
	}
	mart := func(formatter string, attributes ...string) apiRequest {
		query := fmt.Sprintf("<Query formatter='%s'><Dataset name='hsapiens_gene_ensembl'><Attribute name='%s'/>"+
			"</Dataset></Query>", formatter, strings.Join(attributes, "'/><Attribute name='"))
		return apiRequest{"POST", "/biomart/martservice/query", apispec.Plain, `{"query": "` + query + `"}`}
	}
	const asJSON, asTSV, asFASTA = apispec.JSON, "text/tab-separated-values", "text/x-fasta"

	all := []apiRequest{
		batch("/lookup/id?expand=1", asJSON, "ids", genes[:len(genes)/2]),
		batch("/lookup/id?expand=1", asJSON, "ids", genes), // half of its elements are stored
		batch("/lookup/id", asJSON, "ids", exons),          // each element is too short to be compressed alone
		batch("/lookup/symbol/human?expand=1", asJSON, "symbols", symbols),
		batch("/archive/id", asJSON, "id", slices.Concat(genes, transcripts)),
		batch("/sequence/id?type=cdna", asJSON, "ids", transcripts[:min(len(transcripts), 50)]),
		batch("/sequence/region/human", asJSON, "regions", []string{"X:2..1050000", "X:2..1050000:-1", "7:1..420000"}),
		batch("/variation/human", asJSON, "ids", variants),
		batch("/variant_recoder/human", asJSON, "ids", variants),
		batch("/vep/human/id", asJSON, "ids", variants),
		batch("/vep/human/region", asJSON, "variants", rows),
		batch("/vep/human/hgvs", asJSON, "hgvs_notations", notations),

		stream("/vep/human/region", apispec.NDJSON, slices.Repeat(rows, 5)),
		stream("/vep/human/region", "text/x-vcf", rows),
		stream("/vep/human/id", asTSV, variants),
		stream("/vep/human/hgvs", apispec.NDJSON, notations),
		stream("/variant_recoder/human", apispec.NDJSON, variants),

		get("/sequence/region/human/X:1..1050000", asFASTA),
		get("/sequence/region/human/X:1..1050000", asJSON),
		get("/overlap/region/human/7?feature=exon;feature=variation", asJSON),
		get("/overlap/id/ENSG00000157764?feature=exon;feature=cds;feature=variation", asJSON),
		get("/biomart/martservice/metadata?type=attributes&dataset=hsapiens_gene_ensembl", apispec.Plain),
		mart("TSV", "ensembl_gene_id", "ensembl_transcript_id", "ensembl_exon_id", "exon_chrom_start", "description"),
		mart("FASTA", "ensembl_transcript_id", "cdna"),
	}

	for _, table := range []string{"transcripts", "exons", "xrefs", "sequences"} {
		accept := apispec.NDJSON
		if table == "sequences" {
			accept = asFASTA
		}
		all = append(all, get("/table/human/"+table, accept), batch("/table/human/"+table, accept, "ids", genes))
	}
	return append(all, get("/table/human/exons", asTSV), batch("/table/human/genes", apispec.NDJSON, "ids", exons))
}
