package edge

import (
	"crypto/sha256"
	"encoding/hex"
	"net"
	"net/netip"
	"net/url"
	"os"
	"slices"
	"strings"
	"sync"

	"mirrornet/pkg/edge/leader"
	"mirrornet/pkg/protocol/region"
	"mirrornet/pkg/protocol/status"
	"mirrornet/pkg/route/health"
	"mirrornet/pkg/transport/fetch"
)

// Status reports the current snapshot of the default dataset. The caller must not modify its maps.
func (e *Edge) Status() status.Report {
	s := e.reportOn(e.datasets.standard)

	all := e.datasets.all()
	s.Served = map[region.DatasetName]status.Served{}
	for _, ds := range all {
		if view := ds.keeper.View(); view.Current != nil && !ds.holdsFiles {
			s.Served[ds.name] = view.Served()
		}
	}

	if len(all) == 1 && !all[0].holdsFiles {
		return s
	}

	for _, ds := range all {
		if ds.holdsFiles {
			s.Sites = append(s.Sites, e.describeSite(ds))
			s.Denials = append(s.Denials, ds.denials()...)
		} else {
			s.Datasets = append(s.Datasets, e.summary(ds))
		}
	}

	if len(s.Datasets) == 1 { // only the default one
		s.Datasets = nil
	}
	return s
}

// reportOn describes the network as it serves one dataset.
func (e *Edge) reportOn(ds *dataset) status.Report {
	s := status.Report{Node: e.id.Node, Region: e.id.Region, Version: e.id.Version, Time: e.deps.Now().UTC(),
		Started: e.started.UTC(), State: "serving", Catalogue: ds.keeper.Current().Summary(),
		Blocks: len(e.deps.Blocks.List())}
	if e.topology.Draining(e.topology.Snapshot()) || e.Warming() { // as /-/healthz tells the other nodes
		s.State = string(health.Draining)
	}

	var announced map[region.Name]bool
	if e.deps.Announced != nil {
		announced = e.deps.Announced()
	}

	ds.topology.Snapshot().Describe(&s, announced)
	e.describeOrigins(ds, ds.keeper.View(), s.Origins)
	return s
}

// describeOrigins adds the roles, the mirrored servers and their outages to the origins of a dataset.
func (e *Edge) describeOrigins(ds *dataset, view *leader.View, origins []status.Origin) {
	view.Describe(origins)

	// After a change of the settings, the two lists may differ for a moment.
	if listed := ds.topology.Snapshot().Listed(); len(listed) == len(origins) {
		for i, source := range listed {
			origins[i].Tag = e.originTag(source.URL)
		}
	}

	if e.deps.Metrics != nil {
		ds.outages.Describe(origins, e.deps.Now(), func() uint64 { return e.deps.Metrics.DatasetHits(ds.namespace) })
	}
}

var machineName = sync.OnceValue(func() string {
	name, _ := os.Hostname() // without a name, origins on the loopback of different machines pass for one
	return name
})

// originTag returns [status.Origin.Tag]. It depends on the gossip key, so a stranger cannot test a guessed address.
func (e *Edge) originTag(origin *url.URL) string {
	host := origin.Hostname()
	isLoopback := host == "localhost" || net.ParseIP(host).IsLoopback()
	hasKey := e.deps.HopKeys != nil && !e.deps.HopKeys().None()

	// Only nodes on one machine can do without a key, and an address on its loopback is of no use to a stranger.
	identity := origin.String()
	switch {
	case hasKey && isLoopback:
		identity = e.deps.HopKeys().Sign(fetch.Hop{}, fetch.Asked{Target: identity, Authority: machineName()})
	case hasKey:
		identity = e.deps.HopKeys().Sign(fetch.Hop{}, fetch.Asked{Target: identity})
	case isLoopback:
		identity = origin.Host
	default:
		return ""
	}

	sum := sha256.Sum256([]byte(identity))
	return hex.EncodeToString(sum[:4])
}

// summary returns the dataset's entry in a report.
func (e *Edge) summary(ds *dataset) status.Dataset {
	snapshot, view := ds.topology.Snapshot(), ds.keeper.View()
	d := status.Dataset{Name: ds.name, URL: snapshot.Map.DatasetURL(ds.name), Origins: snapshot.DescribeOrigins()}
	e.describeOrigins(ds, view, d.Origins)

	declared := ds.declared.Load()
	if declared != nil {
		d.Title = declared.Title
	}
	if view.Current != nil {
		catalogue := view.Current.Summary()
		d.Release, d.Fingerprint = catalogue.Release, catalogue.Fingerprint
	}

	for _, r := range snapshot.Map.Regions() {
		state := snapshot.Status[r.Name]
		closed := r.State == region.Draining || r.State == region.Retired || state.Draining != ""
		if state.IsOpen() && !closed {
			d.Regions = append(d.Regions, r.Name)
		}
	}
	return d
}

// fullStatus returns the report on a dataset, with the additions of Deps.Complete. Its URLs select the dataset.
func (e *Edge) fullStatus(ds *dataset) status.Report {
	s := e.Status()
	if e.deps.Complete != nil {
		s = e.deps.Complete(s)
	}
	if ds == e.datasets.standard {
		return s
	}

	own := e.reportOn(ds)
	own.Dataset, own.Datasets = ds.name, s.Datasets

	// These belong to the whole network.
	own.Sites, own.Denials = s.Sites, s.Denials
	own.Nodes = s.Nodes
	own.Events = s.Events
	own.Alone = s.Alone

	for i := range own.Nodes {
		own.Nodes[i].Figures = ds.inFigures(own.Nodes[i].Figures)
	}

	own.Canonical = slices.Clone(own.Canonical)
	for i := range own.Canonical {
		own.Canonical[i] = ds.urlOn(own.Canonical[i])
	}
	for i := range own.Regions {
		r := &own.Regions[i]
		r.URL, r.HTTPURL = ds.urlOn(r.URL), ds.urlOn(r.HTTPURL)
	}
	return own
}

// inFigures returns a copy of a node's figures with the release and the origins of this dataset. f may be nil.
func (ds *dataset) inFigures(f *status.Figures) *status.Figures {
	if f == nil {
		return nil
	}

	own := *f
	own.Release, own.Origins = "", []status.Origin{}
	own.Fingerprint = ""
	for _, d := range f.Datasets {
		if d.Name == ds.name {
			own.Release, own.Origins = d.Release, d.Origins
			own.Fingerprint = d.Fingerprint
		}
	}
	return &own
}

// urlOn returns the dataset's base URL on a host of the network. An empty base stays empty.
func (ds *dataset) urlOn(base string) string {
	if base == "" {
		return ""
	}
	return strings.TrimSuffix(base, "/") + ds.prefix
}

// Visit returns the page data for a client that used this region's own hostname.
func (e *Edge) Visit(client netip.Addr) status.Visit { return e.visit(e.datasets.standard, client) }

func (e *Edge) visit(ds *dataset, client netip.Addr) status.Visit {
	v := status.Visit{Report: e.fullStatus(ds), Decision: e.routeFor(ds, client, true), Uncatalogued: !e.hasCatalogue(ds)}

	canonical := first(v.Report.Canonical)
	if canonical != "" {
		v.StayURL = canonical + "/?redirect=no"
	}

	current := ds.keeper.Current()
	if current != nil {
		v.Catalogue = current.Index.Catalogue()
	}
	return v
}

// routeFor explains which region serves a dataset to a client of the canonical hostname.
func (e *Edge) routeFor(ds *dataset, client netip.Addr, navigation bool) status.Explanation {
	snapshot := ds.topology.Snapshot()
	explainer := Explainer{node: e.id.Node, m: snapshot.Map, router: snapshot.Router}
	return explainer.Explain(client, e.deps.Locator.Locate(client), "", navigation)
}
