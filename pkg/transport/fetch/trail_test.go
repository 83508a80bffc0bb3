package fetch

import (
	"context"
	"crypto/tls"
	"errors"
	"io"
	"net"
	"net/http"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"mirrornet/pkg/test/sim/simnet"
	"mirrornet/pkg/transport/link"
	"mirrornet/pkg/transport/trail"
)

// triesOf sends a request, reads its response for up to a minute, and returns its trail.
func triesOf(ctx context.Context, c *Client, sources ...Source) trail.List {
	var own trail.Trail

	a, err := c.Do(trail.With(ctx, &own), sources, Request{Method: http.MethodGet, Target: "/", Repeatable: true})
	if err == nil {
		a.Within(time.Minute)
		io.Copy(io.Discard, a.Response.Body)
		a.Response.Body.Close()
	}
	return own.List("edge", func(name string) string { return name })
}

func TestTrailNamesTheFailureOfAConnection(t *testing.T) {
	dialing := func(err error) error { return &net.OpError{Op: "dial", Err: err} }

	for _, c := range []struct {
		err  error
		want string
	}{
		{dialing(syscall.ECONNREFUSED), "connection_refused"},
		{dialing(syscall.EHOSTUNREACH), "destination_ip_unroutable"},
		{dialing(syscall.EMFILE), "connection_limit_reached"},
		{dialing(syscall.EPERM), "destination_unavailable"},
		{dialing(context.DeadlineExceeded), "connection_timeout"},
		{dialing(&net.DNSError{IsTimeout: true}), "dns_error"},
		{dialError(link.ErrOtherKey), "tls_certificate_error"},
		{dialError(link.ErrDropped), "tls_protocol_error"},
		{dialError(io.EOF), "connection_terminated"},
		{&tls.CertificateVerificationError{Err: errors.New("expired")}, "tls_certificate_error"},
		{&net.OpError{Op: "remote error", Err: errors.New("unrecognized name")}, "tls_alert_received"},
		{&net.OpError{Op: "read", Err: syscall.ECONNRESET}, "connection_terminated"},
		{errors.New("malformed HTTP response"), "http_protocol_error"},
	} {
		synctest.Test(t, func(t *testing.T) {
			fails := transportFunc(func(*http.Request) (*http.Response, error) { return nil, c.err })

			got := triesOf(t.Context(), New(Config{Transport: fails}), madeUpOrigin("a"))
			if len(got.Items) != 1 || got.Items[0].Result != c.want {
				t.Errorf("%v: got %q, want %s", c.err, got, c.want)
			}
		})
	}
}

func TestTrailOfSlowAndBrokenOrigins(t *testing.T) {
	beginsBody := func(then http.HandlerFunc) http.HandlerFunc {
		return func(w http.ResponseWriter, r *http.Request) {
			w.Header().Set("Content-Length", "2")
			io.WriteString(w, "x")
			http.NewResponseController(w).Flush()

			time.Sleep(3 * time.Second)
			then(w, r)
		}
	}

	for want, origin := range map[string]http.HandlerFunc{
		"edge asked a: http_response_timeout after 30000 ms": hangs,
		"edge asked a: 503 after 2000 ms":                    answersAfter(2*time.Second, 503, ""),
		"edge asked a: 700 (invalid) after 0 ms":             answers(700, ""),
		"edge asked a: 200 (body timed out) after 60000 ms":  beginsBody(hangs),
		"edge asked a: 200 (body broke off) after 3000 ms":   beginsBody(func(http.ResponseWriter, *http.Request) {}),

		"edge asked a: 200 after 3000 ms": beginsBody(func(w http.ResponseWriter, _ *http.Request) {
			io.WriteString(w, "y")
		}),
	} {
		simnet.Run(t, func(t *testing.T, n *simnet.Network) {
			if got := triesOf(t.Context(), clientOn(n, Config{}), serve(n, "a", origin)); got.String() != want {
				t.Errorf("got %q, want %q", got, want)
			}
		})
	}
}

func TestTrailListsTheLoserOfAHedge(t *testing.T) {
	simnet.Run(t, func(t *testing.T, n *simnet.Network) {
		got := triesOf(t.Context(), clientOn(n, Config{}), serve(n, "a", hangs), serve(n, "b", answers(200, "")))

		if len(got.Items) != 2 || got.Items[0].Result != "unanswered" || got.Items[1].Result != "200" {
			t.Errorf("got %q", got)
		}
	})
}
