package traffichistory

import (
	"fmt"
	"net/http/httptest"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"mirrornet/pkg/util/observe"
)

func TestMergeSkipsSamplesOutsideTheRange(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		now := time.Now().UnixMilli()

		for span, want := range map[[2]int64]int{
			{-5000, 0}: 1, {-5001, 0}: 0, {-1, -1}: 0, {59999, 60000}: 1, {60000, 60001}: 0,
			{-300000, -299999}: 1, {-300001, -300000}: 0,
		} {
			s := idle()
			if err := s.merge(strings.NewReader(runText(1, now+span[0], now+span[1]))); err != nil || len(s.runs) != want {
				t.Errorf("%v: %d runs, %v", span, len(s.runs), err)
			}
		}
	})
}

func TestRunNeedsNodeRegionAndStart(t *testing.T) {
	for _, wrong := range [][2]string{{"n1", ""}, {"asia", "Asia"}, {`"started":1`, `"started":0`}} {
		if idle().merge(strings.NewReader(strings.Replace(runText(1, 1, 2), wrong[0], wrong[1], 1))) == nil {
			t.Errorf("%q is accepted", wrong[1])
		}
	}
}

func TestFiguresOfAReport(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var totals observe.Totals
		begin := time.Now()
		s := New(Config{Node: "asia-1", Region: "asia", Totals: func() observe.Totals { return totals }})

		totals = observe.Totals{Requests: 200, API: 100, Hits: 25, Errors: 10, Durations: observe.Durations{4: 200}}
		time.Sleep(5 * time.Second)
		s.record(time.Now().UnixMilli())
		s.record(time.Now().UnixMilli() - 1000) // the clock was set back
		time.Sleep(time.Second)

		r := s.Report("5m")
		if !r.Start.Equal(begin.Add(-295*time.Second)) || r.Step != 5 || r.Steps != 60 {
			t.Errorf("%d steps of %d s from %s", r.Steps, r.Step, r.Start)
		}
		asia := r.Regions[0]
		endsWith(t, asia.Requests, "null,200")
		endsWith(t, asia.Rate, "null,40")
		endsWith(t, asia.HitRatio, "null,0.25")
		endsWith(t, asia.ErrorRatio, "null,0.05")
		endsWith(t, asia.P99, "null,1.99")

		for since, want := range map[int64]int{4999: 1, 5000: 0} {
			w := httptest.NewRecorder()
			s.ServeHTTP(w, httptest.NewRequest("GET", fmt.Sprint("/?samples=", begin.UnixMilli()+since), nil))
			if got := strings.Count(w.Body.String(), "\n"); got != want {
				t.Errorf("%d runs since %d ms, want %d", got, since, want)
			}
		}
	})
}

func TestDefaultRangeGrowsWithTheHistory(t *testing.T) {
	for age, want := range map[time.Duration]string{10 * time.Minute: "5m", 10*time.Minute + 5*time.Second: "1h",
		2 * time.Hour: "1h", 2*time.Hour + 5*time.Second: "6h"} {
		synctest.Test(t, func(t *testing.T) {
			s, begin := idle(), time.Now()
			s.record(begin.Add(5 * time.Second).UnixMilli())
			s.record(begin.Add(age).UnixMilli())

			if got := s.Report("").Range; got != want {
				t.Errorf("after %s: %s, want %s", age, got, want)
			}
		})
	}
}

func TestHistoryIsReadOnly(t *testing.T) {
	for method, want := range map[string]int{"HEAD": 200, "POST": 405} {
		w := httptest.NewRecorder()
		idle().ServeHTTP(w, httptest.NewRequest(method, "/", nil))
		if w.Code != want {
			t.Errorf("%s: %d", method, w.Code)
		}
	}
}
