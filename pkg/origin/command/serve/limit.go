package serve

import (
	"log/slog"
	"net/netip"

	"github.com/spf13/pflag"

	"mirrornet/pkg/cache/store/memcached"
	"mirrornet/pkg/origin"
	"mirrornet/pkg/protocol/clientsig"
	"mirrornet/pkg/util/cli"
	"mirrornet/pkg/util/limit/ratelimit"
)

// limitFlags are the flags that set rate limits.
type limitFlags struct {
	perHour, perSecond int
	exempt             []string
	memcached          []string
	edges              []string
	edgeKeyFile        string
}

func (l *limitFlags) add(f *pflag.FlagSet) {
	f.IntVar(&l.perHour, "limit-per-hour", 0,
		"requests allowed per client per clock hour, such as 55000 (default: no limit)")
	f.IntVar(&l.perSecond, "limit-per-second", 0, "requests allowed per client per second, such as 15 (default: no limit)")
	f.StringSliceVar(&l.exempt, "limit-exempt", nil, "networks that are not limited, such as 10.0.0.0/8")
	f.StringSliceVar(&l.memcached, "memcached", nil,
		"memcached servers (host:port or socket path) for sharing rate limit counters between origins")
	f.StringSliceVar(&l.edges, "edges", nil,
		"accept --edge-key-file only from these networks, whose unsigned requests are then not limited (default: anywhere)")
	f.StringVar(&l.edgeKeyFile, "edge-key-file", "",
		"copy of the edges' origin_key_file, so that each client of an edge is limited separately")
}

// config validates the flags and returns the rate limit configuration.
func (l *limitFlags) config(logger *slog.Logger) (c origin.LimitConfig, err error) {
	if l.perHour < 0 || l.perSecond < 0 {
		return c, cli.Configf("--limit-per-hour or --limit-per-second is negative; write 0 for no limit")
	}

	if c.Exempt, err = parseNetworks("--limit-exempt", l.exempt); err != nil {
		return c, err
	}
	if c.Edges, err = parseNetworks("--edges", l.edges); err != nil {
		return c, err
	}

	if len(c.Edges) > 0 && l.edgeKeyFile == "" {
		return c, cli.Usagef("--edges has no effect without --edge-key-file; to lift the limit, use --limit-exempt")
	}
	if l.edgeKeyFile != "" {
		if c.EdgeKeyFile, err = clientsig.OpenFile(l.edgeKeyFile); err != nil {
			return c, cli.Configf("--edge-key-file: %w", err)
		}
	}

	windows := ratelimit.Ensembl(l.perHour, l.perSecond)
	if len(windows) == 0 {
		if len(l.memcached) > 0 {
			return c, cli.Usagef("--memcached requires --limit-per-hour or --limit-per-second")
		}
		return c, nil
	}

	rc := ratelimit.Config{Windows: windows}
	if len(l.memcached) > 0 {
		counters, err := memcached.NewCounters(memcached.Config{Servers: l.memcached, Prefix: "rl:", Logger: logger})
		if err != nil {
			return c, cli.Configf("--memcached: %w", err)
		}
		rc.Shared = counters
		if c.EdgeKeyFile != nil { // origins that started before and after a new key must agree on the counters' names
			rc.Secret = c.EdgeKeyFile.Secret
		}
	}

	if c.Limiter, err = ratelimit.New(rc); err != nil {
		return c, err
	}
	return c, nil
}

func parseNetworks(flag string, texts []string) (all []netip.Prefix, err error) {
	for _, t := range texts {
		p, err := netip.ParsePrefix(t)
		if a, aerr := netip.ParseAddr(t); aerr == nil {
			p, err = netip.PrefixFrom(a, a.BitLen()), nil
		}
		if err != nil {
			return nil, cli.Configf("%s: %q is not a network; write one like 192.0.2.0/24", flag, t)
		}
		if p.Addr().Is4In6() {
			return nil, cli.Configf("%s: %q is an IPv4 network in IPv6 notation; write it as IPv4", flag, t)
		}
		all = append(all, p.Masked())
	}
	return all, nil
}
