// Command conformance runs the public HTTP cache tests (npm package http-cache-tests) against an edge without a
// catalogue. It tests each tier alone, and memcached and the disk below memory. It repeats the test of memory over
// HTTPS with HTTP/2.
//
//	go run ./pkg/test/conformance -edge bin/edge [-suite FOLDER] [-stores LIST] [-write]
//
// The suite's origin and client run under Node.js. A test counts as passed only if its dependencies pass too.
// Browser-only tests are skipped. A test that passes in testdata and fails now is a regression. With -suite, the
// results are only printed.
//
// # Tests that fail
//
// Four tests of headers-store and 304-etag-update-response expect a hit to have the Set-Cookie or Set-Cookie2 of an
// earlier client. The edge stores no cookie, because visitors would share a session.
//
// These tests of version 0.4.5 conflict with RFC 9111 or with other tests. Later versions have corrected age-parse and
// stale-close, and do not require 304-etag-update-response-ETag. The last three are optional.
//
//   - Nine of age-parse expect an odd Age to make a response stale. §5.1 says to ignore an invalid one, and to use the
//     first of several values.
//   - Four of stale-close expect a header of a response that the origin never sent. §5.2.2.2 requires an error.
//   - 304-etag-update-response-ETag expects a 304 with another strong ETag to update a response. §4.3.4 forbids that.
//   - headers-store-Transfer-Encoding expects a body with an unknown coding and no defined end to be forwarded. The
//     edge responds with 502 (RFC 9112 §6.1).
//   - vary-normalise-lang-select expects reuse for another Accept-Language. §4.1 forbids that.
//   - conditional-lm-fresh-no-lm expects a 304 although Date is later than If-Modified-Since. §4.3.2 goes by Date.
//   - partial-store-partial-reuse-partial-suffix expects position 9 for a byte that other tests have at 8.
package main

import (
	"cmp"
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"os/signal"
	"strings"
	"sync"
	"syscall"
)

func main() {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	if err := run(ctx, os.Args[1:]); err != nil {
		fmt.Fprintln(os.Stderr, "conformance:", err)
		stop()
		os.Exit(1)
	}
}

const allStores = "memory,memcached,memcached-only,disk,disk-only,memory" + http2Suffix

func run(ctx context.Context, args []string) error {
	flags := flag.NewFlagSet("conformance", flag.ContinueOnError)
	edge := flags.String("edge", "bin/edge", "path of the edge binary")
	home := flags.String("home", "pkg/test/conformance", "directory with testdata and node_modules")
	folder := flags.String("suite", "", "directory with another version of the test suite")
	stores := flags.String("stores", allStores,
		"comma-separated stores to test: memory, memcached (below memory), memcached-only, disk, disk-only;\n"+
			"add "+http2Suffix+" to a store for HTTPS with HTTP/2")
	write := flags.Bool("write", false, "save the results in testdata unless a test regressed")
	verbose := flags.Bool("v", false, "list the failed tests with their reasons")
	if err := flags.Parse(args); err != nil {
		return err
	}

	s, err := openSuite(ctx, *home, *folder)
	if err != nil {
		return err
	}
	defer s.close()

	names := strings.Split(*stores, ",")
	var wg sync.WaitGroup
	reports := make([]report, len(names))
	errs := make([]error, len(names))
	for i, name := range names {
		wg.Go(func() { reports[i], errs[i] = measure(ctx, s, *edge, *home, name) })
	}
	wg.Wait()

	for i, r := range reports {
		if errs[i] != nil {
			continue
		}

		fmt.Printf("%-14s required %d/%d optional %d/%d\n", r.name, r.required.passed, r.required.all, r.optional.passed,
			r.optional.all)
		for _, line := range r.changed {
			fmt.Println("    differs from the saved result: " + line)
		}
		if *verbose {
			for _, line := range r.failures {
				fmt.Println("    " + line)
			}
		}

		if *folder != "" {
			continue
		}
		for _, id := range r.regressed {
			errs[i] = errors.Join(errs[i], fmt.Errorf("%s: %s regressed: %s", r.name, id, s.failure(id, r.results)))
		}
		if *write && errs[i] == nil && !strings.HasSuffix(r.name, http2Suffix) {
			errs[i] = r.results.save(resultsFile(*home, names[i]))
		}
	}
	return errors.Join(errs...)
}

// report is the result for one store.
type report struct {
	name               string
	required, optional score
	failures           []string // one line per failed required or optional test
	regressed          []string // IDs of failed tests that pass in testdata
	changed            []string // one line per test or check whose result differs from testdata
	results            results
}

type score struct{ passed, all int }

// tries is the number of runs before a failure counts as a regression. The tests depend on timing and can fail on a
// busy machine.
const tries = 3

// measure runs the tests against one edge.
func measure(ctx context.Context, s *suite, edge, home, store string) (report, error) {
	r := report{name: store}
	before, err := readResults(resultsFile(home, strings.TrimSuffix(store, http2Suffix)))
	if err != nil && !errors.Is(err, os.ErrNotExist) {
		return r, err
	}

	bed, err := startTestbed(ctx, s, edge, store)
	if err != nil {
		return r, err
	}
	defer bed.stop()

	if r.results, err = bed.tests(ctx, s); err != nil {
		return r, err
	}
	if s.pinned {
		r.regressed = s.regressions(before, r.results)
	}

	for try := 1; try < tries && len(r.regressed) > 0; try++ {
		again, err := bed.tests(ctx, s)
		if err != nil {
			return r, err
		}
		for id, result := range again {
			if result.passed {
				r.results[id] = result
			}
		}
		r.regressed = s.regressions(before, r.results)
	}

	for _, t := range s.tests {
		if now := r.results[t.ID]; s.pinned && now.passed != before[t.ID].passed {
			r.changed = append(r.changed, t.ID+": "+cmp.Or(now.message, "passes"))
		}

		score := &r.required
		switch t.Kind {
		case "check":
			continue
		case "optimal":
			score = &r.optional
		}

		score.all++
		if s.passes(t.ID, r.results) {
			score.passed++
		} else {
			r.failures = append(r.failures, fmt.Sprintf("%s %s: %s", t.Kind, t.ID, s.failure(t.ID, r.results)))
		}
	}
	return r, nil
}
