package origin

import (
	"net/http"
	"net/netip"
	"testing"

	"mirrornet/pkg/internal/turns"
)

func TestDownloadsLeaveRoomForTheAPI(t *testing.T) {
	h := newHandler(t, func(cfg *Config) { cfg.Offer = true })
	const target = "/data/manifest.json.minisig"

	if w := request(h, http.MethodGet, target, ""); w.Code != http.StatusNotFound {
		t.Errorf("a single file publishes something: %d %s", w.Code, w.Body)
	}

	// A client with few requests may exceed the limit, so the test's client takes the slots itself.
	client := turns.ClientOf(netip.MustParseAddr("192.0.2.1"))
	for range maxDownloads {
		if !h.dispatcher.admission.enter(offerID, false, client) {
			t.Fatal("a download below the limit is refused")
		}
	}

	w := request(h, http.MethodGet, target, "")
	if w.Code != http.StatusServiceUnavailable || w.Header().Get("Retry-After") == "" {
		t.Errorf("a download beyond the limit gets %d %v", w.Code, w.Header())
	}
	if w := request(h, http.MethodGet, "/thing/a", ""); w.Code != http.StatusOK {
		t.Errorf("an API request gets %d", w.Code)
	}
}
