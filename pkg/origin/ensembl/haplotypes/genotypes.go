package haplotypes

import (
	"cmp"
	"context"
	"slices"
	"strconv"

	"mirrornet/pkg/genome/reader/cohort"
	"mirrornet/pkg/genome/reader/variation"
	"mirrornet/pkg/genome/reader/vcf"
	"mirrornet/pkg/origin/ensembl"
)

// everyone is the population that contains all samples.
const everyone = "_all"

// genotypes holds the alleles that the samples have in a coding sequence.
type genotypes struct {
	ref      *reference
	samples  []*sample
	leftOut  int                           // samples whose haplotypes are unknown
	variants map[string]*variation.Variant // by the notation of their alleles, such as 65C>T
	paths    map[path]*path
}

type sample struct {
	name        string
	populations []string
	copies      []*path // one per chromosome copy

	phaseSet  string // of the first heterozygous call; see phaseSetOf
	isMixed   bool   // the sample has a heterozygous call
	isUnknown bool   // the calls do not tell the haplotypes
}

// path is a linked list of the alternative alleles on a chromosome copy. Copies with the same alleles share one
// pointer. The reference is nil.
type path struct {
	last     *edit
	previous *path
}

func (g *genotypes) extend(p *path, e *edit) *path {
	next := g.paths[path{e, p}]
	if next == nil {
		next = &path{e, p}
		g.paths[*next] = next
	}
	return next
}

func (p *path) edits() (list []*edit) {
	for ; p != nil; p = p.previous {
		list = append(list, p.last)
	}
	return list
}

func readGenotypes(ctx context.Context, r *cohort.Reader, ref *reference) (*genotypes, error) {
	g := &genotypes{ref: ref, variants: map[string]*variation.Variant{}, paths: map[path]*path{}}
	sources, err := r.Sources(ctx, ref.At.On)
	if err != nil {
		return nil, err
	}
	for _, source := range sources {
		columns, err := g.addSamples(ctx, r, source.Collection, &source.File.Header)
		if err != nil {
			return nil, err
		}
		for _, part := range ref.parts {
			if err := g.readPart(ctx, r, source, part, columns); err != nil {
				return nil, err
			}
		}
	}
	if len(sources) == 0 { // no file has variants on the chromosome, so every sample has the reference
		for _, c := range r.Collections {
			if _, err := g.addSamples(ctx, r, c, c.Header); err != nil {
				return nil, err
			}
		}
	}
	if len(g.samples) == 0 {
		return nil, vcf.RefuseFor(r.Core.Advice())
	}

	all := len(g.samples)
	g.samples = slices.DeleteFunc(g.samples, func(s *sample) bool { return s.isUnknown })
	g.leftOut = all - len(g.samples)
	if len(g.samples) == 0 {
		return nil, ensembl.BadRequest("The haplotypes of %s are unknown, because each sample has a missing call there, "+
			"heterozygous calls that are not phased together, or a variant across the border of a coding exon. "+
			"Serve phased genotypes", ref.StableID)
	}

	if err := r.Variation.DB.CheckHeld(ctx); err != nil {
		return nil, err
	}
	ploidy, _ := strconv.ParseUint(r.Variation.DB.MetaFirst("ploidy"), 10, 8)
	for _, s := range g.samples {
		if s.copies == nil {
			s.copies = make([]*path, cmp.Or(ploidy, 2))
		}
	}
	return g, nil
}

// addSamples returns a sample for each column of a file. If an earlier file has the same sample, that element is nil,
// because the phases of different files are unrelated.
func (g *genotypes) addSamples(ctx context.Context, r *cohort.Reader, c *vcf.Collection, h *vcf.Header) ([]*sample,
	error) {
	earlier := map[string]bool{}
	for _, s := range g.samples {
		earlier[s.name] = true
	}
	columns := make([]*sample, len(h.Samples))
	for i, name := range h.Samples {
		name = c.SamplePrefix + name
		if !earlier[name] {
			columns[i] = &sample{name: name, populations: []string{everyone}}
			g.samples = append(g.samples, columns[i])
		}
	}
	populations, err := r.Populations(ctx, c, h)
	for name, members := range populations {
		for _, i := range members {
			if s := columns[i]; s != nil {
				s.populations = append(s.populations, name)
			}
		}
	}
	return columns, err
}

// longestIndel is the usual limit between an indel and a structural variant. A search for all records that overlap an
// exon would read the genotypes of 16 kb.
const longestIndel = 50

func (g *genotypes) readPart(ctx context.Context, r *cohort.Reader, source cohort.Source, part codingPart,
	columns []*sample) error {
	var known cohort.Known
	from := max(int(part.Start)-longestIndel, 1)

	return source.File.EachFrom(ctx, source.Sequence, from, int(part.End), func(rec *vcf.Record) (err error) {
		// An insertion at the part's first base is written on the base before it.
		if int64(rec.Position+len(rec.Ref)) < part.Start {
			return nil
		}

		if known == nil {
			if known, err = r.Known(ctx, part.Slice); err != nil {
				return err
			}
		}

		edits := make([]*edit, 1+len(rec.Alts)) // by allele index
		var crossing []int                      // the alleles that change bases on both sides of a border
		trusted := false
		for i := range rec.Alts {
			// Each allele may belong to another known variant.
			single := *rec
			single.Alts = rec.Alts[i : i+1]

			v := known.Match(&single, source.Collection.StrictNameMatch)
			if v == nil && len(known) > 0 && !source.Collection.UseAsSource {
				continue // like the Perl server, trust the database wherever it has variants
			}
			if v == nil {
				v = cohort.Novel(rec)
			}

			trusted = true
			if part.isCrossedBy(rec, rec.Alts[i]) {
				crossing = append(crossing, 1+i)
			}
			if e := g.ref.newEdit(part, v, cohort.Alleles(v, &single)[0]); e != nil {
				edits[1+i], g.variants[change{e.from + 1, g.ref.cds[e.from:e.to], e.bases}.String()] = e, v
			}
		}

		if trusted {
			g.addCalls(rec, edits, crossing, columns)
		}
		return nil
	})
}

// addCalls adds a record's alleles to the samples.
func (g *genotypes) addCalls(rec *vcf.Record, edits []*edit, crossing []int, columns []*sample) {
	changesCDS := len(crossing) > 0 || slices.ContainsFunc(edits, func(e *edit) bool { return e != nil })

	var alleles []int
	var isPhased bool
	for column, s := range columns {
		alleles, isPhased = rec.Genotype(alleles[:0], column)
		if s == nil {
			continue
		}

		// A missing call may hide any of the alleles.
		if len(alleles) == 0 || slices.Contains(alleles, vcf.Missing) {
			s.isUnknown = s.isUnknown || changesCDS
			continue
		}

		// The coding sequence is not the reference's, and nothing tells how it is spliced or where it ends.
		if slices.ContainsFunc(alleles, func(allele int) bool { return slices.Contains(crossing, allele) }) {
			s.isUnknown = true
			continue
		}

		differs := func(allele int) bool { return edits[allele] != edits[alleles[0]] }
		if slices.ContainsFunc(alleles, differs) {
			s.addHeterozygous(phaseSetOf(rec, column, isPhased))
		}

		for i, allele := range alleles {
			if i == len(s.copies) {
				s.copies = append(s.copies, nil)
			}
			if e := edits[allele]; e != nil {
				s.copies[i] = g.extend(s.copies[i], e)
			}
		}
	}
}

// addHeterozygous notes a call whose copies differ. One such call gives the same haplotypes in either order. A further
// one must be phased with it.
func (s *sample) addHeterozygous(phaseSet string) {
	if !s.isMixed {
		s.isMixed, s.phaseSet = true, phaseSet
		return
	}
	s.isUnknown = s.isUnknown || phaseSet == unphased || phaseSet != s.phaseSet
}

const unphased = ""

// phaseSetOf names the calls that a call is phased with. By VCF's rule, all phased calls without PS form one set.
func phaseSetOf(rec *vcf.Record, column int, isPhased bool) string {
	if !isPhased {
		return unphased
	}

	field := slices.Index(rec.Format, "PS")
	if field < 0 {
		return "."
	}
	if values := rec.Sample(column); field < len(values) {
		return cmp.Or(values[field], ".")
	}
	return "."
}
