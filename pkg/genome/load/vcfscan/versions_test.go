package vcfscan

import (
	"path/filepath"
	"testing"
)

func TestPathsOfOneSeries(t *testing.T) {
	for _, c := range []struct {
		a, b string
		want bool
	}{
		{"cohort_2026.vcf", "cohort_2027.vcf", true},
		{"cohort2026.vcf", "cohort2027.vcf", true},
		{"clinvar.vcf.gz", "clinvar_20270101.vcf.gz", true},
		{"clinvar_20261201.vcf", "clinvar_2027-01-01.vcf", true},
		{"clinvar_20261201_papu.vcf", "clinvar_20270101_papu.vcf", true},
		{"2026_12_cohort.vcf", "cohort.vcf", true},
		{"cohort_Dec2026.vcf", "cohort_2027-January.vcf", true},
		{"cohort_31.12.2026.vcf", "cohort 2027Q1.vcf", true},
		{"cohort_20261201T0930.vcf", "cohort_202701.vcf", true},
		{"cohort_v1.vcf", "cohort_V2.vcf", true},
		{"gnomad.exomes.r2.1.1.sites.chr1.vcf", "gnomad.exomes.v4.1.sites.chr1.vcf", true},
		{"GCF_000001405.39.gz", "GCF_000001405.40.gz", true},
		{"2026-12/clinvar.vcf", "2027-01/clinvar.vcf", true},
		{"2026/12/01/clinvar.vcf", "clinvar.vcf", true},
		{"release-115/known.vcf", "release-116/known.vcf", true},
		{"gnomad/4.0/sites.v4.0.vcf", "gnomad/4.1/sites.v4.1.vcf", true},
		{"données_2026.vcf", "données_2027.vcf", true},

		{"cohort1.vcf", "cohort2.vcf", false},
		{"cohort_1.vcf", "cohort_2.vcf", false},
		{"cohort.vcf", "cohort_12.vcf", false},
		{"sv1.vcf", "sv2.vcf", false},
		{"run_r1.vcf", "run_r2.vcf", false},
		{"NA19238.vcf", "NA19239.vcf", false},
		{"HG02001.vcf", "HG02002.vcf", false},
		{"maf_0.01.vcf", "maf_0.05.vcf", false},
		{"panel.2026.10.vcf", "panel.2026.11.vcf", false},
		{"panel_20260101.1.vcf", "panel_20260101.2.vcf", false},
		{"biobank_c1_b0_v1.vcf", "biobank_c1_b1_v1.vcf", false},
		{"clinvar_20270101.vcf", "clinvar_20270101_papu.vcf", false},
		{"gnomad.v4.1.sites.chr1.vcf", "gnomad.v4.1.sites.chr2.vcf", false},
		{"gnomad.exomes.v4.1.vcf", "gnomad.genomes.v4.1.vcf", false},
		{"north/cohort_2026.vcf", "south/cohort_2027.vcf", false},
	} {
		a, b := withoutVersions("/vcf/"+c.a), withoutVersions("/vcf/"+c.b)
		if (a == b) != c.want {
			t.Errorf("%s and %s become %s and %s; want them equal: %t", c.a, c.b, a, b, c.want)
		}
	}
}

func FuzzWithoutVersions(f *testing.F) {
	f.Add("2026-12/clinvar_20270101.v4.1.vcf.gz")
	f.Fuzz(func(t *testing.T, name string) {
		path := "/" + name
		if got := withoutVersions(path); !filepath.IsAbs(got) || len(got) > len(path) {
			t.Errorf("%q becomes %q", path, got)
		}
	})
}
