package goldentest

import (
	"net/http"
	"slices"
	"strconv"
	"strings"
)

const lacksTranscripts = "VEP cache lacks the transcripts"

func init() {
	const name = "a variant in a missing file of the VEP cache gets no consequences"
	corrections = append(corrections, correction{name, maskMissingFiles},
		correction{"a gene that extends into a missing file of the VEP cache", func(a *answers) {
			a.eachResult(maskTranscriptsOfOtherFiles)
			if len(a.recorded) == 1 && len(a.ours) == 1 { // the input of a GET can differ in its strand
				maskTranscriptsOfOtherFiles(a.recorded[0], a.ours[0])
			}
		}})

	replacements = append(replacements, replacement{"a 400 for a variant in a missing file of the VEP cache",
		func(x exchange) bool {
			isRefused := x.got.Code != http.StatusOK && strings.Contains(x.got.Body.String(), lacksTranscripts)
			return isRefused && slices.ContainsFunc(resultsOf(x.rec.responseBody()), isInMissingFile)
		}, func(x exchange) bool { return x.got.Code == http.StatusBadRequest }})
}

// isInMissingFile reports whether a recorded result reaches beyond the megabases that the test cache has.
func isInMissingFile(recorded object) bool {
	megabases := map[string][]int{"4": {32}, "6": {1}, "7": {34, 86}, "8": {60}}[recorded.text("seq_region_name")]

	return slices.ContainsFunc([]string{"start", "end"}, func(field string) bool {
		position, err := strconv.Atoi(recorded.text(field))
		return err == nil && !slices.Contains(megabases, (position-1)/cacheInterval)
	})
}

// maskTranscriptsOfOtherFiles removes the transcripts that only our result has, if the cache lacks a file of
// transcripts there. The Perl server finds them only if another variant of the batch loads their file.
func maskTranscriptsOfOtherFiles(recorded, ours object) {
	const list = "transcript_consequences"
	if isInMissingFile(recorded) && len(recorded.list(list)) == 0 && len(ours.list(list)) > 0 {
		mask(recorded, ours, list, "intergenic_consequences", "most_severe_consequence")
	}
}

// maskMissingFiles removes both results of such a variant. The Perl server mostly calls it intergenic.
func maskMissingFiles(a *answers) {
	a.ours = slices.DeleteFunc(a.ours, func(ours object) bool {
		i := a.recordedFor(ours)
		if i < 0 || !strings.Contains(whyNotAnnotated(ours), lacksTranscripts) || !isInMissingFile(a.recorded[i]) {
			return false
		}

		a.recorded = slices.Delete(a.recorded, i, i+1)
		return true
	})
}
