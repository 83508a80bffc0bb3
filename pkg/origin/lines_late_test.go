package origin

import (
	"io"
	"strings"
	"testing"
	"time"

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
