package goldentest

import (
	"net/http"
	"slices"
	"strings"
)

func init() {
	replacements = append(replacements, replacement{"BED has the true incomplete end and exon frames",
		func(x exchange) bool {
			isBED := x.rec.Status == http.StatusOK && x.rec.mediaType() == "text/x-bed"
			return isBED && x.rec.Method == http.MethodGet && string(x.rec.responseBody()) != x.got.Body.String() &&
				withoutCDSColumns(string(x.rec.responseBody())) == withoutCDSColumns(x.got.Body.String())
		}, exchange.isAnswer})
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
