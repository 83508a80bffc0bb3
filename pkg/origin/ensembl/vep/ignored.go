package vep

import (
	"maps"
	"regexp"
	"slices"
	"strings"

	"mirrornet/pkg/genome/reader/annotation"
	"mirrornet/pkg/genome/reader/scores"
	"mirrornet/pkg/origin/ensembl"
	"mirrornet/pkg/origin/ensembl/shared/batch"
	"mirrornet/pkg/origin/ensembl/vep/annotate"
	"mirrornet/pkg/origin/ensembl/vep/plugin"
	"mirrornet/pkg/origin/ensembl/vep/variant"
	"mirrornet/pkg/protocol/apispec"
)

// The warnings of this file depend only on what the cache key of a request holds. In particular, they do not depend on
// the order of the parameters, or on whether they are in the query or the body.

// maxUnknownOptions limits the names that one request is checked for, and so the warnings that each result repeats.
const maxUnknownOptions = 64

// unknownOptions returns the sorted names that a request turns on and its endpoint does not declare.
func unknownOptions(c ensembl.Call) []string {
	names := map[string]bool{}
	for _, v := range c.Query {
		names[v.Name] = true
	}
	for name := range c.Body {
		names[name] = true
	}

	maps.DeleteFunc(names, func(name string, _ bool) bool {
		_, declared := c.Endpoint.Param(name)
		list := c.Endpoint.Body != nil && c.Endpoint.Body.ListOf == name
		return declared || list || !batch.Flag(c, name)
	})

	sorted := slices.Sorted(maps.Keys(names))
	return sorted[:min(len(sorted), maxUnknownOptions)]
}

// warnOfUnknownOptions names the plugins that this server lacks, and the names that resemble an option. served lists
// the score sources. Other names may belong to a proxy or a browser's cache, and get no warning.
func (req *request) warnOfUnknownOptions(c ensembl.Call, served []string) {
	unknown := unknownOptions(c)
	if len(unknown) == 0 {
		return
	}

	options := slices.Concat(served, plugin.Names, queryParams(c.Endpoint))

	remedy := func() string { return req.data.Species.Core().Advice().AddScores() }
	for _, name := range unknown {
		if slices.Contains(served, name) {
			continue
		}

		switch {
		case slices.Contains(scores.Known(), name):
			req.warn(variant.OptionIgnored, "%s was ignored: this server has no score files for %[1]s. %s",
				name, remedy())
		case slices.Contains(plugin.Names, name):
			req.warn(variant.OptionIgnored,
				"%s was ignored: this server has no score files for %[1]s and cannot compute it. %s", name, remedy())
		case slices.Contains(plugin.CommandLine, name):
			req.warn(variant.OptionIgnored,
				"%s was ignored: it is an option of VEP's command line, not of this endpoint. "+
					"/openapi.json lists the options", name)
		default:
			req.warnOfMisspelling(name, options)
		}
	}
}

// warnOfMisspellings is warnOfUnknownOptions for an endpoint without plugins.
func (req *request) warnOfMisspellings(c ensembl.Call) {
	for _, name := range unknownOptions(c) {
		req.warnOfMisspelling(name, queryParams(c.Endpoint))
	}
}

func queryParams(e *apispec.Endpoint) (names []string) {
	for _, p := range e.Params {
		if p.In == apispec.InQuery {
			names = append(names, p.Name)
		}
	}
	return names
}

func (req *request) warnOfMisspelling(name string, options []string) {
	if meant := plugin.Meant(name, options); meant != "" {
		req.warn(variant.OptionIgnored, "%s was ignored: there is no such option. Did you mean %s?",
			variant.Excerpt(name), meant)
	}
}

var versionedTranscript = regexp.MustCompile(`^(ENS[A-Z]*T\d+)\.\d+$`)

func (req *request) warnOfUnusedColumns(c ensembl.Call) {
	if c.Body != nil && batch.Flag(c, columnsParam.Name) {
		req.warn(variant.OptionIgnored, "input_columns was ignored: a JSON batch is no table. Send the table as a stream")
	}
}

// warnOfUnusedOptions names the options that their value or another option makes useless.
func (req *request) warnOfUnusedOptions(c ensembl.Call) {
	req.warnOfUnusedColumns(c)
	if batch.Flag(c, "transcript_id") && req.filter.Transcript == "" {
		req.warn(variant.OptionIgnored,
			"transcript_id was ignored: %s is not a transcript ID, so all transcripts are reported. "+
				"Give one ID, such as ENST00000288602", variant.Excerpt(batch.Option(c, "transcript_id")))
	}

	versioned := versionedTranscript.FindStringSubmatch(req.filter.Transcript)
	if versioned != nil && req.collection != annotation.RefSeq {
		req.warn(variant.OptionIgnored,
			"transcript_id %s has a version, and Ensembl's transcripts are selected without it. Write %s",
			req.filter.Transcript, versioned[1])
	}

	if req.annotate.Choice == annotate.Everything {
		if batch.Flag(c, "pick_order") {
			req.warn(variant.OptionIgnored,
				"pick_order was ignored: no option picks consequences. Add one, such as pick=1")
		}
		return
	}

	for _, name := range annotate.Choices[req.annotate.Choice:] {
		if batch.Flag(c, name) {
			req.warn(variant.OptionIgnored, "%s was ignored: %s takes precedence. Give only one of them", name,
				annotate.Choices[req.annotate.Choice-1])
		}
	}
}

// warn adds a warning to every result of the request.
func (req *request) warn(code variant.WarningCode, format string, args ...any) {
	req.warnings.Add(code, format, args...)
}

// warnOfMissingData tells that an upstream server could add to the results.
func (req *request) warnOfMissingData(c ensembl.Call) {
	if len(c.Missing) > 0 {
		req.warn(variant.DataMissing,
			"This result comes from local data alone, and the upstream server may have more: %s",
			strings.Join(c.Missing, ", "))
	}
}
