package settings

import (
	"net/netip"
	"slices"
	"strings"

	"mirrornet/pkg/edge/topology"
	"mirrornet/pkg/route/geoip/geoupdate"
)

// invite parses invite.listen. Port 0 leaves the choice of the port to the node.
func (doc *document) invite(c *Config, report reportFunc) {
	if doc.Invite.Listen == "" {
		return
	}

	text := doc.Invite.Listen
	if strings.HasPrefix(text, ":") {
		text = "0.0.0.0" + text
	}

	var err error
	c.InviteListen, err = netip.ParseAddrPort(text)
	if err != nil {
		report("invite.listen", "%q is not an address with a port; write one like 0.0.0.0:7947", doc.Invite.Listen)
	}
}

// Shared returns the settings that a new node takes over from this one, by flag name.
func (c Config) Shared() map[string]string {
	shared := map[string]string{
		"origins":            strings.Join(c.originTexts(), ","),
		"catalogue":          string(c.Catalogue),
		"cache-ignore-query": strings.Join(c.IgnoreQuery, ","),
	}

	// A URL may hold credentials, and is the operator's own choice for each node.
	source := c.GeoUpdate.String()
	if source == geoupdate.DBIPCity || source == geoupdate.DBIPCountry {
		shared["geo-update"] = source
	}

	// An origin's own timeout is valid only within these two.
	if slices.ContainsFunc(c.OriginOptions, func(o topology.OriginOptions) bool { return o.Timeout > 0 }) {
		if c.answerSet {
			shared["timeouts-answer"] = c.Timeouts.Answer.String()
		}
		if c.unsafeAnswerSet {
			shared["timeouts-unsafe-answer"] = c.Timeouts.UnsafeAnswer.String()
		}
	}
	return shared
}

// originTexts returns the origins in the form of a flag.
func (c Config) originTexts() (texts []string) {
	for _, origin := range c.defaultOrigins() {
		texts = append(texts, strings.ReplaceAll(origin.String(), ",", "%2C")) // a comma would end the item
	}
	return texts
}

// Unshared returns the paths of the settings that a new node may need too, but does not take over.
func (c Config) Unshared() (paths []string) {
	for path, set := range map[string]bool{
		"advertise_ca_file":              c.Roots != nil,
		"listen.https.acme.ca_file":      c.ACME.Roots != nil,
		"listen.https.acme.eab_key_file": c.ACME.MACKey != "",
		"datasets":                       len(c.DatasetOrigins) > 0,
		"gossip.allow":                   len(c.Allow) > 0,
		"listen.dns":                     c.DNS.Listen != "",
		"listen.https":                   c.HTTPS != "",
		"origin_key_file":                c.OriginKeyFile != "",
	} {
		if set {
			paths = append(paths, path)
		}
	}

	slices.Sort(paths)
	return paths
}
