package compat_test

import (
	"net/http"
	"regexp"
	"slices"
	"testing"
)

// TestAnswersStay checks that each request that gets 200 from the latest release still gets 200, unless that
// answer was wrong.
func TestAnswersStay(t *testing.T) { withLatest(t, compareAnswers) }

func compareAnswers(t *testing.T, before, now version) {
	files := exportSample(t, before)
	questions := distinct(slices.Concat(pinnedQuestions(t), files.catalogueQuestions(), files.martQuestions()))

	for _, g := range []genome{coreDump, plainGTF, ownGTF} {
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
				if l.wasWrong() {
					continue
				}
				t.Errorf("%s, %s: %.300q as %s gives %d %.200q, want 200", g.name, folder.name,
					l.question, l.accept, l.status, l.reply)
			}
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

// wrongAnswers lists the errors that replace a wrong answer of the latest release.
var wrongAnswers = []struct {
	kind    string
	pattern *regexp.Regexp // of the reply
	reason  string
}{
	{"a wrong reference allele", regexp.MustCompile(`The reference allele is given as`),
		"its consequences were those of another change"},
	{"a position outside its sequence", regexp.MustCompile(`has the positions 1 to`), "it was called intergenic"},
	{"another assembly", regexp.MustCompile(`probably of another assembly`), "all its consequences were false"},
	{"a name with colons that fits twice", regexp.MustCompile(`its bases fit two positions`), "its position was a guess"},
	{"a filter without its tags", regexp.MustCompile(`would leave no transcript|has no GENCODE \w+ tags`),
		"every variant was intergenic"},
	{"repeats of a lab's own genome", regexp.MustCompile(`This server has no repeats of`), "no base was masked"},
	{"a RefSeq name on a substitute", regexp.MustCompile(`which cross-references it`), "its position could be far off"},
	{"an inner stop", regexp.MustCompile(`reads as a stop although`), "a selenocysteine was called stop_lost"},
}

func (l loss) wasWrong() bool {
	for _, wrong := range wrongAnswers {
		if l.status == http.StatusBadRequest && wrong.pattern.MatchString(l.reply) {
			return true
		}
	}
	return false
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
