package effect

import "testing"

// The test gene has GGTCCA|GTAAGTCC at 135-148.
func TestDoubledDonor(t *testing.T) {
	for _, c := range []struct {
		name string
		v    *Variant
		want bool
	}{
		{"mostly exonic bases twice", at(126, 125, bases[125:147]), true},
		{"the same, at the other end of the repeat", at(148, 147, bases[125:147]), true},
		{"mostly intronic bases twice", at(138, 137, bases[137:160]), true},
		{"the donor twice", at(143, 142, "GT"), true},
		{"the same with padding", at(139, 143, "CAGTGTA"), true},
		{"bases 3 to 6 twice", at(147, 146, "AAGT"), true},
		{"new bases that begin with a donor", at(141, 140, "GTCCCC"), true},
		{"a replacement before the donor", at(140, 140, "TGTAAGC"), true},
		{"a replacement across the donor", at(140, 143, "TGTAAGGTC"), true},
		{"a structural duplication", &Variant{Range: Range{126, 147}, Kind: TandemDuplication}, true},

		{"the donor's first base twice", at(142, 141, "G"), false},
		{"the exon's last codon twice", at(141, 140, "CCA"), false},
		{"the acceptor twice", at(199, 198, "AGCATCA"), false},
		{"a replacement with one donor", at(140, 143, "TCCAAGGTC"), false},
		{"a deletion that leaves one donor", at(141, 144, ""), false},
		{"the transcript twice", at(91, 90, bases[90:340]), false},
		{"the same as a structural variant", &Variant{Range: Range{91, 340}, Kind: TandemDuplication}, false},
	} {
		onEachStrand(t, gene(), c.v, func(p *Prepared, v *Variant, genome Bases) {
			place, got := p.DoubledDonor(v, genome)
			if p.Strand < 0 {
				place = len(bases) + 1 - place
			}

			if got != c.want || (got && place != 141) {
				t.Errorf("%s, strand %d: %t at %d, want %t", c.name, p.Strand, got, place, c.want)
			}
			if name := p.Name(v, genome).HGVSProtein; c.want && name != "" {
				t.Errorf("%s, strand %d: the protein is named %s", c.name, p.Strand, name)
			}
		})
	}
}
