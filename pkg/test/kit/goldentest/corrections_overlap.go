package goldentest

import (
	"encoding/json"
	"fmt"
	"net/http"
	"regexp"
	"slices"
	"strings"
)

func init() {
	replacements = append(replacements, replacement{"BED has the true incomplete end and exon frames",
		func(x exchange) bool {
			isBED := x.rec.Status == http.StatusOK && x.rec.mediaType() == "text/x-bed"
			return isBED && x.rec.Method == http.MethodGet && string(x.rec.responseBody()) != x.got.Body.String() &&
				withoutCDSColumns(string(x.rec.responseBody())) == withoutCDSColumns(x.got.Body.String())
		}, exchange.isAnswer},
		replacement{"/overlap finds a transcript that is longer than meta_coord says", exchange.addsLongTranscripts,
			exchange.isAnswer})
}

var partsOfTranscripts = regexp.MustCompile(`^/overlap/region/.*feature=(?:transcript|exon|cds)\b`)

// addsLongTranscripts reports whether we have all recorded features, and further ones.
func (ex exchange) addsLongTranscripts() bool {
	if ex.rec.Status != http.StatusOK || ex.got.Code != http.StatusOK || !partsOfTranscripts.MatchString(ex.rec.Path) {
		return false
	}

	recorded, ours := featuresIn(ex.rec.responseBody()), featuresIn(ex.got.Body.Bytes())
	isLost := func(feature string) bool { return !slices.Contains(ours, feature) }
	return len(ours) > len(recorded) && !slices.ContainsFunc(recorded, isLost)
}

// featuresIn returns the elements of a list in JSON, or the lines of another format.
func featuresIn(body []byte) (all []string) {
	var list []object
	if err := json.Unmarshal(body, &list); err != nil {
		return slices.Collect(strings.Lines(withoutCDSColumns(string(body))))
	}

	for _, feature := range list {
		all = append(all, fmt.Sprint(feature))
	}
	return all
}

// withoutCDSColumns hides which end of a CDS is incomplete, and whether an exon's frame is -1 or 0. The Perl server
// always names the 5' end, and compares the exons with a shifted CDS.
func withoutCDSColumns(bed string) (masked string) {
	const firstEnd, frames = 13, 15

	for line := range strings.Lines(bed) {
		columns := strings.Split(line, "\t")
		if len(columns) > frames {
			slices.Sort(columns[firstEnd:frames])
			columns[frames] = strings.ReplaceAll(columns[frames], "-1", "0")
		}
		masked += strings.Join(columns, "\t")
	}
	return masked
}
