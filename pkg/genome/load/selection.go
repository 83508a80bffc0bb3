package load

import (
	"fmt"
	"slices"
	"strings"

	"mirrornet/pkg/genome/genomedb/folder"
	"mirrornet/pkg/genome/genomedb/schema/chainschema"
	"mirrornet/pkg/genome/genomedb/schema/coregroup"
	"mirrornet/pkg/genome/genomedb/schema/homologyschema"
	"mirrornet/pkg/genome/load/organism"
)

// selection selects the databases to load.
type selection struct {
	species []string // production names, or multi
	former  []string // for each of species, its name in earlier releases, or ""
	kinds   []string
	release int
	omitted omissions
	target  string // Config.DB, for messages

	anyOntology bool // selects the ontology database with any species, because it serves them all
	collections bool // selects only collection databases
}

func newSelection(c Config) (selection, error) {
	s := selection{release: c.Release, target: c.DB, omitted: omissionsOf(c)}

	// Earlier versions read single files too, and would take the missing table for an empty one.
	if c.SkipTranscriptVariation && !folder.Is(c.DB) {
		return s, fmt.Errorf("only a data folder can leave out transcript_variation, and %s is a single file: end "+
			"--db with /", c.DB)
	}
	if c.SkipTracks && !folder.Is(c.DB) {
		return s, fmt.Errorf("--skip-tracks needs a data folder, and %s is a single file: end --db with /", c.DB)
	}

	for _, group := range c.Groups {
		if !slices.Contains(coregroup.All(), group) {
			return s, fmt.Errorf("there is no group %q: the groups are %s", group, strings.Join(coregroup.All(), ", "))
		}
	}

	for _, name := range c.Species {
		// A database's own aliases are not available before it is loaded.
		s.species = append(s.species, organism.ProductionName(databaseName(name)))
		s.former = append(s.former, organism.FormerName(databaseName(name)))
	}
	for _, kind := range c.Kinds {
		kind = databaseName(kind)
		isFromFiles := kind == chainschema.Kind || kind == homologyschema.Kind
		if !slices.Contains(kinds, kind) && !isFromFiles {
			return s, fmt.Errorf("there is no kind of database %q: the kinds are %s, %s", kind, strings.Join(kinds, ", "),
				homologyschema.Kind)
		}
		s.kinds = append(s.kinds, kind)
	}

	s.anyOntology = slices.Contains(s.kinds, "ontology")
	return s, nil
}

// hasOnly reports whether some kinds are selected, and all are among these.
func (s selection) hasOnly(kinds ...string) bool {
	hasOther := slices.ContainsFunc(s.kinds, func(kind string) bool { return !slices.Contains(kinds, kind) })
	return len(s.kinds) > 0 && !hasOther
}

// withFormerNames also selects the species under the names of earlier releases.
func (s selection) withFormerNames() selection {
	s.species = slices.DeleteFunc(slices.Concat(s.species, s.former), func(name string) bool { return name == "" })
	return s
}

// among returns the selection for some dumps. Where a species has its former name, today's means another breed.
func (s selection) among(found []dumpFolder) selection {
	s.species = slices.Clone(s.species)
	for i, former := range s.former {
		if former != "" && slices.ContainsFunc(found, func(d dumpFolder) bool { return isOf(d, former) }) {
			s.species[i] = former
		}
	}

	// An ontology database that is selected by name is the only one.
	for _, d := range found {
		if d.entry.Kind == "ontology" && s.names(d) {
			s.anyOntology = false
		}
	}
	return s
}

func (s selection) any() bool { return len(s.species)+len(s.kinds) > 0 || s.release != 0 }

func (s selection) String() string {
	var parts []string
	if len(s.species) > 0 {
		parts = append(parts, "the species "+strings.Join(s.species, " or "))
	}
	if len(s.kinds) > 0 {
		parts = append(parts, "the kind "+strings.Join(s.kinds, " or "))
	}
	if s.release != 0 {
		parts = append(parts, fmt.Sprintf("release %d", s.release))
	}
	return strings.Join(parts, " and ")
}

// matches reports whether a database is selected. An Ensembl Genomes database matches either of its release numbers. If
// the folder name has no release, the release is checked after loading.
func (s selection) matches(d dumpFolder) bool {
	if s.collections && !isCollection(d.entry.Owner) {
		return false
	}

	ofSpecies := len(s.species) == 0 || s.names(d) || (s.anyOntology && d.entry.Kind == "ontology")
	ancestral := slices.Contains(s.kinds, "ancestral") && isOf(d, "ancestral_sequences")
	ofKind := len(s.kinds) == 0 || slices.Contains(s.kinds, d.entry.Kind) || ancestral
	ofRelease := s.release == 0 || d.release == 0 || d.release == s.release || d.genomes == s.release
	return ofSpecies && ofKind && ofRelease
}

// passesOver reports whether a folder has human GRCh37 beside the release's own assembly, as in release 112. Only the
// database's name selects it.
func (s selection) passesOver(name string, siblings []string) bool {
	stem, isOld := strings.CutSuffix(name, "_37")
	return isOld && strings.HasPrefix(name, "homo_sapiens_") && slices.Contains(siblings, stem+"_38") &&
		!slices.Contains(s.species, name)
}

// names reports whether a selected species is the database's owner, or its own name.
func (s selection) names(d dumpFolder) bool {
	return slices.ContainsFunc(s.species, func(name string) bool { return isOf(d, name) })
}

// isOf reports whether species is the database's owner, or its own name.
func isOf(d dumpFolder, species string) bool {
	return d.entry.Owner == species || listedName(d.entry.Name) == listedName(species)
}

// missing returns a selected species that has no dump, or "".
func (s selection) missing(found []dumpFolder) string {
	for _, name := range s.species {
		if !slices.ContainsFunc(found, func(d dumpFolder) bool { return isOf(d, name) }) {
			return name
		}
	}
	return ""
}
