package ctl

import (
	"cmp"
	"maps"
	"net/netip"
	"slices"
	"strings"

	"mirrornet/pkg/edge/admin/adminapi"
	"mirrornet/pkg/edge/ctl/livecheck"
	"mirrornet/pkg/edge/settings"
	"mirrornet/pkg/protocol/region"
)

// runningDelegation asks the node at where for the network's hostnames and name servers. node is its status.
func (cl *client) runningDelegation(where string, node livecheck.Node) (livecheck.Delegation, error) {
	var live adminapi.Map
	if err := cl.get(cl.command, where, "/map", &live); err != nil {
		return livecheck.Delegation{}, err
	}

	m, _, err := live.Parse()
	if err != nil {
		return livecheck.Delegation{}, err
	}

	// The node runs without gossip.
	addresses := live.NameServers
	if addresses == nil && node.Setup.DNS != "" {
		addresses = map[region.Name][]netip.Addr{node.Region: node.Setup.Addresses}
		maps.Copy(addresses, live.Addresses)
	}

	names := settings.ServerNames(m, node.Setup.DNSNames)
	return livecheck.Delegation{Zones: settings.Zones(m), Names: names, Addresses: addresses}, nil
}

// delegationNotes returns the records that a revision's new hostnames need, if the network answers DNS. Probes go to
// addresses, so no node would notice that it redirects browsers to a name that does not resolve.
func (r *reviser) delegationNotes(before, after *region.Map) []string {
	known := settings.Zones(before)
	added := slices.DeleteFunc(settings.Zones(after), func(zone string) bool { return slices.Contains(known, zone) })
	if len(added) == 0 {
		return nil
	}

	running, err := r.askForDelegation()
	answersDNS, names := running.AnswersDNS(), running.Names

	// The node has not told, which must not hold back the revision. Its file may be at hand.
	if err != nil {
		file, _ := r.config()
		answersDNS, names = file.DNS.Listen != "", file.DNS.Names
	}

	if !answersDNS {
		return nil
	}
	return []string{settings.NewZonesAdvice(added, settings.ServerNames(after, names))}
}

func (cl *client) askForDelegation() (livecheck.Delegation, error) {
	where, err := cl.address()
	if err != nil {
		return livecheck.Delegation{}, err
	}

	node := livecheck.Node{Setup: &adminapi.Setup{}}
	if err := cl.get(cl.command, where, "/status.json", &node); err != nil {
		return livecheck.Delegation{}, err
	}
	return cl.runningDelegation(where, node)
}

// adviseDelegatingFirst returns a line for the operator who invites a region, if the network answers DNS. The network
// uses a hostname and orders its certificate at the join, before anybody could enter the records that the join prints.
func (cl *client) adviseDelegatingFirst() string {
	running, _ := cl.askForDelegation() // edge join gives the records too
	if !running.AnswersDNS() || len(running.Names) == 0 {
		return ""
	}
	return "If nobody uses the region's hostname yet, give it NS records for " + strings.Join(running.Names, ", ") +
		" before the join.\nOtherwise it fails until you do, and an automatic certificate comes late.\n"
}

// dnsAdvice tells the operator of a new node which records to add, if the network answers DNS. m has the node's region.
func (s *setup) dnsAdvice(cfg settings.Config, m *region.Map) (lines []string) {
	if s.network == nil {
		if cfg.DNS.Listen != "" {
			lines = append(lines, strings.TrimSpace(cfg.FailoverAdvice(m, nil)))
		}
		return lines
	}

	i := cmp.Or(s.invitation, &invitation{})
	names := listItems(s.inEffect("listen-dns-names"))
	if len(names) == 0 && !i.AnswersDNS {
		return nil
	}
	if len(names) == 0 {
		names = i.DNSNames
	}
	names = settings.ServerNames(m, names)

	// After a killed join, the network already has the region that the first run added.
	isNew := !s.knownRegion() || i.Resumed
	if zone := settings.ZoneOf(m, cfg.Region); zone != "" && isNew {
		lines = append(lines, settings.NewZonesAdvice([]string{zone}, settings.WithoutServerOf(cfg.Region, names)))
	}

	if len(cfg.Addresses) == 0 {
		lines = append(lines,
			"DNS gives this node no clients until you add its public addresses to edge.yaml, as in addresses: [192.0.2.10].")
	}

	records := cfg.NameServerRecords(m)
	if records == "" {
		return append(lines, "Once this node answers DNS too, edge check prints the records that make it a name server.")
	}
	return append(lines, "Once the node runs, make it a name server too. Add this, and keep the name's other records:"+records)
}
