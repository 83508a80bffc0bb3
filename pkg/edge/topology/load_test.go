package topology

import (
	"fmt"
	"math"
	"strings"
	"testing"
	"time"

	"pgregory.net/rapid"
)

func TestRate(t *testing.T) {
	var r rate
	now := time.Unix(1e9, 0)
	for i := range 61 { // 100/s, sampled unevenly
		now = now.Add(time.Duration(500+i%3*500) * time.Millisecond)
		r = r.next(uint64(now.Sub(time.Unix(1e9, 0)).Seconds()*100), now)
	}
	if math.Abs(r.perSecond-100) > 1 {
		t.Errorf("100/s look like %v", r.perSecond)
	}
	for range 25 { // then idle
		now = now.Add(time.Second)
		r = r.next(r.count, now)
	}
	if r.perSecond > 1 || r.perSecond < 0 {
		t.Errorf("an idle counter has rate %v/s", r.perSecond)
	}
	if again := r.next(0, now.Add(time.Second)); again.perSecond != r.perSecond {
		t.Errorf("after a counter reset: %v/s", again.perSecond)
	}
}

func TestNextShedProperties(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		share := rapid.Float64Range(0, maxShed).Draw(t, "share")
		load, more := rapid.Float64Range(0, 1e6).Draw(t, "load"), rapid.Float64Range(0, 1e6).Draw(t, "more")
		soft, room := rapid.Float64Range(0.1, 1e5).Draw(t, "soft"), rapid.Float64Range(0, 1e6).Draw(t, "room")
		dt := time.Duration(rapid.IntRange(1, 1e6).Draw(t, "ms")) * time.Millisecond
		next := nextShed(share, load, soft, room, dt)
		if !(next >= 0 && next <= maxShed) {
			t.Fatalf("%v is out of range", next)
		}
		if load > soft && next < share || load < soft && next > share {
			t.Fatalf("load %v, soft %v: from %v to %v", load, soft, share, next)
		}
		if room == 0 && next > share {
			t.Fatalf("without spare capacity, %v became %v", share, next)
		}
		const dust = 1e-9
		if up := nextShed(share, load+more, soft, math.Inf(1), dt); up < nextShed(share, load, soft, math.Inf(1), dt)-dust {
			t.Fatalf("more load, less spill: %v", up)
		}
		if up := nextShed(share, load, soft, room+more, dt); up < next-dust {
			t.Fatalf("more room, less spill: %v", up)
		}
		if down := nextShed(share, load, soft+more, room, dt); down > next+dust {
			t.Fatalf("a higher limit, more spill: %v", down)
		}
		before := rapid.IntRange(0, maxShed*100/shedStep).Draw(t, "before") * shedStep
		if p := roundToStep(share, before); p%shedStep != 0 || p < 0 || p > maxShed*100 ||
			math.Abs(float64(p)-100*share) > shedStep {
			t.Fatalf("%v in steps is %d", share, p)
		}
	})
	if nextShed(0.5, 100, 0, 100, time.Second) != 0 {
		t.Error("a region without a limit spills")
	}
}

// simulated is a region in the spill simulation.
type simulated struct {
	offered, soft float64
	load          rate
	count         float64
	share         float64
	spill         int
	late          []int // past spill values, oldest first
	changes       []int // when spill changed
}

// simulate lets each region spill to the next one in a ring.
func simulate(rs []*simulated, seconds, late int) {
	now := time.Unix(1e9, 0)
	for s := range seconds {
		now = now.Add(time.Second)
		for i, r := range rs {
			from := rs[(i+len(rs)-1)%len(rs)]
			r.count += r.offered*(1-r.followed(late)) + from.offered*from.followed(late)
		}
		for _, r := range rs {
			r.load = r.load.next(uint64(r.count), now)
		}
		for i, r := range rs {
			room := 0.0
			for j, other := range rs {
				if j != i {
					room += max(0, other.soft-other.load.perSecond)
				}
			}
			r.share = nextShed(r.share, r.load.perSecond, r.soft, room, time.Second)
			was := r.spill
			if r.spill = roundToStep(r.share, r.spill); r.spill != was {
				r.changes = append(r.changes, s)
			}
			r.late = append(r.late, r.spill)
		}
	}
}

func (r *simulated) followed(late int) float64 {
	if len(r.late) <= late {
		return 0
	}
	return float64(r.late[len(r.late)-1-late]) / 100
}

// Spill settles under constant demand, whether clients follow at once (redirects) or after 30 s (DNS).
func TestSheddingSettles(t *testing.T) {
	for _, c := range []struct {
		name    string
		offered []float64
		soft    []float64
		late    int
	}{
		{"one too busy", []float64{1000, 200}, []float64{800, 800}, 1},
		{"one too busy, slow clients", []float64{1000, 200}, []float64{800, 800}, 30},
		{"three times its limit", []float64{2400, 100}, []float64{800, 4000}, 1},
		{"three times its limit, slow clients", []float64{2400, 100}, []float64{800, 4000}, 30},
		{"both too busy", []float64{1000, 1000}, []float64{800, 800}, 1},
		{"both too busy, slow clients", []float64{1000, 1200}, []float64{800, 900}, 30},
		{"little room", []float64{1000, 750}, []float64{800, 800}, 1},
		{"a ring", []float64{1000, 700, 100}, []float64{800, 800, 800}, 10},
		{"none too busy", []float64{500, 700}, []float64{800, 800}, 1},
	} {
		t.Run(c.name, func(t *testing.T) {
			var rs []*simulated
			offered, soft := 0.0, 0.0
			for i := range c.offered {
				rs = append(rs, &simulated{offered: c.offered[i], soft: c.soft[i]})
				offered, soft = offered+c.offered[i], soft+c.soft[i]
			}
			simulate(rs, 1800, c.late)
			var say []string
			for i, r := range rs {
				say = append(say, fmt.Sprintf("%d: load %.0f of %.0f, spill %d%%, changes %v", i, r.load.perSecond, r.soft,
					r.spill, r.changes))
				late := 0
				for j := 1; j < len(r.changes); j++ {
					if r.changes[j] > 900 {
						late++
					}
				}
				if late > 0 {
					t.Errorf("region %d still changes after a quarter of an hour", i)
				}
				if offered < 0.9*soft && r.load.perSecond > 1.05*r.soft {
					t.Errorf("region %d has load %.0f, limit %.0f, and the others have room", i, r.load.perSecond, r.soft)
				}
			}
			t.Log(strings.Join(say, "; "))
		})
	}
}

// Load reports become less frequent as the network grows.
func TestPublishInterval(t *testing.T) {
	for nodes, want := range map[int]time.Duration{1: time.Second, 30: time.Second, 60: 2 * time.Second,
		300: 10 * time.Second} {
		if got := publishInterval(nodes); got != want {
			t.Errorf("sayEvery(%d) = %s, want %s", nodes, got, want)
		}
	}
}
