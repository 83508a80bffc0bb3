//go:build linux

package main

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"mirrornet/pkg/test/kit/testproc"
)

// originName labels the direct measurement of the origin in a row of misses.
const originName = "origin"

// serverNames returns the servers of a row, starting with the edge.
func (r *rig) serverNames(row row) (names []string) {
	installed := r.installed
	if row.kind == redirects {
		installed = append(r.o.edges(), constant, bare)
	}
	if row.kind == budget {
		installed = append(slices.Clone(installed), floorName)
	}
	for _, name := range installed {
		byDefault := len(row.only) == 0 && name != caddyName
		if isEdge(name) || byDefault || slices.Contains(row.only, name) {
			names = append(names, name)
		}
	}
	return names
}

// measureRow measures a row. Errors are recorded per server in the result.
func (r *rig) measureRow(ctx context.Context, row row) Result {
	if row.kind == diskHits {
		row = row.withEntries(r.o.entries)
	}

	result := Result{Row: row.name, Title: row.title, Goal: row.goal, Stretch: row.stretch, kind: row.kind}
	if _, ok := r.versions["memcached"]; !ok && row.setup.Memcached {
		result.Notes = append(result.Notes, "skipped: memcached is not installed")
		return result
	}
	if row.kind == traffic {
		result.peer = row.peer
		r.measureTraffic(ctx, row, &result)
		result.judge()
		return result
	}
	if row.kind == memory {
		for _, name := range r.serverNames(row) {
			s, err := r.measureMemory(ctx, name, row)
			result.add(name, s, err)
		}
		result.judge()
		return result
	}
	var servers []*server
	for _, name := range r.serverNames(row) {
		if why := r.unavailable(name, row); why != "" {
			result.Notes = append(result.Notes, name+" skipped: "+why)
			continue
		}
		s, err := r.startServer(ctx, name, row)
		defer r.stopServer(s)
		if err == nil {
			err = r.prepare(ctx, s, row)
		}
		if err != nil {
			result.add(name, sample{}, err)
			continue
		}
		servers = append(servers, s)
		if name == "nginx" && row.kind != diskHits && s.KeptOpen < uint64(row.keys) {
			result.Notes = append(result.Notes, fmt.Sprintf("nginx keeps %d of %d files open: %d is this machine's limit",
				s.KeptOpen, row.keys, s.Files))
		}
	}
	if row.kind == misses {
		servers = append(servers, &server{name: originName, Addr: r.origin})
	}
	for round := range r.o.rounds {
		for _, s := range orderOfRound(servers, round) {
			if ctx.Err() != nil || result.failed(s.name) {
				continue
			}
			sample, err := r.measure(ctx, s, row)
			result.add(s.name, sample, err)
		}
	}
	for _, s := range servers {
		if row.kind != diskHits || !isEdge(s.name) || ctx.Err() != nil {
			continue
		}
		if err := r.checkDisk(ctx, s, row, &result); err != nil {
			result.add(s.name, sample{}, err)
		}
	}
	if row.kind == paced && ctx.Err() == nil {
		result.Notes = append(result.Notes, r.floor(ctx, servers, result, row)...)
	}
	if result.server(caddyName) != nil {
		result.Notes = append(result.Notes, caddyNote)
	}
	if row.kind == redirects {
		addRedirectNotes(&result)
	}
	result.judge()
	return result
}

// orderOfRound rotates the servers and reverses every second round. Rotation alone would give each server the same
// predecessor in all rounds.
func orderOfRound[T any](servers []T, round int) []T {
	if len(servers) == 0 {
		return nil
	}
	first := round / 2 % len(servers)
	order := slices.Concat(servers[first:], servers[:first])
	if round%2 == 1 {
		slices.Reverse(order)
	}
	return order
}

// prepare fills a server's cache until two consecutive passes over the row's targets are all hits.
func (r *rig) prepare(ctx context.Context, s *server, row row) error {
	switch row.kind {
	case misses, missCost:
		return nil
	case diskHits:
		return r.prepareDisk(ctx, s, row)
	case redirects:
		return r.prepareRedirect(ctx, s, row)
	}

	n := max(1, row.keys)
	if row.client { // the warm-up leaves time to store the responses, and measure checks for hits
		if s.Range && s.name != floorName { // a cache need not store a response to a range request
			if err := fill(ctx, s.Addr, row, n); err != nil {
				return err
			}
		}
		if s.Balancer && isEdge(s.name) {
			if err := s.verifyLocates(); err != nil {
				return err
			}
		}
		return s.verifyTargets(ctx, row, n)
	}

	tick := time.NewTicker(50 * time.Millisecond) // a server may store responses asynchronously
	defer tick.Stop()
	var fetches int64
	for pass, quiet := 0, 0; quiet < 2; pass++ {
		if pass == 20 {
			return fmt.Errorf("after %d passes requests still reach the origin", pass)
		}

		if err := fill(ctx, s.Addr, row, n); err != nil {
			return err
		}

		now, err := r.fetches()
		if err != nil {
			return err
		}

		quiet++
		if now > fetches {
			quiet = 0
		}
		fetches = now
		<-tick.C
	}
	return nil
}

// reading is a snapshot of the counters.
type reading struct {
	at        time.Time
	cpu, core time.Duration // CPU time of the server, and of its entire core
	fetches   int64         // requests that reached the origin
	sent      int64         // redirects, according to the edge's metrics
}

func (r *rig) read(s *server) (reading, error) {
	cpu, err := testproc.CPU(s.pids...)
	core, cerr := coreTime(r.o.serverCore)
	fetches, aerr := r.fetches()
	var rerr error
	now := reading{at: time.Now(), cpu: cpu, core: core, fetches: fetches}
	if s.Redirects && isEdge(s.name) {
		now.sent, rerr = s.redirected()
	}
	return now, errors.Join(err, cerr, aerr, rerr)
}

// used returns the change in the counters while f ran, and the share of the core that other processes took.
func (r *rig) used(s *server, f func() error) (used reading, others float64, err error) {
	if err := s.refreshPIDs(); err != nil {
		return reading{}, 0, err
	}
	before, err := r.read(s)
	if err != nil {
		return reading{}, 0, err
	}
	if err := f(); err != nil {
		return reading{}, 0, err
	}
	after, err := r.read(s)
	used = reading{cpu: after.cpu - before.cpu, core: after.core - before.core, fetches: after.fetches - before.fetches,
		sent: after.sent - before.sent}
	return used, min(1, max(0, (used.core-used.cpu).Seconds()/after.at.Sub(before.at).Seconds())), err
}

// measure takes one measurement of a server.
func (r *rig) measure(ctx context.Context, s *server, row row) (sample, error) {
	var err error
	if s.warm.Requests == 0 || row.kind == paced { // a paced row needs the current peak rate
		if s.warm, err = r.runLoad(ctx, s, row, time.Second); err != nil {
			return sample{}, err
		}
	}
	if err := s.verify(ctx, row); err != nil {
		return sample{}, err
	}
	var l load
	var late time.Duration
	loggedBefore := s.logBytes()
	used, others, err := r.used(s, func() error {
		if row.kind != paced {
			l, err = r.runLoad(ctx, s, row, r.o.duration)
			return err
		}
		p, err := r.runPace(ctx, s.Addr, row, 0.7*float64(s.warm.Requests)/s.warm.Time.Seconds(), r.o.duration)
		l, late = p.load, p.Late
		return err
	})
	switch {
	case err != nil:
		return sample{}, err
	case row.kind.allMiss() && used.fetches < l.Requests:
		return sample{}, fmt.Errorf("%d of %d requests reached the origin: not all were misses", used.fetches, l.Requests)
	case row.kind == redirects && isEdge(s.name) && used.sent < l.Requests:
		return sample{}, fmt.Errorf("%d of %d page loads were redirected", used.sent, l.Requests)
	case !row.kind.allMiss() && !row.revalidates && used.fetches > 0:
		return sample{}, fmt.Errorf("%d of %d requests reached the origin: not all were hits", used.fetches, l.Requests)
	}

	written := s.logBytes() - loggedBefore
	if s.Logs && written < 20*l.Requests {
		return sample{}, fmt.Errorf("%d bytes of access log for %d requests: lines are missing", written, l.Requests)
	}
	return sample{
		PerSecond: float64(l.Requests) / l.Time.Seconds(),
		CPU:       micros(used.cpu) / float64(l.Requests),
		P50:       micros(l.P50),
		P99:       micros(l.P99),
		Late:      micros(late),
		Others:    others,
		Fetches:   float64(used.fetches) / float64(l.Requests),
	}, nil
}

// logBytes returns the size of the server's folder if it writes an access log.
func (s *server) logBytes() int64 {
	if !s.Logs {
		return 0
	}
	return folderSize(s.Dir)
}

func micros(d time.Duration) float64 { return float64(d) / float64(time.Microsecond) }

// floor measures the generator's own latency by sending a low rate to the fastest server.
func (r *rig) floor(ctx context.Context, servers []*server, result Result, row row) []string {
	var best *server
	most := 0.0
	for _, s := range servers {
		if got := result.server(s.name); got.Error == "" && got.median(perSecond).Mid > most {
			best, most = s, got.median(perSecond).Mid
		}
	}
	if best == nil {
		return nil
	}
	p, err := r.runPace(ctx, best.Addr, row, 1000, r.o.duration)
	if err != nil {
		return []string{"floor of the generator: " + err.Error()}
	}
	return []string{fmt.Sprintf("floor of the generator, 1,000/s to %s: p50 %.0f µs, p99 %.0f µs, p99 of its own "+
		"lateness %.0f µs",
		best.name, micros(p.P50), micros(p.P99), micros(p.Late))}
}
