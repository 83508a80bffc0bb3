package vep

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	"mirrornet/pkg/effect"
	"mirrornet/pkg/genomedb/annotation"
	"mirrornet/pkg/genomedb/variation"
	"mirrornet/pkg/spdi"
)

// recoded holds the names of an allele.
type recoded struct {
	Input    string      `json:"input"`
	ID       []string    `json:"id,omitempty"`
	HGVSg    []string    `json:"hgvsg,omitempty"`
	HGVSc    []string    `json:"hgvsc,omitempty"`
	HGVSp    []string    `json:"hgvsp,omitempty"`
	SPDI     []string    `json:"spdi,omitempty"`
	VCF      []string    `json:"vcf_string,omitempty"`
	Synonyms []string    `json:"var_synonyms,omitempty"` // by source, as in ClinVar: RCV1,RCV2
	MANE     []onMANE    `json:"mane_select,omitempty"`
	GA4GH    []vrsAllele `json:"ga4gh_vrs,omitzero"`
}

// onMANE holds the names for a MANE Select transcript. A missing name is "-".
type onMANE struct {
	HGVSg string `json:"hgvsg"`
	HGVSc string `json:"hgvsc"`
	HGVSp string `json:"hgvsp"`
}

// listedName is a name in one list of a [recoded].
type listedName struct {
	list *[]string
	name string
}

// add appends a name if its field was requested and it is not a duplicate.
func (r *recoder) add(field string, to *[]string, name string) {
	const searched = 64 // later names are in r.listed
	if name == "" || !slices.Contains(r.fields, field) || slices.Contains((*to)[:min(len(*to), searched)], name) {
		return
	}

	if len(*to) >= searched {
		if r.listed[listedName{to, name}] {
			return
		}
		r.listed[listedName{to, name}] = true
	}
	*to = append(*to, name)
}

// alleles adds the names of a variant's alleles.
func (r *recoder) alleles(ctx context.Context, v *variant, to recoding) error {
	input := v.input
	if v.mustShortenAlleles(len(v.each), len(input)) {
		input = abridged(input)
	}
	if err := r.size.add(ctx, v, len(v.each)*len(input)+v.sizePerFeature()); err != nil {
		return err
	}

	names := make([]*recoded, len(v.each))
	for i, a := range v.each {
		d, ok := to[a.text].(*recoded)
		if !ok {
			d = &recoded{Input: input}
			to[a.text] = d
		}
		names[i] = d
	}
	if v.structural {
		return nil
	}
	title, err := r.title(ctx, v.on)
	if err != nil {
		return err
	}
	genome := &window{ctx: ctx, source: r.source, sequence: v.on.Name, recent: r.recent}
	onGenome := make([]string, len(v.each))
	for i, a := range v.each {
		if err := interrupted(ctx, i); err != nil {
			return err
		}
		onGenome[i] = v.onGenome(a, title, genome)
		r.add("hgvsg", &names[i].HGVSg, onGenome[i])
		r.addSPDIName(names[i], a, title)
	}
	if r.vcf {
		v.eachInVCF(genome, func(i int, text string) { r.add("vcf_string", &names[i].VCF, text) })
	}
	if err := r.transcriptNames(ctx, v, genome, names, onGenome); err != nil {
		return err
	}
	if err := r.knownNames(ctx, v, genome, names); err != nil {
		return err
	}
	return genome.err
}

// onGenome returns the genomic HGVS name of an allele.
func (v *variant) onGenome(a *allele, title string, genome *window) string {
	if a.Start < 1 || int64(a.End) > v.on.Length {
		return ""
	}

	numbering := byte('g')
	if v.on.Name == "MT" {
		numbering = 'm'
	}
	name := effect.GenomicName(title, numbering, &a.Variant, genome)

	// An insertion is named by two flanking bases, and the last base of a sequence has none after it.
	if !strings.HasSuffix(name, "dup") && int64(a.Rightmost(genome).Start) > v.on.Length {
		return ""
	}
	return name
}

// repeatSpan returns the interval that covers every spelling of the variant's alleles.
func (v *variant) repeatSpan(genome *window) (low, high int) {
	low, high = v.span()
	for _, a := range v.each {
		left, right := a.Leftmost(genome), a.Rightmost(genome)
		low, high = min(low, left.Start, left.End), max(high, right.Start, right.End)
	}
	return low, high
}

// maxSPDIDeleted is the longest deletion that an SPDI name spells out. Longer ones are written as a count.
const maxSPDIDeleted = 20

// addSPDIName adds an allele's SPDI name and the GA4GH VRS allele derived from it.
func (r *recoder) addSPDIName(to *recoded, a *allele, title string) {
	if a.Start < 1 || a.End < 1 || strings.Trim(a.Ref+a.Alt, "ACGTN") != "" {
		return
	}
	n := spdi.Name{Sequence: title, Position: a.Start - 1, Deleted: a.Ref, Length: len(a.Ref), Inserted: a.Alt}
	if n.Inserted == "" && n.Length > maxSPDIDeleted {
		n.Deleted = ""
	}
	r.add("spdi", &to.SPDI, n.String())
	if !r.ga4gh {
		return
	}
	if to.GA4GH == nil {
		to.GA4GH = []vrsAllele{}
	}
	if strings.HasPrefix(title, "NC") {
		if x := vrsOf(n); !slices.Contains(to.GA4GH, x) {
			to.GA4GH = append(to.GA4GH, x)
		}
	}
}

// eachInVCF calls use with the VCF string of each allele.
func (v *variant) eachInVCF(genome *window, use func(i int, text string)) {
	place, ref, alts := v.inVCF(genome)
	if place < 1 {
		return
	}
	for i, at := range v.altIndexes() {
		if at < len(alts) {
			use(i, fmt.Sprintf("%s-%d-%s-%s", v.sequence, place, ref, alts[at]))
		}
	}
}

// namesPerConsequence tells how much shorter an allele's names on a transcript are than its consequence.
const namesPerConsequence = 2

// transcriptNames adds the HGVS names on overlapping transcripts, ordered by transcript ID.
func (r *recoder) transcriptNames(ctx context.Context, v *variant, genome *window, names []*recoded,
	onGenome []string) error {
	if !slices.ContainsFunc(r.fields, func(f string) bool { return f == "hgvsc" || f == "hgvsp" || f == "mane_select" }) {
		return nil
	}

	low, high := v.repeatSpan(genome)
	found, err := r.source.Transcripts(ctx, v.on.Name, low, high)
	if err != nil {
		return err
	}

	if err := r.size.add(ctx, v, len(found)*v.sizePerFeature()/namesPerConsequence); err != nil {
		return err
	}

	omitted, err := r.omitted(ctx, v.on.Name, max(low, 1), high)
	if err != nil {
		return err
	}
	r.warnOfOmitted(v, omitted, 0)

	all := slices.SortedStableFunc(slices.Values(found), func(a, b *annotation.Transcript) int {
		return cmp.Compare(a.ID, b.ID)
	})
	for _, t := range all {
		for i, a := range v.each {
			if !r.wants(t) {
				continue
			}

			if ctx.Err() != nil {
				return context.Cause(ctx)
			}

			n := t.Name(&a.Variant, genome)
			if onGenome[i] == "" && strings.HasSuffix(n.HGVSTranscript, "=") {
				n.HGVSTranscript = "" // the allele equals the genome, so it has no g. name either
			}
			if n.HGVSTranscript == "" && !r.near(t, a.Range) {
				continue
			}

			named := n.HGVSTranscript != ""
			v.warnings.addModelWarnings(t, modelUse{numbers: named, coding: named, protein: n.HGVSProtein != ""})
			v.warnOfGap(t, &a.Variant, genome)

			r.add("hgvsc", &names[i].HGVSc, n.HGVSTranscript)
			r.add("hgvsp", &names[i].HGVSp, n.HGVSProtein)
			if _, ok := t.Attribute("MANE_Select"); ok && slices.Contains(r.fields, "mane_select") {
				m := onMANE{cmp.Or(onGenome[i], "-"), cmp.Or(n.HGVSTranscript, "-"), cmp.Or(n.HGVSProtein, "-")}
				if !slices.Contains(names[i].MANE, m) {
					names[i].MANE = append(names[i].MANE, m)
				}
			}
		}
	}
	return nil
}

// bySource groups synonyms as in "ClinVar: RCV1,RCV2", sorted by source.
func bySource(all []variation.Synonym) (list []string) {
	by := map[string][]string{}
	for _, y := range all {
		if !slices.Contains(by[y.Source], y.Name) {
			by[y.Source] = append(by[y.Source], y.Name)
		}
	}
	for _, source := range slices.Sorted(maps.Keys(by)) {
		slices.Sort(by[source])
		list = append(list, source+": "+strings.Join(by[source], ","))
	}
	return list
}
