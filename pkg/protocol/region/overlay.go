package region

import (
	"cmp"
	"fmt"
	"net/netip"
	"slices"
	"strings"

	"mirrornet/pkg/util/words"
)

const (
	maxAnnouncement = 16 << 10 // bytes
	maxAnnounced    = 256      // regions without a local file
	maxNotes        = 8

	// An announcement that claims this many continents or countries is rejected.
	wideContinents, wideCountries = 5, 125
)

// An Announcement is a node's description of its own region. Node and Region come from gossip, so Text cannot
// override them.
type Announcement struct {
	Node   string
	Region Name
	Text   string // in the format of [Region.Text]
}

// Digest returns 12 hex digits of a hash of the announcement. For a canonical Text it equals [Region.Digest].
func (a Announcement) Digest() string { return digest(string(a.Region) + "\n" + a.Text) }

// A Use is the effect of an announcement.
type Use string

const (
	ByFile   Use = "file"      // the local file applies, with the exceptions in Notes
	InForce  Use = "announced" // the announcement applies, because there is no local file
	Outvoted Use = "outvoted"  // another announcement of the same region applies
	Refused  Use = "refused"
)

// An Outcome is the result of evaluating one announcement.
type Outcome struct {
	Node   string   `json:"node"`
	Region Name     `json:"region"`
	Digest string   `json:"digest"`
	Use    Use      `json:"use"`
	Notes  []string `json:"notes,omitempty"` // explains rejections, ignored fields and differences
}

// Overlay applies announcements to m, the Map of the local files. If nothing changes, it returns m itself. It
// also returns one Outcome per node, sorted by node. The order of the announcements does not matter.
//
// If a region has a local file, its nodes can only drain it, retire it or lower its capacity. Any other region
// must be valid and allowed by the announced section of network.yaml. Its parent is ignored, as are claims to
// networks and ASNs that the section does not list. The replicas of every announcement are ignored.
//
// If a region's nodes disagree, the text with the most nodes wins, then the higher digest.
func Overlay(m *Map, announcements []Announcement) (*Map, []Outcome) {
	o := overlay{local: m, hosts: map[string]Name{}}
	o.read(announcements)
	regions := slices.Clone(m.regions)
	changed := false
	for _, g := range o.ballots() {
		if i, ok := m.index(g.name); ok {
			changed = g.restrict(&regions[i]) || changed
		} else if o.admit(g) {
			regions = append(regions, g.winner().region)
			changed = true
		}
	}
	slices.SortFunc(o.outcomes, func(a, b *Outcome) int { return cmp.Compare(a.Node, b.Node) })
	outcomes := make([]Outcome, len(o.outcomes))
	for i, v := range o.outcomes {
		v.Notes = shorten(v.Notes)
		outcomes[i] = *v
	}
	if !changed {
		return m, outcomes
	}
	over, err := m.with(regions)
	if err != nil { // unreachable: every region is valid and hostnames are unique
		return m, outcomes
	}
	return over, outcomes
}

// with returns a copy of m with the given regions, which must be valid.
func (m *Map) with(regions []Region) (*Map, error) {
	set := set{network: parsed[Network]{value: m.network, file: "network.yaml", validYAML: true}}
	for _, r := range regions {
		set.regions = append(set.regions, parsed[Region]{value: r, file: string(r.Name) + ".yaml", validYAML: true})
	}
	return set.build(nil)
}

// overlay holds the state of one call to Overlay.
type overlay struct {
	local    *Map
	texts    []ballot
	hosts    map[string]Name // of admitted regions
	outcomes []*Outcome
}

// A ballot is a valid region text and the nodes that announce it.
type ballot struct {
	region   Region
	digest   string
	outcomes []*Outcome
}

// A group holds the ballots of one region. The winner comes first.
type group struct {
	name    Name
	ballots []ballot
}

func (g group) winner() *ballot { return &g.ballots[0] }

// nodes returns the number of nodes that announce the winning text.
func (g group) nodes() int { return len(g.winner().outcomes) }

// read validates each announcement and counts the valid ones as votes.
func (o *overlay) read(announcements []Announcement) {
	list := slices.Clone(announcements)
	slices.SortFunc(list, func(a, b Announcement) int {
		return cmp.Or(cmp.Compare(a.Node, b.Node), cmp.Compare(a.Region, b.Region), cmp.Compare(a.Text, b.Text))
	})
	for i, a := range list {
		if i+1 < len(list) && list[i+1].Node == a.Node {
			continue // each node has one vote
		}
		out := &Outcome{Node: a.Node, Region: a.Region, Digest: a.Digest(), Use: Refused}
		o.outcomes = append(o.outcomes, out)
		r, notes, why := o.validate(a)
		if len(why) > 0 {
			out.Notes = why
			continue
		}
		out.Notes, out.Digest = notes, r.Digest()
		o.add(ballot{region: r, digest: out.Digest, outcomes: []*Outcome{out}})
	}
}

func (o *overlay) add(b ballot) {
	for i := range o.texts {
		if t := &o.texts[i]; t.region.Name == b.region.Name && t.digest == b.digest {
			t.outcomes = append(t.outcomes, b.outcomes...)
			return
		}
	}
	o.texts = append(o.texts, b)
}

// validate parses an announcement and removes the fields that it may not set. It keeps avoid rules, because they
// can only give clients away. If the announcement is rejected, why holds the reasons.
func (o *overlay) validate(a Announcement) (r Region, notes, why []string) {
	if len(a.Text) > maxAnnouncement {
		return r, nil, []string{fmt.Sprintf("longer than %d bytes", maxAnnouncement)}
	}
	p, problems := parseRegion(a.Region, "text", []byte(a.Text))
	r = p.value
	if len(problems) > 0 {
		problems.sort()
		for _, p := range problems {
			why = append(why, p.String())
		}
		return r, nil, why
	}
	if len(r.Replicas) > 0 {
		r, notes = r.WithoutReplicas(), []string{"replicas are ignored: an announcement cannot choose a node's origins"}
	}
	if _, ok := o.local.Region(a.Region); ok {
		return r, notes, nil // restrict limits its effect
	}
	allowed := o.local.network.Announced
	host := hostname(r.URL)
	kind, owner := o.local.ByHost(host)
	dataset, ofDataset := o.local.DatasetByHost(host)

	switch {
	case len(allowed.URLs) == 0:
		why = append(why, "network.yaml has no announced.urls, so no announcement is accepted; write one that matches "+r.URL+
			", or the file "+string(r.Name)+".yaml")
	case !allowed.AllowsURL(r.URL):
		why = append(why, fmt.Sprintf("url %s matches none of announced.urls %s in network.yaml", r.URL,
			strings.Join(allowed.URLs, " ")))
	case kind == Regional:
		why = append(why, fmt.Sprintf("hostname %s is already used by region %s", host, owner))
	case ofDataset:
		why = append(why, fmt.Sprintf("hostname %s is already used by dataset %s", host, dataset))
	case kind == Canonical:
		why = append(why, fmt.Sprintf("hostname %s is a canonical hostname", host))
	}
	if all := claimsAll(r.Serves); all != "" {
		why = append(why, "serves claims "+all+", which requires a local file")
	}
	notes = append(notes, dropForbidden(&r, allowed)...)
	return r, notes, why
}

// dropForbidden removes r's parent and the claims that are not allowed. It returns a note for each removal.
func dropForbidden(r *Region, allowed Announced) (notes []string) {
	r.Serves.Networks = slices.DeleteFunc(slices.Clone(r.Serves.Networks), func(p netip.Prefix) bool {
		if slices.ContainsFunc(allowed.Networks, func(q netip.Prefix) bool {
			return q.Bits() <= p.Bits() && q.Contains(p.Addr())
		}) {
			return false
		}
		notes = append(notes, fmt.Sprintf("serves.networks %s is ignored: announced.networks in network.yaml does not "+
			"cover it", p))
		return true
	})

	r.Serves.ASNs = slices.DeleteFunc(slices.Clone(r.Serves.ASNs), func(n uint32) bool {
		if slices.Contains(allowed.ASNs, n) {
			return false
		}
		notes = append(notes, fmt.Sprintf("serves.asns %d is ignored: announced.asns in network.yaml does not list it", n))
		return true
	})

	if len(r.Serves.Networks) == 0 {
		r.Serves.Networks = nil
	}
	if len(r.Serves.ASNs) == 0 {
		r.Serves.ASNs = nil
	}

	if r.HTTPURL != "" && !allowed.AllowsURL(r.HTTPURL) {
		notes = append(notes, fmt.Sprintf("http_url %s is ignored: announced.urls in network.yaml does not match it",
			r.HTTPURL))
		r.HTTPURL = ""
	}
	if r.Parent != "" {
		notes = append(notes, fmt.Sprintf("parent %s is ignored: an announcement cannot set a parent", r.Parent))
		r.Parent = ""
	}

	return notes
}

// shorten limits the number of notes that one announcement can cause.
func shorten(notes []string) []string {
	if more := len(notes) - maxNotes; more > 0 {
		notes = append(notes[:maxNotes:maxNotes], fmt.Sprintf("and %d more", more))
	}
	return notes
}

// claimsAll describes a rule that claims most of the world, or returns "". Such a rule means a takeover or a
// wrong file, so the caller rejects the entire announcement.
func claimsAll(r Rules) string {
	for _, p := range r.Networks {
		if p.Bits() == 0 {
			return "the whole Internet, " + p.String()
		}
	}
	switch {
	case len(r.Continents) >= wideContinents:
		return words.Count(len(r.Continents), "continent")
	case len(r.Countries) >= wideCountries:
		return words.Count(len(r.Countries), "country", "countries")
	}
	return ""
}

// ballots groups the ballots by region and marks the losers as outvoted. Regions with more nodes come first, so
// they win a contested hostname.
func (o *overlay) ballots() (groups []group) {
	for _, b := range o.texts {
		i := slices.IndexFunc(groups, func(g group) bool { return g.name == b.region.Name })
		if i < 0 {
			i = len(groups)
			groups = append(groups, group{name: b.region.Name})
		}
		groups[i].ballots = append(groups[i].ballots, b)
	}
	for _, g := range groups {
		slices.SortFunc(g.ballots, func(a, b ballot) int {
			return cmp.Or(cmp.Compare(len(b.outcomes), len(a.outcomes)), cmp.Compare(b.digest, a.digest))
		})
		all := 0
		for _, b := range g.ballots {
			all += len(b.outcomes)
		}
		for _, b := range g.ballots[1:] {
			for _, out := range b.outcomes {
				out.Use = Outvoted
				out.Notes = append(out.Notes, fmt.Sprintf("differs from %s, which won with %d of %s",
					g.winner().digest, g.nodes(), words.Count(all, "node")))
			}
		}
	}
	slices.SortFunc(groups, func(a, b group) int {
		return cmp.Or(cmp.Compare(b.nodes(), a.nodes()), cmp.Compare(a.name, b.name))
	})
	return groups
}

// admit accepts a region without a local file, unless its hostname is taken or maxAnnounced is reached.
func (o *overlay) admit(g group) bool {
	host := hostname(g.winner().region.URL)
	owner, taken := o.hosts[host]
	why := ""
	switch {
	case taken:
		why = fmt.Sprintf("hostname %s is already used by %s, which is announced too", host, owner)
	case len(o.hosts) == maxAnnounced:
		why = fmt.Sprintf("%d regions are announced already", maxAnnounced)
	default:
		o.hosts[host] = g.name
	}
	for _, out := range g.winner().outcomes {
		out.Use = InForce
		if why != "" {
			out.Use, out.Notes = Refused, append(out.Notes, why)
		}
	}
	return why == ""
}

// restrict applies the announced changes that give a region fewer clients than its local file does. Only the
// winning text counts. To take a single node out of service, operators use edge drain.
func (g group) restrict(r *Region) (changed bool) {
	announced := g.winner().region
	var notes []string
	if differ := differingFields(r.WithoutReplicas(), announced); len(differ) > 0 {
		notes = append(notes, "differs from the local file, which takes precedence: "+strings.Join(differ, ", "))
	}

	override := func(format string, args ...any) {
		changed = true
		notes = append(notes, "overrides the local file: "+fmt.Sprintf(format, args...))
	}

	leavesService := announced.State == Draining || announced.State == Retired
	if leavesService && r.State != Retired && announced.State != r.State {
		r.State = announced.State
		override("state %s", announced.State)
	}

	if isLowerLimit(announced.HardRPS, r.HardRPS) {
		r.HardRPS = announced.HardRPS
		override("capacity.hard_rps %s", number(r.HardRPS))
	}
	if isLowerLimit(announced.SoftRPS, r.SoftRPS) {
		r.SoftRPS = announced.SoftRPS
		override("capacity.soft_rps %s", number(r.SoftRPS))
	}
	if r.HardRPS > 0 {
		r.SoftRPS = min(r.SoftRPS, r.HardRPS)
	}

	for _, out := range g.winner().outcomes {
		out.Use, out.Notes = ByFile, append(out.Notes, notes...)
	}
	return changed
}

// isLowerLimit reports whether limit a is below limit b. 0 means no limit.
func isLowerLimit(a, b float64) bool { return a > 0 && (b == 0 || a < b) }

// differingFields returns the keys in which two versions of a region differ.
func differingFields(a, b Region) []string {
	x, y := a.valuesByKey(), b.valuesByKey()
	return slices.DeleteFunc(keys(regionFields()), func(key string) bool { return x[key] == y[key] })
}

// valuesByKey returns the values in r's canonical text.
func (r Region) valuesByKey() map[string]string {
	values := map[string]string{}
	for line := range strings.Lines(r.Text()) {
		key, value, _ := strings.Cut(strings.TrimPrefix(line, laterMark), ":")
		values[key] = value
	}
	return values
}
