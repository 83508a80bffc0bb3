package region

import (
	"fmt"
	"net/netip"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
)

const plainNetwork = "canonical: [https://rest.example.org]\nhome: europe\n"

func TestDefaultsAndClientsSurviveTheCanonicalText(t *testing.T) {
	written, err := ParseNetwork("network.yaml", []byte(plainNetwork+`
clients:
  students: {networks: [198.51.100.128/25], per_hour: 0}
  campus: {networks: ["2001:db8::/32", 198.51.100.0/24], per_second: 200}
defaults:
  listen: {dns: {names: [ns2.example.org, ns1.example.org]}, https: {acme: {email: ops@example.org}}}
  limits: {per_hour: 0, exempt: [], take_turns: no}
  origins: [http://192.0.2.10:8000/, {url: "http://192.0.2.11:8000", timeout: 5s}]
  timeouts:
`))
	if err != nil {
		t.Fatal(err)
	}

	again, err := ParseNetwork("network.yaml", []byte(written.Text()))
	if err != nil {
		t.Fatal(err)
	}

	wantDefaults := Defaults{
		"origins":                 {"http://192.0.2.10:8000", "http://192.0.2.11:8000#timeout=5s"},
		"limits.per_hour":         {"0"},
		"limits.exempt":           nil,
		"limits.take_turns":       {"no"},
		"listen.https.acme.email": {"ops@example.org"},
		"listen.dns.names":        {"ns2.example.org", "ns1.example.org"},
	}
	network := netip.MustParsePrefix
	wantClients := []Class{
		{Name: "campus", Networks: []netip.Prefix{network("198.51.100.0/24"), network("2001:db8::/32")}, PerSecond: new(200)},
		{Name: "students", Networks: []netip.Prefix{network("198.51.100.128/25")}, PerHour: new(0)},
	}

	samePrefix := cmp.Comparer(func(a, b netip.Prefix) bool { return a == b })
	for _, got := range []Network{written, again} {
		if diff := cmp.Diff(wantDefaults, got.Defaults) + cmp.Diff(wantClients, got.Clients, samePrefix); diff != "" {
			t.Errorf("-want +got:\n%s", diff)
		}
	}
}

// Nodes compare a hash of this text, also with nodes that do not know the two keys.
func TestEmptySectionsLeaveTheCanonicalTextAlone(t *testing.T) {
	for _, more := range []string{"", "defaults:\nclients:\n", "defaults: {limits: {}}\nclients: {}\n"} {
		network, err := ParseNetwork("network.yaml", []byte(plainNetwork+more))
		if err != nil {
			t.Fatal(err)
		}

		if text := network.Text(); strings.Contains(text, "defaults") || strings.Contains(text, "clients") {
			t.Errorf("with %q, the text is:\n%s", more, text)
		}
	}
}

func TestRefusedDefaultsAndClients(t *testing.T) {
	many := "clients:\n"
	for i := range maxClasses + 1 {
		many += fmt.Sprintf("  c%d: {networks: [10.%d.0.0/16]}\n", i, i)
	}

	for text, field := range map[string]string{
		`defaults: {geo: {update: "http://ann:hunter2@example.org/city.mmdb"}}`:             "defaults.geo.update",
		`defaults: {origins: ["http://ann:hunter2@example.org"]}`:                           "defaults.origins[0]",
		`defaults: {listen: {https: {acme: {directory: "https://ca.example/?k=hunter2"}}}}`: "acme.directory",
		`defaults: {listen: {https: {acme: {eab_key_file: hunter2}}}}`:                      "acme.eab_key_file",
		`defaults: {listen: {https: {listen: ":443"}}}`:                                     "https.listen",
		`defaults: {listen: {dns: {listen: ":53"}}}`:                                        "dns.listen",
		`defaults: {admin: {listen: ":9080"}}`:                                              "defaults.admin",
		`defaults: {trusted_proxies: [0.0.0.0/0]}`:                                          "defaults.trusted_proxies",
		`defaults: {origins: []}`:                                                           "defaults.origins",
		`defaults: {limits: {exempt: 10.0.0.0/8}}`:                                          "defaults.limits.exempt",

		`clients: [campus]`:                                                   "clients",
		`clients: {Campus: {networks: [10.0.0.0/8]}}`:                         "Campus",
		`clients: {other: {networks: [10.0.0.0/8]}}`:                          "other",
		`clients: {campus: {per_hour: 5}}`:                                    "clients.campus",
		`clients: {campus: {networks: [10.0.0.1/8]}}`:                         "10.0.0.1/8",
		`clients: {campus: {networks: [10.0.0.0/8], per_hour: -5}}`:           "clients.campus.per_hour",
		`clients: {campus: {networks: [10.0.0.0/8], per_hour: 500,000}}`:      "write 500000",
		`clients: {a: {networks: [10.0.0.0/8]}, b: {networks: [10.0.0.0/8]}}`: "10.0.0.0/8",
		`clients: {a: {networks: [10.0.0.0/8]}, a: {networks: [11.0.0.0/8]}}`: "clients.a",

		many: "clients",
	} {
		_, err := ParseNetwork("network.yaml", []byte(plainNetwork+text))
		if err == nil || !strings.Contains(err.Error(), field) || strings.Contains(err.Error(), "hunter2") {
			t.Errorf("%s: got %v, want an error that names %s and no secret", text, err, field)
		}
	}
}
