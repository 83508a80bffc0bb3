package vcfstore

import (
	"fmt"
	"strings"
	"testing"
)

func summarize(d Details) string {
	var words []string
	if d.Ancestral != nil {
		words = append(words, "ancestral="+*d.Ancestral)
	}
	if d.MinorAllele != nil {
		words = append(words, "minor="+*d.MinorAllele)
	}
	if d.MinorFrequency != nil {
		words = append(words, fmt.Sprint("maf=", *d.MinorFrequency))
	}
	if d.MinorCount != nil {
		words = append(words, fmt.Sprint("count=", *d.MinorCount))
	}
	if d.MinorIsDerived {
		words = append(words, "derived")
	}

	words = append(append(words, d.Clinical...), d.Evidence...)
	for _, f := range d.Frequencies {
		words = append(words, fmt.Sprintf("%s(%s)[%d]=%v", f.Population.Name, f.Population.InVEP, f.Allele, f.Value))
	}
	return strings.ReplaceAll(strings.Join(words, ", "), "1000GENOMES:phase_3:", "")
}

func TestDetails(t *testing.T) {
	for _, c := range []struct {
		project          Project
		alts, info, want string
	}{
		{Cohort, "C", "AA=c|||;MA=-;MAF=1;MAC=7;E_1000G", "ancestral=C, minor=-, maf=1, count=7, 1000Genomes"},
		{Cohort, "C", "AA=?;MA=.;MAF=1.1;MAC=x;CLNSIG=.", ""},
		{Cohort, "C", "MAF=-0.1", ""},
		{Cohort, "C", "MAF=x", ""},
		{Cohort, "C", "MAF=0;AF_TGP=0.25", "maf=0, ALL(AF)[1]=0.25"},
		{Cohort, "C", "MA=C;AF_TGP=0.75", "minor=C, ALL(AF)[1]=0.75"},
		{Cohort, "C", "CLNSIG=Benign/Likely_benign|other,_risk_factor,5;CLIN_benign;CLIN_affects;CLIN_x=1",
			"benign, likely benign, other, risk factor, affects"},
		{"", "C", "AF_TGP=0.25", ""},
		{ThousandGenomes, "C", "AF=0.25;EUR=1", "minor=C, maf=0.25, derived, ALL(AF)[1]=0.25, EUR(EUR)[1]=1"},
		{ThousandGenomes, "C", "AF=0.75;AF_TGP=0.75", "minor=A, maf=0.25, derived, ALL(AF)[1]=0.75, ALL(AF)[1]=0.75"},
		{ThousandGenomes, "C", "AF=0", "ALL(AF)[1]=0"},
		{ThousandGenomes, "C", "AF=0.1,0.2", ""},
		{ThousandGenomes, "C,G,T", "AF=x,-1,1.5", ""},
		{ThousandGenomes, "*,a,G", "AF=0.3,.,0.6", "minor=A, maf=0.1, derived, ALL(AF)[-1]=0.3, ALL(AF)[1]=0.6"},
		{ThousandGenomes, "C,G", "AF=0.7,0.4", "minor=G, maf=0.4, derived, ALL(AF)[1]=0.7, ALL(AF)[2]=0.4"},
		{Cohort, "C,G", "CAF=[0.2,.,0.7]", "minor=A, maf=0.2, derived, ALL(AF)[0]=0.2, ALL(AF)[2]=0.7"},
		{Cohort, "C", "CAF=1,.", "ALL(AF)[0]=1"},
		{Cohort, "C", "FREQ=GnomAD:.,0.1|TOPMED:0.8,0.2|Short:1",
			"gnomADg:ALL(gnomADg)[1]=0.1, TOPMED()[0]=0.8, TOPMED()[1]=0.2"},
		{GnomADExomes, "C", "AF=0.5;AF_oth=0.1",
			"gnomADe:ALL(gnomADe)[1]=0.5, gnomADe:oth(gnomADe_REMAINING)[1]=0.1"},
	} {
		variants, err := parse(lineOf("10 x A " + c.alts + " . . " + c.info))
		if err != nil {
			t.Fatal(err)
		}
		variants[0].File = &File{project: c.project, populations: fields[c.project]}

		if got := summarize(variants[0].Details()); got != c.want {
			t.Errorf("%s %s:\n got %s\nwant %s", c.alts, c.info, got, c.want)
		}
	}

	if got := Remainder(1.1); got != 0 {
		t.Errorf("the remainder of 1.1 is %v", got)
	}
}

func TestManySamples(t *testing.T) {
	for info, want := range map[string]bool{"AN=100": false, "AN=101": true, "MEAN=2": true, "MEAN=200;AN=2": false} {
		if got := (&Variant{info: info}).HasManySamples(); got != want {
			t.Errorf("%s: %v", info, got)
		}
	}
}

func TestProjects(t *testing.T) {
	const (
		contig = "##contig=<ID=1,assembly=gnomAD_GRCh38>"
		amish  = "##INFO=<ID=AF_ami,Number=A>"
		format = "#CHROM POS ID REF ALT QUAL FILTER INFO FORMAT"
	)

	for _, c := range []struct {
		name   string
		header []string
		want   string
	}{
		{"gnomad.exomes.vcf", []string{format}, "gnomAD's exomes"},
		{"gnomad.exomes.vcf", []string{format + " S1"}, "the file's own cohort"},
		{"gnomad.joint.vcf", nil, "the file's own cohort"},
		{"exomes.vcf", []string{contig}, "gnomAD's exomes"},
		{"exomes.vcf", []string{"##contig=<ID=1>"}, "the file's own cohort"},
		{"x.vcf", []string{contig, amish}, "gnomAD's genomes"},
		{"genomes.vcf", []string{amish}, "the file's own cohort"},
		{"x.vcf", []string{"##source=IGSRpipeline"}, "the 1000 Genomes Project"},
		{"1000GENOMES-phase_3.vcf", nil, "the 1000 Genomes Project"},
	} {
		var clues Clues
		for _, line := range c.header {
			clues.Add(line)
		}

		if got := clues.Project(c.name).Describe(); got != c.want {
			t.Errorf("%s with %q: %s, want %s", c.name, c.header, got, c.want)
		}
	}
}

func TestNamesFromRS(t *testing.T) {
	for record, want := range map[string]string{
		"10 7 A C . . RS=1,rs2|1":  "[rs1 rs2 7] 7",
		"10 7 A C . . RS=rs,x1,.":  "[7] ",
		"10 7;rs3 A C . . RS=1":    "[7 rs3] ",
		"10 . A C . . ERRS=1;RS=2": "[rs2 22_10_A_C] 22_10_A_C",
	} {
		variants, err := parse(lineOf(record))
		if err != nil {
			t.Fatal(err)
		}
		NameByRS(variants)

		if got := fmt.Sprintf("%v %s", variants[0].Names, variants[0].OwnName); got != want || variants[0].Unnamed {
			t.Errorf("%s: %q, want %q", record, got, want)
		}
	}
}

// A name has the alleles if they take at most 60 characters.
func TestNamesOfLongAlleles(t *testing.T) {
	for bases, want := range map[int]int{58: len("22_10_") + 60, 59: len("22_10_") + 8} {
		variants, err := parse(lineOf("10 . A " + strings.Repeat("C", bases) + " . . ."))
		if err != nil || len(variants[0].Names[0]) != want {
			t.Errorf("%d bases: %v, %v", bases, variants, err)
		}
	}
}
