package e2e

import (
	"fmt"
	"maps"
	"math"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"mirrornet/pkg/transport/fastpath"
)

// usageLabels are the labels of the usage metrics, without cache.
var usageLabels = []string{"country", "species", "endpoint", "class", "program", "dataset"}

// sentUsage is what the clients of a test have got.
type sentUsage struct {
	byMetric map[string]map[string]float64 // such as "country_bytes", and then by the label's value
	byCache  map[string]map[string]float64 // hit, miss or refused, and then by the first node's region

	byFastPath, relayedHits int
}

func addTo(sums map[string]map[string]float64, first, second string, n int) {
	if sums[first] == nil {
		sums[first] = map[string]float64{}
	}
	sums[first][second] += float64(n)
}

// add notes a response of a region's edge. values are those of usageLabels.
func (s *sentUsage) add(r *Reply, region, values string) {
	for i, value := range strings.Fields(values) {
		addTo(s.byMetric, usageLabels[i]+"_requests", value, 1)
		addTo(s.byMetric, usageLabels[i]+"_bytes", value, len(r.Text))
	}

	server := r.Header.Get("Mirror-Region")
	switch {
	case r.StatusCode == http.StatusTooManyRequests:
		addTo(s.byCache, "refused", region, 1)
	case strings.Contains(strings.Join(r.Header.Values("Cache-Status"), ", "), server+"-1; hit"):
		addTo(s.byCache, "hit", region, 1)
		if server != region {
			s.relayedHits++
		}
	default:
		addTo(s.byCache, "miss", region, 1)
	}

	if strings.Contains(r.Header.Get("Server-Timing"), "lane") {
		s.byFastPath++
	}
}

// hitRatios returns the hit ratio of each region, or with the key "" that of the network.
func (s *sentUsage) hitRatios(byRegion bool) map[string]float64 {
	hits, all := map[string]float64{}, map[string]float64{}
	for _, region := range []string{"europe", "asia", "useast"} {
		key := ""
		if byRegion {
			key = region
		}
		hits[key] += s.byCache["hit"][region]
		all[key] += s.byCache["hit"][region] + s.byCache["miss"][region]
	}

	for key := range hits {
		hits[key] /= all[key]
	}
	return hits
}

var (
	promQLBlock = regexp.MustCompile("(?s)```promql\n(.*?)```")
	increase    = regexp.MustCompile(`increase\(([^)]*)\)`)
	usageMetric = regexp.MustCompile(`mirrornet_usage_([a-z]+_(?:requests|bytes))_total`)
)

// usageQueries returns the queries of the manual and of the dashboard that read the usage metrics. In the manual, each
// query begins a line with "sum".
func usageQueries(t *testing.T) (queries []monitoringQuery) {
	for _, block := range promQLBlock.FindAllStringSubmatch(monitoringFile(t, "../../docs/monitoring.md"), -1) {
		for rest := range strings.SplitSeq("\n"+block[1], "\nsum") {
			queries = append(queries, monitoringQuery{name: "the manual", expr: "sum" + rest})
		}
	}

	return slices.DeleteFunc(append(queries, dashboardQueries(t)...),
		func(q monitoringQuery) bool { return !usageMetric.MatchString(q.expr) })
}

// TestUsageInPrometheus lets Prometheus scrape three regions, and compares its answers with what the clients have got.
func TestUsageInPrometheus(t *testing.T) {
	const gene = "/lookup/symbol/human/BRAF?content-type=application/json"
	const tokyo, hinxton, bethesda = "133.39.1.1", "193.62.192.1", "130.14.29.110"
	needPrometheus(t)

	c := chain{Start(t)}
	ports := map[string]int{"europe": europe, "asia": asia, "useast": useast}
	network, err := os.ReadFile(filepath.Join(c.Dir, "regions/network.yaml"))
	if err != nil {
		t.Fatal(err)
	}
	c.write("regions/network.yaml", "%sclients:\n  campus: {networks: [133.39.0.0/16]}\n"+
		"  robots: {networks: [130.14.0.0/24], per_hour: 2}\n", network)

	canonical := fmt.Sprint("rest.localhost:", c.Port(europe))
	c.awaitHeader(t, "Mirror-Region", "asia", europe, "/info/ping", "Host", canonical, "X-Forwarded-For", tokyo)

	c.startPrometheus(t, "250ms", 9081, 9082, 9083)
	Within(t, time.Minute, "a scrape of each node with its classes", func() error {
		series, err := c.query(`mirrornet_usage_class_requests_total{class="robots",cache="hit"}`)
		if len(series) != len(ports) {
			return fmt.Errorf("%d nodes (error: %v)", len(series), err)
		}
		return nil
	})

	sent := &sentUsage{byMetric: map[string]map[string]float64{}, byCache: map[string]map[string]float64{}}
	for _, mix := range []struct {
		count                                       int
		region, host, target, client, agent, labels string // a # in target is the request's number
	}{
		{12, "europe", "", gene, hinxton, "curl/8.14.1", "GB homo_sapiens lookup_symbol other curl"},
		{7, "europe", canonical, gene, tokyo, "python-requests/2.32", "JP homo_sapiens lookup_symbol campus python-requests"},
		{6, "asia", "", gene, tokyo, "my-own-tool/1", "JP homo_sapiens lookup_symbol campus other"},
		{5, "asia", "", "/sequence/region/human/7:1..1#?content-type=text/plain", hinxton, "Wget/1.21",
			"GB homo_sapiens sequence_region other wget"},
		{4, "useast", "", "/info/species?content-type=application/json", bethesda, "HTTP-Tiny/0.080",
			"US other info_species other perl"},
		{8, "useast", "", gene, "130.14.0.1", "Java/17", "US homo_sapiens lookup_symbol robots java"},
	} {
		for i := range mix.count {
			r := c.Get(ports[mix.region], strings.Replace(mix.target, "#", strconv.Itoa(i), 1),
				"Host", mix.host, "X-Forwarded-For", mix.client, "User-Agent", mix.agent)
			sent.add(r, mix.region, mix.labels+" default")
		}
	}
	c.Get(europe, "/network", "X-Forwarded-For", hinxton) // no usage

	if sent.relayedHits == 0 || len(sent.byCache) != 3 || (sent.byFastPath == 0 && fastpath.Available()) {
		t.Fatalf("the mix lacks relayed hits, misses, refusals or hits on the fast path: %+v", *sent)
	}

	answered := map[string]bool{}
	for _, q := range usageQueries(t) {
		metric := usageMetric.FindStringSubmatch(q.expr)[1]
		want := sent.byMetric[metric]
		if strings.Contains(q.expr, `cache="hit"`) {
			metric, want = "hit ratio", sent.hitRatios(strings.Contains(q.expr, "by (region)"))
		}

		answered[fmt.Sprint(q.name == "the manual", metric)] = true
		Within(t, 2*time.Minute, q.name, func() error { return c.compareUsage(q.expr, want, 0.02) })

		// That tolerance could hide a request. The same samples give the exact numbers without extrapolation.
		if exact := increase.ReplaceAllString(q.expr, "last_over_time($1) - min_over_time($1)"); exact != q.expr {
			Within(t, time.Minute, q.name, func() error { return c.compareUsage(exact, want, 0) })
		}
	}

	// Each has the hit ratio and the requests by each label. The dashboard also has the bytes.
	if want := (1 + len(usageLabels)) + (1 + 2*len(usageLabels)); len(answered) != want {
		t.Errorf("got answers for %v, want %d", slices.Sorted(maps.Keys(answered)), want)
	}
}

// compareUsage checks the result of a query with at most one label. Prometheus extrapolates a counter by half a scrape
// interval at each end, so the result nears the true value as the samples grow.
func (c chain) compareUsage(expr string, want map[string]float64, tolerance float64) error {
	series, err := c.queryAt(expr, time.Now().Add(10*time.Second))
	if err != nil {
		return err
	}

	got := map[string]float64{}
	for _, s := range series {
		if s.number() != 0 {
			got[strings.Join(slices.Collect(maps.Values(s.Metric)), ",")] = s.number()
		}
	}

	if !maps.EqualFunc(got, want, func(got, want float64) bool { return math.Abs(got-want) <= tolerance*want }) {
		return fmt.Errorf("%s: got %v, want %v", expr, got, want)
	}
	return nil
}
