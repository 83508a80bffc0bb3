package variant

import (
	"fmt"
	"strings"

	"mirrornet/pkg/genome/bio/effect"
)

// VariantClass returns the field variant_class. If the alleles were trimmed separately, VEP gives the class of the
// first.
func (v *Variant) VariantClass() string {
	if v.Class != "" {
		return v.Class
	}
	if !v.Minimised || strings.Count(v.Alleles, "/") < 2 {
		return ClassOf(v.Alleles)
	}

	all := strings.Split(v.Alleles, "/")
	ref, alt, _ := trim(all[0], all[1], v.Range)
	return ClassOf(ref + "/" + alt)
}

// InVCF converts a variant to VCF form. Alleles of different lengths share a leading anchor base.
func (v *Variant) InVCF(genome effect.Bases) (place int, ref string, alts []string) {
	if len(v.Alts) > 1 {
		return v.Stated.Start, v.Stated.Bases, v.Alts
	}

	if v.Structural {
		code := v.Class
		for _, short := range []string{"INS", "DEL", "TDUP", "DUP"} {
			if structuralTerms[short] == v.Class {
				code = short
			}
		}
		return v.Start - 1, string(genome.Base(v.Start - 1)), []string{"<" + code + ">"}
	}

	all := strings.Split(v.Alleles, "/")
	same, first := true, true
	for i, a := range all {
		if IsNucleotides(a) {
			all[i] = Forward(a, v.Strand)
		}
		same = same && len(all[i]) == len(all[0])
	}
	if same {
		return v.Start, all[0], all[1:]
	}

	trimRight(all)
	for _, a := range all {
		first = first && a != "" && all[0] != "" && a[0] == all[0][0]
	}

	place = v.Start
	if !first {
		place--
		before := string(genome.Base(place))
		for i := range all {
			if !strings.Contains(all[i], "*") { // a spanning deletion has no bases
				all[i] = before + all[i]
			}
		}
	}
	return place, all[0], all[1:]
}

// trimRight removes the common suffix of the alleles, but keeps at least one base of each.
func trimRight(all []string) {
	for {
		for _, a := range all {
			if len(a) < 2 || a[len(a)-1] != all[0][len(all[0])-1] {
				return
			}
		}
		for i, a := range all {
			all[i] = a[:len(a)-1]
		}
	}
}

// OnGenome returns the genomic HGVS name of an allele.
func (v *Variant) OnGenome(a *Allele, title string, genome effect.Bases) string {
	if a.Start < 1 || int64(a.End) > v.On.Length {
		return ""
	}

	numbering := byte('g')
	if v.On.Name == "MT" {
		numbering = 'm'
	}
	name := effect.GenomicName(title, numbering, &a.Variant, genome)

	// An insertion is named by two flanking bases, and the last base of a sequence has none after it.
	if !strings.HasSuffix(name, "dup") && int64(a.Rightmost(genome).Start) > v.On.Length {
		return ""
	}
	return name
}

// RepeatSpan returns the interval that covers every spelling of the variant's alleles.
func (v *Variant) RepeatSpan(genome effect.Bases) (low, high int) {
	low, high = v.Span()
	for _, a := range v.Each {
		left, right := a.Leftmost(genome), a.Rightmost(genome)
		low, high = min(low, left.Start, left.End), max(high, right.Start, right.End)
	}
	return low, high
}

// EachInVCF calls use with the VCF string of each allele of v.Each.
func (v *Variant) EachInVCF(genome effect.Bases, use func(i int, text string)) {
	list := v.VCFStrings(genome)
	for i, at := range v.AltIndexes() {
		if at < len(list) && !strings.HasPrefix(list[at], v.Sequence+"-0-") { // position 0 is not on the sequence
			use(i, list[at])
		}
	}
}

// VCFStrings returns each alternative allele as CHROM-POS-REF-ALT. Each is trimmed and left-aligned by itself, as in
// gnomAD and ClinVar. Symbols stay as they are, and so does a variant whose reference allele is not the genome's.
func (v *Variant) VCFStrings(genome effect.Bases) (list []string) {
	place, ref, alts := v.InVCF(genome)

	fitsGenome := ref != ""
	for i := 0; fitsGenome && i < len(ref); i++ {
		fitsGenome = ref[i] == genome.Base(place+i)
	}

	for _, alt := range alts {
		a := effect.Variant{Start: place, End: place + len(ref) - 1, Ref: ref, Alt: alt}
		if fitsGenome && alt != ref && IsNucleotides(alt) {
			a = anchored(a.Leftmost(genome), genome)
		}
		list = append(list, fmt.Sprintf("%s-%d-%s-%s", v.Sequence, a.Start, a.Ref, a.Alt))
	}
	return list
}

// anchored pads an insertion or deletion with the base before it, or at the start of a sequence with the one after it.
func anchored(a effect.Variant, genome effect.Bases) effect.Variant {
	if a.Ref != "" && a.Alt != "" {
		return a
	}

	if a.Start > 1 {
		a.Start--
		before := string(genome.Base(a.Start))
		a.Ref, a.Alt = before+a.Ref, before+a.Alt
	} else {
		a.End++
		after := string(genome.Base(a.End))
		a.Ref, a.Alt = a.Ref+after, a.Alt+after
	}
	return a
}
