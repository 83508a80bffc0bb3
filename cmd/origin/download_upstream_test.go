package main

import (
	"encoding/json"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/origin"
	"mirrornet/pkg/origin/ensembl/all"
	"mirrornet/pkg/test/sim/standin"
)

const askVariant, variantName = "GET " + rest115 + "/variation/human/rs699", `"rs699"`

// wholeOrigin serves all that a site has of some species.
func wholeOrigin(t *testing.T, root string, species ...string) http.Handler {
	d, data := newDownloadRig(t, root), t.TempDir()+"/"
	d.origin("load", "--from", d.from+"/release-115/", "--db", data, "--species", strings.Join(species, ","),
		"--kinds", "core,otherfeatures,variation,ontology")

	genome, err := genomedb.Open(t.Context(), genomedb.Config{SQLite: data})
	must(t, err)
	t.Cleanup(func() { genome.Close() })

	handler, err := origin.New(origin.Config{Modules: all.Modules(), Genome: genome, DeferExamples: true})
	must(t, err)
	return handler
}

// A day tells how Ensembl's REST server is during one run.
type day string

const (
	prompt  day = "prompt"
	slow    day = "slow"    // it answers nothing before the script has begun
	failing day = "failing" // it describes itself, and answers 503 to each request for data
	gone    day = "gone"    // each connection breaks
)

// restServer stands in for Ensembl's REST server.
type restServer struct {
	*standin.Server
	isFailing atomic.Bool
}

func startRESTServer(t *testing.T, data http.Handler) *restServer {
	s := new(restServer)
	s.Server = standin.Start(standin.Config{Origin: data, PerSecond: -1, Hook: func(r standin.Request) *standin.Fault {
		if s.isFailing.Load() && r.Path != "/info/data" && r.Path != "/info/species" {
			return standin.ServiceUnavailable
		}
		return nil
	}})
	t.Cleanup(s.Close)

	s.SetRelease(115, nil)
	return s
}

// startOn starts a job whose upstream server has a certain day.
func (d *downloadRig) startOn(today day, s *restServer, flags ...string) *job {
	s.isFailing.Store(today == failing)
	s.SetState(map[day]standin.State{slow: standin.Hung, gone: standin.Down}[today])

	j := d.start(append([]string{"--upstream", s.URL}, flags...)...)
	if today == slow {
		s.SetState(standin.Up)
	}
	return j
}

// downloads returns the number of requests that the site has had.
func (d *downloadRig) downloads() (n int) {
	d.mu.Lock()
	defer d.mu.Unlock()

	for _, times := range d.fetched {
		n += times
	}
	return n
}

// sortedAnswer is like wholeAnswer, with the keys of JSON in order. isWhole is false for a failure or a partial answer.
func (j *job) sortedAnswer(request string) (answer string, isWhole bool) {
	answer, missing := j.exchange(j.Context(), request)
	status, _, _ := strings.Cut(answer, " ")
	isWhole = missing == "" && slices.Contains([]string{"200", "400", "404"}, status)

	var value any
	start := strings.IndexAny(answer, "[{")
	if start >= 0 && json.Unmarshal([]byte(answer[start:]), &value) == nil {
		sorted, _ := json.Marshal(value)
		answer = answer[:start] + string(sorted)
	}
	return "[" + missing + "] " + answer, isWhole
}

func TestDownloadWithUpstream(t *testing.T) {
	skipCostly(t)
	root := t.TempDir()
	writeSite(t, root)
	data := wholeOrigin(t, root, "homo_sapiens", "mus_musculus")

	for name, test := range map[string]func(*downloadRig, *restServer){
		"kept":       answersAreKept,
		"none kept":  noAnswersAreKept,
		"outage":     failuresAreDownloaded,
		"own folder": failuresAreDownloadedIntoOwnFolder,
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			test(newDownloadRig(t, root), startRESTServer(t, data))
		})
	}
}

func answersAreKept(d *downloadRig, s *restServer) {
	const warning = "answers are those of an earlier run"

	for _, today := range []day{prompt, slow, gone} {
		j := d.startOn(today, s)
		j.ask(askVariant, variantName)
		j.ask(askBoth, mouseGene, humanGene)
		j.end(0, filepath.Join(d.cache, ".answers-"), "--cache-dir ''", "2 requests")

		if today == prompt && strings.Contains(j.said, warning) {
			d.Errorf("the first run warns of kept answers:\n%s", j.said)
		}
	}

	for _, request := range []string{askVariant, askBoth} {
		j := d.startOn(gone, s)
		j.ask(request)
		j.end(0, warning)
	}

	if n := d.downloads(); n > 0 {
		d.Errorf("the site has had %d requests, although the server had answered", n)
	}
}

func noAnswersAreKept(d *downloadRig, s *restServer) {
	j := d.startOn(prompt, s, "--cache-dir", "")
	j.ask(askVariant, variantName)
	j.end(0)

	if files, _ := os.ReadDir(d.cache); len(files) > 0 {
		d.Errorf("the cache holds %v", files)
	}
}

func failuresAreDownloaded(d *downloadRig, s *restServer) {
	j := d.startOn(gone, s, "--release", "115")
	for _, path := range []string{"/variation/human/", "/vep/human/id/", "/variant_recoder/human/"} {
		j.ask("GET "+rest115+path+"rs699", "503 ")
	}
	d.wantFetched("homo_sapiens", 0)

	j.ask(askBoth, mouseGene, humanGene)
	j.ask("GET "+rest115+missense, "missense_variant", "data_missing")
	j.end(0, "3 requests for e115.rest.ensembl.org failed", "only in part")

	// Downloaded data answers first, and what only the server has comes from there again.
	s.ResetLog()
	j = d.startOn(prompt, s)
	j.ask(askMouse, mouseGene)
	if answer, isWhole := j.sortedAnswer("GET " + rest115 + missense); !isWhole {
		d.Errorf("after the outage, /vep gets %.500s", answer)
	}
	j.end(0)

	if asked := s.Log().Under("/lookup"); len(asked) > 0 {
		d.Errorf("the server was asked for %v, which the cache has", asked.IDs())
	}
}

func failuresAreDownloadedIntoOwnFolder(d *downloadRig, s *restServer) {
	own := d.TempDir() + "/"
	d.origin("load", "--from", d.from+"/release-115/", "--db", own, "--species", "homo_sapiens", "--kinds", "core")

	j := d.startOn(gone, s, "--db", own)
	j.ask(askMouse, mouseGene)
	j.end(0)
	wantParts(d.T, "data list", d.origin("data", "list", "--db", own), "mus_musculus_core_115_39")
}
