// Package observe provides a node's metrics and logs. Both describe a request's [Outcome] in the same terms, which for
// the cache are those of RFC 9211.
//
// # Decisions
//
// A request's goroutine only formats and queues its access log line ([Buffer]). A blocked log therefore drops lines
// instead of delaying requests.
//
// Requests about the node itself (action self) are counted but excluded from histograms. Probes, polls and long event
// streams would distort client latency.
//
// The last-minute figures on pages are differences between samples of existing counters ([Metrics.Sample]), so they add
// no cost per request. Outcome.Why appears only there, because as a Prometheus label it would multiply the series.
package observe

import (
	"context"
	"log/slog"
	"net/http"
	"net/netip"
	"strconv"
	"sync"
	"sync/atomic"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/collectors"
	"github.com/prometheus/client_golang/prometheus/promhttp"
)

// Outcome describes a completed request.
type Outcome struct {
	Start    time.Time
	Duration time.Duration
	Client   netip.Addr // zero if unknown
	Country  string     // the client's country; "" if unknown
	Method   string
	Host     string
	Target   string // path and query as sent
	Dataset  string // "" for the default dataset
	Endpoint string // catalogue ID; "" if no endpoint matched
	Action   string // serve, redirect, proxy, refuse or block; page or self for the edge's own routes
	Region   string // region chosen to serve the request
	Nearest  string
	Reason   string // explanation of the routing decision
	Why      string // category of Reason, from a small fixed set
	Status   int
	Bytes    int64
	Cache    string // hit or the RFC 9211 fwd token; "" if the cache was not consulted
	Tier     string // fast path, memory, memcached, disk; "" unless stored
	Source   string // upstream of a forwarded request
	IsFile   bool   // the dataset is a mirrored download site
	// OverLimit is set if the node's own rate limit has refused the request.
	OverLimit bool
	From      Sender

	// The fields below appear only in the access log.
	Protocol, Referer, UserAgent string
	Peer                         netip.Addr // the connection's address; the combined format uses it if Client is unknown
}

// Sender tells who has sent a request to an edge. An origin leaves it empty, because it cannot always tell.
type Sender string

const (
	FromClient  Sender = "client"
	FromEdge    Sender = "edge"    // which asks its next source after an error, and counts what its own client gets
	FromReplica Sender = "replica" // which asks for published files, and keeps serving its data after an error
)

// isServer reports whether the request is the network's own, so that its failure affects no client by itself.
func (s Sender) isServer() bool { return s == FromEdge || s == FromReplica }

// Metrics counts outcomes. It is safe for concurrent use.
type Metrics struct {
	registry  *prometheus.Registry
	identity  prometheus.Labels // node and region
	requests  *prometheus.CounterVec
	endpoints *prometheus.CounterVec
	duration  *prometheus.HistogramVec
	api       *prometheus.HistogramVec // duration without mirrored files
	bytes     *prometheus.CounterVec
	fetches   *prometheus.CounterVec
	fetching  fetching
	filling   filling
	regions   regions
	datasets  datasets
	series    sync.Map             // labels → *Series
	durations *prometheus.Registry // holds only duration, for Sample
	windows   windows
}

// NewMetrics returns the metrics of one node.
func NewMetrics(node, region string) *Metrics {
	m := &Metrics{registry: prometheus.NewRegistry(), identity: prometheus.Labels{"node": node, "region": region}}
	reg := prometheus.WrapRegistererWith(m.identity, m.registry)
	m.requests = prometheus.NewCounterVec(prometheus.CounterOpts{Name: "mirrornet_requests_total",
		Help: "Completed requests, by action, cache (hit or RFC 9211 fwd token), tier, status class, and from (client, " +
			"edge or replica; empty on an origin)."},
		[]string{"action", "cache", "tier", "status", "from"})
	m.endpoints = prometheus.NewCounterVec(prometheus.CounterOpts{Name: "mirrornet_endpoint_requests_total",
		Help: "Requests to the API, by catalogue endpoint, cache (hit or RFC 9211 fwd token) and tier."},
		[]string{"endpoint", "cache", "tier"})
	m.duration = prometheus.NewHistogramVec(prometheus.HistogramOpts{Name: "mirrornet_request_duration_seconds",
		Help:    "Time from the request header to the end of the response. Excludes requests about this node.",
		Buckets: durationBounds[:]},
		[]string{"cache"})
	m.api = newAPIDuration(reg)
	m.bytes = prometheus.NewCounterVec(prometheus.CounterOpts{Name: "mirrornet_response_bytes_total",
		Help: "Body bytes sent."}, []string{"cache"})
	m.fetches = prometheus.NewCounterVec(prometheus.CounterOpts{Name: "mirrornet_fetches_total",
		Help: "Attempts to fetch from a source, by kind and result."}, []string{"kind", "source", "result"})
	reg.MustRegister(m.requests, m.endpoints, m.duration, m.bytes, m.fetches)
	m.durations = prometheus.NewRegistry()
	m.durations.MustRegister(m.duration)
	m.fetching = newFetching(reg)
	m.filling = newFilling(reg)
	m.regions = newRegions(reg)
	m.datasets = newDatasets(reg, &m.series)
	m.registry.MustRegister(collectors.NewGoCollector(), collectors.NewProcessCollector(collectors.ProcessCollectorOpts{}))
	return m
}

// newAPIDuration returns the histogram of the alerts on slow responses. A download takes as long as its size and its
// client's link demand, which says nothing about the node.
func newAPIDuration(reg prometheus.Registerer) *prometheus.HistogramVec {
	histogram := prometheus.NewHistogramVec(prometheus.HistogramOpts{Name: "mirrornet_api_duration_seconds",
		Help:    "Like mirrornet_request_duration_seconds, but without mirrored files and replicas' requests.",
		Buckets: durationBounds[:]},
		[]string{"cache"})
	reg.MustRegister(histogram)

	// A node that serves only files publishes it too. So a dashboard can tell no requests from no data.
	histogram.WithLabelValues("hit")
	return histogram
}

// Request counts a completed request.
func (m *Metrics) Request(o Outcome) { m.Series(o).Add(o.Duration, o.Bytes) }

// labels identifies a Series. why is used by [Metrics.Sample] and is not exported to Prometheus.
type labels struct {
	action, cache, tier, endpoint, why string
	class                              int // status / 100
	dataset                            string
	failed                             bool // status 5xx or 429; like why, it is not exported
	overLimit                          bool // not exported either
	from                               Sender
	isFile                             bool
}

// Series holds the counters for one combination of labels. Hot paths keep it to avoid the lookup.
type Series struct {
	of              labels
	count           atomic.Uint64
	requests, bytes prometheus.Counter
	endpoint        prometheus.Counter  // nil if no endpoint matched
	duration        prometheus.Observer // nil for the actions self and block
	apiDuration     prometheus.Observer // also nil for mirrored files and for replicas
}

// Series returns the counters for the labels of o.
func (m *Metrics) Series(o Outcome) *Series {
	failed := o.Status >= 500 || o.Status == http.StatusTooManyRequests
	l := labels{o.Action, o.Cache, o.Tier, o.Endpoint, o.Why, o.Status / 100, o.Dataset, failed, o.OverLimit,
		o.From, o.IsFile}
	if s, ok := m.series.Load(l); ok {
		return s.(*Series)
	}
	s := &Series{
		of:       l,
		requests: m.requests.WithLabelValues(l.action, l.cache, l.tier, strconv.Itoa(l.class)+"xx", string(l.from)),
		bytes:    m.bytes.WithLabelValues(l.cache),
	}
	if l.action != "self" && l.action != "block" {
		s.duration = m.duration.WithLabelValues(l.cache)
	}
	if s.duration != nil && !l.isFile && l.from != FromReplica {
		s.apiDuration = m.api.WithLabelValues(l.cache)
	}
	if l.endpoint != "" {
		s.endpoint = m.endpoints.WithLabelValues(l.endpoint, l.cache, l.tier)
	}
	if other, loaded := m.series.LoadOrStore(l, s); loaded {
		return other.(*Series)
	}
	return s
}

// Served returns the number of client requests served, excluding redirects and requests about this node. It also
// excludes blocked requests, which must not overload a region for the other clients.
func (m *Metrics) Served() (n uint64) {
	m.series.Range(func(_, v any) bool {
		if s := v.(*Series); s.of.action != "self" && s.of.action != "redirect" && s.of.action != "block" {
			n += s.count.Load()
		}
		return true
	})
	return n
}

// Why returns the Outcome.Why of the series.
func (s *Series) Why() string { return s.of.why }

// Add counts one response with its duration and body size. It does not allocate.
func (s *Series) Add(d time.Duration, bytes int64) {
	s.count.Add(1)
	s.requests.Inc()
	s.bytes.Add(float64(bytes))
	if s.duration != nil {
		s.duration.Observe(d.Seconds())
	}
	if s.apiDuration != nil {
		s.apiDuration.Observe(d.Seconds())
	}
	if s.endpoint != nil {
		s.endpoint.Inc()
	}
}

// Fetch counts one fetch try. result is a status class or an error category.
func (m *Metrics) Fetch(kind, source, result string) {
	m.fetches.WithLabelValues(kind, source, result).Inc()
}

// Gauge registers a gauge with constant labels that calls f at each scrape. name is the full metric name. f must be
// safe for concurrent use.
func (m *Metrics) Gauge(name, help string, labels map[string]string, f func() float64) {
	m.registry.MustRegister(prometheus.NewGaugeFunc(prometheus.GaugeOpts{Name: name, Help: help, ConstLabels: labels}, f))
}

// Counter is like Gauge for a value that only increases.
func (m *Metrics) Counter(name, help string, labels map[string]string, f func() float64) {
	m.registry.MustRegister(prometheus.NewCounterFunc(prometheus.CounterOpts{Name: name, Help: help,
		ConstLabels: labels}, f))
}

// Distribution is the state of a histogram.
type Distribution struct {
	Count   uint64
	Sum     float64
	Buckets map[float64]uint64 // upper bound → cumulative count
}

// Histogram is like Gauge for a distribution that the caller maintains.
func (m *Metrics) Histogram(name, help string, labels map[string]string, f func() Distribution) {
	m.registry.MustRegister(histogram{prometheus.NewDesc(name, help, nil, labels), f})
}

type histogram struct {
	desc *prometheus.Desc
	read func() Distribution
}

func (h histogram) Describe(c chan<- *prometheus.Desc) { c <- h.desc }

func (h histogram) Collect(c chan<- prometheus.Metric) {
	d := h.read()
	c <- prometheus.MustNewConstHistogram(h.desc, d.Count, d.Sum, d.Buckets)
}

// Handler serves the metrics in Prometheus' text format.
func (m *Metrics) Handler() http.Handler {
	return promhttp.HandlerFor(m.registry, promhttp.HandlerOpts{Registry: m.registry})
}

// LogAccess writes the access log line for o.
func LogAccess(l *slog.Logger, o Outcome) {
	attrs := make([]slog.Attr, 0, 20)
	add := func(key, value string) {
		if value != "" {
			attrs = append(attrs, slog.String(key, value))
		}
	}
	if o.Client.IsValid() {
		add("client", o.Client.String())
	}
	add("country", o.Country)
	add("method", o.Method)
	add("host", o.Host)
	add("target", o.Target)
	add("dataset", o.Dataset)
	add("endpoint", o.Endpoint)
	attrs = append(attrs, slog.Int("status", o.Status), slog.Int64("bytes", o.Bytes),
		slog.Float64("ms", float64(o.Duration.Microseconds())/1000))
	add("action", o.Action)
	add("region", o.Region)
	add("nearest", o.Nearest)
	add("reason", o.Reason)
	add("cache", o.Cache)
	add("tier", o.Tier)
	add("source", o.Source)
	add("protocol", o.Protocol)
	add("referer", o.Referer)
	add("user_agent", o.UserAgent)
	l.LogAttrs(context.Background(), slog.LevelInfo, "request", attrs...)
}
