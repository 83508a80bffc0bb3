package upstream

import (
	"fmt"
	"net/http"
	"testing"
	"time"

	"mirrornet/pkg/apispec"
	"mirrornet/pkg/mirrortest/standin"
	"mirrornet/pkg/upstream/internal/batches"
)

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
