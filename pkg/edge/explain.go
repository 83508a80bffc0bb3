package edge

import (
	"cmp"
	"errors"
	"fmt"
	"math"
	"net/http"
	"net/netip"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"mirrornet/pkg/edge/topology"
	"mirrornet/pkg/protocol/region"
	"mirrornet/pkg/protocol/status"
	"mirrornet/pkg/route"
	"mirrornet/pkg/util/geo"
)

// maxExplained is the maximum number of addresses in one request to the admin listener.
const maxExplained = 1000

// An Explainer explains routing decisions for one snapshot of the network.
type Explainer struct {
	edge    *Edge  // nil if no node decides
	node    string // the deciding node; may be empty
	m       *region.Map
	router  *route.Router
	dataset region.DatasetName // empty for the default dataset
}

// Explainer returns an Explainer for the current snapshot of the default dataset.
func (e *Edge) Explainer() Explainer { return e.explainerOf(e.datasets.standard) }

func (e *Edge) explainerOf(ds *dataset) Explainer {
	now := ds.topology.Snapshot()
	return Explainer{edge: e, node: e.id.Node, m: now.Map, router: now.Router, dataset: region.DatasetName(ds.namespace)}
}

// Select returns the Explainer for the dataset that a name or a client's host selects. If neither does, the dataset
// stays the same.
func (explainer Explainer) Select(name region.DatasetName, host string) (Explainer, error) {
	byHost, ofDataset := explainer.m.DatasetByHost(hostname(host))
	if ofDataset && name != "" && name != byHost {
		return explainer, fmt.Errorf("%s serves only the dataset %s; leave out the host or the dataset",
			hostname(host), byHost)
	}

	name = cmp.Or(byHost, name)
	_, declared := explainer.m.Dataset(name)

	switch {
	case name == "":
	case explainer.edge != nil:
		d, err := explainer.edge.Dataset(name)
		if err != nil {
			return explainer, err
		}
		explainer = explainer.edge.explainerOf(d.state)
	case declared:
		explainer.dataset = name
	case name == region.DefaultDataset:
		explainer.dataset = ""
	default:
		return explainer, unknownDataset(name, explainer.m)
	}
	return explainer, nil
}

// selectBy calls Select with the parameters dataset and host.
func (explainer Explainer) selectBy(q url.Values) (Explainer, error) {
	return explainer.Select(region.DatasetName(q.Get("dataset")), q.Get("host"))
}

// ExplainUnprobed returns an Explainer that assumes that every region of the map is serving.
func ExplainUnprobed(m *region.Map, self region.Name) Explainer {
	w := route.World{Map: m, Self: self, Status: map[region.Name]route.Status{}}
	for _, r := range m.Regions() {
		w.Status[r.Name] = route.Status{Serving: true, Why: "health unknown"}
	}
	return Explainer{m: m, router: route.Compile(w)}
}

// Explain returns the decision for a client, with its reasons. host defaults to the first canonical host.
func (explainer Explainer) Explain(client netip.Addr, place geo.Place, host string,
	navigation bool) status.Explanation {
	q := explainer.query(client, place, host, navigation)
	d := explainer.router.Explain(q)
	s := status.Explanation{Place: placeOf(place), Host: q.Host, HostKind: string(d.HostKind), Navigation: navigation,
		Action: string(d.Action), Region: d.Region, Nearest: d.Nearest, URL: d.URL, Reason: d.Reason(),
		Revision: explainer.m.Revision(), Node: explainer.node, Dataset: explainer.dataset}
	if client.IsValid() {
		s.Client = client.String()
	}
	for _, c := range d.Candidates {
		y := status.Candidate{Region: c.Region, Serving: c.Serving, Chosen: c.Chosen, Excluded: c.Excluded, Rule: c.Rule,
			RTT: topology.Milliseconds(c.RTT), ClientRTT: topology.Milliseconds(c.ClientRTT),
			ExpectedRTT: topology.Milliseconds(c.ExpectedRTT), Reason: c.Reason}
		if c.DistanceKm >= 0 {
			km := math.Round(c.DistanceKm)
			y.DistanceKm = &km
		}
		s.Candidates = append(s.Candidates, y)
	}
	return s
}

// Route is a short form of Explain.
func (explainer Explainer) Route(client netip.Addr, place geo.Place, host string, navigation bool) status.Routed {
	d := explainer.router.Decide(explainer.query(client, place, host, navigation))
	return status.Routed{Client: client.String(), Country: place.Country, Action: string(d.Action), Region: d.Region,
		Nearest: d.Nearest, Reason: d.Reason()}
}

func (explainer Explainer) query(client netip.Addr, place geo.Place, host string, navigation bool) route.Query {
	if host == "" {
		host = hostOf(first(explainer.m.Network().Canonical))
	}
	return route.Query{Client: client, Place: place, Host: host, Method: http.MethodGet, Navigation: navigation}
}

func placeOf(p geo.Place) status.Place {
	return status.Place{Country: p.Country, Continent: p.Continent, City: p.City, Point: topology.Location(p.Point, ""),
		AccuracyKm: p.AccuracyKm, ASN: p.ASN}
}

// Explain returns the current decision for a client, with its reasons.
func (e *Edge) Explain(client netip.Addr, host string, navigation bool) status.Explanation {
	return e.Explainer().Explain(client, e.deps.Locator.Locate(client), host, navigation)
}

// ServeExplanation serves /route on the admin listener. It works like the public /-/route. In addition, several addr
// parameters return a list of short results, and countries=all returns a status.CountryRoute per country.
func (e *Edge) ServeExplanation(w http.ResponseWriter, r *http.Request) {
	q := r.URL.Query()
	allCountries := q.Get("countries") == "all"
	if !allCountries && len(q["addr"]) < 2 {
		e.explain(w, r)
		return
	}

	explainer, err := e.Explainer().selectBy(q)
	if err != nil {
		refuseExplanation(w, r, err.Error())
		return
	}
	if allCountries {
		writeJSON(w, r, http.StatusOK, explainer.Countries())
		return
	}

	answers, err := e.routeAll(explainer, q["addr"], q.Get("host"), asksForNavigation(r))
	if err != nil {
		refuseExplanation(w, r, err.Error())
		return
	}
	writeJSON(w, r, http.StatusOK, answers)
}

// routeAll returns the short result for each address.
func (e *Edge) routeAll(explainer Explainer, addresses []string, host string,
	navigation bool) ([]status.Routed, error) {
	if len(addresses) > maxExplained {
		return nil, fmt.Errorf("more than %d addr parameters; split the request", maxExplained)
	}

	answers := make([]status.Routed, 0, len(addresses))
	for _, text := range addresses {
		client, err := netip.ParseAddr(text)
		if err != nil {
			return nil, errAddr
		}

		client = client.Unmap()
		answers = append(answers, explainer.Route(client, e.deps.Locator.Locate(client), host, navigation))
	}
	return answers, nil
}

func refuseExplanation(w http.ResponseWriter, r *http.Request, why string) {
	writeJSON(w, r, http.StatusBadRequest, map[string]string{"error": why})
}

// explain serves /-/route for an address (addr), a place (lat, lon, country) or, by default, the requesting client. The
// parameters dataset and host may select another dataset than the request's.
func (e *Edge) explain(w http.ResponseWriter, r *http.Request) {
	ds, client := e.datasets.standard, netip.Addr{}
	if request, public := r.Context().Value(exchangeKey{}).(*exchange); public {
		ds, client = request.dataset, request.client
	}

	q := r.URL.Query()
	explainer, err := e.explainerOf(ds).selectBy(q)
	if err != nil {
		refuseExplanation(w, r, err.Error())
		return
	}

	a := e.answer(explainer, q, asksForNavigation(r))
	switch {
	case a == nil:
		explanation := explainer.Explain(client, e.deps.Locator.Locate(client), q.Get("host"), asksForNavigation(r))
		writeJSON(w, r, http.StatusOK, explanation)
	case a.Error != "":
		refuseExplanation(w, r, a.Error)
	default:
		writeJSON(w, r, http.StatusOK, a.Explanation)
	}
}

// Answer explains the decision for the address or place in a query. It returns nil if the query has neither.
func (e *Edge) Answer(q url.Values, navigation bool) *status.Asked {
	return e.answer(e.Explainer(), q, navigation)
}

// answer is like Answer, for the dataset of explainer.
func (e *Edge) answer(explainer Explainer, q url.Values, navigation bool) *status.Asked {
	a := &status.Asked{Addr: q.Get("addr"), Country: strings.ToUpper(q.Get("country"))}
	place, asked, err := parsePlace(q)

	var client netip.Addr
	switch {
	case err != nil:
	case asked:
		if q.Get("lat") != "" {
			a.Point = topology.Location(place.Point, a.Country)
		}
	case a.Addr == "":
		return nil
	default:
		if client, err = netip.ParseAddr(a.Addr); err != nil {
			err, a.AddrIs = errAddr, notAnAddress
		}
		client = client.Unmap()
		place = e.deps.Locator.Locate(client)
	}
	if err != nil {
		a.Error = err.Error()
		return a
	}

	a.Explanation = new(explainer.Explain(client, place, q.Get("host"), navigation))
	return a
}

// parsePlace reads lat, lon and country. asked is false if the query has none of them.
func parsePlace(q url.Values) (p geo.Place, asked bool, err error) {
	lat, lon := q.Get("lat"), q.Get("lon")
	country := strings.ToUpper(q.Get("country"))

	switch {
	case lat == "" && lon == "" && country == "":
		return p, false, nil
	case q.Get("addr") != "":
		return p, true, errors.New("give an address (addr) or a place (lat, lon, country), not both")
	case (lat == "") != (lon == ""):
		return p, true, errors.New("lat or lon is missing; write both, like lat=35.7&lon=139.7")
	case country != "" && !geo.KnownCountry(country):
		return p, true, errors.New("country is not a known ISO 3166-1 code; write two letters, like JP")
	}
	if country != "" {
		p = topology.CountryPlace(country)
	}
	if lat == "" {
		return p, true, nil
	}
	y, errLat := strconv.ParseFloat(lat, 64)
	x, errLon := strconv.ParseFloat(lon, 64)
	if p.Point, err = geo.At(y, x); err != nil || errLat != nil || errLon != nil {
		return p, true, errors.New("lat and lon are degrees, -90 to 90 and -180 to 180; write them like lat=35.7&lon=139.7")
	}
	return p, true, nil
}

func asksForNavigation(r *http.Request) bool {
	q := r.URL.Query()
	return q.Has("navigate") && !slices.Contains([]string{"0", "false", "no"}, q.Get("navigate"))
}

const notAnAddress = "not an IP address; write one like 203.0.113.9 or 2001:db8::1"

var errAddr = errors.New("addr is " + notAnAddress)
