package oracle

import (
	"fmt"
	"slices"
	"strings"
)

// catalogue holds made-up known variants and scores, as the texts of their files and by allele in normal form.
type catalogue struct {
	frequencies map[edit]map[string]float64 // by variant ID
	scores      map[edit]float64

	vcf        []row
	cacheTable []row // as in all_vars.gz of a VEP cache
	scoreTable []row
}

// row is a line of a file that is sorted by place.
type row struct {
	place edit
	text  string
}

func joinRows(rows []row) string {
	slices.SortStableFunc(rows, func(a, b row) int { return comparePlaces(a.place, b.place) })

	var text strings.Builder
	for _, r := range rows {
		text.WriteString(r.text + "\n")
	}
	return text.String()
}

// catalogue makes a quarter of the alleles known, and scores another random quarter. Each has a random spelling.
func (r *generator) catalogue(alleles []*allele) *catalogue {
	c := &catalogue{frequencies: map[edit]map[string]float64{}, scores: map[edit]float64{}}
	for _, a := range alleles {
		if r.IntN(4) == 0 {
			e := r.alignment(a)
			c.addVariant(r, pick(r, alone(e), alone(e), r.withOthers(e)))
		}
		if r.IntN(4) == 0 && c.scores[a.edit] == 0 {
			c.addScore(r.alignment(a))
		}
	}
	return c
}

const cacheColumns = "chr,variation_name,start,end,allele_string,strand,gnomADe"

func (c *catalogue) addVariant(r *generator, variant record) {
	id := fmt.Sprintf("rs%d", len(c.vcf)+1)
	c.vcf = append(c.vcf, row{variant.anchored().alleles[0], variant.vcf(id)})

	place := variant.alleles[0]
	on, sign := place.on, 1
	if r.IntN(8) == 0 {
		on, sign = on.opposite, -1
	}

	texts := []string{orDash(place.along(on).ref())}
	var frequencies []string
	for _, e := range variant.alleles {
		text, frequency := orDash(e.along(on).alt), float64(r.between(1, 9999))/10_000
		texts = append(texts, text)
		frequencies = append(frequencies, fmt.Sprintf("%s:%v", text, frequency))

		normal := e.normal()
		if c.frequencies[normal] == nil {
			c.frequencies[normal] = map[string]float64{}
		}
		c.frequencies[normal][id] = frequency
	}

	c.cacheTable = append(c.cacheTable, row{place, fmt.Sprintf("%s\t%s\t%d\t%d\t%s\t%d\t%s", on.name, id, place.start+1,
		place.end, strings.Join(texts, "/"), sign, strings.Join(frequencies, ","))})
}

func (c *catalogue) addScore(e edit) {
	score := len(c.scores) + 1
	c.scores[e.normal()] = float64(score)

	e = alone(e).anchored().alleles[0]
	text := fmt.Sprintf("%s\t%d\t%s\t%s\t%d", e.on.name, e.start+1, e.ref(), e.alt, score)
	c.scoreTable = append(c.scoreTable, row{e, text})
}

// ids returns the sorted IDs of the known variants that have one of the alleles.
func (c *catalogue) ids(normal ...edit) (list []string) {
	for _, e := range normal {
		for id := range c.frequencies[e] {
			list = append(list, id)
		}
	}
	slices.Sort(list)
	return slices.Compact(list)
}
