package genetable

import (
	"context"
	"iter"
	"slices"

	"mirrornet/pkg/protocol/idlist/iditem"
	"mirrornet/pkg/util/textfile"
)

// readingsAtOnce is the number of texts from which on they are resolved together.
const readingsAtOnce = 256

// reading is an input, or a part of one.
type reading struct {
	text  string
	index int // of the input in its list
	result

	parts        []*reading // the next reading, if the text names nothing
	isNumbered   bool       // the parts are a stem and a number, as those of CDKA;1
	mayBeHeading bool
}

// readingGroup holds some inputs.
type readingGroup struct {
	inputs []*reading
	all    []*reading // with all their parts
}

// groupsOf yields all readings of the inputs, in groups that are small enough to be resolved together.
func groupsOf(inputs []string) iter.Seq[*readingGroup] {
	return func(yield func(*readingGroup) bool) {
		filled := slices.DeleteFunc(slices.Clone(inputs), func(input string) bool { return input == "" })
		headings := iditem.Headings(filled)
		group := &readingGroup{}

		place := -1 // among the filled inputs
		for i, input := range inputs {
			if input == "" {
				continue
			}
			place++

			for _, text := range shortParts(input) {
				r := group.add(text, i)
				group.inputs = append(group.inputs, r)

				r.mayBeHeading = place < headings
				if place == 0 && len(r.parts) > 1 { // as in "Genes, BRAF, TP53"
					r.parts[0].mayBeHeading = iditem.Headings([]string{r.parts[0].text}) > 0
				}

				if len(group.all) < readingsAtOnce {
					continue
				}
				if !yield(group) {
					return
				}
				group = &readingGroup{}
			}
		}
		yield(group)
	}
}

// shortParts splits a text that is too long for a name.
func shortParts(text string) (short []string) {
	if len(text) > longestName {
		for _, part := range iditem.Parts(text) {
			short = append(short, shortParts(part)...)
		}
	}

	if short == nil {
		return []string{text}
	}
	return short
}

func (g *readingGroup) add(text string, index int) *reading {
	r := &reading{text: text, index: index}
	g.all = append(g.all, r)

	// The words of a comment are no IDs, and one that was commented out stays so.
	if textfile.IsComment(text) {
		return r
	}

	parts := iditem.Parts(text)
	if stem, number, found := iditem.CutNumber(text); found && parts == nil {
		parts, r.isNumbered = []string{stem, number}, true
	}

	for _, part := range parts {
		r.parts = append(r.parts, g.add(part, index))
	}
	return r
}

// resolve gives each reading its result. It looks up those that ahead lacks.
func (g *readingGroup) resolve(ctx context.Context, names *resolver, ahead *lookahead) error {
	var open []*reading
	var texts []string

	for _, r := range g.all {
		var isKnown bool
		r.result, isKnown = ahead.resultOf(r)
		if !isKnown {
			open, texts = append(open, r), append(texts, r.text)
		}
	}

	results, err := names.resolve(ctx, texts)
	if err != nil {
		return err
	}

	for i, r := range open {
		r.result = results[i]
	}

	for _, r := range g.all {
		// R's NA is also a synonym of the human XK, and the fly's na in another case.
		isExactName := r.isName() && r.typed
		if iditem.IsMissing(r.text) && !isExactName {
			r.result = result{}
		}
	}
	return nil
}

func (r *reading) isName() bool { return r.match == bySymbol || r.match == byStableID }

func (r *reading) isFound() bool { return r.match != "" }

// chosen returns the readings that get rows.
func (g *readingGroup) chosen() (chosen []*reading) {
	for _, r := range g.inputs {
		chosen = append(chosen, r.chosen()...)
	}
	return chosen
}

func (r *reading) chosen() (chosen []*reading) {
	switch {
	case r.mayBeHeading && !r.isName(): // a genome may have a gene of any name, but a synonym is still a heading
		return nil
	case r.isFound():
		return []*reading{r}
	case r.isNumbered && r.parts[0].isName(): // the number is no ID, and may have been a count
		return []*reading{r.parts[0], {text: r.parts[1].text, index: r.index}}
	case r.isNumbered: // a family's name is often a synonym of its first member
		return []*reading{r}
	}

	for _, part := range r.parts {
		chosen = append(chosen, part.chosen()...)
	}

	if len(r.parts) == 1 || slices.ContainsFunc(chosen, (*reading).isFound) {
		return chosen
	}
	return []*reading{r}
}
