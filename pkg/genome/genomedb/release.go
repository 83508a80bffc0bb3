package genomedb

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"

	"mirrornet/pkg/genome/genomedb/schema/homologyschema"
)

// ReleaseKey is the meta key that marks a database built from annotation files. Its value is a release number or
// [NoRelease]. A database from a dump lacks the key, and its release is its schema version.
const ReleaseKey = "mirrornet.release"

// StatedKey is the meta key whose values list what an annotation file states, so that the loader had no need to guess
// it. Each genome that has the key has the value "genes". Earlier versions did not write it.
const StatedKey = "mirrornet.stated.v1"

// The further values of [StatedKey].
const (
	StatedCanonical          = "canonical" // by the tag Ensembl_canonical
	StatedGeneBiotypes       = "gene_biotypes"
	StatedTranscriptBiotypes = "transcript_biotypes"
)

// NoRelease names the release of a genome that has no release number.
const NoRelease = "none"

// FromAnnotation reports whether the database was built from annotation files, and not from a dump.
func (d *Database) FromAnnotation() bool { return d.MetaFirst(ReleaseKey) != "" }

// Release returns the release of the database's content, or 0 if it has no number.
func (d *Database) Release() int {
	if d.FromAnnotation() {
		return d.release
	}
	return d.SchemaVersion
}

// ReleaseName returns the release as text: a number or [NoRelease].
func (d *Database) ReleaseName() string {
	return cmp.Or(d.MetaFirst(ReleaseKey), strconv.Itoa(d.SchemaVersion))
}

// SoftwareRelease returns the release of Ensembl's software whose responses suit the database. For a genome without a
// release number, that is its schema version.
func (d *Database) SoftwareRelease() int { return cmp.Or(d.Release(), d.SchemaVersion) }

// readRelease parses the value of [ReleaseKey].
func (d *Database) readRelease() error {
	value := d.MetaFirst(ReleaseKey)
	if value == "" || value == NoRelease {
		return nil
	}

	number, err := strconv.Atoi(value)
	if err != nil || number <= 0 {
		return fmt.Errorf("%s: meta %s is %q: write a number such as 115, or %s", d.Name, ReleaseKey, value, NoRelease)
	}

	d.release = number
	return nil
}

// Release returns the main release, or 0 if it has no number. It is the highest release of the dumps. Without dumps, it
// is the release of the genome that was loaded first. Adding a genome from annotation files never changes it.
func (r *Registry) Release() int { return r.mainDatabase().Release() }

// ReleaseName returns the main release as text: a number or [NoRelease].
func (r *Registry) ReleaseName() string { return r.mainDatabase().ReleaseName() }

// SoftwareRelease is [Database.SoftwareRelease] for the main release.
func (r *Registry) SoftwareRelease() int { return r.mainDatabase().SoftwareRelease() }

// mainDatabase returns a database of the main release.
func (r *Registry) mainDatabase() *Database {
	if r.main == nil {
		return &Database{}
	}
	return r.main
}

// SearchOrder returns all species in the order that decides which of them gets a shared ID or name. Species from dumps
// come first, by name. Genomes from annotation files follow in the order of their first loads.
func (r *Registry) SearchOrder() []*Species { return slices.Clone(r.searchOrder) }

// rankSpecies sets the search order and the main release.
func (r *Registry) rankSpecies() {
	rank := func(s *Species) int {
		if s.Core().FromAnnotation() {
			return 1 + s.Core().position
		}
		return 0
	}
	r.searchOrder = slices.Clone(r.species)
	slices.SortStableFunc(r.searchOrder, func(a, b *Species) int { return cmp.Compare(rank(a), rank(b)) })

	for _, d := range r.databases {
		owner := r.byName[d.Owner]
		isAnnotated := owner != nil && owner.Core().FromAnnotation()
		if isAnnotated || d.Kind == homologyschema.Kind {
			continue
		}
		if r.main == nil || d.Release() > r.main.Release() {
			r.main = d
		}
	}

	if r.main == nil && len(r.searchOrder) > 0 {
		r.main = r.searchOrder[0].Core()
	}
}
