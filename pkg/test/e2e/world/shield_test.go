//go:build linux

package world

import (
	"fmt"
	"net/http"
	"regexp"
	"slices"
	"strconv"
	"time"
)

// awaitShields waits until every node's shield is beside one of the first used origins.
func (r *round) awaitShields(used int) {
	r.f.add("shields chosen", 0, r.within(time.Minute, "every node has a shield beside an origin", func() error {
		for _, h := range r.nodes {
			report, err := r.report(h)
			if err != nil || string(report.Shield) != origins[0].beside && string(report.Shield) != origins[used-1].beside {
				return fmt.Errorf("%s has the shield %q (%v)", h.name, report.Shield, err)
			}
		}
		return nil
	}))
}

// askOnce requests new keys on all nodes at once. Each shield must send one request per key.
func askOnce(r *round) {
	// The metric also counts the clients' misses, so they must stop.
	r.t.hits.Store(true)
	defer r.t.hits.Store(false)
	want := [2]int64{1, 0} // requests per key, by origin
	if r.setup.detour != "" {
		want[1] = 1
	}
	r.awaitShields(int(want[0] + want[1]))
	wait(2 * time.Duration(len(targets)) * pause(pace))
	r.t.ended(time.Now())
	metric := func() (sum int64) {
		for _, h := range r.nodes {
			sum += r.metric(h, "mirrornet_origin_requests_total")
		}
		return sum
	}
	keys, before := r.stamper.newDocument(100, 0).keys, metric()
	for group := range slices.Chunk(keys, 10) {
		onAll(group, func(_ int, k *key) {
			onAll(r.nodes, func(_ int, h *host) {
				s := r.sample(h, k, false)
				if s.err != nil {
					r.failf("%v", s.err)
				}
				r.f.add("miss", 0, time.Since(s.begin))
			})
		})
	}
	var counted [2]int64
	var wrong []string
	for _, k := range keys {
		for i := range want {
			counted[i] += k.fetches[i].Load()
			if n := k.fetches[i].Load(); n != want[i] {
				wrong = append(wrong, fmt.Sprintf("%s got %d requests for %s", origins[i].name, n, k.target))
			}
		}
	}
	if len(wrong) > 0 {
		r.failf("%d counts are wrong: %s", len(wrong), wrong[0])
	}
	reported := metric() - before
	r.logf("%d keys on %d nodes: the origins counted %v requests, and the metric %d",
		len(keys), len(r.nodes), counted, reported)
	if reported != counted[0]+counted[1] {
		r.failf("mirrornet_origin_requests_total grew by %d, but the origins counted %v", reported, counted)
	}
}

// metric returns the sum of a counter's series on a node. name is a regular expression.
func (w *World) metric(h *host, name string) (sum int64) {
	text, _, err := localRequest(w.patient, h, adminURL+"/metrics", http.Header{}, nil)
	if err != nil {
		w.t.Fatal(err)
	}
	for _, match := range regexp.MustCompile(`(?m)^`+name+`(?:\{.*\})? (\S+)$`).FindAllSubmatch(text, -1) {
		value, err := strconv.ParseFloat(string(match[1]), 64)
		if err != nil {
			w.t.Fatal(err)
		}
		sum += int64(value)
	}
	return sum
}
