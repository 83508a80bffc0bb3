// Package livecheck checks a running node from the outside, for edge check --live.
//
// The node's admin status gives the list of problems, and tells what should be true. The checks then send requests as a
// client would, and ask the other nodes for their view, which includes the firewalls on the way. They change nothing
// but the cache.
package livecheck

import (
	"context"
	"crypto/x509"
	"fmt"
	"net"
	"net/netip"
	"slices"
	"strings"
	"sync"
	"time"
	"unicode"

	"mirrornet/pkg/cache/store/disk"
	"mirrornet/pkg/edge/admin/adminapi"
	"mirrornet/pkg/gossip"
	"mirrornet/pkg/protocol/problem"
	"mirrornet/pkg/protocol/region"
	"mirrornet/pkg/protocol/status"
	"mirrornet/pkg/route/geoip"
	"mirrornet/pkg/route/health"
)

// State is the outcome of a check.
type State string

const (
	OK      State = "ok"
	Skipped State = "skipped" // the check does not apply, or depends on one that failed
	Warning State = "warning" // the node works, but something needs attention
	Failed  State = "failed"
)

// A Result is one line of the report.
type Result struct {
	Check    string            `json:"check"`
	Subject  string            `json:"subject,omitempty"` // the name, URL or server that was checked
	State    State             `json:"state"`
	Detail   string            `json:"detail"`
	Advice   string            `json:"advice,omitempty"` // what to do about a warning or failure
	Commands []problem.Command `json:"-"`                // those in Advice
	// HitsClients is set for a problem of the network that makes requests fail or wait, although this node works.
	HitsClients bool `json:"clients_affected,omitempty"`

	// Delete and Add hold the DNS records that the advice is about, as lines of a zone file.
	Delete []string `json:"delete,omitempty"`
	Add    []string `json:"add,omitempty"`
}

// Node is the part of the admin listener's /status.json that the checks use.
type Node struct {
	adminapi.Status
	Setup  *adminapi.Setup       `json:"setup"`
	Geo    geoip.Info            `json:"geo"`
	Health []health.TargetStatus `json:"health"`
	Gossip []gossip.Node         `json:"gossip"`
	Disk   *disk.Stats           `json:"disk"`
	Files  *disk.Stats           `json:"files"`

	JoinError    string   `json:"join_error"`
	JoinAdvice   string   `json:"join_advice"`
	PlainOrigins []string `json:"plain_origins"`
}

// Config configures [Run].
type Config struct {
	Node  Node    // Setup must be set
	Clock Reading // of the node's clock
	Local bool    // the node runs on this machine

	Delegation Delegation // its zero value turns that check off

	Timeout  time.Duration  // of one request
	Resolver string         // host:port of a DNS server; empty means the system's resolver
	Roots    *x509.CertPool // the authorities that clients trust; nil means the system's
	OwnRoots *x509.CertPool // those that the node trusts; nil means the system's
	Path     string         // target of the API request; empty means one from the catalogue
}

// maxSteps is the longest chain of requests that a run waits for, in units of Config.Timeout.
const maxSteps = 4

// A checker holds one run. Its functions share the requests that several checks need.
type checker struct {
	Config
	setup  adminapi.Setup
	region status.Region // the node's own
	dial   dialFunc      // for links, and the queries of checkDelegation

	sites func() []site
	peers func() []peer
}

// Run executes all checks concurrently. The results have a fixed order.
func Run(ctx context.Context, cfg Config) []Result {
	ctx, cancel := context.WithTimeout(ctx, maxSteps*cfg.Timeout)
	defer cancel()

	c := &checker{Config: cfg, setup: *cfg.Node.Setup, region: cfg.Node.region(cfg.Node.Region)}
	c.dial = new(net.Dialer).DialContext
	c.sites = sync.OnceValue(func() []site { return c.visitSites(ctx) })
	c.peers = sync.OnceValue(func() []peer { return c.askPeers(ctx) })

	type check func(context.Context) []Result
	checks := []check{
		c.checkState, c.checkNames, c.checkDelegation, c.checkFamilies, c.checkURLs, c.checkCertificates,
		c.checkListeners, c.checkHTTP3, c.checkNameServer, c.checkGossip, c.checkAdvertise, c.checkOwnLink,
		c.checkLinks, c.checkPlainOrigins,
		c.checkAdmin, c.checkClock, c.checkBBR, c.checkGo, c.checkMemcached, c.checkDisk, c.checkGeoIP,
		c.checkOrigins, c.checkAPI, c.checkDatasets, c.checkProblems,
	}
	results := slices.Concat(each(checks, func(run check) []Result { return run(ctx) })...)

	for i, r := range results {
		results[i].Subject = oneLine(r.Subject)
		results[i].Detail = oneLine(r.Detail)
		results[i].Advice = oneLine(r.Advice)
	}
	return results
}

// region returns a region of the node's map, or the zero value.
func (n Node) region(name region.Name) status.Region {
	for _, r := range n.Regions {
		if r.Name == name {
			return r
		}
	}
	return status.Region{}
}

// member returns the node that a report lists under name.
func member(report status.Report, name string) (status.Node, bool) {
	for _, n := range report.Nodes {
		if n.Name == name {
			return n, true
		}
	}
	return status.Node{}, false
}

// gossipAddress returns the address at which other nodes gossip with this one. It is invalid without gossip.
func (n Node) gossipAddress() netip.AddrPort {
	for _, g := range n.Gossip {
		if g.Self {
			return g.Addr
		}
	}
	return netip.AddrPort{}
}

// each calls f for all items concurrently, and returns the results in the order of the items.
func each[T, R any](items []T, f func(T) R) []R {
	results := make([]R, len(items))

	var calls sync.WaitGroup
	for i, item := range items {
		calls.Go(func() { results[i] = f(item) })
	}
	calls.Wait()
	return results
}

// oneLine replaces control characters, which another machine's response may bring to the terminal.
func oneLine(text string) string {
	return strings.Map(func(r rune) rune {
		if unicode.IsControl(r) {
			return ' '
		}
		return r
	}, text)
}

func ok(format string, args ...any) Result {
	return Result{State: OK, Detail: fmt.Sprintf(format, args...)}
}

func skipped(format string, args ...any) Result {
	return Result{State: Skipped, Detail: fmt.Sprintf(format, args...)}
}

func warning(format string, args ...any) Result {
	return Result{State: Warning, Detail: fmt.Sprintf(format, args...)}
}

func failed(format string, args ...any) Result {
	return Result{State: Failed, Detail: fmt.Sprintf(format, args...)}
}

// advise adds what to do.
func (r Result) advise(format string, args ...any) Result {
	r.Advice, r.Commands = fmt.Sprintf(format, args...), problem.CommandsIn(args)
	return r
}

// adviseAs takes over the advice of a problem.
func (r Result) adviseAs(p problem.Problem) Result {
	r.Advice, r.Commands = p.Advice, p.Commands
	return r
}

// of names the check that r belongs to.
func (r Result) of(check, subject string) Result {
	r.Check, r.Subject = check, subject
	return r
}

// worst returns the first of the most severe results.
func worst(results ...Result) Result {
	severity := []State{Skipped, OK, Warning, Failed}
	return slices.MaxFunc(results, func(a, b Result) int {
		return slices.Index(severity, a.State) - slices.Index(severity, b.State)
	})
}

// list joins values with commas.
func list[T any](values []T) string {
	texts := make([]string, len(values))
	for i, v := range values {
		texts[i] = fmt.Sprint(v)
	}
	return strings.Join(texts, ", ")
}
