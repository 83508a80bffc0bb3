//go:build linux

package world

import (
	"cmp"
	"crypto/sha256"
	"fmt"
	"os"
	"slices"
	"sync"
	"testing"
	"time"
)

// longLinkLoss is the share of packets that the long link of the second table loses, in each direction.
const longLinkLoss = 0.003

// headStart separates the starts of two columns, so that their origins do not compute an export at the same time.
const headStart = 2 * time.Second

// measureWithLoss makes the second table. Each way has hosts and links of its own, so the ways run side by side.
// For an export, the edge asks the origin's own port over a link, and the other ways ask an nginx on the origin's
// host. The load on one connection uses a port without ranges. With CUBIC, the time of a short transfer depends on
// when its first packet is lost, so each figure is the median of three runs with seeded loss.
func measureWithLoss(t *testing.T, bin string, chosenJobs []*job, chosenWays []way) (rows []*row) {
	var first *rig
	rigs := map[way]*rig{}

	for _, w := range chosenWays {
		if slices.ContainsFunc(chosenJobs, func(j *job) bool { return j.takes(w) }) {
			rigs[w] = newLossyRig(t, bin, w, first)
			first = cmp.Or(first, rigs[w])
		}
	}
	if first == nil {
		return nil
	}
	first.describe(os.Stdout, fmt.Sprintf("CUBIC, and %.1f%% of loss on the long link", 100*longLinkLoss))

	begin := time.Now()
	for _, j := range chosenJobs {
		var columns []column
		for _, w := range j.ways {
			if r := rigs[w]; r != nil {
				columns = append(columns, r.newColumn(j, w))
				rows = append(rows, columns[len(columns)-1].row)
			}
		}

		for seed := range cmp.Or(*repeats, j.repeats) {
			playSideBySide(columns, uint64(seed))
		}
		fmt.Printf("%s: done after %.0f s\n", j.name, time.Since(begin).Seconds())
	}
	return rows
}

// newLossyRig starts an origin with the data of another rig. If that is nil, it loads the data.
func newLossyRig(t *testing.T, bin string, w way, other *rig) *rig {
	r := newHosts(t, bin, string(w), cubic)
	r.way = w
	if w == viaNginxBBR {
		r.setCongestion(r.origin, bbr)
	}

	if other == nil {
		r.loadYeast()
	} else if err := os.CopyFS(r.at(r.origin, dataFolder), os.DirFS(other.at(other.origin, dataFolder))); err != nil {
		t.Fatal(err)
	}

	raisePriority(t, usualSlack)
	r.startSource(r.origin)
	return r
}

// A column is one way of a job.
type column struct {
	rig  *rig
	turn *turn
	row  *row
}

func (r *rig) newColumn(j *job, w way) column {
	turns := j.turns(r)[:1]
	r.learnAnswers(j, turns)
	return column{r, turns[0], &row{job: j, state: emptyCache, way: w, requests: turns[0].requests}}
}

// playSideBySide runs each column once. The seed decides which packets are lost.
func playSideBySide(columns []column, seed uint64) {
	for _, c := range columns {
		c.rig.replaceCache(c.row.way, c.row.job)
	}

	var running sync.WaitGroup
	for _, c := range columns {
		running.Go(func() { c.play(seed) })
		wait(headStart)
	}
	running.Wait()
}

func (c column) play(seed uint64) {
	r := c.rig
	r.fw.lose(r.client.endpoint, r.origin.endpoint, longLinkLoss, seed)
	r.fw.lose(r.cache.endpoint, r.origin.endpoint, longLinkLoss, seed)
	r.fw.lose(r.cache.endpoint, r.shield.endpoint, longLinkLoss, seed)
	defer r.shapeLinks()

	before := r.carried()
	took, content, err := c.turn.task(r.urlOf(c.row.way))
	c.row.runs = append(c.row.runs, cost{took, r.carried().since(before)})

	if err != nil || sha256.Sum256(content) != c.turn.digest {
		r.t.Errorf("%s, %s: got %.200q, %v; want the origin's content", c.row.job.name, c.row.way, content, err)
	}
}
