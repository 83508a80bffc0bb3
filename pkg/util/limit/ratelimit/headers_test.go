package ratelimit

import (
	"net/http"
	"strings"
	"testing"
	"time"
)

func TestReportKeepsTheNearerLimit(t *testing.T) {
	const own = "10 3600 4 2"
	verdict := Verdict{Limit: 10, Period: time.Hour, Remaining: 4, Reset: 1500 * time.Millisecond}

	for remaining, want := range map[string]string{
		"": own, "5": own, "many": own, "NaN": own,
		"4": "99 60 4 30", "0": "99 60 0 30", "3.0": "99 60 3.0 30",
	} {
		h := http.Header{"X-Ratelimit-Limit": {"99"}, "X-Ratelimit-Period": {"60"}, "X-Ratelimit-Remaining": {remaining},
			"X-Ratelimit-Reset": {"30"}}
		verdict.Report(h)

		var got []string
		for name := range strings.SplitSeq(HeaderNames, ", ") {
			got = append(got, h.Values(name)...)
		}
		if strings.Join(got, " ") != want {
			t.Errorf("the other server leaves %q: got %v, want %s", remaining, got, want)
		}
	}
}

func TestLinesEqualTheReport(t *testing.T) {
	verdict := Verdict{Limit: 10, Period: time.Hour, Remaining: 4, Reset: 1500 * time.Millisecond}
	h := http.Header{}
	verdict.Report(h)

	var want strings.Builder
	h.Write(&want)
	if got := string(verdict.AppendLines(nil)); got != want.String() {
		t.Errorf("got %q, want %q", got, want.String())
	}
}
