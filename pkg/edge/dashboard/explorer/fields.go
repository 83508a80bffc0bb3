package explorer

import (
	"cmp"
	"slices"
	"strings"

	"mirrornet/pkg/edge/display"
	"mirrornet/pkg/protocol/apidoc"
	"mirrornet/pkg/protocol/apispec"
)

type field struct {
	apispec.Param
	Key     string // name in the form
	List    bool   // a text area with one entry per line
	Max     int    // maximum number of entries
	Streams bool   // the endpoint has a format without that maximum
	Count   int
	Values  []string // never empty; a repeated field ends with a blank value for the next input
	Options []option
	Fault   string
	Tried   []string // values that work on the served data, which the input suggests
}

type option struct {
	Value, Text string
	Selected    bool
}

// ID returns the HTML id of the field's input.
func (f field) ID() string { return "f-" + f.Key }

// Example returns the first example that the field does not hold, or "".
func (f field) Example() string {
	isHeld := func(x string) bool { return slices.Contains(f.Values, x) }
	return cmp.Or(slices.DeleteFunc(slices.Clone(f.Examples), isHeld)...)
}

// Hint returns the description, and the words that lead to the example.
func (f field) Hint() string {
	text := cmp.Or(strings.TrimSuffix(f.Description, "."), "A value")
	switch {
	case f.Example() == "":
		return text
	case strings.ContainsAny(text, ".,;:"): // "such as" would refer to the last clause
		return text + ". Example: "
	}
	return text + ", such as "
}

func (view *endpointView) addFields(given values, submitted bool) {
	working := apidoc.TriedValues(view.E)

	add := func(f field, filled bool) {
		switch {
		case len(view.E.Examples) == 0: // the API has tried nothing
			f.Tried = f.Examples
		case len(f.Examples) > 0 && view.Works:
			f.Tried = working[f.Key]
		}
		f.Examples = apidoc.TriedFirst(f.Tried, f.Examples)
		if (f.Name == "id" || f.Name == "symbol") && len(f.Tried) > 0 {
			f.Examples = f.Tried // the server may lack the others
		}

		if submitted {
			f.Fault = f.validate()
		}
		switch {
		case f.Required:
			view.Required = append(view.Required, f)
		case filled:
			view.Filled = append(view.Filled, f)
		default:
			view.Optional = append(view.Optional, f)
		}
	}
	for _, p := range view.E.Params {
		if p.In != apispec.InQuery && !inPattern(view.E, p.Name) {
			continue
		}
		f := field{Param: p, Key: p.Name, Values: given[p.Name]}
		if len(f.Values) == 0 || (p.Repeated && f.Values[len(f.Values)-1] != "") {
			f.Values = append(slices.Clip(f.Values), "")
		}
		if !p.Repeated {
			f.Values = f.Values[:1]
		}
		f.Options = options(p, f.Values[0])
		add(f, given.first(p.Name) != "")
	}
	if view.E.Body == nil {
		return
	}
	for _, p := range view.E.Body.Fields {
		key := inBody + p.Name
		if inBoth(view.E, p.Name) {
			continue
		}
		f := field{Param: p, Key: key, Values: []string{given.first(key)},
			List: p.Repeated || p.Name == view.E.Body.ListOf}
		f.Required = f.Required || p.Name == view.E.Body.ListOf
		f.Options = options(p, f.Values[0])
		if f.List {
			f.Options, f.Count = nil, len(entries(f.Values[0]))
			if p.Name == view.E.Body.ListOf && !sendsLines(view.E, view.Format) {
				f.Max, f.Streams = view.E.Body.MaxItems, sendsLines(view.E, apispec.NDJSON)
			}
		}
		add(f, f.Values[0] != "")
	}
}

// options returns the choices of a boolean or enum field. The first choice omits the parameter.
func options(p apispec.Param, chosen string) (list []option) {
	switch {
	case p.Type == apispec.Boolean:
		def := "no (default)"
		if p.Default != "" && p.Default != "0" {
			def = "yes (default)"
		}
		list = []option{{"", def, false}, {"1", "yes (1)", false}, {"0", "no (0)", false}}
		if chosen != "" && chosen != "0" {
			chosen = "1"
		}
	case p.Type == apispec.Enum:
		list = []option{{"", "not sent", false}}
		if p.Default != "" {
			list[0].Text = p.Default + " (default)"
		}
		for _, a := range p.Allowed {
			list = append(list, option{a, a, false})
			if p.CaseBlind && strings.EqualFold(a, chosen) {
				chosen = a
			}
		}
	default:
		return nil
	}

	found := false
	for i := range list {
		list[i].Selected = list[i].Value == chosen
		found = found || list[i].Selected
	}
	if !found { // keep an invalid value from a link, so that it appears with its error
		list = append(list, option{chosen, chosen, true})
	}

	return list
}

// validate returns a message about the field's first invalid value, or "".
func (f field) validate() string {
	held := slices.DeleteFunc(slices.Clone(f.Values), func(s string) bool { return strings.TrimSpace(s) == "" })
	if len(held) == 0 {
		held = []string{""}
	}
	for _, one := range held {
		if text := f.validateValue(strings.TrimSpace(one)); text != "" {
			return text
		}
	}
	return ""
}

func (f field) tooMany() string {
	message := display.Thousands(f.Count) + " entries are too many. The limit per request is " +
		display.Thousands(f.Max) + "."
	if f.Streams {
		message += " To send any number, choose the format JSON lines."
	}
	return message
}

func (f field) validateValue(given string) string {
	hint := ""
	if len(f.Examples) > 0 {
		hint = ", such as " + f.Examples[0]
	}
	switch {
	case f.Required && f.List && f.Count == 0:
		return "Enter at least one value, one per line."
	case f.Required && given == "":
		return "Enter a value" + hint + "."
	case f.Max > 0 && f.Count > f.Max:
		return f.tooMany()
	case f.Lenient && f.Type == apispec.Integer && given != "" && !number[apispec.Integer].MatchString(given):
		return "The API would misread this value. Enter a whole number" + hint + "."
	case given == "" || f.Lenient || f.List:
		return ""
	case f.Type == apispec.Integer && !number[apispec.Integer].MatchString(given):
		return "Enter a whole number" + hint + "."
	case f.Type == apispec.Float && !number[apispec.Float].MatchString(given):
		return "Enter a number" + hint + "."
	case f.Type == apispec.Enum && !slices.ContainsFunc(f.Allowed, func(a string) bool {
		return a == given || (f.CaseBlind && strings.EqualFold(a, given))
	}):
		return "Choose one of " + strings.Join(f.Allowed, ", ") + "."
	}
	return ""
}
