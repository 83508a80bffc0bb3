package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"strings"
	"time"

	"mirrornet/pkg/test/kit/testproc"
	"mirrornet/pkg/util/wake"
)

// maxKills is the number of regions that are killed, one after the other, as long as a majority is left.
const maxKills = 4

// result holds the figures of a trial. The costs are those of the average node.
type result struct {
	trial
	bytes   float64         // per second
	cores   float64         // share of one core
	memory  float64         // resident bytes
	avoided []time.Duration // times from a kill until no node routes to the region
}

func measure(ctx context.Context, t trial) (result, error) {
	dir, err := os.MkdirTemp("", "bench-idle")
	if err != nil {
		return result{}, err
	}
	defer os.RemoveAll(dir)

	n := &network{dir: dir}
	defer n.processes.Kill()
	if err := n.start(ctx, t); err != nil {
		return result{}, err
	}

	wake.After(ctx, *settle)
	first, firstErr := n.read()
	wake.After(ctx, *period)
	last, lastErr := n.read()
	if err := errors.Join(ctx.Err(), firstErr, lastErr); err != nil {
		return result{}, err
	}

	nodeSeconds := float64(t.nodes) * last.at.Sub(first.at).Seconds()
	r := result{trial: t, bytes: float64(last.bytes-first.bytes) / nodeSeconds,
		cores: (last.cpu - first.cpu).Seconds() / nodeSeconds, memory: float64(last.memory) / float64(t.nodes)}
	r.avoided, err = n.killRegions(ctx)
	return r, err
}

// reading holds the totals of all edges at one time. The bytes include the origin's.
type reading struct {
	at            time.Time
	bytes, memory int64
	cpu           time.Duration
}

func (n *network) read() (reading, error) {
	r := reading{at: time.Now()}
	devices, err := os.ReadFile("/proc/net/dev")
	if err != nil {
		return r, err
	}
	_, counters, _ := strings.Cut(string(devices), " lo:")
	if _, err := fmt.Sscan(counters, &r.bytes); err != nil {
		return r, fmt.Errorf("/proc/net/dev has no bytes for lo: %w", err)
	}

	for _, node := range n.nodes {
		cpu, cpuErr := testproc.CPU(node.process.Pid)
		memory, memoryErr := testproc.Bytes(node.process.Pid, "status", "VmRSS")
		if err := errors.Join(cpuErr, memoryErr); err != nil {
			return r, err
		}
		r.cpu += cpu
		r.memory += memory
	}
	return r, nil
}

// killRegions returns the time that each killed region took to leave the routing of all nodes.
func (n *network) killRegions(ctx context.Context) (times []time.Duration, err error) {
	if err := n.awaitAllRoutes(ctx); err != nil {
		return nil, err
	}

	for range min(maxKills, (len(n.nodes)-1)/2) {
		last := len(n.nodes) - 1
		victim := n.nodes[last]
		n.nodes = n.nodes[:last]

		began := time.Now()
		victim.process.Kill()
		if err := n.awaitRoutes(ctx, victim, false); err != nil {
			return nil, err
		}
		times = append(times, time.Since(began))
	}
	return times, nil
}
