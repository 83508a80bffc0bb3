package settings

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"mirrornet/pkg/edge/admin/admintoken"
)

// readFlags reads the minimal file with flags in the form "name=value name=value".
func readFlags(flags string) (Config, error) {
	given := map[string]string{}
	for flag := range strings.FieldsSeq(flags) {
		name, value, _ := strings.Cut(flag, "=")
		given[name] = value
	}
	return Read(minimal, noEnv, given)
}

func mustReadFlags(t *testing.T, flags string) Config {
	t.Helper()

	c, err := readFlags(flags)
	if err != nil {
		t.Fatal(err)
	}
	return c
}

// Each row has the flags that a setting needs, and values at both sides of its limits, separated by spaces.
func TestValuesAtTheirLimits(t *testing.T) {
	const dns, gossip = "listen-dns-listen=:53 addresses=192.0.2.1", "gossip-listen=127.0.0.1:7946"
	x := func(n int) string { return strings.Repeat("x", n) }
	longName := x(63) + "." + x(63) + "." + x(63) + "." + x(61)
	addresses := func(n int) string { return strings.Repeat("192.0.2.1,", n) }

	for _, test := range []struct{ setting, with, good, bad string }{
		{"access_log_format", "", "json Combined", "xml"},
		{"addresses", "", addresses(8), addresses(9) + " 224.0.0.1 0.0.0.0 fe80::1%eth0"},
		{"admin.listen", "", "localhost:0 [::1]:65535", "127.0.0.1 127.0.0.1:65536"},
		{"advertise", "", "https://a.test/x", "ftp://a http:// http://a?b http://a#b http://u@a http://a:b"},
		{"cache.ignore_query", "", "a utm_* *", "a*b a&b a=b a**"},
		{"cache.max_object", "", "1KiB 16MiB", "1023 big 2GiB"},
		{"cache.max_object", "cache-disk=disk", "2GiB", "1023"},
		{"cache.memcached", "", "a:1 /" + x(106), "a a: a:0 a:65536 /" + x(107)},
		{"cache.memory", "", "1 1024TiB", "0 1025TiB"},
		{"cache.memory", "cache-disk=disk", "0", "-1"},
		{"cache.memory", "cache-memcached=a:1", "0", "1.5GiB"},
		{"cache.purge_from", "catalogue=none", "10.0.0.0/8 ::ffff:0:0/96", "::ffff:0:0/95"},
		{"cache.purge_from", "", "", "10.0.0.0/8"},
		{"cache.shield_detour", "", "1ms 10s", "999us 10001ms"},
		{"cache.warm_bandwidth", "", "64KiB", "65535"},
		{"cache.warm_time", "", "0s 45s", "-1s 46s"},
		{"gossip.advertise", gossip, "192.0.2.1:7946", "0.0.0.0:7946 192.0.2.1"},
		{"gossip.label", gossip, "x " + x(64), x(65)},
		{"invite.listen", "", ":7947 127.0.0.1:0", "7947"},
		{"limits.count", "", "all Misses", "hits"},
		{"limits.per_hour", "", "0 1", "-1 many"},
		{"limits.per_second", "", "0 1", "-1 1.5"},
		{"listen.dns.limit", "", "0 1000000", "-1 1000001"},
		{"listen.dns.listen", dns, ":65535", "53 :65536"},
		{"listen.dns.names", dns, longName, longName + "x ns1"},
		{"listen.dns.ttl", "", "1s 24h", "0s 1500ms 86401s"},
		{"listen.http", "", ":65535", ":65536"},
		{"listen.http3", "", "auto false", "true maybe"},
		{"listen.http3_port", "", "1 65535", "0 65536"},
		{"timeouts.takeover", "", "100ms 24h", "99ms 86401s"},
	} {
		read := func(value string) error {
			_, err := readFlags(test.with + " " + setting{path: test.setting}.flag() + "=" + value)
			return err
		}

		for value := range strings.FieldsSeq(test.good) {
			if err := read(value); err != nil {
				t.Errorf("%s %s: %v", test.setting, value, err)
			}
		}
		for value := range strings.FieldsSeq(test.bad) {
			if err := read(value); !strings.HasPrefix(fmt.Sprint(err), minimal+": "+test.setting) {
				t.Errorf("%s %s: %v", test.setting, value, err)
			}
		}
	}
}

func TestSettingsThatNeedOthers(t *testing.T) {
	const acme = "state=state listen-dns-listen=:53 addresses=192.0.2.1 listen-https-acme-email=a@b.test "

	for flags, want := range map[string]string{
		"regions= listen-https-listen=:443":                 "listen.https.cert_file",
		"listen-https-listen=:443 listen-https-cert-file=c": "listen.https.key_file",
		"listen-https-cert-file=c":                          "listen.https.listen",
		"listen-https-key-file=k":                           "listen.https.listen",
		"listen-http=0.0.0.0:80 gossip-listen=127.0.0.1:1":  "advertise",
		"datasets=grch37":                                   "datasets",

		acme:                                           "",
		acme + "listen-https-listen=:65536":            "listen.https.listen",
		acme + "listen-https-cert-file=c":              "listen.https.key_file",
		acme + "listen-https-key-file=k":               "listen.https.cert_file",
		acme + "listen-https-acme-email=A<a@b.test>":   "listen.https.acme.email",
		acme + "listen-https-acme-directory=https:///": "listen.https.acme.directory",
		acme + "listen-https-acme-eab-key-id=1":        "listen.https.acme.eab_key_file",
	} {
		_, err := readFlags(flags)
		problems, _ := err.(Errors)

		var fields []string
		for _, problem := range problems {
			fields = append(fields, problem.Path)
		}
		if strings.Join(fields, " ") != want {
			t.Errorf("%s: %v; want a problem with %q", flags, err, want)
		}
	}
}

func TestParsedValues(t *testing.T) {
	c := mustReadFlags(t, "listen-dns-limit=0 listen-dns-ttl=1m limits-per-second=3 limits-per-hour=7 "+
		"limits-count=misses invite-listen=:7947 addresses=::ffff:192.0.2.1 access-log-format=Combined")
	got := fmt.Sprint(c.DNS.Limit, c.DNS.TTL, c.Limits, c.InviteListen, c.Addresses, []any{c.AccessLogFormat})
	if want := "-1 1m0s {3 7 true [] false} 0.0.0.0:7947 [192.0.2.1] [combined]"; got != want {
		t.Errorf("got %s, want %s", got, want)
	}

	if c := mustReadFlags(t, "listen-dns-limit=7 listen-http=0.0.0.0:80"); c.DNS.Limit != 7 || c.Advertise != "" {
		t.Errorf("limit %d, advertise %q", c.DNS.Limit, c.Advertise)
	}
}

func TestListenersThatOverlap(t *testing.T) {
	hosts := []string{"", "[::]", "0.0.0.0", "localhost", "127.0.0.1", "127.0.0.2", "[::1]"}
	want := []string{"xxxxxxx", "xxxxxxx", "xxxxxx.", "xxxxx..", "xxxxx..", "xxx..x.", "xx....x"}

	for i, a := range hosts {
		for j, b := range hosts {
			if got := overlap(a+":80", b+":80"); got != (want[i][j] == 'x') {
				t.Errorf("%s and %s: %v", a, b, got)
			}
			if overlap(a+":80", b+":81") || overlap(a+":0", b+":0") {
				t.Errorf("%s and %s overlap on different ports", a, b)
			}
		}
	}
}

func TestTokenNeeds16Characters(t *testing.T) {
	file := filepath.Join(t.TempDir(), "token")
	for length, valid := range map[int]bool{15: false, 16: true} {
		os.WriteFile(file, []byte(strings.Repeat("x", length)+"\n"), 0o600)
		if _, err := admintoken.Read(file); (err == nil) != valid {
			t.Errorf("%d characters: %v", length, err)
		}
	}
}

func TestChangesThatApplyWithoutRestart(t *testing.T) {
	before := mustReadFlags(t, "cache-disk=disk")
	for flags, want := range map[string]string{
		"":                                     "[] []",
		"cache-memory=1GiB limits-per-hour=5":  "[cache.memory limits.per_hour] []",
		"cache-memory=0":                       "[] [cache.memory]",
		"listen-dns-limit=5 listen-dns-ttl=5s": "[listen.dns.limit] [listen.dns.ttl]",
		"origins=http://b node=other":          "[origins] [node]",
	} {
		if got := fmt.Sprint(before.Changes(mustReadFlags(t, "cache-disk=disk "+flags))); got != want {
			t.Errorf("%s: %s, want %s", flags, got, want)
		}
	}

	kept := mustReadFlags(t, "cache-disk=disk cache-memory=0").KeepMemory(before)
	if got := fmt.Sprint(before.Changes(kept)); got != "[] []" || kept.Memory != 256<<20 {
		t.Errorf("after KeepMemory: %s, %d bytes", got, kept.Memory)
	}
}

func TestRereadKeepsTheFlags(t *testing.T) {
	file := filepath.Join(t.TempDir(), "edge.yaml")
	os.WriteFile(file, []byte("origins: [http://old]"), 0o600)
	c, _ := Read(file, noEnv, map[string]string{"node": "flag"})

	os.WriteFile(file, []byte("origins: [http://new]\nnode: file"), 0o600)
	c, err := c.Reread()
	if err != nil || c.Node != "flag" || c.Origins[0].Host != "new" {
		t.Errorf("node %s, origins %v, %v", c.Node, c.Origins, err)
	}
}

func TestSettingsThatANewNodeTakesOver(t *testing.T) {
	c := mustReadFlags(t, "origins=http://a#timeout=5s,http://b timeouts-answer=9s timeouts-unsafe-answer=8s "+
		"geo-update=dbip state=state cache-ignore-query=a,b* gossip-allow=10.0.0.0/8 origin-key-file=key "+
		"datasets=grch37=http://c listen-dns-listen=:53 addresses=192.0.2.1")
	want := map[string]string{"origins": "http://a#timeout=5s,http://b", "catalogue": "auto", "geo-update": "dbip",
		"cache-ignore-query": "a,b*", "timeouts-answer": "9s", "timeouts-unsafe-answer": "8s"}
	if diff := cmp.Diff(want, c.Shared()); diff != "" {
		t.Error(diff)
	}
	if got := fmt.Sprint(c.Unshared()); got != "[datasets gossip.allow listen.dns origin_key_file]" {
		t.Errorf("not taken over: %s", got)
	}

	plain := mustReadFlags(t, "timeouts-answer=9s geo-update=https://a.test/db state=state")
	if len(plain.Shared()) != 3 || plain.Unshared() != nil {
		t.Errorf("%v, %v", plain.Shared(), plain.Unshared())
	}
}

func TestDatasetSetupPrefersOwnOrigins(t *testing.T) {
	m := mapWith(t, "{a: {origins: [http://a], hostnames: [a.example.org]}, b: {origins: [http://b]}}")

	var got []string
	for _, d := range mustReadFlags(t, "datasets=b=http://own").DatasetSetup(m, nil) {
		got = append(got, fmt.Sprintf("%s %s %s", d.Name, d.Origins[0].URL, d.URLs))
	}
	if diff := cmp.Diff([]string{"a http://a [https://a.example.org]", "b http://own []"}, got); diff != "" {
		t.Error(diff)
	}
}

func TestAccessLogFile(t *testing.T) {
	dir := t.TempDir()
	for file, valid := range map[string]bool{"": true, dir + "/log": true, dir: false, dir + "/no/log": false} {
		if err := (Config{AccessLog: true, AccessLogFile: file}).checkAccessLog(); (err == nil) != valid {
			t.Errorf("%q: %v", file, err)
		}
	}

	for on, want := range map[bool]int{true: 0, false: 1} {
		warnings := Config{AccessLog: on, AccessLogFile: "log"}.Warnings(mapWith(t, ""), nil, time.Now())
		if len(warnings) != want {
			t.Errorf("access_log %v: %q", on, warnings)
		}
	}
}

func TestOnlyAnEdgeWithoutANetworkHasDefaults(t *testing.T) {
	for variable, want := range map[string]string{
		"":                              "local " + DefaultAdmin,
		"EDGE_REGION=asia":              "asia " + DefaultAdmin,
		"EDGE_ADMIN_LISTEN=":            "local ",
		"EDGE_GOSSIP_JOIN=192.0.2.1":    " ",
		"EDGE_LISTEN_DNS_LISTEN=:53":    " ",
		"EDGE_GOSSIP_LISTEN=[::1]:7946": " ",
	} {
		name, value, _ := strings.Cut(variable, "=")
		c, _ := Read("", fromMap(map[string]string{"EDGE_ORIGINS": "http://a", name: value}), nil)
		if got := string(c.Region) + " " + c.Admin; got != want {
			t.Errorf("%s: %q, want %q", variable, got, want)
		}
	}
}

func TestNodeWaitsForItsFirstGeoIPDatabase(t *testing.T) {
	c, err := Read(minimal, noEnv, map[string]string{"geo-update": "dbip-country", "state": t.TempDir()})
	if err != nil {
		t.Fatal(err)
	}

	warnings := c.GeoWarnings(loadRegions(t, inCanada), time.Now())
	if len(warnings) == 0 || !strings.HasPrefix(warnings[0], "geo.update: there is no GeoIP database yet") {
		t.Errorf("%q", warnings)
	}
}

func TestPlaceOfGeoIPDownloads(t *testing.T) {
	for flags, want := range map[string][2]string{
		"geo-update=dbip state=/state":                   {"/state/geoip.mmdb", ""},
		"geo-update=dbip state=/state geo-database=/own": {"/state/geoip.mmdb", "/own"},
		"geo-update=dbip geo-database=/own":              {"/own", ""},
		"state=/state geo-database=/own":                 {"/own", ""},
	} {
		config := mustReadFlags(t, flags).GeoIP()
		if got := [2]string{config.Database, config.Initial}; got != want {
			t.Errorf("%s: %q, want %q", flags, got, want)
		}
	}
}
