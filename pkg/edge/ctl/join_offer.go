package ctl

import (
	"cmp"
	"context"
	"fmt"
	"net/netip"
	"slices"
	"strings"

	"mirrornet/pkg/edge/settings"
	"mirrornet/pkg/gossip/invite"
	"mirrornet/pkg/gossip/revision"
	"mirrornet/pkg/protocol/region"
)

const defaultGossipPort = 7946

// An invitation holds what edge join has learned from the inviting node.
type invitation struct {
	invite.Offer
	regions *region.Map // of Offer.Files
	local   netip.Addr  // this machine's address in the connection
	// standInKey fills gossip.key while the files are checked, before the token is used up. It is nil if the network
	// has no keys.
	standInKey []byte
	// standInOriginKey does the same for origin.key. It is nil unless that key comes from the inviting node.
	standInOriginKey []byte
	warnings         []string // from the inviting node
}

func fetchInvitation(ctx context.Context, client *invite.Client) (*invitation, error) {
	offer, err := client.Offer(ctx)
	if err != nil {
		return nil, err
	}

	i := &invitation{Offer: offer, local: client.Local()}
	i.regions, err = revision.Files(offer.Files).Map() // also rejects names that are not safe as paths
	if err != nil {
		return nil, fmt.Errorf("this version of edge cannot read the region files of %s; upgrade it:\n%w", offer.Inviter, err)
	}

	i.Settings = withoutDefaults(offer.Settings, i.regions.Network().Defaults)
	if offer.Encrypted {
		i.standInKey = newSecret()
	}
	return i, nil
}

// adaptForJoin adapts a question of edge init to edge join. The network supplies most values, so few questions remain.
func (s *setup) adaptForJoin(q question) question {
	i := s.invitation
	switch q.flag {
	case "url", "country", "lat", "lon", "title":
		if s.repeatsRegion(q.flag) {
			q.unused = ""
			q.required = false
			q.prompt = ""
			q.check = func(string) error { return nil }
		}
		return q
	case "addresses": // the inviting node may see only a private one
		return q
	case "region":
		q.preset, q.check = string(i.Region), mustEqual(string(i.Region), "the token is for region")
	case "gossip-label":
		q.preset, q.check = i.Label, mustEqual(i.Label, "the network's label is")
	case "gossip-key-file", "regions":
		q.unused = "edge join fetches these files"
	case "node":
		q.preset = i.freeName()
	case "gossip-join":
		q.preset = i.joinList()
	case "gossip-listen":
		q.preset = netip.AddrPortFrom(i.local, defaultGossipPort).String()
	case "gossip-advertise":
		q.preset = i.publicAddress(s.values["gossip-listen"])
	default:
		q.preset = cmp.Or(i.Settings[q.flag], q.preset)
	}

	q.prompt = ""
	return q
}

// repeatsRegion reports whether a flag repeats what the file of the node's region says. The command that worked for a
// region's first node then works for its second one too. After a killed join, the file came from these flags.
func (s *setup) repeatsRegion(flag string) bool {
	r, known := s.invitation.regions.Region(s.invitation.Region)
	value := map[string]string{"url": r.URL, "country": r.Country}[flag]
	if value == "" {
		return known && s.invitation.Resumed
	}
	return known && strings.EqualFold(strings.TrimSuffix(s.given[flag], "/"), value)
}

// mustEqual returns a check that accepts only one value.
func mustEqual(want, reason string) func(string) error {
	return func(value string) error {
		if value != want {
			return fmt.Errorf("%s %s; remove this flag", reason, want)
		}
		return nil
	}
}

// freeName returns the hostname or, if a node has that name, the region's name with a number.
func (i *invitation) freeName() string {
	name := settings.DefaultNode()
	for number := 1; slices.Contains(i.TakenNames, name); number++ {
		name = fmt.Sprintf("%s-%d", i.Region, number)
	}
	return name
}

func (i *invitation) joinList() string {
	var list []string
	for _, member := range i.Members {
		list = append(list, member.String())
	}
	return strings.Join(list, ",")
}

// publicAddress returns the gossip address to advertise, or "" if other nodes can use the one to listen on. The two
// differ behind network address translation.
func (i *invitation) publicAddress(listen string) string {
	address, err := netip.ParseAddrPort(listen)
	if err != nil {
		return ""
	}

	translated := address.Addr() == i.local && i.local != i.Seen
	if !translated && !address.Addr().IsUnspecified() {
		return ""
	}
	return netip.AddrPortFrom(i.Seen, address.Port()).String()
}

// invitationWarnings names what the new node lacks although it has joined.
func (s *setup) invitationWarnings(cfg settings.Config) []string {
	i := s.invitation
	list := slices.Clone(i.warnings)

	_, ownOrigins := s.given["origins"]
	sameMachine := i.local.IsLoopback() || slices.ContainsFunc(i.Members[:min(1, len(i.Members))],
		func(inviter netip.AddrPort) bool { return inviter.Addr() == i.Seen })
	for _, origin := range cfg.Origins {
		if !ownOrigins && !sameMachine && isLoopbackHost(origin.Hostname()) && !s.replica.isAt(origin) {
			list = append(list, fmt.Sprintf("origins: %s is on the loopback of %s, which this machine cannot reach; "+
				"run an origin here too, or write a reachable one in %s", origin, i.Inviter, cfg.File))
		}
	}

	notCopied := slices.DeleteFunc(slices.Clone(i.NotCopied), func(setting string) bool {
		return slices.Contains(cfg.Unshared(), setting) // this node has its own
	})
	if len(notCopied) > 0 {
		list = append(list, fmt.Sprintf("%s has settings that are not copied; add them to %s if this node needs them: %s",
			i.Inviter, cfg.File, strings.Join(notCopied, ", ")))
	}
	return list
}

func isLoopbackHost(host string) bool {
	address, _ := netip.ParseAddr(host)
	return address.Unmap().IsLoopback() || address.IsUnspecified() || strings.HasSuffix("."+host, ".localhost")
}
