package pace

import (
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"
)

var noon = time.Date(2026, 1, 2, 12, 0, 0, 0, time.UTC)

func at(s float64) time.Time { return noon.Add(seconds(s)) }

// reply reads a response from a text like "429 Retry-After=5 Limit=10". Short names are those of X-RateLimit.
func reply(text string) *http.Response {
	resp := &http.Response{Header: http.Header{}}
	fields := strings.Fields(text)
	fmt.Sscan(fields[0], &resp.StatusCode)

	for _, field := range fields[1:] {
		name, value, _ := strings.Cut(field, "=")
		if !strings.Contains(name, "-") {
			name = "X-RateLimit-" + name
		}
		resp.Header.Set(name, value)
	}
	return resp
}

func take(t *testing.T, p *Pacer, second float64) *Permit {
	t.Helper()
	permit, wait := p.Take(at(second))
	if permit == nil {
		t.Fatalf("at %v s, the request is held for %v", second, wait)
	}
	return permit
}

func finish(p *Pacer, permit *Permit, second float64, text string) (changed bool) {
	resp := reply(text)
	return p.Finish(permit, resp, Refuses(resp), at(second))
}

// answered returns a pacer whose server has answered an hour before noon, and has shown no limits.
func answered(t *testing.T, perSecond int) *Pacer {
	p := New(perSecond)
	finish(p, take(t, p, -3600), -3600, "200")
	return p
}

func wantHeld(t *testing.T, p *Pacer, second float64, want time.Duration) {
	t.Helper()
	if permit, wait := p.Take(at(second)); permit != nil || wait.Round(time.Millisecond) != want {
		t.Errorf("at %v s, the request is held for %v, want %v", second, wait, want)
	}
}

func TestRateFollowsTheServer(t *testing.T) {
	for _, c := range []struct {
		pacer     *Pacer
		response  string
		perSecond time.Duration // 0 for no limit
	}{
		{New(0), "", 0},
		{New(4), "", 4},
		{New(4), "200", 4},
		{New(1), "200 Limit=360000 Period=3600 Remaining=9 Reset=9", 1},
		{New(0), "200", 0},
		{New(0), "500", 15},
		{New(0), "200 Limit=100 Period=3600 Remaining=9 Reset=9", 15},
		{New(0), "200 Limit=360000 Period=3600 Remaining=9 Reset=9", 100},
		{New(0), "429 Limit=360000 Period=3600 Remaining=9 Reset=9", 15},
		{New(0), "200 Limit=5 Period=1 Remaining=4 Reset=1", 5},
		{New(0), "429 Limit=1 Period=1 Remaining=0 Reset=1", 1},
		{New(0), "200 Limit=500 Remaining=9 Reset=9", 15},
		{answered(t, 0), "500", 0},
		{answered(t, 0), "403", 0},
		{answered(t, 0), "429", 15},
		{answered(t, 0), "200 Remaining=0 Reset=0", 15},
		{answered(t, 0), "200 Remaining=9", 0},
		{answered(t, 0), "200 Reset=9", 0},
		{answered(t, 0), "200 Remaining=-1 Reset=9", 0},
		{answered(t, 0), "200 Remaining=9 Reset=1e10", 0},
	} {
		if c.response != "" {
			finish(c.pacer, take(t, c.pacer, 0), 0, c.response)
		}

		var want time.Duration
		if c.perSecond > 0 {
			want = time.Second/c.perSecond + 1
		}
		if _, interval := c.pacer.Outlook(noon); interval != want {
			t.Errorf("%d a second, after %q: an interval of %v, want %v", c.pacer.configured, c.response, interval, want)
		}
	}
}

func TestRequestsAreSlowUntilTheFirstResponse(t *testing.T) {
	p := New(10)
	first := take(t, p, 0)
	wantHeld(t, p, 0.04, 960*time.Millisecond)

	finish(p, first, 0.04, "200")
	wantHeld(t, p, 0.04, 60*time.Millisecond)
}

func TestQuotaIsCounted(t *testing.T) {
	const hourly = "200 Limit=10 Period=3600 "
	p := answered(t, 0)
	want := func(second float64, left int, reset float64) {
		t.Helper()
		if q := p.Quota(at(second)); q == nil || q.Left != left || q.Limit != 10 || !q.Reset.Equal(at(reset)) {
			t.Fatalf("at %v s: %+v, want %d until %v", second, q, left, at(reset))
		}
	}

	// The server has not yet counted the requests that are running. It may have rounded the reset down.
	a, b, c, late := take(t, p, 0), take(t, p, 0), take(t, p, 0), take(t, p, 0)
	finish(p, a, 1, hourly+"Remaining=5 Reset=100")
	want(1, 2, 102)

	// Responses out of order can only lower the count, and bring the end nearer.
	finish(p, b, 2, hourly+"Remaining=9 Reset=100")
	want(2, 2, 102)
	finish(p, c, 2, hourly+"Remaining=2 Reset=98")
	want(2, 1, 101)

	finish(p, take(t, p, 3), 3, hourly+"Remaining=0 Reset=97")
	want(3, 0, 101)
	wantHeld(t, p, 4, 97*time.Second)

	want(101, 10, 3701)
	finish(p, late, 102, hourly+"Remaining=0 Reset=1")
	want(102, 10, 3701)

	// A later end is that of a new window.
	finish(p, take(t, p, 200), 200, hourly+"Remaining=10 Reset=3502")
	want(200, 9, 3701)
	finish(p, take(t, p, 201), 201, hourly+"Remaining=10 Reset=3502")
	want(201, 10, 3704)
}

func TestQuotaThatIsNotShown(t *testing.T) {
	for text, hold := range map[string]time.Duration{
		"200 Remaining=0 Reset=9":                         10 * time.Second,
		"200 Limit=5 Period=1 Remaining=0 Reset=1":        0,
		"200 Limit=5 Period=3600 Remaining=0 Reset=86401": 0,
	} {
		p := New(0)
		finish(p, take(t, p, 0), 0, text)

		if got, _ := p.Outlook(noon); got != hold || p.Quota(noon) != nil {
			t.Errorf("%s: held for %v with %+v, want %v", text, got, p.Quota(noon), hold)
		}
		take(t, p, 10)
		take(t, p, 11)
	}
}

// X-Runtime shows when the server counted a request. It lets one more than its limit pass.
func TestRequestsThatArriveTogetherDelayTheNext(t *testing.T) {
	for _, lastRuntime := range []string{"0.3", "0.8"} {
		p := answered(t, 2)
		a, b, c := take(t, p, 0), take(t, p, 0.6), take(t, p, 1.2)
		finish(p, a, 2.5, "200 X-Runtime=0.1")
		finish(p, b, 2.5, "200 X-Runtime=0.2")
		finish(p, c, 2.5, "200 X-Runtime="+lastRuntime)

		if lastRuntime == "0.3" {
			wantHeld(t, p, 2.75, 450*time.Millisecond)
		} else {
			take(t, p, 2.75)
		}
	}
}

func TestTrialGoesAloneForFiveSeconds(t *testing.T) {
	p := New(0)
	finish(p, take(t, p, 0), 0, "429 Retry-After=10")

	trial := take(t, p, 10)
	wantHeld(t, p, 14.9, time.Second)
	second := take(t, p, 15)

	changed := finish(p, trial, 16, "200")
	if until, status := p.Paused(); !trial.Trial || !second.Trial || !changed || !until.IsZero() || status != 0 {
		t.Errorf("paused until %v after %d", until, status)
	}
}

func TestPauseAfterRequestsInFlight(t *testing.T) {
	for responses, want := range map[string]string{ // the end, the status, and which responses began the pause
		"503 Retry-After=9":                       "0s 0 []",
		"503,503":                                 "0s 0 []",
		"503 Retry-After=9,503 Retry-After=9":     "10s 503 [1]",
		"503 Retry-After=9,200,503 Retry-After=9": "0s 0 []",
		"429 Retry-After=9,429 Retry-After=20":    "21s 429 [0]",
		"429 Retry-After=9,429 Retry-After=2":     "9s 429 [0]",
		"429 Retry-After=9,403 Retry-After=8":     "9s 429 [0]",
		"429 Retry-After=9,403":                   "9s 429 [0]",
		"429 Retry-After=9,200":                   "9s 429 [0]",
		"403,403,403":                             "1m0s 403 [0]",
		"429 Retry-After=999999":                  "24h0m0s 429 [0]",
	} {
		p, texts := answered(t, 0), strings.Split(responses, ",")
		var permits []*Permit
		for range texts {
			permits = append(permits, take(t, p, 0))
		}

		var began []int
		for i, text := range texts {
			if finish(p, permits[i], float64(i), text) {
				began = append(began, i)
			}
		}

		until, status := p.Paused()
		if got := fmt.Sprint(max(until.Sub(noon), 0), status, began); got != want {
			t.Errorf("%s: %s, want %s", responses, got, want)
		}
	}
}

func TestBanCountsOnceForRequestsInFlight(t *testing.T) {
	p := answered(t, 0)
	a, b := take(t, p, 0), take(t, p, 0)
	finish(p, a, 0, "403")
	finish(p, b, 0, "403")

	finish(p, take(t, p, 60), 60, "403")
	wantHeld(t, p, 60, 2*time.Minute)
}
