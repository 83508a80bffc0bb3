package vep

import (
	"slices"
	"testing"

	"mirrornet/pkg/genomedb/annotation"
)

func TestPickPrefersTheBetterGrade(t *testing.T) {
	for _, tt := range []struct {
		criterion, code string
		bestFirst       []string
	}{
		{"appris", "appris", []string{"principal1", "principal2", "principal5", "alternative1", "alternative2", ""}},
		{"tsl", "TSL", []string{"tsl1", "tsl2 (assigned to previous version 1)", "tsl5", "tslNA"}},
	} {
		order := []criterion{criterion(slices.Index(criteria, tt.criterion))}
		graded := func(value string) *consequence {
			attributes := []annotation.Attribute{{Code: tt.code, Value: value}}
			return &consequence{transcript: &annotation.Transcript{Attributes: attributes}}
		}

		for i, value := range tt.bestFirst[1:] {
			better := graded(tt.bestFirst[i])
			if best([]*consequence{graded(value), better}, order) != better {
				t.Errorf("%q is picked before %q", value, tt.bestFirst[i])
			}
		}
	}
}
