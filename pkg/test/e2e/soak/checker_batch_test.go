package soak

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"testing"

	"mirrornet/pkg/test/e2e/soak/checker"
)

const batchResults = `{"A":{"source":"%s"},"B":{"source":"%s","name":"%[2]s"},"C":null}`

// newBatchChecker returns the checker of newChecker, with a mirror whose responses are batchResults. At second 100, a-1
// has also confirmed a purge of the prefix /hard.
func newBatchChecker(t *testing.T) *checker.Checker {
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Content-Type", "text/plain")
		fmt.Fprintf(w, batchResults, checker.PinnedMark, checker.PinnedMark)
	}))
	t.Cleanup(server.Close)

	c := newChecker(t)
	c.SetReference(checker.Mirror, 1, server.URL)
	c.AddPurge(checker.Purge{Dataset: checker.Mirror, Prefix: "/hard", Edition: 5, Issued: second(99),
		Received: second(100), Confirmed: []string{"a-1"}})
	return c
}

func batchAnswer(target, node string, begin int, editions [2]int, fields ...string) checker.Answer {
	body := fmt.Sprintf(batchResults, checker.EditionMark(editions[0]), checker.EditionMark(editions[1]))

	a := answerOf(checker.Mirror, target, node, begin, body, fields...)
	a.Body = `{"ids":["A","B","C"]}`
	return a
}

func TestCheckerKnowsAStaleBatch(t *testing.T) {
	const (
		joined   = `Cache-Status: a-1; fwd=stale; detail="elements: 1 store + 0 peer + 0 origin`
		oneStale = joined + ` + 1 stale"`
		twoStale = joined + ` + 2 stale"`
		shared   = "Cache-Status: a-1; fwd=uri-miss; collapsed"
		lifetime = "Cache-Control: public, max-age=60"
	)
	noneOld, oneOld, twoOld := [2]int{5, 5}, [2]int{5, 4}, [2]int{3, 4}

	allowed := checker.Verdict{Exempt: checker.StaleBatch}
	flagged := checker.Verdict{Violation: checker.Purged}

	for name, c := range map[string]struct {
		target   string
		editions [2]int
		fields   []string
		want     checker.Verdict
	}{
		"renewed":                       {"/soft", noneOld, []string{joined + `"`}, checker.Verdict{}},
		"expired, but not purged":       {"/x", twoOld, []string{twoStale}, checker.Verdict{}},
		"one old element with 2 marks":  {"/soft", oneOld, []string{oneStale}, allowed},
		"two old elements":              {"/soft", twoOld, []string{twoStale}, allowed},
		"joined by an earlier node":     {"/soft", twoOld, []string{twoStale + ", b-1; fwd=uri-miss"}, allowed},
		"shared, and old by its age":    {"/soft", twoOld, []string{shared, lifetime, "Age: 60"}, allowed},
		"shared, and fresh by its age":  {"/soft", twoOld, []string{shared, lifetime, "Age: 59"}, flagged},
		"shared, without an age":        {"/soft", twoOld, []string{shared, lifetime}, flagged},
		"more old than it admits":       {"/soft", twoOld, []string{oneStale, lifetime, "Age: 60"}, flagged},
		"validated, but still old":      {"/soft", oneOld, []string{joined + `"`}, flagged},
		"a fresh hit":                   {"/soft", oneOld, []string{"Cache-Status: a-1; hit; ttl=9"}, flagged},
		"stale after a hard purge":      {"/hard", oneOld, []string{oneStale}, flagged},
		"old by age after a hard purge": {"/hard", oneOld, []string{shared, lifetime, "Age: 60"}, flagged},
	} {
		got, err := newBatchChecker(t).Check(batchAnswer(c.target, "a-1", 101, c.editions, c.fields...))
		if err != nil || got.Violation != c.want.Violation || got.Exempt != c.want.Exempt {
			t.Errorf("%s: got the violation %q and the exemption %q (%s, %v), want %q and %q",
				name, got.Violation, got.Exempt, got.Reason, err, c.want.Violation, c.want.Exempt)
		}
	}
}

func TestCheckerRequiresThatAChunkedBatchIsCached(t *testing.T) {
	for name, c := range map[string]struct {
		node   string
		begin  int
		status string
		want   checker.Kind
		hit    bool
	}{
		"a hit":                        {"a-1", 10, "a-1; hit; ttl=9", "", true},
		"a miss":                       {"a-1", 10, "origin; hit, a-1; fwd=uri-miss; stored", "", false},
		"passed on by an earlier node": {"a-1", 10, "b-1; fwd=method, a-1; fwd=uri-miss", "", false},
		"passed on":                    {"a-1", 10, "origin; hit, a-1; fwd=method; fwd-status=200", checker.Uncached, false},
		"bypassed":                     {"a-1", 10, "a-1; fwd=bypass", checker.Uncached, false},
		"passed on just after a start": {"b-1", 205, "b-1; fwd=method", "", false},
		"passed on long after a start": {"b-1", 211, "b-1; fwd=method", checker.Uncached, false},
	} {
		answer := batchAnswer("/x", c.node, c.begin, [2]int{5, 5}, "Cache-Status: "+c.status)
		answer.Chunked = true

		got, err := newBatchChecker(t).Check(answer)
		if err != nil || got.Violation != c.want || answer.IsHit() != c.hit {
			t.Errorf("%s: got %q (%s, %v) and hit %t, want %q and %t",
				name, got.Violation, got.Reason, err, answer.IsHit(), c.want, c.hit)
		}
	}
}
