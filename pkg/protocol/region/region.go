package region

import (
	"cmp"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"net/netip"
	"strconv"
	"strings"

	"mirrornet/pkg/util/geo"
)

// A Name identifies a region and its file. It has at most 32 lower-case letters, digits and hyphens, and begins
// with a letter.
type Name string

// Valid reports whether n can name a region. "network" is reserved for network.yaml.
func (n Name) Valid() bool { return n != "network" && validName(string(n), 32) }

// validName reports whether name has at most limit lower-case letters, digits and hyphens, and begins with a letter.
func validName(name string, limit int) bool {
	if name == "" || len(name) > limit || name[0] < 'a' {
		return false
	}
	return strings.Trim(name, "abcdefghijklmnopqrstuvwxyz0123456789-") == ""
}

// Rules match clients. Each list is sorted and has no duplicates.
type Rules struct {
	Continents []string       // AF AN AS EU NA OC SA
	Countries  []string       // ISO 3166-1 alpha-2, upper case
	Networks   []netip.Prefix // masked
	ASNs       []uint32
}

// A State is the service state that an operator sets for a region.
type State string

const (
	Serving  State = "serving"
	Canary   State = "canary"   // takes a share of its clients
	Draining State = "draining" // takes no new clients, but serves direct requests
	Retired  State = "retired"  // takes no clients, but keeps its name
)

// A Region is the content of one region file.
type Region struct {
	Name     Name
	Title    string    // display name; defaults to Name
	URL      string    // base URL without a path: "https://asia.ensembl.org"
	Host     string    // URL's host in lower case, including any port
	Location geo.Point // valid, except in a Standalone map
	Country  string    // country of Location; "" if unknown
	Serves   Rules     // clients assigned to this region
	Avoid    Rules     // clients that are never sent to this region
	SoftRPS  float64   // requests/s above which the excess goes to the next region; 0: no limit
	HardRPS  float64   // requests/s above which no new client is taken; 0: no limit
	Parent   Name      // region to try before the origin; optional
	State    State     // defaults to Serving
	Share    int       // percent of the clients in state Canary; no effect in other states
	HTTPURL  string    // base URL for plain HTTP clients if URL is https; optional
	Replicas []Origin  // follow the origins of the region's nodes, for the default dataset; not public
}

// Network holds the network-wide settings of network.yaml.
type Network struct {
	Canonical []string // base URLs that every region serves; empty only in a Standalone map; links use the first
	Home      Name     // region for clients whose location is unknown
	// Navigation is the action for a page load on a canonical hostname: "redirect" (default) or "serve".
	Navigation string
	// API is the action for an API call on a canonical hostname: "serve" (default), "proxy" or "redirect".
	API       string
	Announced Announced
	Datasets  []Dataset // sorted by name, without the default one
	Defaults  Defaults  // nil if the file has none
	Clients   []Class   // sorted by name
}

// Announced limits the announced regions that have no local file. If URLs is empty, they are all rejected.
type Announced struct {
	URLs     []string // base URLs; "*." before the host matches one label
	Networks []netip.Prefix
	ASNs     []uint32
}

// AllowsURL reports whether a region's URL matches one of a's patterns.
func (a Announced) AllowsURL(url string) bool {
	for _, pattern := range a.URLs {
		scheme, host, _ := strings.Cut(pattern, "://")
		rest, ok := strings.CutPrefix(url, scheme+"://")
		if suffix, wild := strings.CutPrefix(host, "*."); wild && ok {
			label, domain, _ := strings.Cut(rest, ".")
			if label != "" && domain == suffix {
				return true
			}
		} else if ok && rest == host {
			return true
		}
	}
	return false
}

// Text returns r as a region file in canonical form. Equal Regions have equal texts, and [ParseRegion] restores
// r from the text.
func (r Region) Text() string {
	var b strings.Builder
	fmt.Fprintf(&b, "title: %s\nurl: %s\n", quote(cmp.Or(r.Title, string(r.Name))), quote(r.URL))
	if r.Location.Valid() {
		fmt.Fprintf(&b, "location: {lat: %s, lon: %s, country: %s}\n", number(r.Location.Lat()), number(r.Location.Lon()),
			quote(r.Country))
	}
	fmt.Fprintf(&b, "serves: %s\navoid: %s\n", r.Serves.text(), r.Avoid.text())
	fmt.Fprintf(&b, "capacity: {soft_rps: %s, hard_rps: %s}\n", number(r.SoftRPS), number(r.HardRPS))
	fmt.Fprintf(&b, "parent: %s\nstate: %s\nshare: %d\n", quote(string(r.Parent)),
		quote(string(cmp.Or(r.State, Serving))), r.Share)
	if len(r.Replicas) > 0 { // a region without them has the same text in every version
		fmt.Fprintf(&b, "replicas: %s\n", flow(r.Replicas, quoteOrigin))
	}
	if r.HTTPURL != "" {
		b.WriteString(laterLine("http_url", quote(r.HTTPURL)))
	}
	return b.String()
}

// Digest returns 12 hex digits of a hash of r's name and Text.
func (r Region) Digest() string { return digest(string(r.Name) + "\n" + r.Text()) }

// Text returns n as network.yaml in canonical form.
func (n Network) Text() string {
	text := fmt.Sprintf("canonical: %s\nhome: %s\nrouting: {navigation: %s, api: %s}\nannounced: {urls: %s, networks: "+
		"%s, asns: %s}\n",
		flow(n.Canonical, quote), quote(string(n.Home)), quote(cmp.Or(n.Navigation, "redirect")),
		quote(cmp.Or(n.API, "serve")),
		flow(n.Announced.URLs, quote), flow(n.Announced.Networks, quotePrefix), flow(n.Announced.ASNs, quoteASN))

	return text + datasetsText(n.Datasets) + n.Defaults.Text() + clientsText(n.Clients)
}

func (r Rules) text() string {
	return fmt.Sprintf("{continents: %s, countries: %s, networks: %s, asns: %s}",
		flow(r.Continents, quote), flow(r.Countries, quote), flow(r.Networks, quotePrefix), flow(r.ASNs, quoteASN))
}

func flow[T any](list []T, text func(T) string) string {
	texts := make([]string, len(list))
	for i, v := range list {
		texts[i] = text(v)
	}
	return "[" + strings.Join(texts, ", ") + "]"
}

// quote returns a double-quoted YAML scalar. Go's escapes are a subset of YAML's.
func quote(s string) string             { return strconv.QuoteToASCII(s) }
func quotePrefix(p netip.Prefix) string { return quote(p.String()) }
func quoteOrigin(o Origin) string       { return quote(o.String()) }
func quoteASN(n uint32) string          { return strconv.FormatUint(uint64(n), 10) }
func number(f float64) string           { return strconv.FormatFloat(f, 'f', -1, 64) }

func digest(s string) string {
	sum := sha256.Sum256([]byte(s))
	return hex.EncodeToString(sum[:6])
}
