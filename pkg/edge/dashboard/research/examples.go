package research

import (
	"encoding/json"
	"net/url"
	"strings"

	"mirrornet/pkg/edge/display"
	"mirrornet/pkg/protocol/apidoc"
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
	return list
}

// VariantList is a text for the page Annotate, and the species of its variants.
type VariantList struct{ Species, Text string }

// AnnotateExample returns variants in several notations that this server can annotate, or nil.
func (v *View) AnnotateExample() *VariantList {
	species := v.exampleValue("vep_region_post", "species")
	if species == "" || v.Offline() {
		return nil
	}

	var body struct{ Variants []string }
	err := json.Unmarshal([]byte(v.Endpoint("vep_region_post").Examples[0].Body), &body)
	if err != nil || len(body.Variants) == 0 {
		return nil
	}

	// An rsID is left out, because a mirror may have to send it to its upstream.
	lines := body.Variants
	if name := v.exampleValue("vep_hgvs_get", "hgvs_notation"); name != "" {
		lines = append(lines, name)
	}
	return &VariantList{species, strings.Join(lines, "\n")}
}

// ExampleSpecies returns the species of the examples, or "".
func (v *View) ExampleSpecies() string { return v.exampleValue("overlap_region", "species") }

// CardExample returns the path whose response a card of the home page shows, or "". A mirror spares its upstream.
func (v *View) CardExample(endpoint string) string {
	e := v.Endpoint(endpoint)
	isMirror := v.Offline() || v.visit.Catalogue.Upstream != nil
	if isMirror || !display.Works(e) || len(e.Examples) == 0 {
		return ""
	}

	path, _, _ := strings.Cut(e.Examples[0].Target, "?")
	return path
}

// HasMart reports whether BioMart's clients can work.
func (v *View) HasMart() bool { return display.Works(v.Endpoint("biomart_query")) }

// exampleValue returns the value of a parameter in an endpoint's first example. It is "" if no example works.
func (v *View) exampleValue(endpoint, parameter string) string {
	e := v.Endpoint(endpoint)
	if !display.Works(e) {
		return ""
	}

	values := apidoc.TriedValues(e)[parameter]
	if len(values) == 0 {
		return ""
	}
	return values[0]
}
