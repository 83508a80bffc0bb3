package edge

import (
	"context"
	"net/http"
	"net/http/httptest"
	"os"
	"strings"
	"testing"

	"mirrornet/pkg/cache/httpcache"
	"mirrornet/pkg/edge/miss"
	"mirrornet/pkg/protocol/region"
	"mirrornet/pkg/transport/fetch"
)

// failureOf returns the response to a request that has failed with an error of the edge's own.
func failureOf(r *http.Request, f *failure) *httptest.ResponseRecorder {
	rs := new(responder)
	ex := &exchange{dataset: new(dataset)}

	w := httptest.NewRecorder()
	rs.fail(w, r.WithContext(context.WithValue(r.Context(), exchangeKey{}, ex)), f)
	return w
}

func TestFailureClosesOnlyAConnectionWithUnreadBytes(t *testing.T) {
	for _, c := range []struct {
		method        string
		major, status int
		closes        bool
	}{
		{http.MethodPost, 1, http.StatusRequestTimeout, true},
		{http.MethodConnect, 1, http.StatusMethodNotAllowed, true},
		{http.MethodPost, 2, http.StatusRequestTimeout, false},
		{http.MethodPost, 1, http.StatusBadRequest, false},
	} {
		w := failureOf(&http.Request{Method: c.method, ProtoMajor: c.major}, &failure{status: c.status})
		if closes := w.Header().Get("Connection") == "close"; closes != c.closes {
			t.Errorf("%+v: got %v", c, w.Header())
		}
	}
}

func TestFieldsAndBodyOfAFailure(t *testing.T) {
	refusal := &failure{status: http.StatusMethodNotAllowed, retryAfter: 7}

	for method, hasBody := range map[string]bool{http.MethodGet: true, http.MethodHead: false} {
		w := failureOf(&http.Request{Method: method}, refusal)
		if w.Header().Get("Allow") == "" || w.Header().Get("Retry-After") != "7" || (w.Body.Len() > 0) != hasBody {
			t.Errorf("%s: got %v %q", method, w.Header(), w.Body)
		}
	}
}

func TestFailureIsLoggedWithItsLastSource(t *testing.T) {
	tried := &fetch.Error{Tries: []fetch.Try{{Source: fetch.Source{Name: "a"}}, {Source: fetch.Source{Name: "b"}}}}

	for _, c := range []struct {
		known string
		err   error
		want  string
	}{{"", tried, "b"}, {"known", tried, "known"}, {"", &fetch.Error{}, ""}, {"", fetch.ErrTime, ""}} {
		ex := new(exchange)
		ex.outcome.Source = c.known

		ex.noteFailure(new(failure), fwdMiss, c.err)
		if ex.outcome.Source != c.want {
			t.Errorf("%+v: got %q", c, ex.outcome.Source)
		}
	}
}

func TestBlockedRequestIsNoMiss(t *testing.T) {
	ex := new(exchange)
	ex.noteFailure(&failure{blocked: true}, fwdNone, nil)

	if o := ex.outcome; o.Action != "block" || o.Cache != "" {
		t.Errorf("the action is %q, and the cache's result %q", o.Action, o.Cache)
	}
}

func TestFailuresAreToldApart(t *testing.T) {
	seen := map[string]error{}

	for _, err := range []error{miss.ErrNotCached, miss.ErrOverloaded, miss.ErrOtherData, miss.ErrLostResults,
		miss.ErrNotHeld, httpcache.ErrIncomplete, fetch.ErrRequestBody, fetch.ErrTime, &fetch.Error{}} {
		f, _ := classify(new(http.Request), err)
		if other, exists := seen[f.message]; exists {
			t.Errorf("%v and %v have the same message: %s", err, other, f.message)
		}
		seen[f.message] = err
	}
}

func TestOnlyAClientsOwnTroubleIsNoFailureOfTheMirror(t *testing.T) {
	left, leave := context.WithCancel(t.Context())
	leave()

	if f, _ := classify(new(http.Request).WithContext(left), &fetch.Error{}); f.status != statusClientLeft {
		t.Errorf("a client that has left: got %d", f.status)
	}
	if f, _ := classify(new(http.Request), os.ErrDeadlineExceeded); f.status < http.StatusInternalServerError {
		t.Errorf("a timeout outside the request's body: got %d", f.status)
	}
}

func TestAdviceOnASampleNamesItsDataset(t *testing.T) {
	if got := barredSampleMessage(region.DefaultDataset); strings.Contains(got, "--dataset") {
		t.Errorf("the default dataset: %s", got)
	}
	if got := barredSampleMessage("old"); !strings.HasSuffix(got, "--dataset old") {
		t.Errorf("another dataset: %s", got)
	}
}

func TestWhichFailuresMayBeDueToABarredSample(t *testing.T) {
	for err, want := range map[error]bool{&fetch.Error{}: true, miss.ErrOverloaded: false, fetch.ErrTime: false} {
		if lacksOrigin(classify(new(http.Request), err)) != want {
			t.Errorf("%v: want %t", err, want)
		}
	}
}
