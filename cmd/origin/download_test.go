package main

import (
	"context"
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/url"
	"os"
	"os/exec"
	"os/signal"
	"path/filepath"
	"strconv"
	"strings"
	"sync"
	"syscall"
	"testing"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/genomedb/folder"
	"mirrornet/pkg/origin"
	"mirrornet/pkg/origin/ensembl/all"
)

const (
	rest115 = "http://e115.rest.ensembl.org"
	mart115 = "http://e115.ensembl.org/biomart/martservice"

	askMouse, mouseGene = "GET " + rest115 + "/lookup/id/ENSMUSG00000041147", "Brca2"
	askHuman, humanGene = "GET " + rest115 + "/lookup/id/ENSG00000157764", "BRAF"

	askBoth = "POST " + rest115 + `/lookup/id {"ids":["ENSMUSG00000041147","ENSG00000157764"]}`
)

func askMart(species, attribute string) string {
	return "POST " + mart115 + " query=" + url.QueryEscape(`<Query formatter="TSV"><Dataset name="`+species+
		`_gene_ensembl"><Attribute name="ensembl_gene_id"/><Attribute name="`+attribute+`"/></Dataset></Query>`)
}

func TestDownload(t *testing.T) {
	root := t.TempDir()
	writeSite(t, root)
	writeOldReleases(t, root)
	must(t, os.Symlink("../ensemblgenomes/pub/plants", filepath.Join(root, "pub/plants")))

	for name, test := range map[string]func(*downloadRig){
		"six jobs":      sixJobsShareOneDownload,
		"second run":    secondRunNeedsNoSite,
		"failures":      failuresLeaveUsableFolder,
		"client left":   loadOutlivesItsClient,
		"own folder":    ownFolderIsOnlyAddedTo,
		"RefSeq":        refSeqIsAddedOnlyToDumps,
		"never loaded":  someDataIsNeverLoaded,
		"other sources": serversAndUpstreamsGetNoDownloads,
		"oddities":      odditiesAreLoadedOrNamed,
		"refusal":       refusingSiteIsWaitedFor,
		"limit by 403":  firstRequestOfALoadMeetsTheLimit,
		"divisions":     divisionsComeThroughUsersProxy,
		"mirror":        downloadsComeFromTheMirror,
	} {
		t.Run(name, func(t *testing.T) { test(newDownloadRig(t, root)) })
	}
}

func sixJobsShareOneDownload(d *downloadRig) {
	release := d.hold()

	var jobs []*job
	var requests sync.WaitGroup
	for range 6 {
		j := d.start()
		jobs = append(jobs, j)

		requests.Go(func() { j.ask(askMouse, mouseGene) })
		requests.Go(func() { j.ask(askMart("mmusculus", "external_gene_name"), mouseGene) })
		j.awaitLine("waits for")
	}

	release()
	requests.Wait()
	for _, j := range jobs {
		j.end(0, "2 requests")
	}

	d.wantFetched("mus_musculus", 1)
	d.wantFetched("homo_sapiens", 0)
	d.wantFetched("repeat_feature", 0)
}

func secondRunNeedsNoSite(d *downloadRig) {
	for range 2 {
		j := d.start()
		j.ask("GET "+mart115+"?type=datasets&mart=ENSEMBL_MART_ENSEMBL", "hsapiens_gene", "mmusculus_gene")
		j.ask(askMart("mmusculus", "hsapiens_homolog_associated_gene_name")+strings.Repeat("+", 2<<20), humanGene)
		j.ask("HEAD "+rest115+"/ontology/id/GO:0008150", "200 OK")
		j.end(0, "3 requests")

		d.site.Close()
	}

	d.wantFetched("", 1)
	d.wantFetched("_115_37", 0)
	wantParts(d.T, "data list", d.origin("data", "list"), d.cache+"/115/", "mus_musculus_core_115_39", "B in all")
}

// failuresLeaveUsableFolder tries to add human to a folder with mouse, and succeeds only at the end.
func failuresLeaveUsableFolder(d *downloadRig) {
	j := d.start()
	j.ask(askMouse, mouseGene)
	j.end(0)

	wantRefusal := func(j *job, remedy ...string) {
		d.Helper()
		j.ask(askHuman, "403 ")

		d.onGenes.Store(nil) // a second load would succeed
		j.ask(askBoth, "403 ")
		j.ask(askMouse, mouseGene)
		j.end(0, remedy...)
		d.origin("data", "verify", "--db", d.cache+"/115")
	}

	wantRefusal(d.start("--download-limit", "1KB"), "run --download --download-limit 1GB --strict")
	d.wantFetched("homo_sapiens_core_115_38/gene.txt", 0)

	d.onGenes.Store(new(func(w http.ResponseWriter, _ *http.Request) bool {
		w.Header().Set("Content-Length", strconv.Itoa(500e12))
		return true
	}))
	wantRefusal(d.start("--download-limit", "900TB"), "are free", "MIRRORNET_CACHE")

	d.onGenes.Store(new(func(w http.ResponseWriter, _ *http.Request) bool { // states no size
		w.Write(make([]byte, 30e6))
		return true
	}))
	wantRefusal(d.start("--download-limit=20MB"), "--download-limit 1GB")

	d.onGenes.Store(new(func(w http.ResponseWriter, r *http.Request) bool {
		if r.Method == http.MethodGet {
			http.Error(w, "gone", http.StatusGone)
		}
		return r.Method == http.MethodGet
	}))
	wantRefusal(d.start(), "410", "--from")

	d.hold()
	j = d.start()
	go j.send(d.Context(), askHuman)
	j.awaitLine("to download")
	must(d.T, syscall.Kill(loaderOf(j), syscall.SIGKILL))
	wantRefusal(j, "killed", "Run the command again")

	j = d.start()
	j.ask(askBoth, mouseGene, humanGene)
	j.end(0)
}

func loaderOf(j *job) (pid int) {
	out, err := exec.Command("pgrep", "-P", strconv.Itoa(j.process.Process.Pid), "-f", "load-for-run").Output()
	must(j.T, err)

	_, err = fmt.Sscan(string(out), &pid)
	must(j.T, err)
	return pid
}

func loadOutlivesItsClient(d *downloadRig) {
	caught := make(chan os.Signal, 1)
	signal.Notify(caught, os.Interrupt) // a test in the background would pass on that SIGINT is ignored
	defer signal.Stop(caught)

	release := d.hold()
	pressCtrlC := func(j *job) { must(d.T, syscall.Kill(-j.process.Process.Pid, syscall.SIGINT)) }

	askAndLeave := func() *job {
		ctx, leave := context.WithCancel(d.Context())
		defer leave()

		j := d.start()
		go j.send(ctx, askMouse)
		j.awaitLine("to download")
		return j
	}

	j := askAndLeave()
	must(d.T, j.process.Process.Signal(syscall.SIGTERM))
	j.awaitLine("interrupted")
	j.end(128 + int(syscall.SIGTERM))

	j = askAndLeave()
	j.stdin.Close()
	j.awaitLine("goes on")
	pressCtrlC(j)
	j.end(-1, "interrupted", "run it again")

	j = askAndLeave()
	must(d.T, j.process.Process.Kill())
	j.end(-1) // the loader shares standard error, so it has ended too

	j = askAndLeave()
	j.stdin.Close()
	j.awaitLine("goes on")
	release()
	j.end(0, "run it again")
	wantParts(d.T, "data list", d.origin("data", "list", "--db", d.cache+"/115"), "GRCm39")

	// An interactive command outlives Ctrl-C, and so does its load.
	release = d.hold()
	j = d.start()
	go j.send(d.Context(), askHuman)
	j.awaitLine("to download")
	pressCtrlC(j)
	release()
	j.ask(askHuman, humanGene)
	j.end(0)
}

// loadOwnHuman makes data/ from annotation files.
func loadOwnHuman(d *downloadRig, flags string) {
	d.Chdir(d.TempDir())

	const genes = "1 t gene 1 9 . + . ID=g\n1 t mRNA 1 9 . + . ID=t;Parent=g\n1 t CDS 1 9 . + 0 ID=p;Parent=t\n"
	must(d.T, os.WriteFile("g.gff3", []byte(strings.ReplaceAll(genes, " ", "\t")), 0o600))
	must(d.T, os.WriteFile("g.fa", []byte(">1\nATGGCTTAA"), 0o600))

	const load = "load --annotation g.gff3 --fasta g.fa --species human --assembly GRCh38 --db data/ "
	d.origin(strings.Fields(load + flags)...)
}

func ownFolderIsOnlyAddedTo(d *downloadRig) {
	loadOwnHuman(d, "--release 115")
	usersLoad, err := folder.Lock("data")
	must(d.T, err)

	j := d.start("--db", "data")
	go j.send(d.Context(), askMouse)
	j.awaitLine("another load")
	must(d.T, usersLoad.Close())

	j.ask(strings.Replace(askMouse, "e115.", "", 1), mouseGene)
	j.ask(askMart("hsapiens", "pfam"), "Query ERROR")
	j.ask("GET "+rest115+"/sequence/id/g", "ATGGCTTAA")
	j.end(0)

	d.wantFetched("homo_sapiens", 0)
	wantParts(d.T, "data list --db", d.origin("data", "list", "--db", "data"), "mus_musculus_core_115_39")
	wantParts(d.T, "data list", d.origin("data", "list", "--output", "json"), `"folders":[]`)

	loadOwnHuman(d, "")
	j = d.start("--db", "data")
	j.ask(strings.Replace(askMouse, "e115.", "", 1), "400 ")
	j.end(0, "nothing is added to --db data")

	for range 2 {
		j = d.start("--db", "new")
		j.ask("GET http://rest.ensembl.org/ontology/id/GO:0008150", "200 OK")
		j.end(0)
	}
	d.wantFetched("ontology", 1)
	wantParts(d.T, "data list --db", d.origin("data", "list", "--db", "new"), "ensembl_ontology_116")
}

func refSeqIsAddedOnlyToDumps(d *downloadRig) {
	const askNames = "POST " + rest115 + `/vep/human/hgvs {"hgvs_notations":["%s","NM_999999.1:c.4del"]}`

	loadOwnHuman(d, "--release 115")
	j := d.start("--db", "data")
	j.ask("GET "+rest115+"/vep/human/region/1:4/A?refseq=1", "400 ")
	j.ask(fmt.Sprintf(askNames, "1:g.4del"), "200 OK")
	j.end(0)
	d.wantFetched("", 0)

	j = d.start()
	j.ask("GET "+rest115+"/vep/mouse/region/6:43812/A?refseq=1", "200 OK")
	d.wantFetched("mus_musculus_otherfeatures", 1)

	j.ask("GET "+rest115+"/vep/human/hgvs/7:g.43810del", "200 OK")
	d.wantFetched("homo_sapiens_otherfeatures", 0)

	j.ask(fmt.Sprintf(askNames, "7:g.43810del"), "200 OK")
	d.wantFetched("homo_sapiens_otherfeatures", 1)
	j.end(0)
}

func someDataIsNeverLoaded(d *downloadRig) {
	const testQuery = `<Query><Dataset name = "hsapiens_gene_ensembl" interface = "default" >` +
		`<Filter name = "ensembl_gene_id" value = "ENSG00000000003"/>` +
		`<Attribute name = "ensembl_gene_id" /></Dataset></Query>`

	j := d.start()
	j.ask("POST "+mart115+"?redirect=no query="+url.QueryEscape(testQuery), "200 OK")
	j.ask("GET "+rest115+"/lookup/symbol/chicken/BRCA2", "400 ")
	j.ask("GET "+rest115+"/genetree/id/ENSGT00390000003602", "400 ")
	j.ask(strings.Replace(askMouse, "e115", "e67", 1), "403 ", "GTF")
	j.ask("GET "+rest115+"/variant_recoder/human/rs699", "400 ")
	j.ask("POST "+rest115+`/variant_recoder/human {"ids":["7:g.43810del","rs699"]}`, "400 ")
	d.wantFetched("", 0)

	j.ask("GET "+rest115+"/variation/human/rs699", "400 ")
	j.ask(askMart("mmusculus", "rnorvegicus_homolog_ensembl_gene"), "403 ")
	j.end(0, "gallus_gallus cannot be downloaded", "--upstream", "no homologies of that species")
	d.wantFetched("variation", 0)
}

func serversAndUpstreamsGetNoDownloads(d *downloadRig) {
	loadOwnHuman(d, "--release 115")
	genome, err := genomedb.Open(d.Context(), genomedb.Config{SQLite: "data"})
	must(d.T, err)
	defer genome.Close()

	handler, err := origin.New(origin.Config{Modules: all.Modules(), Genome: genome, DeferExamples: true})
	must(d.T, err)
	server := httptest.NewServer(handler)
	defer server.Close()

	askMouseMart := askMart("mmusculus", "external_gene_name")

	j := d.start("--server", server.URL)
	j.ask(askMouse, "400 ")
	j.ask(askMouseMart, "Query ERROR")
	j.end(0)

	j = d.start("--db", "data", "--upstream", server.URL)
	j.ask(askMouse, "400 ")
	d.wantFetched("", 0)
	j.ask(askMouseMart, mouseGene)
	j.end(0)
}

func divisionsComeThroughUsersProxy(d *downloadRig) {
	d.from = "http://dumps.invalid/pub/"
	d.env = append(d.env, "all_proxy="+d.site.URL)

	j := d.start()
	j.ask("GET http://eg62-plants.ensembl.org/biomart/martservice?type=attributes&dataset=zmays_eg_gene",
		"ensembl_gene_id")
	j.ask("GET "+rest115+"/lookup/symbol/zea_mays/BRAF", "200 OK")
	j.end(0, "/115-plants/")
}

func TestBadDownloadFlags(t *testing.T) {
	const download = "--download --from http://127.0.0.1:1/"

	for flags, want := range map[string]string{
		"--download-limit 1GB":             "requires --download",
		"--from http://127.0.0.1:1/":       "requires --download",
		"--download --from dumps/":         "--from",
		download + "release-105":           "folder of releases",
		download + " --download-limit 10":  "a unit",
		download + " --download-limit big": "a unit",
		download + " --release 105":        "hostname",
	} {
		var out strings.Builder
		if code := run(strings.Fields("run "+flags+" -- true"), &out, &out); code != 2 {
			t.Errorf("%s: got exit code %d, want 2", flags, code)
		}
		wantParts(t, flags, out.String(), want)
	}
}
