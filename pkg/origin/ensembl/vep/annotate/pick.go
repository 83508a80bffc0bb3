package annotate

import (
	"slices"
	"strconv"
	"strings"

	"mirrornet/pkg/origin/ensembl"
	"mirrornet/pkg/origin/ensembl/vep/result"
	"mirrornet/pkg/util/boolean"
)

// Choice selects which consequences of a variant are returned or flagged.
type Choice int

const (
	Everything Choice = iota
	one
	oneByAllele
	oneByGene
	oneByAlleleAndGene
	MarkOne
	markByAllele
	markByAlleleAndGene
)

// Choices lists the parameter of each choice, in order of precedence.
var Choices = []string{"pick", "pick_allele", "per_gene", "pick_allele_gene", "flag_pick", "flag_pick_allele",
	"flag_pick_allele_gene"}

// criterion is an index into criteria.
type criterion int

// criteria lists the values of pick_order in their default order. The first that differs decides.
var criteria = []string{"mane_select", "mane_plus_clinical", "canonical", "appris", "tsl", "biotype", "ccds", "rank",
	"length", "ensembl", "refseq"}

var defaultOrder = func() (all []criterion) {
	for i := range criteria {
		all = append(all, criterion(i))
	}
	return all
}()

// choose applies the pick options. Alleles and genes keep the order of their first appearance in all.
func choose(all []*result.Consequence, o *Options, structural bool) []*result.Consequence {
	c := o.Choice
	if structural { // a structural variant has one allele
		c = map[Choice]Choice{oneByAllele: one, oneByAlleleAndGene: oneByGene, markByAllele: MarkOne}[c]
		if c == Everything {
			c = o.Choice
		}
	}
	if len(all) == 0 {
		return all
	}

	var picked []*result.Consequence
	switch c {
	case Everything:
		return all
	case one, MarkOne:
		picked = []*result.Consequence{best(all, o.Order)}
	case oneByAllele, markByAllele:
		for _, some := range groups(all, byAllele) {
			picked = append(picked, best(some, o.Order))
		}
	case oneByGene:
		picked = eachGene(all, o.Order)
	case oneByAlleleAndGene, markByAlleleAndGene:
		for _, some := range groups(all, byAllele) {
			picked = append(picked, eachGene(some, o.Order)...)
		}
	}

	if c < MarkOne {
		return picked
	}
	for _, p := range picked {
		p.Picked = true
	}
	return all
}

// byAllele tells structural alleles apart by number, because their text is only their class.
func byAllele(c *result.Consequence) string {
	if c.Allele.IsStructural() {
		return strconv.Itoa(c.Allele.Number)
	}
	return c.Allele.Text
}

// eachGene returns all non-transcript consequences, followed by the best transcript consequence of each gene.
func eachGene(all []*result.Consequence, order []criterion) (picked []*result.Consequence) {
	var transcripts []*result.Consequence
	for _, c := range all {
		if c.Transcript == nil {
			picked = append(picked, c)
		} else {
			transcripts = append(transcripts, c)
		}
	}
	for _, some := range groups(transcripts, func(c *result.Consequence) string { return c.Transcript.GeneID }) {
		picked = append(picked, best(some, order))
	}
	return picked
}

func groups(all []*result.Consequence, by func(*result.Consequence) string) (out [][]*result.Consequence) {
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
func best(all []*result.Consequence, order []criterion) *result.Consequence {
	return slices.MinFunc(all, func(a, b *result.Consequence) int {
		for _, by := range order {
			if x, y := valueOf(a, by), valueOf(b, by); x != y {
				return x - y
			}
		}
		return 0
	})
}

// valueOf scores a consequence by one criterion. Lower is better.
func valueOf(c *result.Consequence, by criterion) int {
	name := criteria[by]
	if name == "rank" {
		if c.Terms == 0 {
			return 1000
		}
		return c.Terms.Worst().Rank()
	}

	t := c.Transcript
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
		return result.Grade(text)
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

// filter removes the consequences that CodingOnly and NoIntergenic exclude.
func (o *Options) filter(all []*result.Consequence) []*result.Consequence {
	switch {
	case o.CodingOnly:
		return slices.DeleteFunc(all, func(c *result.Consequence) bool { return !c.InCDS() })
	case o.NoIntergenic:
		return slices.DeleteFunc(all, (*result.Consequence).Intergenic)
	}
	return all
}

func ReadOrder(text string) (order []criterion, err error) {
	if text == "" || text == "0" {
		return defaultOrder, nil
	}
	for name := range strings.SplitSeq(text, ",") {
		i := slices.Index(criteria, name)
		if i < 0 {
			return nil, ensembl.BadRequest("ERROR: \"%s\" is not a valid value for --pick_order\nValid values: %s\n", name,
				strings.Join(criteria, ", "))
		}
		order = append(order, criterion(i))
	}
	return order, nil
}
