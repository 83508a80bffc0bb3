// Fuzz runs the fuzz targets below the current folder, several at a time. It is the program behind "make fuzz".
//
// "go test -fuzz" takes only one target, and links its package again for the next one.
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"os/signal"
	"path/filepath"
	"regexp"
	"runtime"
	"strings"
	"sync"
	"syscall"
	"time"
)

func main() {
	duration := flag.Duration("time", time.Minute, "how long each target runs")
	jobs := flag.Int("jobs", runtime.GOMAXPROCS(0), "how many targets run at once")
	pattern := flag.String("match", "", "a regular expression that selects targets by `FOLDER/NAME`")
	flag.Parse()

	if err := run(*pattern, *duration, *jobs); err != nil {
		fmt.Fprintln(os.Stderr, "fuzz:", err)
		os.Exit(1)
	}
}

func run(pattern string, duration time.Duration, jobs int) error {
	if duration <= 0 || jobs < 1 {
		return errors.New("the time and the number of jobs must be positive")
	}

	selected, err := regexp.Compile(pattern)
	if err != nil {
		return err
	}

	targets, err := findTargets(selected)
	if err != nil {
		return err
	}
	if len(targets) == 0 {
		return fmt.Errorf("no target matches %q; write a part of a name like pkg/cache/store/FuzzDecode", pattern)
	}

	goCache, err := exec.Command("go", "env", "GOCACHE").Output()
	if err != nil {
		return fmt.Errorf("go env: %w", err)
	}

	scratch, err := os.MkdirTemp("", "fuzz")
	if err != nil {
		return err
	}
	defer os.RemoveAll(scratch)

	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()

	corpus := filepath.Join(strings.TrimSpace(string(goCache)), "fuzz", "mirrornet")
	r := &runner{duration: duration, scratch: scratch, corpus: corpus}

	fmt.Printf("%d targets, %v each, %d at once\n", len(targets), duration, jobs)
	return report(r.runAll(ctx, targets, jobs), len(targets))
}

// runAll sends the result of each target. After an interruption, it omits those that have not finished.
func (r *runner) runAll(ctx context.Context, targets []target, jobs int) <-chan result {
	queue := make(chan target, len(targets))
	for _, t := range targets {
		queue <- t
	}
	close(queue)

	results := make(chan result)
	var workers sync.WaitGroup
	for range jobs {
		workers.Go(func() {
			for t := range queue {
				outcome := r.run(ctx, t)
				if ctx.Err() != nil {
					return
				}
				results <- outcome
			}
		})
	}

	go func() {
		workers.Wait()
		close(results)
	}()
	return results
}

// report prints each result and a summary. It returns an error unless all targets passed.
func report(results <-chan result, total int) error {
	var failures []string
	finished, executions := 0, 0

	for r := range results {
		finished++
		executions += r.executions
		fmt.Printf("%3d/%d %-7s %10d executions %4.0f s CPU  %s\n", finished, total, r.verdict, r.executions,
			r.cpu.Seconds(), r.name)

		if r.verdict != passed {
			failures = append(failures, r.name)
			details := strings.TrimSpace(r.output + "\n" + advice[r.verdict])
			fmt.Println("    " + strings.ReplaceAll(details, "\n", "\n    "))
		}
	}

	fmt.Printf("%d of %d targets passed; %d executions\n", finished-len(failures), total, executions)
	switch {
	case len(failures) > 0:
		return fmt.Errorf("to repeat those that failed: make fuzz FUZZ='(%s)\\b'", strings.Join(failures, "|"))
	case finished < total:
		return errors.New("interrupted")
	}
	return nil
}
