package leader

import (
	"encoding/json"
	"reflect"
	"slices"
	"testing"
)

// Whatever another node reports, it selects one of this node's origins.
func FuzzLeadReport(f *testing.F) {
	f.Add(`{"version":1,"leader":2,"switches":3,"replaced":[{"release":"115","fingerprint":"a"}]}`)
	f.Add(`{"version":1,"leader":0}`)
	f.Add(`{"version":1,"leader":99,"switches":-1}`)
	f.Add(`{"version":2,"leader":1}`)

	f.Fuzz(func(t *testing.T, field string) {
		report, ok := parseLeadReport(field)
		if !ok {
			return
		}
		if report.Version != reportVersion {
			t.Fatalf("accepted version %d", report.Version)
		}

		s, e := state{Leader: "a"}, event{origins: []observation{{name: "a"}, {name: "b"}}}

		want := "a"
		if report.Leader == 2 {
			want = "b"
		}
		if got := s.leaderAt(e, &peer{leadReport: report, kind: siblingPeer}); got.name != want {
			t.Errorf("leader %d is %s, want %s", report.Leader, got.name, want)
		}
	})
}

// A saved record is taken whole or not at all, and survives the next save. A promotion counts only with its version.
func FuzzSavedRecord(f *testing.F) {
	f.Add([]byte(`{"version":1,"leader":"b","replaced":[{"release":"115"}],"awaited":{},"switches":2}`))
	f.Add([]byte(`{"version":2,"leader":"b"}`))
	f.Add([]byte(`{"version":1,"id":"p","origin":2,"from":{"release":"115"},"to":{"release":"116"}}`))

	f.Fuzz(func(t *testing.T, text []byte) {
		p := New(Config{Promotion: func() []byte { return text }}).sharedPromotion()
		if p != nil && (p.Version != promotionVersion || p.ID == "") {
			t.Errorf("accepted the promotion %+v", p)
		}

		var l state
		if err := l.read(text); err != nil {
			if !reflect.DeepEqual(l.record, record{}) {
				t.Errorf("%v, but the record is %+v", err, l.record)
			}
			return
		}

		l, _ = step(l, event{origins: []observation{{name: "a"}, {name: "b"}}})
		saved, _ := json.Marshal(l.record)

		var again record
		err := again.read(saved)
		if err != nil || (again.Leader != "a" && again.Leader != "b") || !slices.Equal(again.Left, l.Left) {
			t.Errorf("%s reads as %+v, %v", saved, again, err)
		}
	})
}
