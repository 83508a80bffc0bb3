package upstream

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/test/sim/standin"
)

// picky is a server that delays the requests which name the ID "G", and answers all others at once.
type picky struct {
	delay  func(nth int) time.Duration // from 1
	inBody bool                        // the header and the first byte come at once

	mu                   sync.Mutex
	asked, running, most int
}

func (p *picky) install(c *Config) {
	server := c.Base

	c.Base = roundTrip(func(r *http.Request) (*http.Response, error) {
		var body []byte
		if r.Body != nil {
			body, _ = io.ReadAll(r.Body)
			r.Body = io.NopCloser(strings.NewReader(string(body)))
		}
		if !strings.HasSuffix(r.URL.Path, "/G") && !strings.Contains(string(body), `"G"`) {
			return server.RoundTrip(r)
		}

		if !p.inBody {
			if err := p.work(r.Context()); err != nil {
				return nil, err
			}
			return server.RoundTrip(r)
		}

		resp, err := server.RoundTrip(r)
		if err != nil {
			return nil, err
		}

		content := resp.Body
		reader, writer := io.Pipe()
		resp.Body = reader

		go func() {
			io.CopyN(writer, content, 1)
			err := p.work(r.Context())
			if err == nil {
				_, err = io.Copy(writer, content)
			}
			writer.CloseWithError(err)
		}()
		return resp, nil
	})
}

func (p *picky) work(ctx context.Context) error {
	p.mu.Lock()
	p.asked++
	nth := p.asked
	p.mu.Unlock()

	time.Sleep(time.Millisecond) // the request that this one replaces ends

	p.mu.Lock()
	p.running++
	p.most = max(p.most, p.running)
	p.mu.Unlock()

	defer func() {
		p.mu.Lock()
		defer p.mu.Unlock()
		p.running--
	}()

	select {
	case <-time.After(p.delay(nth)):
		return nil
	case <-ctx.Done():
		return ctx.Err()
	}
}

type request struct{ method, target, body string }

var requestsForG = []request{
	{"GET", "/xrefs/id/G", ""},
	{"GET", "/lookup/id/G", ""},
	{"POST", "/lookup/id", `{"ids":["G"]}`},
	{"POST", "/vep/human/region", `{"variants":["G"]}`},
}

// about returns the same request for another ID.
func (r request) about(id string) request {
	return request{r.method, strings.Replace(r.target, "/G", "/"+id, 1), strings.Replace(r.body, "G", id, 1)}
}

// try sends a request from a client that gives up after some time, and reports whether it has got the result.
func (m *mirrored) try(r request, patience time.Duration) bool {
	ctx, cancel := context.WithCancel(m.Context())
	defer time.AfterFunc(patience, cancel).Stop()

	w := m.send(ctx, r.method, r.target, r.body)
	return w.Header().Get("Content-Type") == apispec.JSON && strings.Contains(w.Body.String(), `"found"`)
}

func TestRetryGetsWhatTheServerHasLost(t *testing.T) {
	for _, r := range requestsForG {
		for _, c := range []struct {
			lost                  int
			inBody, otherRequests bool
		}{{lost: 1}, {lost: 1, inBody: true}, {lost: 1, otherRequests: true}, {lost: 2}, {lost: 2, otherRequests: true}} {
			server := &picky{inBody: c.inBody, delay: func(nth int) time.Duration {
				return map[bool]time.Duration{true: time.Hour}[nth <= c.lost]
			}}

			withMirror(t, standin.Config{}, server.install, func(m *mirrored) {
				tries := 1
				for ; !m.try(r, 10*time.Second) && tries < 9; tries++ {
					time.Sleep(200 * time.Millisecond)
					if c.otherRequests {
						m.try(r.about(fmt.Sprint(tries)), time.Second)
					}
				}

				time.Sleep(time.Second)
				server.mu.Lock()
				defer server.mu.Unlock()

				if tries != c.lost+1 || server.most > 2 || server.running != 0 {
					m.Errorf("%v, %+v: try %d succeeded, want %d; %d requests ran at once, and %d are left", r, c, tries,
						c.lost+1, server.most, server.running)
				}
			})
		}
	}
}

func TestClientThatWaitsGetsTheAnswerToARetry(t *testing.T) {
	for _, r := range requestsForG {
		server := &picky{delay: func(nth int) time.Duration { return map[int]time.Duration{1: time.Hour}[nth] }}

		withMirror(t, standin.Config{}, server.install, func(m *mirrored) {
			first := make(chan bool)
			go func() { first <- m.try(r, 11*time.Second) }()

			time.Sleep(10 * time.Second)
			if second, first := m.try(r, time.Second), <-first; !first || !second {
				m.Errorf("%v: the first client has an answer: %t, the second: %t", r, first, second)
			}
		})
	}
}

func TestSlowBatchOutlastsItsRetries(t *testing.T) {
	const needs = 150 * time.Second

	for _, r := range requestsForG {
		// Prompt answers to requests of the same size make a slow one look lost.
		for _, otherRequests := range []bool{false, true} {
			server := &picky{delay: func(int) time.Duration { return needs }}

			withMirror(t, standin.Config{}, server.install, func(m *mirrored) {
				began := time.Now()
				for tries := 1; !m.try(r, 10*time.Second) && time.Since(began) < time.Hour; tries++ {
					if otherRequests {
						m.try(r.about(fmt.Sprint(tries%10)), time.Second)
					}
				}
				took := time.Since(began)

				server.mu.Lock()
				defer server.mu.Unlock()

				if took > needs+3*time.Second || server.most > 2 || server.asked > 5 {
					m.Errorf("%v, with other requests: %t: took %s, want %s; %d requests, %d at once", r, otherRequests, took,
						needs, server.asked, server.most)
				}
			})
		}
	}
}

func TestLostRenewalIsRepeated(t *testing.T) {
	for _, r := range []request{requestsForG[0], requestsForG[2]} {
		server := &picky{delay: func(nth int) time.Duration { return map[int]time.Duration{2: time.Hour}[nth] }}

		// The mirror's clock starts 25 hours ago. Sleeping that long would run thousands of checks.
		var behind atomic.Int64
		behind.Store(int64(25 * time.Hour))

		adjust := func(c *Config) {
			server.install(c)
			c.Now = func() time.Time { return time.Now().Add(-time.Duration(behind.Load())) }
		}

		withMirror(t, standin.Config{}, adjust, func(m *mirrored) {
			m.try(r, time.Second)
			time.Sleep(time.Minute)
			behind.Store(0)

			for range 4 {
				if !m.try(r, time.Second) {
					m.Errorf("%v: the stored response was not served", r)
				}
				time.Sleep(10 * time.Second)
			}

			server.mu.Lock()
			defer server.mu.Unlock()

			if server.asked != 3 || server.running != 0 {
				m.Errorf("%v: %d requests, want 3; %d are left", r, server.asked, server.running)
			}
		})
	}
}
