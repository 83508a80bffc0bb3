package purge

import (
	"math"
	"slices"
	"strconv"
	"testing"
	"testing/synctest"
	"time"
)

// issueTag purges a tag, and returns the stamp after it.
func issueTag(l *Log, tag string) Stamp {
	l.issue(record{Tags: []string{tag}})
	return l.Position().Stamp()
}

func copyPurges(to, from *Log) { to.merge(from.since(to.Position().version, math.MaxInt)) }

// oneByte is the weight of a purge with one item of one byte.
const oneByte = 128 + 32 + 1

func TestForgettingKeepsLaterPurges(t *testing.T) {
	for _, c := range []struct {
		first, second Request
		want          Verdict
	}{
		{Request{Tags: []string{"x"}}, Request{Tags: []string{"x"}, Soft: true}, Soft},
		{Request{Tags: []string{"x"}, Soft: true}, Request{Tags: []string{"x"}}, Hard},
		{Request{Prefixes: []string{"/b"}}, Request{Prefixes: []string{"/a"}}, Hard},
		{Request{Prefixes: []string{"/a"}}, Request{Prefixes: []string{"/b"}}, Valid},
	} {
		l := NewLog(LogConfig{Bytes: 2*oneByte + 2})
		l.issue(record{Request: c.first})
		between := l.Position().Stamp()
		l.issue(record{Request: c.second})
		issueTag(l, "y")

		got := l.Check(between, Subject{Target: "/a", Tags: []string{"x"}})
		if got != c.want || l.Check("", Subject{}) != Hard {
			t.Errorf("%+v: got %d, and %d before the forgotten purge", c, got, l.Check("", Subject{}))
		}
	}
}

func TestOlderHalfOfAFullLogExpires(t *testing.T) {
	l := NewLog(LogConfig{Bytes: 4 * oneByte})
	stamps := []Stamp{""}

	for i, want := range [][]bool{
		{false, false},
		{false, false, false},
		{true, true, false, false},
		{true, true, true, false, false},
		{true, true, true, true, false, false},
	} {
		stamps = append(stamps, issueTag(l, strconv.Itoa(i)))

		var got []bool
		for _, s := range stamps {
			got = append(got, l.Expiring(s))
		}
		forgets := l.Check("", Subject{}) == Hard
		if !slices.Equal(got, want) || forgets != (i == 4) {
			t.Errorf("after %d purges: expiring %v, want %v; one is forgotten: %t", i+1, got, want, forgets)
		}
	}
}

func TestStampAgo(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l := NewLog(LogConfig{})
		first := issueTag(l, "a")
		time.Sleep(10 * time.Second)
		second := issueTag(l, "b")
		time.Sleep(10 * time.Second)

		for seconds, want := range map[time.Duration]Stamp{9: second, 10: first, 19: first, 20: ""} {
			if got := l.StampAgo(seconds * time.Second); got != want {
				t.Errorf("%d s ago: %q, want %q", seconds, got, want)
			}
		}
	})
}

func TestFrequentPurgesShareAGroup(t *testing.T) {
	for pause, want := range map[time.Duration]int{time.Second: 7, 2 * time.Second: 12} {
		synctest.Test(t, func(t *testing.T) {
			l, groups := NewLog(LogConfig{}), map[string]bool{}
			for range 12 {
				issueTag(l, "a")
				groups[l.Position().Group()] = true
				time.Sleep(pause)
			}

			if len(groups) != want {
				t.Errorf("a purge every %s: %d groups, want %d", pause, len(groups), want)
			}
		})
	}
}

func TestMissedPurgesThatAreForgotten(t *testing.T) {
	a, b := NewLog(LogConfig{Bytes: oneByte}), NewLog(LogConfig{})
	issueTag(a, "1")
	copyPurges(b, a)

	for gaps, missed := range [][]string{{"2"}, {"3", "4"}} {
		before := b.Position().Stamp()
		for _, tag := range missed {
			issueTag(a, tag)
		}
		b.merge(a.since(version{}, math.MaxInt))

		purged := b.Check(before, Subject{}) == Hard
		if purged != (gaps > 0) || b.Stats().Gaps != uint64(gaps) || b.Position().Stamp() != a.Position().Stamp() {
			t.Errorf("after missing %v: all purged is %t, with %+v", missed, purged, b.Stats())
		}
	}
}

func TestTooManyIssuersStartAnEpoch(t *testing.T) {
	a, b, c := NewLog(LogConfig{Issuers: 2}), NewLog(LogConfig{}), NewLog(LogConfig{})
	issueTag(a, "a")
	oldB, oldC := issueTag(b, "b"), issueTag(c, "c")

	copyPurges(a, b)
	oldA := a.Position()
	if a.Check("", Subject{}) != Valid {
		t.Fatal("two issuers have purged everything")
	}

	copyPurges(a, c)
	if now := a.Position().version; !now.covers(oldA.version) || oldA.version.covers(now) {
		t.Errorf("%+v must cover %+v, and not the reverse", now, oldA.version)
	}

	started := a.Position().Stamp()
	issueTag(b, "late")
	copyPurges(a, b)
	if a.Position().Stamp() != started {
		t.Error("a purge of the old epoch has entered the new one")
	}

	copyPurges(b, a)
	copyPurges(a, b)
	copyPurges(c, a)
	for l, old := range map[*Log]Stamp{a: oldA.Stamp(), b: oldB, c: oldC} {
		if l.Check(old, Subject{}) != Hard || l.Check(l.Position().Stamp(), Subject{}) != Valid {
			t.Error("exactly the responses of the old epoch must be purged")
		}
	}
	if a.Position().Stamp() != b.Position().Stamp() || a.Check(started, Subject{Tags: []string{"late"}}) != Hard {
		t.Error("the late purge of the old epoch is lost")
	}
}

func TestBatchThatNamesItsSpecies(t *testing.T) {
	l := NewLog(LogConfig{})
	issueTag(l, "species:mouse")

	for tag, want := range map[string]Verdict{"species:human": Valid, "species:mouse": Hard, "100%": Hard} {
		if got := l.Check("", Subject{Body: []byte("{}"), Tags: []string{tag}}); got != want {
			t.Errorf("a batch with the tag %s: got %d, want %d", tag, got, want)
		}
	}
}
