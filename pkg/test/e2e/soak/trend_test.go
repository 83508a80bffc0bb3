//go:build linux

package soak

import (
	"math/rand/v2"
	"slices"
	"testing"
	"time"
)

const (
	sampleInterval = 15 * time.Second
	// judgedFrom is the shortest run whose first half fills all caches and pools.
	judgedFrom = 20 * time.Minute
	// tolerance is the share by which a resource may rise.
	tolerance = 0.1
	// swing is the share of a pooled resource that may come and go with idle connections.
	swing = 0.25
)

// A resource is something that a process can leak.
type resource struct {
	name  string
	noise float64 // a rise up to this is always allowed
	// pooled means that it follows the idle connections. It settles within minutes, and then wanders up and down.
	pooled bool
}

var (
	anonymous   = resource{name: "anonymous MiB", noise: 8}
	liveHeap    = resource{name: "live heap MiB", noise: 2}
	descriptors = resource{name: "descriptors", noise: 10, pooled: true}
	goroutines  = resource{name: "goroutines", noise: 15, pooled: true}

	resources = []resource{anonymous, liveHeap, descriptors, goroutines}
)

type sample struct {
	at    time.Duration
	value float64
}

// A period is a part of a run.
type period struct{ from, to time.Duration }

// comparedPeriods returns the first and the last third of a run's second half.
func comparedPeriods(length time.Duration) (first, last period) {
	return period{length / 2, length * 2 / 3}, period{length * 5 / 6, length}
}

// trend compares the floors of the first and the last third of a run's second half. Faults cause peaks that last for
// minutes, but only a leak raises the floor. A series without samples in one of the thirds is not level.
//
// The floor of a pooled resource wanders too, so two floors cannot tell a leak from noise. But noise only returns to
// heights that it has had, and a leak leaves them behind. Such a resource leaks if its floor still rises, and ends
// above the band of the run's beginning.
func (r resource) trend(series []sample, length time.Duration) (before, after float64, level bool) {
	first, last := comparedPeriods(length)
	before, hasBefore := floor(series, first)
	after, hasAfter := floor(series, last)
	if !hasBefore || !hasAfter {
		return before, after, false
	}

	base := before
	if top, ok := r.topOfBand(series, length); ok && r.pooled {
		base = top
	}
	return before, after, after <= max(before, base+max(r.noise, tolerance*base))
}

// topOfBand returns the highest value of a run's first third. The swing limits it, so that a peak hides no leak.
func (r resource) topOfBand(series []sample, length time.Duration) (top float64, ok bool) {
	early := sorted(series, period{0, length / 3})
	settled, hasSettled := floor(series, period{length / 6, length / 2})
	if len(early) == 0 || !hasSettled {
		return 0, false
	}

	return min(slices.Max(early), settled+max(r.noise, swing*settled)), true
}

// floor returns the tenth percentile of a period.
func floor(series []sample, p period) (value float64, ok bool) {
	values := sorted(series, p)
	if len(values) == 0 {
		return 0, false
	}
	return values[len(values)/10], true
}

// sorted returns the values of a period, the lowest first.
func sorted(series []sample, p period) (values []float64) {
	for _, s := range series {
		if s.at >= p.from && s.at <= p.to {
			values = append(values, s.value)
		}
	}

	slices.Sort(values)
	return values
}

func TestTrend(t *testing.T) {
	for name, c := range map[string]struct {
		value func(minute int) float64 // negative for no sample
		level bool
	}{
		"constant":                   {func(int) float64 { return 100 }, true},
		"grows in the first half":    {func(m int) float64 { return float64(10 * min(m, 30)) }, true},
		"peaks":                      {func(m int) float64 { return float64(100 + 900*(m%4/3)) }, true},
		"a peak of six minutes":      {func(m int) float64 { return float64(100 + 900*(m/55)) }, true},
		"falls":                      {func(m int) float64 { return float64(1000 - 10*m) }, true},
		"noise on a small number":    {func(m int) float64 { return float64(10 + 8*(m/45)) }, true},
		"returns to an earlier top":  {func(m int) float64 { return float64(257 + 60*((m/15)%2)) }, true},
		"a leak on the same swings":  {func(m int) float64 { return float64(257 + 60*((m/15)%2) + 2*m) }, false},
		"a leak after an early peak": {func(m int) float64 { return float64(100 + 2*m + 900*(10/(m+1))) }, false},
		"one more each minute":       {func(m int) float64 { return float64(100 + m) }, false},
		"a step in the second half":  {func(m int) float64 { return float64(100 + 50*(m/45)) }, false},
		"a leak below peaks":         {func(m int) float64 { return float64(100 + 2*m + 900*(m%4/3)) }, false},
		"no samples at the end":      {func(m int) float64 { return float64(45 - m) }, false},
	} {
		var series []sample
		for minute := range 61 {
			if c.value(minute) >= 0 {
				series = append(series, sample{time.Duration(minute) * time.Minute, c.value(minute)})
			}
		}

		before, after, level := goroutines.trend(series, time.Hour)
		if level != c.level {
			t.Errorf("%s: from %v to %v, level is %t, want %t", name, before, after, level, c.level)
		}
	}
}

// Memory has no idle connections to explain a rise, so an earlier peak excuses nothing.
func TestMemoryIsJudgedByItsFloors(t *testing.T) {
	var series []sample
	for minute := range 61 {
		series = append(series, sample{time.Duration(minute) * time.Minute, float64(257 + 60*((minute/15)%2))})
	}

	if before, after, level := liveHeap.trend(series, time.Hour); level {
		t.Errorf("a heap that rises from %v to %v is level, want a leak", before, after)
	}
}

// wander returns an edge's goroutines. After two minutes they move between 257 and 317, by steps and now and then by a
// leap. A leak adds leaked in the course of the run.
func wander(seed uint64, length time.Duration, leaked float64) (series []sample) {
	const low, high = 257, 317
	random := rand.New(rand.NewPCG(seed, 0))

	var value float64
	for at := sampleInterval; at <= length; at += sampleInterval {
		if value == 0 || random.IntN(20) == 0 {
			value = low + (high-low)*random.Float64()
		}
		value = min(max(value+10*random.NormFloat64(), low), high)

		filled := min(1, 0.6+0.2*at.Minutes())
		series = append(series, sample{at, filled*value + leaked*at.Seconds()/length.Seconds()})
	}
	return series
}

func TestTrendTellsALeakFromNoise(t *testing.T) {
	const (
		seeds = 1000
		// leaked is 3.5 goroutines a minute in an hour's run. Between the compared periods, it adds 70, and noise up to 60.
		leaked = 210
		// Rarely, noise imitates a leak or cancels one.
		mostMistakes = seeds / 200
	)

	for _, length := range []time.Duration{judgedFrom, 30 * time.Minute, time.Hour} {
		var alarms, misses, risingFloors int

		for seed := range uint64(seeds) {
			before, after, level := goroutines.trend(wander(seed, length, 0), length)
			if !level {
				alarms++
			}
			if after > (1+tolerance)*before {
				risingFloors++
			}

			if _, _, level := goroutines.trend(wander(seed, length, leaked), length); level {
				misses++
			}
		}

		t.Logf("%s: %d false alarms, %d missed leaks, %d rising floors", length, alarms, misses, risingFloors)
		if alarms > mostMistakes || misses > mostMistakes {
			t.Errorf("%d runs of %s have %d false alarms and %d missed leaks, want at most %d of each",
				seeds, length, alarms, misses, mostMistakes)
		}
		if risingFloors < 4*mostMistakes {
			t.Errorf("the noise raises the floor of %d runs of %s, want at least %d", risingFloors, length, 4*mostMistakes)
		}
	}
}
