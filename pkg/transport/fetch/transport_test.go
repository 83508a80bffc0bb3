package fetch

import (
	"io"
	"net/http"
	"testing"
	"time"

	"mirrornet/pkg/test/sim/simnet"
)

// A silently dropped connection is soon replaced, in HTTP/1.1 and HTTP/2.
func TestForgottenConnection(t *testing.T) {
	for _, h2 := range []bool{false, true} {
		simnet.Run(t, func(t *testing.T, n *simnet.Network) {
			roots := serveTLS(n.Host("example.com"), h2, func(w http.ResponseWriter, r *http.Request) {
				io.WriteString(w, r.Proto)
			})

			d := dialerOn(n)
			c := New(Config{Pool: poolOf(d, roots)})
			s := Source{Kind: Region, Name: "asia-1", URL: secureOrigin.URL}
			ask := func() (string, error) {
				a, err := c.Do(t.Context(), []Source{s}, Request{Method: "GET", Target: "/", Repeatable: true})
				if err != nil {
					return "", err
				}
				defer a.Response.Body.Close()
				b, err := io.ReadAll(a.Response.Body)
				return string(b), err
			}
			want := "HTTP/1.1"
			if h2 {
				want = "HTTP/2.0"
			}
			if got, err := ask(); got != want || err != nil {
				t.Fatalf("%s %v, want %s", got, err, want)
			}

			n.Between("client", "example.com").Cut()
			d.dial = n.Host("new connections").Dial
			s.Life = 300 * time.Millisecond
			begin, lost := time.Now(), 0
			for {
				got, err := ask()
				if err == nil && got == want {
					break
				}
				if lost++; time.Since(begin) > 20*time.Second {
					t.Fatalf("%s: %d requests failed in %v, with no recovery: %v", want, lost,
						time.Since(begin).Round(time.Second), err)
				}
			}
		})
	}
}
