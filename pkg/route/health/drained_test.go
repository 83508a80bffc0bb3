package health

import (
	"io"
	"net/http"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"mirrornet/pkg/test/sim/simnet"
)

func TestDrainedEdgeStillReportsOnItsOrigins(t *testing.T) {
	simnet.Run(t, func(t *testing.T, n *simnet.Network) {
		var answer atomic.Value
		n.Host("a").Serve(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
			body := answer.Load().(string)
			if strings.Contains(body, "draining") {
				w.WriteHeader(http.StatusServiceUnavailable)
			}
			io.WriteString(w, `{"process":"1",`+body+`}`)
		}))
		answer.Store(`"state":"draining","warming":true`)
		h := newOn(n, Config{Targets: func() []Target { return []Target{edge("a")} }})
		go h.Run(t.Context())

		type seen struct {
			state             State
			drained, noOrigin bool
		}
		for _, step := range []struct {
			name, answer string
			want         seen
		}{
			{"it starts", `"state":"draining","warming":true`, seen{Draining, false, false}},
			{"it serves", `"state":"serving"`, seen{Serving, false, false}},
			{"it is drained", `"state":"draining"`, seen{Draining, true, false}},
			{"it loses its origin", `"state":"draining","no_origin":true`, seen{Draining, true, true}},
			{"it gets it back", `"state":"draining"`, seen{Draining, true, false}},
			{"it is resumed", `"state":"serving"`, seen{Serving, false, false}},
			{"it is drained again", `"state":"draining"`, seen{Draining, true, false}},
			{"its second return must wait", `"state":"serving"`, seen{Draining, true, false}},
		} {
			answer.Store(step.answer)
			time.Sleep(10 * time.Second)

			s := h.View().Status["a"]
			if got := (seen{s.State, s.Drained, s.NoOrigin}); got != step.want {
				t.Errorf("%s: %+v, want %+v", step.name, got, step.want)
			}
		}
	})
}
