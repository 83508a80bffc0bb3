package usage

import (
	"sync/atomic"

	"mirrornet/pkg/util/observe"
)

// unit selects one of the two counts of a tally.
type unit func(*tally) *atomic.Uint64

// publish registers two metrics for each label. They read the counts at each scrape.
func (m *Meter) publish(metrics *observe.Metrics) {
	requests := func(t *tally) *atomic.Uint64 { return &t.requests }
	bytes := func(t *tally) *atomic.Uint64 { return &t.bytes }

	for _, metric := range []struct {
		labels []string
		about  string
		read   func(unit) []observe.Count
	}{
		{[]string{"dataset"}, "dataset", byName(&m.datasets)},
		{[]string{"country"}, "the client's country", m.byCountry},
		{[]string{"species"}, "the species that the request names", byName(&m.species)},
		{[]string{"endpoint"}, "catalogue endpoint", byName(&m.endpoints)},
		{[]string{"class", "cache"}, "class of client, and cache (hit, miss or refused)", m.byClass},
		{[]string{"program"}, "the program in User-Agent", m.byProgram},
	} {
		name := "mirrornet_usage_" + metric.labels[0]
		help := ", by " + metric.about + ". Only a request's first node counts it. Excludes redirects, pages, " +
			"replicas' requests and requests about this node."

		metrics.Counters(name+"_requests_total", "Clients' requests"+help, metric.labels,
			func() []observe.Count { return metric.read(requests) })
		metrics.Counters(name+"_bytes_total", "Body bytes sent to clients"+help, metric.labels,
			func() []observe.Count { return metric.read(bytes) })
	}
}

func (m *Meter) byCountry(of unit) (counts []observe.Count) {
	for _, code := range countries() {
		counts = append(counts, observe.Count{Labels: []string{code}})
	}

	for _, class := range m.classes.all {
		for country := range counts {
			for result := range resultNames {
				counts[country].Value += of(&class.byCountry[country].byResult[result]).Load()
			}
		}
	}
	return counts
}

func (m *Meter) byClass(of unit) (counts []observe.Count) {
	for name, class := range m.classes.all {
		for result, resultName := range resultNames {
			count := observe.Count{Labels: []string{name, resultName}}
			for country := range class.byCountry {
				count.Value += of(&class.byCountry[country].byResult[result]).Load()
			}
			counts = append(counts, count)
		}
	}
	return counts
}

func (m *Meter) byProgram(of unit) (counts []observe.Count) {
	for i, name := range programNames {
		counts = append(counts, observe.Count{Labels: []string{name}, Value: of(&m.programs[i]).Load()})
	}
	return counts
}

func byName(tallies *named[tally]) func(unit) []observe.Count {
	return func(of unit) (counts []observe.Count) {
		for name, t := range tallies.all {
			counts = append(counts, observe.Count{Labels: []string{name}, Value: of(t).Load()})
		}
		return counts
	}
}
