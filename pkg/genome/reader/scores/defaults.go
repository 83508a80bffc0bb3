package scores

import (
	"cmp"
	_ "embed"
	"maps"
	"slices"
	"strings"
	"sync"

	"go.yaml.in/yaml/v4"

	"mirrornet/pkg/util/lists"
)

var (
	//go:embed known.yaml
	knownYAML []byte
	//go:embed layouts.yaml
	layoutsYAML []byte
)

// known and layouts return the defaults of their files by lower-case name.
var (
	known   = sync.OnceValue(func() map[string]settings { return readDefaults(knownYAML) })
	layouts = sync.OnceValue(func() map[string]settings { return readDefaults(layoutsYAML) })
)

func readDefaults(data []byte) map[string]settings {
	root, err := parse(data)
	if err != nil {
		panic(err)
	}

	all := map[string]settings{}
	err = fields(root, "", func(name string, _, n *yaml.Node) error {
		s := settings{name: name, cells: map[string]cell{}}
		err := s.read(n)
		all[strings.ToLower(name)] = s.withoutLines()
		return err
	})
	if err != nil { // unreachable: the file is embedded and tested
		panic(err)
	}
	return all
}

// defaultsFor returns the settings that an operator's own settings add to. They follow from the name or the option.
func defaultsFor(own settings) settings {
	for _, name := range []string{own.name, own.option.text} {
		s, ok := known()[strings.ToLower(name)]
		if !ok && len(own.values) == 0 && !own.any {
			s, ok = layouts()[strings.ToLower(name)]
		}
		if !ok {
			continue
		}

		if name != own.name {
			s.name = own.name
		}
		s.cells = maps.Clone(s.cells)
		return s
	}
	return settings{name: own.name, cells: map[string]cell{}}
}

// withoutLines returns a copy without line numbers, so that errors never cite lines of the defaults.
func (s settings) withoutLines() settings {
	s.cells, s.values = maps.Clone(s.cells), slices.Clone(s.values)
	for name, c := range s.cells {
		c.column.line = 0
		s.cells[name] = c
	}
	for i := range s.values {
		s.values[i].column.line = 0
	}

	s.only, s.skip = slices.Clone(s.only), slices.Clone(s.skip)
	for _, filters := range [][]filter{s.only, s.skip} {
		for i := range filters {
			filters[i].column.line = 0
		}
	}

	s.object.line = 0
	s.option.line = 0
	s.attributes.line = 0
	return s
}

// Known returns the parameters of the sources that have default columns.
func Known() []string { return knownNames() }

var knownNames = sync.OnceValue(func() (names []string) {
	for _, defaults := range []map[string]settings{known(), layouts()} {
		for _, s := range defaults {
			names = append(names, cmp.Or(s.option.text, s.name))
		}
	}

	return lists.SortedSet(names)
})
