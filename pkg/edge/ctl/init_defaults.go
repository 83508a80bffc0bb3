package ctl

import (
	"cmp"
	"maps"
	"net/url"
	"slices"
	"strings"

	"mirrornet/pkg/edge"
	"mirrornet/pkg/edge/settings"
	"mirrornet/pkg/protocol/region"
	"mirrornet/pkg/route/geoip/geoupdate"
	"mirrornet/pkg/util/cli"
)

const acmeEmailFlag = "listen-https-acme-email"

// acmePaths are ACME's settings that a network can have. A node takes them all, or none.
var acmePaths = []string{"listen.https.acme.email", "listen.https.acme.directory", "listen.https.acme.profile"}

// networkDefaults returns the defaults of the network to join. A new network has none yet.
func (s *setup) networkDefaults() region.Defaults {
	if s.network == nil {
		return nil
	}
	return s.network.Network().Defaults
}

// fromNetwork returns the value that the network to join gives a flag, or "".
func (s *setup) fromNetwork(flag string) string {
	for path, items := range s.networkDefaults() {
		if settings.Flag(path) == flag {
			return strings.Join(items, ",")
		}
	}
	return ""
}

// inEffect returns the value that the node will run with: its own, or else the network's.
func (s *setup) inEffect(flag string) string { return cmp.Or(s.values[flag], s.fromNetwork(flag)) }

// withoutDefaults returns the inviting node's settings, by flag name, without those that the network gives all nodes.
// A copy in edge.yaml would hide each later change of them.
func withoutDefaults(offered map[string]string, defaults region.Defaults) map[string]string {
	if defaults == nil {
		return offered
	}

	own := maps.Clone(offered)
	if own["catalogue"] == string(edge.Auto) { // that needs no line
		delete(own, "catalogue")
	}

	for path := range defaults {
		delete(own, settings.Flag(path))
	}
	return own
}

// divide returns the values for edge.yaml, by flag name, and the defaults for the network.yaml of a new network.
func (s *setup) divide() (own map[string]string, defaults region.Defaults, _ error) {
	own = maps.Clone(s.values)
	if s.network == nil {
		return own, moveToDefaults(own), nil
	}
	return own, nil, s.dropDefaults(own)
}

// moveToDefaults takes what all nodes can share out of own.
func moveToDefaults(own map[string]string) region.Defaults {
	defaults := region.Defaults{}

	// What network.yaml would refuse, such as a URL that may hold a password, stays with the node.
	move := func(group region.Defaults) bool {
		maps.DeleteFunc(group, func(path string, _ []string) bool { return own[settings.Flag(path)] == "" })
		if !group.Valid() {
			return false
		}

		for path, items := range group {
			defaults[path] = items
			delete(own, settings.Flag(path))
		}
		return true
	}

	// An origin on loopback is another server on each machine. At the end of the list, it is this node's replica.
	origins := listItems(own["origins"])
	shared := slices.DeleteFunc(slices.Clone(origins), isOnLoopback)
	if slices.Equal(shared, origins[:len(shared)]) {
		moved := move(region.Defaults{"origins": shared})
		own["replicas"] = textIf(moved, strings.Join(origins[len(shared):], ","))
	}

	source, _ := geoupdate.ParseSource(own["geo-update"]) // collect has checked it
	move(region.Defaults{"geo.update": {source.String()}})

	// A node with a certificate of its own would not take them.
	if own["listen-https-cert-file"] == "" {
		acme := region.Defaults{}
		for _, path := range acmePaths {
			acme[path] = []string{own[settings.Flag(path)]}
		}
		move(acme)
	}

	move(region.Defaults{"listen.dns.names": listItems(own["listen-dns-names"])})
	return defaults
}

func isOnLoopback(origin string) bool {
	u, err := url.Parse(origin)
	return err == nil && isLoopbackHost(u.Hostname())
}

// dropDefaults removes the flags from own that only repeat the network's defaults.
func (s *setup) dropDefaults(own map[string]string) error {
	repeats := func(flag string) bool {
		return slices.EqualFunc(listItems(own[flag]), listItems(s.fromNetwork(flag)), func(a, b string) bool {
			return strings.TrimSuffix(a, "/") == b
		})
	}

	flags := []string{"origins", "geo-update", "listen-dns-names"}
	hasOwnAccount := own[acmeEmailFlag] != "" && (!repeats(acmeEmailFlag) || own["listen-https-cert-file"] != "")
	if !hasOwnAccount {
		for _, path := range acmePaths {
			flags = append(flags, settings.Flag(path))
		}
	}

	// Without a line of its own, the node would download all the same.
	_, choseGeo := s.given["geo-update"]
	if choseGeo && own["geo-update"] == "" && s.fromNetwork("geo-update") != "" {
		own["geo-update"] = "off"
	}

	for _, flag := range flags {
		if repeats(flag) {
			delete(own, flag)
		}
	}

	// The node's own account would open port 443.
	if own[acmeEmailFlag] != "" && strings.EqualFold(s.given["listen-https-listen"], noListener) {
		return cli.Usagef("--listen-https-acme-email has no use with --listen-https-listen none; remove one of them")
	}
	return nil
}
