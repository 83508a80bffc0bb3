package load

import (
	"fmt"
	"slices"
	"strings"

	"mirrornet/pkg/protocol/manifest"
)

// Select returns the names of the databases of a manifest that some species and kinds select, as in [Config]. It fails
// if one of the species has no database.
func Select(m *manifest.Manifest, species, kinds []string) (map[string]bool, error) {
	want, err := newSelection(Config{Species: species, Kinds: kinds})
	if err != nil {
		return nil, err
	}

	var all []dumpFolder
	for _, d := range m.Databases {
		all = append(all, dumpFolder{entry: entryOf(d)})
	}

	want = want.among(all)
	for i, name := range species {
		want.species[i] = preferExact(all, name, want.species[i])
		if !slices.ContainsFunc(all, func(d dumpFolder) bool { return isOf(d, want.species[i]) }) {
			return nil, fmt.Errorf("there is no species or database %q; the databases are %s", name, someNames(all))
		}
	}

	selected := map[string]bool{}
	for _, d := range all {
		if want.matches(d) {
			selected[d.entry.Name] = true
		}
	}
	return selected, nil
}

// preferExact returns name if a database has it, and otherwise its production name. A species that is really named
// "human" is not homo_sapiens.
func preferExact(all []dumpFolder, name, production string) string {
	if slices.ContainsFunc(all, func(d dumpFolder) bool { return isOf(d, name) }) {
		return name
	}
	return production
}

// someNames lists the first few databases.
func someNames(all []dumpFolder) string {
	const most = 8

	var names []string
	for _, s := range all[:min(len(all), most)] {
		names = append(names, s.entry.Name)
	}
	if len(all) > most {
		names = append(names, fmt.Sprintf("and %d more in %s", len(all)-most, manifest.Name))
	}
	return strings.Join(names, ", ")
}
