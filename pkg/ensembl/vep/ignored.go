package vep

import (
	"maps"
	"regexp"
	"slices"

	"mirrornet/pkg/apispec"
	"mirrornet/pkg/ensembl"
	"mirrornet/pkg/ensembl/batch"
	"mirrornet/pkg/ensembl/vep/internal/plugin"
	"mirrornet/pkg/genomedb/annotation"
	"mirrornet/pkg/genomedb/scores"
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
func (q *request) warnOfUnknownOptions(c ensembl.Call, served []string) {
	unknown := unknownOptions(c)
	if len(unknown) == 0 {
		return
	}

	options := slices.Concat(served, plugin.Names, queryParams(c.Endpoint))

	remedy := func() string { return q.species.Core().Advice().AddScores() }
	for _, name := range unknown {
		switch {
		case slices.Contains(served, name):
		case slices.Contains(scores.Known(), name):
			q.warn(optionIgnored, "%s was ignored: this server has no score files for %[1]s. %s", name, remedy())
		case slices.Contains(plugin.Names, name):
			q.warn(optionIgnored, "%s was ignored: this server has no score files for %[1]s and cannot compute it. %s",
				name, remedy())
		case slices.Contains(plugin.CommandLine, name):
			q.warn(optionIgnored, "%s was ignored: it is an option of VEP's command line, not of this endpoint. "+
				"/openapi.json lists the options", name)
		default:
			q.warnOfMisspelling(name, options)
		}
	}
}

// warnOfMisspellings is warnOfUnknownOptions for an endpoint without plugins.
func (q *request) warnOfMisspellings(c ensembl.Call) {
	for _, name := range unknownOptions(c) {
		q.warnOfMisspelling(name, queryParams(c.Endpoint))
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

func (q *request) warnOfMisspelling(name string, options []string) {
	if meant := plugin.Meant(name, options); meant != "" {
		q.warn(optionIgnored, "%s was ignored: there is no such option. Did you mean %s?", excerpt(name), meant)
	}
}

var versionedTranscript = regexp.MustCompile(`^(ENS[A-Z]*T\d+)\.\d+$`)

// warnOfUnusedOptions names the options that their value or another option makes useless.
func (q *request) warnOfUnusedOptions(c ensembl.Call) {
	if batch.Flag(c, "transcript_id") && q.transcript == "" {
		q.warn(optionIgnored, "transcript_id was ignored: %s is not a transcript ID, so all transcripts are reported. "+
			"Give one ID, such as ENST00000288602", excerpt(batch.Option(c, "transcript_id")))
	}

	versioned := versionedTranscript.FindStringSubmatch(q.transcript)
	if versioned != nil && q.collection != annotation.RefSeq {
		q.warn(optionIgnored, "transcript_id %s has a version, and Ensembl's transcripts are selected without it. Write %s",
			q.transcript, versioned[1])
	}

	if q.choice == everything {
		if batch.Flag(c, "pick_order") {
			q.warn(optionIgnored, "pick_order was ignored: no option picks consequences. Add one, such as pick=1")
		}
		return
	}

	for _, name := range choices[q.choice:] {
		if batch.Flag(c, name) {
			q.warn(optionIgnored, "%s was ignored: %s takes precedence. Give only one of them", name, choices[q.choice-1])
		}
	}
}

// warnOfUnshifted warns if shift_genomic without shift_3prime leaves no trace in the result of an allele that could
// move. On a transcript it adds the field location.
func (an *annotator) warnOfUnshifted(v *variant, all []*consequence) {
	onTranscript := slices.ContainsFunc(all, func(c *consequence) bool { return c.transcript != nil })
	movable := func(c *consequence) bool { return c.intergenic() && c.allele.Shift(1, an.genome).Moved != 0 }

	if !onTranscript && slices.ContainsFunc(all, movable) {
		v.warn(optionIgnored, "shift_genomic was ignored: it shifts a variant only together with shift_3prime=1")
	}
}
