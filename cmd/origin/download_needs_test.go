package main

import (
	"bytes"
	"context"
	"fmt"
	"os"
	"regexp"
	"strings"
	"syscall"
	"testing"
)

func TestWhatRequestsDownload(t *testing.T) {
	root := writeThreeSpecies(t)

	for name, test := range map[string]func(*downloadRig){
		"substitute transcript": substituteGetsItsOwnData,
		"refusing site":         optionalDataIsNotWaitedFor,
		"stray IDs":             strayIDsNeedNoOtherSpecies,
		"time limit":            impatientClientNeedsThreeRuns,
		"listed attributes":     listedAttributesAreAnswered,
		"forecast filters":      wrongForecastsRefuseFilters,
		"probes":                listsKeepWhatIsRefused,
		"repeated request":      repeatedRequestCompletesNothing,
		"passing failures":      passingFailuresChangeNoAnswer,
		"one load":              martTakesOneLoad,
	} {
		t.Run(name, func(t *testing.T) { test(newDownloadRig(t, root)) })
	}

	// This changes the site, so it comes last.
	t.Run("further group fails", func(t *testing.T) { furtherGroupIsDropped(t, root) })
}

const (
	askLinked = "GET " + rest115 + "/vep/human/hgvs/" + linkedMRNA + ":c.10del"
	askMANE   = "GET " + rest115 + "/vep/human/hgvs/" + maneMRNA + ":c.10del"

	// BRAF has the substitute, and the site's RefSeq model is a copy of BRCA2.
	onSubstitute, onRefSeq = `"seq_region_name":"7"`, `"seq_region_name":"13"`
)

func substituteGetsItsOwnData(d *downloadRig) {
	j := d.start()
	onPartner := j.send(d.Context(), askMANE)
	wantParts(d.T, askMANE, onPartner, "200 OK")
	j.ask("POST "+rest115+"/vep/human/region ##fileformat=VCFv4.2\n7\t43812\t.\tN\tC\n", "200 OK")
	d.wantFetched("otherfeatures", 0)

	j.ask(askLinked, "200 OK", onRefSeq)
	j.ask(askMANE, onPartner)
	j.ask(strings.Replace(askMANE, ".6", "", 1), onSubstitute)
	j.end(0)
}

func optionalDataIsNotWaitedFor(d *downloadRig) {
	j := d.start()
	j.ask(askMANE, "200 OK")
	j.end(0)
	d.site.Close()

	// Another request waits for the site meanwhile, and has the turn to load.
	j = d.start()
	go j.send(d.Context(), askMouse)
	j.awaitLine("waiting for the site")

	wantParts(d.T, askLinked, j.wholeAnswer(askLinked), "otherfeatures", "400 Bad Request", "MANE pair")
	must(d.T, j.process.Process.Signal(syscall.SIGTERM))
	j.awaitLine("interrupted")
	j.end(128+int(syscall.SIGTERM), "answered without the RefSeq transcripts")

	d.from = ""
	j = d.start("--download=false", "--db", d.cache+"/115/")
	wantParts(d.T, askLinked, j.wholeAnswer(askLinked), "otherfeatures", "400 Bad Request", "MANE pair")
	j.end(0, "origin run --download")
}

func strayIDsNeedNoOtherSpecies(d *downloadRig) {
	j := d.start()
	j.ask(askMouse, mouseGene)
	j.ask("GET "+rest115+"/lookup/id/FBgn0041147", "200 OK")

	const batch = "POST " + rest115 + `/sequence/id {"ids":["ENST00000646891",%s]}`
	j.ask(fmt.Sprintf(batch, `"NA","ENSG0000015776","ENSE00009999999"`), "200 OK")
	d.wantFetched(flyDump+"exon", 0)

	// Only the fly's exons can have such an ID.
	j.ask(fmt.Sprintf(batch, `"TP53"`), "200 OK")
	d.wantFetched(flyDump+"exon", 1)
	d.wantFetched(flyDump+"dna.txt", 0)
	d.wantFetched(mouseDump+"exon", 0)

	j.ask("GET "+rest115+"/lookup/id/exon-0900002", "200 OK", "drosophila")
	j.end(0)
}

func impatientClientNeedsThreeRuns(d *downloadRig) {
	giveUp := func(j *job, request, table string) {
		d.watched.Store(table)
		release := d.hold()

		ctx, leave := context.WithCancel(d.Context())
		go j.send(ctx, request)
		j.awaitLine("to download")
		leave()

		j.stdin.Close()
		j.awaitLine("goes on")
		release()
		j.end(0, "run it again")
	}

	giveUp(d.start(), askHuman, "gene.txt")
	d.wantFetched("dna.txt", 0)

	j := d.start()
	j.ask(askHuman, humanGene)
	giveUp(j, askMouse, "gene.txt")

	j = d.start("--download-limit", "0")
	for _, request := range []string{askXrefs, askBases, askDomains, askMouse + "?expand=1",
		"GET " + rest115 + "/ontology/id/GO:0008150"} {
		j.ask(request, "200 OK")
	}
	j.ask(askLinked, onRefSeq)
	j.end(0)
	d.wantFetched(flyDump, 0)
}

func listedAttributesAreAnswered(d *downloadRig) {
	skipCostly(d.T)

	j := d.start()
	j.ask(askHuman, humanGene) // so that the mart's list lacks even gene-xrefs

	for _, species := range []string{"hsapiens", "mmusculus"} {
		list := j.send(d.Context(), askList(species, "attributes"))

		for line := range strings.Lines(strings.TrimSpace(strings.TrimPrefix(list, "200 OK"))) {
			name, _, _ := strings.Cut(line, "\t")

			// The site has few homologies, and flanks need a filter.
			if regexp.MustCompile(`_(homolog|paralog)_[^s]|flank`).MatchString(name) {
				continue
			}

			got := j.send(d.Context(), askMart(species, name))
			isRefused := !strings.HasPrefix(got, "200 OK") || strings.Contains(got, "Query ERROR")
			if isRefused != strings.Contains(line, "(not loaded on this server)") {
				d.Errorf("%s lists %q, and the query gets %.300s", species, line, got)
			}
		}

		if strings.Contains(list, "trnascan") {
			d.Errorf("%s lists trnascan, which annotates no proteins", species)
		}
		if strings.Contains(list, "mane_select") != (species == "hsapiens") {
			d.Errorf("the list of %s is wrong about MANE, which only human has", species)
		}
		j.ask(askList(species, "attributes"), list)
	}

	wantParts(d.T, "hamap", j.wholeAnswer(askMart("hsapiens", "hamap")), "[domains:hamap]", "ENSG00000157764\t\n")
	j.end(0, "xrefs:Unlinked")
}

func martTakesOneLoad(d *downloadRig) {
	j := d.start()
	j.ask(askList("hsapiens", "attributes"), "hgnc_id")
	j.ask(askMart("hsapiens", "hgnc_id"), "HGNC:")
	j.end(0)

	if loads := strings.Count(j.said, "to download"); loads != 1 {
		d.Errorf("got %d loads, want 1", loads)
	}
}

func furtherGroupIsDropped(t *testing.T, root string) {
	must(t, os.WriteFile(root+humanDump+"object_xref.txt", bytes.Repeat([]byte("damaged\n"), 500_000), 0o644))

	for limit, downloads := range map[string]int{"3MB": 0, "1GB": 1} {
		d := newDownloadRig(t, root)
		j := d.start("--download-limit", limit)
		j.ask(askMart("hsapiens", "external_gene_name"), humanGene)
		j.end(0)

		d.wantFetched("object_xref.txt", downloads)
	}
}
