//go:build linux

package main

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"golang.org/x/sync/errgroup"

	"mirrornet/pkg/test/bench/internal/harness"
)

// wholeQuery is a query of the mart.
type wholeQuery struct {
	name       string
	attributes []string
	want       string // a part of the answer for all genes
}

var transcriptsQuery = wholeQuery{"transcripts",
	[]string{"ensembl_transcript_id", "ensembl_gene_id", "external_gene_name"}, "\tGEN"}

var wholeQueries = []wholeQuery{
	transcriptsQuery,
	{"transcript lengths", []string{"ensembl_transcript_id", "transcript_length"}, "\t1"},
	{"exons", []string{"ensembl_transcript_id", "ensembl_exon_id", "exon_chrom_start", "exon_chrom_end"}, "\tENSE"},
	{"RefSeq IDs", []string{"ensembl_gene_id", "refseq_mrna"}, "\tNM_"},
	{"GO terms", []string{"ensembl_gene_id", "go_id"}, "\tGO:"},
}

func (q wholeQuery) ofAllGenes() []request {
	r := martQuery(true, nil, q.attributes...)
	r.want = []string{q.want}
	return []request{r}
}

// shortList is the number of genes in a short list.
const shortList = 50

func (q wholeQuery) ofLists(genes []string) (requests []request) {
	for ids := range slices.Chunk(genes, shortList) {
		requests = append(requests, martQuery(true, ids, q.attributes...))
	}
	return requests
}

// workload is what some clients ask at the same time.
type workload struct {
	name     string
	byClient [][]request // each client sends its requests in turn
	elapsed  float64     // the greatest ratio to the baseline
}

func workloads(s downloadSite) (all []workload) {
	for _, q := range wholeQueries {
		all = append(all, workload{"all " + q.name, [][]request{q.ofAllGenes()}, 0.8})
	}

	table := request{path: "/table/human/transcripts", want: []string{s.Genes[0]}}
	all = append(all, workload{"all rows of `/table/human/transcripts`", [][]request{{table}}, 0.8})

	for _, q := range wholeQueries {
		name := fmt.Sprintf("%s of lists of %d genes", q.name, shortList)
		all = append(all, workload{name, [][]request{q.ofLists(s.Genes)}, 1})
	}

	var lookups []request
	for _, id := range s.Genes {
		lookups = append(lookups, request{path: "/lookup/id/" + id, want: []string{id}})
	}
	export := transcriptsQuery.ofAllGenes()

	return append(all,
		workload{"eight clients, each with all transcripts", slices.Repeat([][]request{export}, 8), 1},
		workload{"eight clients, of which seven look genes up", append(slices.Repeat([][]request{lookups}, 7), export), 1})
}

// wholeGenome goes on after a failure, because the loads before it took minutes.
func (b *bench) wholeGenome(ctx context.Context) error {
	s, err := b.site(ctx)
	if err != nil {
		return err
	}

	var failures error
	if b.selects(wholeLoadName) {
		failures = b.compareLoads(ctx, s)
	}

	// Each program can read what the oldest one has loaded.
	programs := b.programs()
	core, err := b.wholeCore(ctx, s, programs[len(programs)-1])
	if err != nil {
		return errors.Join(failures, err)
	}

	t := &table{title: "Whole-genome queries", head: []string{"Query", "Rows", "Elapsed", "CPU", "Peak memory"},
		note: fmt.Sprintf("The mart with `uniqueRows`, from a new process on all cores. Rounds: %d.", b.rounds)}
	t.printAsItGrows(b.out)

	for _, w := range workloads(s) {
		if b.selects(w.name) {
			failures = errors.Join(failures, b.compareWorkload(ctx, core.dir, w, t))
		}
	}
	return failures
}

// compareWorkload measures each program in each round. All answers must equal the first ones.
func (b *bench) compareWorkload(ctx context.Context, dir string, w workload, t *table) error {
	programs := b.programs()
	rounds := make([][]usage, len(programs))
	var first []answer

	for range b.rounds {
		for i, p := range programs {
			answers, u, err := b.serveWorkload(ctx, dir, w, p)
			if err != nil {
				return err
			}
			rounds[i] = append(rounds[i], u)

			if first == nil {
				first = answers
			}
			if err := sameBodies(slices.Concat(w.byClient...), first, answers); err != nil {
				return err
			}
		}
	}

	rows := 0
	for _, a := range first {
		rows += max(export{text: a.body}.rows(), 0) // a lookup has no line of titles
	}
	for i, p := range programs {
		u := summarize(rounds[i])
		t.add(w.name+p.suffix, count(rows), duration(u.Wall), duration(u.CPU), mebibytes(u.Peak))
	}

	own := summarize(rounds[0])
	b.peak = max(b.peak, own.Peak)
	if b.baseline != "" {
		b.wantAtMost(w.name+", elapsed", ratio(own.Wall, summarize(rounds[1]).Wall), w.elapsed, "×")
	}
	return nil
}

// serveWorkload starts a program, and returns its answers. The times leave out the program's start.
func (b *bench) serveWorkload(ctx context.Context, dir string, w workload, p program) ([]answer, usage, error) {
	byClient := make([][]answer, len(w.byClient))
	var spent cost

	t := target{program: p.path, args: []string{"--db", dir}, allCores: true}
	u, err := b.withServer(ctx, w.name+p.suffix, t, func(s *server) error {
		before := settledCPUTime(s.pids, time.Millisecond)
		start := time.Now()

		var group errgroup.Group
		for i, requests := range w.byClient {
			group.Go(func() (err error) {
				byClient[i], err = s.askInTurn(ctx, requests)
				return err
			})
		}
		err := group.Wait()

		spent.Wall = time.Since(start)
		spent.CPU = settledCPUTime(s.pids, time.Millisecond) - before
		return err
	})
	return slices.Concat(byClient...), usage{spent, u.Peak}, err
}

// askInTurn returns the checked answers, without their costs.
func (s *server) askInTurn(ctx context.Context, requests []request) (answers []answer, err error) {
	for _, r := range requests {
		body, err := s.ask(ctx, r)
		if err != nil {
			return nil, err
		}
		answers = append(answers, answer{body: body})
	}
	return answers, nil
}

// summarize returns the median times and the highest peak.
func summarize(rounds []usage) usage {
	var cpu, wall []time.Duration
	var peak int64
	for _, u := range rounds {
		cpu = append(cpu, u.CPU)
		wall = append(wall, u.Wall)
		peak = max(peak, u.Peak)
	}
	return usage{cost{harness.Median(cpu), harness.Median(wall)}, peak}
}
