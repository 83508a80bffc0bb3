package overlap

import "testing"

func TestKindsOfRegulatoryFeatures(t *testing.T) {
	for description, want := range map[string]string{
		"Predicted promoter":                "promoter",
		"Predicted enhancer region":         "enhancer",
		"CTCF Binding Site":                 "CTCF_binding_site",
		"Transcription factor binding site": "TF_binding_site",
		"Open chromatin region":             "open_chromatin_region",
		"Unclassified":                      "",
	} {
		if got := kindOf(description); got != want {
			t.Errorf("%q is %q, want %q", description, got, want)
		}
	}
}
