//go:build linux

package world

import (
	"bufio"
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"mirrornet/pkg/protocol/apispec"
)

// A job is a kind of work that users do.
type job struct {
	name  string
	turns func(*rig) []*turn // the first finds an empty cache
	tools []tool

	// repeats is 1 for a job whose time is already the sum of many like steps.
	repeats     int
	joined      bool // of IDs, whose stored answers an edge joins
	readsFile   bool
	seeks       bool // in that file
	fromOwnPort bool // the edge asks the origin itself, and not the nginx that adds HTTPS

	// Only the jobs of the second table list their ways and goals.
	ways  []way
	goals map[way][]goal
}

// takes reports whether the job can go that way. A replica has no files.
func (j *job) takes(w way) bool {
	if j.hasLoss() {
		return slices.Contains(j.ways, w)
	}
	return slices.Contains(cleanWays, w) && !(j.readsFile && w.hasReplica())
}

func (j *job) hasLoss() bool { return j.ways != nil }

var jobs = []*job{
	{name: "connections", turns: (*rig).lookupsOnNewConnections, repeats: 1},
	{name: "lookups", turns: (*rig).lookupsOnOneConnection, repeats: 1},
	{name: "vep", turns: (*rig).consequences, repeats: 3},
	{name: "genes", turns: (*rig).expandedGenes, repeats: 1, joined: true},
	{name: "page", turns: (*rig).genePage, repeats: 3},
	{name: "biomart", turns: (*rig).biomaRtSession, repeats: 5, tools: []tool{biomaRtTool}},
	{name: "cdna", turns: (*rig).cdnaExport, repeats: 3},
	{name: "tabix", turns: (*rig).tabixIntervals, repeats: 3, readsFile: true, seeks: true,
		tools: []tool{tabixTool}},
	{name: "download", turns: (*rig).fileDownload, repeats: 1, readsFile: true, tools: []tool{tabixTool}},
}

var (
	biomaRtTool = tool{"r-bioc-biomart", []string{"Rscript", "--vanilla", "-e", `find.package("biomaRt")`}}
	tabixTool   = tool{"tabix", []string{"tabix", "--version"}}
)

const (
	singleLookups = 20
	batchSize     = 200
	tenBatches    = 10 * batchSize
)

func twice(work task) []*turn {
	return []*turn{{state: emptyCache, task: work}, {state: askedAgain, task: work}}
}

func (r *rig) lookupsOnNewConnections() []*turn { return twice(r.requests(r.lookups(), true)) }
func (r *rig) lookupsOnOneConnection() []*turn  { return twice(r.requests(r.lookups(), false)) }

func (r *rig) lookups() (calls []call) {
	for _, id := range shuffled(r.yeastGenes(), 1)[:singleLookups] {
		calls = append(calls, call{target: "/lookup/id/" + url.PathEscape(id)})
	}
	return calls
}

// consequences sends variants by position. They are no IDs, so an edge stores each batch whole.
func (r *rig) consequences() []*turn {
	return twice(r.batches("/vep/homo_sapiens/region", "variants", r.humanVariants()[:tenBatches]))
}

// expandedGenes asks for all genes three times. That leaves no new gene, so the last turn has a cache of its own.
func (r *rig) expandedGenes() []*turn {
	lookUp := func(ids []string) task { return r.batches("/lookup/id?expand=1", "ids", ids) }

	all := r.yeastGenes()
	some := shuffled(all, 2)[:tenBatches]
	known := some[:len(some)*9/10]

	return append(twice(lookUp(all)),
		&turn{state: reordered, task: lookUp(shuffled(all, 3))},
		&turn{state: nineInTen, task: lookUp(shuffled(some, 4)), before: lookUp(known)},
	)
}

func (r *rig) batches(target, field string, items []string) task {
	var calls []call
	for batch := range slices.Chunk(items, batchSize) {
		body, _ := json.Marshal(map[string][]string{field: batch}) // strings cannot fail
		calls = append(calls, call{target, string(body)})
	}
	return r.requests(calls, false)
}

func (r *rig) cdnaExport() []*turn { return r.export("") }

// flankedExport has about 20 MB as gzip.
func (r *rig) flankedExport() []*turn {
	return r.export(`<Filter name="upstream_flank" value="7000"/>`)
}

func (r *rig) export(filter string) []*turn {
	query := `<Query formatter="FASTA" completionStamp="1"><Dataset name="scerevisiae_gene_ensembl">` + filter +
		`<Attribute name="ensembl_transcript_id"/><Attribute name="cdna"/></Dataset></Query>`

	export := r.requests([]call{{target: "/biomart/martservice?query=" + url.QueryEscape(query)}}, false)

	// BioMart refuses a query with the status 200.
	return twice(func(server string) (time.Duration, []byte, error) {
		took, content, err := export(server)
		if err == nil && !bytes.HasSuffix(content, []byte("[success]\n")) {
			err = fmt.Errorf("the export is incomplete: %.200s", content)
		}
		return took, content, err
	})
}

// requests returns a task that makes calls in series. It unpacks the answers after the clock has stopped, because the
// forwarder shares this process.
func (r *rig) requests(calls []call, reconnect bool) task {
	return func(server string) (time.Duration, []byte, error) {
		client := r.newClient(r.client)
		defer client.CloseIdleConnections()

		var replies []reply
		begin := time.Now()
		for _, c := range calls {
			got, err := fetchPacked(client, server, c)
			if err != nil {
				return 0, nil, err
			}

			replies = append(replies, got)
			if reconnect {
				client.CloseIdleConnections()
			}
		}
		took := time.Since(begin)

		content, err := contentOf(replies)
		return took, content, err
	}
}

// fetchPacked makes a call that accepts gzip, and returns the body as it came.
func fetchPacked(client *http.Client, server string, c call) (reply, error) {
	method := http.MethodGet
	if c.body != "" {
		method = http.MethodPost
	}

	req, err := http.NewRequest(method, server+c.target, strings.NewReader(c.body))
	if err != nil {
		return reply{}, err
	}
	req.Header.Set("Content-Type", apispec.JSON)
	req.Header.Set("Accept-Encoding", "gzip")

	resp, err := client.Do(req)
	if err != nil {
		return reply{}, err
	}
	defer resp.Body.Close()

	got := reply{call: c, header: resp.Header}
	got.text, err = io.ReadAll(resp.Body)
	if err == nil && resp.StatusCode != http.StatusOK {
		err = fmt.Errorf("%s: %s: %.200q", req.URL, resp.Status, got.text)
	}
	return got, err
}

func contentOf(replies []reply) (content []byte, err error) {
	for _, got := range replies {
		text := got.text
		if got.header.Get("Content-Encoding") == "gzip" {
			if text, err = gunzip(bytes.NewReader(text)); err != nil {
				return nil, fmt.Errorf("%s: %w", got.target, err)
			}
		}
		content = append(content, text...)
	}
	return content, nil
}

// biomaRtSession starts R once, and has it run the sessions of testdata/session.R.
func (r *rig) biomaRtSession() []*turn {
	script, err := filepath.Abs(filepath.Join("testdata", "session.R"))
	if err != nil {
		r.t.Fatal(err)
	}

	cmd := r.clientCommand(r.t.Context(), "Rscript", "--vanilla", script)
	cmd.Env = append(cmd.Env, "BIOMART_CACHE="+cmd.Dir)
	cmd.Stderr = os.Stderr

	input, inputErr := cmd.StdinPipe()
	output, outputErr := cmd.StdoutPipe()
	if err := errors.Join(inputErr, outputErr, r.client.ns.start(cmd)); err != nil {
		r.t.Fatal(err)
	}
	r.t.Cleanup(func() { cmd.Wait() })

	lines := bufio.NewReader(output)
	return twice(func(server string) (time.Duration, []byte, error) {
		defer time.AfterFunc(taskLimit, func() { cmd.Process.Kill() }).Stop()

		var seconds float64
		fmt.Fprintln(input, server, "tables.txt")
		if _, err := fmt.Fscanln(lines, &seconds); err != nil {
			return 0, nil, fmt.Errorf("R printed no time: %w", err)
		}

		content, err := os.ReadFile(filepath.Join(cmd.Dir, "tables.txt"))
		return time.Duration(seconds * float64(time.Second)), content, err
	})
}

// fileDownload fetches the file of tabixIntervals whole.
func (r *rig) fileDownload() []*turn {
	r.publishCohort()
	return twice(r.requests([]call{{target: cohortFile}}, false))
}

// tabixIntervals reads 30 kb, about a gene, of each chromosome. tabix starts in an empty folder, so it also fetches
// the index.
func (r *rig) tabixIntervals() []*turn {
	r.publishCohort()

	var intervals []string
	for chromosome := 1; chromosome <= cohortChromosomes; chromosome++ {
		start := 45_000_000 + chromosome*250_000
		intervals = append(intervals, fmt.Sprintf("%d:%d-%d", chromosome, start, start+30_000))
	}

	return twice(func(server string) (time.Duration, []byte, error) {
		ctx, cancel := context.WithTimeout(r.t.Context(), taskLimit)
		defer cancel()

		var rows, messages bytes.Buffer
		cmd := r.clientCommand(ctx, "tabix", append([]string{server + cohortFile}, intervals...)...)
		cmd.Stdout = &rows
		cmd.Stderr = &messages

		begin := time.Now()
		if err := r.client.ns.start(cmd); err != nil {
			return 0, nil, err
		}
		if err := cmd.Wait(); err != nil || rows.Len() == 0 {
			return 0, nil, fmt.Errorf("tabix printed %d bytes, and ended with %v: %s", rows.Len(), err, &messages)
		}
		return time.Since(begin), rows.Bytes(), nil
	})
}
