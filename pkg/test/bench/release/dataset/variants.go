package dataset

import (
	"bufio"
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"mirrornet/pkg/genome/bio/effect"
	"mirrornet/pkg/test/bench/internal/genemodel"
)

const (
	basesPerVariant   = 3
	variantsPerIsland = 3333
	islandLength      = variantsPerIsland * basesPerVariant
)

// islands returns the number of islands in the genome.
func (l layout) islands() int { return l.DenseVariants * 5 / 6 / variantsPerIsland }

// known is a known variant.
type known struct {
	genemodel.Change
	secondAlt string // of some SNVs
	number    int    // in its name
	common    bool   // the person has it

	id    int
	terms effect.Terms
}

func (k *known) name() string { return "rs" + strconv.Itoa(k.number) }

func (k *known) isSNV() bool { return len(k.Ref) == 1 && len(k.Alt) == 1 }

// trimmed returns the first allele without VCF's padding base.
func (k *known) trimmed() effect.Variant {
	v := effect.Variant{Ref: k.Ref, Alt: k.Alt, Rules: effect.RulesOf(release)}
	v.Start, v.End = k.At, k.At+len(k.Ref)-1
	if len(k.Ref) != len(k.Alt) {
		v.Start++
		v.Ref, v.Alt = v.Ref[1:], v.Alt[1:]
	}
	return v
}

// alleles returns Ensembl's allele string, such as A/G/T or -/CA.
func (k *known) alleles() string {
	v := k.trimmed()
	text := alleleString(v.Ref, v.Alt)
	if k.secondAlt != "" {
		text += "/" + k.secondAlt
	}
	return text
}

func alleleString(ref, alt string) string { return cmp.Or(ref, "-") + "/" + cmp.Or(alt, "-") }

// variants holds the variants of a chromosome, by position.
type variants struct {
	*chromosome
	random genemodel.Random
	coding []genemodel.Span

	long    genemodel.Span // empty except on chromosome 1
	islands []genemodel.Span

	person []Variant
	known  []known
	named  int // counts the names given, on earlier chromosomes too
}

func newVariants(c *chromosome, l layout) *variants {
	v := &variants{chromosome: c, random: c.species.random(c.number, variantStream), coding: c.codingSpans()}
	v.chooseStretches(l)

	inLongStretch := l.DenseVariants - l.islands()*variantsPerIsland
	for number := 1; number < c.number; number++ {
		v.named += inLongStretch + l.share(l.islands(), number)*variantsPerIsland + l.share(l.PersonVariants, number)
		inLongStretch = 0
	}

	v.addPerson(l.share(l.PersonVariants, c.number))
	v.addDense(v.long)
	for _, island := range v.islands {
		v.addDense(island)
	}

	slices.SortFunc(v.known, func(a, b known) int { return cmp.Or(a.At-b.At, a.number-b.number) })
	return v
}

func (v *variants) chooseStretches(l layout) {
	free := v.usable
	if v.number == 1 {
		length := (l.DenseVariants - l.islands()*variantsPerIsland) * basesPerVariant
		from := free.From + free.Len()/20
		v.long = genemodel.Span{From: from, To: from + length}
		free.From = v.long.To
	}

	count := l.share(l.islands(), v.number)
	for i := range count {
		step := free.Len() / count
		from := free.From + i*step + v.random.IntN(step-islandLength)
		v.islands = append(v.islands, genemodel.Span{From: from, To: from + islandLength})
	}
}

func (v *variants) isDense(at int) bool {
	return v.long.Overlaps(base(at)) || overlapsAny(v.islands, base(at))
}

// addKnown gives a change a name that is unique in the genome and tells nothing about its position.
func (v *variants) addKnown(change genemodel.Change) *known {
	const spare = 127 // unused numbers between two names, on average
	v.named++
	number := scatter(v.named, 1<<24)*spare + v.random.IntN(spare)

	v.known = append(v.known, known{Change: change, number: number})
	return &v.known[len(v.known)-1]
}

// addPerson draws one person's variants. Their density varies between windows of about 20 kb.
func (v *variants) addPerson(count int) {
	weights, total := make([]int, v.usable.Len()/20_000+1), 0
	for i := range weights {
		weights[i] = v.random.LogNormal(1000, 0.6, 1, 20_000)
		total += weights[i]
	}

	window, passed := v.usable.Len()/len(weights), 0
	for i, weight := range weights {
		passed += weight
		for len(v.person) < count*passed/total {
			change := v.random.Change(v.bases, v.usable.From+i*window+v.random.IntN(window))
			if v.isSelectedAgainst(change) {
				continue
			}

			own := Variant{Change: change, Chromosome: v.name}
			if v.random.IntN(100) < 95 {
				k := v.addKnown(change)
				k.common, own.Name = true, k.name()
			}
			v.person = append(v.person, own)
		}
	}

	slices.SortStableFunc(v.person, func(a, b Variant) int { return a.At - b.At })
}

// isSelectedAgainst rejects some substitutions and most indels in a CDS.
func (v *variants) isSelectedAgainst(c genemodel.Change) bool {
	if !overlapsAny(v.coding, base(c.At)) {
		return false
	}
	if len(c.Ref) != len(c.Alt) {
		return v.random.IntN(100) < 90
	}
	return v.random.IntN(100) < 30
}

func (v *variants) addDense(s genemodel.Span) {
	for from := s.From; from < s.To; from += basesPerVariant {
		k := v.addKnown(v.random.Change(v.bases, from+v.random.IntN(basesPerVariant)))
		if !k.isSNV() || v.random.IntN(5) > 0 {
			continue
		}

		second := v.random.OtherBase(k.Ref)
		if second != k.Alt {
			k.secondAlt = second
		}
	}
}

// within returns the known variants that start in a span.
func (v *variants) within(s genemodel.Span) []known {
	index := func(at int) int {
		i, _ := slices.BinarySearchFunc(v.known, at, func(k known, at int) int { return k.At - at })
		return i
	}
	return v.known[index(s.From+1):index(s.To+1)]
}

// pickSNVs returns n different known SNVs of a span.
func (v *variants) pickSNVs(s genemodel.Span, n int) (picked []Variant) {
	all := v.within(s)
	for _, i := range v.random.Perm(len(all)) {
		if len(picked) < n && all[i].isSNV() && !all[i].failed() {
			picked = append(picked, Variant{all[i].Change, v.name, all[i].name()})
		}
	}
	return picked
}

// failed reports whether the variant failed Ensembl's quality control, as one in 200 rare ones does.
func (k *known) failed() bool { return !k.common && k.number%200 == 0 }

func (v *variants) writeVCF(all, dense *bufio.Writer) {
	for _, own := range v.person {
		info := cmp.Or(strings.Replace(own.Name, "rs", "RS=", 1), ".")
		line := fmt.Sprintf("%s\t%d\t.\t%s\t%s\t50\tPASS\t%s\n", v.name, own.At, own.Ref, own.Alt, info)

		all.WriteString(line)
		if v.isDense(own.At) {
			dense.WriteString(line)
		}
	}
}
