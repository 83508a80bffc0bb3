package vep

import (
	"slices"
	"strings"
	"testing"

	"mirrornet/pkg/ensembl"
	"mirrornet/pkg/genomedb/annotation"
	"mirrornet/pkg/internal/vcffreq"
)

// The columns of known variants describe one allele of a line.
func TestKnownColumns(t *testing.T) {
	first, second := &allele{text: "-", number: 1}, &allele{text: "-", number: 2}
	frequencies := map[string]any{"af": ensembl.Number(0.5), "afr": ensembl.Number(0.25), "eur": ensembl.Number(0),
		"gnomade_nfe": ensembl.Number(0.25)}
	known := []colocated{
		{ID: "COSV1", Somatic: 1, PubMed: []scalar{"1", "2"}, matched: []knownAllele{{allele: first}}},
		{ID: "rs1", Clinical: []scalar{"benign", "pathogenic"}, ClinicalAllele: "A:benign;T:pathogenic",
			PubMed: []scalar{"2"}, matched: []knownAllele{{first, "A", frequencies, 0}, {second, "T", nil, 0}}},
	}

	for a, want := range map[*allele]map[string]string{
		first: {"Existing_variation": "rs1,COSV1", "AF": "0.5", "AFR_AF": "0.25", "EUR_AF": "0", "gnomADe_NFE_AF": "0.25",
			"MAX_AF": "0.25", "MAX_AF_POPS": "AFR,gnomADe_NFE", "CLIN_SIG": "benign", "SOMATIC": "0,1", "PUBMED": "2,1"},
		second: {"Existing_variation": "rs1", "CLIN_SIG": "pathogenic", "PUBMED": "2"},
	} {
		r := &row{}
		r.known.collect(known, a)

		for _, c := range append(knownColumns(), column{name: "Existing_variation", write: appendKnownIDs}) {
			if got := string(c.write(nil, r)); got != want[c.name] {
				t.Errorf("%s of %s is %q, want %q", c.name, want["Existing_variation"], got, want[c.name])
			}
		}
	}
}

func TestOrderOfKnownIDs(t *testing.T) {
	a := &allele{number: 1}
	var known []colocated
	for id := range strings.FieldsSeq("other COSV1 CM1 CI2 CD3 rs4") {
		known = append(known, colocated{ID: id, matched: []knownAllele{{allele: a}}})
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
		a, known, r := &allele{number: 1}, make([]colocated, 1), &row{}
		frequencies := []annotation.Frequency{{Population: name, Allele: "A", Frequency: 0.5}}
		known[0].addAllele(a, "A", "A", &annotation.Known{Frequencies: frequencies})
		r.known.collect(known, a)

		got := ""
		for _, c := range knownColumns() {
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

func TestAlleleIsAsCommonAsInItsCommonestProject(t *testing.T) {
	var k annotation.Known
	for _, f := range []float64{0.001, 0.2, 0.002} {
		k.Frequencies = append(k.Frequencies, annotation.Frequency{Population: vcffreq.Overall, Allele: "A", Frequency: f})
	}

	a, d := &allele{number: 1}, &colocated{}
	d.addAllele(a, "A", "A", &k)
	if got := d.globalFrequency(a); got != 0.2 || d.Frequencies != nil {
		t.Errorf("the frequency is %v, and %v is reported", got, d.Frequencies)
	}
}
