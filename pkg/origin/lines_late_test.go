package origin

import (
	"context"
	"io"
	"net/http"
	"strings"
	"testing"
	"time"

	"mirrornet/pkg/origin/ensembl"
	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/protocol/header"
	"mirrornet/pkg/test/sim/simnet"
)

func TestLineThatTimesOut(t *testing.T) {
	simnet.Run(t, func(t *testing.T, n *simnet.Network) {
		linesServer(t, n, func(c *Config) { c.Timeout = 50 * time.Millisecond })
		const want = `{"input":"late","error":"This line took too long. Request less data at a time."}` + "\n" +
			`{"input":"a"}` + "\n"

		status, got, cut := send(t, n, "/echo", struct{ io.Reader }{strings.NewReader("late\na")})
		if cut != nil || status != 200 || got != want {
			t.Errorf("%d %s, %v\nwant 200 %s", status, got, cut, want)
		}
	})
}

// A header that is sent to show that the origin is alive would lack the verdict.
func TestHeaderWaitsForALateVerdict(t *testing.T) {
	simnet.Run(t, func(t *testing.T, n *simnet.Network) {
		linesServer(t, n, func(c *Config) {
			echo := &c.Modules[0].Endpoints[0]
			plain := echo.Lines

			echo.Lines = func(ctx context.Context, call ensembl.Call) (ensembl.Lines, error) {
				l, err := plain(ctx, call)
				l.Header = func(context.Context, []string, ensembl.Line) ([]byte, error) { return nil, nil }
				l.Inspect = func(context.Context, []ensembl.Line) error {
					time.Sleep(2*headAfter + time.Second)
					return nil
				}
				l.AsksForVerdict = func(comments []string) bool { return len(comments) > 0 }
				l.Verdict = func(context.Context) (string, error) { return "{}", nil }
				return l, err
			}
		})
		client := http.Client{Transport: &http.Transport{DialContext: n.Host("client").Dial}}

		for body, want := range map[string]string{"##judge\na\n": "{}", "a\n": ""} {
			r, _ := http.NewRequestWithContext(t.Context(), http.MethodPost, "http://origin/echo", strings.NewReader(body))
			r.Header.Set("Accept", apispec.NDJSON)

			start := time.Now()
			resp, err := client.Do(r)
			if err != nil {
				t.Fatal(err)
			}

			hasWaited := time.Since(start) > 2*headAfter
			if got := resp.Header.Get(header.Verdict); got != want || hasWaited != (want != "") {
				t.Errorf("%q: the verdict is %q after %v, want %q", body, got, time.Since(start), want)
			}
			io.Copy(io.Discard, resp.Body)
			resp.Body.Close()
		}
	})
}
