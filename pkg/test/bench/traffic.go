//go:build linux

package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"time"

	"mirrornet/pkg/test/kit/testproc"
	"mirrornet/pkg/util/wake"
)

// chunks is the number of turns that each server takes in a round. A change in the machine's speed thus hits all.
const chunks = 10

// measureTraffic measures a row of real traffic. An error ends the row, and is recorded as the edge's.
func (r *rig) measureTraffic(ctx context.Context, row row, result *Result) {
	warmUp, measured := row.calls(r.real.corpus, r.o.requests)
	err := r.real.learn(ctx, slices.Concat(warmUp, measured))

	for round := 0; round < r.o.rounds && err == nil; round++ {
		err = r.trafficRound(ctx, row, round, warmUp, measured, result)
	}
	if err != nil {
		result.add(edgeName, sample{}, err)
		return
	}

	result.Notes = append(result.Notes, describeCalls(measured))
	if size := r.real.corpus.batchSize(); size < 200 && row.name == "batch" {
		result.Notes = append(result.Notes, fmt.Sprintf("the data has few IDs, so a batch has only %d", size))
	}
}

// trafficRound starts all servers of a row anew, prepares them, and adds a sample of each to the result.
func (r *rig) trafficRound(ctx context.Context, row row, round int, warmUp, measured []*call, result *Result) error {
	var callers []*caller
	for _, name := range r.serverNames(row) {
		s, err := r.startServer(ctx, name, row)
		defer r.killServer(s)
		if err != nil {
			return fmt.Errorf("%s: %w", name, err)
		}

		c := &caller{server: s}
		defer c.disconnect()
		if err := r.prepareCaller(ctx, c, warmUp, measured); err != nil {
			return err
		}
		callers = append(callers, c)
	}

	samples, err := r.interleave(ctx, callers, round, measured)
	if err != nil {
		return err
	}

	for i, c := range callers {
		if err := c.verifyOutcomes(row.want, len(measured)); err != nil {
			return err
		}
		result.add(c.name, samples[i], nil)
	}
	return nil
}

// prepareCaller brings a new server into the state that its row measures.
func (r *rig) prepareCaller(ctx context.Context, c *caller, warmUp, measured []*call) error {
	if err := c.connectWhenReady(ctx); err != nil {
		return err
	}

	all := distinct(slices.Concat(warmUp, measured))
	if c.Memcached && !isEdge(c.name) {
		if err := preload(c.Socket, all); err != nil {
			return err
		}
	}
	for range c.row.passes {
		if err := c.send(ctx, all); err != nil {
			return err
		}
	}

	if c.row.restart && isEdge(c.name) {
		if err := r.restartEdge(ctx, c.server); err != nil {
			return err
		}
		if err := c.connectWhenReady(ctx); err != nil {
			return err
		}
	}

	err := c.send(ctx, warmUp)
	c.outcomes, c.wall = map[outcome]int{}, 0
	return err
}

func distinct(calls []*call) []*call {
	seen := map[*call]bool{}
	return slices.DeleteFunc(calls, func(c *call) bool {
		again := seen[c]
		seen[c] = true
		return again
	})
}

// connectWhenReady waits for an edge's catalogue, without which it stores nothing.
func (c *caller) connectWhenReady(ctx context.Context) error {
	if isEdge(c.name) {
		if err := c.await(ctx, c.isReady); err != nil {
			return err
		}
	}
	return c.connect(c.row.conns)
}

// interleave sends the calls to each server, in turns. It returns a sample for each server.
func (r *rig) interleave(ctx context.Context, callers []*caller, round int, calls []*call) ([]sample, error) {
	before, err := settledCPU(ctx, callers)
	if err != nil {
		return nil, err
	}
	coreBefore, err := coreTime(r.o.serverCore)
	if err != nil {
		return nil, err
	}

	began := time.Now()
	stopProfile := r.startProfile(callers[0].server, round)
	origin, err := r.takeTurns(ctx, callers, round, calls)
	if err := errors.Join(err, stopProfile()); err != nil {
		return nil, err
	}

	after, err := settledCPU(ctx, callers)
	coreAfter, coreErr := coreTime(r.o.serverCore)
	if err := errors.Join(err, coreErr); err != nil {
		return nil, err
	}

	others := coreAfter - coreBefore
	for i := range callers {
		others -= after[i] - before[i]
	}

	n := float64(len(calls))
	samples := make([]sample, len(callers))
	for i, c := range callers {
		s := sample{PerSecond: n / c.wall.Seconds(), CPU: micros(after[i]-before[i]) / n,
			Others: max(0, others.Seconds()/time.Since(began).Seconds())}

		isReplay := c.row.want == ""
		if isReplay {
			s.OriginCPU, s.Hits = micros(origin[c])/n, float64(c.outcomes[hit])/n
			s.CPU += s.OriginCPU
		}
		samples[i] = s
	}
	return samples, nil
}

// takeTurns returns the CPU time that the origin used during each server's turns.
func (r *rig) takeTurns(ctx context.Context, callers []*caller, round int, calls []*call) (
	map[*caller]time.Duration, error) {
	origin := map[*caller]time.Duration{}

	size := max(len(calls)/chunks, callers[0].row.conns)
	turn := round
	for chunk := range slices.Chunk(calls, size) {
		for _, c := range orderOfRound(callers, turn) {
			before, beforeErr := testproc.CPU(r.real.process.Pid)
			sendErr := c.send(ctx, chunk)
			after, afterErr := testproc.CPU(r.real.process.Pid)
			if err := errors.Join(sendErr, beforeErr, afterErr); err != nil {
				return nil, err
			}
			origin[c] += after - before
		}
		turn++
	}
	return origin, nil
}

func settledCPU(ctx context.Context, callers []*caller) ([]time.Duration, error) {
	times := make([]time.Duration, len(callers))
	for i, c := range callers {
		var err error
		if times[i], err = c.settle(ctx); err != nil {
			return nil, fmt.Errorf("%s: %w", c.name, err)
		}
	}
	return times, nil
}

// settle waits until a server has done its work in the background, such as writing, and returns its CPU time.
func (s *server) settle(ctx context.Context) (time.Duration, error) {
	const interval, idle = 20 * time.Millisecond, 300 * time.Microsecond

	if err := s.refreshPIDs(); err != nil {
		return 0, err
	}

	last := -idle
	for {
		now, err := testproc.CPU(s.pids...)
		if err != nil || (now-last < idle && !testproc.AnyThread(s.pids, testproc.Running, testproc.DiskWait)) {
			return now, err
		}
		last = now

		if !wake.After(ctx, interval) {
			return 0, context.Cause(ctx)
		}
	}
}

// restartEdge replaces an edge by a new process, once it has written its responses to the lower tiers.
func (r *rig) restartEdge(ctx context.Context, s *server) error {
	if _, err := s.settle(ctx); err != nil {
		return err
	}

	last := len(s.processes) - 1
	s.processes[last].Kill()
	s.processes = s.processes[:last]
	return startEdge(ctx, r, s)
}

// killServer is stopServer without the wait for a graceful shutdown.
func (r *rig) killServer(s *server) {
	s.processes.Kill()
	r.stopServer(s)
	os.RemoveAll(s.Dir) // even with -keep, because the next round needs an empty cache
}

// startProfile writes CPU profiles of an edge or a mirror, one for each second, until stop is called.
func (r *rig) startProfile(s *server, round int) (stop func() error) {
	if r.o.profile == "" {
		return func() error { return nil }
	}

	stopped, stopNow := context.WithCancel(context.Background())
	done := make(chan error, 1)
	go func() {
		err := os.MkdirAll(r.o.profile, 0o755)
		for second := 0; err == nil && stopped.Err() == nil; second++ {
			err = s.saveProfile(filepath.Join(r.o.profile, fmt.Sprintf("%s-%d-%d.pprof", s.row.name, round, second)))
		}
		done <- err
	}()

	return func() error {
		stopNow()
		return <-done
	}
}

func (s *server) saveProfile(file string) error {
	client := http.Client{Timeout: time.Minute}
	resp, err := client.Get("http://" + s.Admin + "/debug/pprof/profile?seconds=1")
	if err != nil {
		return fmt.Errorf("-profile: %w", err)
	}
	defer resp.Body.Close()

	profile, err := io.ReadAll(resp.Body)
	if err != nil || resp.StatusCode != http.StatusOK {
		return fmt.Errorf("-profile: %s, %v", resp.Status, err)
	}
	return os.WriteFile(file, profile, 0o644)
}
