//go:build linux

package main

import (
	"context"
	"fmt"
	"path/filepath"
	"slices"
	"time"
)

// wholeQuery is a mart's query of two attributes.
type wholeQuery struct {
	name, id, attribute string

	want string  // a part of the answer
	cpu  float64 // the greatest ratio to the baseline
}

var wholeQueries = []wholeQuery{
	{"RefSeq IDs", "ensembl_gene_id", "refseq_mrna", "\tNM_", 0.25},
	{"GO terms", "ensembl_gene_id", "go_id", "\tGO:", 0.4},
	{"transcript lengths", "ensembl_transcript_id", "transcript_length", "\t1", 0.4},
}

// shortList is the number of genes in a short list.
const shortList = 50

func (b *bench) wholeGenome(ctx context.Context) error {
	s, err := b.site(ctx)
	if err != nil {
		return err
	}
	dir, err := b.wholeCore(ctx, s)
	if err != nil {
		return err
	}

	t := &table{title: "Whole-genome queries", head: []string{"Query", "Rows", "CPU", "Peak memory"},
		note: "The mart with `uniqueRows` on a whole core, which the baseline wrote if there is one. " +
			"Each line is a new process."}
	defer fmt.Fprint(b.out, t)

	for _, q := range wholeQueries {
		if !b.selects(q.name) {
			continue
		}

		var lists []request
		for ids := range slices.Chunk(s.Genes, shortList) {
			lists = append(lists, martQuery(true, ids, q.id, q.attribute))
		}
		name := fmt.Sprintf("%s of %d lists of %d genes", q.name, len(lists), shortList)
		if err := b.compareQueries(ctx, dir, name, lists, 1, t); err != nil {
			return err
		}

		all := martQuery(true, nil, q.id, q.attribute)
		all.want = []string{q.want}
		if err := b.compareQueries(ctx, dir, "all "+q.name, []request{all}, q.cpu, t); err != nil {
			return err
		}
	}
	return nil
}

// wholeCore returns a data folder with the site's core.
func (b *bench) wholeCore(ctx context.Context, s downloadSite) (string, error) {
	if b.baseline == "" {
		l, err := b.load(ctx, "whole-core", loaded{}, "--from", filepath.Dir(filepath.Join(s.dir, s.Dump)))
		return l.dir, err
	}

	cache, _, err := b.baselineCache(ctx, s)
	if err != nil {
		return "", err
	}

	found, _ := filepath.Glob(filepath.Join(cache, "*", "databases"))
	if len(found) != 1 {
		return "", fmt.Errorf("%s has %d data folders instead of one: delete it", cache, len(found))
	}
	return filepath.Dir(found[0]), nil
}

// compareQueries sends requests to the origin and to the baseline. limit is the goal for the ratio of their CPU times.
func (b *bench) compareQueries(ctx context.Context, dir, name string, requests []request, limit float64,
	t *table) error {
	measure := func(name, program string) (answers []answer, cpu time.Duration, err error) {
		u, err := b.withServer(ctx, name, target{program: program, args: []string{"--db", dir}}, func(s *server) error {
			answers, err = s.measureAll(ctx, requests)
			return err
		})
		if err != nil {
			return nil, 0, err
		}

		rows := 0
		for _, a := range answers {
			cpu += a.CPU
			rows += export{text: a.body}.rows()
		}
		t.add(name, count(rows), duration(cpu), mebibytes(u.Peak))
		return answers, cpu, nil
	}

	own, ownCPU, err := measure(name, "")
	if err != nil || b.baseline == "" {
		return err
	}
	base, baseCPU, err := measure(name+", baseline", b.baselineOrigin())
	if err != nil {
		return err
	}

	b.wantAtMost(name+", CPU", ratio(ownCPU, baseCPU), limit, "×")
	return sameBodies(requests, own, base)
}
