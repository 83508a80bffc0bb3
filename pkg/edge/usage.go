package edge

import (
	"net/http"
	"strings"

	"mirrornet/pkg/edge/usage"
	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/route"
	"mirrornet/pkg/util/observe"
)

// This file counts the usage of requests that the handler serves. fast_path.go counts that of aliases.

// publishedPrefix is where an origin offers its published files. They are cached, but are no endpoint.
const publishedPrefix = "/data/"

// senderOf tells who has sent a request. r is without its dataset's prefix.
func (dp *dispatcher) senderOf(r *http.Request, ex *exchange) observe.Sender {
	// This needs no signature, so that nodes whose clocks or keys differ do not pass for clients that get errors.
	if ex.hops > 0 {
		return observe.FromEdge
	}

	// A download site, or an API without a catalogue, may have a folder of that name for its users.
	hasCatalogue := dp.mode != None && !ex.dataset.holdsFiles
	if hasCatalogue && strings.HasPrefix(r.URL.Path, publishedPrefix) {
		return observe.FromReplica
	}
	return observe.FromClient
}

// isUsage reports whether this node counts the request as a user's.
func (ex *exchange) isUsage() bool {
	// The first node has counted a request that it forwards. Only a signature tells that: a client could else hide.
	if ex.fromEdge() {
		return false
	}
	return ex.outcome.From != observe.FromReplica
}

// countUsage counts a response that has ended. r is the request as it was sent.
func (dp *dispatcher) countUsage(r *http.Request, ex *exchange) {
	if ex.result == usage.NotUsage || !ex.isUsage() {
		return
	}

	// A page or a route of this node is no usage, not even if it fails.
	if ex.result == usage.Refused && ownPath(ex.request.URL.Path) {
		return
	}

	// A request may be refused before it is routed.
	country := ex.place.Country
	if !ex.decided {
		country = dp.locator.Locate(ex.client).Country
	}

	// It may also be refused before its endpoint is looked up.
	if ex.subject == (usage.Subject{}) {
		ex.noteSubject(dp.api.planner.resolve(ex.dataset, &ex.request))
	}

	rules := dp.admission.rules.Load()
	dp.usage.Count(usage.Response{Client: rules.classOf(ex.client).usage.In(country), Subject: ex.subject,
		UserAgent: first(r.Header["User-Agent"]), Result: ex.result, Bytes: ex.meter.bytes})
}

// noteSubject notes the species and the endpoint of the request, as the catalogue reads it.
func (ex *exchange) noteSubject(resolved apispec.Request) {
	ex.subject = ex.dataset.subjects.Load().Of(resolved)
}

// resultOfRelay returns the result of a request whose response comes from a source, with that header.
func (ex *exchange) resultOfRelay(source http.Header) usage.Result {
	// The other region has served the request, and this node has only carried it.
	if ex.outcome.Action == string(route.Proxy) {
		return usage.Relayed(source["Cache-Status"])
	}
	return usage.Miss
}

// followSubjects makes a dataset count usage by the species and endpoints of its current catalogue.
func (e *Edge) followSubjects(ds *dataset) {
	var catalogue *apispec.Catalogue
	if current := ds.keeper.Current(); current != nil {
		catalogue = current.Index.Catalogue()
	}
	ds.subjects.Store(e.usage.Subjects(string(ds.name), catalogue))
}
