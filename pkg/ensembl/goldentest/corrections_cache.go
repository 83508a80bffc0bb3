package goldentest

import (
	"net/http"
	"slices"
	"strings"
)

const lacksTranscripts = "VEP cache lacks the transcripts"

func init() {
	const name = "a variant in a missing file of the VEP cache gets no consequences"
	corrections = append(corrections, correction{name, maskMissingFiles})

	replacements = append(replacements, replacement{"a 400 for a variant in a missing file of the VEP cache",
		func(x exchange) bool {
			isRefused := x.got.Code != http.StatusOK && strings.Contains(x.got.Body.String(), lacksTranscripts)
			return x.rec.Status == http.StatusOK && isRefused
		}, func(x exchange) bool { return x.got.Code == http.StatusBadRequest }})
}

// maskMissingFiles removes both results of such a variant. The Perl server mostly calls it intergenic.
func maskMissingFiles(a *answers) {
	a.ours = slices.DeleteFunc(a.ours, func(ours object) bool {
		i := a.recordedFor(ours)
		if i < 0 || !strings.Contains(whyNotAnnotated(ours), lacksTranscripts) {
			return false
		}

		a.recorded = slices.Delete(a.recorded, i, i+1)
		return true
	})
}
