package origin

import (
	"bytes"
	"context"
	"net/http"
	"net/http/httptest"
	"sync"
	"testing"
	"testing/synctest"

	"mirrornet/pkg/origin/ensembl"
	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/util/limit/fairqueue"
)

// busyModule has a blocking endpoint, a fast one, a canary and one with a long response.
func busyModule(entered chan<- bool, leave <-chan bool) ensembl.Module {
	endpoint := func(id string, canaries []string, handle func(context.Context) (ensembl.Answer, error)) ensembl.Endpoint {
		return ensembl.Endpoint{Spec: apispec.Endpoint{ID: id, Path: "/" + id, Method: "GET", Group: "Things",
			Summary: "A thing",
			Formats: []string{apispec.JSON, apispec.Plain}, Freshness: fresh, Canaries: canaries},
			Handle: func(ctx context.Context, _ ensembl.Call) (ensembl.Answer, error) { return handle(ctx) }}
	}
	one := func(context.Context) (ensembl.Answer, error) { return ensembl.Answer{Value: 1}, nil }
	costly := func(context.Context) (ensembl.Answer, error) {
		entered <- true
		<-leave
		return ensembl.Answer{Value: 1}, nil
	}
	return ensembl.Module{Name: "busy", Endpoints: []ensembl.Endpoint{
		endpoint("costly", nil, costly), endpoint("dear", nil, costly), endpoint("cheap", nil, one),
		endpoint("ping", []string{"/ping"}, one),
		endpoint("long", nil, func(context.Context) (ensembl.Answer, error) {
			return ensembl.Answer{Text: bytes.Repeat([]byte("x"), 2<<20)}, nil
		}),
	}}
}

func TestOneEndpointLeavesRoomForOthers(t *testing.T) {
	entered, leave := make(chan bool), make(chan bool)
	h, err := New(Config{Modules: []ensembl.Module{busyModule(entered, leave)}, Genome: tiny(t), Workers: 4,
		MaxConcurrent: 8})
	if err != nil {
		t.Fatal(err)
	}
	var busy sync.WaitGroup
	var refused sync.WaitGroup
	ended := make(chan int, 5)
	for range 5 { // one more than the endpoint's limit
		refused.Go(func() { ended <- request(h, "GET", "/costly", "").Code })
	}
	for range 2 { // the worker limit
		<-entered
	}
	if code := <-ended; code != http.StatusServiceUnavailable {
		t.Errorf("over the endpoint's limit: %d", code)
	}
	if w := request(h, "GET", "/cheap", ""); w.Code != http.StatusOK {
		t.Errorf("another endpoint: %d %s", w.Code, w.Body)
	}
	for range 4 {
		busy.Go(func() { request(h, "GET", "/dear", "") })
	}
	for range 2 {
		<-entered
	}
	if w := request(h, "GET", "/ping", ""); w.Code != http.StatusOK { // although all workers are busy
		t.Errorf("a canary: %d %s", w.Code, w.Body)
	}
	if _, err := h.Switch(t.Context(), tinyOf(t, 116)); err != nil {
		t.Errorf("Switch while all workers are busy: %v", err)
	}
	go func() {
		for range entered {
		}
	}()
	close(leave)
	busy.Wait()
	refused.Wait()
	close(entered)
	if w := request(h, "GET", "/cheap", ""); w.Code != http.StatusOK {
		t.Errorf("afterwards: %d %s", w.Code, w.Body)
	}
}

// One client fills an endpoint's queue. Another client is admitted, and gets the next worker but one.
func TestClientsTakeTurns(t *testing.T) {
	genome := tiny(t)

	synctest.Test(t, func(t *testing.T) {
		entered, leave := make(chan bool, 64), make(chan bool)
		h, err := New(Config{Modules: []ensembl.Module{busyModule(entered, leave)}, Genome: genome, Workers: 1,
			MaxConcurrent: 32})
		if err != nil {
			t.Fatal(err)
		}

		ask := func(client string) int {
			w, r := httptest.NewRecorder(), httptest.NewRequest("GET", "/costly?content-type=application/json", nil)
			r.RemoteAddr = client + ":99"
			h.ServeHTTP(w, r)
			return w.Code
		}

		for range 16 {
			go ask("192.0.2.1")
		}
		synctest.Wait()
		if code := ask("192.0.2.1"); code != http.StatusServiceUnavailable {
			t.Errorf("the flooding client got %d", code)
		}

		other := make(chan int, 1)
		go func() { other <- ask("192.0.2.2") }()
		for range 3 {
			synctest.Wait()
			leave <- true
		}
		synctest.Wait()

		if len(other) == 0 || <-other != http.StatusOK {
			t.Error("the other client was refused, or waits behind the flood")
		}
		close(leave)
		synctest.Wait()
	})
}

func TestRefusedRequestKeepsNoSlot(t *testing.T) {
	cfg := Config{MaxConcurrent: 3, Budget: NewBudget(1)}
	a, client := newAdmission(cfg, []apispec.Endpoint{{ID: "a"}, {ID: "b"}}), fairqueue.Client{}

	// An endpoint gets half of the slots, rounded up.
	for i, id := range []string{"a", "a", "a", "b", "b", "b"} {
		if a.enter(id, false, client) != (i < 2 || i == 3) {
			t.Fatalf("request %d is judged wrongly", i)
		}
	}

	a.leave("a", false, client)
	if !a.enter("b", false, client) {
		t.Error("the refused requests have kept the slots of their endpoint")
	}
}
