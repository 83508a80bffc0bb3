//go:build linux

package world

import (
	"cmp"
	"fmt"
	"io"
	"slices"
	"testing"
	"text/tabwriter"
	"time"
)

func byTime(a, b cost) int { return cmp.Compare(a.took, b.took) }

// median returns the run with the middle time, or the slower of two.
func (r *row) median() cost {
	return slices.SortedFunc(slices.Values(r.runs), byTime)[len(r.runs)/2]
}

func printCosts(out io.Writer, rows []*row) {
	table := tabwriter.NewWriter(out, 0, 8, 2, ' ', 0)
	defer table.Flush()

	fmt.Fprintln(table, "\nJOB\tCACHE\tWAY\tREQUESTS\tSECONDS\tCLIENT kB\tLONG LINK kB\tREPLICA kB\tRANGE OF RUNS")
	for _, r := range rows {
		spread := "one run"
		if len(r.runs) > 1 {
			fastest, slowest := slices.MinFunc(r.runs, byTime), slices.MaxFunc(r.runs, byTime)
			spread = fmt.Sprintf("%.3f to %.3f in %d", fastest.took.Seconds(), slowest.took.Seconds(), len(r.runs))
		}

		c := r.median()
		fmt.Fprintf(table, "%s\t%s\t%s\t%8d\t%7.3f\t%9d\t%12d\t%10d\t%s\n", r.job.name, r.state, r.way, r.requests,
			c.took.Seconds(), c.client/1000, c.long/1000, c.replica/1000, spread)
	}
}

// A goal limits a row of the edge by those of other ways.
type goal struct {
	peers  []way // the fastest counts
	factor float64

	peerState    cacheState    // of the peers' rows, if it is not that of the edge's row
	orPerRequest time.Duration // the edge may instead take this much longer for each request
	inBytes      bool          // the goal is about the long link, and not the time
}

func goalsOf(r *row) []goal {
	const allowance = 5 * time.Millisecond
	nginx := []way{viaNginx}

	switch {
	case r.job.hasLoss():
		return r.job.goals[r.way]
	case r.way == viaEdgeReplica && r.state == emptyCache:
		return []goal{{peers: []way{replicaItself}, factor: 1.25, orPerRequest: allowance}}
	case r.way == viaEdgeReplica && r.state == reordered: // the replica has no cache, so it has only this row
		return []goal{{peers: []way{replicaItself}, peerState: emptyCache, factor: 0.8}}
	case r.way != viaEdge:
		return nil

	case r.state == emptyCache && r.job.seeks:
		return []goal{{peers: []way{direct, viaNginx}, factor: 1.5}}
	case r.state == emptyCache:
		return []goal{{peers: []way{direct, viaNginx}, factor: 1.1}}

	case r.state == askedAgain && r.job.joined:
		return []goal{{peers: nginx, factor: 1.5}}
	case r.state == askedAgain:
		return []goal{{peers: nginx, factor: 1.1, orPerRequest: allowance}}

	case r.state == nineInTen:
		return []goal{{peers: nginx, factor: 1}, {peers: nginx, factor: 0.25, inBytes: true}}
	default:
		return []goal{{peers: nginx, factor: 0.5}}
	}
}

// A verdict compares a row with its peer. The limit is a ratio too, and includes the allowance for each request.
type verdict struct {
	peer         way
	ratio, limit float64
}

// judge reports false if a peer was not measured.
func (g goal) judge(r *row, all []*row) (verdict, bool) {
	var peers []*row
	for _, other := range all {
		if other.job == r.job && other.state == cmp.Or(g.peerState, r.state) && slices.Contains(g.peers, other.way) {
			peers = append(peers, other)
		}
	}
	if len(peers) < len(g.peers) {
		return verdict{}, false
	}

	peer := slices.MinFunc(peers, func(a, b *row) int { return byTime(a.median(), b.median()) })
	ours, theirs := r.median(), peer.median()
	if g.inBytes {
		return verdict{peer.way, float64(ours.long) / float64(theirs.long), g.factor}, true
	}

	limit := g.factor
	if g.orPerRequest > 0 {
		allowed := theirs.took + time.Duration(r.requests)*g.orPerRequest
		limit = max(limit, float64(allowed)/float64(theirs.took))
	}
	return verdict{peer.way, float64(ours.took) / float64(theirs.took), limit}, true
}

func printGoals(out io.Writer, rows []*row) {
	table := tabwriter.NewWriter(out, 0, 8, 2, ' ', 0)
	defer table.Flush()

	var judged, met int
	fmt.Fprintln(table, "\nJOB\tCACHE\tWAY\tBESIDE\tRATIO\tLIMIT\tGOAL")
	for _, r := range rows {
		for _, g := range goalsOf(r) {
			v, measured := g.judge(r, rows)
			if !measured {
				continue
			}

			judged++
			result := "MISSED"
			if v.ratio <= v.limit {
				met++
				result = "met"
			}

			beside := string(v.peer)
			if g.inBytes {
				beside += ", bytes on the long link"
			}
			fmt.Fprintf(table, "%s\t%s\t%s\t%s\t%5.2f\t%5.2f\t%s\n",
				r.job.name, r.state, r.way, beside, v.ratio, v.limit, result)
		}
	}
	fmt.Fprintf(table, "\n%d of %d goals are met\n", met, judged)
}

func TestVerdicts(t *testing.T) {
	lookups := &job{}
	measured := func(w way, long int64, seconds ...time.Duration) *row {
		r := &row{job: lookups, state: emptyCache, way: w, requests: 200}
		for _, s := range seconds {
			r.runs = append(r.runs, cost{s * time.Second, linkBytes{long: long}})
		}
		return r
	}

	edge := measured(viaEdge, 100, 9, 1, 3)
	all := []*row{edge, measured(direct, 50, 6), measured(viaNginx, 400, 2)}
	all = append(all, &row{job: lookups, state: reordered, way: replicaItself, runs: []cost{{took: 4 * time.Second}}})
	nginx := []way{viaNginx}

	for _, c := range []struct {
		name string
		goal goal
		want verdict
	}{
		{"the faster peer", goal{peers: []way{direct, viaNginx}, factor: 1.1}, verdict{viaNginx, 1.5, 1.1}},
		{"an allowance", goal{peers: nginx, factor: 1.1, orPerRequest: 5 * time.Millisecond},
			verdict{viaNginx, 1.5, 1.5}},
		{"a smaller allowance", goal{peers: nginx, factor: 1.1, orPerRequest: 1}, verdict{viaNginx, 1.5, 1.1}},
		{"bytes", goal{peers: nginx, factor: 0.5, inBytes: true}, verdict{viaNginx, 0.25, 0.5}},
		{"a peer in another state", goal{peers: []way{replicaItself}, peerState: reordered, factor: 0.8},
			verdict{replicaItself, 0.75, 0.8}},
		{"a missing peer", goal{peers: []way{viaNginx, replicaItself}, factor: 1.1}, verdict{}},
	} {
		if got, _ := c.goal.judge(edge, all); got != c.want {
			t.Errorf("%s: got %+v, want %+v", c.name, got, c.want)
		}
	}
}
