//go:build linux

package world

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"net/http"
	"slices"
	"strings"
	"sync"
	"time"

	"mirrornet/pkg/protocol/apispec"
)

// A call is an API request. With a body, its method is POST.
type call struct {
	target, body string
}

// A reply is a host's response to a call.
type reply struct {
	call
	host       *host
	begin, end time.Time
	status     int
	header     http.Header
	text       []byte
	err        error
}

// send makes a call to a node's regional hostname, or to an origin. The client decides how it gets there.
func send(client *http.Client, to *host, c call) reply {
	r := reply{call: c, host: to, begin: time.Now()}
	r.err = r.exchange(client)
	r.end = time.Now()
	return r
}

func (r *reply) exchange(client *http.Client) error {
	method := http.MethodGet
	if r.body != "" {
		method = http.MethodPost
	}

	req, err := http.NewRequest(method, "http://"+r.host.name+":80"+r.target, strings.NewReader(r.body))
	if err != nil {
		return err
	}
	req.Header.Set("Content-Type", apispec.JSON)
	if r.host.region != "" {
		req.Host = siteOf(r.host.region).host()
	}

	resp, err := client.Do(req)
	if err != nil {
		return err
	}
	defer resp.Body.Close()

	r.status, r.header = resp.StatusCode, resp.Header
	r.text, err = io.ReadAll(resp.Body)
	return err
}

func (r reply) took() time.Duration { return r.end.Sub(r.begin) }
func (r reply) succeeded() bool     { return r.err == nil && r.status == http.StatusOK }
func (r reply) release() string     { return r.header.Get("Ensembl-Release") }
func (r reply) cacheStatus() string { return strings.Join(r.header["Cache-Status"], ", ") }
func (r reply) count(s string) int  { return bytes.Count(r.text, []byte(s)) }
func (r reply) has(s string) bool   { return r.count(s) > 0 }

// unavailable reports whether the reply tells a client to try again later.
func (r reply) unavailable() bool {
	return r.err == nil && r.status >= http.StatusBadGateway && r.status <= http.StatusGatewayTimeout
}

func (r reply) String() string {
	return fmt.Sprintf("%s at %s, %s long: %s %s: status %d, release %q, Cache-Status %q, error %v: %.120s",
		r.host.name, r.begin.Format("15:04:05.000"), short(r.took()), r.target, r.body, r.status, r.release(),
		r.cacheStatus(), r.err, r.text)
}

// repeat runs loops that each send calls to one node from inside its namespace, with a pause between them. next gets
// a number that no other call of the loop has. stop ends the loops and returns all replies.
func (w *World) repeat(client *http.Client, nodes []*host, next func(n int) call) (stop func() []reply) {
	ctx, cancel := context.WithCancel(w.t.Context())
	replies := make([][]reply, len(nodes))

	var loops sync.WaitGroup
	for i, h := range nodes {
		loops.Go(func() {
			for n := i; ctx.Err() == nil; n += len(nodes) {
				replies[i] = append(replies[i], send(client, h, next(n)))
				wait(pause(sampleEvery))
			}
		})
	}

	stop = func() []reply {
		cancel()
		loops.Wait()
		return slices.Concat(replies...)
	}
	w.t.Cleanup(func() { stop() })
	return stop
}

// wantAll checks that there are replies, and that all are good.
func (r *round) wantAll(what string, replies []reply, good func(reply) bool) {
	others := slices.DeleteFunc(slices.Clone(replies), good)
	r.logf("%s: %d of %d replies", what, len(replies)-len(others), len(replies))

	if len(replies) == 0 || len(others) > 0 {
		r.failf("%s: not so in %d of %d replies: %v", what, len(others), len(replies), others[:min(3, len(others))])
	}
}

// genesOf returns a call for human genes with their descriptions. Each n has another cache key.
func genesOf(prefix string, n int) call {
	const target = "%s/overlap/region/human/7:%d-%d?feature=gene"
	return call{target: fmt.Sprintf(target, prefix, 41000+n%1000, 57000+n/1000)}
}
