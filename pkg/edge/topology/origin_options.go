package topology

import (
	"net/url"
	"slices"
	"strings"
	"time"

	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/protocol/region"
	"mirrornet/pkg/transport/fetch"
)

// OriginOptions are the optional settings of one origin.
type OriginOptions struct {
	// Host replaces the URL's authority in the Host header and as the TLS server name.
	Host string
	// HealthPath is probed instead of the catalogue's canaries. It is appended to the origin's URL.
	HealthPath string
	// Timeout shortens the response header timeout for this origin.
	Timeout time.Duration
}

// origin is an origin's URL with its options.
type origin struct {
	base *url.URL
	OriginOptions
	dataset region.DatasetName // empty for the default dataset
	replica bool               // the region's file names it in replicas
	metered bool               // each probe of an endpoint would count against its rate limit
	site    bool               // it has no catalogue
	archive bool               // the dataset is an archive

	published   *apispec.Published // nil unless it serves a published folder
	ownCanaries []apispec.Canary   // of such an origin; the catalogue's may need a database that it lacks
}

// defaultOrigins returns the default dataset's origins: the node's own, and then the replicas of its region.
func (tr *Tracker) defaultOrigins() []region.Origin {
	s := tr.Settings()
	own := make([]region.Origin, len(s.Origins))
	for i, base := range s.Origins {
		var o OriginOptions
		if i < len(s.OriginOptions) {
			o = s.OriginOptions[i]
		}
		own[i] = region.Origin{URL: base, Host: o.Host, HealthPath: o.HealthPath, Timeout: o.Timeout}
	}

	return append(own, tr.Maps.Map().ReplicasAfter(own, tr.Region)...)
}

// ArchiveOrigins returns the origins of an archive: those of the default dataset, below the archive's prefix. The first
// always counts, so that an archive which is missing there is reported. Any other need not hold archives, so it counts
// only if lists holds for its name in the default dataset.
func (tr *Tracker) ArchiveOrigins(name region.DatasetName, lists func(origin string) bool) (found []region.Origin) {
	for i, o := range tr.Default().origins() {
		if i > 0 && !lists(o.name().String()) {
			continue
		}

		base := *o.base
		base.Path, base.RawPath = strings.TrimSuffix(base.Path, "/")+name.Prefix(), ""
		found = append(found, region.Origin{URL: &base, Host: o.Host, Timeout: o.Timeout})
	}
	return found
}

// origins returns the dataset's origins in order of preference.
func (v *View) origins() []origin {
	var replicas []region.Origin
	if v.name == "" { // a replica need not hold any other dataset
		own, _ := v.tracker.Maps.Map().Region(v.tracker.Region)
		replicas = own.Replicas
	}

	isArchive := v.config.IsArchive != nil && v.config.IsArchive()

	var list []origin
	for _, o := range v.config.Origins() {
		options := OriginOptions{Host: o.Host, HealthPath: o.HealthPath, Timeout: o.Timeout}
		list = append(list, origin{base: o.URL, OriginOptions: options, dataset: v.name, archive: isArchive,
			replica: slices.ContainsFunc(replicas, o.SameServer)})
	}
	return list
}

func sourcesOf(origins []origin) (sources []fetch.Source) {
	for _, o := range origins {
		sources = append(sources, o.source())
	}
	return sources
}

// name identifies the origin in health checks, logs and metrics. Virtual hosts at one address are different origins.
// Datasets that share a server also observe it separately.
func (o origin) name() *url.URL {
	var details []string
	if o.Host != "" {
		details = append(details, "host="+o.Host)
	}
	if o.dataset != "" {
		details = append(details, "dataset="+string(o.dataset))
	}

	u := *o.base
	if details != nil {
		u.Fragment = strings.Join(details, "&")
	}
	return &u
}

func (o origin) source() fetch.Source {
	return fetch.Source{Kind: fetch.Origin, Name: o.name().String(), URL: o.base, Host: o.Host, HostIsServerName: true,
		Timeout: o.Timeout, Dataset: string(o.dataset)}
}

// canaries returns the origin's probes, given those of the catalogue.
func (o origin) canaries(catalogue []apispec.Canary) []apispec.Canary {
	if o.HealthPath != "" {
		return []apispec.Canary{{Target: o.HealthPath}}
	}
	if o.metered {
		return nil
	}

	canaries := catalogue
	if o.published != nil {
		canaries = o.ownCanaries
	}

	// The same process serves the default dataset, whose probes cover all classes.
	if o.archive {
		return canaries[:min(len(canaries), 1)]
	}
	return canaries
}

// probedOrigins returns the origins with all that decides their probes.
func (v *View) probedOrigins() []origin {
	list := v.origins()
	for i, o := range list {
		name := o.name().String()
		list[i].metered = v.config.Metered != nil && v.config.Metered(name)
		list[i].site = v.config.IsSite != nil && v.config.IsSite(name)
		if v.config.Published != nil {
			list[i].published, list[i].ownCanaries = v.config.Published(name)
		}
	}

	return list
}
