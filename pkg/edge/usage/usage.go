// Package usage counts who uses a network, and for what: the clients' requests, and the bytes of the bodies that they
// get. The counts are Prometheus metrics, by dataset, country, species, endpoint, class of client and program.
//
// The caller decides what is usage, and counts each request at only one node. So sums over all nodes are true.
//
// # Decisions
//
// There is no store. Prometheus keeps days and months, sums the nodes, and remembers those that were removed.
//
// Each label's values come from a list that no client can change, and anything else is "other". The six labels are
// never crossed, so a node with all of Ensembl's vertebrates has under 2,000 series.
//
// Each series is published as zero before its first request. Prometheus' increase() knows only the differences between
// samples, so it would miss all that a series has counted before its first scrape, again after each restart. For the
// same reason, a class, a dataset or a species that has gone keeps its series until the node stops.
//
// [Count] takes no lock and looks nothing up but the program, because it runs for each hit of the fast path. A
// connection keeps its [Client], and a recorded response its [Subject].
package usage

import (
	"sync"
	"sync/atomic"

	"mirrornet/pkg/util/observe"
)

// other is the value of a label for all that its list lacks.
const other = "other"

// Meter holds the counts of one node. It is safe for concurrent use.
type Meter struct {
	classes            named[Class]
	species, endpoints named[tally]
	datasets           named[tally]
	programs           [len(programNames)]tally

	noSubject Subject
}

// New returns a Meter whose counts appear among metrics.
func New(metrics *observe.Metrics) *Meter {
	m := new(Meter)
	m.noSubject = Subject{species: m.species.get(other), endpoint: m.endpoints.get(other)}
	m.publish(metrics)
	return m
}

// Response describes a response that a client has got.
type Response struct {
	Client    *Client
	Subject   Subject
	UserAgent string // is not kept
	Result    Result // not [NotUsage]
	Bytes     int64  // of the body, as it was sent
}

// Count counts a response. It does not allocate.
func (m *Meter) Count(r Response) {
	r.Client.byResult[r.Result-Hit].add(r.Bytes)
	r.Subject.dataset.add(r.Bytes)
	r.Subject.species.add(r.Bytes)
	r.Subject.endpoint.add(r.Bytes)
	m.programs[programOf(r.UserAgent)].add(r.Bytes)
}

// tally counts responses and their bytes.
type tally struct{ requests, bytes atomic.Uint64 }

func (t *tally) add(bytes int64) {
	t.requests.Add(1)
	t.bytes.Add(uint64(bytes))
}

// named holds a value for each name that the operator's files or a catalogue have had. The zero value is empty.
type named[T any] struct{ values sync.Map }

// get returns the value of a name, and adds it if it is new.
func (n *named[T]) get(name string) *T {
	value, known := n.values.Load(name)
	if !known {
		value, _ = n.values.LoadOrStore(name, new(T))
	}
	return value.(*T)
}

func (n *named[T]) all(yield func(string, *T) bool) {
	n.values.Range(func(name, value any) bool { return yield(name.(string), value.(*T)) })
}
