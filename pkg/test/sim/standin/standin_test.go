package standin

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"
)

var echo = http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
	w.Header().Set("Content-Type", "text/plain")
	w.Header().Set("Cache-Control", "max-age=60")
	w.Header().Set("Ensembl-Release", "115")
	fmt.Fprint(w, r.URL.RequestURI())
})

// ask returns the status 0 if the connection breaks.
func ask(ctx context.Context, through http.RoundTripper, url, body string) (int, http.Header, string) {
	method := http.MethodGet
	if body != "" {
		method = http.MethodPost
	}

	r, _ := http.NewRequestWithContext(ctx, method, url, strings.NewReader(body))
	response, err := (&http.Client{Transport: through}).Do(r)
	if err != nil {
		return 0, nil, ""
	}
	defer response.Body.Close()

	text, err := io.ReadAll(response.Body)
	if err != nil {
		return 0, nil, ""
	}

	return response.StatusCode, response.Header, string(text)
}

func TestResponses(t *testing.T) {
	origin := httptest.NewServer(echo)
	defer origin.Close()

	s := Start(Config{Origin: Proxy(origin.URL), PerSecond: -1, MaxPost: 2})
	defer s.Close()
	s.SetRelease(116, nil)

	archive := httptest.NewServer(Archive(s.URL))
	defer archive.Close()

	for _, c := range []struct {
		url, body string
		fault     *Fault
		status    int
		text      string
	}{
		{s.URL + "/lookup/id/A?a=1;b=2", "", nil, 200, "/lookup/id/A?a=1;b=2"},
		{archive.URL + "/lookup/id/B", "", nil, 200, "/lookup/id/B"},
		{s.URL + "/.well-known/catalogue.json", "", nil, 404, "page not found"},
		{s.URL + "/variation/human/gene/BRAF", "", nil, 400, "gene not found for human"},
		{s.URL + "/variation/human/rs699", "", nil, 200, "rs699"},
		{s.URL + "/info/data", "", nil, 200, `{"releases":[116]}`},
		{s.URL + "/lookup/id", `{"ids":["C","D","E"]}`, nil, 400, "3 elements but a limit of 2"},
		{s.URL + "/info/ping", "", DatabaseError, 400, "Could not connect"},
		{s.URL + "/info/ping", "", TruncatedBody, 0, ""},
		{s.URL + "/info/ping", "", BrokenConnection, 0, ""},
	} {
		s.FailNext(c.fault)

		status, header, text := ask(t.Context(), &http.Transport{DisableKeepAlives: true}, c.url, c.body)
		if status != c.status || !strings.Contains(text, c.text) {
			t.Errorf("%s: %d %q, want %d %q", c.url, status, text, c.status, c.text)
		}
		if header.Get("Cache-Control") != "" || header.Get("Ensembl-Release") != "" {
			t.Errorf("%s has the origin's headers: %v", c.url, header)
		}
	}

	ids := s.Log().Under("/lookup").IDs()
	if !slices.Equal(ids, []string{"A", "B", "C", "D", "E"}) {
		t.Errorf("logged IDs: %v", ids)
	}
}

func TestRateLimits(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := New(Config{Origin: echo, PerHour: 18, HourLeft: time.Minute})
		check := func(want string) {
			t.Helper()

			status, h, _ := ask(t.Context(), s, "http://server/info/ping", "")
			got := fmt.Sprintf("%d left=%s retry=%s", status, h.Get("X-RateLimit-Remaining"), h.Get("Retry-After"))
			if got != want {
				t.Errorf("got %s, want %s", got, want)
			}
		}

		for i := range 16 {
			check(fmt.Sprintf("200 left=%d retry=", 17-i))
		}
		check("429 left=1 retry=2")

		time.Sleep(time.Second)
		check("200 left=0 retry=")
		check("429 left=0 retry=60")

		time.Sleep(time.Minute)
		check("200 left=17 retry=")
	})
}

func TestOutages(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := New(Config{Origin: echo})
		for state, want := range map[State]int{Up: 200, Down: 0, Unavailable: 503, Hung: 0} {
			s.SetState(state)

			ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
			status, _, _ := ask(ctx, s, "http://server/info/ping", "")
			cancel()

			if status != want {
				t.Errorf("state %d: status %d, want %d", state, status, want)
			}
		}
	})
}

func TestStallsLastUntilTheClientLeaves(t *testing.T) {
	for _, fault := range []*Fault{LostRequest, StalledBody} {
		synctest.Test(t, func(t *testing.T) {
			s := New(Config{Origin: echo})
			s.FailNext(fault)

			ctx, leave := context.WithCancel(t.Context())
			first := make(chan int, 1)
			go func() {
				status, _, _ := ask(ctx, s, "http://server/info/ping", "")
				first <- status
			}()

			time.Sleep(time.Hour)
			if status, _, _ := ask(t.Context(), s, "http://server/info/ping", ""); status != http.StatusOK {
				t.Errorf("%s: a retry got %d, want 200", fault.Body, status)
			}
			if len(first) > 0 {
				t.Errorf("%s: the request has ended, want it to wait", fault.Body)
			}

			leave()
			if status := <-first; status != 0 {
				t.Errorf("%s: got %d, want no complete response", fault.Body, status)
			}
		})
	}
}

func TestStalledBodySendsItsFirstHalf(t *testing.T) {
	s := Start(Config{Origin: echo})
	defer s.Close()
	s.FailNext(StalledBody)

	response, err := http.Get(s.URL + "/info/ping")
	if err != nil {
		t.Fatal(err)
	}
	defer response.Body.Close()

	half := make([]byte, response.ContentLength/2)
	if _, err := io.ReadFull(response.Body, half); err != nil || string(half) != "/info" {
		t.Errorf(`/info/ping begins with %q (%v), want "/info"`, half, err)
	}
}

func TestShareOfErrors(t *testing.T) {
	s := New(Config{Origin: echo, PerSecond: -1, ServerErrors: 0.1})
	for range 1000 {
		ask(t.Context(), s, "http://server/info/ping", "")
	}

	good := s.Log().Count(http.StatusOK)
	if good < 870 || good > 930 {
		t.Errorf("%d of 1000 responses are good, want about 900", good)
	}
}
