package catalogue

import (
	"testing"
	"time"

	"mirrornet/pkg/fetch"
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
		if report.Version != leadReportVersion {
			t.Fatalf("accepted version %d", report.Version)
		}

		p := &poller{Keeper: New(Config{Settings: func() Settings { return Settings{Now: time.Now} }})}
		p.origins = []*origin{{Source: fetch.Source{Name: "a"}}, {Source: fetch.Source{Name: "b"}}}

		want := "a"
		if report.Leader == 2 {
			want = "b"
		}
		if got := p.likelyLeader(&peerState{leadReport: report, sibling: true}); got.Name != want {
			t.Errorf("leader %d is %s, want %s", report.Leader, got.Name, want)
		}
	})
}
