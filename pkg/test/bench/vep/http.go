//go:build linux

package main

import (
	"bufio"
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"os"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"mirrornet/pkg/test/bench/internal/harness"
	"mirrornet/pkg/test/kit/testproc"
)

// post sends VCF lines and returns the response body.
func (r *rig) post(ctx context.Context, body io.Reader) (io.ReadCloser, error) {
	req, err := http.NewRequestWithContext(ctx, http.MethodPost, "http://"+r.addr+"/vep/human/region?hgvs=1", body)
	if err != nil {
		return nil, err
	}
	req.Header.Set("Accept", "application/x-ndjson")
	req.Header.Set("Accept-Encoding", "identity")
	resp, err := http.DefaultClient.Do(req)
	if err != nil {
		return nil, err
	}
	if resp.StatusCode != http.StatusOK {
		defer resp.Body.Close()
		text, _ := io.ReadAll(io.LimitReader(resp.Body, 500))
		return nil, fmt.Errorf("%s: %s", resp.Status, text)
	}
	return resp.Body, nil
}

// postFile sends a VCF file to the origin in batches. It returns the CPU time that the origin used.
func (r *rig) postFile(ctx context.Context, variants, output string) (time.Duration, error) {
	text, err := os.ReadFile(variants)
	if err != nil {
		return 0, err
	}

	out, err := os.Create(output)
	if err != nil {
		return 0, err
	}
	defer out.Close()

	before, err := testproc.CPU(r.server.Pid)
	if err != nil {
		return 0, err
	}
	for len(text) > 0 {
		var body []byte
		for n := 0; n < batch && len(text) > 0; {
			line, rest, _ := bytes.Cut(text, []byte{'\n'})
			text = rest
			if len(line) > 0 && line[0] != '#' {
				body = append(append(body, line...), '\n')
				n++
			}
		}

		response, err := r.post(ctx, bytes.NewReader(body))
		if err != nil {
			return 0, err
		}
		_, err = io.Copy(out, response)
		response.Close()
		if err != nil {
			return 0, err
		}
	}

	after, err := testproc.CPU(r.server.Pid)
	return after - before, err
}

var (
	hgvsc        = regexp.MustCompile(`"hgvsc":"([^"]+)"`)
	requestCount = regexp.MustCompile(`(\d+) requests in`)
)

// single measures GET requests for single HGVS names.
func (r *rig) single(ctx context.Context, t *table) error {
	if err := harness.Need("wrk", "wrk"); err != nil {
		fmt.Fprintln(r.out, "skipped:", err)
		return nil
	}

	if _, err := r.postFile(ctx, r.file("some.vcf"), r.file("some.json")); err != nil {
		return err
	}
	text, err := os.ReadFile(r.file("some.json"))
	if err != nil {
		return err
	}

	var names []string
	for line := range bytes.Lines(text) {
		if m := hgvsc.FindSubmatch(line); m != nil {
			names = append(names, url.PathEscape(string(m[1])))
		}
	}

	err = file(r.dir, "single.lua", func(w *bufio.Writer) {
		fmt.Fprintf(w, "local names, i = {\"%s\"}, 0\n", strings.Join(names, `","`))
		fmt.Fprint(w, "wrk.headers['Accept'] = 'application/json'\nfunction request()\n  i = i % #names + 1\n  return "+
			"wrk.format('GET', '/vep/human/hgvs/' .. names[i] .. '?hgvs=1')\nend\n")
	})
	if err != nil {
		return err
	}

	for round := range r.rounds + 1 {
		before, err := testproc.CPU(r.server.Pid)
		if err != nil {
			return err
		}

		_, output, err := testproc.Run(ctx, testproc.Command{Cores: []int{r.loadCore},
			Args: []string{"wrk", "-t1", "-c16", "-d2", "-s", r.file("single.lua"), "http://" + r.addr}})
		after, cpuErr := testproc.CPU(r.server.Pid)
		if err := errors.Join(err, cpuErr); err != nil {
			return err
		}

		m := requestCount.FindStringSubmatch(output)
		if m == nil || strings.Contains(output, "Non-2xx") {
			return fmt.Errorf("wrk:\n%s", output)
		}
		if n, _ := strconv.Atoi(m[1]); round > 0 && n > 0 { // the first round is a warm-up
			t.requests = append(t.requests, float64(n)/(after-before).Seconds())
		}
	}
	return nil
}

// memory measures the origin's peak memory during ten short batches, and during one batch that is a hundred times as
// long.
func (r *rig) memory(ctx context.Context, t *table) error {
	for _, batches := range [][]int{slices.Repeat([]int{r.long / 100}, 10), {r.long}} {
		if err := os.WriteFile(fmt.Sprintf("/proc/%d/clear_refs", r.server.Pid), []byte("5"), 0); err != nil {
			return err // the write resets the peak
		}
		for _, n := range batches {
			if err := r.batch(ctx, n); err != nil {
				return err
			}
		}

		peak, err := testproc.PeakMemory(r.server.Pid)
		if err != nil {
			return err
		}
		t.memory = append(t.memory, int(peak>>20))
	}
	return nil
}

// batch sends n variants in one request.
func (r *rig) batch(ctx context.Context, n int) error {
	in, to := io.Pipe()
	go func() {
		w := bufio.NewWriter(to)
		for i := range n {
			c := r.changes[i*len(r.changes)/n]
			fmt.Fprintf(w, "%s\t%d\t.\t%s\t%s\t.\t.\t.\n", chromosome, c.At, c.Ref, c.Alt)
		}
		w.Flush()
		to.Close()
	}()
	response, err := r.post(ctx, in)
	if err != nil {
		return err
	}
	lines := 0
	for b, read := make([]byte, 1<<20), bufio.NewReader(response); err == nil; {
		var k int
		k, err = read.Read(b)
		lines += bytes.Count(b[:k], []byte{'\n'})
	}
	response.Close()
	if lines != n || err != io.EOF {
		return fmt.Errorf("%d response lines for %d variants: %v", lines, n, err)
	}
	return nil
}
