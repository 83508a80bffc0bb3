package vep

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"strings"

	"mirrornet/pkg/genome/bio/spdi"
	"mirrornet/pkg/genome/reader/annotation"
	"mirrornet/pkg/genome/reader/variation"
	"mirrornet/pkg/origin/ensembl/vep/input"
	"mirrornet/pkg/origin/ensembl/vep/result"
	"mirrornet/pkg/origin/ensembl/vep/source"
	"mirrornet/pkg/origin/ensembl/vep/variant"
)

// recoded holds the names of an allele.
type recoded struct {
	Input    string             `json:"input"`
	ID       []string           `json:"id,omitempty"`
	HGVSg    []string           `json:"hgvsg,omitempty"`
	HGVSc    []string           `json:"hgvsc,omitempty"`
	HGVSp    []string           `json:"hgvsp,omitempty"`
	SPDI     []string           `json:"spdi,omitempty"`
	VCF      []string           `json:"vcf_string,omitempty"`
	Synonyms []string           `json:"var_synonyms,omitempty"` // by source, as in ClinVar: RCV1,RCV2
	MANE     []onMANE           `json:"mane_select,omitempty"`
	GA4GH    []result.VRSAllele `json:"ga4gh_vrs,omitzero"`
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
func (r *recoder) alleles(ctx context.Context, v *variant.Variant, to recoding) error {
	input := v.Input
	if result.MustShortenAlleles(v, len(v.Each), len(input)) {
		input = variant.Abridged(input)
	}
	if err := r.size.Add(v, len(v.Each)*len(input)+result.SizePerFeature(v)); err != nil {
		return err
	}

	names := make([]*recoded, len(v.Each))
	for i, a := range v.Each {
		d, ok := to[a.Text].(*recoded)
		if !ok {
			d = &recoded{Input: input}
			to[a.Text] = d
		}
		names[i] = d
	}
	if v.Structural {
		return nil
	}
	title, err := r.data.Title(ctx, v.On)
	if err != nil {
		return err
	}
	accession, err := r.data.Accession(ctx, v.On)
	if err != nil {
		return err
	}

	genome := source.NewWindow(ctx, r.data.Source, v.On.Name)
	genome.Recent = r.data.Recent
	onGenome := make([]string, len(v.Each))
	for i, a := range v.Each {
		if err := result.Interrupted(ctx, i); err != nil {
			return err
		}
		onGenome[i] = v.OnGenome(a, title, genome)
		r.add("hgvsg", &names[i].HGVSg, onGenome[i])
		if err := r.addSPDIName(names[i], a, accession, v.On.Name, genome); err != nil {
			return err
		}
	}
	if r.vcf {
		v.EachInVCF(genome, func(i int, text string) { r.add("vcf_string", &names[i].VCF, text) })
	}
	if err := r.transcriptNames(ctx, v, genome, names, onGenome); err != nil {
		return err
	}
	if err := r.knownNames(ctx, v, genome, names); err != nil {
		return err
	}
	return genome.Err
}

// maxSPDIDeleted is the longest deletion that an SPDI name spells out. Longer ones are written as a count.
const maxSPDIDeleted = 20

// addSPDIName adds an allele's SPDI name and the GA4GH VRS allele derived from it. title is the sequence's
// accession, if it has one.
func (r *recoder) addSPDIName(to *recoded, a *variant.Allele, title, sequence string, genome *source.Window) error {
	if a.Start < 1 || a.End < 1 || strings.Trim(a.Ref+a.Alt, "ACGTN") != "" {
		return nil
	}

	n := spdi.Name{Sequence: title, Position: a.Start - 1, Deleted: a.Ref, Length: len(a.Ref), Inserted: a.Alt}
	if n.Inserted == "" && n.Length > maxSPDIDeleted {
		n.Deleted = ""
	}

	r.add("spdi", &to.SPDI, input.WriteSPDI(n, sequence, genome))
	if !r.ga4gh {
		return nil
	}

	if to.GA4GH == nil {
		to.GA4GH = []result.VRSAllele{}
	}
	if strings.HasPrefix(title, "NC") {
		if x := result.VRSOf(n); !slices.Contains(to.GA4GH, x) {
			to.GA4GH = append(to.GA4GH, x)
		}
	}
	return nil
}

// namesPerConsequence tells how much shorter an allele's names on a transcript are than its consequence.
const namesPerConsequence = 2

// transcriptNames adds the HGVS names on overlapping transcripts, ordered by transcript ID.
func (r *recoder) transcriptNames(ctx context.Context, v *variant.Variant, genome *source.Window, names []*recoded,
	onGenome []string) error {
	if !slices.ContainsFunc(r.fields, func(f string) bool { return f == "hgvsc" || f == "hgvsp" || f == "mane_select" }) {
		return nil
	}

	low, high := v.RepeatSpan(genome)
	found, err := r.data.Source.Transcripts(ctx, v.On.Name, low, high)
	if err != nil {
		return err
	}

	if err := r.size.Add(v, len(found)*result.SizePerFeature(v)/namesPerConsequence); err != nil {
		return err
	}

	omitted, err := r.data.Omitted(ctx, v.On.Name, max(low, 1), high)
	if err != nil {
		return err
	}
	r.request.filter.WarnOfOmitted(v, omitted, 0)

	all := slices.SortedStableFunc(slices.Values(found), func(a, b *annotation.Transcript) int {
		return cmp.Compare(a.ID, b.ID)
	})
	for _, t := range all {
		for i, a := range v.Each {
			if !r.request.filter.Wants(t) {
				continue
			}

			if ctx.Err() != nil {
				return context.Cause(ctx)
			}

			v.WarnOfDonors(t, a, genome)

			n := t.Name(&a.Variant, genome)
			if onGenome[i] == "" && strings.HasSuffix(n.HGVSTranscript, "=") {
				n.HGVSTranscript = "" // the allele equals the genome, so it has no g. name either
			}
			if n.HGVSTranscript == "" && !r.request.filter.Near(t, a.Range) {
				continue
			}

			named := n.HGVSTranscript != ""
			v.Warnings.AddModelWarnings(t, variant.ModelUse{Numbers: named, Coding: named, Protein: n.HGVSProtein != ""})
			v.WarnOfGap(t, &a.Variant, genome)

			// The name would be that of a lost stop. The names of the bases are right all the same.
			if n.HGVSProtein != "" && variant.InnerStopIn(t, t.Predict(&a.Variant).Protein) > 0 {
				n.HGVSProtein = ""
			}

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
