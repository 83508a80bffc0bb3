package output

import (
	"slices"
	"strings"
	"testing"

	"mirrornet/pkg/genome/reader/annotation"
	"mirrornet/pkg/origin/ensembl/vep/result"
	"mirrornet/pkg/origin/ensembl/vep/variant"
)

// The columns of known variants describe one allele of a line.
func TestKnownColumns(t *testing.T) {
	first, second := &variant.Allele{Text: "-", Number: 1}, &variant.Allele{Text: "-", Number: 2}
	var k annotation.Known
	for population, f := range map[string]float64{"AF": 0.5, "AFR": 0.25, "EUR": 0, "gnomADe_NFE": 0.25} {
		k.Frequencies = append(k.Frequencies, annotation.Frequency{Population: population, Allele: "A", Frequency: f})
	}

	known := []result.Colocated{
		{ID: "COSV1", Somatic: 1, PubMed: []result.Scalar{"1", "2"}},
		{ID: "rs1", Clinical: []result.Scalar{"benign", "pathogenic"}, ClinicalAllele: "A:benign;T:pathogenic",
			PubMed: []result.Scalar{"2"}},
	}
	known[0].AddAllele(first, "", "", &k)
	known[1].AddAllele(first, "A", "A", &k)
	known[1].AddAllele(second, "T", "T", &k)

	for a, want := range map[*variant.Allele]map[string]string{
		first: {"Existing_variation": "rs1,COSV1", "AF": "0.5", "AFR_AF": "0.25", "EUR_AF": "0", "gnomADe_NFE_AF": "0.25",
			"MAX_AF": "0.25", "MAX_AF_POPS": "AFR,gnomADe_NFE", "CLIN_SIG": "benign", "SOMATIC": "0,1", "PUBMED": "2,1"},
		second: {"Existing_variation": "rs1", "CLIN_SIG": "pathogenic", "PUBMED": "2"},
	} {
		r := &row{}
		r.known.collect(known, a)

		for _, c := range append(knownColumns(result.Populations), column{name: "Existing_variation", write: appendKnownIDs}) {
			if got := string(c.write(nil, r)); got != want[c.name] {
				t.Errorf("%s of %s is %q, want %q", c.name, want["Existing_variation"], got, want[c.name])
			}
		}
	}
}

func TestOrderOfKnownIDs(t *testing.T) {
	a := &variant.Allele{Number: 1}
	var known []result.Colocated
	for id := range strings.FieldsSeq("other COSV1 CM1 CI2 CD3 rs4") {
		known = append(known, result.Colocated{ID: id})
		known[len(known)-1].AddAllele(a, "", "", &annotation.Known{})
	}

	r := &row{}
	r.known.collect(known, a)
	if got, want := string(appendKnownIDs(nil, r)), "rs4,CM1,CI2,CD3,COSV1,other"; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}

// Each population has its column. MAX_AF leaves out the whole projects.
func TestColumnOfEachPopulation(t *testing.T) {
	const projects = "AF gnomADe gnomADg"
	const parts = `AFR AMR EAS EUR SAS
		gnomADe_AFR gnomADe_AMR gnomADe_ASJ gnomADe_EAS gnomADe_FIN gnomADe_MID gnomADe_NFE gnomADe_REMAINING gnomADe_SAS
		gnomADg_AFR gnomADg_AMI gnomADg_AMR gnomADg_ASJ gnomADg_EAS gnomADg_FIN gnomADg_MID gnomADg_NFE
		gnomADg_REMAINING gnomADg_SAS`

	for name := range strings.FieldsSeq(projects + " " + parts) {
		a, known, r := &variant.Allele{Number: 1}, make([]result.Colocated, 1), &row{}
		frequencies := []annotation.Frequency{{Population: name, Allele: "A", Frequency: 0.5}}
		known[0].AddAllele(a, "A", "A", &annotation.Known{Frequencies: frequencies})
		r.known.collect(known, a)

		got := ""
		for _, c := range knownColumns(result.Populations) {
			if value := c.write(nil, r); len(value) > 0 {
				got += " " + c.name + "=" + string(value)
			}
		}

		want := " " + strings.TrimPrefix(name+"_AF=0.5", "AF_")
		if !slices.Contains(strings.Fields(projects), name) {
			want += " MAX_AF=0.5 MAX_AF_POPS=" + name
		}
		if got != want {
			t.Errorf("got%s, want%s", got, want)
		}
	}
}

func TestOnlyPopulationsWithDataHaveColumns(t *testing.T) {
	const others = " CLIN_SIG SOMATIC PHENO PUBMED"

	for withData, want := range map[string]string{
		"":                    others,
		"overall cohort":      others,
		"gnomADe AF":          " AF gnomADe_AF" + others,
		"gnomADe gnomADe_AFR": " gnomADe_AF gnomADe_AFR_AF MAX_AF MAX_AF_POPS" + others,
	} {
		got := ""
		for _, c := range knownColumns(strings.Fields(withData)) {
			got += " " + c.name
		}
		if got != want {
			t.Errorf("frequencies of %q give the columns%s, want%s", withData, got, want)
		}
	}
}

// Each known variant gives its last frequency in a population. MAX_AF_POPS has the order of the columns.
func TestFrequenciesOfSeveralKnownVariants(t *testing.T) {
	in := func(population string, f float64) annotation.Frequency {
		return annotation.Frequency{Population: population, Allele: "A", Frequency: f}
	}

	a, known, r := &variant.Allele{Number: 1}, make([]result.Colocated, 2), &row{}
	known[0].AddAllele(a, "A", "A", &annotation.Known{Frequencies: []annotation.Frequency{in("SAS", 0.3), in("EUR", 0.9),
		in("EUR", 0.1), in("cohort", 1)}})
	known[1].AddAllele(a, "A", "A", &annotation.Known{Frequencies: []annotation.Frequency{in("SAS", 0.3), in("EUR", 0.2),
		in("AFR", 0.3)}})
	r.known.collect(known, a)

	want := map[string]string{"AFR_AF": "0.3", "EUR_AF": "0.1,0.2", "SAS_AF": "0.3", "MAX_AF": "0.3",
		"MAX_AF_POPS": "AFR,SAS"}
	for _, c := range knownColumns(result.Populations) {
		if got := string(c.write(nil, r)); got != want[c.name] {
			t.Errorf("%s is %q, want %q", c.name, got, want[c.name])
		}
	}
}
