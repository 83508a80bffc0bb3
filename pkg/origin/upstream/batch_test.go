package upstream

import (
	"fmt"
	"io"
	"net/http"
	"strings"
	"testing"
	"time"

	"mirrornet/pkg/cache/batch/elements"
	"mirrornet/pkg/cache/respond"
	"mirrornet/pkg/cache/store/memory"
	"mirrornet/pkg/origin/upstream/batches"
	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/protocol/header"
	"mirrornet/pkg/test/kit/race"
	"mirrornet/pkg/test/sim/standin"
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

func TestLongBatchIsJoinedFromTheStore(t *testing.T) {
	race.SkipCostly(t)

	result := `{"found":"` + strings.Repeat("x", elements.MaxBytes/3) + `"}`
	long := func(r standin.Request) *standin.Fault {
		if len(r.IDs) == 0 {
			return nil
		}
		return &standin.Fault{Status: 200, ContentType: apispec.JSON, Body: result}
	}

	roomy := func(c *Config) { c.Tiers.Memory = memory.New(memory.Config{Bytes: 256 << 20}) }
	withMirror(t, standin.Config{Hook: long}, roomy, func(m *mirrored) {
		for _, id := range []string{"A", "B", "C", "D"} {
			m.get("/lookup/id/" + id)
		}
		m.ResetLog()

		want := fmt.Sprintf(`{"A":%[1]s,"B":%[1]s,"C":%[1]s,"D":%[1]s}`, result)
		for query, want := range map[string]string{"": want, "?callback=f": "f(" + want + ");"} {
			for _, coding := range []string{"", "gzip"} {
				w := m.post(batchEndpoint{"/lookup/id" + query, "ids"}, "D C B A", "Accept-Encoding", coding,
					header.Elements, elements.Whole, "Accept", map[bool]string{false: apispec.JSON, true: apispec.JSONP}[query != ""])

				content, _ := respond.Decode(coding, io.NopCloser(w.Body))
				if coding == "" {
					content = io.NopCloser(w.Body)
				}

				if got, err := io.ReadAll(content); string(got) != want || err != nil || m.dataRequests() != 0 {
					m.Errorf("%q with coding %q: %d bytes, want %d; %d requests; %v", query, coding, len(got), len(want),
						m.dataRequests(), err)
				}
			}
		}
	})
}
