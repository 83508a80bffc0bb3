package dns

import (
	"fmt"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
)

// registry holds the metrics by name and labels.
type registry map[string]func() float64

func (r registry) Counter(name, _ string, labels map[string]string, value func() float64) {
	r[strings.TrimPrefix(name, "mirrornet_dns_")+strings.TrimPrefix(fmt.Sprint(labels), "map")] = value
}

func (r registry) Gauge(name, help string, labels map[string]string, value func() float64) {
	r.Counter(name, help, labels, value)
}

func TestMetrics(t *testing.T) {
	w, _, _ := readWorld(t, world)
	s, metrics := newTestServer(w), registry{}
	s.Publish(metrics)

	for _, query := range []string{"rest.example.org A", "rest.example.org AAAA tcp", "x.rest.example.org A",
		"example.com MX"} {
		ask(t, s, query)
	}

	// With a burst of one second, two queries pass. Of the others, those with an even ID are dropped.
	s.limit.Store(newLimiter(1, noon))
	for _, id := range []int{0, 0, 1, 2, 4} {
		ask(t, s, fmt.Sprint("rest.example.org SOA id=", id))
	}

	got := map[string]float64{}
	for name, value := range metrics {
		if value() != 0 {
			got[name] = value()
		}
	}
	want := map[string]float64{
		"queries_total[transport:udp type:A]": 2, "queries_total[transport:tcp type:AAAA]": 1,
		"queries_total[transport:udp type:other]": 1, "queries_total[transport:udp type:SOA]": 3,
		"answers_total[rcode:NOERROR]": 5, "answers_total[rcode:NXDOMAIN]": 1, "answers_total[rcode:REFUSED]": 1,
		"limited_total[result:tcp]": 1, "limited_total[result:none]": 2,
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Error(diff)
	}
}
