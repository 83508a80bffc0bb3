package main

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
)

// A drawnSpecies has the names from which random requests are made.
type drawnSpecies struct {
	name, dataset string
	ids           []string // each reveals the species; the last ones do not exist
}

var drawnSpeciesList = []drawnSpecies{
	{"human", "hsapiens", []string{"ENSG00000157764", "ENST00000646891", "ENSP00000288602", "ENSE00001154485",
		"ENSG00000999999", "ENSE00009999999"}},
	{"mouse", "mmusculus", []string{"ENSMUSG00000041147", "ENSMUST00000044620", "ENSMUSE00000900002",
		"ENSMUSE00009999999"}},
	{"drosophila_melanogaster", "dmelanogaster", []string{"FBgn0041147", "FBtr0044620", "FBgn9999999"}},
}

// The site has no chicken, whose ID is the last.
var strayIDs = []string{"NA", "None", "ENSG0000015776", "TP53", "7157", "LRG_1t1e1", "ENSGALG00010000001"}

var drawnHGVS = []string{linkedMRNA + ":c.10del", linkedProtein + ":p.Met1Val", maneMRNA + ":c.10del",
	"NM_999999.1:c.1del", "ONLYREFSEQ:c.10del", "BRFA:c.10del", "ENST00000646891:c.10del"}

func drawRequest(random *rand.Rand) string {
	pick := func(choices ...string) string { return choices[random.IntN(len(choices))] }
	species := drawnSpeciesList[random.IntN(len(drawnSpeciesList))]

	switch random.IntN(8) {
	case 0:
		path := pick("/lookup/id/%s", "/lookup/id/%s?expand=1", "/sequence/id/%s", "/xrefs/id/%s", "/archive/id/%s",
			"/overlap/id/%s?feature=exon")
		return "GET " + rest115 + fmt.Sprintf(path, pick(pick(species.ids...), pick(strayIDs...)))
	case 1, 2:
		start := pick(`/lookup/id {"ids"`, `/lookup/id?expand=1 {"ids"`, `/sequence/id {"ids"`, `/archive/id {"id"`)
		return fmt.Sprintf("POST %s%s:[%q,%q]}", rest115, start, pick(species.ids...), pick(strayIDs...))
	case 3:
		return "GET " + rest115 + pick("/vep/human/hgvs/", "/variant_recoder/human/") + pick(drawnHGVS...)
	case 4:
		body := fmt.Sprintf(pick(`{"hgvs_notations":[%q,%q]}`, "%s\n%s\n"), pick(drawnHGVS...), pick(drawnHGVS...))
		return "POST " + rest115 + "/vep/human/hgvs " + body
	case 5:
		path := pick("/info/analysis/%s", "/info/biotypes/%s", "/lookup/symbol/%s/BRCA2", "/xrefs/symbol/%s/BRAF")
		return "GET " + rest115 + fmt.Sprintf(path, species.name)
	case 6:
		return askList(species.dataset, pick("attributes", "filters", "configuration"))
	}
	return askMart(species.dataset, pick("hgnc_id", "transcript_tsl", "transcript_mane_select", "pfam", "hamap",
		"unlinked", "name_1006", "namespace_1003", "cdna", "no_such_attribute"))
}

func askList(species, list string) string {
	return "GET " + mart115 + "?type=" + list + "&dataset=" + species + "_gene_ensembl"
}

// wholeAnswer returns the status, the body and what the answer lacks.
func (j *job) wholeAnswer(request string) string {
	answer, missing := j.exchange(j.Context(), request)
	return "[" + missing + "] " + answer
}

// Each answer equals that from an empty cache. It comes again without the site, whatever later runs have added.
func TestAnswersDoNotDependOnHistory(t *testing.T) {
	skipCostly(t)
	root := writeThreeSpecies(t)

	fromEmptyCache := map[string]string{}
	check := func(j *job, when, request string) {
		if _, isKnown := fromEmptyCache[request]; !isKnown {
			alone := newDownloadRig(j.T, root).start()
			fromEmptyCache[request] = alone.wholeAnswer(request)
			alone.end(0)
		}

		if diff := cmp.Diff(fromEmptyCache[request], j.wholeAnswer(request)); diff != "" {
			j.Errorf("%s %s (-empty cache +got):\n%.2000s", request, when, diff)
		}
	}

	sequences := uint64(30)
	if testing.Short() || hasRaceDetector {
		sequences = 3
	}

	for seed := range sequences {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			random := rand.New(rand.NewPCG(seed, 0))
			d := newDownloadRig(t, root)

			var requests []string
			for range 8 {
				requests = append(requests, drawRequest(random))
			}

			// All three species enter the cache, at any point of the sequence.
			for _, species := range drawnSpeciesList {
				requests = slices.Insert(requests, random.IntN(len(requests)+1), "GET "+rest115+"/lookup/id/"+species.ids[0])
			}

			for run := range slices.Chunk(requests, 4) {
				j := d.start()
				for _, request := range run {
					check(j, "with the site", request)
				}
				j.end(0)
			}

			d.site.Close()
			j := d.start()
			for _, request := range requests {
				check(j, "without the site", request)
			}
			j.end(0)
		})
	}

	data := ensemblWithChicken(t)
	for seed := range sequences * 2 / 3 {
		t.Run(fmt.Sprint("upstream, seed ", seed), func(t *testing.T) {
			t.Parallel() // it mostly waits, for the server's retries
			drawRunsWithUpstream(newDownloadRig(t, root), startRESTServer(t, data), rand.New(rand.NewPCG(seed, 1)))
		})
	}
}

// drawRunsWithUpstream runs a script on each kind of day. Each whole answer must come again without any server.
func drawRunsWithUpstream(d *downloadRig, s *restServer, random *rand.Rand) {
	days := []day{prompt, slow, failing, gone}
	random.Shuffle(len(days), func(i, j int) { days[i], days[j] = days[j], days[i] })

	// The site lacks the release that a run assumes if the server has never told its own.
	flags := []string{"--release", "115"}

	var requests []string
	whole := map[string]string{}

	for _, today := range days {
		works := today == prompt || today == slow
		gene := "GET " + rest115 + "/lookup/id/" + drawnSpeciesList[random.IntN(len(drawnSpeciesList))].ids[0]
		script := []string{gene, drawRequest(random), drawRequest(random), askVariant}
		random.Shuffle(len(script), func(i, j int) { script[i], script[j] = script[j], script[i] })

		j := d.startOn(today, s, flags...)
		for _, request := range script {
			before := d.downloads()
			answer, isWhole := j.sortedAnswer(request)

			isREST, isStream := strings.Contains(request, rest115), strings.HasSuffix(request, "\n")
			if works && isREST && d.downloads() > before {
				d.Errorf("%s has started a download on a %s day", request, today)
			}

			// A stream is never forwarded, so its answer is that of the data at hand.
			if isStream {
				continue
			}
			if mustBeWhole := request == gene || (works && isREST); mustBeWhole && !isWhole {
				d.Errorf("%s on a %s day: %.500s", request, today, answer)
			}
			if isWhole {
				requests, whole[request] = append(requests, request), answer
			}
		}
		j.end(0)

		if works {
			flags = nil
		}
	}

	d.site.Close()
	s.Close()

	j := d.start("--upstream", s.URL)
	for _, request := range requests {
		answer, _ := j.sortedAnswer(request)
		if diff := cmp.Diff(whole[request], answer); diff != "" {
			d.Errorf("%s after the days %v (-with +without the servers):\n%.2000s", request, days, diff)
		}
	}
	j.end(0)
}
