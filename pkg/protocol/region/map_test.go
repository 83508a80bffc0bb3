package region

import (
	"net/netip"
	"os"
	"path/filepath"
	"reflect"
	"strings"
	"testing"

	"mirrornet/pkg/util/geo"
)

// shipped loads the repository's regions folder.
func shipped(t testing.TB) *Map {
	t.Helper()
	m, err := Load("../../../regions")
	if err != nil {
		t.Fatal(err)
	}
	return m
}

func TestShipped(t *testing.T) {
	m := shipped(t)
	var names []Name
	for _, r := range m.Regions() {
		names = append(names, r.Name)
	}
	if want := []Name{"asia", "europe", "useast"}; !reflect.DeepEqual(names, want) {
		t.Errorf("regions %v, want %v", names, want)
	}
	europe, ok := m.Region("europe")
	hinxton, _ := geo.At(52.0797, 0.1863)
	if !ok || europe.Location != hinxton || europe.Host != "europe.ensembl.org" ||
		europe.URL != "https://europe.ensembl.org" ||
		europe.State != Serving || !reflect.DeepEqual(europe.Serves, Rules{}) {
		t.Errorf("europe = %+v, %v", europe, ok)
	}
	if _, ok := m.Region("atlantis"); ok {
		t.Error("atlantis was found")
	}
	for hostname, want := range map[string]struct {
		kind HostKind
		name Name
	}{
		"asia.ensembl.org":    {Regional, "asia"},
		"ASIA.Ensembl.Org":    {Regional, "asia"},
		"asia.ensembl.org.":   {Regional, "asia"},
		"rest.ensembl.org":    {Canonical, ""},
		"www.ensembl.org":     {Canonical, ""},
		"ensembl.org":         {Unknown, ""},
		"":                    {Unknown, ""},
		"127.0.0.1":           {Unknown, ""},
		"x.asia.ensembl.org":  {Unknown, ""},
		"asia.ensembl.org:80": {Unknown, ""},
	} {
		if kind, name := m.ByHost(hostname); kind != want.kind || name != want.name {
			t.Errorf("ByHost(%q) = %s %q, want %s %q", hostname, kind, name, want.kind, want.name)
		}
	}
	if m.CanonicalURL() != "https://rest.ensembl.org" {
		t.Errorf("canonical URL %s", m.CanonicalURL())
	}
	if n := m.Network(); n.Home != "europe" || n.Navigation != "redirect" || n.API != "serve" ||
		!n.Announced.AllowsURL("https://africa.ensembl.org") {
		t.Errorf("network = %+v", n)
	}
}

// The commented-out settings in the shipped files are valid.
func TestShippedHints(t *testing.T) {
	files, _ := filepath.Glob("../../../regions/*.yaml")
	hints := 0
	for _, file := range files {
		data, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		if before, sites, found := strings.Cut(string(data), "# datasets:"); found {
			text := before + "datasets:" + strings.ReplaceAll(sites, "\n# ", "\n")
			if network, problems := parseNetwork(file, []byte(text)); len(problems) > 0 || len(network.value.Datasets) != 2 {
				t.Errorf("with its datasets: %+v, %v", network.value, problems)
			}
			data = []byte(before)
		}
		for line := range strings.Lines(string(data)) {
			hint, ok := strings.CutPrefix(strings.TrimLeft(line, " "), "# ")
			key, _, isSetting := strings.Cut(hint, ": ")
			if !ok || !isSetting || strings.Contains(key, " ") && !strings.HasPrefix(key, "  ") {
				continue
			}
			hint = strings.TrimSpace(hint)
			if strings.HasPrefix(line, "  ") { // a nested rule
				hint = "avoid: {" + hint + "}"
			}
			if strings.HasPrefix(hint, "state: canary") {
				hint += "\nshare: 5"
			}
			hints++
			text := string(data) + "\n" + hint + "\n"
			if _, err := ParseRegion("x", file, []byte(text)); err != nil {
				t.Errorf("with %q: %v", hint, err)
			}
		}
	}
	if hints < 7 {
		t.Errorf("only %d hints were found", hints)
	}
}

func TestRevision(t *testing.T) {
	m := shipped(t)
	if r := m.Revision(); len(r) != 12 || strings.Trim(r, "0123456789abcdef") != "" {
		t.Errorf("revision %q is not 12 hex digits", r)
	}
	build := func(change func(n *Network, regions []Region)) string {
		t.Helper()
		network, regions := m.Network(), append([]Region(nil), m.Regions()...)
		change(&network, regions)
		changed, err := NewMap(network, regions...)
		if err != nil {
			t.Fatal(err)
		}
		return changed.Revision()
	}
	same := map[string]func(*Network, []Region){
		"nothing":  func(*Network, []Region) {},
		"order":    func(_ *Network, rs []Region) { rs[0], rs[2] = rs[2], rs[0] },
		"defaults": func(n *Network, rs []Region) { n.API, n.Navigation, rs[1].State = "", "", "" },
	}
	for name, change := range same {
		if got := build(change); got != m.Revision() {
			t.Errorf("%s changed the revision", name)
		}
	}
	serves := func(continents ...string) string {
		return build(func(_ *Network, rs []Region) { rs[0].Serves.Continents = continents })
	}
	if serves("AS", "OC") != serves("OC", "AS", "AS") {
		t.Error("the order of a list changed the revision")
	}
	p := netip.MustParsePrefix("192.0.2.0/24")
	point, _ := geo.At(1.3521, 103.82)
	seen := map[string]string{m.Revision(): "nothing"}
	for name, change := range map[string]func(*Network, []Region){
		"title":     func(_ *Network, rs []Region) { rs[0].Title = "Asia" },
		"url":       func(_ *Network, rs []Region) { rs[0].URL = "http://asia.ensembl.org" },
		"location":  func(_ *Network, rs []Region) { rs[0].Location = point },
		"country":   func(_ *Network, rs []Region) { rs[0].Country = "MY" },
		"continent": func(_ *Network, rs []Region) { rs[0].Serves.Continents = []string{"AS"} },
		"countries": func(_ *Network, rs []Region) { rs[0].Serves.Countries = []string{"AS"} },
		"networks":  func(_ *Network, rs []Region) { rs[0].Serves.Networks = []netip.Prefix{p} },
		"asns":      func(_ *Network, rs []Region) { rs[0].Serves.ASNs = []uint32{1} },
		"avoid":     func(_ *Network, rs []Region) { rs[0].Avoid.ASNs = []uint32{1} },
		"soft":      func(_ *Network, rs []Region) { rs[0].SoftRPS = 0.5 },
		"hard":      func(_ *Network, rs []Region) { rs[0].HardRPS = 0.5 },
		"parent":    func(_ *Network, rs []Region) { rs[0].Parent = "europe" },
		"state":     func(_ *Network, rs []Region) { rs[0].State = Draining },
		"share":     func(_ *Network, rs []Region) { rs[0].Share = 1 },
		"name":      func(_ *Network, rs []Region) { rs[0].Name = "asia-2" },
		"canonical": func(n *Network, _ []Region) { n.Canonical = n.Canonical[:1] },
		"home":      func(n *Network, _ []Region) { n.Home = "asia" },
		"routing":   func(n *Network, _ []Region) { n.API = "proxy" },
		"announced": func(n *Network, _ []Region) { n.Announced = Announced{} },
	} {
		got := build(change)
		if other, taken := seen[got]; taken {
			t.Errorf("%s has the revision of %s", name, other)
		}
		seen[got] = name
	}
}

func TestNewMapRefuses(t *testing.T) {
	m := shipped(t)
	for want, change := range map[string]func(r *Region){
		"location is missing":             func(r *Region) { r.Location = geo.Point{} },
		"cannot name a region":            func(r *Region) { r.Name = "Africa" },
		"region asia is given twice":      func(r *Region) { r.Name = "asia" },
		"already used by region africa":   func(r *Region) { r.URL = "https://asia.ensembl.org" },
		"already used by the canonical":   func(r *Region) { r.URL = "https://www.ensembl.org" },
		`parent "x" is not a region`:      func(r *Region) { r.Parent = "x" },
		"is not a URL":                    func(r *Region) { r.URL = "" },
		`unknown country "xx"`:            func(r *Region) { r.Serves.Countries = []string{"xx"} },
		`"invalid Prefix" is not a netwo`: func(r *Region) { r.Avoid.Networks = make([]netip.Prefix, 1) },
	} {
		africa, err := ParseRegion("africa", "africa.yaml",
			[]byte("url: https://africa.ensembl.org\nlocation: {lat: -26, lon: 28}\n"))
		if err != nil {
			t.Fatal(err)
		}
		change(&africa)
		if _, err := NewMap(m.Network(), append([]Region{africa}, m.Regions()...)...); err == nil ||
			!strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %q", err, want)
		}
	}
	if _, err := NewMap(Network{}); err == nil || !strings.Contains(err.Error(), "canonical is empty") {
		t.Errorf("the zero Network: %v", err)
	}
}
