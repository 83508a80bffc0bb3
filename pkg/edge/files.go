package edge

import (
	"cmp"
	"context"
	"math"
	"net/http"
	"net/url"
	"strings"
	"sync"

	"mirrornet/pkg/cache/httpcache"
	"mirrornet/pkg/cache/store/disk"
	"mirrornet/pkg/cache/store/tiered"
	"mirrornet/pkg/edge/filesite"
	"mirrornet/pkg/protocol/region"
	"mirrornet/pkg/protocol/status"
	"mirrornet/pkg/transport/fetch"
)

// MaxFileConnections is the default and the limit of [Files.Connections].
const MaxFileConnections = 8

const (
	// DefaultSiteConnections stays below the 25 connections from which EBI refuses an address. The difference is for
	// validations and health checks.
	DefaultSiteConnections = 20
	// fileKeyPrefix and its target are the key of a file.
	fileKeyPrefix = "file "
)

// Files configures the datasets that mirror download sites.
type Files struct {
	// Open returns their only store, so that they displace no response of an API. It is called once, for the first such
	// dataset. If Open or its result is nil, files pass through.
	Open func() *disk.Store
	// IsOpen reports whether that store is in use, if only for the files of a removed site. Purged files are erased
	// only then. It may be nil.
	IsOpen func() bool
	// Connections is the most connections that one download opens to its site.
	Connections int
	// SiteConnections is the most connections that all downloads together open to one site. Zero means 20, and a
	// negative number means no limit.
	SiteConnections int
	// Default makes Settings.Origins such a site.
	Default bool
}

// fileMirror is what all datasets of files share.
type fileMirror struct {
	cache     func() *httpcache.Cache
	transport *filesite.Transport
}

var errOnlyReads = &failure{status: http.StatusMethodNotAllowed, allow: "GET, HEAD",
	message: "this dataset holds files; send GET or HEAD, without a body"}

func (e *Edge) newFileMirror() fileMirror {
	connections := min(cmp.Or(e.deps.Files.Connections, MaxFileConnections), MaxFileConnections)

	places := cmp.Or(e.deps.Files.SiteConnections, DefaultSiteConnections)
	if places < 0 {
		places = math.MaxInt
	}

	transport := &filesite.Transport{Base: e.wayToSites(), Budget: &e.bodies, Connections: connections,
		Places: places, Open: openFile, Logger: e.deps.Logger}
	return fileMirror{cache: sync.OnceValue(e.newFileCache), transport: transport}
}

// SiteConnections returns the requests that each mirrored site has from this node, and those that wait for a
// connection to it. The keys are the sites' hosts.
func (e *Edge) SiteConnections() (inUse, waiting map[string]int) {
	inUse, waiting = map[string]int{}, map[string]int{}

	for _, ds := range e.datasets.all() {
		if !ds.holdsFiles {
			continue
		}

		for _, source := range ds.topology.Sources() {
			host := strings.ToLower(source.URL.Host)
			inUse[host], waiting[host] = e.files.transport.Use(source.URL)
		}
	}
	return inUse, waiting
}

// denials returns what the origins of a dataset of files send in place of all files.
func (ds *dataset) denials() (list []status.Denial) {
	for i, source := range ds.topology.Sources() {
		f, isFailing := ds.knownFiles.Fault(source.URL)
		if isFailing {
			list = append(list, status.Denial{Dataset: ds.name, Origin: i + 1, Status: f.Status, Type: f.Type,
				MovedTo: f.MovedTo})
		}
	}
	return list
}

// recheckSites ends the denials of the sites that deliver files again.
func (e *Edge) recheckSites(ctx context.Context) {
	for _, ds := range e.datasets.all() {
		if !ds.holdsFiles {
			continue
		}

		for _, source := range ds.topology.Sources() {
			e.files.transport.Recheck(ctx, source.URL, &ds.knownFiles)
		}
	}
}

// someStoredFiles is [filesite.KnownFiles.Stored].
func (ds *dataset) someStoredFiles(ctx context.Context, n int) []string {
	return ds.cache.SomeFiles(ctx, ds.namespace, fileKeyPrefix, n)
}

// noteFile remembers a file that a client gets. status and h are those of the response. The site is asked for such
// files when it denies another.
func (ex *exchange) noteFile(r *http.Request, status int, h http.Header) {
	if ex.wantsFile(r) {
		ex.dataset.knownFiles.Note(filesite.Canonical(r.URL).EscapedPath(), status, h)
	}
}

func (e *Edge) newFileCache() *httpcache.Cache {
	var diskTier *disk.Store
	if e.deps.Files.Open != nil {
		diskTier = e.deps.Files.Open()
	}

	files := tiered.New(tiered.Tiers{Disk: diskTier})
	return e.newCache(files, diskTier, func() httpcache.Settings {
		s := e.cacheSettings()
		s.MaxObject = 0
		s.RefuseIncomplete = true
		return s
	})
}

// transportFor returns nil unless a source is a download site.
func (e *Edge) transportFor(s fetch.Source) http.RoundTripper {
	ds, known := e.datasets.byName(cmp.Or(region.DatasetName(s.Dataset), region.DefaultDataset))
	if known && ds.holdsFiles && s.Kind == fetch.Origin {
		return e.files.transport.To(s.URL, &ds.knownFiles)
	}
	return nil
}

func (e *Edge) hasCatalogue(ds *dataset) bool { return e.id.Catalogue != None && !ds.holdsFiles }

// wantsFile reports whether a request is for a file or a listing, and not for one of the node's own paths.
func (ex *exchange) wantsFile(r *http.Request) bool {
	return ex.dataset.holdsFiles && (r.URL.Path == "/" || !ownPath(r.URL.Path))
}

// lacksTopSlash reports whether a request names a site by its bare prefix. The listing's links would leave the dataset.
func (ex *exchange) lacksTopSlash() bool {
	sent := ex.held.request
	return ex.dataset.holdsFiles && ex.prefix != "" && isRead(sent) && sent.URL.Path == ex.prefix
}

// asFileRequest returns the request that the caches and the site get in place of r.
func (ex *exchange) asFileRequest(r *http.Request) *http.Request {
	ex.query = ""
	ex.ignored = true // the fast path would keep the file in the API's memory
	return filesite.Anonymous(r, ex.fromEdge())
}

// keyByPath gives a file one key for all schemes and hostnames.
func (p *plan) keyByPath(cache *httpcache.Cache) {
	p.setKind(httpcache.File)
	p.stream = nil
	cache.SetKey(&p.Request, fileKeyPrefix+p.Target)
}

// hasFile reports whether a request is for a mirrored file that the store has, or opens one of which it has parts.
func (p *plan) hasFile(stored httpcache.Lookup) bool {
	opensParts := stored.InParts() && p.Htslib != nil && p.Range == ""
	return p.Kind == httpcache.File && (stored.Found() || opensParts)
}

// confirmCopy returns the 304 for a client that has the current version of a file which this node lacks, or nil.
// A miss would begin a download that nobody reads.
func (srv *apiServer) confirmCopy(r *http.Request, ex *exchange, p *plan, stored httpcache.Lookup) *fetch.Answer {
	if p.Kind != httpcache.File || r.Method != http.MethodGet || p.Range != "" || stored.Found() || stored.InParts() {
		return nil
	}
	if r.Header["If-None-Match"] == nil && r.Header["If-Modified-Since"] == nil {
		return nil
	}

	request := srv.planner.toSources(r, ex, p)
	head := srv.passRequest(r, p)
	head.Method = http.MethodHead

	got, err := ex.dataset.misses.Pass(r.Context(), request, stored, head)
	if err != nil || got.Answer == nil {
		return nil
	}
	if got.Answer.Response.StatusCode != http.StatusNotModified {
		got.Answer.Response.Body.Close()
		return nil
	}
	return got.Answer
}

// describeSite returns the entry of a dataset of files in a report. A node's own origins for it stay private.
func (e *Edge) describeSite(ds *dataset) status.Site {
	site := status.Site{Dataset: e.summary(ds), Path: ds.prefix}
	add := func(base *url.URL, host string) {
		public := base.Scheme + "://" + cmp.Or(host, base.Host) + strings.TrimSuffix(base.EscapedPath(), "/")
		site.OriginURLs = append(site.OriginURLs, public)
	}

	if declared := ds.declared.Load(); declared != nil {
		for _, o := range declared.Origins {
			add(o.URL, o.Host)
		}
		return site
	}

	for _, source := range ds.topology.Sources() {
		add(source.URL, source.Host)
	}
	return site
}
