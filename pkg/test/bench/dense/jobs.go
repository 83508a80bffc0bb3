//go:build linux

package main

import (
	"bufio"
	"bytes"
	"context"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"runtime/debug"
	"slices"
	"strings"
	"time"

	"mirrornet/pkg/test/bench/internal/harness"
	"mirrornet/pkg/test/kit/testproc"
	"mirrornet/pkg/util/lists"
)

// job is one row of the report.
type job struct {
	name     string
	variants int
	run      func(ctx context.Context, origin string, output io.Writer) (testproc.Usage, error)

	likePeer, withBaseline bool // what it is compared with

	cpu     []time.Duration
	peakKiB []int64
}

// jobs returns the jobs. The first is the peer's.
func (r *rig) jobs() []*job {
	all := len(r.sorted)
	list := []*job{
		{name: "bcftools", variants: all, run: r.peer},
		{name: "sorted", variants: all, run: r.command("sorted.vcf.gz"), likePeer: true},
		{name: "stream", variants: all, run: r.served(r.stream), likePeer: true},
		{name: "unsorted", variants: all, run: r.command("unsorted.vcf"), withBaseline: true},
		{name: "JSON batches", variants: all / 10, run: r.served(r.batches), withBaseline: true},
	}
	if r.dense.isVCF() {
		list = append(list, &job{name: "rsIDs", variants: len(r.rsIDs), run: r.command("rsids.txt"), withBaseline: true})
	}
	return list
}

// namesOf returns the names by which -baseline-for may choose a job.
func (r *rig) namesOf(j *job) []string {
	if !j.withBaseline {
		return nil
	}
	return []string{r.dense.name, j.name, r.dense.name + "/" + j.name}
}

func (r *rig) runsBaseline(j *job) bool {
	chosen := strings.Split(r.baselineFor, ",")
	isChosen := func(name string) bool { return r.baselineFor == "" || slices.Contains(chosen, name) }
	return r.baseline != "" && slices.ContainsFunc(r.namesOf(j), isChosen)
}

// checkBaselineFor refuses a name that chooses nothing, which would show only after minutes.
func (o options) checkBaselineFor() error {
	if o.baselineFor == "" {
		return nil
	}
	if o.baseline == "" {
		return errors.New("-baseline-for needs -baseline")
	}

	var names []string
	for _, dense := range denseFiles {
		r := &rig{dense: dense}
		for _, j := range r.jobs() {
			names = append(names, r.namesOf(j)...)
		}
	}

	for name := range strings.SplitSeq(o.baselineFor, ",") {
		if !slices.Contains(names, name) {
			return fmt.Errorf("-baseline-for has %q: write some of %s", name, strings.Join(lists.SortedSet(names), ", "))
		}
	}
	return nil
}

// measure runs the jobs and prints their rows.
func (r *rig) measure(ctx context.Context, out io.Writer) error {
	jobs := r.jobs()
	results := map[*job]string{}

	for range r.rounds {
		for _, j := range jobs {
			usage, digest, err := r.check(ctx, j, r.origin)
			if err != nil {
				return err
			}
			j.cpu, j.peakKiB = append(j.cpu, usage.CPU), append(j.peakKiB, usage.PeakKiB)
			results[j] = digest
		}
	}

	for _, j := range jobs {
		cpu := harness.Median(j.cpu).Seconds()
		toPeer, toBaseline := "", "| |"
		if j.likePeer {
			toPeer = fmt.Sprintf("%.2f", cpu/harness.Median(jobs[0].cpu).Seconds())
		}

		if r.runsBaseline(j) {
			usage, digest, err := r.check(ctx, j, r.baseline)
			if err != nil {
				return err
			}
			verdict := "differ"
			if digest == results[j] {
				verdict = "are the same"
			}
			toBaseline = fmt.Sprintf("%.2f s | %.2f | %s", usage.CPU.Seconds(), cpu/usage.CPU.Seconds(), verdict)
		}

		fmt.Fprintf(out, "| %s | %d | %s | %s | %.2f s | %d MiB | %s | %s |\n", r.dense.name, r.size, j.name,
			harness.Thousands(j.variants), cpu, harness.Median(j.peakKiB)>>10, toPeer, toBaseline)
	}
	return nil
}

// check runs a job, and returns a digest of its results. It fails if the program has not used the dense file.
func (r *rig) check(ctx context.Context, j *job, origin string) (usage testproc.Usage, digest string, err error) {
	output, err := os.Create(r.file("output"))
	if err != nil {
		return usage, "", err
	}
	defer output.Close()

	// A child's peak memory starts at its parent's. The write resets that.
	debug.FreeOSMemory()
	if err := os.WriteFile("/proc/self/clear_refs", []byte("5"), 0); err != nil {
		return usage, "", err
	}

	if usage, err = j.run(ctx, origin, output); err != nil {
		return usage, "", fmt.Errorf("%s: %w", j.name, err)
	}

	sum, values := sha256.New(), 0
	lines := bufio.NewScanner(io.NewSectionReader(output, 0, 1<<62))
	lines.Buffer(nil, 64<<20)
	for lines.Scan() {
		if !bytes.HasPrefix(lines.Bytes(), []byte("#")) {
			sum.Write(lines.Bytes())
			values += len(r.dense.value.FindAllIndex(lines.Bytes(), -1))
		}
	}

	if values < j.variants/2 {
		return usage, "", fmt.Errorf("%s: only %d values for %d variants", j.name, values, j.variants)
	}
	return usage, string(sum.Sum(nil)), lines.Err()
}

// pinned returns a command for the measured core.
func (r *rig) pinned(output io.Writer, args ...string) testproc.Command {
	return testproc.Command{Args: args, Cores: []int{r.core}, Dir: r.file(""), Stdout: output}
}

func (r *rig) peer(ctx context.Context, _ string, output io.Writer) (testproc.Usage, error) {
	usage, _, err := testproc.Run(ctx, r.pinned(output, "bash", "-o", "pipefail", "-c", "bcftools annotate -a "+
		r.dense.path+" "+r.dense.peer+" -O u sorted.vcf.gz | bcftools csq -l -f genome.fa -g genes.gff3 -O v"))
	return usage, err
}

func (r *rig) command(input string) func(context.Context, string, io.Writer) (testproc.Usage, error) {
	return func(ctx context.Context, origin string, output io.Writer) (testproc.Usage, error) {
		args := append([]string{origin, "annotate", "--quiet", input}, r.data()...)
		usage, _, err := testproc.Run(ctx, r.pinned(output, args...))
		return usage, err
	}
}

// served returns a job that starts a server for a client. The server's start counts, as the command's does.
func (r *rig) served(client func(ctx context.Context, url string, output io.Writer) error) func(context.Context,
	string, io.Writer) (testproc.Usage, error) {
	return func(ctx context.Context, origin string, output io.Writer) (testproc.Usage, error) {
		var addr string
		if err := testproc.FreeAddrs(&addr); err != nil {
			return testproc.Usage{}, err
		}

		var group testproc.Group
		defer group.Stop()
		server, err := group.Start(ctx, r.pinned(nil, append([]string{origin, "serve", "--listen", addr}, r.data()...)...),
			testproc.Answers("http://"+addr+"/info/ping?content-type=application/json"))
		if err != nil {
			return testproc.Usage{}, err
		}

		url := "http://" + addr + "/vep/homo_sapiens/region"
		if !r.dense.isVCF() {
			url += "?CADD=1"
		}
		if err := client(ctx, url, output); err != nil {
			return testproc.Usage{}, err
		}

		cpu, cpuErr := testproc.CPU(server.Pid)
		peak, peakErr := testproc.PeakMemory(server.Pid)
		return testproc.Usage{CPU: cpu, PeakKiB: peak >> 10}, errors.Join(cpuErr, peakErr)
	}
}

func (r *rig) stream(ctx context.Context, url string, output io.Writer) error {
	body, err := os.ReadFile(r.file("sorted.vcf"))
	if err != nil {
		return err
	}
	return post(ctx, url, "text/x-vcf", body, output)
}

func (r *rig) batches(ctx context.Context, url string, output io.Writer) error {
	for batch := range slices.Chunk(r.shuffled[:len(r.shuffled)/10], 200) {
		var lines []string
		for _, v := range batch {
			lines = append(lines, fmt.Sprintf("%d %d . %s %s . . .", v.Chromosome, v.Position, v.Ref, v.Alt))
		}

		body, _ := json.Marshal(map[string][]string{"variants": lines}) // strings cannot fail
		if err := post(ctx, url, "application/json", body, output); err != nil {
			return err
		}
	}
	return nil
}

// post sends a body, and copies the response, which has the same media type.
func post(ctx context.Context, url, mediaType string, body []byte, output io.Writer) error {
	request, err := http.NewRequestWithContext(ctx, http.MethodPost, url, bytes.NewReader(body))
	if err != nil {
		return err
	}
	request.Header = http.Header{"Content-Type": {mediaType}, "Accept": {mediaType}, "Accept-Encoding": {"identity"}}

	response, err := http.DefaultClient.Do(request)
	if err != nil {
		return err
	}
	defer response.Body.Close()

	if response.StatusCode != http.StatusOK {
		text, _ := io.ReadAll(io.LimitReader(response.Body, 500))
		return fmt.Errorf("%s: %s", response.Status, text)
	}
	_, err = io.Copy(output, response.Body)
	return err
}
