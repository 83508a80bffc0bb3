package vep_test

import (
	"context"
	"encoding/json"
	"net/http"
	"runtime"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"

	"mirrornet/pkg/origin/ensembl"
	"mirrornet/pkg/origin/ensembl/vep"
	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/test/kit/goldentest"
)

// insertions returns n alternative alleles for the C at 7:43810.
func insertions(n int) (alts []string) {
	for i := range n {
		alt := []byte("C")
		for shift := 0; shift < 18; shift += 2 {
			alt = append(alt, "ACGT"[i>>shift&3])
		}
		alts = append(alts, string(alt))
	}
	return alts
}

func lineOf(alts []string) string { return "7 43810 . C " + strings.Join(alts, ",") }

func batchOf(lines ...string) string {
	list, _ := json.Marshal(lines)
	return `{"variants":` + string(list) + `,"ids":` + string(list) + `}`
}

func TestCostOfManyAllelesIsLinear(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		server := fileServer(t)
		const options = "?hgvs=1&vcf_string=1&variant_class=1&ga4gh_vrs=1"

		for _, c := range []struct{ path, format string }{
			{"/vep/human/region" + options, apispec.JSON},
			{"/vep/human/region" + options + "&minimal=1&flag_pick_allele=1", apispec.NDJSON},
			{"/vep/human/region" + options, apispec.VCF},
			{"/vep/human/region" + options, apispec.TSV},
			{"/variant_recoder/human?vcf_string=1", apispec.JSON},
			{"/variant_recoder/human?minimal=1", apispec.NDJSON},
		} {
			cost := func(alleles int) (size int, allocated uint64) {
				var before, after runtime.MemStats
				runtime.ReadMemStats(&before)
				text := postFile(t, server, c.path, c.format, batchOf(lineOf(insertions(alleles))))
				runtime.ReadMemStats(&after)

				if last := insertions(alleles)[alleles-1]; !strings.Contains(text, last[1:]) || len(text) < 100*alleles {
					t.Errorf("%s as %s lacks alleles: %.300s", c.path, c.format, text)
				}
				return len(text), after.TotalAlloc - before.TotalAlloc
			}

			size, allocated := cost(500)
			tenfoldSize, tenfoldAllocated := cost(5000)
			if tenfoldSize > 12*size || tenfoldAllocated > 30*allocated {
				t.Errorf("%s as %s: ten times the alleles take %d bytes instead of %d, and allocate %d instead of %d", c.path,
					c.format, tenfoldSize, size, tenfoldAllocated, allocated)
			}
		}
	})
}

func TestRowsOfManyAllelesHaveTheirOwnALT(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		alts := insertions(600)
		line := lineOf(append([]string{alts[0]}, alts...)) // a repeated allele shifts the others
		rows := strings.Split(strings.TrimSpace(postFile(t, fileServer(t), "/vep/human/region", apispec.TSV, line)), "\n")

		names := strings.Split(rows[0], "\t")
		for _, row := range rows[1:] {
			cells := strings.Split(row, "\t")
			if cells[slices.Index(names, "ALT")] != "C"+cells[slices.Index(names, "Allele")] {
				t.Fatalf("the row is %.300s", row)
			}
		}
		if len(rows) <= len(alts) {
			t.Errorf("%d rows for %d alleles", len(rows), len(alts))
		}
	})
}

func TestResultsThatOutgrowTheirInputAreRefused(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		server := fileServer(t)
		many := lineOf(insertions(90_000))
		longRef := "7 43810 . " + strings.Repeat("A", 5000) + " " + strings.Join(insertions(500), ",")
		mates := "7 5 . N " + strings.Repeat("N[7:9[,", 100_000) + "N[7:9["
		longInfo := "7 5 . N " + strings.Repeat("<STR5>,", 1000) + "<STR6> . . RU=" + strings.Repeat("A", 5000)
		const far = "/vep/human/region?distance=1000000"

		for line, advice := range map[string]string{many: "lower distance", longRef: "bcftools norm",
			mates: "lower distance", longInfo: "bcftools norm"} {
			status, text := post(t, server, far, apispec.JSON, batchOf(line))
			if status != http.StatusBadRequest || !strings.Contains(text, advice) || len(text) > 1000 {
				t.Errorf("%.40s: %d %.1000s", line, status, text)
			}

			text = postFile(t, server, far, apispec.VCF, line+"\n7 43810 . C A")
			records := readVCF(text).records
			if len(records) != 2 || infoValue(records[0], "VEP_ERROR") == "" || infoValue(records[1], "CSQ") == "" {
				t.Errorf("%.40s in a stream: %.1000s", line, text)
			}
		}

		// The limit is that of a whole JSON request.
		long := lineOf(insertions(900))
		status, text := post(t, server, far, apispec.JSON, batchOf(slices.Repeat([]string{long}, 200)...))
		if status != http.StatusBadRequest || !strings.Contains(text, "use a stream") {
			t.Errorf("many long lines: %d %.300s", status, text)
		}
	})
}

func TestSizeOfStructuralVariantsCountsOnlyForFurtherAlleles(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		server := fileServer(t)
		deletions := func(alleles int) string {
			return "7 1 . N " + strings.Repeat("<DEL>,", alleles-1) + "<DEL> . . END=10000000"
		}

		for _, c := range []struct{ lines, alleles, status int }{
			{200, 1, http.StatusOK},
			{150, 2, http.StatusOK},
			{1, 20, http.StatusOK},
			{1, 1000, http.StatusBadRequest},
		} {
			body := batchOf(slices.Repeat([]string{deletions(c.alleles)}, c.lines)...)
			status, text := post(t, server, "/vep/human/region", apispec.JSON, body)
			if status != c.status || (status == http.StatusOK && strings.Count(text, `"most_severe_consequence"`) != c.lines) {
				t.Errorf("%d lines of %d alleles: %d %.300s", c.lines, c.alleles, status, text)
			}
		}
	})
}

func TestLongResultsKeepTheirOrder(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		long := lineOf(insertions(9000))
		lines := slices.Concat([]string{long}, slices.Repeat([]string{"7 43810 . C A"}, 600), []string{long, long})
		text := postFile(t, fileServer(t), "/vep/human/region?pick=1", apispec.VCF, strings.Join(lines, "\n"))

		records := readVCF(text).records
		if len(records) != len(lines) {
			t.Fatalf("%d records for %d lines", len(records), len(lines))
		}
		for i, record := range records {
			if strings.Join(record[:5], " ") != lines[i] || infoValue(record, "CSQ") == "" {
				t.Fatalf("record %d is %.100q", i+1, record)
			}
		}
	})
}

// leavingClient is the context of a client that leaves when it has been asked often enough whether it is there.
type leavingClient struct {
	context.Context
	patience *atomic.Int64
	leave    context.CancelFunc
}

func (c leavingClient) Err() error {
	if c.patience.Add(-1) == 0 {
		c.leave()
	}
	return c.Context.Err()
}

func TestWorkEndsWhenTheClientLeaves(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var patience atomic.Int64
		module := vep.Module()
		for i, e := range module.Endpoints {
			module.Endpoints[i].Handle = func(ctx context.Context, c ensembl.Call) (ensembl.Answer, error) {
				ctx, leave := context.WithCancel(ctx)
				defer leave()
				return e.Handle(leavingClient{ctx, &patience, leave}, c)
			}
		}
		server := newServer(t, goldentest.Sample(t, module))

		for _, path := range []string{"/vep/human/region", "/variant_recoder/human"} {
			postFile(t, server, path, apispec.JSON, batchOf(lineOf(insertions(2)))) // reads the genes

			patience.Store(100)
			status, _ := post(t, server, path, apispec.JSON, batchOf(lineOf(insertions(10_000))))
			if asked := 100 - patience.Load(); status == http.StatusOK || asked < 100 || asked > 110 {
				t.Errorf("%s has status %d, after asking %d times", path, status, asked)
			}
		}
	})
}
