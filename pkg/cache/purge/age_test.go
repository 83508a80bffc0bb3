package purge

import (
	"encoding/json"
	"testing"
	"testing/synctest"
	"time"
)

func TestIssuedWithinOutlastsARestart(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		before := NewLog(LogConfig{})
		before.issue(record{Prefixes: []string{"/lookup/"}})
		saved := marshal(before.records[0].record)
		time.Sleep(time.Hour)

		var restored record
		if err := json.Unmarshal(saved, &restored); err != nil {
			t.Fatal(err)
		}
		l := NewLog(LogConfig{})
		l.append(&restored)

		purged := Subject{Target: "/lookup/id/A"}
		if !l.IssuedWithin(2*time.Hour, purged) || l.IssuedWithin(time.Minute, purged) {
			t.Error("the purge does not date from an hour ago")
		}
		if l.IssuedWithin(2*time.Hour, Subject{Target: "/info/data"}) {
			t.Error("the purge matches another path")
		}
	})
}

func TestCheckAge(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l := NewLog(LogConfig{Node: "a"})
		for _, r := range []record{{Prefixes: []string{"/lookup/"}},
			{All: true, Soft: true}, {All: true, Only: "a"}} {
			l.issue(r)
			time.Sleep(time.Hour)
		}

		for age, want := range map[time.Duration]Verdict{90 * time.Minute: Valid, 2 * time.Hour: Soft, 3 * time.Hour: Hard} {
			if got := l.CheckAge(age, Subject{Target: "/lookup/id/A"}); got != want {
				t.Errorf("a response that is %v old: got %d, want %d", age, got, want)
			}
		}
	})
}

func TestNoOtherRecordHidesARecentPurge(t *testing.T) {
	now := time.Now()
	lookups := Request{Prefixes: []string{"/lookup/"}}

	recent := record{Request: lookups, Time: now.UnixMilli()}
	old := record{Request: lookups, Time: now.Add(-24 * time.Hour).UnixMilli()}
	oldAll := record{All: true, Time: old.Time}
	recentAll := record{All: true, Time: recent.Time}
	ownDrop := record{All: true, Time: recent.Time, Only: "a"}

	tests := []struct {
		name    string
		records []record
		want    bool
	}{
		{"the node drops its responses", []record{ownDrop}, false},
		{"it does so after an old purge", []record{old, ownDrop}, false},
		{"it does so after a recent purge", []record{recent, ownDrop}, true},
		{"it does so after a recent purge of everything", []record{recentAll, ownDrop}, true},
		{"an old purge arrives late", []record{recent, old}, true},
		{"an old purge of everything arrives late", []record{recent, oldAll}, true},
	}

	for _, test := range tests {
		l := NewLog(LogConfig{Node: "a"})
		for _, r := range test.records {
			l.append(&r)
		}

		got := l.IssuedWithin(time.Hour, Subject{Target: "/lookup/id/A"})
		if got != test.want {
			t.Errorf("%s: got %v, want %v", test.name, got, test.want)
		}
	}
}

func TestOnlyItemsCount(t *testing.T) {
	url, all := record{URLs: []string{"/lookup/id/A"}}, record{All: true}
	softURL := record{URLs: url.URLs, Soft: true}

	for name, c := range map[string]struct {
		records []record
		want    Verdict
	}{
		"everything":                {[]record{all}, Valid},
		"prefix":                    {[]record{{Prefixes: []string{"/lookup/"}}}, Valid},
		"tag":                       {[]record{{Tags: []string{"lookup"}}}, Hard},
		"URL, then everything":      {[]record{url, all}, Hard},
		"soft URL, then everything": {[]record{softURL, all}, Soft},
	} {
		l := NewLog(LogConfig{})
		for _, r := range c.records {
			l.issue(r)
		}
		l.dropAllBefore()

		s := Subject{Target: "/lookup/id/A", Tags: []string{"lookup"}, OnlyItems: true}
		if byStamp, byAge := l.Check("", s), l.CheckAge(time.Hour, s); byStamp != c.want || byAge != c.want {
			t.Errorf("%s: got %d by stamp and %d by age, want %d", name, byStamp, byAge, c.want)
		}
	}
}
