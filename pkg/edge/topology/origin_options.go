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

// origins returns the dataset's origins in order of preference.
func (v *View) origins() []origin {
	var replicas []region.Origin
	if v.name == "" { // replicas serve only the default dataset
		own, _ := v.tracker.Maps.Map().Region(v.tracker.Region)
		replicas = own.Replicas
	}

	var list []origin
	for _, o := range v.config.Origins() {
		options := OriginOptions{Host: o.Host, HealthPath: o.HealthPath, Timeout: o.Timeout}
		list = append(list, origin{base: o.URL, OriginOptions: options, dataset: v.name,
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
	if o.published != nil {
		return o.ownCanaries
	}
	return catalogue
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
