package main

import (
	"bytes"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"syscall"
	"testing"

	"mirrornet/pkg/genome/load"
)

func loadOnlyGenes(sh *shell) {
	_, err := load.Run(sh.t.Context(), load.Config{From: sh.must("printf %s $SITE/pub/"), DB: sh.dir + "/data/",
		Release: 115, Species: []string{"human"}, Kinds: []string{"core"}, Groups: []string{"genes"}})
	must(sh.t, err)
}

const (
	humanDump = "/pub/release-115/mysql/homo_sapiens_core_115_38/"

	askBases   = "GET " + rest115 + "/sequence/region/human/7:43810..43812"
	askExons   = "GET " + rest115 + "/overlap/id/ENSG00000157764?feature=exon"
	askXrefs   = "GET " + rest115 + "/xrefs/id/ENSG00000157764?all_levels=1"
	askDomains = "GET " + rest115 + "/overlap/translation/ENSP00000288602"
	askVEP     = "GET " + rest115 + missense + "?domains=1;ccds=1"
)

func TestDownloadInGroups(t *testing.T) {
	root := t.TempDir()
	writeSite(t, root)

	// A whole cache has the format of 0.6.0, and needs no download.
	d := newDownloadRig(t, root)
	d.origin("load", "--from", root+humanDump, "--skip-tracks", "--db", d.cache+"/115/")

	j, whole := d.start(), map[string]string{}
	for _, request := range []string{askBases, askExons, askXrefs, askDomains, askVEP, askMart("hsapiens", "hgnc_id")} {
		whole[request] = j.send(t.Context(), request)
		wantParts(t, request, whole[request], "200 OK")
	}
	j.end(0)
	d.wantFetched("", 0)

	t.Run("on need", func(t *testing.T) { groupsComeOnNeed(newDownloadRig(t, root), whole) })
	t.Run("six jobs", func(t *testing.T) { sixJobsAddGroups(newDownloadRig(t, root), whole) })
	t.Run("long upload", func(t *testing.T) { longUploadCompletesSpecies(newDownloadRig(t, root)) })
	t.Run("replaced table", func(t *testing.T) { replacedTableLoadsAnew(newDownloadRig(t, root), root, whole) })
}

func groupsComeOnNeed(d *downloadRig, whole map[string]string) {
	j := d.start()
	j.ask(askHuman, humanGene)
	j.ask("GET "+rest115+"/lookup/id/ENSG00000999999.1", "not found")
	j.ask("GET "+mart115+"?type=attributes&dataset=hsapiens_gene_ensembl", "hgnc_id", "pfam")
	d.wantFetched("_xref.txt", 0)

	j.ask(askMart("hsapiens", "hgnc_id"), whole[askMart("hsapiens", "hgnc_id")])
	d.wantFetched("ontology_xref.txt", 0)
	j.ask(askXrefs, whole[askXrefs])
	j.end(0, "only when a request needs them", "origin load --from "+d.site.URL+humanDump)
	d.wantFetched("dna.txt", 0)
	wantParts(d.T, "data list", d.origin("data", "list"), "dna, domains", "origin load")

	files, _ := filepath.Glob(d.cache + "/115/*/*")
	files = slices.DeleteFunc(files, func(path string) bool { return strings.Contains(path, "/.reserve/") })
	if len(files) != 1 {
		d.Errorf("the folder keeps %q, want only the database", files)
	}

	j = d.start("--db", d.cache+"/115")
	j.ask(askBases, whole[askBases])
	j.end(0)

	d.wantFetched(".txt", 1)
	if left := load.IncompleteIn(d.Context(), d.cache+"/115"); left != nil {
		d.Errorf("after a download with --db, %v", left)
	}
}

func sixJobsAddGroups(d *downloadRig, whole map[string]string) {
	killed := d.start()
	killed.ask(askHuman, humanGene)

	fetching := make(chan struct{})
	d.watched.Store("dna.txt")
	d.onGenes.Store(new(func(_ http.ResponseWriter, r *http.Request) bool {
		if r.Method == http.MethodGet {
			d.onGenes.Store(nil)
			close(fetching)
			<-r.Context().Done()
		}
		return false
	}))
	go killed.send(d.Context(), askBases)
	<-fetching

	var others sync.WaitGroup
	for request, want := range whole {
		if request == askBases {
			continue
		}

		j := d.start()
		defer j.end(0)
		others.Go(func() { j.ask(request, want) })
		j.awaitLine("another load")
	}

	must(d.T, syscall.Kill(loaderOf(killed), syscall.SIGKILL))
	must(d.T, killed.process.Process.Kill())
	killed.end(-1)
	others.Wait()

	d.origin("data", "verify", "--db", d.cache+"/115")
	for _, table := range []string{"/gene.txt", "xref.txt", "/exon.txt"} {
		d.wantFetched(table, 1)
	}
}

func longUploadCompletesSpecies(d *downloadRig) {
	j := d.start()
	j.ask(askMouse, mouseGene)
	j.ask(askHuman, humanGene)

	lines := strings.Repeat("#"+strings.Repeat("-", 1000)+"\n", 5000) + "7 43812 43812 N/C\n"
	r, _ := http.NewRequest(http.MethodPost, rest115+"/vep/human/region", strings.NewReader(lines))
	r.Header = http.Header{"Accept": {"application/x-ndjson"}, "Content-Type": {"text/plain"}}
	resp, err := j.client.Do(r)
	must(d.T, err)
	defer resp.Body.Close()

	body, _ := io.ReadAll(resp.Body)
	wantParts(d.T, "a stream of 5 MB", string(body), "transcript_consequences")
	j.end(0)
	d.wantFetched("mus_musculus_core_115_39/dna.txt", 0)
}

func replacedTableLoadsAnew(d *downloadRig, root string, whole map[string]string) {
	j := d.start()
	j.ask(askBases, whole[askBases])

	names, err := os.ReadFile(root + humanDump + "xref.txt")
	must(d.T, err)
	names = bytes.ReplaceAll(names, []byte(humanGene), []byte("RENAMED"))
	must(d.T, os.WriteFile(root+humanDump+"xref.txt", names, 0o644))

	release := d.hold()
	var addition sync.WaitGroup
	addition.Go(func() { j.ask(askExons, whole[askExons]) })
	j.awaitLine("exons")
	j.ask(askHuman, `"display_name":"`+humanGene)

	release()
	addition.Wait()
	j.ask(askHuman, "RENAMED")
	d.wantFetched("dna.txt", 2)

	d.onGenes.Store(new(func(w http.ResponseWriter, _ *http.Request) bool {
		w.WriteHeader(http.StatusGone)
		return true
	}))
	j.ask(askBases, whole[askBases])
	j.ask(askDomains, "403 ", "domains of homo_sapiens")
	j.end(0, "anew")
}
