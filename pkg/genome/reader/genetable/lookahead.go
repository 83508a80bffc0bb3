package genetable

import (
	"context"
	"slices"
	"strings"
)

// lookahead has the results of a stretch of a list. They are looked up in alphabetical order, so that a shuffled list
// reads each page of an index once, and a repeated input is looked up once. The zero value has none.
type lookahead struct {
	start   int // of the stretch in its list
	inputs  []string
	results []result
	isKnown []bool
}

// mostSelectionsAhead limits the memory of a lookahead, because an input may have thousands.
const mostSelectionsAhead = 4 * mostAtOnce

// lookAhead resolves the inputs from start to end of a list.
func (r *resolver) lookAhead(ctx context.Context, list []string, start, end int) (*lookahead, error) {
	inputs := list[start:end]
	a := &lookahead{start, inputs, make([]result, len(inputs)), make([]bool, len(inputs))}

	order := make([]int, 0, len(inputs))
	for i, input := range inputs {
		if input != "" {
			order = append(order, i)
		}
	}
	slices.SortFunc(order, func(a, b int) int { return strings.Compare(inputs[a], inputs[b]) })

	// The inputs of input_db are no stable IDs.
	if r.databases == nil {
		if err := r.settleTranscripts(ctx, a, order); err != nil {
			return nil, err
		}
	}
	order = slices.DeleteFunc(order, func(place int) bool { return a.isKnown[place] })

	selections := 0
	for places := range slices.Chunk(order, readingsAtOnce) {
		results, err := r.resolve(ctx, a.inputsAt(places))
		if err != nil {
			return nil, err
		}
		for i, place := range places {
			a.set(place, results[i])
			selections += cap(results[i].selections)
		}

		// The remaining inputs are looked up when their turn comes.
		if selections > mostSelectionsAhead {
			break
		}
	}
	return a, nil
}

func (a *lookahead) inputsAt(places []int) []string {
	texts := make([]string, len(places))
	for i, place := range places {
		texts[i] = a.inputs[place]
	}
	return texts
}

func (a *lookahead) set(place int, found result) { a.results[place], a.isKnown[place] = found, true }

// end returns the place in the list after the stretch.
func (a *lookahead) end() int { return a.start + len(a.inputs) }

// resultOf knows only readings that are a whole input.
func (a *lookahead) resultOf(r *reading) (_ result, isKnown bool) {
	place := r.index - a.start
	if place < 0 || place >= len(a.inputs) || a.inputs[place] != r.text {
		return result{}, false
	}
	return a.results[place], a.isKnown[place]
}
