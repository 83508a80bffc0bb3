//go:build linux

package main

import (
	"bufio"
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"mirrornet/pkg/test/bench/internal/harness"
	"mirrornet/pkg/test/kit/testproc"
)

// runLoad loads a server with a row's requests.
func (r *rig) runLoad(ctx context.Context, s *server, row row, length time.Duration) (load, error) {
	switch {
	case row.reconnect:
		return r.runHandshakes(ctx, s, row, length)
	case s.HTTP3:
		return r.runH3load(ctx, s, row, length)
	case s.HTTP2:
		return r.runH2load(ctx, s, row, length)
	case row.tagged: // wrk wrongly waits for a body if a 304 has Content-Length
		p, err := r.runPace(ctx, s.Addr, row, 0, length)
		return p.load, err
	}

	args := []string{"-t1", fmt.Sprintf("-c%d", row.conns), fmt.Sprintf("-d%d", int(length.Seconds())), "--latency",
		"--timeout", "10s"}
	switch {
	case row.kind == redirects:
		script, err := r.file("page.lua")
		if err != nil {
			return load{}, err
		}
		each := "own"
		if row.keys == 1 {
			each = "same"
		}
		args = append(args, "-s", script, "http://"+s.Addr, "--", row.target(0), row.fields(), each)
	case row.kind.allMiss():
		script, err := r.file("unique.lua")
		if err != nil {
			return load{}, err
		}
		unique := fmt.Sprintf("/b/%d/%s/%x/", row.size, row.name, rand.Uint64())
		args = append(args, "-s", script, "http://"+s.Addr, "--", s.Addr, unique)
	case row.kind == diskHits:
		script, err := r.file("uniform.lua")
		if err != nil {
			return load{}, err
		}
		args = append(args, "-s", script, "http://"+s.Addr, "--", s.Addr, strings.TrimSuffix(row.target(0), "0"),
			fmt.Sprint(row.keys), fmt.Sprint(rand.Int32()))
	case row.keys > 0:
		script, err := r.file("targets.lua")
		if err == nil && r.zipf[row.name] == "" {
			r.zipf[row.name], err = writeZipf(filepath.Join(r.dir, row.name+".targets"), row)
		}
		if err != nil {
			return load{}, err
		}
		args = append(args, "-s", script, "http://"+s.Addr, "--", s.Addr, r.zipf[row.name])
	case s.Balancer:
		script, err := r.file("balancer.lua")
		if err != nil {
			return load{}, err
		}
		args = append(args, "-s", script, s.url(), "--", row.head(s.Addr), fmt.Sprint(rand.Int32()))
	case strings.Contains(strings.Join(row.headers, ""), counter):
		script, err := r.file("numbered.lua")
		if err != nil {
			return load{}, err
		}
		head, tail, _ := strings.Cut(row.head(s.Addr), counter)
		args = append(args, "-s", script, s.url(), "--", head, tail, fmt.Sprint(rand.Int32()))
	default:
		for _, h := range row.headers {
			args = append(args, "-H", h)
		}
		args = append(args, s.url()+row.target(0))
	}

	text, err := r.generate(ctx, length, "wrk", args...)
	if err != nil {
		return load{}, err
	}
	return parseWrk(text)
}

// head returns the request for a row's first target, with the placeholders of its headers.
func (r row) head(host string) string {
	return fmt.Sprintf("GET %s HTTP/1.1\r\nHost: %s\r\n%s\r\n\r\n", r.target(0), host, strings.Join(r.headers, "\r\n"))
}

// generate runs a load generator on the load core and returns its output.
func (r *rig) generate(ctx context.Context, length time.Duration, program string, args ...string) (string, error) {
	ctx, cancel := context.WithTimeoutCause(ctx, length+30*time.Second, errors.New("timed out"))
	defer cancel()

	command := testproc.Command{Args: append([]string{program}, args...), Cores: []int{r.o.loadCore}}
	_, text, err := testproc.Run(ctx, command)
	if err != nil {
		return "", errors.Join(context.Cause(ctx), err)
	}
	return text, nil
}

// file copies an embedded file to the run's directory and returns its path.
func (r *rig) file(name string) (string, error) {
	text, err := conf.ReadFile("conf/" + name)
	if err != nil {
		return "", err
	}
	file := filepath.Join(r.dir, name)
	return file, os.WriteFile(file, text, 0o644)
}

// writeZipf writes a row's targets in the order in which wrk requests them.
func writeZipf(file string, row row) (string, error) {
	return file, harness.Create(file, func(w *bufio.Writer) error {
		for i := range zipf(row.keys, 1<<19) {
			fmt.Fprintln(w, row.target(i))
		}
		return nil
	})
}

// zipf yields n numbers below keys; the i-th is as frequent as 1/(i+1). The
// sequence is always the same.
func zipf(keys, n int) func(yield func(int) bool) {
	sum := make([]float64, keys)
	total := 0.0
	for i := range sum {
		total += 1 / float64(i+1)
		sum[i] = total
	}
	random := rand.New(rand.NewPCG(1, 1))
	return func(yield func(int) bool) {
		for range n {
			i, _ := slices.BinarySearch(sum, random.Float64()*total)
			if !yield(min(i, keys-1)) {
				return
			}
		}
	}
}

// runPace runs the built-in generator. A rate of 0 means as fast as possible.
func (r *rig) runPace(ctx context.Context, addr string, row row, rate float64, length time.Duration) (p pace,
	err error) {
	ctx, cancel := context.WithTimeoutCause(ctx, length+30*time.Second, errors.New("the generator timed out"))
	defer cancel()
	args := []string{"pace", "-addr", addr, "-target", row.target(0), "-rate", fmt.Sprint(rate), "-conns",
		fmt.Sprint(row.conns), "-d", length.String()}
	if row.tagged {
		args = append(args, "-tag", tag(row.target(0)))
	}

	var text bytes.Buffer
	command := testproc.Command{Args: append([]string{r.self}, args...), Cores: []int{r.o.loadCore}, Stdout: &text}
	if _, _, err := testproc.Run(ctx, command); err != nil {
		return p, err
	}
	return p, json.Unmarshal(text.Bytes(), &p)
}
