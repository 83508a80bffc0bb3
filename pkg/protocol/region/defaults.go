package region

import (
	"net/url"
	"slices"
	"strings"

	"go.yaml.in/yaml/v4"
)

// Defaults are the settings of edge.yaml that network.yaml gives all nodes, by path, such as limits.per_hour. Each has
// the items of its list, or else one item. They are not public.
//
// This package decides which settings may be there, and keeps secrets out. The settings' own parser reads the values.
type Defaults map[string][]string

// defaultsFields lists what a network may set. Nothing here opens a port, names a file, or changes how an operator
// reaches a node, so a rollback always arrives.
func defaultsFields() []field {
	timeout := func(key, help string) field { return field{key: key, form: scalar, help: help} }

	return []field{
		{key: "origins", form: origins, help: "Origins, in order of preference.", children: originFields()},
		{key: "limits", form: mapping, help: "Rate limits of one client.", children: []field{
			{key: "per_second", form: requests, help: "Requests in a second; 0 is no limit."},
			{key: "per_hour", form: requests, help: "Requests in an hour; 0 is no limit."},
			{key: "count", form: scalar, help: "Requests that count: all or misses."},
			{key: "exempt", form: scalars, help: "Networks of clients that have no limit."},
			{key: "take_turns", form: scalar, help: "Whether clients take turns when misses must queue."},
		}},
		{key: "timeouts", form: mapping, help: "Timeouts, such as 30s.", children: []field{
			timeout("connect", "For connecting to an origin or another edge."),
			timeout("answer", "For the response header of a request that only reads."),
			timeout("unsafe_answer", "For the response header of any other request."),
			timeout("body", "Between reads of a body."),
			timeout("send", "For a client that reads nothing."),
			timeout("takeover", "Before a standby with older or other data replaces the leading origin."),
		}},
		{key: "cache", form: mapping, help: "Rules of the cache.", children: []field{
			{key: "ignore_query", form: scalars, help: "Query parameters that the cache ignores."},
		}},
		{key: "geo", form: mapping, help: "GeoIP, for nodes without a database of their own.", children: []field{
			{key: "update", form: choice, choices: []string{"dbip", "dbip-country"}, help: "Source of downloads."},
		}},
		{key: "listen", form: mapping, help: "Settings for the nodes that have such a listener.", children: listenFields()},
	}
}

func listenFields() []field {
	return []field{
		{key: "https", form: mapping, help: "For nodes with listen.https.listen.", children: []field{
			{key: "acme", form: mapping, help: "Automatic certificates.", children: []field{
				{key: "email", form: scalar, help: "Contact address for the certificate authority."},
				{key: "directory", form: publicURL, help: "ACME directory.", fallback: "Let's Encrypt"},
				{key: "profile", form: scalar, help: "Certificate profile, such as shortlived."},
			}},
		}},
		{key: "dns", form: mapping, help: "For nodes with listen.dns.listen.", children: []field{
			{key: "names", form: scalars, help: "Hostnames of the network's name servers."},
			{key: "ttl", form: scalar, help: "TTL of DNS responses.", fallback: "20s"},
		}},
	}
}

// Origins returns the origins that the network gives its nodes.
func (defaults Defaults) Origins() (list []Origin) {
	for _, text := range defaults["origins"] {
		origin, _ := ParseOrigin(text) // the parser has written the text
		list = append(list, origin)
	}
	return list
}

// Text returns the section defaults in canonical form. A network without defaults has no such section.
func (defaults Defaults) Text() string {
	body := defaults.lines(defaultsFields(), "", "  ")
	if body == "" {
		return ""
	}
	return "defaults:\n" + body
}

// Valid reports whether network.yaml may hold these defaults.
func (defaults Defaults) Valid() bool {
	network := Network{Canonical: []string{"https://rest.example.org"}, Home: "europe", Defaults: defaults}
	_, problems := parseNetwork("", []byte(network.Text()))
	return len(problems) == 0
}

func (defaults Defaults) lines(fields []field, prefix, indent string) (text string) {
	for _, f := range fields {
		items, isSet := defaults[prefix+f.key]

		switch {
		case f.form == mapping:
			if body := defaults.lines(f.children, prefix+f.key+".", indent+"  "); body != "" {
				text += indent + f.key + ":\n" + body
			}
		case !isSet:
		case f.form == origins || f.form == scalars:
			text += indent + f.key + ": " + flow(items, quote) + "\n"
		default:
			text += indent + f.key + ": " + quote(items[0]) + "\n"
		}
	}
	return text
}

// defaults parses the section defaults. It returns nil if that sets nothing.
func (d *doc) defaults(n *yaml.Node) Defaults {
	defaults := Defaults{}
	d.readDefaults(n, "defaults", defaultsFields(), defaults)

	if len(defaults) == 0 {
		return nil
	}
	return defaults
}

func (d *doc) readDefaults(n *yaml.Node, path string, fields []field, into Defaults) {
	values := d.fields(n, path, keys(fields)...)

	for _, f := range fields {
		value, at := values[f.key], path+"."+f.key

		switch {
		case value == nil:
		case f.form == mapping:
			d.readDefaults(value, at, f.children, into)
		default:
			into[strings.TrimPrefix(at, "defaults.")] = d.defaultItems(value, at, f)
		}
	}
}

// defaultItems parses the value of one setting. No message repeats a URL, because that may hold a password.
func (d *doc) defaultItems(n *yaml.Node, path string, f field) (items []string) {
	const ownURL = "; every node shows this file, so a URL with a password or a key belongs in edge.yaml"

	switch f.form {
	case origins:
		for _, origin := range d.origins(n, path) {
			items = append(items, origin.String())
		}
		return items
	case scalars:
		d.list(n, path, "[a, b]", func(item *yaml.Node) { items = append(items, item.Value) })
		return items
	}

	text := d.text(n, path, "as in edge.yaml")
	switch {
	case n.Kind != yaml.ScalarNode:
	case f.form == choice && !slices.Contains(f.choices, text):
		d.fail(n, "write "+strings.Join(f.choices, " or ")+ownURL, "%s names another source", path)
	case f.form == publicURL && mayHoldSecret(text):
		d.fail(n, "write a URL without a user name and a query"+ownURL, "%s may hold a secret", path)
	}
	return []string{text}
}

func mayHoldSecret(text string) bool {
	u, err := url.Parse(text)
	return err != nil || u.User != nil || u.RawQuery != ""
}
