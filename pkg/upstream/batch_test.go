package upstream

import (
	"fmt"
	"net/http"
	"testing"
	"time"

	"mirrornet/pkg/apispec"
	"mirrornet/pkg/internal/httpcache"
	"mirrornet/pkg/mirrortest/standin"
	"mirrornet/pkg/rfc9111"
	"mirrornet/pkg/store"
	"mirrornet/pkg/upstream/internal/batches"
)

func TestWhichStoredResponseFillsASlot(t *testing.T) {
	stored := func(status int, body string, age time.Duration) *httpcache.Response {
		f := &httpcache.Response{Entry: &store.Response{Status: status, Header: http.Header{},
			Body: store.NewBody([]byte(body))}}
		f.Reuse.Age, f.Reuse.StaleIfError, f.Reuse.Verdict = age, age < time.Hour, rfc9111.Fresh
		if age > 0 {
			f.Reuse.Verdict = rfc9111.Validate
		}
		return f
	}

	for _, c := range []struct {
		name    string
		offered *httpcache.Response
		want    string
	}{
		{"nothing", nil, "held false"},
		{"fresh", stored(200, "new", 0), "new true"},
		{"younger", stored(200, "new", time.Second), "new false"},
		{"older", stored(200, "new", 2*time.Minute), "held false"},
		{"a fresh absence", stored(200, "", 0), "held false"},
		{"a fresh error", stored(400, "new", 0), "held false"},
	} {
		var s slot
		s.offer(stored(200, "held", time.Minute), apispec.JSON)
		s.offer(c.offered, apispec.JSON)

		if got := fmt.Sprint(string(s.Body), " ", s.current); got != c.want {
			t.Errorf("%s: %s, want %s", c.name, got, c.want)
		}
	}
}

func TestOneUnstorableElementMakesItsBatchUnstorable(t *testing.T) {
	lasting, unstorable := http.Header{"Cache-Control": {"max-age=9"}}, http.Header{"Cache-Control": {"no-store"}}
	b := &batch{slots: []slot{{header: lasting}, {header: unstorable}, {header: lasting}}}

	joined := lasting.Clone()
	b.joinLabels(joined)
	if joined.Get("Cache-Control") != "no-store" {
		t.Errorf("%v", joined)
	}
}

func TestBatchHasTheLifetimeOfItsNewestElement(t *testing.T) {
	inLab(t, func(l *lab) {
		l.release.Store(116)
		l.transport.CheckRelease(l.Context())

		time.Sleep(110 * time.Second)
		wantFields(l.T, l.lookUp("A"), 200, "Cache-Control", probationFreshness)
		time.Sleep(15 * time.Second)

		for _, ids := range []string{"A B", "B A"} {
			wantFields(l.T, l.post(ids), 200, "Cache-Control", "public, max-age=86400, stale-if-error=86400", "Age", "15")
		}
	})
}

func TestWhatGETsDoAfterARejectedPOST(t *testing.T) {
	element := &batches.Element{ID: "A", Rule: batches.RuleOf("/lookup/id")}
	jobs := []*job{{element: element}, {element: element}}

	for status, alone := range map[int]bool{400: false, 403: true, 404: true, 405: true, 413: false, 501: true} {
		shares := new(sender).shares(jobs, []string{"A"}, outcome{resp: &http.Response{StatusCode: status}})
		divided := shares[0].part != shares[1].part
		if shares[0].alone != alone || shares[1].alone != alone || divided == alone {
			t.Errorf("%d: %+v", status, shares)
		}
	}
}

func TestElementLacksTheFieldsOfItsWholeBatch(t *testing.T) {
	whole := http.Header{"Etag": {`"a"`}, "Content-Location": {"/a"}, "Content-Length": {"99"}, "Content-Type": {"a/b"}}
	h := elementResponse(nil, whole, []byte("{}")).Header
	h.Del("Cache-Status")

	if got := fmt.Sprint(h); got != "map[Content-Length:[2] Content-Type:[a/b]]" || len(whole) != 4 {
		t.Error(got)
	}
}

func TestBatchThatIsStoredWholeIsNotSentAgain(t *testing.T) {
	const body = `[{"id":"other"}]`
	hook := func(r standin.Request) *standin.Fault {
		return map[string]*standin.Fault{http.MethodPost: {Status: 200, ContentType: apispec.JSON, Body: body}}[r.Method]
	}

	withMirror(t, standin.Config{Hook: hook}, nil, func(m *mirrored) {
		archive := batchEndpoint{"/archive/id", "id"}
		m.post(archive, "A B")
		m.wantResults(m.get("/archive/id/A"), 1)

		m.ResetLog()
		if w := m.post(archive, "A B"); w.Body.String() != body || m.dataRequests() != 0 {
			m.Errorf("%s after %d requests", w.Body, m.dataRequests())
		}
	})
}
