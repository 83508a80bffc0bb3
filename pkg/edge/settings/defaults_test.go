package settings

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"mirrornet/pkg/protocol/region"
)

const allDefaults = `defaults:
  origins: [http://192.0.2.10:8000]
  limits: {per_hour: 100, per_second: 5, exempt: [10.0.0.0/8]}
  timeouts: {answer: 50s}
  geo: {update: dbip}
  listen:
    https: {acme: {email: ops@example.org, directory: "https://ca.example.org/dir"}}
    dns: {names: [ns1.example.org], ttl: 5s}
`

// readNode reads an edge.yaml that ends in own, beside a network.yaml that ends in shared.
func readNode(t *testing.T, shared, own string, variables, flags map[string]string) (Config, error) {
	t.Helper()

	dir := t.TempDir()
	if err := os.Mkdir(filepath.Join(dir, "regions"), 0o755); err != nil {
		t.Fatal(err)
	}
	for name, text := range map[string]string{
		"regions/network.yaml": "canonical: [https://rest.example.org]\nhome: asia\n" + shared,
		"regions/asia.yaml":    "url: https://asia.example.org\nlocation: {lat: 1, lon: 103}\n",
		"edge.yaml": "node: asia-1\nregion: asia\nregions: regions\nstate: state\naddresses: [192.0.2.20]\n" +
			"gossip: {listen: 127.0.0.1:7946, key_file: gossip.key}\n" + own,
	} {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
	}

	lookup := func(name string) (string, bool) {
		value, isSet := variables[name]
		return value, isSet
	}
	return Read(filepath.Join(dir, "edge.yaml"), lookup, flags)
}

func TestDefaultsLieBelowTheNodesOwnSettings(t *testing.T) {
	const (
		plain   = "listen: {http: 127.0.0.1:8080}\n"
		withAll = "listen: {http: 127.0.0.1:8080, https: {listen: ':443'}, dns: {listen: ':53'}}\n"
	)

	for _, tt := range []struct {
		name, own        string
		variables, flags map[string]string
		holds            func(Config) bool
		shadows          []string
	}{
		{name: "a node takes all", own: withAll, holds: func(c Config) bool {
			shared := c.Origins[0].Host == "192.0.2.10:8000" && c.Limits.PerHour == 100 && c.GeoUpdate.Enabled()
			return shared && c.ACME.Email == "ops@example.org" && c.DNS.Names[0] == "ns1.example.org"
		}},
		{name: "the network opens no port", own: plain, holds: func(c Config) bool {
			return c.HTTPS == "" && !c.ACME.Enabled() && c.DNS.Listen == "" && c.DNS.Names == nil
		}},
		{name: "0 and an empty list win", own: plain + "limits: {per_hour: 0, exempt: []}\n",
			holds: func(c Config) bool {
				return c.Limits.PerHour == 0 && len(c.Limits.Exempt) == 0 && c.Limits.PerSecond == 5
			},
			shadows: []string{"limits.exempt", "limits.per_hour"}},
		{name: "a key without a value sets nothing", own: plain + "origins:\nlimits:\n  exempt:\n",
			holds: func(c Config) bool { return len(c.Origins) == 1 && len(c.Limits.Exempt) == 1 }},
		{name: "variables and flags win", own: plain,
			variables: map[string]string{"EDGE_GEO_UPDATE": ""}, flags: map[string]string{"limits-per-hour": "7"},
			holds:   func(c Config) bool { return !c.GeoUpdate.Enabled() && c.Limits.PerHour == 7 },
			shadows: []string{"geo.update", "limits.per_hour"}},
		{name: "no download supersedes a database", own: plain + "geo: {database: city.mmdb}\n",
			holds:   func(c Config) bool { return !c.GeoUpdate.Enabled() && filepath.Base(c.GeoDatabase) == "city.mmdb" },
			shadows: []string{"geo.database"}},
		{name: "an own account takes no other authority",
			own:     "listen: {http: 127.0.0.1:8080, https: {acme: {email: me@example.org}}}\n",
			holds:   func(c Config) bool { return c.ACME.Directory == letsEncrypt },
			shadows: []string{"listen.https.acme.email"}},
		{name: "replicas follow the network's origins",
			own: plain + "replicas: [http://127.0.0.1:8000, http://192.0.2.10:8000]\n",
			holds: func(c Config) bool {
				return slices.Equal(c.originTexts(), []string{"http://192.0.2.10:8000", "http://127.0.0.1:8000"})
			}},
		{name: "an own origin may need the network's timeout",
			own:     plain + "origins: [{url: 'http://10.0.0.7', timeout: 45s}]\n",
			holds:   func(c Config) bool { return len(c.Origins) == 1 && c.Origins[0].Host == "10.0.0.7" },
			shadows: []string{"origins"}},
	} {
		t.Run(tt.name, func(t *testing.T) {
			c, err := readNode(t, allDefaults, tt.own, tt.variables, tt.flags)
			if err != nil {
				t.Fatal(err)
			}

			if !tt.holds(c) {
				t.Errorf("the node has %v", c.values)
			}
			if got := c.Shadows(); !slices.Equal(got, tt.shadows) {
				t.Errorf("it keeps its own %q, want %q", got, tt.shadows)
			}
		})
	}
}

func TestNodeWithACertificateTakesNoACME(t *testing.T) {
	own := "listen: {http: 127.0.0.1:8080, https: {listen: ':443', cert_file: gone.pem, key_file: gone.key}}\n"
	c, _ := readNode(t, "", "origins: [http://10.0.0.7]\n"+own, nil, nil)

	// The files are being replaced, which is no reason to refuse the revision.
	c, err := c.WithDefaults(region.Defaults{"listen.https.acme.email": {"ops@example.org"}})
	if err != nil || c.ACME.Enabled() {
		t.Errorf("got %+v and the error %v, want neither ACME nor an error", c.ACME, err)
	}
}

func TestDefaultsThatWouldStrandANode(t *testing.T) {
	c, err := readNode(t, allDefaults, "listen: {http: 127.0.0.1:8080, https: {listen: ':443'}}\n", nil, nil)
	if err != nil {
		t.Fatal(err)
	}

	origins, email := []string{"http://192.0.2.10:8000"}, []string{"ops@example.org"}
	for field, defaults := range map[string]region.Defaults{
		"origins":                  {"listen.https.acme.email": email},
		"listen.https.cert_file":   {"origins": origins},
		"defaults.limits.per_hour": {"origins": origins, "listen.https.acme.email": email, "limits.per_hour": {"-5"}},
	} {
		if _, err := c.WithDefaults(defaults); err == nil || !strings.Contains(err.Error(), field+": ") {
			t.Errorf("%v: got %v, want an error about %s", defaults, err, field)
		}
	}
}

func TestRevisionDoesNotReadEdgeYAMLAgain(t *testing.T) {
	c, err := readNode(t, allDefaults, "listen: {http: 127.0.0.1:8080}\nlimits: {per_hour: 5}\n", nil, nil)
	if err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(c.File, []byte("limits: {per_hour"), 0o644); err != nil {
		t.Fatal(err)
	}

	c, err = c.WithDefaults(region.Defaults{"origins": {"http://192.0.2.11:8000"}})
	if err != nil || c.Limits.PerHour != 5 || c.Limits.PerSecond != 0 {
		t.Errorf("got %+v and the error %v, want only the node's own limit", c.Limits, err)
	}
}

// The error in the folder is the one to mend, and a command that only needs the admin address goes on.
func TestUnreadableNetworkIsNotBlamedOnEdgeYAML(t *testing.T) {
	own := "listen: {http: 127.0.0.1:8080, https: {listen: ':443'}}\n"
	if _, err := readNode(t, allDefaults+"wibble: 1\n", own, nil, nil); err != nil {
		t.Error(err)
	}
}

func TestCheckDefaults(t *testing.T) {
	for _, tt := range []struct{ defaults, field string }{
		{"defaults:", ""},
		{allDefaults, ""},
		{"defaults: {limits: {take_turns: no, count: Misses}, cache: {ignore_query: [utm_*]}}", ""},
		{"defaults: {limits: {per_hour: -5}}", "defaults.limits.per_hour"},
		{"defaults: {limits: {per_hour: 55,000}}", "write 55000"},
		{"defaults: {limits: {take_turns: maybe}}", "defaults.limits.take_turns"},
		{"defaults: {limits: {exempt: [campus]}}", "defaults.limits.exempt"},
		{"defaults: {timeouts: {answer: 1ms}}", "defaults.timeouts.answer"},
		{"defaults: {origins: ['http://10.0.0.7#timeout=90s']}", ""},
		{"defaults: {origins: ['http://10.0.0.7#timeout=90s'], timeouts: {answer: 1m}}", "defaults.origins"},
		{"defaults: {listen: {dns: {names: [ns_1]}}}", "defaults.listen.dns.names"},
		{"defaults: {listen: {https: {acme: {profile: shortlived}}}}", "listen.https.acme.email"},
	} {
		network, err := region.ParseNetwork("network.yaml", []byte("canonical: [http://a.org]\nhome: asia\n"+tt.defaults))
		if err != nil {
			t.Fatal(err)
		}

		err = CheckDefaults(network.Defaults)
		if (err == nil) != (tt.field == "") || (err != nil && !strings.Contains(err.Error(), tt.field)) {
			t.Errorf("%s: got %v, want an error only about %q", tt.defaults, err, tt.field)
		}
	}
}
