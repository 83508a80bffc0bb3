package livecheck

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/netip"
	"slices"
	"strings"
	"sync"

	"github.com/miekg/dns"
)

// This file reads what the parent zones publish. It asks their own servers, because a resolver may return the edges'
// records, or old ones from its cache. The resolver only tells which those servers are.
//
// Names are in lower case, and end with a dot.

// maxServers limits the name servers of one zone that are asked. The root has as many.
const maxServers = 13

var (
	errNotAuthoritative = errors.New("the server is not authoritative")
	errAlias            = errors.New("the name is an alias, which resolvers do not follow for a name server")
	errNoGlue           = errors.New("the name lies in a delegated zone, and the parent zone gives no address for it")
)

// A delegation is what the servers of the parent zone say about one of the network's zones.
type delegation struct {
	zone    string
	servers []publishedServer // those that any of them names; empty if the zone is not delegated
	// differ is set if the parent's servers do not all name the same servers.
	differ bool
	// unasked holds the reason for each of the parent's servers that did not tell.
	unasked []string
	err     error // none of them did
}

// A publishedServer is the target of an NS record.
type publishedServer struct {
	name      string
	addresses []netip.Addr
	// differ is set if the servers that hold its address records disagree.
	differ bool
	err    error // it may have further addresses
}

// A zoneServer is a name server of somebody else's zone.
type zoneServer struct {
	name      string
	addresses []netip.Addr
	err       error // of their lookup
}

// An authority is a zone with its name servers.
type authority struct {
	zone    string
	servers []zoneServer
	err     error
}

// A parentReader reads the delegations for one run. The zones usually share their parent and their name servers, so it
// looks each of those up once.
type parentReader struct {
	*checker
	zones       []string // the network's
	authorities memo[authority]
	servers     memo[publishedServer]
}

// A memo computes the value of each key once, also for concurrent callers.
type memo[V any] struct{ values sync.Map }

func (m *memo[V]) get(key string, compute func() V) V {
	once, _ := m.values.LoadOrStore(key, sync.OnceValue(compute))
	return once.(func() V)()
}

// read returns the delegation of a zone.
func (p *parentReader) read(ctx context.Context, zone string) delegation {
	parent := p.authorityOf(ctx, above(zone))
	replies, unasked, err := p.askAll(ctx, parent, zone, dns.TypeSOA)
	d := delegation{zone: zone, unasked: unasked, err: err}

	var names []string
	var glue []dns.RR
	for i, reply := range replies {
		named := referredTo(reply, zone)
		d.differ = d.differ || (i > 0 && !slices.Equal(named, names))
		names = union(names, named, strings.Compare)
		glue = append(glue, reply.Extra...)
	}

	d.servers = each(names[:min(len(names), maxServers)], func(name string) publishedServer {
		server := p.servers.get(name, func() publishedServer { return p.readServer(ctx, name) })

		// Resolvers use glue too, and a registry's can outlast the record that it copies. They ignore glue for a name
		// outside the parent zone.
		if dns.IsSubDomain(parent.zone, name) {
			server.addresses = union(server.addresses, addressesOf(name, glue), netip.Addr.Compare)
		}
		return server
	})
	return d
}

// readServer returns the addresses of a name server, from the zone that holds its name.
func (p *parentReader) readServer(ctx context.Context, name string) publishedServer {
	// The edges answer for a name within their own zone, but resolvers first need the parent's glue to find them.
	holder := name
	for _, zone := range p.zones {
		if dns.IsSubDomain(zone, name) {
			holder = above(zone)
		}
	}
	source := p.authorityOf(ctx, holder)

	parts := each([]uint16{dns.TypeA, dns.TypeAAAA}, func(kind uint16) publishedServer {
		return p.readAddresses(ctx, source, name, kind)
	})

	server := publishedServer{name: name}
	for _, part := range parts {
		server.addresses = union(server.addresses, part.addresses, netip.Addr.Compare)
		server.differ = server.differ || part.differ
		if part.err != nil {
			server.err = part.err
		}
	}
	return server
}

// readAddresses returns a name's A or AAAA records, or its glue.
func (p *parentReader) readAddresses(ctx context.Context, source authority, name string, kind uint16) publishedServer {
	replies, _, err := p.askAll(ctx, source, name, kind)
	server := publishedServer{err: err}

	for i, reply := range replies {
		found := addressesOf(name, slices.Concat(reply.Answer, reply.Extra))
		server.differ = server.differ || (i > 0 && !slices.Equal(found, server.addresses))
		server.addresses = union(server.addresses, found, netip.Addr.Compare)

		switch {
		case slices.ContainsFunc(reply.Answer, isAlias):
			server.err = errAlias
		case !reply.Authoritative && len(found) == 0:
			server.err = errNoGlue
		}
	}
	return server
}

// askAll asks each server of a zone. It returns the replies, and the reason for each server that gave none. The error
// is set if there is no reply at all.
func (p *parentReader) askAll(ctx context.Context, a authority, name string, kind uint16) (
	replies []*dns.Msg, unasked []string, _ error) {
	if a.err != nil {
		return nil, nil, a.err
	}

	for i, got := range each(a.servers, func(s zoneServer) outcome { return p.askServer(ctx, s, name, kind) }) {
		if got.err != nil {
			unasked = append(unasked, fmt.Sprintf("%s (%s)", plain(a.servers[i].name), p.cause(got.err)))
		} else {
			replies = append(replies, got.reply)
		}
	}

	if len(replies) == 0 {
		return nil, nil, fmt.Errorf("no server of the zone %q answers: %s", plain(a.zone), list(unasked))
	}
	return replies, unasked, nil
}

// An outcome is a server's reply, or the reason why there is none.
type outcome struct {
	reply *dns.Msg
	err   error
}

// askServer returns a server's own answer, or its referral. One of its addresses is enough, because this machine may
// lack IPv4 or IPv6.
func (p *parentReader) askServer(ctx context.Context, s zoneServer, name string, kind uint16) outcome {
	if s.err != nil {
		return outcome{err: s.err}
	}

	outcomes := each(s.addresses, func(a netip.Addr) outcome {
		reply, err := p.exchange(ctx, port53(a), question(name, kind))
		if err == nil {
			err = p.checkSource(reply, name)
		}
		return outcome{reply, err}
	})

	first := slices.IndexFunc(outcomes, func(o outcome) bool { return o.err == nil })
	return outcomes[max(first, 0)]
}

// checkSource returns an error unless a reply is the server's own answer, or its referral to one of the network's
// zones. A resolver's cache gives neither, as behind a firewall that redirects all DNS to it.
func (p *parentReader) checkSource(reply *dns.Msg, name string) error {
	if err := checkRcode(reply); err != nil {
		return err
	}

	refers := slices.ContainsFunc(p.zones, func(zone string) bool {
		return dns.IsSubDomain(zone, name) && len(referredTo(reply, zone)) > 0
	})
	if !reply.Authoritative && !refers {
		return errNotAuthoritative
	}
	return nil
}

// authorityOf returns the nearest zone at or above a name.
func (p *parentReader) authorityOf(ctx context.Context, name string) authority {
	return p.authorities.get(name, func() authority {
		reply, err := p.askResolver(ctx, name, dns.TypeNS)
		if err != nil {
			return authority{err: fmt.Errorf("the resolver does not name the servers of %s: %s", plain(name), p.cause(err))}
		}

		names := serversOf(name, reply.Answer)
		switch {
		case len(names) == 0 && name == ".":
			return authority{err: errors.New("the resolver names no zone's servers")}
		case len(names) == 0:
			return p.authorityOf(ctx, above(name))
		}

		names = names[:min(len(names), maxServers)]
		return authority{zone: name, servers: each(names, func(name string) zoneServer { return p.findServer(ctx, name) })}
	})
}

// findServer asks the resolver for a server's first address in each family.
func (p *parentReader) findServer(ctx context.Context, name string) zoneServer {
	server := zoneServer{name: name}
	for _, kind := range []uint16{dns.TypeA, dns.TypeAAAA} {
		reply, err := p.askResolver(ctx, name, kind)
		if err == nil {
			found := addressesIn(reply.Answer)
			server.addresses = append(server.addresses, found[:min(len(found), 1)]...)
		}
	}

	if len(server.addresses) == 0 {
		server.err = errors.New("the resolver gives no address for it")
	}
	return server
}

// askResolver asks the resolver of --resolver, or each of the system's until one answers.
func (p *parentReader) askResolver(ctx context.Context, name string, kind uint16) (reply *dns.Msg, err error) {
	resolvers := []string{p.Resolver}
	if p.Resolver == "" {
		resolvers, err = systemResolvers()
	}

	for _, resolver := range resolvers {
		reply, err = p.exchange(ctx, resolver, new(dns.Msg).SetQuestion(name, kind))
		if err == nil {
			err = checkRcode(reply)
		}
		if err == nil {
			break
		}
	}
	return reply, err
}

// systemResolvers reads the system's settings. net.Resolver does not tell whether NS records belong to the name that
// was asked, or to the target of an alias.
func systemResolvers() (addresses []string, _ error) {
	const file = "/etc/resolv.conf"
	settings, err := dns.ClientConfigFromFile(file)
	if err != nil || len(settings.Servers) == 0 {
		return nil, errors.New(file + " names no resolver")
	}

	for _, server := range settings.Servers {
		addresses = append(addresses, net.JoinHostPort(server, settings.Port))
	}
	return addresses, nil
}

// referredTo returns the servers to which a reply delegates a zone. It returns none if the sender answers itself.
func referredTo(reply *dns.Msg, zone string) []string {
	if reply.Authoritative || len(reply.Answer) > 0 {
		return nil
	}
	return serversOf(zone, reply.Ns)
}

// serversOf returns the sorted targets of a name's NS records.
func serversOf(name string, records []dns.RR) (servers []string) {
	for _, record := range records {
		if ns, isNS := record.(*dns.NS); isNS && strings.EqualFold(ns.Hdr.Name, name) {
			servers = append(servers, strings.ToLower(ns.Ns))
		}
	}
	return union(servers, nil, strings.Compare)
}

// addressesOf returns the sorted addresses that records give to a name.
func addressesOf(name string, records []dns.RR) []netip.Addr {
	ofOthers := func(record dns.RR) bool { return !strings.EqualFold(record.Header().Name, name) }
	found := addressesIn(slices.DeleteFunc(slices.Clone(records), ofOthers))
	return union(found, nil, netip.Addr.Compare)
}

func isAlias(record dns.RR) bool { return record.Header().Rrtype == dns.TypeCNAME }

// union returns the values of both lists, sorted and without repeats.
func union[T comparable](a, b []T, compare func(T, T) int) []T {
	all := slices.Concat(a, b)
	slices.SortFunc(all, compare)
	return slices.Compact(all)
}

// above returns a name without its first label.
func above(name string) string {
	next, isLast := dns.NextLabel(name, 0)
	if isLast {
		return "."
	}
	return name[next:]
}

// plain returns a name without its final dot. The root keeps it.
func plain(name string) string {
	if name == "." {
		return name
	}
	return strings.TrimSuffix(name, ".")
}
