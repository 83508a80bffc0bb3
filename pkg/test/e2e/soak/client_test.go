//go:build linux

package soak

import (
	"bytes"
	"cmp"
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"net"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/miekg/dns"
	"github.com/quic-go/quic-go"
	"github.com/quic-go/quic-go/http3"

	"mirrornet/pkg/test/e2e/soak/checker"
)

// The advice of "When a region fails" in docs/clients.md.
const (
	connectTimeout = 5 * time.Second
	silenceTimeout = 60 * time.Second
	longestBackoff = 25 * time.Second
	giveUpAfter    = 5 * time.Minute
)

const overQUIC = "HTTP/3.0"

var protocols = []string{"HTTP/1.1", "HTTP/2.0", overQUIC}

// clients is what all clients share.
type clients struct {
	roots *x509.CertPool
	kept  map[string]http.RoundTripper // by protocol; they keep their connections
	held  sync.Map                     // heldResponse by checker.Request

	resolving sync.Mutex           // guards resolved
	resolved  map[string]addresses // by hostname
}

// A heldResponse is one that a client can revalidate.
type heldResponse struct {
	etag string
	body []byte
}

func newClients(roots *x509.CertPool) *clients {
	c := &clients{roots: roots, kept: map[string]http.RoundTripper{}, resolved: map[string]addresses{}}
	for _, protocol := range protocols {
		c.kept[protocol], _ = c.newTransport(protocol)
	}
	return c
}

func (c *clients) newTransport(protocol string) (transport http.RoundTripper, closeAll func()) {
	security := &tls.Config{RootCAs: c.roots, ServerName: "localhost"}

	if protocol == overQUIC {
		limits := &quic.Config{HandshakeIdleTimeout: connectTimeout}
		overUDP := &http3.Transport{TLSClientConfig: security, QUICConfig: limits, DisableCompression: true}
		return overUDP, func() { overUDP.Close() }
	}

	overTCP := &http.Transport{
		DialContext:         (&net.Dialer{Timeout: connectTimeout}).DialContext,
		TLSClientConfig:     security,
		TLSHandshakeTimeout: connectTimeout,
		DisableCompression:  true,
		MaxIdleConnsPerHost: 4,
		Protocols:           &http.Protocols{},
	}
	overTCP.Protocols.SetHTTP1(protocol == "HTTP/1.1")
	overTCP.Protocols.SetHTTP2(protocol == "HTTP/2.0")
	return overTCP, overTCP.CloseIdleConnections
}

// resolve returns a node of a hostname. Like a resolver, it tries the network's name servers in turn, and keeps a
// response until it expires.
func (c *clients) resolve(name string) (host, error) {
	c.resolving.Lock()
	defer c.resolving.Unlock()

	known := c.resolved[name]
	for _, i := range rand.Perm(len(edges)) {
		if time.Now().After(known.expires) {
			known = askNameServer(edges[i], name)
		}
	}
	if len(known.nodes) == 0 {
		return host{name: "DNS"}, errors.New("no name server has an address for " + name)
	}

	c.resolved[name] = known
	return known.nodes[rand.IntN(len(known.nodes))], nil
}

// addresses is a name server's response. The zero value stands for none.
type addresses struct {
	nodes   []host
	expires time.Time
}

func askNameServer(server host, name string) (found addresses) {
	response, err := dns.Exchange(new(dns.Msg).SetQuestion(name+".", dns.TypeA), server.ip()+":53")
	if err != nil {
		return addresses{}
	}

	for _, record := range response.Answer {
		if address, ok := record.(*dns.A); ok {
			found.nodes = append(found.nodes, hostsWhere(func(h host) bool { return h.ip() == address.A.String() })...)
			found.expires = time.Now().Add(time.Duration(address.Hdr.Ttl) * time.Second)
		}
	}
	return found
}

// maxOpenCalls limits the unanswered calls of one node, so that a busy machine is not buried under retries.
const maxOpenCalls = 100

// load starts calls at a fixed rate until ctx ends, and waits for their answers.
func (s *soak) load(ctx context.Context) {
	random := rand.New(rand.NewPCG(s.seed, 1))

	var calls sync.WaitGroup
	defer calls.Wait()

	open := map[string]*atomic.Int64{}
	for _, h := range edges {
		open[h.name] = &atomic.Int64{}
	}

	interval := time.Second / time.Duration(*rate)
	for due := s.began; pause(ctx, time.Until(due)); due = due.Add(interval) {
		c := s.nextCall(random)
		if open[c.node.name].Load() >= maxOpenCalls {
			s.tally.add(totals, requestsHeldBack)
			continue
		}

		open[c.node.name].Add(1)
		calls.Go(func() {
			defer open[c.node.name].Add(-1)
			s.complete(c)
		})
	}
}

// complete sends a call until it has an answer, and has that checked. The first attempt goes to the call's node even if
// that is down, as if DNS had not yet noticed.
func (s *soak) complete(c call) {
	s.tally.add(totals, requestsSent)
	begin, name := time.Now(), c.node.region+"."+domain

	var failures []string
	answer, err := s.attempt(s.ctx, c, name)

	for backoff := time.Second; needsRetry(answer, err); backoff = min(2*backoff, longestBackoff) {
		cause := strconv.Itoa(answer.Status)
		if err != nil {
			cause = "no complete response"
		}
		s.tally.add(retryCauses, cause)
		failures = append(failures, fmt.Sprintf("%s at %s: %s: %v %.200s", time.Now().Format(clock), c.node.name, cause,
			err, bytes.TrimSpace(answer.Payload)))

		if time.Since(begin) > giveUpAfter {
			s.violate(lostRequest, fmt.Sprintf("%+v\n%s", c.Request, strings.Join(failures, "\n")), nil)
			return
		}

		seconds, _ := strconv.Atoi(answer.Header.Get("Retry-After"))
		if !pause(s.ctx, max(backoff, time.Duration(seconds)*time.Second)) {
			return
		}

		c.newConnection = true
		if err != nil && c.protocol == overQUIC {
			c.protocol = protocols[0]
		}
		if answer.Status != http.StatusTooManyRequests {
			name = canonical
		}

		answer = checker.Answer{}
		c.node, err = s.clients.resolve(name)
		if err == nil {
			answer, err = s.attempt(s.ctx, c, name)
		}
	}

	if len(failures) > 0 {
		s.appendTo("retries.log", fmt.Sprintf("%s %s\n\t%s", c.Dataset, c.Target, strings.Join(failures, "\n\t")))
	}
	s.tally.add(retriesNeeded, strconv.Itoa(len(failures)))
	s.tally.add(byDuration, durationClass(time.Since(begin)))
	s.judge(c, answer)
}

func needsRetry(answer checker.Answer, err error) bool {
	passing := []int{http.StatusRequestTimeout, http.StatusTooManyRequests, http.StatusBadGateway,
		http.StatusServiceUnavailable, http.StatusGatewayTimeout}
	return err != nil || slices.Contains(passing, answer.Status)
}

func durationClass(d time.Duration) string {
	for _, limit := range []int{1, 10, 30, 60, 120} {
		if d.Seconds() < float64(limit) {
			return fmt.Sprintf("below %3d s", limit)
		}
	}
	return "longer"
}

func (s *soak) attempt(ctx context.Context, c call, name string) (checker.Answer, error) {
	if !c.newConnection {
		return s.send(ctx, s.clients.kept[c.protocol], c, name)
	}

	transport, closeAll := s.clients.newTransport(c.protocol)
	defer closeAll()

	return s.send(ctx, transport, c, name)
}

// send makes one attempt at the call's node. name is the hostname, unless the dataset's own is used.
func (s *soak) send(ctx context.Context, transport http.RoundTripper, c call, name string) (checker.Answer, error) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()

	limit := cmp.Or(c.silence, silenceTimeout)
	silence := time.AfterFunc(limit, cancel)
	defer silence.Stop()

	scheme, target := "https://", c.Target
	direct := c.node.role == origin

	switch {
	case direct:
		scheme = "http://"
	case c.Dataset == checker.Default:
	case c.byHostname:
		name = string(c.Dataset) + "." + canonical
	default:
		target = "/datasets/" + string(c.Dataset) + target
	}

	answer := checker.Answer{Request: c.Request, Sent: c.header.Clone(), Node: c.node.name, Region: c.node.region}
	answer.Direct = direct
	answer.Sent.Set("Accept", c.Accept)
	if c.Body != "" {
		answer.Sent.Set("Content-Type", jsonType)
	}

	earlier, isHeld := s.clients.held.Load(c.Request)
	if isHeld && c.conditional {
		held := earlier.(heldResponse)
		answer.Sent.Set("If-None-Match", held.etag)
		answer.Held = held.body
	}

	url := scheme + c.node.address() + target
	request, err := http.NewRequestWithContext(ctx, c.Method(), url, strings.NewReader(c.Body))
	if err != nil {
		return answer, err
	}
	request.Host, request.Header = name, answer.Sent
	if c.chunked {
		request.ContentLength = -1
		answer.Chunked = true
	}

	answer.Begin = time.Now()
	response, err := transport.RoundTrip(request)
	if err != nil {
		return answer, err
	}
	defer response.Body.Close()

	if response.Proto != c.protocol {
		s.failf("%s answered with %s instead of %s", c.node.name, response.Proto, c.protocol)
	}

	var payload bytes.Buffer
	if _, err := payload.ReadFrom(watchedReader{response.Body, silence, limit}); err != nil {
		return answer, err
	}

	answer.End = time.Now()
	answer.Status, answer.Header, answer.Payload = response.StatusCode, response.Header, payload.Bytes()
	return answer, nil
}

// A watchedReader postpones a timeout with each read.
type watchedReader struct {
	reader  io.Reader
	silence *time.Timer
	limit   time.Duration
}

func (w watchedReader) Read(p []byte) (int, error) {
	w.silence.Reset(w.limit)
	return w.reader.Read(p)
}

// judge has an answer checked, and counts what it has exercised.
func (s *soak) judge(c call, answer checker.Answer) {
	verdict, err := s.checker.Check(answer)
	if err != nil {
		s.failf("an answer was not checked: %v", err)
		return
	}

	s.tally.add(totals, answersChecked)
	s.tally.addMany(totals, bytesChecked, len(answer.Payload))
	if verdict.Violation != "" {
		s.violateWith(c, answer, verdict)
		return
	}

	s.countAnswer(c, answer, verdict)

	etag := answer.Header.Get("ETag")
	if c.popular && answer.Status == http.StatusOK && etag != "" {
		body, _ := answer.Content()
		s.clients.held.Store(c.Request, heldResponse{etag, body})
	}
}

var tiers = []string{"lane", "memory", "memcached", "disk"}

func (s *soak) countAnswer(c call, answer checker.Answer, verdict checker.Verdict) {
	s.tally.add(byProtocol, c.protocol)
	s.tally.add(byNode, c.node.name)
	s.tally.add(byDataset, string(c.Dataset))
	s.tally.add(byStatus, strconv.Itoa(answer.Status))

	if verdict.Reference.Status == http.StatusOK || c.kind == unknownID {
		s.tally.add(byKind, c.kind)
	}
	if c.Dataset == checker.Default {
		s.tally.add(byRelease, answer.Header.Get("Ensembl-Release"))
	}
	if verdict.Exempt != "" {
		s.tally.add(exemptions, verdict.Exempt)
		s.appendTo("excused.log", verdict.Exempt+": "+describe(c, answer, verdict)+"\n")
	}
	if verdict.AfterPurge {
		s.tally.add(effects, checkedAfterPurge)
	}
	if answer.Header.Get("Content-Encoding") == "gzip" {
		s.tally.add(effects, compressed)
	}
	if answer.Chunked && answer.IsHit() {
		s.tally.add(effects, chunkedHits)
	}
	if verdict.AfterPurge && c.Dataset == checker.Mirror {
		if answer.Chunked {
			s.tally.add(effects, chunkedAfterPurge)
		}
		if answer.Status == http.StatusPartialContent {
			s.tally.add(effects, rangesAfterPurge)
		}
	}

	// Date can reveal a purged response only if the edges keep the origin's.
	date, err := http.ParseTime(answer.Header.Get("Date"))
	if err == nil && c.Dataset != checker.Mirror && answer.Begin.Sub(date) > 5*time.Second {
		s.tally.add(effects, keptDate)
	}

	timing := strings.Split(answer.Header.Get("Server-Timing"), ", ")
	tier := timing[len(timing)-1]
	if !slices.Contains(tiers, tier) {
		tier = "none"
	}
	s.tally.add(byTier, tier)
}
