package load

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"mirrornet/pkg/genome/genomedb/schema/coregroup"
	"mirrornet/pkg/genome/genomedb/schema/loadlog"
)

// productionNames maps the owner in a folder's name to the production name in its core database's meta table.
type productionNames map[string]string

func (p productionNames) of(owner string) string { return cmp.Or(p[owner], owner) }

// summarize checks and counts the finished tables of a database. It adds a core database's species to owners.
func (l *loader) summarize(planned plannedDump, want selection, owners productionNames) (Loaded, error) {
	d := Loaded{Entry: planned.entry}
	needsRows := planned.converted == nil && d.Kind == "core" && d.Owner != "ancestral_sequences" &&
		published.MatchString(d.Name)

	var meta map[string][]string
	for _, t := range l.partial.state.Tables {
		if t.Database != d.Name || isMark(t.Table) || t.Table == coregroup.GeneObjectXrefs {
			continue
		}

		d.Tables++
		d.Rows += t.Rows
		d.Ignored += t.Ignored
		if t.Meta != nil {
			meta = t.Meta
		}

		hasFile := func(p plannedTable) bool { return p.Name == t.Table && p.has }
		emptyFile := t.Rows == 0 && slices.ContainsFunc(planned.tables, hasFile)
		mayBeEmpty := t.Table == "assembly" // a genome may store its chromosomes whole
		isRequired := slices.Contains(loadlog.RequiredTables["core"], strings.ToLower(t.Table))
		if needsRows && emptyFile && !mayBeEmpty && isRequired {
			l.note("%s: table %s has no rows; fetch its file again if it should have some", t.Database, t.Table)
		}
	}
	if planned.converted != nil { // its first load has checked it
		return d, nil
	}

	var err error
	d.SchemaVersion, err = schemaVersion(planned, meta, want)
	if err != nil {
		return d, err
	}

	names := meta[metaProduction]
	if d.Kind != "core" || len(names) == 0 {
		return d, nil
	}
	if len(names) > 1 {
		return d, fmt.Errorf("%s holds %d species (%s, %s …): %w", d.Name, len(names), names[0], names[1],
			errMultiSpecies)
	}

	owners[d.Owner] = names[0]
	return d, nil
}

// checkDistinct fails if two databases cannot be served together.
func checkDistinct(all []Loaded) error {
	byOwner := map[string][]Loaded{}
	for _, d := range all {
		for _, other := range byOwner[d.Owner] {
			if other.Conflicts(d.Entry) {
				return fmt.Errorf("%s and %s are both the %s database of %s: load one of them", other.Name, d.Name,
					d.Kind, d.Owner)
			}
		}
		byOwner[d.Owner] = append(byOwner[d.Owner], d)
	}
	return nil
}

// The keys of meta whose values the loader needs.
const (
	metaVersion    = "schema_version"
	metaProduction = "species.production_name"
)

// genomesBehind is the offset between release numbers: Ensembl Genomes 62 corresponds to Ensembl 115.
const genomesBehind = 53

// schemaVersion returns the schema version from the meta table, or 0. It must match the release in the folder name, or
// else the selected release.
func schemaVersion(planned plannedDump, meta map[string][]string, want selection) (int, error) {
	versions := meta[metaVersion]
	if len(versions) == 0 {
		return 0, nil
	}
	name := planned.entry.Name
	n, err := strconv.Atoi(strings.TrimSpace(versions[0]))
	if err != nil {
		return 0, fmt.Errorf("%s: meta schema_version is %q, and should be a number such as 115", name, versions[0])
	}
	if named := cmp.Or(planned.release, want.release); named != 0 && named != n && named+genomesBehind != n {
		return 0, fmt.Errorf("%s: meta schema_version is %d, expected release %d: the folder %s holds another "+
			"release's dump", name, n, named, planned.dir)
	}
	return n, nil
}
