package vep

import (
	"fmt"
	"strings"

	"mirrornet/pkg/genomedb/variation"
)

// extras adds the optional variant-level fields.
func (an *annotator) extras(v *variant, genome *window, a *result) {
	if an.class {
		a.Class = v.variantClass()
	}
	if an.ambiguity && !v.structural {
		a.Ambiguity = variation.Ambiguity(v.alleles)
	}
	if !an.vcf {
		return
	}
	var list []string
	place, ref, alts := v.inVCF(genome)
	for _, alt := range alts {
		list = append(list, fmt.Sprintf("%s-%d-%s-%s", v.sequence, place, ref, alt))
	}
	a.VCF = list
	if len(list) == 1 {
		a.VCF = list[0]
	}
}

// variantClass returns the field variant_class. If the alleles were trimmed separately, VEP gives the class of the
// first.
func (v *variant) variantClass() string {
	if v.class != "" {
		return v.class
	}
	if !v.minimised || strings.Count(v.alleles, "/") < 2 {
		return classOf(v.alleles)
	}

	all := strings.Split(v.alleles, "/")
	ref, alt, _ := trim(all[0], all[1], v.Range)
	return classOf(ref + "/" + alt)
}

// inVCF converts a variant to VCF form. Alleles of different lengths share a leading anchor base.
func (v *variant) inVCF(genome *window) (place int, ref string, alts []string) {
	if len(v.alts) > 1 {
		return v.stated.start, v.stated.bases, v.alts
	}

	if v.structural {
		code := v.class
		for _, short := range []string{"INS", "DEL", "TDUP", "DUP"} {
			if structuralTerms[short] == v.class {
				code = short
			}
		}
		return v.Start - 1, string(genome.Base(v.Start - 1)), []string{"<" + code + ">"}
	}

	all := strings.Split(v.alleles, "/")
	same, first := true, true
	for i, a := range all {
		if isNucleotides(a) {
			all[i] = forward(a, v.strand)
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
