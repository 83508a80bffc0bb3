package upstream

import (
	"io"
	"net/http"
	"strconv"
	"strings"
	"testing"
	"testing/synctest"
	"time"
)

// limited is an API with a rate limit of fixed windows.
type limited struct {
	limit  int
	period time.Duration
	window time.Time
	used   int
	total  int
	refuse int
	silent bool // it does not announce the limit
}

func (l *limited) RoundTrip(r *http.Request) (*http.Response, error) {
	now := time.Now()
	if w := now.Truncate(l.period); w != l.window {
		l.window, l.used = w, 0
	}
	l.used++
	reset := l.window.Add(l.period).Sub(now).Seconds()
	h := http.Header{"Content-Type": {"application/json"}}
	if !l.silent {
		h.Set("X-RateLimit-Limit", strconv.Itoa(l.limit))
		h.Set("X-RateLimit-Remaining", strconv.Itoa(max(0, l.limit-l.used)))
		h.Set("X-RateLimit-Reset", strconv.FormatFloat(reset, 'f', 3, 64))
		h.Set("X-RateLimit-Period", strconv.FormatFloat(l.period.Seconds(), 'f', 0, 64))
	}
	resp := &http.Response{StatusCode: 200, Header: h, Body: io.NopCloser(strings.NewReader("{}")), Request: r}
	if l.used > l.limit {
		l.refuse++
		resp.StatusCode = 429
		h.Set("Retry-After", strconv.Itoa(int(reset)+1))
		return resp, nil
	}
	l.total++
	return resp, nil
}

func TestPaceStaysUnderTheAnnouncedLimit(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		api := &limited{limit: 10, period: 10 * time.Second}
		tr := newMirror(t, Config{Base: api})
		good, told := 0, 0
		for i := range 100 {
			switch resp := get(t, tr, "/thing/"+strconv.Itoa(i)); resp.StatusCode {
			case 200:
				good++
			case 429:
				told++
				if resp.Header.Get("Retry-After") == "" {
					t.Fatal("429 without Retry-After")
				}
				<-time.After(time.Second)
			default:
				t.Fatalf("a client got %d", resp.StatusCode)
			}
		}
		if api.refuse > 1 || good < 50 {
			t.Errorf("the API refused %d; %d good, %d told to wait", api.refuse, good, told)
		}
	})
}

// After an unannounced 429 with a short delay, the request is retried and succeeds.
func TestUnannouncedLimit(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		api := &limited{limit: 2, period: time.Second, silent: true}
		tr := newMirror(t, Config{Base: api})
		for i := range 20 {
			if resp := get(t, tr, "/thing/"+strconv.Itoa(i)); resp.StatusCode != 200 {
				t.Errorf("request %d: %d", i, resp.StatusCode)
			}
		}
	})
}

func TestLongLimitGivesStaleOr429(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		api := &limited{limit: 1, period: time.Hour, silent: true}
		tr := newMirror(t, Config{Base: api})
		get(t, tr, "/thing/kept")
		<-time.After(2 * time.Minute) // past its freshness
		if resp := get(t, tr, "/thing/kept"); resp.StatusCode != 200 ||
			!strings.Contains(resp.Header.Get("Cache-Status"), "fwd=stale") {
			t.Errorf("kept: %d %v", resp.StatusCode, resp.Header)
		}
		begin := time.Now()
		resp := get(t, tr, "/thing/new")
		after, _ := strconv.Atoi(resp.Header.Get("Retry-After"))
		if resp.StatusCode != 429 || after < 3000 || time.Since(begin) > 2*time.Second {
			t.Errorf("new: %d after %s, Retry-After %d", resp.StatusCode, time.Since(begin), after)
		}
		if api.refuse != 1 {
			t.Errorf("the API got %d requests beyond its limit, want 1", api.refuse)
		}
	})
}

// MaxWait limits the time in the queue. The API's response time does not count.
func TestMaxWait(t *testing.T) {
	for maxWait, want := range map[time.Duration]int{3 * time.Second: 429, 5 * time.Second: 200, 0: 200} {
		synctest.Test(t, func(t *testing.T) {
			refusals := 1
			tr := newMirror(t, Config{MaxWait: maxWait, Base: roundTrip(func(r *http.Request) (*http.Response, error) {
				time.Sleep(8 * time.Second)

				resp := reply200(r)
				if r.URL.Path != pingPath && refusals > 0 {
					refusals--
					resp.StatusCode, resp.Header = 429, http.Header{"Retry-After": {"5"}}
				}
				return resp, nil
			})})

			if got := get(t, tr, "/thing/x").StatusCode; got != want {
				t.Errorf("MaxWait %s: %d, want %d", maxWait, got, want)
			}
		})
	}
}
