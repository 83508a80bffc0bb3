//go:build linux

package soak

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"math/rand/v2"
	"net/url"
	"reflect"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"mirrornet/pkg/test/e2e/soak/checker"
)

// A trial is a sequence of requests and faults. Its error means that it could not be carried out.
type trial struct {
	name string
	run  func(*soak, turn) error
}

var trials = []trial{
	{"connection stalls before the header", stalled(stall{dataset: checker.Relayed}, oneGene, stays)},
	{"connection stalls within the body", stalled(stall{dataset: checker.Relayed, withinBody: true}, oneSequence, stays)},
	{"process stalls before the header", stalled(stall{dataset: checker.Relayed, process: true}, oneGene, stays)},
	{"process stalls within the body",
		stalled(stall{dataset: checker.Relayed, process: true, withinBody: true}, oneSequence, stays)},

	{"upstream loses a request", stalled(stall{dataset: checker.Mirror}, oneGene, retries)},
	{"upstream loses a batch", stalled(stall{dataset: checker.Mirror}, someGenes, retries)},
	{"upstream stalls within the body", stalled(stall{dataset: checker.Mirror, withinBody: true}, oneSequence, retries)},

	// An edge can turn to the other mirror, which would hide a mirror that never sends a request again.
	{"a mirror's own client has a lost request", atMirror(stalled(stall{dataset: checker.Mirror}, oneGene, retries))},
	{"a mirror's own client has a lost batch", atMirror(stalled(stall{dataset: checker.Mirror}, someGenes, retries))},
	{"a mirror's own client has a stalled body",
		atMirror(stalled(stall{dataset: checker.Mirror, withinBody: true}, oneSequence, retries))},

	{"ranges after a purge", (*soak).rangesAfterPurge},
	{"chunked batch after a purge", (*soak).chunkedBatchAfterPurge},
	{"batch after a soft purge", (*soak).batchAfterSoftPurge},
}

const (
	// trialRound is the time in which each trial has one turn.
	trialRound = 2 * time.Minute
	// Turns begin early in their round, because a stall can last for most of a minute.
	earliestTurn, latestTurn = 5 * time.Second, 40 * time.Second

	// scriptTimeout is the silence after which a trial's client retries.
	scriptTimeout = 10 * time.Second
)

// A turn is one run of a trial.
type turn struct {
	name     string
	at       time.Duration
	node     host // a survivor, so that no restart ends a stall there
	protocol string
	random   *rand.Rand
}

// trialSchedule returns the turns of each trial, by its name.
func trialSchedule(seed uint64, length time.Duration) map[string][]turn {
	random := rand.New(rand.NewPCG(seed, 3))
	nodes := hostsWhere(func(h host) bool { return h.role == edge && h.survivor })

	turns := map[string][]turn{}
	for round := time.Duration(0); round+trialRound <= length; round += trialRound {
		for _, t := range trials {
			turns[t.name] = append(turns[t.name], turn{
				name:     t.name,
				at:       round + earliestTurn + time.Duration(random.Int64N(int64(latestTurn-earliestTurn))),
				node:     nodes[random.IntN(len(nodes))],
				protocol: protocols[random.IntN(len(protocols))],
				random:   rand.New(rand.NewPCG(seed, random.Uint64())),
			})
		}
	}
	return turns
}

// tryAll carries out a schedule. A turn waits for the previous one of its trial.
func (s *soak) tryAll(turns map[string][]turn) {
	var running sync.WaitGroup
	defer running.Wait()

	for _, t := range trials {
		running.Go(func() {
			for _, next := range turns[t.name] {
				if pause(s.ctx, time.Until(s.began.Add(next.at))) {
					s.try(t, next)
				}
			}
		})
	}
}

func (s *soak) try(t trial, next turn) {
	s.journalf("begin: %s", t.name)
	defer s.journalf("end: %s", t.name)

	if err := t.run(s, next); err != nil {
		s.failf("%s: %v", t.name, err)
		return
	}
	s.tally.add(trialsRun, t.name)
}

func (t turn) call(dataset checker.Dataset, r request) call {
	c := plainCall(t.node, r)
	c.Dataset = dataset
	c.protocol = t.protocol
	return c
}

// atMirror returns a trial whose clients ask the mirror that is never restarted.
func atMirror(run func(*soak, turn) error) func(*soak, turn) error {
	return func(s *soak, t turn) error {
		t.node = hostsWhere(func(h host) bool { return h.dataset == checker.Mirror && h.survivor })[0]
		t.protocol = protocols[0]
		return run(s, t)
	}
}

// A subject returns a request that is probably not stored, and a text by which its source knows it.
type subject func(*soak, *rand.Rand) (r request, text string)

func oneGene(s *soak, random *rand.Rand) (request, string) {
	id := s.anyGenes(random, 1)[0]
	return jsonRequest(lookup, "/lookup/id/"+url.PathEscape(id), ""), id
}

func someGenes(s *soak, random *rand.Rand) (request, string) {
	ids := s.anyGenes(random, 3)
	return batchOf(ids), ids[0]
}

func oneSequence(s *soak, random *rand.Rand) (request, string) {
	start := 100_001 + random.IntN(100_000) // the load begins before
	return jsonRequest(largeBody, s.genomes[0].longSequence(start), ""), fmt.Sprint(":", start)
}

func (s *soak) anyGenes(random *rand.Rand, count int) (ids []string) {
	genes := s.genomes[0].genes
	for range count {
		ids = append(ids, genes[random.IntN(len(genes))].id)
	}
	return ids
}

func batchOf(ids []string) request {
	body, _ := json.Marshal(map[string][]string{"ids": ids})
	return jsonRequest(lookupBatch, "/lookup/id", string(body))
}

func jsonRequest(kind, target, body string) request {
	return request{Target: target, Accept: jsonType, Body: body, kind: kind}
}

// The silence that the first client of a stall bears.
const (
	stays   = time.Hour // as wget does; another client asks meanwhile
	retries = scriptTimeout
)

// stalled returns a trial in which a source stalls at a client's request. A later request must get the answer in time.
func stalled(how stall, about subject, silence time.Duration) func(*soak, turn) error {
	return func(s *soak, t turn) error {
		if how.dataset == checker.Relayed {
			s.relaying.Lock()
			defer s.relaying.Unlock()
		}
		if how.process {
			defer pause(s.ctx, rest)
		}

		if silence == stays && t.protocol == overQUIC {
			t.protocol = protocols[0] // QUIC would end the idle connection, and with it the stall
		}

		// A request misses its trap if it is stored, or if another fault is in its way.
		for end := time.Now().Add(longFault + patience); time.Now().Before(end); {
			r, text := about(s, t.random)
			first := t.call(how.dataset, r)
			first.silence = silence

			if s.stallAndRetry(t, how, first, text) || !pause(s.ctx, time.Second) {
				return nil
			}
		}
		return errors.New("no request has reached the source")
	}
}

// stallAndRetry reports false if the first request has ended without reaching its source.
func (s *soak) stallAndRetry(t turn, how stall, first call, text string) bool {
	trap, endTrap := s.traps.set(s.ctx, how, text)
	left := make(chan struct{})
	go func() {
		defer close(left)

		if err := s.once(trap.lasts, first); err != nil && trap.lasts.Err() == nil {
			s.journalf("%s: the first client has no answer: %v", t.name, err)
		}
	}()

	defer func() {
		endTrap()
		<-left
	}()

	select {
	case <-trap.sprung:
	case <-left:
	}

	select {
	case <-trap.sprung:
	default:
		return false
	}

	begin := time.Now()
	s.journalf("%s: %s %s at %s", t.name, first.Target, first.Body, first.node.name)
	if first.silence == retries {
		<-left
	}

	s.retryAfterStall(t, first, begin)
	return true
}

// once makes a single attempt, and has a complete answer checked. It returns the reason if there is none.
func (s *soak) once(ctx context.Context, c call) error {
	s.tally.add(totals, requestsSent)

	answer, err := s.attempt(ctx, c, canonical)
	switch {
	case err != nil:
		return err
	case needsRetry(answer, nil):
		return fmt.Errorf("status %d: %.200s", answer.Status, answer.Payload)
	}

	s.judge(c, answer)
	return nil
}

// retryAfterStall repeats a call at its node, until it has an answer or has waited too long.
func (s *soak) retryAfterStall(t turn, c call, begin time.Time) {
	c.silence = scriptTimeout
	c.newConnection = true

	wait := checker.Wait{Begin: begin, Path: c.path()}

	var failures []string
	for {
		err := s.once(s.ctx, c)
		if err == nil {
			s.tally.add(stallWaits, durationClass(time.Since(begin)))
			return
		}

		wait.End = time.Now()
		failures = append(failures, fmt.Sprint(wait.End.Format(clock), " ", err))

		if verdict := s.checker.CheckWait(wait); verdict.Violation != "" {
			s.violate(string(verdict.Violation), fmt.Sprintf("%s: %s\n%s %s of %s at %s\n%s", t.name, verdict.Reason,
				c.Target, c.Body, c.Dataset, c.node.name, strings.Join(failures, "\n")), nil)
			return
		}
		if !pause(s.ctx, time.Second) {
			return
		}
	}
}

// path names the processes that a call may pass.
func (c call) path() (names []string) {
	if c.node.role == origin {
		return []string{c.node.name}
	}

	for _, h := range hostsWhere(func(h host) bool { return h.role == edge || h.dataset == c.Dataset }) {
		names = append(names, h.name)
	}
	return names
}

// rangesAfterPurge reads parts of a response that only the mirror stores, before and after a purge.
func (s *soak) rangesAfterPurge(t turn) error {
	whole := t.call(checker.Mirror, jsonRequest(largeBody, longTarget, ""))
	readRanges := func() {
		for range 3 {
			part := t.call(checker.Mirror, whole.request)
			first := t.random.IntN(longLength - 10_000)
			part.header.Set("Range", fmt.Sprintf("bytes=%d-%d", first, first+200+t.random.IntN(5000)))
			s.complete(part)
		}
	}

	readRanges()

	// For some seconds after this, the node knows that the response is long, and passes on ranges without a fetch.
	whole.header.Set("Accept-Encoding", "gzip")
	s.complete(whole)

	if _, err := s.purge(t.node, checker.Purge{Dataset: checker.Mirror, URL: longTarget}); err != nil {
		return err
	}
	readRanges()
	return nil
}

// chunkedBatchAfterPurge sends a batch without a stated length, twice before a purge and once after it.
func (s *soak) chunkedBatchAfterPurge(t turn) error {
	r, _ := someGenes(s, t.random)
	c := t.call(checker.Mirror, r)
	c.chunked = true

	s.complete(c)
	s.complete(c)

	if _, err := s.purge(t.node, checker.Purge{Dataset: checker.Mirror, Prefix: "/lookup/"}); err != nil {
		return err
	}
	s.complete(c)
	return nil
}

// batchAfterSoftPurge has the upstream server delay the renewal of a batch's elements. The edge may then join stale ones.
func (s *soak) batchAfterSoftPurge(t turn) error {
	ids := s.anyGenes(t.random, 3)
	c := t.call(checker.Mirror, batchOf(ids))
	s.complete(c)

	if _, err := s.purge(t.node, checker.Purge{Dataset: checker.Mirror, Prefix: "/lookup/", Soft: true}); err != nil {
		return err
	}

	_, endTrap := s.traps.set(s.ctx, stall{dataset: checker.Mirror, slow: true}, ids[0])
	defer endTrap()

	// Another order of the IDs makes a new batch, which is joined from the stored elements.
	slices.Reverse(ids)
	c = t.call(checker.Mirror, batchOf(ids))
	s.retryAfterStall(t, c, time.Now())
	return nil
}

func TestEachRoundHasEveryTrial(t *testing.T) {
	for _, length := range []time.Duration{2 * time.Minute, judgedFrom, 30 * time.Minute} {
		turns := trialSchedule(1, length)
		if !reflect.DeepEqual(turns, trialSchedule(1, length)) || reflect.DeepEqual(turns, trialSchedule(2, length)) {
			t.Errorf("the seed does not determine the trials of %s", length)
		}

		for _, trial := range trials {
			if got, want := len(turns[trial.name]), int(length/trialRound); got != want {
				t.Errorf("%s: %q has %d turns, want %d", length, trial.name, got, want)
			}

			for i, turn := range turns[trial.name] {
				if round := int(turn.at / trialRound); round != i || !turn.node.survivor {
					t.Errorf("%s: turn %d of %q is in round %d at %s, want its own round and a survivor",
						length, i, trial.name, round, turn.node.name)
				}
			}
		}
	}
}
