package vep

import (
	"context"
	"fmt"
	"regexp"
	"strconv"
	"strings"

	"mirrornet/pkg/effect"
	"mirrornet/pkg/genomedb/annotation"
)

// describeVariant sets all fields of a result except its transcript consequences.
func (an *annotator) describeVariant(ctx context.Context, v *variant, all []*consequence, a *result) (err error) {
	*a = result{Intergenic: a.Intergenic[:0]}
	a.Input, a.ID, a.Sequence, a.Alleles = v.input, v.identity(), v.sequence, v.alleleString()
	a.Start, a.End, a.Strand, a.Assembly, a.Severe = v.Start, v.End, v.strand, an.version, "?"
	if v.minimised {
		a.Minimised = 1
	}

	if err := an.loadPlugins(ctx, v, all); err != nil {
		return err
	}
	a.Custom = an.customAnnotations(v)

	var terms effect.Terms
	for i, c := range all {
		if err := interrupted(ctx, i); err != nil {
			return err
		}
		terms |= c.terms
		if c.transcript != nil {
			continue
		}
		if err := an.describe(ctx, v, c, an.genome, a); err != nil {
			return err
		}
	}
	if terms != 0 {
		a.Severe = terms.Worst().String()
	}
	an.extras(v, an.genome, a)

	reach := max(an.upstream, an.downstream)
	omitted, err := an.omittedNear(ctx, v, reach)
	if err != nil {
		return err
	}
	an.warnOfOmitted(v, omitted, reach)
	an.warnOfTranscripts(v, all)

	a.Known, err = an.knownVariants(ctx, v.withoutStructural(), an.genome)
	return err
}

// describe adds a regulatory, motif or intergenic consequence to the result.
func (an *annotator) describe(ctx context.Context, v *variant, c *consequence, genome *window, to *result) error {
	scores, err := an.pluginFields(ctx, v, c)
	if err != nil {
		return err
	}

	set := an.termSet(c.terms)
	f := featureResult{Terms: set.names, Impact: set.impact, scores: scores}
	an.common(v, c, &f)

	switch {
	case c.regulatory != nil:
		r := &regulatoryResult{featureResult: f, ID: c.regulatory.ID}
		overlap(c.allele, c.regulatory.Range, &r.featureResult)
		if !c.allele.isStructural() {
			r.Biotype = c.regulatory.Type
		}
		to.Regulatory = append(to.Regulatory, r)
	case c.motif != nil:
		m := &motifResult{featureResult: f, ID: c.motif.ID}
		overlap(c.allele, c.motif.Range, &m.featureResult)
		if !c.allele.isStructural() {
			m.Matrix, m.Strand, m.Position = c.motif.MatrixID, c.motif.Strand, c.onMotif.Position
			m.Factors = append([]string{}, c.motif.Factors...)
			m.Informative = map[bool]string{true: "Y", false: "N"}[c.onMotif.Informative]
			if c.onMotif.Scored {
				rounded, _ := strconv.ParseFloat(strconv.FormatFloat(c.onMotif.Change, 'f', 3, 64), 64)
				m.Change = numberOf(rounded)
			}
		}
		to.Motifs = append(to.Motifs, m)
	default:
		to.Intergenic = append(to.Intergenic, f)
	}

	return genome.err
}

// common sets the fields that all consequences share, except the terms and impact.
func (an *annotator) common(v *variant, c *consequence, f *featureResult) {
	f.Allele = c.allele.text
	if c.picked {
		f.Pick = 1
	}
	if an.vrs {
		f.VRS = an.vrsOf(c.allele)
	}
	if an.minimal || len(v.alts) > 1 {
		f.Number = &c.allele.number
	}
	insertionMoved := c.moved.Moved != 0 && c.moved.Alt != ""
	if insertionMoved && (an.shiftGenomic || c.onTranscript.CDS != effect.Range{}) {
		f.Allele = forward(c.moved.Alt, v.strand)
	}
	indel := (c.moved.Ref == "") != (c.moved.Alt == "")
	smallOnTranscript := c.transcript != nil && !c.allele.isStructural()
	shiftedIntergenic := an.shift && indel && c.intergenic()
	if an.shiftGenomic && (smallOnTranscript || shiftedIntergenic) {
		at := v.Range
		if v.structural {
			at = c.allele.Range
		}
		f.Location = v.sequence + ":" + places(at.Start+c.moved.Moved, at.End+c.moved.Moved)
	}
}

// places formats an interval. An insertion is written as its flanking positions.
func places(start, end int) string {
	switch {
	case start == end:
		return strconv.Itoa(start)
	case start > end:
		start, end = end, start
	}
	return fmt.Sprintf("%d-%d", start, end)
}

// overlap records how much of a feature a structural allele covers.
func overlap(a *allele, r effect.Range, to *featureResult) {
	if !a.isStructural() || a.Kind == effect.Breakpoint {
		return
	}
	length := min(a.End, r.End) - max(a.Start, r.Start) + 1
	if length > 0 {
		to.Overlap = length
		to.Percentage = numberOf(rounded(100*float64(length)/float64(r.End-r.Start+1), 2))
	}
}

func rounded(f float64, digits int) float64 {
	f, _ = strconv.ParseFloat(strconv.FormatFloat(f, 'f', digits, 64), 64)
	return f
}

// ends returns an interval in ascending order. If the variant starts outside the sequence, start is 0. If it ends
// outside, end equals start.
func ends(r effect.Range) (start, end int) {
	switch {
	case r.Start > r.End && r.End > 0:
		return r.End, r.Start
	case r.End == 0:
		return r.Start, r.Start
	}
	return r.Start, r.End
}

func numbers(n effect.Numbers) string {
	switch {
	case n.Of == 0:
		return ""
	case n.First == n.Last:
		return fmt.Sprintf("%d/%d", n.First, n.Of)
	}
	return fmt.Sprintf("%d-%d/%d", n.First, n.Last, n.Of)
}

// describeNames adds the requested cross-references.
func (o *options) describeNames(t *annotation.Transcript, d *transcriptResult) {
	if o.protein {
		d.ProteinID = t.ProteinID
	}
	if o.ccds {
		d.CCDS = t.CCDS
	}
	if o.refseq {
		d.RefSeq = t.RefSeq
	}
	if o.uniprot {
		d.SwissProt, d.TrEMBL, d.UniParc, d.Isoform = t.SwissProt, t.TrEMBL, t.UniParc, t.Isoform
	}
}

// describeAttributes adds the transcript's flags and the requested attributes.
func (o *options) describeAttributes(t *annotation.Transcript, d *transcriptResult) {
	if o.canonical && t.Canonical {
		d.Canonical = 1
	}
	for _, a := range t.Attributes {
		switch {
		case strings.HasPrefix(a.Code, "cds_"):
			d.Flags = append(d.Flags, a.Code)
		case strings.HasPrefix(a.Code, "rseq") && o.collection != annotation.Ensembl:
			d.RefSeqMatch = append(d.RefSeqMatch, a.Code)
		case a.Code == "MANE_Select" && o.mane:
			d.MANESelect, d.MANE = a.Value, append(d.MANE, a.Code)
		case a.Code == "MANE_Plus_Clinical" && o.mane:
			d.MANEPlus, d.MANE = a.Value, append(d.MANE, a.Code)
		case a.Code == "TSL" && o.tsl:
			if n := grade(a.Value); n < 100 {
				d.TSL = n
			}
		case a.Code == "appris" && o.appris:
			d.APPRIS = scalar(strings.Replace(strings.Replace(a.Value, "principal", "P", 1), "alternative", "A", 1))
		}
	}
}

var (
	special = regexp.MustCompile(`[\s;=]`)
	label   = regexp.MustCompile(`(\w+):(\w+)`)
)

// domainLabels returns the protein domains that overlap at, as in Pfam:PF00250.
func domainLabels(t *annotation.Transcript, at effect.Range) (labels []string) {
	if at.Start == 0 || at.End == 0 {
		return nil
	}

	for _, d := range t.Domains {
		if at.End >= d.Start && at.Start <= d.End {
			labels = append(labels, special.ReplaceAllString(strings.Trim(d.Program+":"+d.ID, ":"), "_"))
		}
	}
	return labels
}

// domains splits the domainLabels. Like VEP, it drops a label that it cannot split, but keeps the list. VEP then
// repeats the entry before that label, which claims a second hit.
func domains(t *annotation.Transcript, at effect.Range) []domain {
	labels := domainLabels(t, at)
	if labels == nil {
		return nil
	}

	list := []domain{}
	for _, text := range labels {
		if m := label.FindStringSubmatch(text); m != nil {
			list = append(list, domain{scalar(m[1]), scalar(m[2])})
		}
	}
	return list
}

// substitution reports whether change replaces one letter with another, as in K/R.
func substitution(change string) bool {
	letter := func(c byte) bool { return c >= 'A' && c <= 'Z' }
	return len(change) == 3 && letter(change[0]) && change[1] == '/' && letter(change[2])
}

var hairpin = regexp.MustCompile(`([.()])([0-9]*)`)

// structure returns the parts of a miRNA hairpin (loop, stem) that at overlaps. The ncRNA attribute holds the structure
// in run-length encoded dot-bracket notation, such as "1:70 ((.(((5".
func structure(t *annotation.Transcript, at effect.Range) (list []string) {
	text, _ := t.Attribute("ncRNA")
	var from, to int
	var drawn string
	if n, _ := fmt.Sscanf(strings.Replace(text, ":", " ", 1), "%d %d %s", &from, &to, &drawn); n < 3 || at.Start == 0 ||
		at.End == 0 {
		return nil
	}
	var parts []byte
	for _, m := range hairpin.FindAllStringSubmatch(drawn, -1) {
		n, err := strconv.Atoi(m[2])
		if err != nil || n < 1 || n > 10_000 {
			n = 1
		}
		parts = append(parts, strings.Repeat(m[1], n)...)
	}
	stem, loop := false, false
	for i := min(at.Start, at.End); i <= max(at.Start, at.End); i++ {
		if i >= from && i-from < len(parts) {
			stem, loop = stem || parts[i-from] != '.', loop || parts[i-from] == '.'
		}
	}
	if loop {
		list = append(list, "miRNA_loop")
	}
	if stem {
		list = append(list, "miRNA_stem")
	}
	return list
}
