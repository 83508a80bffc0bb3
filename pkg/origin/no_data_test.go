package origin

import (
	"context"
	"fmt"
	"net/http"
	"net/netip"
	"testing"

	"mirrornet/pkg/origin/ensembl"
	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/protocol/header"
)

func TestFirstPullHandsOverItsListeners(t *testing.T) {
	pull := apispec.Pull{Serial: 7, Done: 41, Total: 100}
	early, err := ListenDuringFirstPull(ServeConfig{Listen: "127.0.0.1:0", Admin: "127.0.0.1:0"},
		func() apispec.Pull { return pull })
	if err != nil {
		t.Fatal(err)
	}

	public, admin := early.Addr(), early.server.AdminAddr()
	expect := func(at netip.AddrPort, path string, status int, progress string) {
		t.Helper()
		r, err := http.Get(fmt.Sprint("http://", at, path))
		if err != nil {
			t.Fatal(err)
		}
		r.Body.Close()

		if got := r.Header.Get(header.Pull); r.StatusCode != status || got != progress {
			t.Errorf("%s: %d with %q, want %d with %q", path, r.StatusCode, got, status, progress)
		}
	}

	expect(public, apispec.WellKnown, 503, pull.Field())
	expect(public, "/-/healthz", 503, pull.Field())
	expect(admin, "/readyz", 503, pull.Field())
	expect(admin, "/livez", 200, "")

	h, err := New(Config{Modules: []ensembl.Module{testModule()}, Upstream: http.NotFoundHandler()})
	if err != nil {
		t.Fatal(err)
	}
	s, err := early.Finish(h)
	if err != nil {
		t.Fatal(err)
	}

	ctx, stop := context.WithCancel(t.Context())
	ended := make(chan error)
	go func() { ended <- s.Run(ctx) }()

	expect(public, "/-/healthz", 200, "")
	expect(admin, "/readyz", 200, "")

	stop()
	if err := <-ended; err != nil {
		t.Error(err)
	}
}
