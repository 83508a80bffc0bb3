//go:build linux

package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math"
	"path/filepath"
	"regexp"
	"slices"
	"time"

	"mirrornet/pkg/test/bench/release/dataset"
)

// site is data that an origin can serve, with its keys.
type site struct {
	target
	keyring
}

// openDatabases asks for something that opens the human databases, so that this does not count for an endpoint that
// has no key to warm up with.
var openDatabases = []request{{path: "/info/analysis/human"}, {path: "/info/variation/populations/human?filter=LD"}}

// askNew returns the answers of a new origin to an endpoint's keys. The first key only prepares its statements.
//
// The test databases have rows that lead nowhere, so their wrong answers are left out. If one key remains, it is asked
// again, which can only make the reference faster.
func (b *bench) askNew(ctx context.Context, e endpoint, at site) (answers []answer, err error) {
	keys := b.keys + 1
	if at.isTest() {
		keys = max(keys, enoughAnswers)
	}

	requests, err := e.requests(at.keyring, keys)
	if err != nil {
		return nil, err
	}

	_, err = b.withServer(ctx, e.path, at.target, func(s *server) error {
		if e.keys == nil {
			if _, err := s.measureAll(ctx, openDatabases); err != nil {
				return err
			}
		}

		var answered []request
		var wrong error
		for _, r := range requests {
			a, err := s.measure(ctx, r)
			switch {
			case err == nil:
				answered, answers = append(answered, r), append(answers, a)
			case at.isTest() && errors.Is(err, errWrongAnswer):
				wrong = err
			default:
				return err
			}
		}

		if len(answers) == 0 {
			return fmt.Errorf("the test databases answer no key: %w", wrong)
		}
		if len(answers) == 1 && e.keys != nil && at.isTest() {
			answers, err = s.measureAll(ctx, answered)
		}
		return err
	})
	if err != nil {
		return nil, err
	}
	return withoutWarmUp(answers), nil
}

const enoughAnswers = 30

// askEnough starts origins until it has enough answers, or has used all starts.
func (b *bench) askEnough(ctx context.Context, e endpoint, at site) (answers []answer, err error) {
	for starts := 0; starts < b.starts && len(answers) < enoughAnswers; starts++ {
		more, err := b.askNew(ctx, e, at)
		if err != nil {
			return nil, err
		}
		answers = append(answers, more...)
	}
	return answers, nil
}

// nearest returns the third of the answers whose sizes are closest to size.
func nearest(answers []answer, size float64) []answer {
	distance := func(a answer) float64 { return math.Abs(math.Log(float64(len(a.body)) / size)) }
	sorted := slices.SortedStableFunc(slices.Values(answers), func(a, b answer) int {
		return cmp.Compare(distance(a), distance(b))
	})

	// Answers as near as the last one count too.
	n := (len(sorted) + 2) / 3
	for n < len(sorted) && distance(sorted[n]) == distance(sorted[n-1]) {
		n++
	}
	return sorted[:n]
}

// scaled estimates the CPU time for an answer that is factor times as large. floor is the time for an empty one.
func scaled(cpu, floor time.Duration, factor float64) time.Duration {
	floor = min(floor, cpu)
	return floor + time.Duration(float64(cpu-floor)*factor)
}

// pingTime returns the CPU time for a request that reads no data.
func (b *bench) pingTime(ctx context.Context, t target) (cpu time.Duration, err error) {
	_, err = b.withServer(ctx, "", t, func(s *server) error {
		answers, err := s.measureAll(ctx, slices.Repeat([]request{ping}, b.keys))
		if err == nil {
			each, _ := mean(answers)
			cpu = each.CPU
		}
		return err
	})
	return cpu, err
}

// sites returns the release, the single chromosome and the test databases.
func (b *bench) sites(ctx context.Context) (release, chromosome, tests site, err error) {
	g, folder, err := b.release(ctx, withEverything)
	if err != nil {
		return site{}, site{}, site{}, err
	}
	release = site{serving(folder.dir, "--variant-files", g.path(dataset.Collections)), generatedKeys(g)}

	g, folder, err = b.chromosomeFolder(ctx)
	if err != nil {
		return site{}, site{}, site{}, err
	}
	chromosome = site{serving(folder.dir), generatedKeys(g)}

	folder, err = b.load(ctx, "test-databases", loaded{}, "--from", b.from)
	tests = site{serving(folder.dir), keyring{dumps: b.from}}
	for _, name := range []string{"ld_vcf_config.json", "haplotypes_vcf_config.json", "ga_data/ga_vcf_config.json"} {
		tests.args = append(tests.args, "--variant-files", filepath.Join(b.from, "testdata", name))
	}
	return release, chromosome, tests, err
}

func (b *bench) endpoints(ctx context.Context) error {
	release, chromosome, tests, err := b.sites(ctx)
	if err != nil {
		return err
	}
	floor, err := b.pingTime(ctx, tests.target)
	if err != nil {
		return err
	}

	t := table{title: "New keys",
		head: []string{"Endpoint", "Requests", "CPU", "Wall", "Answer", "Test databases, CPU", "Answer", "Ratio"},
		note: fmt.Sprintf("Means for a request to a new origin. On the test databases, the third of the answers that "+
			"are nearest in size counts. For the ratio, their CPU time above that of `/info/ping` (%s) is scaled to "+
			"the same size. If they have only one key, it is asked twice and the second time counts.", duration(floor))}

	var failures []error
	worst := goal{unit: "×", limit: 3}
	selected := regexp.MustCompile(b.matching) // options.check has compiled it

	for _, group := range []struct {
		endpoints []endpoint
		at        site
		remark    string
	}{
		{slices.Concat(speciesEndpoints, sharedEndpoints), release, ""},
		{storedEndpoints, chromosome, ", on one chromosome"},
	} {
		for _, e := range group.endpoints {
			if !selected.MatchString(e.path) {
				continue
			}

			cells, factor, err := b.compareWithTests(ctx, e, group.at, tests, floor)
			if err != nil {
				failures, cells = append(failures, err), []string{"failed"}
			}
			t.add(append([]string{e.title() + group.remark}, cells...)...)

			if factor > worst.measured {
				worst.name, worst.measured = "new keys against the test databases, at worst: "+e.title(), factor
			}
		}
	}
	if len(t.rows) == 0 {
		return fmt.Errorf("-endpoints %q matches no path", b.matching)
	}

	fmt.Fprint(b.out, &t)
	if failures == nil {
		b.goals = append(b.goals, worst)
	}
	return errors.Join(failures...)
}

// compareWithTests returns an endpoint's figures, and how many times its answers cost more than on the test databases.
func (b *bench) compareWithTests(ctx context.Context, e endpoint, at, tests site,
	floor time.Duration) (cells []string, factor float64, err error) {
	ours, err := b.askEnough(ctx, e, at)
	if err != nil {
		return nil, 0, err
	}
	theirs, err := b.askEnough(ctx, e, tests)
	if err != nil {
		return nil, 0, err
	}

	each, size := mean(ours)
	reference, testSize := mean(nearest(theirs, size))
	factor = ratio(each.CPU, scaled(reference.CPU, floor, size/testSize))

	return []string{count(len(ours)), duration(each.CPU), duration(each.Wall), fileSize(size),
		duration(reference.CPU), fileSize(testSize), times(factor)}, factor, nil
}
