package edge

import (
	"cmp"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strings"

	"mirrornet/pkg/cache/respond"
	"mirrornet/pkg/edge/topology"
	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/protocol/martquery"
	"mirrornet/pkg/protocol/region"
	"mirrornet/pkg/transport/fetch"
	"mirrornet/pkg/transport/urlpath"
)

// datasetsPath is reserved while the region map declares datasets.
const datasetsPath = "/datasets"

// chooseDataset sets ex.dataset and ex.prefix. It returns the request without the prefix. If the request selects no
// dataset, the failure says why, and ex has the default dataset.
func (dp *dispatcher) chooseDataset(r *http.Request, ex *exchange) (*http.Request, *failure) {
	table := dp.datasets.table.Load()
	ex.dataset = dp.datasets.standard
	if len(table.nonDefault()) == 0 && len(table.pastHosts) == 0 {
		return r, nil
	}

	host := hostname(r.Host)
	chosen, byHost := table.byHost(host)
	if !byHost && table.resemblesDataset(host) && !dp.belongsToNode(host, r.URL.Path) && !dp.answersRobots(r, ex) {
		return r, table.notFound(fmt.Sprintf("%.80q is not the hostname of a dataset", host))
	}

	rest, prefix := r, ""
	if len(table.nonDefault()) > 0 && hasDatasetPrefix(r.URL.Path) {
		var name region.DatasetName
		name, rest = cutDatasetPrefix(r)
		named, known := table.byName(name)

		switch {
		case !known:
			return r, table.notFound(fmt.Sprintf("there is no dataset %.40q", name))
		case byHost && named != chosen:
			return r, table.notFound(fmt.Sprintf("%s serves only the dataset %s", host, chosen.name))
		case hasDatasetPrefix(rest.URL.Path):
			return r, table.notFound("the path has more than one dataset prefix")
		}
		chosen, prefix = named, name.Prefix()
	}

	ex.dataset, ex.prefix = chosen, prefix
	return rest, nil
}

// hostname returns a Host header without its port and final dot, in lower case.
func hostname(authority string) string {
	u := url.URL{Host: authority}
	return strings.ToLower(strings.TrimSuffix(u.Hostname(), "."))
}

// byHost returns the dataset that has a hostname, or else the default one and false.
func (t *datasetTable) byHost(host string) (*dataset, bool) {
	if name, ok := t.m.DatasetByHost(host); ok {
		return t.byName(name)
	}
	return t.list[0], false
}

// resemblesDataset reports whether the clients of an unknown hostname probably expect other data than the default:
// it has been a dataset's, or it is directly below a canonical hostname.
func (t *datasetTable) resemblesDataset(host string) bool {
	if kind, _ := t.m.ByHost(host); kind != region.Unknown {
		return false
	}

	_, parent, _ := strings.Cut(host, ".")
	parentKind, _ := t.m.ByHost(parent)
	return t.pastHosts[host] || (len(t.nonDefault()) > 0 && parentKind == region.Canonical)
}

// refuseMisnamed returns the failure for a dataset whose data contradicts its name, or nil.
func (ds *dataset) refuseMisnamed(r *http.Request) *failure {
	contradiction := ds.keeper.Contradiction()

	// Other nodes and edge check must learn what the dataset has, from its catalogue.
	if contradiction == "" || isNodePath(r.URL.Path) {
		return nil
	}

	return &failure{status: http.StatusMisdirectedRequest, message: fmt.Sprintf("%s, so the dataset %s serves nothing; "+
		"its operator must give it origins with the named data, or rename it", contradiction, ds.name)}
}

// refusePinned returns the failure for a hostname that names other data than the chosen dataset has, or nil. If only
// the response can tell, it sets ex.pinCheck.
func (dp *dispatcher) refusePinned(r *http.Request, ex *exchange) *failure {
	host := hostname(r.Host)
	pin, isPinned := dp.datasets.table.Load().pinOf(host)
	if !isPinned || dp.belongsToNode(host, r.URL.Path) {
		return nil
	}

	// Such a source does not describe its data.
	if dp.mode == None || ex.dataset.holdsFiles {
		return nil
	}

	// A node that has just started would pass the request on, and the origin does not see the client's hostname.
	current, isLate := ex.dataset.keeper.AwaitCatalogue(r.Context())
	if isLate {
		return unavailableForNow("this mirror cannot tell yet whether it has the data that the hostname names; try again")
	}
	if current == nil {
		return nil
	}

	message := pin.Refusal(current.Index, r.Method, r.URL.EscapedPath())
	if message == "" {
		ex.pinCheck = pin.AnswerCheck(current.Index, r.Method, r.URL.EscapedPath())
		return nil
	}
	return &failure{status: http.StatusMisdirectedRequest, message: message}
}

// pinOf returns the data that a hostname names. Elsewhere than directly below a canonical hostname, a label such as e12
// may be a machine's name. So may a region's hostname. refuseMisnamed covers those of datasets.
func (t *datasetTable) pinOf(host string) (apispec.Pin, bool) {
	if pin, isEnsembls := apispec.EnsemblPin(host); isEnsembls {
		return pin, true
	}

	_, parent, _ := strings.Cut(host, ".")
	if parentKind, _ := t.m.ByHost(parent); parentKind != region.Canonical {
		return apispec.Pin{}, false
	}

	kind, _ := t.m.ByHost(host)
	_, ofDataset := t.m.DatasetByHost(host)
	if kind != region.Unknown || ofDataset {
		return apispec.Pin{}, false
	}
	return apispec.LabelPin(host)
}

// belongsToNode reports whether a request is about this node, or uses the name under which it advertises itself.
func (dp *dispatcher) belongsToNode(host, path string) bool {
	if strings.HasPrefix(path, "/-/") && isNodePath(path) {
		return true
	}

	return slices.ContainsFunc(dp.members.Members(), func(n topology.Member) bool {
		return n.Self && hostname(hostOf(n.Advertise)) == host
	})
}

// notFound returns a 404 that lists the datasets.
func (t *datasetTable) notFound(problem string) *failure {
	prefixes := make([]string, len(t.list))
	for i, ds := range t.list {
		prefixes[i] = ds.name.Prefix() + "/"
	}

	advice := fmt.Sprintf("on the network's own hostnames, begin the path with one of %s", strings.Join(prefixes, ", "))
	if len(t.nonDefault()) == 0 {
		advice = "this network has only its default dataset"
	}
	return &failure{status: http.StatusNotFound, message: problem + "; " + advice}
}

// hasDatasetPrefix takes a decoded path, so that no spelling of the prefix reaches an origin.
func hasDatasetPrefix(path string) bool {
	rest, ok := strings.CutPrefix(path, datasetsPath)
	return ok && (rest == "" || rest[0] == '/')
}

// cutDatasetPrefix splits a request for which hasDatasetPrefix holds. An escaped slash separates no segments, so it
// yields a name that no dataset has. The rest keeps the client's spelling.
func cutDatasetPrefix(r *http.Request) (region.DatasetName, *http.Request) {
	sent := cmp.Or(r.URL.RawPath, r.URL.EscapedPath())
	first, sent, _ := strings.Cut(sent[1:], "/")
	second, sent, _ := strings.Cut(sent, "/")
	sent = "/" + sent

	// The server has decoded the whole path, so its parts are valid too.
	root, _ := url.PathUnescape("/" + first)
	name, _ := url.PathUnescape(second)
	if root != datasetsPath {
		return region.DatasetName(root), r
	}

	name, sent = martquery.MovePort(name, sent)

	u := *r.URL
	u.Path, _ = url.PathUnescape(sent)
	if u.RawPath != "" {
		u.RawPath = sent
	}

	rest := *r
	rest.URL, rest.RequestURI = &u, sent
	if u.RawQuery != "" || u.ForceQuery {
		rest.RequestURI += "?" + u.RawQuery
	}
	return region.DatasetName(name), &rest
}

// leavesPrefix reports whether a request could leave a path that a source's URL puts before it. Towards other nodes,
// a further dataset always has such a path.
func (ex *exchange) leavesPrefix(r *http.Request) bool {
	if !urlpath.HasParentSegment(r.URL.Path) {
		return false
	}

	hasPath := func(s fetch.Source) bool { return strings.Trim(s.URL.Path, "/") != "" }
	return ex.prefix != "" || ex.dataset.prefix != "" || slices.ContainsFunc(ex.dataset.topology.Sources(), hasPath)
}

// regionalPrefix returns the prefix that keeps a link to another hostname inside the dataset. The default dataset has
// none, because that hostname may lead to a node without datasets.
func (ex *exchange) regionalPrefix() string { return ex.dataset.prefix }

// asSent returns r with the target that the client sent.
func (ex *exchange) asSent(r *http.Request) *http.Request {
	if ex.prefix == "" {
		return r
	}

	sent := *r
	sent.RequestURI = ex.outcome.Target
	return &sent
}

// withPrefix returns a response header whose URLs stay below the client's prefix. Stored responses and those between
// edges have no prefix, because they also serve clients of a hostname.
func (ex *exchange) withPrefix(h http.Header) http.Header {
	if ex.prefix == "" || ex.hops > 0 {
		return h
	}
	return respond.WithPathPrefix(h, ex.prefix)
}
