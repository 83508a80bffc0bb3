package all_test

import (
	"bytes"
	"context"
	"encoding/json"
	"io"
	"math/rand/v2"
	"net/http"
	"runtime"
	"strings"
	"sync/atomic"
	"testing"

	"mirrornet/pkg/genome/genomedb/memory"
	"mirrornet/pkg/origin"
	"mirrornet/pkg/origin/ensembl"
	"mirrornet/pkg/origin/ensembl/all"
	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/test/kit/goldentest"
)

// steppedContext calls step whenever a handler checks whether the client is still there. Each row of a query and each
// cache miss is such a step.
type steppedContext struct {
	context.Context
	step func()
}

func (c steppedContext) Err() error {
	// Package sql has a goroutine for each query, which may run at any later time.
	caller, _, _, _ := runtime.Caller(1)
	if !strings.HasSuffix(runtime.FuncForPC(caller).Name(), "awaitDone") {
		c.step()
	}
	return c.Context.Err()
}

// exampleCall is one published example, ready for its handler.
type exampleCall struct {
	name     string
	endpoint ensembl.Endpoint
	call     ensembl.Call
}

// exampleCalls returns the examples of every endpoint on the sample genome.
func exampleCalls(t *testing.T) (calls []exampleCall) {
	cfg := goldentest.Config(t, all.Modules(), goldentest.SampleGenome(t))
	h, err := origin.New(cfg)
	if err != nil {
		t.Fatal(err)
	}
	index, err := apispec.NewIndex(h.Catalogue())
	if err != nil {
		t.Fatal(err)
	}

	endpoints := map[string]ensembl.Endpoint{}
	for _, m := range cfg.Modules {
		for _, e := range m.Endpoints {
			endpoints[e.Spec.ID] = e
		}
	}

	for _, e := range h.Catalogue().Endpoints {
		for _, x := range e.Examples {
			path, query, _ := strings.Cut(x.Target, "?")
			header := http.Header{"Accept": {x.ContentType}}
			req, _, ok := index.Resolve(e.Method, path, query, header)
			if !ok {
				t.Fatalf("%s has no endpoint", x.Target)
			}
			if req.Streams() { // package origin tests the end of streamed batches
				continue
			}

			call := ensembl.Call{Request: req, Genome: cfg.Genome, Limits: cfg.Limits.WithDefaults(),
				VariantFiles: cfg.VariantFiles, ReferenceSets: cfg.ReferenceSets}
			if x.Body != "" {
				if err := json.Unmarshal([]byte(x.Body), &call.Body); err != nil {
					t.Fatal(err)
				}
			}
			calls = append(calls, exampleCall{e.Method + " " + x.Target, endpoints[e.ID], call})
		}
	}
	return calls
}

// run returns the whole answer in some fixed form.
func (x exampleCall) run(ctx context.Context) ([]byte, error) {
	a, err := x.endpoint.Handle(ctx, x.call)
	if err != nil {
		return nil, err
	}

	out := bytes.NewBuffer(bytes.Clone(a.Text))
	switch {
	case a.Stream != nil:
		err = a.Stream.Write(ctx, out)
	case a.Series != nil:
		err = a.Series.Each(ctx, func(_ string, value any) error { return writeValue(ctx, out, value) })
	default:
		err = writeValue(ctx, out, a.Value)
	}
	return out.Bytes(), err
}

func writeValue(ctx context.Context, w io.Writer, value any) error {
	switch v := value.(type) {
	case ensembl.LongText:
		return v.Write(ctx, w)
	case ensembl.JSONAppender:
		_, err := w.Write(v.AppendJSON(nil))
		return err
	}
	return json.NewEncoder(w).Encode(value)
}

// runCold runs an example with empty caches, and calls step with the number of each check of its context.
func (x exampleCall) runCold(ctx context.Context, step func(n int64)) (answer []byte, steps int64, err error) {
	evictAll()

	var count atomic.Int64
	answer, err = x.run(steppedContext{ctx, func() { step(count.Add(1)) }})
	return answer, count.Load(), err
}

func evictAll() {
	budget := memory.SetBudget(0)
	memory.SetBudget(budget)
}

// Wherever the client leaves, every endpoint stops soon. It gives no partial answer and caches nothing incomplete.
func TestWorkEndsWhenTheClientLeaves(t *testing.T) {
	const maxLaterSteps = 12 // some handlers try a few queries before they look at the errors
	attempts := 8
	if testing.Short() {
		attempts = 3
	}

	rnd := rand.New(rand.NewPCG(1, 2))
	for _, x := range exampleCalls(t) {
		want, total, err := x.runCold(t.Context(), func(int64) {})
		if err != nil {
			t.Fatalf("%s: %v", x.name, err)
		}

		for range min(attempts, int(total)) {
			leaveAt := 1 + rnd.Int64N(total)
			ctx, leave := context.WithCancel(t.Context())
			got, steps, err := x.runCold(ctx, func(n int64) {
				if n == leaveAt {
					leave()
				}
			})
			leave()

			if err == nil && !bytes.Equal(got, want) {
				t.Errorf("%s: a client that leaves at step %d of %d gets another answer: %.200s", x.name, leaveAt, total, got)
			}
			if steps > leaveAt+maxLaterSteps {
				t.Errorf("%s: the client left at step %d of %d, and work went on until %d", x.name, leaveAt, total, steps)
			}

			got, err = x.run(t.Context())
			if err != nil || !bytes.Equal(got, want) {
				t.Errorf("%s: after a client left at step %d of %d: %v, %.200s", x.name, leaveAt, total, err, got)
			}
		}
	}
}

// Answers do not depend on what the caches hold, even if entries are evicted in the middle of a request.
func TestEvictionChangesNoAnswer(t *testing.T) {
	for _, x := range exampleCalls(t) {
		want, err := x.run(t.Context())
		if err != nil {
			t.Fatalf("%s: %v", x.name, err)
		}

		for _, every := range []int64{1, 7} {
			got, _, err := x.runCold(t.Context(), func(n int64) {
				if n%every == 0 {
					evictAll()
				}
			})
			if err != nil || !bytes.Equal(got, want) {
				t.Errorf("%s, evicting at every %d steps: %v, %.200s", x.name, every, err, got)
			}
		}
	}
}
