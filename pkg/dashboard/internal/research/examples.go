package research

import (
	"net/url"
	"strings"

	"mirrornet/pkg/dashboard/internal/display"
	"mirrornet/pkg/internal/tried"
)

// Example is a text for the search box, and the page that it opens.
type Example struct{ Text, Link string }

// exampleSources lists the parameters whose values the search box understands, and the page of each.
var exampleSources = []struct{ endpoint, parameter, page string }{
	{"lookup_symbol", "symbol", "gene"},
	{"vep_id_get", "id", "variant"},
	{"vep_hgvs_get", "hgvs_notation", "variant"},
	{"overlap_region", "region", "interval"},
}

// Examples returns texts that the search box finds on this server. They come from the catalogue, whose examples the
// origin has tried on its data. An offline mirror has none, because it may not have stored them.
func (v *View) Examples() (list []Example) {
	if v.Offline() {
		return nil
	}

	for _, source := range exampleSources {
		text := v.exampleValue(source.endpoint, source.parameter)
		if text == "" {
			continue
		}

		species := v.exampleValue(source.endpoint, "species")
		query := source.page + "=" + url.QueryEscape(text) + "&species=" + url.QueryEscape(species)
		list = append(list, Example{text, v.Prefix + "/?" + strings.ReplaceAll(query, "%3A", ":")})
	}

	switch {
	case display.Works(v.Endpoint("assembly_map")):
		list = append(list, Example{"liftover", v.Prefix + "/?endpoint=assembly_map"})
	case display.Works(v.Endpoint("sequence_region")):
		list = append(list, Example{"fasta", v.Prefix + "/?endpoint=sequence_region"})
	}
	return list
}

// exampleValue returns the value of a parameter in an endpoint's first example. It is "" if no example works.
func (v *View) exampleValue(endpoint, parameter string) string {
	e := v.Endpoint(endpoint)
	if !display.Works(e) {
		return ""
	}

	values := tried.Values(e)[parameter]
	if len(values) == 0 {
		return ""
	}
	return values[0]
}
