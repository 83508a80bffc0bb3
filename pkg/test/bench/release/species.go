//go:build linux

package main

import (
	"context"
	"fmt"
	"strconv"
	"time"

	"mirrornet/pkg/test/bench/internal/harness"
	"mirrornet/pkg/test/bench/release/dataset"
)

// idle is the pause during which an origin must use next to no CPU time to count as idle.
const idle = 200 * time.Millisecond

// startup holds the measurements of all starts on one folder.
type startup struct {
	ready, cpu          []time.Duration
	memory              []int64
	unknown, firstVisit []time.Duration // CPU time for one ID
}

// unknownIDs returns requests for IDs that no species has, with and without a version. Half have the prefix of a loaded
// species and a number inside its range.
func unknownIDs(n int) (requests []request) {
	_, known := dataset.FirstGene(1)
	prefixes := []string{known[:len(known)-11], "ENSNONEG"}

	for i := range n {
		endpoint := []string{"/lookup/id/", "/archive/id/"}[i/4%2]
		version := []string{"", ".3"}[i/2%2]
		requests = append(requests, request{
			path: fmt.Sprintf("%s%s%011d%s", endpoint, prefixes[i%2], 2_000_000+i, version), unknown: true})
	}
	return requests
}

// firstVisits returns requests for a gene of each of the last species, without naming the species.
func firstVisits(species, n int) (requests []request) {
	for number := species; number > max(species-n, 0); number-- {
		name, gene := dataset.FirstGene(number)
		requests = append(requests, request{path: "/lookup/id/" + gene, want: []string{strconv.Quote(name)}})
	}
	return requests
}

// measureStart starts an origin on a folder with some species, and adds the figures to result.
func (b *bench) measureStart(ctx context.Context, dir string, species int, result *startup) error {
	_, err := b.withServer(ctx, fmt.Sprint(species, " species"), serving(dir), func(s *server) error {
		result.ready = append(result.ready, s.ready)
		result.cpu = append(result.cpu, settledCPUTime(s.pids, idle))
		result.memory = append(result.memory, s.anonymousMemory())

		const warmUp = 8 // one of each kind
		unknown, err := s.measureAll(ctx, unknownIDs(warmUp+b.keys))
		if err != nil {
			return err
		}
		each, _ := mean(unknown[warmUp:])
		result.unknown = append(result.unknown, each.CPU)

		visits, err := s.measureAll(ctx, firstVisits(species, b.keys))
		if err != nil {
			return err
		}
		each, _ = mean(visits)
		result.firstVisit = append(result.firstVisit, each.CPU)
		return nil
	})
	return err
}

func (b *bench) species(ctx context.Context) error { return b.compareSpecies(ctx, 1, 1.5) }

func (b *bench) manySpecies(ctx context.Context) error { return b.compareSpecies(ctx, 2, 3) }

// compareSpecies compares a folder of speciesCounts with that of one species. The two take turns.
func (b *bench) compareSpecies(ctx context.Context, index int, limit float64) error {
	species := b.speciesCounts()[index]
	single, err := b.speciesFolder(ctx, 0)
	if err != nil {
		return err
	}
	several, err := b.speciesFolder(ctx, index)
	if err != nil {
		return err
	}

	var one, many startup
	for range b.starts {
		if err := b.measureStart(ctx, single.dir, 1, &one); err != nil {
			return err
		}
		if err := b.measureStart(ctx, several.dir, species, &many); err != nil {
			return err
		}
	}

	name := count(species) + " species"
	t := table{title: name, head: []string{"", "1 species", name, "Ratio"},
		note: fmt.Sprintf("Medians of %d starts. Each species has 20 transcripts on 120 kb.", b.starts)}
	compare := func(title string, a, b []time.Duration) float64 {
		factor := ratio(harness.Median(b), harness.Median(a))
		t.add(title, duration(harness.Median(a)), duration(harness.Median(b)), times(factor))
		return factor
	}

	against := " with " + name + " against one"
	b.wantAtMost("ready"+against, compare("until the first answer, wall", one.ready, many.ready), limit, "×")
	b.wantAtMost("CPU until idle"+against, compare("until idle, CPU", one.cpu, many.cpu), limit, "×")

	memory := ratio(harness.Median(many.memory), harness.Median(one.memory))
	t.add("idle memory", mebibytes(harness.Median(one.memory)), mebibytes(harness.Median(many.memory)), times(memory))
	b.wantAtMost("idle memory"+against, memory, limit, "×")

	unknown := compare("an unknown ID, CPU", one.unknown, many.unknown)
	if index == 1 {
		b.wantAtMost("an unknown ID"+against, unknown, limit, "×")
	}
	t.add("the first ID of a species, CPU", "", duration(harness.Median(many.firstVisit)), "")

	fmt.Fprint(b.out, &t)
	return nil
}
