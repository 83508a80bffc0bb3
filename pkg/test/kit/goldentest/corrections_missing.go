package goldentest

import (
	"net/http"
	"strings"
)

func init() {
	corrections = append(corrections, correction{"known variants that are not loaded are null", maskUnloadedKnown})

	replacements = append(replacements, replacement{"a 400 for a filter that no transcript can pass",
		func(x exchange) bool {
			return x.rec.Status == http.StatusOK && strings.Contains(errorText(x.got), "would leave no transcript")
		}, exchange.isBadRequest})
}

// maskUnloadedKnown removes our null, which is empty text in XML. The test databases have variants only of human,
// and its test cache only in some megabases.
func maskUnloadedKnown(a *answers) {
	const field = "colocated_variants"

	for _, ours := range a.ours {
		isHuman := strings.HasPrefix(ours.text("assembly_name"), "GRCh")
		lacksKnown := !isHuman || isInMissingFile(ours)
		if lacksKnown && (ours[field] == nil || ours[field] == "") {
			delete(ours, field)
		}
	}
}
