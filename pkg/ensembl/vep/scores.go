package vep

import (
	"cmp"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strings"
	"sync"

	"mirrornet/pkg/apispec"
	"mirrornet/pkg/ensembl"
	"mirrornet/pkg/ensembl/batch"
	"mirrornet/pkg/ensembl/internal/spec"
	"mirrornet/pkg/genomedb/scores"
	"mirrornet/pkg/internal/lists"
)

// requestedScores is a score source that a request enables.
type requestedScores struct {
	*scores.Source
	value   string            // the parameter's value
	chosen  []string          // the table's columns that value lists, if the source lets requests choose
	renamed map[string]string // the JSON fields of the chosen columns whose own names are taken
	cover   int               // see scores.Query
	columns []scoreColumn
}

// WithScores is like Module, but also declares a parameter for each score source. It returns an error if a parameter or
// field name is already in use.
func WithScores(sources []*scores.Source) (ensembl.Module, error) {
	module := Module(sources...)
	if len(sources) == 0 {
		return module, nil
	}
	if err := checkNames(module, sources); err != nil {
		return module, err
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
			if _, declared := e.Param(s.Name); !declared {
				e.Params = append(e.Params, param(s))
			}
		}
	}
	return module, nil
}

// checkNames reports a source whose parameter or fields are in use. Sources of one parameter may share fields.
func checkNames(module ensembl.Module, sources []*scores.Source) error {
	taken := maps.Clone(ownFields())
	for _, s := range sources {
		if slices.ContainsFunc(module.Endpoints, func(e ensembl.Endpoint) bool { return declares(&e.Spec, s.Name) }) {
			return fmt.Errorf("%s is a parameter of /vep already: give the scores another name", s.Name)
		}

		for _, name := range fieldsOf(s) {
			if owner := taken[name]; owner != "" && owner != s.Name {
				return fmt.Errorf("%s has a value %s, which is already a field of %s: give it another name", s.Name, name,
					owner)
			}
			taken[name] = s.Name
		}
	}
	return nil
}

// fieldsOf returns the fields that a source adds to consequences.
func fieldsOf(s *scores.Source) (fields []string) {
	switch {
	case s.PerVariant():
		return nil
	case s.Object != "":
		return []string{s.Object}
	}

	for _, o := range s.Outputs {
		fields = append(fields, o.Name)
	}
	return fields
}

// ownFields returns the built-in consequence fields, which scores must not overwrite.
var ownFields = sync.OnceValue(func() map[string]string {
	taken := map[string]string{}
	for _, of := range []any{transcriptResult{}, regulatoryResult{}, motifResult{}} {
		names(reflect.TypeOf(of), taken)
	}

	for _, field := range computed {
		delete(taken, field)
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

// declares reports whether an endpoint has a parameter of that name, in any case, that no table can replace.
func declares(e *apispec.Endpoint, name string) bool {
	same := func(p apispec.Param) bool { return strings.EqualFold(p.Name, name) && computed[p.Name] == "" }
	return slices.ContainsFunc(e.Params, same) || (e.Body != nil && strings.EqualFold(e.Body.ListOf, name))
}

func param(s *scores.Source) apispec.Param {
	if s.PerVariant() {
		return spec.Query(s.Name,
			"Include the variants of "+s.Name+" that are covered to this percentage: 80, 90, 100 or exact",
			"80")
	}
	if len(s.Outputs) == 0 {
		return spec.Query(s.Name, "Include columns of "+s.Name+": comma-separated names, or ALL", "REVEL_score,LRT_pred")
	}
	var fields []string
	for _, o := range s.Outputs {
		fields = append(fields, o.Name)
	}
	where := ""
	if s.Object != "" {
		where = " in " + s.Object
	}
	return spec.Flag(s.Name, "Include scores from "+s.Name+where+": "+strings.Join(fields, ", "))
}

// scoreNames returns the parameters of the score sources.
func (m *module) scoreNames() (names []string) {
	for _, s := range m.scores {
		names = lists.AppendNew(names, s.Name)
	}
	return names
}

// scoresForOthers returns the parameters of a request whose tables are all for other genomes.
func (m *module) scoresForOthers(c ensembl.Call, species, assembly string) []string {
	return slices.DeleteFunc(m.scoreNames(), func(name string) bool {
		fits := func(s *scores.Source) bool { return s.Name == name && s.Fits(species, assembly) }
		return !batch.Flag(c, name) || computed[name] != "" || slices.ContainsFunc(m.scores, fits)
	})
}

// scoresFor returns the score sources that a request enables.
func (m *module) scoresFor(c ensembl.Call, q *request) (list []requestedScores) {
	useless := m.scoresForOthers(c, q.species.Name, q.version)

	for _, s := range m.scores {
		switch {
		case slices.Contains(useless, s.Name):
			q.warn(optionIgnored, "%s was ignored: this server's scores are for %s, not %s %s. %s", s.Name,
				strings.TrimSpace(s.Species+" "+s.Assembly), q.species.Name, q.version, q.species.Core().Advice().AddScores())
		case batch.Flag(c, s.Name) && s.Fits(q.species.Name, q.version):
			list = append(list, q.readScoreOption(s, batch.Option(c, s.Name)))
		}
	}

	renameTakenFields(list)
	return list
}

// renameTakenFields puts the source's name before each chosen column that is named like another field, as in
// dbnsfp_sift_score.
func renameTakenFields(list []requestedScores) {
	owners := map[string]string{}
	for _, field := range computed {
		owners[field] = "the response"
	}
	for _, s := range list {
		for _, field := range fieldsOf(s.Source) {
			owners[field] = s.Name
		}
	}

	for i := range list {
		s := &list[i]
		s.renamed = map[string]string{}

		for _, column := range s.chosen {
			field := strings.ToLower(column)
			if cmp.Or(ownFields()[field], owners[field], s.Name) == s.Name {
				owners[field] = s.Name
			} else {
				s.renamed[field] = strings.ToLower(s.Name) + "_" + field
			}
		}
	}
}

// covers maps the values of a parameter for structural variants to scores.Query's Cover.
var covers = map[string]int{"1": 80, "80": 80, "90": 90, "100": 100, "exact": 0}

// readScoreOption parses the value of a source's parameter, and warns of the parts that have no effect.
func (q *request) readScoreOption(s *scores.Source, value string) requestedScores {
	r := requestedScores{Source: s, value: value}

	switch {
	case s.PerVariant():
		var valid bool
		r.cover, valid = covers[value]
		if !valid {
			r.cover = covers["1"]
			q.warn(optionIgnored, "The value %s of %s was ignored, and 80 was used. Write 80, 90, 100 or exact",
				excerpt(value), s.Name)
		}

	case len(s.Outputs) == 0:
		var unknown []string
		r.chosen, unknown = s.Requested(value)
		if len(unknown) > 0 {
			q.warn(optionIgnored, "%s has no column %s. List the names of its columns, or write %[1]s=ALL", s.Name,
				excerpt(strings.Join(unknown, ",")))
		}

	case strings.Contains(value, "="):
		q.warn(optionIgnored, "The arguments %s of %s were ignored: this server's settings select its rows and columns. "+
			"Write %[2]s=1", excerpt(value), s.Name)
	}
	return r
}
