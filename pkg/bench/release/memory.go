//go:build linux

package main

import (
	"context"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"time"

	"golang.org/x/sync/errgroup"
	"golang.org/x/sys/unix"

	"mirrornet/pkg/bench/release/internal/dataset"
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

// evict drops the databases of a folder from the kernel's page cache. Pages that a process has mapped stay.
func evict(dir string) {
	files, _ := filepath.Glob(filepath.Join(dir, "databases", "*"))
	for _, name := range files {
		f, err := os.Open(name)
		if err == nil {
			unix.Fadvise(int(f.Fd()), 0, 0, unix.FADV_DONTNEED) // the bytes read from disk show whether it worked
			f.Close()
		}
	}
}

// keepEvicting calls evict ten times a second, until ctx ends.
func keepEvicting(ctx context.Context, dir string) {
	for ctx.Err() == nil {
		evict(dir)
		time.Sleep(100 * time.Millisecond)
	}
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

	t := table{title: "Memory below the data's size",
		head: []string{"Origin", "CPU", "Wall", "Peak memory", "Mapped files at the end", "Read from disk"},
		note: fmt.Sprintf("%d clients send %s different requests to all endpoints, with %s scattered variants. "+
			"The folder has %s. In the last row, its files are dropped from the page cache ten times a second, "+
			"as under a tight limit of a container. The kernel enforces no limit.",
			clients, count(len(requests)), count(len(g.Scattered)+len(g.Probes)), fileSize(diskSpace(folder.dir)))}

	small := []string{"--memory", fmt.Sprint(smallMemory>>20, "MiB")}
	smallPeak := int64(0)
	for _, run := range []struct {
		name     string
		args     []string
		uncached bool
	}{
		{"default", nil, false},
		{fmt.Sprintf("`%s %s`", small[0], small[1]), small, false},
		{"the same without the page cache", small, true},
	} {
		evicting, stop := context.WithCancel(ctx)
		if run.uncached {
			evict(folder.dir)
			go keepEvicting(evicting, folder.dir)
		}

		var mapped, read int64
		args := append([]string{"--variant-files", g.path(dataset.Collections)}, run.args...)
		u, err := b.withServer(ctx, "memory "+run.name, serving(folder.dir, args...), func(s *server) error {
			err := s.askConcurrently(ctx, requests)
			mapped, read = s.procNumber("status", "RssFile:")<<10, s.procNumber("io", "read_bytes:")
			return err
		})
		stop()
		if err != nil {
			return err
		}

		t.add(run.name, duration(u.CPU), duration(u.Wall), mebibytes(u.Peak), mebibytes(mapped), mebibytes(read))
		if run.args != nil {
			smallPeak = max(smallPeak, u.Peak)
		}
	}

	fmt.Fprint(b.out, &t)
	b.wantMemory(fmt.Sprintf("memory with `%s %s`", small[0], small[1]), smallPeak, smallMemory)
	return nil
}
