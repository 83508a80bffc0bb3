package batches

import (
	"strings"
	"testing"

	"mirrornet/pkg/protocol/apispec"
)

// These are the options for which recorded responses of GET and POST agree.
func TestOptionsThatShareResultsWithAGet(t *testing.T) {
	options := strings.Fields("expand=1 utr=1 mane=1 phenotypes=1 format=condensed genotyping_chips=1 genotypes=1 " +
		"pops=1 type=cds type=cdna type=protein mask=hard mask=soft hgvs=1 canonical=1")

	for path, want := range map[string]string{
		"/lookup/id":                 "expand=1 utr=1 format=condensed",
		"/lookup/symbol/{species}":   "expand=1",
		"/variation/{species}":       "genotyping_chips=1",
		"/archive/id":                "",
		"/sequence/id":               "type=cds",
		"/sequence/region/{species}": "mask=hard",
		"/vep/{species}/id":          "hgvs=1",
		"/vep/{species}/hgvs":        "",
	} {
		var sharing []string
		for _, option := range options {
			if RuleOf(path).SharesWithGet(apispec.ParseQuery(option)) {
				sharing = append(sharing, option)
			}
		}
		if got := strings.Join(sharing, " "); got != want {
			t.Errorf("%s: %s, want %s", path, got, want)
		}
	}
}

func TestFormsOfAVariantID(t *testing.T) {
	for id, want := range map[string]bool{"rs1": true, "COSM1": true, "COSV10": true, "rs": false, "rs1a": false,
		"xrs1": false, "CM1": false} {
		if rsID(id) != want {
			t.Errorf("%s: want %v", id, want)
		}
	}
}
