package datakind

import (
	"slices"
	"strings"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/genomedb/schema/coregroup"
	"mirrornet/pkg/genome/reader/genetable"
	"mirrornet/pkg/origin/ensembl"
)

// State tells whether a core database has some data, or why not.
type State int

// The states of data.
const (
	Present      State = iota
	NotLoaded          // a load could add it
	NotAtEnsembl       // Ensembl has none for the species
)

// Title returns what messages call a kind of data.
func Title(data ensembl.Data) string { return kindOf(data).title }

// IsIn reports whether the summary of a core database shows a kind of data.
func IsIn(s *genetable.Summary, data ensembl.Data) bool {
	k := kindOf(data)
	return k.isIn != nil && k.isIn(s)
}

// StateOf returns the state of a kind of data in a species' core database, or of a part of it, such as the domains of
// one analysis. isFound says whether the database has any of that.
func StateOf(s *genomedb.Species, data ensembl.Data, isFound bool) State {
	db, k := s.Core(), kindOf(data)
	hasTables := !slices.ContainsFunc(strings.Fields(k.tables), db.LacksTable)
	if isFound && hasTables {
		return Present
	}

	hasAllOfEnsembl := hasTables && !db.FromAnnotation() && !db.Advice().Sample
	if hasAllOfEnsembl || !EnsemblMayHave(s, data) {
		return NotAtEnsembl
	}
	return NotLoaded
}

// HasGenes reports whether the genes and transcripts of a core database are loaded.
func HasGenes(db *genomedb.Database) bool {
	has := func(table string) bool { return db.HasTable(table) && !db.LacksTable(table) }
	return has("gene") && has("transcript")
}

// Groups returns the groups of a core database's tables that hold some kinds of data.
func Groups(list []ensembl.Data) (groups []string) {
	for _, data := range list {
		if name, isExternal := strings.CutPrefix(string(data), externalPrefix); isExternal {
			groups = append(groups, coregroup.OfExternal(name))
		} else {
			groups = append(groups, coregroup.Of(strings.Fields(kinds[data].tables)...)...)
		}
	}
	return groups
}
