package vep

import (
	"cmp"
	"fmt"
	"maps"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"sync"

	"mirrornet/pkg/genome/reader/scores"
	"mirrornet/pkg/origin/ensembl"
	"mirrornet/pkg/origin/ensembl/shared/batch"
	"mirrornet/pkg/origin/ensembl/shared/spec"
	"mirrornet/pkg/origin/ensembl/vep/annotate"
	"mirrornet/pkg/origin/ensembl/vep/result"
	"mirrornet/pkg/origin/ensembl/vep/varfile"
	"mirrornet/pkg/origin/ensembl/vep/variant"
	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/util/lists"
)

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
	for _, of := range []any{result.Transcript{}, result.Regulatory{}, result.Motif{}} {
		names(reflect.TypeOf(of), taken)
	}

	for _, field := range computed {
		delete(taken, field)
	}
	return taken
})

// names adds the JSON field names of a struct to taken.
func names(t reflect.Type, taken map[string]string) {
	for f := range t.Fields() {
		if f.Anonymous {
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
func (m *module) scoresFor(c ensembl.Call, req *request) (list []annotate.RequestedScores) {
	useless := m.scoresForOthers(c, req.data.Species.Name, req.data.Version)

	for _, s := range m.scores {
		switch {
		case slices.Contains(useless, s.Name):
			req.warn(variant.OptionIgnored, "%s was ignored: this server's scores are for %s, not %s %s. %s", s.Name,
				strings.TrimSpace(s.Species+" "+s.Assembly), req.data.Species.Name, req.data.Version,
				req.data.Species.Core().Advice().AddScores())
		case batch.Flag(c, s.Name) && s.Fits(req.data.Species.Name, req.data.Version):
			list = append(list, req.readScoreOption(s, batch.Option(c, s.Name)))
		}
	}

	renameTakenFields(list)
	return list
}

// renameTakenFields puts the source's name before each chosen column that is named like another field, as in
// dbnsfp_sift_score.
func renameTakenFields(list []annotate.RequestedScores) {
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
		s.Renamed = map[string]string{}

		for _, column := range s.Chosen {
			field := strings.ToLower(column)
			if cmp.Or(ownFields()[field], owners[field], s.Name) == s.Name {
				owners[field] = s.Name
			} else {
				s.Renamed[field] = strings.ToLower(s.Name) + "_" + field
			}
		}
	}
}

// covers maps the values of a parameter for structural variants to scores.Query's Cover.
var covers = map[string]int{"1": 80, "80": 80, "90": 90, "100": 100, "exact": 0}

// readScoreOption parses the value of a source's parameter, and warns of the parts that have no effect.
func (req *request) readScoreOption(s *scores.Source, value string) annotate.RequestedScores {
	r := annotate.RequestedScores{Source: s, Value: value}

	switch {
	case s.PerVariant():
		var valid bool
		r.Cover, valid = covers[value]
		if !valid {
			r.Cover = covers["1"]
			req.warn(variant.OptionIgnored,
				"The value %s of %s was ignored, and 80 was used. Write 80, 90, 100 or exact",
				variant.Excerpt(value), s.Name)
		}

	case len(s.Outputs) == 0:
		var unknown []string
		r.Chosen, unknown = s.Requested(value)
		if len(unknown) > 0 {
			req.warn(variant.OptionIgnored, "%s has no column %s. List the names of its columns, or write %[1]s=ALL",
				s.Name, variant.Excerpt(strings.Join(unknown, ",")))
		}

	case strings.Contains(value, "="):
		req.warn(variant.OptionIgnored,
			"The arguments %s of %s were ignored: this server's settings select its rows and columns. "+
				"Write %[2]s=1", variant.Excerpt(value), s.Name)
	}
	return r
}

// setScoreColumns names the columns of the requested sources. Values of the same name share a column. A chosen column
// that has the exact name of another column gets its source's name first, as in dbNSFP_TSL. One of --custom
// replaces the other column.
func (req *request) setScoreColumns() {
	if len(req.plugins.Scores) == 0 {
		return
	}

	p := &req.plugins
	req.local.Tables.start(p.Scores)

	owners := map[string]string{}
	for _, name := range req.outputOptions().ColumnNames(&req.data) {
		owners[name] = "the response"
	}
	for _, s := range p.Scores {
		for n := range s.Outputs {
			owners[s.Column(n)] = s.Name
		}
	}

	indexes := map[string]int{}
	add := func(s *annotate.RequestedScores, own, name, value string) {
		name = notInColumns.ReplaceAllString(name, "_")

		if s.Custom() && varfile.IsOwnColumn(name) {
			name = "custom_" + name
		}

		req.local.Tables.nameColumn(s, own, name)

		key := name
		if s.Custom() {
			key = "custom:" + name
			req.replacedColumns = append(req.replacedColumns, name)
		}

		index, ok := indexes[key]
		if !ok {
			index = len(p.ScoreColumns)
			indexes[key], p.ScoreColumns = index, append(p.ScoreColumns, name)
		}
		s.Columns = append(s.Columns, annotate.ScoreColumn{Index: index, Value: value})
	}

	for i := range p.Scores {
		s := &p.Scores[i]
		for n, o := range s.Outputs {
			if name := s.Column(n); name != "" {
				add(s, name, name, o.Name)
			}
		}

		for _, own := range lists.DistinctBy(slices.Clone(s.Chosen), strings.ToLower) { // values are named in lower case
			name := own
			if cmp.Or(owners[name], s.Name) == s.Name && !varfile.IsOwnColumn(name) {
				owners[name] = s.Name
			} else {
				name = s.Name + "_" + name
			}
			add(s, own, name, strings.ToLower(own))
		}
	}
}

// notInColumns matches what would break the list of columns in a VCF header.
var notInColumns = regexp.MustCompile(`[^\w.+()-]`)

// computed maps the options that need no table to their fields. A table may take the place of each.
var computed = map[string]string{"Blosum62": "blosum62", "NMD": "nmd", "ga4gh_vrs": "ga4gh_vrs"}

// preparePlugins selects the plugins of a request, and warns of the options that will have no effect.
func (m *module) preparePlugins(c ensembl.Call, req *request) {
	req.plugins.Scores = m.scoresFor(c, req)

	on := func(name string) bool {
		replaced := slices.ContainsFunc(req.plugins.Scores, func(s annotate.RequestedScores) bool {
			return s.Name == name || slices.Contains(fieldsOf(s.Source), computed[name])
		})
		return batch.Flag(c, name) && !replaced
	}
	req.plugins.Blosum = on("Blosum62")
	req.plugins.NMD = on("NMD")
	req.plugins.VRS = on("ga4gh_vrs")

	req.warnOfUnknownOptions(c, m.scoreNames())
	req.warnOfUnusedOptions(c)
}
