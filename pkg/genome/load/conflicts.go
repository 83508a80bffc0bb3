package load

import (
	"fmt"
	"slices"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/genomedb/schema/chainschema"
	"mirrornet/pkg/protocol/manifest"
)

const (
	replacesNote         = "%s replaces %s"
	outdatedVariantsNote = "removed the variants of the earlier genome of %s, which came from --variants %s"
)

// mixedError refuses a dump for a species whose core database is from an annotation. The dump's rows refer to the
// sequence numbers of Ensembl's own core database.
func mixedError(dump string) error {
	return fmt.Errorf("the dump %s fits only Ensembl's own core database, not a genome from an annotation file: give "+
		"that genome another --species, or use another --db", dump)
}

func entryOf(d manifest.Database) genomedb.Entry {
	return genomedb.Entry{Name: d.Name, Owner: d.Owner, Kind: d.Kind, SchemaVersion: d.SchemaVersion}
}

// putDatabases adds databases to a manifest, and drops those that they replace or outdate. It applies the rules that
// adopt applies to a single file.
func (c *change) putDatabases(m *manifest.Manifest, added []manifest.Database, note func(string, ...any)) error {
	isAdded := map[string]bool{}
	byOwner := map[string][]genomedb.Entry{}
	for _, d := range added {
		isAdded[d.Name] = true
		byOwner[d.Owner] = append(byOwner[d.Owner], entryOf(d))
	}

	m.Databases = slices.DeleteFunc(m.Databases, func(old manifest.Database) bool {
		if isAdded[old.Name] {
			return false // Put keeps its position
		}

		siblings := byOwner[old.Owner]
		successor := slices.IndexFunc(siblings, entryOf(old).Conflicts)
		if successor >= 0 {
			note(replacesNote, siblings[successor].Name, old.Name)
		}
		return successor >= 0
	})

	for _, d := range added {
		m.Put(d)
	}
	return checkUnmixed(m)
}

func vcfNames(d manifest.Database) (names []string) {
	for _, file := range d.VariantFiles() {
		names = append(names, file.Name)
	}
	return names
}

func checkUnmixed(m *manifest.Manifest) error {
	annotated := map[string]bool{}
	for _, d := range m.Databases {
		if d.Kind == "core" && len(d.Meta[genomedb.ReleaseKey]) > 0 {
			annotated[d.Owner] = true
		}
	}

	for _, d := range m.Databases {
		isOtherDump := d.Kind != "core" && d.Kind != chainschema.Kind && d.VCF == ""
		if annotated[d.Owner] && isOtherDump {
			return mixedError(d.Name)
		}
	}
	return nil
}

// checkPlan fails early if the planned databases cannot join those of the folder.
func (c *change) checkPlan(planned []plannedDump) error {
	var added []manifest.Database
	for _, d := range planned {
		added = append(added, manifest.Database{Name: d.entry.Name, Owner: d.entry.Owner, Kind: d.entry.Kind})
	}

	trial := &manifest.Manifest{Databases: slices.Clone(c.next.Databases)}
	return c.putDatabases(trial, added, func(string, ...any) {})
}
