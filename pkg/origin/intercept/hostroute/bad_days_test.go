package hostroute

import (
	"fmt"
	"net/http/httptest"
	"testing"
	"testing/synctest"
	"time"

	"mirrornet/pkg/test/sim/standin"
)

func TestScriptGetsNoForeignResponse(t *testing.T) {
	for _, day := range standin.ForeignDays() {
		t.Run(day.Name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				w, server := newWorld(t), humanMock("lab", "116", "GRCh38")
				w.set("lab", server)
				rt := w.router("http://lab")

				w.set("lab", day.Before(server))
				expect(t, rt, lookup, 502, fmt.Sprint("status ", day.Status))

				w.set("lab", server)
				expect(t, rt, lookup, 200, "lab")
			})
		})
	}
}

func TestNextRegionReplacesAForeignResponse(t *testing.T) {
	for _, day := range standin.ForeignDays() {
		t.Run(day.Name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				w, rt := newNetwork(t)
				expect(t, rt, lookup, 200, "near")

				w.set("near", day.Before(nil))
				expect(t, rt, lookup, 200, "middle")

				// This region has not answered before, but it belongs to a server that has.
				w.set("middle", day.Before(nil))
				w.set("far", day.Before(nil))
				time.Sleep(2 * time.Second)
				expect(t, rt, lookup, 200, "canonical")
			})
		})
	}
}

func TestScriptWithALoginGetsItsRedirect(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t)
		w.set("lab", humanMock("lab", "116", "GRCh38"))
		rt := w.router("http://lab")
		w.set("lab", respondWith(302))

		r := httptest.NewRequest("GET", lookup, nil)
		r.Header.Set("Cookie", "session=expired")
		if got := send(rt, r); got.Code != 302 {
			t.Errorf("got %d %s, want the redirect", got.Code, got.Body)
		}
	})
}
