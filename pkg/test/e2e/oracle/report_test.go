package oracle

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"
)

// report counts checks, exemptions and failures by kind.
type report struct {
	checks               map[string]int
	exemptions, failures groups
}

func newReport() *report { return &report{map[string]int{}, groups{}, groups{}} }

type groups map[string]*group

// group keeps the examples of a kind that have the shortest input.
type group struct {
	count    int
	examples []example
}

type example struct {
	size int
	text string
}

// add counts an example. It calls describe only if it keeps the example.
func (g groups) add(kind string, size int, describe func() string) {
	if g[kind] == nil {
		g[kind] = &group{}
	}
	own := g[kind]
	own.count++

	at, _ := slices.BinarySearchFunc(own.examples, size+1, func(e example, size int) int { return e.size - size })
	if at < *examples {
		own.examples = slices.Insert(own.examples, at, example{size, describe()})
		own.examples = own.examples[:min(len(own.examples), *examples)]
	}
}

// each calls use with a text for each kind, in order.
func (g groups) each(use func(text string)) {
	for _, kind := range slices.Sorted(maps.Keys(g)) {
		text := fmt.Sprintf("%d × %s", g[kind].count, kind)
		for _, e := range g[kind].examples {
			text += "\n\t" + strings.ReplaceAll(e.text, "\t", " ")
		}
		use(text)
	}
}

// merge adds another report, which is nil if its genome was skipped.
func (r *report) merge(other *report) {
	if other == nil {
		return
	}

	for kind, n := range other.checks {
		r.checks[kind] += n
	}
	r.exemptions.merge(other.exemptions)
	r.failures.merge(other.failures)
}

func (g groups) merge(other groups) {
	for kind, from := range other {
		if g[kind] == nil {
			g[kind] = &group{}
		}
		own := g[kind]
		own.count += from.count

		own.examples = append(own.examples, from.examples...)
		slices.SortStableFunc(own.examples, func(a, b example) int { return a.size - b.size })
		own.examples = own.examples[:min(len(own.examples), *examples)]
	}
}

// require fails for each kind of check that never ran.
func (r *report) require(t *testing.T, kinds []string) {
	t.Helper()

	for _, kind := range kinds {
		if r.checks[kind] == 0 {
			t.Errorf("never drawn: %s", kind)
		}
	}
}

// requireKinds fails unless the genomes together had each coding term and each kind of border.
func (r *report) requireKinds(t *testing.T) {
	t.Helper()

	var kinds []string
	for _, term := range codingTerms {
		kinds = append(kinds, termLabel(term))
	}
	for _, kind := range borderKinds {
		forward, reverse := border{kind: kind, on: &strand{}}, border{kind: kind, on: &strand{reverse: true}}
		if r.checks[reverse.label()] == 0 {
			kinds = append(kinds, forward.label())
		}
	}
	r.require(t, kinds)
}

func (r *report) print(t *testing.T) {
	t.Helper()

	for _, kind := range slices.Sorted(maps.Keys(r.checks)) {
		t.Logf("checked: %d × %s", r.checks[kind], kind)
	}
	r.exemptions.each(func(text string) { t.Logf("exempt: %s", text) })
	r.failures.each(func(text string) { t.Errorf("failed: %s", text) })
}
