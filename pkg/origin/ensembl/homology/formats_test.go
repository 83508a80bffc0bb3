package homology

import (
	"encoding/json"
	"strings"
	"testing"

	"mirrornet/pkg/genome/bio/phylo"
	"mirrornet/pkg/genome/reader/compara"
	"mirrornet/pkg/genome/reader/compara/homology"
)

func TestScoresOfParalogues(t *testing.T) {
	h := &homology.Homology{ID: 9, Type: "gene_split", Method: homology.Paralogues, N: new(1.0), S: new(2.0),
		DN: new(3.0), DS: new(4.0), LogLikelihood: new(-5.0), GeneOrder: new(6.0), GenomeCoverage: new(7.0),
		TreeCompliant: new(1.0), HighConfidence: new(0.0),
		Source: homology.Side{Member: &compara.Member{ID: 1}, Identity: 10, Positive: 20},
		Target: homology.Side{Member: &compara.Member{ID: 2}, Identity: 30, Positive: 40}}

	x := phylo.NewOrthoXML("115")
	writeGroup(x, h)

	const want = `<paralogGroup id="9"> <score id="n" value="1" /> <score id="s" value="2" /> ` +
		`<score id="dn" value="3" /> <score id="ds" value="4" /> <score id="lnl" value="-5" /> ` +
		`<score id="dnds_ratio" value="0.75000" /> <score id="goc_score" value="6" /> ` +
		`<score id="wga_coverage" value="7.00" /> <property name="description" value="gene_split" /> ` +
		`<property name="is_tree_compliant" value="1" /> <property name="is_high_confidence" value="0" /> ` +
		`<geneRef id="1"> <score id="perc_identity" value="10" /> </geneRef> ` +
		`<geneRef id="2"> <score id="perc_identity" value="30" /> </geneRef> </paralogGroup> </orthoXML>`
	if got := strings.Join(strings.Fields(string(x.Finish())), " "); !strings.HasSuffix(got, want) {
		t.Errorf("got %s\nwant %s", got, want)
	}
}

func TestAppendedJSONFollowsTheStructTags(t *testing.T) {
	side := alignedHomologue{homologue{"a", "b", "c"}, 1, 2, 3, new(new("d")), "e", "f"}
	pairs := []fullHomology{{relation: relation{"g", new("h"), "i"}, Source: side}, {Target: side}}
	list := homologyList{[]geneHomologies{{"j", pairs}, {"k", []fullHomology{}}}}

	want, err := json.Marshal(list)
	if got := list.AppendJSON(nil); err != nil || canonical(t, got) != canonical(t, want) {
		t.Errorf("got %s\nwant %s, %v", got, want, err)
	}
}

// canonical sorts the fields of a JSON document.
func canonical(t *testing.T, document []byte) string {
	var value any
	if err := json.Unmarshal(document, &value); err != nil {
		t.Fatalf("%v in %s", err, document)
	}

	sorted, _ := json.Marshal(value)
	return string(sorted)
}
