package goldentest

import (
	"encoding/json"
	"slices"
	"strings"
)

// A response of /ga4gh is one object, which the corrections get as the only result.
func init() {
	corrections = append(corrections,
		correction{"a GA4GH search by interval finds the exons that it asks for", onPage(maskPartsOfTranscripts)},
		correction{"a GA4GH page ends between positions", onPage(maskEndOfPage)},
		correction{"a GA4GH feature has its true strand", maskStrands},
		correction{"a description from a VCF header is whole", maskDescriptions},
	)
}

// page is the recorded and our response to a search.
type page struct {
	request        object
	list           string // the field of the items
	recorded, ours object
}

func onPage(mask func(page)) func(*answers) {
	return func(a *answers) {
		p := page{}
		if !strings.HasPrefix(a.rec.Path, "/ga4gh/") || a.rec.Body == nil {
			return
		}

		request, _ := decode([]byte(*a.rec.Body))
		p.request, _ = request.(map[string]any)
		p.recorded, p.ours = a.recorded[0], a.ours[0]

		for _, p.list = range []string{"features", "variants", "variantAnnotations"} {
			if _, ok := p.ours[p.list]; ok {
				mask(p)
			}
		}
	}
}

// maskPartsOfTranscripts removes our exons and coding regions, if the Perl server has found nothing.
func maskPartsOfTranscripts(p page) {
	asksForParts := p.request.has("featureTypes", "exon") || p.request.has("featureTypes", "cds")
	if asksForParts && p.request.text("parentId") == "" && len(p.recorded.list(p.list)) == 0 {
		mask(p.recorded, p.ours, p.list, "nextPageToken")
	}
}

// maskEndOfPage removes our further items at the position of the recorded token.
func maskEndOfPage(p page) {
	ours, length := p.ours.objects(p.list), len(p.recorded.list(p.list))
	if length == 0 || len(ours) <= length {
		return
	}

	token := p.recorded.text("nextPageToken")
	isElsewhere := func(item object) bool { return item.text("start") != "" && item.text("start") != token }
	if token == "" || slices.ContainsFunc(ours[length-1:], isElsewhere) {
		return
	}

	p.ours[p.list] = p.ours.list(p.list)[:length]
	mask(p.recorded, p.ours, "nextPageToken")
}

// maskStrands gives our forward features the strand that the Perl server gives to all.
func maskStrands(a *answers) {
	if !strings.HasPrefix(a.rec.Path, "/ga4gh/features/") {
		return
	}

	for _, f := range append(a.ours[0].objects("features"), a.ours[0]) {
		if f.text("strand") == "POS_STRAND" {
			f["strand"] = "NEG_STRAND"
		}
	}
}

// maskDescriptions cuts our descriptions as the Perl server does.
func maskDescriptions(a *answers) {
	if !strings.HasPrefix(a.rec.Path, "/ga4gh/variantsets/") {
		return
	}

	for _, set := range append(a.ours[0].objects("variantSets"), a.ours[0]) {
		for _, line := range set.objects("metadata") {
			text := strings.NewReplacer("<", "", ">", "").Replace(line.text("description"))
			line["description"], _, _ = strings.Cut(text, "=")
		}
	}
}

// asResults returns a JSON object as a list of one.
func asResults(body []byte) []object {
	if !json.Valid(body) {
		return nil
	}

	value, _ := decode(body)
	if fields, isObject := value.(map[string]any); isObject {
		return []object{fields}
	}
	return nil
}
