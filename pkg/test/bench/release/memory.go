//go:build linux

package main

import (
	"context"
	"fmt"
	"math/rand/v2"
	"slices"
	"sync"

	"golang.org/x/sync/errgroup"

	"mirrornet/pkg/test/bench/release/dataset"
)

const (
	clients     = 4
	smallMemory = 256 << 20
)

// mixedRequests returns batches of scattered variants, the keys of all endpoints and a gene of each species, shuffled.
func (b *bench) mixedRequests(g generated) (requests []request, err error) {
	for batch := range slices.Chunk(slices.Concat(g.Scattered, g.Probes), batchSize) {
		requests = append(requests, regionBatch(batch, "?hgvs=1"))
	}

	for _, e := range slices.Concat(speciesEndpoints, sharedEndpoints) {
		own, err := e.requests(generatedKeys(g), b.keys)
		if err != nil {
			return nil, err
		}
		requests = append(requests, own...)
	}

	species := b.speciesCounts()[1]
	requests = append(requests, firstVisits(species, species)...)

	rand.New(rand.NewPCG(1, 1)).Shuffle(len(requests), func(i, j int) {
		requests[i], requests[j] = requests[j], requests[i]
	})
	return requests, nil
}

func (s *server) askConcurrently(ctx context.Context, requests []request) error {
	group, ctx := errgroup.WithContext(ctx)
	group.SetLimit(clients)

	for _, r := range requests {
		group.Go(func() error {
			_, err := s.ask(ctx, r)
			return err
		})
	}
	return group.Wait()
}

// memoryRun is one origin under the mixed requests.
type memoryRun struct {
	memory    int64 // the value of --memory, or 0 for the default
	pageCache int64 // the bytes of the folder that may be in the page cache, or 0 for all

	usage
	mapped, read int64 // the bytes of mapped files at the end, and those read from disk
	keptMapped   bool  // mapped pages could not be dropped
}

func (r *memoryRun) name() string {
	name := "default"
	if r.memory > 0 {
		name = fmt.Sprintf("`--memory %dMiB`", r.memory>>20)
	}
	if r.pageCache > 0 {
		name += " and " + mebibytes(r.pageCache) + " of page cache"
	}
	if r.keptMapped {
		name += ", beside the mapped files, which only root can drop"
	}
	return name
}

func (b *bench) runMixed(ctx context.Context, g generated, dir string, requests []request, r *memoryRun) (err error) {
	t := serving(dir, "--variant-files", g.path(dataset.Collections))
	if r.memory > 0 {
		t.args = append(t.args, "--memory", fmt.Sprint(r.memory>>20, "MiB"))
	}

	r.usage, err = b.withServer(ctx, "memory "+r.name(), t, func(s *server) error {
		ctx, stop := context.WithCancel(ctx)
		var limiter sync.WaitGroup
		defer limiter.Wait()
		defer stop()

		if r.pageCache > 0 {
			if _, err := s.ask(ctx, openDatabases[0]); err != nil {
				return err
			}
			r.keptMapped = !s.emptyPageCache(dir)
			limiter.Go(func() { s.limitPageCache(ctx, dir, r.pageCache) })
		}

		err := s.askConcurrently(ctx, requests)
		r.mapped, r.read = s.procBytes("status", "RssFile"), s.bytesFromDisk()
		return err
	})
	return err
}

func (b *bench) memory(ctx context.Context) error {
	g, folder, err := b.release(ctx, withEverything)
	if err != nil {
		return err
	}
	requests, err := b.mixedRequests(g)
	if err != nil {
		return err
	}

	size := diskSpace(folder.dir)
	t := table{title: "Memory below the data's size",
		head: []string{"Origin", "CPU", "Wall", "Peak memory", "Mapped files at the end", "Read from disk"},
		note: fmt.Sprintf("%d clients send %s different requests to all endpoints, with %s scattered variants. "+
			"The folder has %s. In the last row, the benchmark empties the page cache whenever the origin has filled "+
			"its allowance. It uses no control group.",
			clients, count(len(requests)), count(len(g.Scattered)+len(g.Probes)), fileSize(size))}

	runs := []*memoryRun{{}, {memory: smallMemory}, {memory: smallMemory, pageCache: max(int64(size/5), 64<<20)}}
	for _, r := range runs {
		if err := b.runMixed(ctx, g, folder.dir, requests, r); err != nil {
			return err
		}
		t.add(r.name(), duration(r.CPU), duration(r.Wall), mebibytes(r.Peak), mebibytes(r.mapped), mebibytes(r.read))
	}

	fmt.Fprint(b.out, &t)
	b.wantMemory("memory with "+runs[1].name(), max(runs[1].Peak, runs[2].Peak), smallMemory)
	return nil
}
