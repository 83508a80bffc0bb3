package ctl

import (
	"cmp"
	"errors"
	"fmt"
	"net"
	"net/netip"
	"net/url"
	"path/filepath"
	"slices"
	"strings"

	"golang.org/x/net/publicsuffix"

	"mirrornet/pkg/edge/settings"
	"mirrornet/pkg/protocol/region"
	"mirrornet/pkg/util/geo"
)

// questions returns all questions, with the defaults that follow from the values so far.
func (s *setup) questions() []question {
	list := slices.Concat(s.nodeQuestions(), s.networkQuestions(), s.regionQuestions(), s.httpsQuestions(),
		s.dnsQuestions(), []question{s.geoQuestion()})
	if s.invitation != nil {
		for i, q := range list {
			list[i] = s.adaptForJoin(q)
		}
	}
	return list
}

// textIf returns text if the condition holds, and "" otherwise.
func textIf(condition bool, text string) string {
	if condition {
		return text
	}
	return ""
}

func (s *setup) nodeQuestions() []question {
	needsOrigins := s.fromNetwork("origins") == ""

	return []question{
		{flag: "origins", help: "`URLs` of the origins, like http://127.0.0.1:8000", required: needsOrigins,
			prompt: textIf(needsOrigins, "URL of the API to cache, like http://127.0.0.1:8000")},
		{flag: "node", help: "`name` of this node (default: the hostname)", required: true,
			prompt: "Name of this node", preset: settings.DefaultNode()},
		{flag: "listen-http", help: "`address` of the HTTP listener (default " + settings.DefaultHTTP + ")",
			required: true, prompt: "Address to listen on", preset: settings.DefaultHTTP},
		{flag: "admin-listen", help: "`address` of the admin listener (default " + settings.DefaultAdmin + ")",
			prompt: "Address for metrics and operators' commands", preset: settings.DefaultAdmin},
		{flag: "catalogue", help: "`mode`: auto (default) for an origin of this project; none for any other HTTP API"},
		{flag: "state",
			help:   "`folder` that keeps state across restarts (default: the service's, else state beside edge.yaml)",
			preset: s.installation.kept["state"]},
		{flag: "cache-memcached", help: "memcached `servers`, each host:port or a Unix socket path, or none",
			aliases: map[string]string{"none": ""}},
		{flag: "geo-database", help: "`file` of a GeoIP City or Country database, for locating clients"},
		{flag: "trusted-proxies", help: "`networks` of the proxies in front of this node, whose X-Forwarded-For is trusted"},
		originKeyQuestion(),
	}
}

// geoQuestion offers GeoIP downloads. They contact the Internet, so they are off unless the user asks for them.
func (s *setup) geoQuestion() question {
	const prompt = "Download the free GeoIP database DB-IP Lite, and keep it current? yes or no"
	return question{flag: "geo-update", help: "`source` of GeoIP downloads: dbip (DB-IP Lite, no account), a URL or no",
		prompt: textIf(s.values["geo-database"] == "", prompt), terminalOnly: true, preset: "no",
		aliases: map[string]string{"yes": "dbip", "y": "dbip", "no": "", "n": "", "none": "", "off": ""}}
}

func (s *setup) networkQuestions() []question {
	joins := s.values["gossip-join"] != ""
	alone := textIf(s.values["gossip-listen"] == "" && !joins, "it has no effect without --gossip-listen")
	listen, _ := netip.ParseAddrPort(s.values["gossip-listen"])
	wildcard := listen.Addr().IsUnspecified()
	hasNetwork := cmp.Or(s.existingFile("regions/network.yaml"), s.existingFile("regions/network.yml")) != ""
	return []question{
		{flag: "gossip-join", help: "gossip `addresses` of running nodes, like 198.51.100.7:7946",
			prompt: "Node to join, like 198.51.100.7:7946 (empty for a new network)"},
		{flag: "gossip-listen", help: "this node's IP `address` and gossip port, like 198.51.100.8:7946",
			prompt: "Gossip address of this node, like 198.51.100.8:7946" +
				textIf(!joins, " (empty for a single node)"),
			required: joins},
		{flag: "gossip-advertise",
			help:   "gossip `address` that other nodes connect to; behind NAT, the public one, like 198.51.100.8:7946",
			prompt: textIf(wildcard, "Gossip address that other nodes connect to"), required: wildcard, unused: alone},
		{flag: "advertise", help: "`URL` at which other edges reach this node (default: from its addresses)",
			preset: s.advertisedURL(), unused: alone},
		{flag: "gossip-label", help: "`name` of the network, the same on all nodes (default mirrornet)", unused: alone},
		{flag: "gossip-key-file", help: "copy the gossip key from this `file`; a new network gets a new key",
			prompt: textIf(joins, "Copy of the network's gossip.key"), preset: s.existingFile(keyFile),
			required: joins && !listen.Addr().IsLoopback(), unused: alone},
		{flag: "regions", help: "copy the region files of the network to join from this `folder`", required: joins,
			prompt: textIf(joins, "Copy of the network's regions folder"), preset: textIf(hasNetwork, s.existingFile("regions")),
			check: func(dir string) (err error) { s.network, err = region.Load(dir); return err }},
	}
}

func (s *setup) regionQuestions() []question {
	v := s.values
	known := textIf(s.knownRegion(), "region "+v["region"]+" already has a file")
	_, port, _ := net.SplitHostPort(v["listen-http"])
	centre, located := geo.CountryPoint(strings.ToUpper(v["country"]))
	placed := v["country"] != "" || s.given["lat"] != "" // otherwise the country is missing, and nothing else
	list := []question{
		{flag: "region", help: "`name` of this node's region, like europe", required: true,
			prompt: "Region of this node, like europe", preset: textIf(s.network == nil, settings.DefaultRegion)},
	}
	for _, q := range []question{
		{flag: "url", help: "public `URL` of the region, like https://europe.example.org", required: true,
			prompt: "Public URL of the region", preset: textIf(s.network == nil, "http://"+v["region"]+".localhost:"+port)},
		{flag: "title", help: "display `name` of the region, like Europe (Hinxton)"},
		{flag: "country", help: "country `code` of the servers, like GB", required: s.given["lat"] == "",
			prompt: "Country of the servers, like GB"},
		{flag: "lat", help: "latitude in `degrees`, north positive (default: the country's centre)", required: placed,
			prompt: "Latitude, north positive", preset: textIf(located, fmt.Sprintf("%.2f", centre.Lat()))},
		{flag: "lon", help: "longitude in `degrees`, east positive (default: the country's centre)", required: placed,
			prompt: "Longitude, east positive", preset: textIf(located, fmt.Sprintf("%.2f", centre.Lon()))},
		{flag: "canonical",
			help:   "`URL` that all regions serve, with a hostname of its own, like https://rest.example.org",
			prompt: "URL that all regions serve", preset: canonicalFor(v["url"]), required: v["url"] != "",
			unused: textIf(s.network != nil, "the existing network.yaml sets the canonical URLs")},
	} {
		q.unused, q.check = cmp.Or(q.unused, known), s.checkRegion
		list = append(list, q)
	}
	return list
}

// knownRegion reports whether the node's region is one of the existing regions.
func (s *setup) knownRegion() bool {
	if s.network == nil {
		return false
	}
	_, ok := s.network.Region(region.Name(s.values["region"]))
	return ok
}

// advertisedURL returns the URL of the HTTP listener. The gossip address stands in for a wildcard address.
func (s *setup) advertisedURL() string {
	host, port, _ := net.SplitHostPort(s.values["listen-http"])
	if host == "" || net.ParseIP(host).IsUnspecified() {
		host, _, _ = net.SplitHostPort(cmp.Or(s.values["gossip-advertise"], s.values["gossip-listen"]))
	}
	return "http://" + net.JoinHostPort(host, port)
}

// canonicalFor proposes a canonical URL in the domain of a region's URL. It returns "" if there is no such domain.
func canonicalFor(regional string) string {
	u, err := url.Parse(strings.ToLower(regional))
	if err != nil || net.ParseIP(u.Hostname()) != nil {
		return ""
	}
	label, domain, _ := strings.Cut(u.Hostname(), ".")
	if domain != "localhost" && !strings.Contains(domain, ".") {
		label, domain = "", u.Hostname()
	}
	return textIf(label != "rest" && (domain == "localhost" || strings.Contains(domain, ".")),
		u.Scheme+"://rest."+domain+textIf(u.Port() != "", ":"+u.Port()))
}

// announcedFor returns a pattern for announced.urls that matches the neighbours of a region's URL, like
// https://*.example.org. It returns "" if the URL has no domain of the operator's own.
func announcedFor(regional string) string {
	u, err := url.Parse(strings.ToLower(regional))
	if err != nil || net.ParseIP(u.Hostname()) != nil {
		return ""
	}

	own, err := publicsuffix.EffectiveTLDPlusOne(u.Hostname())
	if err != nil || strings.HasSuffix(own, ".localhost") {
		return ""
	}

	domain := u.Hostname()
	if domain != own {
		_, domain, _ = strings.Cut(domain, ".")
	}
	return u.Scheme + "://*." + domain + textIf(u.Port() != "", ":"+u.Port())
}

// checkSetting runs the checks of edge serve, and returns the problems of one setting.
func (s *setup) checkSetting(flag string) error {
	// Gossip is enabled, because only then are the node's name and the addresses to join validated.
	flags := map[string]string{"node": "node", "region": settings.DefaultRegion, "gossip-listen": "127.0.0.1:0",
		"advertise": "http://127.0.0.1", "listen-http": s.values["listen-http"], "admin-listen": s.values["admin-listen"]}

	// The origins may need the network's timeouts.
	for _, timeout := range []string{"timeouts-answer", "timeouts-unsafe-answer"} {
		flags[timeout] = s.inEffect(timeout)
	}
	flags["state"] = cmp.Or(s.values["state"], filepath.Join(s.dir, "state")) // geo.update needs one
	flags[flag] = s.values[flag]

	_, _, err := checkSettings("", flags)
	problems, _ := errors.AsType[settings.Errors](err)
	for _, p := range problems {
		if settings.Flag(p.Path) == flag {
			return errors.New(p.Text())
		}
	}
	return nil
}

// checkSettings is edge check without the environment, whose variables may belong to another node.
func checkSettings(file string, flags map[string]string) (settings.Config, *region.Map, error) {
	return settings.Check(func() (settings.Config, error) {
		return settings.Read(file, func(string) (string, bool) { return "", false }, flags)
	})
}

// regionText returns the region's file. Coordinates that are not known yet are 0.
func (s *setup) regionText() string {
	v := s.values
	d := regionDraft{title: v["title"], url: v["url"], country: strings.ToUpper(v["country"]),
		lat: cmp.Or(v["lat"], "0"), lon: cmp.Or(v["lon"], "0")}
	return d.text()
}

// checkRegion validates the region's values so far, together with the rest of the network.
func (s *setup) checkRegion(string) error {
	r, err := region.ParseRegion(region.Name(s.values["region"]), "", []byte(s.regionText()))
	if canonical := s.values["canonical"]; err == nil && canonical != "" {
		_, err = region.NewMap(region.Network{Canonical: []string{canonical}, Home: r.Name}, r)
	} else if err == nil && s.network != nil {
		_, err = region.NewMap(s.network.Network(), append(slices.Clone(s.network.Regions()), r)...)
	}
	if problems, ok := errors.AsType[region.Problems](err); ok { // the position refers to a file that does not exist yet
		return fmt.Errorf("%s; %s", problems[0].What, problems[0].Advice)
	}
	return err
}
