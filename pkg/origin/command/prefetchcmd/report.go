package prefetchcmd

import (
	"errors"
	"fmt"
	"io"
	"slices"
	"time"

	"mirrornet/pkg/cache/store/disk"
	"mirrornet/pkg/origin/display"
	"mirrornet/pkg/origin/upstream/prefetch"
	"mirrornet/pkg/util/cli"
	"mirrornet/pkg/util/words"
)

// sizeSample is the number of stored responses from which the size of the whole list is estimated.
const sizeSample = 200

// reporter prints the progress and the outcome of origin prefetch.
type reporter struct {
	list     *prefetch.List
	stdout   io.Writer
	progress *display.Progress

	release string
	disk    func() disk.Stats
	warned  bool // about the cache's size
}

func newReporter(list *prefetch.List, stdout, stderr io.Writer) *reporter {
	r := &reporter{list: list, stdout: stdout, progress: display.NewProgress(stderr)}

	for _, heading := range list.Headings {
		r.progress.PrintLine("%s", heading)
	}
	if list.Posts > 0 {
		r.progress.PrintLine("warning: %s left out, because a log lacks the IDs",
			words.Count(list.Posts, "POST request is", "POST requests are"))
	}
	if list.Ignored > 0 {
		r.progress.PrintLine("%s no valid GET request of the API",
			words.Count(list.Ignored, "line of the log holds", "lines of the log hold"))
	}
	if len(list.Problems) > 0 {
		r.progress.PrintLine("warning: %s cannot be read; the first is %s", words.Count(len(list.Problems), "line"),
			list.Problems[0])
	}

	return r
}

func (r *reporter) begin(release string, diskStats func() disk.Stats) {
	r.release, r.disk = release, diskStats
	r.progress.Restart()
	r.progress.PrintLine("%s for release %s", words.Count(len(r.list.Requests), "request"), release)
}

// show redraws one line on a terminal. Otherwise it prints a line every ten seconds.
func (r *reporter) show(counts prefetch.Counts) {
	if counts.Fetched > 0 && counts.Done()%sizeSample == 0 {
		r.warnAboutSize()
	}

	r.progress.Update("", func(took time.Duration) string {
		total := len(r.list.Requests)
		line := fmt.Sprintf("%3d %%  %d of %d", 100*counts.Done()/total, counts.Done(), total)

		if counts.Done() == total {
			line += "  storing the batches"
		} else if counts.Fetched > 0 {
			rate := float64(counts.Done()-counts.Present) / took.Seconds()
			left := time.Duration(float64(total-counts.Done())/rate) * time.Second
			line += fmt.Sprintf("  %.0f a second  %v left", rate, words.Duration(left))
		}
		return line
	})
}

func (r *reporter) warnAboutSize() {
	stats := r.disk()
	if r.warned || r.neededBytes(stats) <= stats.Limit {
		return
	}

	r.warned = true
	r.progress.PrintLine("warning: the cache of %d MiB seems too small for the list; %s", stats.Limit>>20,
		r.sizeAdvice(stats))
}

// neededBytes estimates the list's size from the mean size of the folder's entries.
func (r *reporter) neededBytes(stats disk.Stats) int64 {
	return stats.Bytes / int64(max(stats.Entries, 1)) * int64(len(r.list.Requests))
}

func (r *reporter) sizeAdvice(stats disk.Stats) string {
	size := max(r.neededBytes(stats), stats.Limit) * 3 / 2

	return fmt.Sprintf("write --cache-size %dMiB or more", size>>20+1)
}

func (r *reporter) printProblems(problems []prefetch.Problem) {
	problems = slices.Concat(r.list.Problems, problems)
	prefetch.Sort(problems)

	for _, problem := range problems {
		fmt.Fprintln(r.stdout, problem)
	}
}

// end prints the outcome, and returns the error that selects the exit code. stopped tells why the run ended early.
func (r *reporter) end(result prefetch.Result, stopped error) error {
	r.progress.End()
	r.printProblems(result.Problems)

	if result.Pages > 0 {
		r.progress.PrintLine("pages of genes stored: %d", result.Pages)
	}

	failed := result.Failed + result.FailedBatches + len(r.list.Problems)
	r.progress.PrintLine("release %s: %d fetched, %d already stored, %d unknown or refused, %d failed, in %v",
		r.release, result.Fetched, result.Present, result.Unknown, failed,
		words.Duration(time.Since(r.progress.Start).Round(time.Second/10)))

	left := len(r.list.Requests) - result.Done()
	if stopped != nil && left == 0 {
		return fmt.Errorf("%w; batches are left; run the same command again to resume", stopped)
	}
	if stopped != nil {
		return fmt.Errorf("%w; %s left; run the same command again to resume", stopped,
			words.Count(left, "request is", "requests are"))
	}
	if err := r.checkDisk(); err != nil {
		return err
	}

	switch {
	case failed > 0:
		return errors.New("the listed lines are not stored")
	case result.Unknown > 0:
		return cli.WithExitCode(exitUnknownIDs,
			errors.New("the listed requests are unknown or refused, for the reasons given; all others are stored"))
	default:
		return nil
	}
}

// checkDisk returns an error if the folder may lack a response that was fetched.
func (r *reporter) checkDisk() error {
	stats := r.disk()
	unwritten := stats.Errors + stats.Refused + stats.Dropped

	switch {
	case unwritten > 0:
		return fmt.Errorf("%s to the cache folder failed; check its free space and permissions, and run the "+
			"same command again", words.Count(unwritten, "write"))
	case stats.Evictions+stats.TooLarge > 0:
		return fmt.Errorf("the cache of %d MiB is full and has dropped %s, which the list may need; %s",
			stats.Limit>>20, words.Count(stats.Evictions+stats.TooLarge, "response"), r.sizeAdvice(stats))
	default:
		return nil
	}
}
