package replica

import (
	"fmt"
	"slices"
	"strings"

	"mirrornet/pkg/genome/genomedb/folder"
	"mirrornet/pkg/genome/load"
	"mirrornet/pkg/protocol/manifest"
	"mirrornet/pkg/protocol/published"
)

// A pull deletes what it does not select, so a name that selects nothing must be an error. But the publisher may have
// removed a species, and its replicas run unattended. A replica's past tells the two cases apart.

// past is what a replica has held. That of any other folder is empty.
type past struct {
	held manifest.Manifest // the databases that it holds now
	gone folder.Selection  // what has selected databases that it has dropped since
}

func readPast(dir string) (p past) {
	snapshot, err := folder.Open(dir)
	if err != nil {
		return past{} // the folder is new, or the pull must mend it
	}
	defer snapshot.Close()

	for _, d := range snapshot.Manifest.Databases {
		if snapshot.IsReplica() && snapshot.Holds(d.Name) {
			p.held.Databases = append(p.held.Databases, d)
		}
	}
	p.gone = snapshot.Gone()
	return p
}

// hasLost reports whether the publisher has removed a species or a database of the replica. m lacks that name.
func (p past) hasLost(name string, m *manifest.Manifest) bool {
	held, err := load.Select(&p.held, []string{name}, nil)
	if err != nil {
		isSame := func(earlier string) bool { return load.ProductionName(earlier) == load.ProductionName(name) }
		return slices.ContainsFunc(p.gone.Species, isSame)
	}

	// A new release gives a database another name. The species is still published, so the replica must not delete it.
	for _, d := range p.held.Databases {
		succeeds := func(next manifest.Database) bool { return next.Owner == d.Owner && next.Kind == d.Kind }
		if held[d.Name] && slices.ContainsFunc(m.Databases, succeeds) {
			return false
		}
	}
	return true
}

// hadKind reports whether some kinds have selected a database of the replica.
func (p past) hadKind(kinds []string) bool {
	held, _ := load.Select(&p.held, nil, kinds) // the caller has checked the kinds
	return len(held) > 0 || slices.Equal(p.gone.Kinds, kinds)
}

// lacking returns the databases that a replica of some species and kinds does not hold. It holds the shared kinds, and
// the core database and the chains of each selected one. gone is the part of want that the publisher has removed.
func lacking(m *manifest.Manifest, want folder.Selection, before past) (
	lacks map[string]bool, gone folder.Selection, _ error) {
	var species []string
	for _, name := range want.Species {
		_, err := load.Select(m, []string{name}, nil)
		if err != nil && before.hasLost(name, m) {
			gone.Species = append(gone.Species, name)
		} else {
			species = append(species, name)
		}
	}

	selected, err := load.Select(m, species, want.Kinds)
	if err != nil {
		return nil, gone, err
	}

	// No species at all would stand for every species.
	if len(species) == 0 && len(gone.Species) > 0 {
		clear(selected)
	}

	if len(selected) == 0 {
		gone.Kinds = want.Kinds
	}
	if len(gone.Kinds) > 0 && !before.hadKind(gone.Kinds) {
		return nil, gone, fmt.Errorf("no selected database is of the kind %s", strings.Join(want.Kinds, " or "))
	}

	// A named species keeps its genes, even if the publisher has removed its only database of the selected kinds.
	named := map[string]bool{}
	if len(species) > 0 {
		named, _ = load.Select(m, species, nil) // the names have passed above
	}

	owners := map[string]bool{}
	for _, d := range m.Databases {
		if selected[d.Name] || named[d.Name] {
			owners[d.Owner] = true
		}
	}

	lacks = map[string]bool{}
	for _, d := range m.Databases {
		neededCore := (d.Kind == "core" || d.Kind == "chain") && owners[d.Owner]
		if !selected[d.Name] && !neededCore && !slices.Contains(published.SharedKinds, d.Kind) {
			lacks[d.Name] = true
		}
	}
	return lacks, gone, nil
}
