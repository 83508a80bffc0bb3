package vep

import (
	"context"
	"fmt"
	"log/slog"
	"maps"
	"net/http"
	"reflect"
	"slices"
	"strings"
	"sync"

	"mirrornet/pkg/apispec"
	"mirrornet/pkg/effect"
	"mirrornet/pkg/ensembl"
	"mirrornet/pkg/ensembl/batch"
	"mirrornet/pkg/genomedb/scores"
)

// requestedScores is a score source that a request enables.
type requestedScores struct {
	*scores.Source
	value string // the parameter's value
}

// WithScores is like Module, but also declares a parameter for each score source. It returns an error if a parameter or
// field name is already in use.
func WithScores(sources []*scores.Source) (ensembl.Module, error) {
	module := Module(sources...)
	if len(sources) == 0 {
		return module, nil
	}
	taken := maps.Clone(ownFields())
	for _, s := range sources {
		if slices.ContainsFunc(module.Endpoints, func(e ensembl.Endpoint) bool { return declares(&e.Spec, s.Name) }) {
			return module, fmt.Errorf("%s is a parameter of /vep already: give the scores another name", s.Name)
		}
		fields := []string{s.Object}
		if s.Object == "" {
			fields = nil
			for _, o := range s.Outputs {
				fields = append(fields, o.Name)
			}
		}
		for _, name := range fields {
			if owner := taken[name]; owner != "" {
				return module, fmt.Errorf("%s has a value %s, which is already a field of %s: give it another name", s.Name,
					name, owner)
			}
			taken[name] = s.Name
		}
	}
	version := "scores:" + scores.Version(sources) // a changed spec invalidates the responses cached by edges
	for i := range module.Endpoints {
		e := &module.Endpoints[i].Spec
		if e.Group != group {
			continue
		}
		e.Tags = append(slices.Clone(e.Tags), version)
		e.Params = slices.Clone(e.Params)
		for _, s := range sources {
			e.Params = append(e.Params, param(s))
		}
	}
	return module, nil
}

// ownFields returns the built-in consequence fields, which scores must not overwrite.
var ownFields = sync.OnceValue(func() map[string]string {
	taken := map[string]string{}
	for _, of := range []any{transcriptResult{}, regulatoryResult{}, motifResult{}} {
		names(reflect.TypeOf(of), taken)
	}
	return taken
})

// names adds the JSON field names of a struct to taken.
func names(t reflect.Type, taken map[string]string) {
	for i := range t.NumField() {
		if f := t.Field(i); f.Anonymous {
			names(f.Type, taken)
		} else {
			name, _, _ := strings.Cut(f.Tag.Get("json"), ",")
			taken[name] = "the response"
		}
	}
}

func declares(e *apispec.Endpoint, name string) bool {
	return slices.ContainsFunc(e.Params, func(p apispec.Param) bool { return strings.EqualFold(p.Name, name) }) ||
		e.Body != nil && strings.EqualFold(e.Body.ListOf, name)
}

func param(s *scores.Source) apispec.Param {
	if len(s.Outputs) == 0 {
		return text(s.Name, "Include columns of "+s.Name+": comma-separated names, or ALL", "REVEL_score,LRT_pred")
	}
	var fields []string
	for _, o := range s.Outputs {
		fields = append(fields, o.Name)
	}
	where := ""
	if s.Object != "" {
		where = " in " + s.Object
	}
	return flag(s.Name, "Include scores from "+s.Name+where+": "+strings.Join(fields, ", "))
}

// scoresFor returns the score sources that a request enables.
func (m *module) scoresFor(c ensembl.Call, species, assembly string) (list []requestedScores, err error) {
	for _, s := range m.scores {
		if !batch.Flag(c, s.Name) {
			continue
		}
		if !s.Fits(species, assembly) {
			return nil, ensembl.BadRequest("This server's %s scores are for %s, not %s %s. Remove the %[1]s parameter",
				s.Name, strings.TrimSpace(s.Species+" "+s.Assembly), species, assembly)
		}
		list = append(list, requestedScores{s, batch.Option(c, s.Name)})
	}

	known := scores.Known()
	s, loaded := c.Genome.Resolve(species)
	if loaded && s.Core().SoftwareRelease() >= 116 { // REST 15.12
		known = append(slices.Clone(known), "ProtVar")

		for _, name := range []string{"gnomAD_SV", "ClinVar_SV"} {
			configured := slices.ContainsFunc(list, func(s requestedScores) bool { return s.Name == name })
			if batch.Flag(c, name) && !configured {
				return nil, ensembl.BadRequest("This server cannot match structural variants with %s. Remove that parameter", name)
			}
		}
	}

	for _, name := range known {
		if batch.Flag(c, name) && !slices.ContainsFunc(m.scores, func(s *scores.Source) bool { return s.Name == name }) {
			return nil, ensembl.BadRequest("This server has no score files for %s. Its operator can add them: origin "+
				"serve --scores FILE", name)
		}
	}
	return list, nil
}

// scored returns the requested scores of a consequence as JSON fields, each with a leading comma.
func (q *annotator) scored(ctx context.Context, v *variant, c *consequence, genome *window) (f fields, err error) {
	if len(q.scores) == 0 || c.allele.Kind != effect.Small {
		return nil, nil
	}
	if c.allele.rows == nil {
		if c.allele.rows, err = q.rows(ctx, v, c.allele, genome); err != nil {
			return nil, err
		}
	}
	target := scores.Target{Terms: c.terms, AminoAcids: c.onTranscript.AminoAcids}
	if t := c.transcript; t != nil {
		target.Transcript, target.Genes = t.ID, []string{t.Symbol, t.GeneID}
	}
	seen := map[string]bool{}
	for i, s := range q.scores {
		var values fields
		for _, v := range s.Values(c.allele.rows[i], target, s.value) {
			if s.Object == "" {
				if seen[v.Name] || ownFields()[v.Name] != "" {
					continue // a requested dbNSFP column can duplicate another field, such as CADD's
				}
				seen[v.Name] = true
			}
			values = append(ensembl.AppendText(append(values, ','), v.Name), ':')
			if v.Type == scores.Text {
				values = ensembl.AppendText(values, v.Text)
			} else {
				values = scalar(v.Text).append(values)
			}
		}
		if len(values) > 0 && s.Object != "" {
			f = append(ensembl.AppendText(append(f, ','), s.Object), ":{"...)
			values = append(values[1:], '}')
		}
		f = append(f, values...)
	}
	return f, nil
}

// rows returns the rows for an allele in each source. Score files left-align indels and HGVS shifts them right, so a
// miss is retried at the leftmost position.
func (q *annotator) rows(ctx context.Context, v *variant, a *allele, genome *window) ([][]scores.Row, error) {
	all := make([][]scores.Row, len(q.scores))
	for i, s := range q.scores {
		found, err := s.Find(ctx, v.on.Name, a.Variant)
		if err == nil && len(found) == 0 {
			if first := a.Shift(-1, genome); first.Moved != 0 {
				found, err = s.Find(ctx, v.on.Name, first)
			}
		}
		if err != nil && ctx.Err() == nil {
			slog.Error("scores cannot be read", "source", s.Name, "err", err)
			err = &ensembl.Error{Status: http.StatusServiceUnavailable, Message: "The scores of " + s.Name +
				" cannot be read at the moment. The error is logged. Retry without the " + s.Name + " parameter."}
		}
		if err != nil {
			return nil, err
		}
		all[i] = found
	}
	return all, nil
}
