package phenotype

import (
	"encoding/json"
	"strings"
	"testing"

	"mirrornet/pkg/genome/reader/phenotype"
)

func TestAttributesOfAnAnnotation(t *testing.T) {
	details := phenotype.Details{Submitters: []string{"k", "l"}, Attributes: map[string]string{
		"associated_gene": "A", "beta_coef": "B", "clinvar_clin_sig": "Benign", "external_id": "D", "MIM": "F",
		"odds_ratio": "G", "p_value": "H", "pubmed_id": "1,2", "review_status": "I", "risk_allele": "J", "other": "M",
	}}
	const always = `{"associated_gene":"A","beta_coefficient":"B","clinical_significance":"benign","external_id":"D",` +
		`"external_reference":"E","MIM":"F","odds_ratio":"G","p_value":"H",`

	for o, rest := range map[options]string{
		{}:                 `"risk_allele":"J"}`,
		{pubmed: true}:     `"pubmed_ids":["PMID:1","PMID:2"],"risk_allele":"J"}`,
		{review: true}:     `"review_status":"I","risk_allele":"J"}`,
		{submitters: true}: `"risk_allele":"J","submitter_names":["k","l"]}`,
	} {
		got, err := json.Marshal(o.attributes(&phenotype.Annotation{Study: "E"}, details))
		if string(got) != always+rest {
			t.Errorf("%+v: got %s, %v; want %s", o, got, err, always+rest)
		}
	}
}

func TestObjectsAndTheirPhenotypesAreInOrder(t *testing.T) {
	var all []*phenotype.Annotation
	for word := range strings.FieldsSeq("y:c x:b y:a x:A y:B") {
		object, description, _ := strings.Cut(word, ":")
		all = append(all, &phenotype.Annotation{Object: object, Description: &description})
	}

	var got string
	for _, group := range grouped(all) {
		got += group[0].Object + ":"
		for _, a := range group {
			got += *a.Description
		}
	}
	if want := "y:aBcx:Ab"; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}
