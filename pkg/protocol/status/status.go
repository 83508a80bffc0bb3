// Package status defines a node's public JSON: its report on the network and its explanation of a routing
// decision. The edge fills in these types; the dashboard and the commands display them. Public reports name
// regions, nodes and states, but no addresses.
package status

import (
	"fmt"
	"time"

	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/protocol/region"
)

// Report is a node's view of itself and of the network.
type Report struct {
	Node      string      `json:"node"`
	Region    region.Name `json:"region"`
	Version   string      `json:"version"`
	Time      time.Time   `json:"time"`
	Started   time.Time   `json:"started"`
	State     string      `json:"state"` // serving, draining
	Isolated  bool        `json:"isolated,omitempty"`
	Shield    region.Name `json:"shield,omitempty"` // the region that fetches from the origins for this node
	Revision  string      `json:"revision"`         // of the region map
	Canonical []string    `json:"canonical"`
	Home      region.Name `json:"home"`
	Catalogue *Catalogue  `json:"catalogue,omitempty"`
	Regions   []Region    `json:"regions"`
	Nodes     []Node      `json:"nodes"`
	Origins   []Origin    `json:"origins"`
	// Nearest maps an ISO 3166-1 alpha-2 code to the region that serves a page load from that country's centre.
	Nearest map[string]region.Name `json:"nearest,omitempty"`
	// Moved holds the countries of Nearest that another region would serve if all regions worked, with that region.
	Moved  map[string]region.Name `json:"moved,omitempty"`
	Events []Event                `json:"events,omitempty"` // the newest first
	// Alone is set if the node should have peers and has none.
	Alone bool `json:"alone,omitempty"`
	// Blocks counts the networks and user agents whose cache misses are refused or slowed.
	Blocks int `json:"blocks,omitempty"`
	// Dataset names the dataset that Catalogue, Regions and Origins describe. It is empty for the default one.
	Dataset region.DatasetName `json:"dataset,omitempty"`
	// Datasets lists the datasets of the API, the default one first. It is empty if the network declares none.
	Datasets []Dataset `json:"datasets,omitempty"`
	// Sites lists the datasets of files. Released clients take each entry of Datasets for an API.
	Sites []Site `json:"sites,omitempty"`
	// Denials lists the origins of Sites that deliver none of their files to this node.
	Denials []Denial `json:"denials,omitempty"`
	// Served holds this node's data of each dataset. It is too long for the JSON, where [Figures.Species] has a part.
	Served map[region.DatasetName]Served `json:"-"`
}

// Event is one change in the network, as this node saw it.
type Event struct {
	Seq    uint64      `json:"seq"` // counts this node's events from 1
	Time   time.Time   `json:"time"`
	Kind   EventKind   `json:"kind"`
	Region region.Name `json:"region,omitempty"`
	Node   string      `json:"node,omitempty"`
	Origin int         `json:"origin,omitempty"` // Origin.Order of one of the node's origins
	// To is the new state, membership, revision, release or error count. It is empty for a removed region.
	To     string `json:"to,omitempty"`
	Text   string `json:"text"`             // one sentence
	Detail string `json:"detail,omitempty"` // only for operators

	// Pages read these fields, and never Text. A node of 0.13.0 sends none of them.
	From      string  `json:"from,omitempty"`      // the previous state of a region, or the previous release
	New       bool    `json:"new,omitempty"`       // the region has joined the map
	Catalogue string  `json:"catalogue,omitempty"` // the hash of a new catalogue of the same release
	Mirror    *Mirror `json:"mirror,omitempty"`    // for UpstreamState
}

// Mirror tells which mirrored server an event is about.
type Mirror struct {
	Dataset region.DatasetName `json:"dataset,omitempty"` // empty for the default one
	Several bool               `json:"several,omitempty"` // the dataset has other mirrors too
	Reason  string             `json:"reason,omitempty"`  // for the new state
}

// MirroredServer names the server of an event that has a Mirror.
func (e Event) MirroredServer() string {
	server := "the mirrored server"
	if e.Mirror.Dataset != "" {
		server += " of " + string(e.Mirror.Dataset)
	}
	if e.Mirror.Several {
		server += fmt.Sprintf(" behind origin %d of %s", e.Origin, e.Node)
	}
	return server
}

// EventKind is the type of an Event.
type EventKind string

const (
	Joined        EventKind = "joined"         // a node joined
	Left          EventKind = "left"           // a node left gracefully
	Dead          EventKind = "dead"           // gossip declared a node dead
	State         EventKind = "state"          // a region, node or origin changed its state
	Drained       EventKind = "drained"        // an operator drained a region or node
	Resumed       EventKind = "resumed"        // a drain ended
	Revision      EventKind = "revision"       // a node runs another revision of the region map
	Release       EventKind = "release"        // the data release or the catalogue changed
	ConfigRefused EventKind = "config refused" // region files are invalid; the previous ones stay in use
	StoodStill    EventKind = "stalled"        // this node did not run for a while; To has the duration
	UpstreamState EventKind = "upstream"       // a mirrored server changed its state
)

// Figures holds a node's request statistics over the last Window and its current state.
type Figures struct {
	At        time.Time          `json:"at"`
	Window    float64            `json:"window_s"` // measuring period in seconds
	Requests  float64            `json:"requests_per_s"`
	P50       float64            `json:"p50_ms"` // time to the end of the response; 0 without requests
	P99       float64            `json:"p99_ms"`
	Hits      map[string]float64 `json:"hits"`      // share of API requests by tier: fast path, memory, memcached, disk
	Decisions []Count            `json:"decisions"` // the most frequent first
	Memory    *CacheSize         `json:"memory,omitempty"`
	Memcached *CacheSize         `json:"memcached,omitempty"`
	Disk      *CacheSize         `json:"disk,omitempty"`
	GeoIP     *GeoIP             `json:"geoip,omitempty"`
	Release   string             `json:"release,omitempty"` // release of the node's catalogue
	Origins   []Origin           `json:"origins"`           // as seen by that node
	Refused   int                `json:"refused,omitempty"` // number of errors in its region files
	Version   string             `json:"version,omitempty"` // software version
	// Fingerprint is that of the node's catalogue.
	Fingerprint string `json:"fingerprint,omitempty"`
	// Datasets holds the name, release, fingerprint and origins of each dataset, as seen by that node.
	Datasets []Dataset `json:"datasets,omitempty"`
	// Species holds that node's data of the species in which the nodes differ, for each dataset. A dataset is missing
	// if they do not differ, or if that node has not told its species.
	Species map[region.DatasetName]Species `json:"species,omitempty"`
	// Denials is that node's Report.Denials.
	Denials []Denial `json:"denials,omitempty"`
	// Failures is nil if no request has failed.
	Failures *Failures `json:"failures,omitempty"`
	// Unlocated is the share of recent requests whose client has no location. It is 0 unless nearly all have none.
	Unlocated float64 `json:"unlocated,omitempty"`
}

// Failures counts the responses with status 5xx or 429 among a node's responses to its own clients' API requests.
type Failures struct {
	Failed uint64 `json:"failed"`
	Of     uint64 `json:"of"`
	// Ongoing is set if most of the latest requests have failed.
	Ongoing bool `json:"ongoing,omitempty"`
}

// Count is the number of routing decisions with one reason.
type Count struct {
	Reason string `json:"reason"`
	N      uint64 `json:"n"`
}

// CacheSize is the usage of one cache tier.
type CacheSize struct {
	Bytes   int64 `json:"bytes"`
	Limit   int64 `json:"limit,omitempty"`
	Entries int64 `json:"entries"`
	Down    bool  `json:"down,omitempty"` // the tier is unreachable
}

// GeoIP describes the database that a node uses to locate clients.
type GeoIP struct {
	Type  string    `json:"type"` // such as GeoLite2-City
	Built time.Time `json:"built"`
}

// Catalogue identifies the endpoint catalogue that a node uses.
type Catalogue struct {
	Title     string    `json:"title"`
	Hash      string    `json:"hash"`
	Release   string    `json:"release"`
	Endpoints int       `json:"endpoints"`
	Since     time.Time `json:"since"`
	// Fingerprint tells different data of one release apart. It is empty if the origin has none.
	Fingerprint string `json:"fingerprint,omitempty"`
}

// Region is one region as this node sees it.
type Region struct {
	Name     region.Name `json:"name"`
	Title    string      `json:"title"`
	URL      string      `json:"url"`
	Host     string      `json:"host"`
	Location *Location   `json:"location,omitempty"`
	State    string      `json:"state"` // serving, draining, unreachable, retired, canary
	Why      string      `json:"why"`
	Nodes    int         `json:"nodes"` // number of serving nodes
	// Votes states how many of the probing nodes can reach the region's best node.
	Votes string `json:"votes,omitempty"`
	// Without lists the endpoint classes that the region cannot serve from its origins.
	Without []string `json:"without,omitempty"`
	// NoIPv4 and NoIPv6 are set if the region is unreachable over that address family.
	NoIPv4 bool    `json:"no_ipv4,omitempty"`
	NoIPv6 bool    `json:"no_ipv6,omitempty"`
	RTT    float64 `json:"rtt_ms,omitempty"`
	// Announced is set if the region's nodes announce it and no local file defines it.
	Announced bool `json:"announced,omitempty"`
	// Drained states when an operator's drain ends. It is empty if there is no drain.
	Drained string `json:"drained,omitempty"`
	// DrainedByFile is set if the region's file has the state draining.
	DrainedByFile bool `json:"drained_by_file,omitempty"`
	// HTTPURL is the URL for plain HTTP clients, if the region has one beside an https URL.
	HTTPURL string `json:"http_url,omitempty"`
	// Closed is set if the region's nodes work, but all of its entrances are closed.
	Closed         bool            `json:"closed,omitempty"`
	EntranceFaults []EntranceFault `json:"entrance_faults,omitempty"`
	// HostnameFaults lists the network's hostnames that the region cannot serve. It is empty without a name server.
	HostnameFaults []HostnameFault `json:"hostname_faults,omitempty"`
	// HeldUntil is when the other regions will send clients again to a region that has come back; see [Held].
	HeldUntil time.Time `json:"held_until,omitzero"`
}

// Location is a point in degrees, and its country.
type Location struct {
	Lat     float64 `json:"lat"`
	Lon     float64 `json:"lon"`
	Country string  `json:"country,omitempty"`
}

// Node is one node as this node sees it.
type Node struct {
	Name       string      `json:"name"`
	Region     region.Name `json:"region"`
	Membership string      `json:"membership"` // alive, suspect, dead, left
	State      string      `json:"state"`      // serving, draining, unreachable, unknown
	Revision   string      `json:"revision"`
	Version    string      `json:"version,omitempty"` // software version, if known
	Since      time.Time   `json:"since"`
	RTT        float64     `json:"rtt_ms,omitempty"`
	Votes      string      `json:"votes,omitempty"` // see Region.Votes
	NoOrigin   bool        `json:"no_origin,omitempty"`
	Self       bool        `json:"self,omitempty"`
	Drained    string      `json:"drained,omitempty"` // see Region.Drained
	Figures    *Figures    `json:"figures,omitempty"` // nil if unknown
	// Absent is set if the node is dead or has left, but still belongs to the network. Receipts count it.
	Absent bool `json:"absent,omitempty"`
	// Instead is set while another program answers the reporting node's probes of this node.
	Instead *Foreign `json:"instead,omitempty"`
	// HeldUntil is like Region.HeldUntil.
	HeldUntil time.Time `json:"held_until,omitzero"`
}

// Origin is the state of one origin. Order is its rank in the order of preference.
type Origin struct {
	Order   int        `json:"order"`
	State   string     `json:"state"`
	Release string     `json:"release,omitempty"`
	LastOK  *time.Time `json:"last_ok,omitempty"`
	Without []string   `json:"without,omitempty"` // endpoint classes that fail while others work
	Slow    bool       `json:"slow,omitempty"`    // it serves, but too slowly for its health checks
	// SlowClasses has the endpoint classes that it serves too slowly, while it is quick with others.
	SlowClasses []string `json:"slow_classes,omitempty"`
	// Role is empty for a standby whose catalogue is unknown.
	Role Role `json:"role,omitempty"`
	// These count the node's species that the origin lacks, and those for which it has other data.
	LackingSpecies   int `json:"lacking_species,omitempty"`
	DifferingSpecies int `json:"differing_species,omitempty"`
	// OtherLimits names the limits, such as max-sequence, that differ from those of the leading origin.
	OtherLimits []string `json:"other_limits,omitempty"`
	// Near is set if the origin is close enough to count as part of the node's region.
	Near bool `json:"near,omitempty"`
	// Tag is the same for all nodes that ask this server at the same address. It does not reveal the address.
	Tag string `json:"tag,omitempty"`
	// Replica is set if the file of the node's region names the origin in replicas.
	Replica bool `json:"replica,omitempty"`
	// Unused tells why the node does not ask such a replica first. It is empty if it does, or has not probed it yet.
	// A near replica among the later origins of the node has only the reasons that its catalogue gives.
	Unused Disuse `json:"unused,omitempty"`
	// FirstPull is set while a replica has no data yet. It takes no requests, and Pull has its progress.
	FirstPull bool `json:"first_pull,omitempty"`
	// CatchingUp is set while the origin [Origin.Lags], but has not for long. Each publication causes that.
	CatchingUp bool `json:"catching_up,omitempty"`
	// Withdrawn is set if the origin has a release from which the leading origin has gone back.
	Withdrawn bool `json:"withdrawn,omitempty"`
	// BarredSample is set if the origin is Excluded because its made-up sample must not stand in for real data.
	BarredSample bool `json:"barred_sample,omitempty"`
	// OtherAssembly is set if the origin has the release in use, but another assembly of a species.
	OtherAssembly bool `json:"other_assembly,omitempty"`
	// OtherKey is set if the origin does not take the lead because it was published with another key.
	OtherKey bool `json:"other_key,omitempty"`
	// Instead is set while another program answers in the origin's place, for all endpoints or those of Without.
	Instead *Foreign `json:"instead,omitempty"`
	// RateLimited is set while the origin answers the node's probes with 429, for all endpoints or those of Without.
	RateLimited bool `json:"rate_limited,omitempty"`

	// UnpublishedSince is zero unless the origin's folder has changes that wait for origin publish. Only the node's own
	// operators may learn that, so it is no part of the JSON.
	UnpublishedSince time.Time `json:"-"`

	Published *Published    `json:"published,omitempty"` // nil unless it serves a published folder
	Pull      *apispec.Pull `json:"pull,omitempty"`      // nil unless a pull runs or fails
	// Upstream is nil unless the origin mirrors another server and has responded to the last poll.
	Upstream *Upstream `json:"upstream,omitempty"`
}

// Explanation is a routing decision with all of its inputs.
type Explanation struct {
	Client     string      `json:"client"`
	Place      Place       `json:"place"`
	Host       string      `json:"host"`
	HostKind   string      `json:"host_kind"`
	Navigation bool        `json:"navigation"`
	Action     string      `json:"action"`
	Region     region.Name `json:"region"`
	Nearest    region.Name `json:"nearest"`
	URL        string      `json:"url"`
	Reason     string      `json:"reason"`
	Candidates []Candidate `json:"candidates"`
	Revision   string      `json:"revision"`
	Node       string      `json:"node"` // the node that decided

	Dataset region.DatasetName `json:"dataset,omitempty"` // empty for the default dataset
}

// Routed is a short Explanation that uses the terms of the access log.
type Routed struct {
	Client  string      `json:"client"`
	Country string      `json:"country,omitempty"`
	Action  string      `json:"action"`
	Region  region.Name `json:"region"`
	Nearest region.Name `json:"nearest,omitempty"`
	Reason  string      `json:"reason"`
}

// Place is a client's location. Unknown fields are empty.
type Place struct {
	Country    string    `json:"country,omitempty"`
	Continent  string    `json:"continent,omitempty"`
	City       string    `json:"city,omitempty"`
	Point      *Location `json:"point,omitempty"`
	AccuracyKm int       `json:"accuracy_km,omitempty"`
	ASN        uint32    `json:"asn,omitempty"`
}

// Candidate is one region that was considered.
type Candidate struct {
	Region     region.Name `json:"region"`
	Serving    bool        `json:"serving"`
	Chosen     bool        `json:"chosen,omitempty"`
	Excluded   bool        `json:"excluded,omitempty"` // not eligible at any distance
	Rule       string      `json:"rule,omitempty"`
	DistanceKm *float64    `json:"distance_km,omitempty"`
	RTT        float64     `json:"rtt_ms,omitempty"`        // from the node
	ClientRTT  float64     `json:"client_rtt_ms,omitempty"` // from the client's network
	// ExpectedRTT is estimated from the client's distance and from round trips measured near the client.
	ExpectedRTT float64 `json:"expected_rtt_ms,omitempty"`
	Reason      string  `json:"reason"`
}

// CountryRoute lists the regions that serve a country.
type CountryRoute struct {
	Country           string      `json:"country"`
	Name              string      `json:"name"`
	First             region.Name `json:"first,omitempty"`
	Second            region.Name `json:"second,omitempty"` // used if First cannot serve
	ExpectedRTT       float64     `json:"expected_rtt_ms,omitempty"`
	SecondExpectedRTT float64     `json:"second_expected_rtt_ms,omitempty"`
	Shortest          region.Name `json:"shortest,omitempty"` // lowest expected round trip, ignoring rules
	ShortestRTT       float64     `json:"shortest_expected_rtt_ms,omitempty"`
	Rule              string      `json:"rule,omitempty"`
	Reason            string      `json:"reason,omitempty"`
}

// Visit is the data for one page view.
type Visit struct {
	Report    Report
	Decision  Explanation // routing decision for this visitor on the canonical name
	StayURL   string      // the canonical name with redirect=no
	Catalogue *apispec.Catalogue
	// Uncatalogued is set if the API has no endpoint catalogue. Then / and /network belong to the API, and the
	// pages link to each other under /-/.
	Uncatalogued bool
	Canonical    bool        // the request used a canonical name
	Chosen       region.Name // the visitor's choice, if any; it may not be in the region map
	Entry        region.Name // the region whose hostname the visitor opened, or that passed the request on; may be ""
	Silent       region.Name // the region whose open page asks for this one, because it gets no response there
	Prefix       string      // "/datasets/NAME" if the request's path began with it
	Asked        *Asked      // the routing test in the network page's query, if any
}
