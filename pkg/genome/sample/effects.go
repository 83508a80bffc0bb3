package sample

import (
	"cmp"
	"fmt"
	"strings"

	"mirrornet/pkg/genome/bio"
	"mirrornet/pkg/genome/bio/effect"
)

// onTranscript is the effect of a variant on a transcript.
type onTranscript struct {
	stable string
	effect.Consequence
}

// effects returns the coding effects of replacing s with other. An empty other is a deletion.
func (v *variations) effects(p placed, s span, other string) (list []onTranscript) {
	for i, t := range p.transcripts {
		if t.coding == nil {
			continue
		}
		if c := v.predict(p, i, s, other); c.CDS != (effect.Range{}) {
			list = append(list, onTranscript{p.stables[i], c})
		}
	}
	return list
}

func (v *variations) predict(p placed, i int, s span, other string) effect.Consequence {
	ready := v.ready[p.stables[i]]
	if ready == nil {
		var err error
		if ready, err = effect.Prepare(p.read(i)); err != nil {
			if v.err == nil {
				v.err = err
			}
			return effect.Consequence{}
		}
		v.ready[p.stables[i]] = ready
	}
	start, end := p.at(s)
	return ready.Predict(&effect.Variant{Start: start, End: end,
		Ref: p.onForwardStrand(string(p.seq[s.from:s.to])), Alt: p.onForwardStrand(other), Rules: effect.RulesOf(Release)})
}

// read converts a transcript for the effect package.
func (p placed) read(i int) *effect.Transcript {
	t := p.transcripts[i]
	r := &effect.Transcript{ID: p.stables[i], Biotype: t.biotype, Strand: p.spec.strand, StartPhase: t.lead,
		GeneticCode:   1,
		StartNotFound: t.open == "cds_start_NF", EndNotFound: t.open == "cds_end_NF"}
	if p.spec.chromosome == "MT" {
		r.GeneticCode = 2
	}
	var spliced strings.Builder
	for _, e := range t.exons {
		start, end := p.at(e)
		r.Exons = append(r.Exons, effect.Range{Start: start, End: end})
		if e.from <= t.coding.from && t.coding.from < e.to {
			r.CodingStart = spliced.Len() + t.coding.from - e.from + 1
		}
		if e.from < t.coding.to && t.coding.to <= e.to {
			r.CodingEnd = spliced.Len() + t.coding.to - e.from
		}
		spliced.Write(p.seq[e.from:e.to])
	}
	r.Spliced = spliced.String()
	return r
}

// onForwardStrand converts bases of the gene to the forward strand.
func (p placed) onForwardStrand(bases string) string {
	if p.spec.strand < 0 {
		return string(bio.ReverseComplement([]byte(bases)))
	}
	return bases
}

// all returns the union of the effects' terms.
func all(effects []onTranscript) (terms effect.Terms) {
	for _, e := range effects {
		terms |= e.Terms
	}
	return terms
}

// class is the number of a variant's class.
func (v *variations) class(s span, other string) int {
	switch {
	case other == "":
		return v.attribs["deletion"]
	case s.from == s.to:
		return v.attribs["insertion"]
	}
	return v.attribs["SNV"]
}

// place adds a variant's location and returns the row ID.
func (v *variations) place(p placed, s span, other string, effects []onTranscript, more ...any) int {
	start, end := p.at(s)
	ref, alt := p.onForwardStrand(string(p.seq[s.from:s.to])), p.onForwardStrand(other)
	return v.add("variation_feature",
		append([]any{"seq_region_id", p.region, "seq_region_start", start, "seq_region_end", end, "seq_region_strand", 1,
			"allele_string", cmp.Or(ref, "-") + "/" + cmp.Or(alt, "-"), "map_weight", 1,
			"class_attrib_id", v.class(s, other),
			"consequence_types", all(effects).String(), "alignment_quality", 1.0, "evidence_attribs", "1"}, more...)...)
}

// effect adds the effect of a variant on a transcript.
func (v *variations) effect(place int, p placed, s span, other string, e onTranscript, more ...any) {
	v.add("transcript_variation", append([]any{"variation_feature_id", place, "feature_stable_id", e.stable,
		"allele_string", cmp.Or(string(p.seq[s.from:s.to]), "-") + "/" + cmp.Or(other, "-"),
		"consequence_types", e.Terms.String(),
		"cds_start", e.CDS.Start, "cds_end", e.CDS.End, "cdna_start", e.CDNA.Start, "cdna_end", e.CDNA.End,
		"translation_start", e.Protein.Start, "translation_end", e.Protein.End,
		"codon_allele_string", strings.ToUpper(e.Codons), "pep_allele_string", e.AminoAcids}, more...)...)
}

// tried lists the coding consequences that get an example variant.
var tried = []effect.Term{effect.StopGained, effect.Frameshift, effect.StopLost, effect.StartLost,
	effect.InframeInsertion, effect.InframeDeletion,
	effect.Missense, effect.ProteinAltering, effect.IncompleteTerminalCodon, effect.StartRetained, effect.StopRetained,
	effect.Synonymous, effect.CodingSequence}

// addTermExamples adds one variant for each term in tried, named after the term. It picks the gene's first variant that
// has no more severe consequence and no effect outside the coding sequence.
func (v *variations) addTermExamples(p placed) {
	coding := effect.SetOf(tried...)
	wanted := coding
	for _, c := range []struct {
		length int
		other  string
	}{{1, "A"}, {1, "C"}, {1, "G"}, {1, "T"}, {1, ""}, {3, ""}, {0, "GCA"}, {0, "TGA"}} {
		for i, t := range p.transcripts {
			for _, e := range t.exons {
				for at := e.from; t.coding != nil && at+c.length <= e.to; at++ {
					s := span{at, at + c.length}
					if string(p.seq[s.from:s.to]) == c.other {
						continue
					}
					terms := v.predict(p, i, s, c.other).Terms
					if terms == 0 || terms&^coding != 0 || !wanted.Has(terms.Worst()) {
						continue
					}
					wanted &^= effect.SetOf(terms.Worst())
					v.addTermExample(p, s, c.other, "sample_"+terms.Worst().String())
				}
			}
		}
	}
	if wanted != 0 && v.err == nil {
		v.err = fmt.Errorf("no variant of %s shows %s", p.spec.symbol, wanted)
	}
}

func (v *variations) addTermExample(p placed, s span, other, name string) {
	effects := v.effects(p, s, other)
	id := v.add("variation", "source_id", dbSNP, "name", name, "class_attrib_id", v.class(s, other), "evidence_attribs",
		"1")
	place := v.place(p, s, other, effects, "variation_id", id, "variation_name", name, "source_id", dbSNP)
	for _, e := range effects {
		v.effect(place, p, s, other, e)
	}
}
