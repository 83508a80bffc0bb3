package health

import (
	"encoding/json"
	"fmt"
	"hash/crc32"
	"slices"
	"strings"
	"time"

	"mirrornet/pkg/protocol/region"
)

// Answer is the JSON body of an edge's response to a probe.
type Answer struct {
	State State `json:"state"` // Serving or Draining
	// Without lists the endpoint classes (see package apispec) whose probe fails on all of the edge's origins.
	Without []string `json:"without,omitempty"`
	// NoOrigin is true if no origin of the edge responds. The edge then serves from its cache and sends misses
	// to other regions.
	NoOrigin bool `json:"no_origin,omitempty"`
	// SlowOrigin is true if all origins that respond to the edge are slow. Other edges then prefer faster sources.
	SlowOrigin bool `json:"slow_origin,omitempty"`
	// Process changes when the node restarts.
	Process string `json:"process,omitempty"`
	Release string `json:"release,omitempty"` // release of the origins' data
	Purges  string `json:"purges,omitempty"`  // summary of the edge's purges; see package purge
	// Warming is true while a starting edge fills its cache. State is then Draining.
	Warming bool `json:"warming,omitempty"`
	// Datasets lists the further datasets that the edge serves. The other fields describe the default dataset.
	Datasets map[region.DatasetName]OriginReport `json:"datasets,omitempty"`
}

const (
	maxClasses = 64 // classes in one Answer
	maxName    = 64 // bytes in a class name or process ID
)

// KnownQuery returns the first parameter of a probe that knows this body. An edge that would repeat it sends 204.
func KnownQuery(body []byte) string { return fmt.Sprintf("k=%08x", crc32.ChecksumIEEE(body)) }

// ReadAnswer parses an edge's response to a probe. The body comes from another machine, so invalid values are
// dropped.
func ReadAnswer(body []byte) Answer {
	var a Answer
	if json.Unmarshal(body, &a) != nil {
		return Answer{}
	}

	a.Without = validClasses(a.Without)
	a.Datasets = validDatasets(a.Datasets)

	if !plainName(a.Process) {
		a.Process = ""
	}
	if a.State != Draining {
		a.State = Serving
	}
	return a
}

// validClasses sorts and limits the endpoint classes that another machine has named, and drops invalid ones. It reuses
// the memory of classes.
func validClasses(classes []string) []string {
	classes = slices.DeleteFunc(classes, func(s string) bool { return !plainName(s) })
	if len(classes) == 0 {
		return nil
	}

	slices.Sort(classes)
	classes = slices.Compact(classes)
	return classes[:min(len(classes), maxClasses)]
}

// plainName reports whether s is safe in logs, pages and gossip statements.
func plainName(s string) bool {
	special := func(c rune) bool { return c <= ' ' || c >= 0x7f || strings.ContainsRune(`"\<>&`, c) }
	return s != "" && len(s) <= maxName && !strings.ContainsFunc(s, special)
}

// Losses tracks the endpoint classes that an edge cannot serve. A class is lost at the first report, because the
// edge has already retried its origins. It recovers with the same damping as an edge.
//
// The zero value is empty. Losses is not safe for concurrent use.
type Losses struct {
	machines map[string]*machine
	now      []string // sorted; replaced, never modified
}

// Update records the classes that the edge now lacks, and reports whether the set of lost classes changed.
func (l *Losses) Update(without []string, now time.Time) (changed bool) {
	for _, class := range without {
		if l.machines[class] == nil && len(l.machines) < maxClasses {
			if l.machines == nil {
				l.machines = map[string]*machine{}
			}
			m := newMachine(rules{failureLimit: 1, successesNeeded: 2, damping: damped}, now)
			m.step(sample{outcome: succeeded}, now) // the class was served until now
			l.machines[class] = &m
		}
	}

	for class, m := range l.machines {
		s := sample{outcome: succeeded}
		if slices.Contains(without, class) {
			s.outcome = failed
		}
		changed = m.step(s, now) || changed
		if m.state == Serving && now.Sub(m.since) > m.damping.steady {
			delete(l.machines, class) // its history no longer affects damping
		}
	}

	if !changed {
		return false
	}
	l.now = nil
	for class, m := range l.machines {
		if m.state == Unreachable {
			l.now = append(l.now, class)
		}
	}
	slices.Sort(l.now)
	return true
}

// Now returns the lost classes, sorted. The caller must not modify the slice.
func (l *Losses) Now() []string { return l.now }
