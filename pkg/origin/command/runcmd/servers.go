package runcmd

import (
	"context"
	"fmt"
	"io"
	"log/slog"
	"net"
	"net/http"
	"net/url"
	"strings"
	"sync"
	"time"

	"mirrornet/pkg/origin/command/datasource"
	"mirrornet/pkg/origin/intercept/hostroute"
	"mirrornet/pkg/origin/intercept/proxy"
	"mirrornet/pkg/util/observe"
)

// serverDialTimeout is short, because another region can take the place of one that is gone.
const serverDialTimeout = 5 * time.Second

// reachServers returns the router's ways to the servers and to Ensembl. Each source of the user's own data becomes a
// server in memory, which ranks before the others.
func (s *session) reachServers(outside *proxy.Outside, servers []*url.URL) hostroute.Config {
	transport := outside.Transport()
	routes := hostroute.Config{Transport: transport, Ensembl: outside.Transport(), Names: map[string]string{},
		Upstreams: map[string]*hostroute.Upstream{}, Absent: map[string][]string{}}

	inMemory := map[string]func() net.Conn{}
	if s.data != nil {
		for i, own := range s.data.Sources {
			host := localHost(i)
			dial, stop := proxy.ServeInMemory(own.Handler)
			s.closers = append(s.closers, stop)

			inMemory[host] = dial
			routes.Names[host] = own.Name
			routes.Upstreams[host] = upstreamOf(own)
			routes.Absent[host] = own.AbsentSpecies()
			routes.Servers = append(routes.Servers, &url.URL{Scheme: "http", Host: host})
		}
	}
	routes.Servers = append(routes.Servers, servers...)

	transport.DialContext = func(ctx context.Context, network, address string) (net.Conn, error) {
		if dial, ok := inMemory[strings.TrimSuffix(address, ":80")]; ok {
			return dial(), nil
		}

		ctx, cancel := context.WithTimeout(ctx, serverDialTimeout)
		defer cancel()
		return outside.Dial(ctx, network, address)
	}

	usersProxy := transport.Proxy
	transport.Proxy = func(r *http.Request) (*url.URL, error) {
		name := r.URL.Hostname()
		if inMemory[name] != nil || isLoopback(name) {
			return nil, nil
		}
		return usersProxy(r)
	}
	return routes
}

// upstreamOf describes the upstream server of a source to the router. It returns nil if there is none.
func upstreamOf(own *datasource.Source) *hostroute.Upstream {
	if own.Upstream == nil {
		return nil
	}

	u := &hostroute.Upstream{Name: own.Upstream.Name, Timeout: own.Upstream.Timeout, IsAbsent: own.Upstream.IsAbsent,
		IsFallback: own.Config.Genome != nil, IsKept: own.Upstream.Answers != ""}
	if own.Cache != nil {
		u.Human = own.Cache.HumanAssembly()
	}
	return u
}

// localHost returns the name under which the router reaches a source of the user's own data.
func localHost(index int) string { return fmt.Sprintf("local-data-%d.invalid", index+1) }

func isLoopback(name string) bool { return name == "localhost" || net.ParseIP(name).IsLoopback() }

// mostHeldLines limits the log that is shown after the command.
const mostHeldLines = 20

// A heldLog keeps the warnings of the user's own data out of the command's output, and shows them afterwards.
type heldLog struct {
	out io.Writer

	mu      sync.Mutex
	holding bool
	lines   []string
	dropped int
}

func (l *heldLog) logger() *slog.Logger { return observe.NewLogger(l, true, slog.LevelWarn) }

// Write takes one line.
func (l *heldLog) Write(line []byte) (int, error) {
	l.mu.Lock()
	defer l.mu.Unlock()

	switch {
	case !l.holding:
		return l.out.Write(line)
	case len(l.lines) < mostHeldLines:
		l.lines = append(l.lines, string(line))
	default:
		l.dropped++
	}
	return len(line), nil
}

func (l *heldLog) hold() {
	l.mu.Lock()
	defer l.mu.Unlock()

	l.holding = true
}

// release shows the lines that were held. Later lines are about the shutdown, and are never shown.
func (l *heldLog) release() {
	l.mu.Lock()
	defer l.mu.Unlock()

	fmt.Fprint(l.out, strings.Join(l.lines, ""))
	if l.dropped > 0 {
		warn(l.out, "the log has more lines than these: %d", l.dropped)
	}
}
