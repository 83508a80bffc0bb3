//go:build linux

package soak

import (
	"fmt"
	"maps"
	"os"
	"slices"
	"strings"
	"sync"
	"time"

	"mirrornet/pkg/test/e2e/soak/checker"
)

const (
	clock = "15:04:05.000"
	// maxEvidence limits the failures of one kind that are printed and saved. All are counted.
	maxEvidence = 20
)

// A topic is a line of the report.
type topic string

const (
	totals        topic = "totals"
	byProtocol    topic = "answers by protocol"
	byNode        topic = "answers by node"
	byDataset     topic = "answers by dataset"
	byRelease     topic = "answers by release"
	byKind        topic = "answers by kind"
	byStatus      topic = "answers by status"
	byTier        topic = "answers by tier"
	bySource      topic = "fetches by source"
	evictions     topic = "evictions"
	faultsByKind  topic = "faults"
	trialsRun     topic = "trials"
	stallWaits    topic = "stalls by time to a later client's answer"
	receipts      topic = "nodes in receipts"
	effects       topic = "also exercised"
	retriesNeeded topic = "requests by retries needed"
	byDuration    topic = "requests by time to the answer"
	retryCauses   topic = "causes of retries"
	plantsFound   topic = "planted faults found"
	exemptions    topic = "old answers that the manual allows"
	violations    topic = "violations"
)

var topics = []topic{totals, byProtocol, byNode, byDataset, byRelease, byKind, byStatus, byTier, bySource, evictions,
	faultsByKind, trialsRun, stallWaits, receipts, effects, retriesNeeded, byDuration, retryCauses, plantsFound,
	exemptions, violations}

// Items of the topics.
const (
	requestsSent     = "requests"
	requestsHeldBack = "not sent, because too many were open"
	answersChecked   = "answers checked"
	bytesChecked     = "bytes received"

	checkedAfterPurge  = "answers after a purge"
	chunkedAfterPurge  = "chunked batches after a mirror's purge"
	rangesAfterPurge   = "ranges after a mirror's purge"
	chunkedHits        = "hits of chunked batches"
	compressed         = "answers with gzip"
	keptDate           = "answers with an old Date"
	delayedBySlowLinks = "packets delayed"

	lostRequest  = "lost request"
	otherFailure = "other failure"
)

// A tally counts the items of each topic, and keeps the journal of faults.
type tally struct {
	mu       sync.Mutex
	counts   map[topic]map[string]int
	followed map[string]int // the last value of each counter
	journal  []string
}

func (t *tally) add(to topic, item string) int { return t.addMany(to, item, 1) }

// addMany returns the new count.
func (t *tally) addMany(to topic, item string, n int) int {
	t.mu.Lock()
	defer t.mu.Unlock()

	if t.counts == nil {
		t.counts = map[topic]map[string]int{}
	}
	if t.counts[to] == nil {
		t.counts[to] = map[string]int{}
	}

	t.counts[to][item] += n
	return t.counts[to][item]
}

// follow adds the growth of a process's counter, which begins at zero after a restart.
func (t *tally) follow(to topic, item, counter string, value int) {
	t.mu.Lock()
	if t.followed == nil {
		t.followed = map[string]int{}
	}
	last := t.followed[counter]
	t.followed[counter] = value
	t.mu.Unlock()

	if value < last {
		last = 0
	}
	t.addMany(to, item, value-last)
}

func (t *tally) of(topic topic) map[string]int {
	t.mu.Lock()
	defer t.mu.Unlock()

	return maps.Clone(t.counts[topic])
}

func (t *tally) sum(topic topic) (sum int) {
	for _, n := range t.of(topic) {
		sum += n
	}
	return sum
}

func (t *tally) line(topic topic) string {
	counts := t.of(topic)
	if len(counts) == 0 {
		return "none"
	}

	var items []string
	for _, item := range slices.Sorted(maps.Keys(counts)) {
		items = append(items, fmt.Sprintf("%s: %d", item, counts[item]))
	}
	return strings.Join(items, ", ")
}

func (s *soak) logf(format string, args ...any) {
	fmt.Printf("%s %s\n", time.Now().Format(clock), fmt.Sprintf(format, args...))
}

// appendTo adds a line to a file of the run's folder.
func (s *soak) appendTo(name, line string) {
	file, err := os.OpenFile(s.path(name), os.O_CREATE|os.O_WRONLY|os.O_APPEND, 0o644)
	if err == nil {
		defer file.Close()
		_, err = file.WriteString(line + "\n")
	}
	if err != nil {
		s.logf("%v", err)
	}
}

// journalf notes a step of a fault.
func (s *soak) journalf(format string, args ...any) {
	line := time.Now().Format(clock) + " " + fmt.Sprintf(format, args...)
	s.appendTo("faults.log", line)

	s.tally.mu.Lock()
	defer s.tally.mu.Unlock()

	s.tally.journal = append(s.tally.journal, line)
}

// violate fails the run, which continues. It saves the description, the recent faults and further files.
func (s *soak) violate(kind, description string, files map[string]string) {
	s.t.Fail()
	number := s.tally.add(violations, kind)
	if number > maxEvidence {
		return
	}

	s.tally.mu.Lock()
	recent := strings.Join(s.tally.journal[max(0, len(s.tally.journal)-20):], "\n")
	s.tally.mu.Unlock()

	folder := s.path("failures", fmt.Sprintf("%s-%d", strings.ReplaceAll(kind, " ", "-"), number))
	s.logf("VIOLATION, %s: %s\n\tevidence: %s", kind, strings.ReplaceAll(description, "\n", "\n\t"), folder)

	evidence := map[string]string{"description.txt": description + "\n\nRecent faults:\n" + recent + "\n"}
	maps.Copy(evidence, files)
	if err := writeFiles(folder, evidence); err != nil {
		s.logf("%v", err)
	}
}

func (s *soak) failf(format string, args ...any) {
	if s.ctx.Err() == nil {
		s.violate(otherFailure, fmt.Sprintf(format, args...), nil)
	}
}

// describe returns the verdict's reason, and what is needed to find the answer in the logs.
func describe(c call, answer checker.Answer, verdict checker.Verdict) string {
	return fmt.Sprintf("%s\n%s %s %s of %s at %s, from %s to %s\nCache-Status: %s\nAge: %s\nCache-Control: %s",
		verdict.Reason,
		c.protocol, c.Method(), c.Target, c.Dataset, answer.Node, answer.Begin.Format(clock), answer.End.Format(clock),
		strings.Join(answer.Header.Values("Cache-Status"), ", "), answer.Header.Get("Age"),
		answer.Header.Get("Cache-Control"))
}

func (s *soak) violateWith(c call, answer checker.Answer, verdict checker.Verdict) {
	description := describe(c, answer, verdict)

	content, err := answer.Content()
	if err != nil {
		content = answer.Payload
	}

	files := map[string]string{
		"request.txt": message(c.Method()+" "+c.Target, answer.Sent, []byte(c.Body)),
		"answer.txt":  message(fmt.Sprint(answer.Status), answer.Header, content),
	}
	if want := verdict.Reference; want != nil {
		files["reference.txt"] = message(fmt.Sprint(want.Status), want.Header, want.Body)
	}
	s.violate(string(verdict.Violation), description, files)
}

func message(firstLine string, header map[string][]string, body []byte) string {
	lines := []string{firstLine}
	for _, name := range slices.Sorted(maps.Keys(header)) {
		lines = append(lines, name+": "+strings.Join(header[name], ", "))
	}
	return strings.Join(lines, "\n") + "\n\n" + string(body)
}

func (s *soak) progress() {
	elapsed, counts := time.Since(s.began), s.tally.of(totals)

	s.logf("minute %.0f: %d checked, %d held back, %d retries, %d faults, release %d, %.2f cores, violations: %s",
		elapsed.Minutes(), counts[answersChecked], counts[requestsHeldBack], s.tally.sum(retryCauses),
		s.tally.sum(faultsByKind), s.release.Load(), (cpuTime()-s.setupCPU).Seconds()/elapsed.Seconds(),
		s.tally.line(violations))
}

// checkCoverage fails a run that has left something out.
func (s *soak) checkCoverage() {
	inParallel(layout, s.sample)

	required := map[topic][]string{
		byProtocol: protocols,
		byDataset:  {string(checker.Default), string(checker.Pinned), string(checker.Mirror), string(checker.Relayed)},
		byRelease:  {fmt.Sprint(firstRelease), fmt.Sprint(firstRelease + 1)},
		byKind:     slices.Concat(requestKinds, []string{largeBody}),
		byStatus:   {"200", "206", "304", "400"},
		byTier:     tiers,
		bySource:   {"sibling", "parent"},
		evictions:  {"memory", "memcached", "disk"},
		effects: {checkedAfterPurge, chunkedAfterPurge, rangesAfterPurge, chunkedHits, compressed,
			keptDate, delayedBySlowLinks},
	}
	for _, k := range kinds {
		required[faultsByKind] = append(required[faultsByKind], k.String())
	}
	for _, t := range trials {
		required[trialsRun] = append(required[trialsRun], t.name)
	}
	for _, h := range slices.Concat(layout, relays) {
		switch h.role {
		case edge:
			required[byNode] = append(required[byNode], h.name)
		case origin:
			required[bySource] = append(required[bySource], h.name)
		}
	}

	for topic, items := range required {
		for _, item := range items {
			if s.tally.of(topic)[item] == 0 {
				s.failf("the run has not exercised %q of %s", item, topic)
			}
		}
	}
}

func (s *soak) report(length time.Duration) {
	table, rising := s.levelTable(length)
	judgement := fmt.Sprintf("not judged below %s", judgedFrom)
	if length >= judgedFrom {
		judgement = "judged for the edges and origins that are never restarted"
	}
	for _, resource := range rising {
		s.failf("not level in the second half: %s", resource)
	}

	var text strings.Builder
	fmt.Fprintf(&text, "\nsoak of %s with SEED=%d RATE=%d\n\n", length, s.seed, *rate)
	fmt.Fprintf(&text, "Floors of the first and the last third of the second half, %s:\n%s\n\n", judgement, table)
	for _, topic := range topics {
		fmt.Fprintf(&text, "%s\n\t%s\n", topic, s.tally.line(topic))
	}

	fmt.Println(text.String())
	s.appendTo("report.txt", text.String())
}
