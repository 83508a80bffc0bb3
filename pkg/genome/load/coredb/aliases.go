package coredb

import (
	"strconv"
	"strings"

	"mirrornet/pkg/genome/format/gff"
	"mirrornet/pkg/genome/load/generate"
)

// alias is a row of stable_id_alias: a further ID that finds a feature.
type alias struct {
	name     string
	kind     objectKind
	stableID string
}

// identity holds all IDs of a gene, transcript or protein.
type identity struct {
	kind      objectKind
	id, short gff.ID
	others    []string
}

func (d *Database) fillAliases(rows *generate.Rows) error {
	d.eachAlias(func(a alias) { rows.Add(text(a.name), text(a.kind.String()), text(a.stableID)) })
	return nil
}

// eachAlias visits the aliases of the annotation, or of the loaded database that is extended.
func (d *Database) eachAlias(visit func(alias)) {
	if d.stored != nil {
		for _, a := range d.stored.aliases {
			visit(a)
		}
		return
	}

	isShortID := map[string]bool{}
	d.eachIdentity(func(f identity) { isShortID[f.short.Name] = true })

	d.eachIdentity(func(f identity) {
		for _, name := range append(f.writtenAliases(), f.shortAliases(isShortID)...) {
			visit(alias{name, f.kind, f.id.Name})
		}
	})
}

func (d *Database) eachIdentity(visit func(identity)) {
	for _, g := range d.genes {
		visit(identity{geneKind, g.ID, g.Short, g.OtherIDs})
	}

	for _, t := range d.transcripts {
		visit(identity{transcriptKind, t.ID, t.Short, t.OtherIDs})
		if t.CDS != nil {
			visit(identity{translationKind, t.CDS.ID, t.CDS.Short, t.CDS.OtherIDs})
		}
	}
}

// writtenAliases returns the feature's further IDs in the file, with and without its version.
func (f identity) writtenAliases() (names []string) {
	for _, other := range f.others {
		names = append(names, other)

		unversioned, hasVersion := strings.CutSuffix(other, versionSuffix(f.id))
		if hasVersion && f.id.Version != 0 {
			names = append(names, unversioned)
		}
	}
	return names
}

// shortAliases returns the spellings of the feature's short ID.
func (f identity) shortAliases(isShortID map[string]bool) []string {
	if f.short.Name == "" {
		return nil
	}
	names := []string{f.short.Name}

	// Version 1 of the gene X is spelled like the transcript X.1, which has the better claim.
	versioned := f.short.Name + versionSuffix(f.short)
	if f.short.Version != 0 && !isShortID[versioned] {
		names = append(names, versioned)
	}
	return names
}

func versionSuffix(id gff.ID) string { return "." + strconv.Itoa(int(id.Version)) }
