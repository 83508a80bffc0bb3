package origin

import (
	"bytes"
	"context"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"mirrornet/pkg/origin/ensembl"
	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/test/kit/race"
	"mirrornet/pkg/util/limit/budget"
)

// smallestBudget belongs to the smallest value of --memory.
const smallestBudget = 32 << 20

// budgetHandlers returns an origin and a mirror that respond to POST /text with length bytes, once ready is closed.
func budgetHandlers(t *testing.T, length int, ready func() <-chan bool) map[string]*Handler {
	text := bytes.Repeat([]byte("x"), length)

	module := ensembl.Module{Name: "text", Endpoints: []ensembl.Endpoint{{
		Spec: apispec.Endpoint{ID: "text", Path: "/text", Method: "POST", Group: "Things", Summary: "A text",
			Formats: []string{apispec.Plain}, Freshness: fresh, Body: &apispec.Body{ListOf: "ids", Safe: true}},
		Handle: func(context.Context, ensembl.Call) (ensembl.Answer, error) {
			<-ready()
			return ensembl.Answer{Text: text}, nil
		},
	}}}
	upstream := http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		<-ready()
		w.Write(text)
	})

	handlers := map[string]*Handler{}
	for name, cfg := range map[string]Config{"origin": {Genome: tiny(t), Workers: 64}, "mirror": {Upstream: upstream}} {
		cfg.Modules, cfg.MaxBodies = []ensembl.Module{module}, smallestBudget

		h, err := New(cfg)
		if err != nil {
			t.Fatal(err)
		}
		handlers[name] = h
	}
	return handlers
}

func atOnce() <-chan bool {
	closed := make(chan bool)
	close(closed)
	return closed
}

// idsOf returns a JSON body of that length.
func idsOf(length int) string { return `{"ids":["` + strings.Repeat("a", length-12) + `"]}` }

func postText(h http.Handler, w http.ResponseWriter, from string, body io.Reader) {
	r := httptest.NewRequest("POST", "/text", body)
	r.RemoteAddr = from + ":1"
	r.Header.Set("Accept", apispec.Plain)
	h.ServeHTTP(w, r)
}

// expectPrompt posts a body of that length, and fails unless it is answered without a wait.
func expectPrompt(t *testing.T, h http.Handler, from string, length int) {
	t.Helper()

	w, began := httptest.NewRecorder(), time.Now()
	postText(h, w, from, strings.NewReader(idsOf(length)))
	if w.Code != http.StatusOK || time.Since(began) > time.Second {
		t.Errorf("%d bytes from %s: %d after %s: %.200s", length, from, w.Code, time.Since(began), w.Body)
	}
}

func TestUnfinishedUploadsDelayNobody(t *testing.T) {
	race.SkipCostly(t)

	for name, h := range budgetHandlers(t, 10, atOnce) {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				var uploads sync.WaitGroup
				defer uploads.Wait()

				for range 40 {
					body, client := io.Pipe()
					defer client.CloseWithError(io.ErrUnexpectedEOF)

					uploads.Go(func() { postText(h, httptest.NewRecorder(), "192.0.2.1", body) })
					client.Write(make([]byte, 1<<20))
				}

				if used := h.cfg.Budget.memory.Used(); used > 40*64<<10 {
					t.Errorf("the uploads hold %d bytes", used)
				}
				expectPrompt(t, h, "192.0.2.1", MaxBody)
			})
		})
	}
}

func TestBodiesBeyondTheBudgetWaitAndAreRefused(t *testing.T) {
	var ready chan bool
	for name, h := range budgetHandlers(t, 10, func() <-chan bool { return ready }) {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				ready = make(chan bool)
				time.AfterFunc(budget.MaxWait+time.Second, func() { close(ready) })

				var uploads sync.WaitGroup
				var responses []*httptest.ResponseRecorder
				for _, from := range []string{"192.0.2.1", "192.0.2.1", "192.0.2.1", "192.0.2.1", "192.0.2.2"} {
					w := httptest.NewRecorder()
					responses = append(responses, w)
					uploads.Go(func() { postText(h, w, from, strings.NewReader(idsOf(1800<<10))) })
					synctest.Wait()
				}
				uploads.Wait()

				for i, want := range []int{200, 200, 503, 503, 200} {
					w := responses[i]
					if w.Code != want || (want != 200 && w.Header().Get("Retry-After") == "") {
						t.Errorf("request %d: %d %v, want %d", i, w.Code, w.Header(), want)
					}
				}
				if used := h.cfg.Budget.memory.Used(); used != 0 {
					t.Errorf("%d bytes are still in use", used)
				}
			})
		})
	}
}

// slowClient blocks writes until the test releases it.
type slowClient struct {
	*httptest.ResponseRecorder
	take <-chan bool
}

func (c slowClient) Write(b []byte) (int, error) {
	<-c.take
	return c.ResponseRecorder.Write(b)
}

func TestUnreadResponsesDelayNobody(t *testing.T) {
	for _, length := range []int{200 << 10, 2 << 20} {
		for name, h := range budgetHandlers(t, length, atOnce) {
			t.Run(name, func(t *testing.T) {
				if testing.Short() && race.Enabled && length > 1<<20 {
					t.Skip("size: 30 responses of 2 MiB with the race detector")
				}

				synctest.Test(t, func(t *testing.T) {
					take := make(chan bool)
					var clients sync.WaitGroup
					for range 30 {
						clients.Go(func() {
							w := slowClient{httptest.NewRecorder(), take}
							postText(h, w, "192.0.2.1", strings.NewReader(idsOf(100<<10)))
							if w.Body.Len() != length {
								t.Errorf("a slow client got %d and %d of %d bytes", w.Code, w.Body.Len(), length)
							}
						})
						time.Sleep(100 * time.Millisecond)
					}

					if used := h.cfg.Budget.memory.Used(); used > smallestBudget*3/4 {
						t.Errorf("unread responses of %d bytes hold %d", length, used)
					}
					expectPrompt(t, h, "192.0.2.1", 100)
					expectPrompt(t, h, "192.0.2.2", MaxBody)

					close(take)
					clients.Wait()
				})
			})
		}
	}
}

func TestWithoutFilesUnreadResponsesAreBounded(t *testing.T) {
	h := budgetHandlers(t, 4<<20, atOnce)["mirror"]
	h.cfg.Budget.disk.Limit = -1

	synctest.Test(t, func(t *testing.T) {
		take, aborted := make(chan bool), make(chan bool, 8)
		var clients sync.WaitGroup
		for range cap(aborted) {
			clients.Go(func() {
				defer func() {
					if recover() == http.ErrAbortHandler {
						aborted <- true
					}
				}()
				postText(h, slowClient{httptest.NewRecorder(), take}, "192.0.2.1", nil)
			})
		}

		time.Sleep(time.Second)
		close(take)
		clients.Wait()
		if len(aborted) != 4 {
			t.Errorf("%d responses were aborted, want the 4 beyond half of the budget", len(aborted))
		}
	})
}

func TestBodyWithTooManyValuesIsRefused(t *testing.T) {
	if race.Enabled {
		t.Skip("it only computes, on one goroutine")
	}

	for body, refused := range map[string]bool{
		`{"ids":[` + strings.Repeat("1,", maxValues) + `1]}`:      true,
		`{"ids":[` + strings.Repeat(`"ab",`, maxValues/2) + `1]}`: false,
		`{"ids":["` + strings.Repeat(`\",:`, maxValues) + `"]}`:   false,
	} {
		if _, err := parseRequest([]byte(body)); (err != nil) != refused {
			t.Errorf("%.20s: %v", body, err)
		}
	}
}

func TestOnlyABudgetLowersAMirrorsSlots(t *testing.T) {
	for want, cfg := range map[int]Config{8192: {MaxBodies: 1 << 20}, 1024: {Budget: NewBudget(32 << 20)}} {
		cfg.Upstream = http.NotFoundHandler()
		cfg.setDefaults()

		if cfg.MaxConcurrent != want {
			t.Errorf("a mirror has %d slots, want %d", cfg.MaxConcurrent, want)
		}
	}
}
