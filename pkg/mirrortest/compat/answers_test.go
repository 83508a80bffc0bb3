package compat_test

import (
	"flag"
	"net/http"
	"slices"
	"testing"
)

var substitute = flag.String("substitute", "",
	"the released `version` that takes this version's place in TestAnswersStay and TestReleasedPages")

// eachEarlier runs a subtest for each release from firstCompared on that is older than the version under test.
func eachEarlier(t *testing.T, compare comparison) {
	if *substitute == "" {
		eachRelease(t, firstCompared, compare)
		return
	}

	later := findRelease(t, *substitute)
	if !findRelease(t, firstCompared).predates(later.number) {
		t.Fatalf("-substitute %s has no earlier release; name a version after %s", later.number, firstCompared)
	}

	for _, r := range releases(t) {
		if !r.predates(firstCompared) && r.predates(later.number) {
			t.Run(r.number, func(t *testing.T) { compare(t, r.build(t), later.build(t)) })
		}
	}
}

// TestAnswersStay checks that each request that got 200 from a release still gets 200, unless correctedKinds names it.
func TestAnswersStay(t *testing.T) { eachEarlier(t, compareAnswers) }

func compareAnswers(t *testing.T, before, now version) {
	files := exportSample(t, before)
	questions := distinct(slices.Concat(pinnedQuestions(t), files.catalogueQuestions(), files.martQuestions()))
	corrected := map[string]int{} // requests by kind

	for _, g := range allGenomes {
		db := files.loadGenome(t, before, g)
		answered := answeredBy(t, before, db, questions)

		t.Logf("%s: %s answers %d of %d requests", g.name, before.number, len(answered), len(questions))
		if len(answered) < len(questions)/3 {
			t.Fatalf("%s: too few answers; the requests do not fit the genome", g.name)
		}

		for _, folder := range []struct{ name, db string }{
			{"kept", db},
			{"loaded again", files.loadGenome(t, now, g)},
		} {
			for _, l := range lostBy(t, now, folder.db, answered) {
				kind := correctionOf(before.release, g, l)
				if kind == "" {
					t.Errorf("%s, %s: %.300q as %s gives %d %.200q, want 200", g.name, folder.name,
						l.question, l.accept, l.status, l.reply)
				}
				corrected[kind]++
			}
		}
	}

	for _, c := range correctedKinds {
		if !before.predates(c.since) || now.predates(c.since) {
			continue
		}

		t.Logf("corrected %d times: %s, because %s", corrected[c.kind], c.kind, c.reason)
		if corrected[c.kind] == 0 {
			t.Errorf("no request needs the correction %q; remove it", c.kind)
		}
	}
}

func distinct(questions []question) (all []question) {
	seen := map[question]bool{}
	for _, q := range questions {
		if !seen[q] {
			all = append(all, q)
		}
		seen[q] = true
	}
	return all
}

// answeredBy returns the questions that get 200 from a version.
func answeredBy(t *testing.T, v version, db string, questions []question) []question {
	isLost := map[question]bool{}
	for _, l := range lostBy(t, v, db, questions) {
		isLost[l.question] = true
	}
	return slices.DeleteFunc(slices.Clone(questions), func(q question) bool { return isLost[q] })
}

// A loss is a question that does not get 200.
type loss struct {
	question
	status int
	reply  string
}

func lostBy(t *testing.T, v version, db string, questions []question) (losses []loss) {
	m := newMachine(t)
	stop := m.startOrigin(v, "--db", db)
	defer stop()

	for _, q := range questions {
		status, reply := m.ask(q)
		if status != http.StatusOK {
			losses = append(losses, loss{q, status, reply})
		}
	}
	return losses
}
