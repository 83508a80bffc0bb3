package vep

import (
	"slices"
	"strconv"
	"strings"

	"mirrornet/pkg/internal/boolean"
)

// choice selects which consequences of a variant are returned or flagged.
type choice int

const (
	everything choice = iota
	one
	oneByAllele
	oneByGene
	oneByAlleleAndGene
	markOne
	markByAllele
	markByAlleleAndGene
)

// choices lists the parameter of each choice, in order of precedence.
var choices = []string{"pick", "pick_allele", "per_gene", "pick_allele_gene", "flag_pick", "flag_pick_allele",
	"flag_pick_allele_gene"}

// criterion is an index into criteria.
type criterion int

// criteria lists the values of pick_order in their default order.
var criteria = []string{"mane_select", "mane_plus_clinical", "canonical", "appris", "tsl", "biotype", "ccds", "rank",
	"length", "ensembl", "refseq"}

var defaultOrder = func() (all []criterion) {
	for i := range criteria {
		all = append(all, criterion(i))
	}
	return all
}()

// choose applies the pick options. Alleles and genes keep the order of their first appearance in all.
func choose(all []*consequence, o *options, structural bool) []*consequence {
	c := o.choice
	if structural { // a structural variant has one allele
		c = map[choice]choice{oneByAllele: one, oneByAlleleAndGene: oneByGene, markByAllele: markOne}[c]
		if c == everything {
			c = o.choice
		}
	}
	if len(all) == 0 {
		return all
	}

	var picked []*consequence
	switch c {
	case everything:
		return all
	case one, markOne:
		picked = []*consequence{best(all, o.order)}
	case oneByAllele, markByAllele:
		for _, some := range groups(all, byAllele) {
			picked = append(picked, best(some, o.order))
		}
	case oneByGene:
		picked = eachGene(all, o.order)
	case oneByAlleleAndGene, markByAlleleAndGene:
		for _, some := range groups(all, byAllele) {
			picked = append(picked, eachGene(some, o.order)...)
		}
	}

	if c < markOne {
		return picked
	}
	for _, p := range picked {
		p.picked = true
	}
	return all
}

// byAllele tells structural alleles apart by number, because their text is only their class.
func byAllele(c *consequence) string {
	if c.allele.isStructural() {
		return strconv.Itoa(c.allele.number)
	}
	return c.allele.text
}

// eachGene returns all non-transcript consequences, followed by the best transcript consequence of each gene.
func eachGene(all []*consequence, order []criterion) (picked []*consequence) {
	var transcripts []*consequence
	for _, c := range all {
		if c.transcript == nil {
			picked = append(picked, c)
		} else {
			transcripts = append(transcripts, c)
		}
	}
	for _, some := range groups(transcripts, func(c *consequence) string { return c.transcript.GeneID }) {
		picked = append(picked, best(some, order))
	}
	return picked
}

func groups(all []*consequence, by func(*consequence) string) (out [][]*consequence) {
	at := map[string]int{}
	for _, c := range all {
		key := by(c)
		i, ok := at[key]
		if !ok {
			i = len(out)
			at[key], out = i, append(out, nil)
		}
		out[i] = append(out[i], c)
	}
	return out
}

// best returns the best consequence. The first one wins a tie.
func best(all []*consequence, order []criterion) *consequence {
	return slices.MinFunc(all, func(a, b *consequence) int {
		for _, by := range order {
			if x, y := a.value(by), b.value(by); x != y {
				return x - y
			}
		}
		return 0
	})
}

// value scores a consequence by one criterion. Lower is better.
func (c *consequence) value(by criterion) int {
	name := criteria[by]
	if name == "rank" {
		if c.terms == 0 {
			return 1000
		}
		return c.terms.Worst().Rank()
	}

	t := c.transcript
	unless := func(good bool) int {
		return boolean.Int(!good)
	}
	has := func(code string) bool {
		_, ok := t.Attribute(code)
		return ok
	}

	switch name {
	case "appris", "tsl":
		if t == nil {
			return 100
		}
		text, _ := t.Attribute(map[string]string{"tsl": "TSL", "appris": "appris"}[name])
		return grade(text)
	case "length":
		switch {
		case t == nil:
			return 0
		case t.CodingStart > 0:
			return -(t.CodingEnd - t.CodingStart + 1 + t.StartPhase)
		}
		length := 0
		for _, e := range t.Exons {
			length += e.End - e.Start + 1
		}
		return -length
	}

	if t == nil {
		return 1
	}
	switch name {
	case "mane_select":
		return unless(has("MANE_Select"))
	case "mane_plus_clinical":
		return unless(has("MANE_Plus_Clinical"))
	case "canonical":
		return unless(t.Canonical)
	case "biotype":
		return unless(t.Biotype == "protein_coding")
	case "ccds":
		return unless(t.CCDS != "")
	}
	return unless(strings.EqualFold(t.Collection, name)) // ensembl, refseq
}

// grade ranks a TSL or APPRIS value such as tsl1 or principal1. Alternative isoforms rank after principal ones. Values
// without a number rank last.
func grade(text string) int {
	i := strings.IndexAny(text, "0123456789")
	if i < 0 {
		return 100
	}
	digits := text[i:]
	if j := strings.IndexFunc(digits, func(r rune) bool { return r < '0' || r > '9' }); j >= 0 {
		digits = digits[:j]
	}
	n, err := strconv.Atoi(digits)
	if err != nil || n == 0 {
		return 100
	}
	if strings.HasPrefix(text, "a") {
		n += 10
	}
	return n
}
