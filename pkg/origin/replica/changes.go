package replica

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"time"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/genomedb/folder"
	"mirrornet/pkg/genome/load"
	"mirrornet/pkg/protocol/manifest"
	"mirrornet/pkg/util/lists"
)

// Changes tells what a publication changes for clients, and which ways back it ends.
type Changes struct {
	Species []SpeciesChange  `json:"changes"` // sorted by name
	Dropped []DroppedRelease `json:"dropped"`

	// Unchanged has each species if none changes. Such a folder may be a backup, which the replicas then go back to.
	Unchanged map[string]*SpeciesState `json:"unchanged,omitempty"`

	NewArchives     []ArchiveContent `json:"new_archives,omitempty"` // that it is the first to offer
	RetiredArchives []string         `json:"retired_archives,omitempty"`

	archives archiveOffer
}

// SpeciesChange describes a species whose databases change. The cross-species databases count as the species multi.
type SpeciesChange struct {
	Species string        `json:"species"`
	Kinds   []string      `json:"kinds"`  // of the databases that come, go or change
	Before  *SpeciesState `json:"before"` // nil if the species is new
	After   *SpeciesState `json:"after"`  // nil if it is removed
}

// SpeciesState describes a species in one publication.
type SpeciesState struct {
	Release      string   `json:"release"`
	Genes        *int64   `json:"genes"`         // nil without a core database, or if its file cannot tell
	VariantFiles []string `json:"variant_files"` // their names
}

// DroppedRelease is a release that a publication takes out of the history.
type DroppedRelease struct {
	Serial int64     `json:"serial"`
	Date   time.Time `json:"date"`
}

// Preview returns the changes that [Publish] would make. It writes nothing, and needs no key.
func Preview(ctx context.Context, c PublishConfig) (Changes, error) {
	snapshot, err := openPublisher(c.Dir)
	if err != nil {
		return Changes{}, err
	}
	defer snapshot.Close()

	history, err := snapshot.History()
	if err != nil {
		return Changes{}, err
	}
	if c.NoHistory && len(history.Spared) > 0 {
		return Changes{}, fmt.Errorf("--no-history would drop %d, which origin data keep has spared; leave out that flag, "+
			"or first remove that serial", history.Spared[0].Serial)
	}

	// The history's copy would lack the species that were removed since, which replicas still have.
	before, err := snapshot.Offered()
	if err != nil {
		// A new publication repairs the signed manifest, so its damage must not prevent one.
		c.Note("the last publication cannot be read, so the list of changes may be inexact; publishing repairs that")
		if history.Published != nil {
			before = history.Published.Manifest
		}
	}

	changes := Changes{Species: changedSpecies(ctx, snapshot, before), Dropped: []DroppedRelease{}}
	if len(changes.Species) == 0 {
		changes.Unchanged = map[string]*SpeciesState{}
		for owner, databases := range byOwner(before) {
			changes.Unchanged[owner] = stateOf(ctx, snapshot, databases)
		}
	}

	for _, r := range history.LostByPublishing(snapshot.Manifest, !c.NoHistory) {
		changes.Dropped = append(changes.Dropped, DroppedRelease{r.Serial, r.Date})
	}

	changes.archives, err = planArchiveOffer(ctx, c.Dir, c.Note)
	if err != nil {
		return Changes{}, err
	}

	changes.RetiredArchives = changes.archives.retired
	for _, a := range changes.archives.added {
		changes.NewArchives = append(changes.NewArchives, ContentOf(a))
	}
	return changes, nil
}

// changedSpecies compares a folder with its publication, which may be nil.
func changedSpecies(ctx context.Context, s *folder.Snapshot, published *manifest.Manifest) []SpeciesChange {
	before, after := byOwner(published), byOwner(s.Manifest)
	owners := slices.AppendSeq(slices.Collect(maps.Keys(before)), maps.Keys(after))

	changes := []SpeciesChange{}
	for _, owner := range lists.SortedSet(owners) {
		kinds := slices.Concat(kindsOnlyIn(before[owner], after[owner]), kindsOnlyIn(after[owner], before[owner]))
		if len(kinds) == 0 {
			continue
		}

		changes = append(changes, SpeciesChange{Species: owner, Kinds: lists.SortedSet(kinds),
			Before: stateOf(ctx, s, before[owner]), After: stateOf(ctx, s, after[owner])})
	}
	return changes
}

func byOwner(m *manifest.Manifest) map[string][]manifest.Database {
	if m == nil {
		return nil
	}

	owned := map[string][]manifest.Database{}
	for _, d := range m.Databases {
		owned[d.Owner] = append(owned[d.Owner], d)
	}
	return owned
}

// kindsOnlyIn returns the kinds of those databases whose files the others lack.
func kindsOnlyIn(databases, others []manifest.Database) (kinds []string) {
	for _, d := range databases {
		isSame := func(other manifest.Database) bool { return slices.Equal(other.Files(), d.Files()) }
		if !slices.ContainsFunc(others, isSame) {
			kinds = append(kinds, d.Kind)
		}
	}
	return kinds
}

// stateOf describes the databases of one species. It returns nil if there are none.
func stateOf(ctx context.Context, s *folder.Snapshot, databases []manifest.Database) *SpeciesState {
	if len(databases) == 0 {
		return nil
	}

	state := &SpeciesState{Release: genomedb.ReleaseOf(databases[0]), VariantFiles: []string{}}
	for _, d := range databases {
		if d.Kind == "core" {
			state.Release, state.Genes = genomedb.ReleaseOf(d), genesOf(ctx, d, s.Path(d.File))
		}
		for _, vcf := range d.VariantFiles() {
			state.VariantFiles = append(state.VariantFiles, vcf.Name)
		}
	}
	return state
}

// genesKey is the key of a published manifest's meta values that has a core database's number of genes. The next
// publication reads it there, because a removal or a load may have deleted the file by then. No meta table has the key.
const genesKey = "mirrornet.genes"

// genesOf returns the number of genes of a core database whose file is at path, or nil if it is unknown.
func genesOf(ctx context.Context, d manifest.Database, path string) *int64 {
	for _, recorded := range d.Meta[genesKey] {
		genes, err := strconv.ParseInt(recorded, 10, 64)
		if err == nil {
			return &genes
		}
	}

	// A database without the table can be published all the same.
	genes, err := load.CountGenes(ctx, path, d.Name)
	if err != nil {
		return nil
	}
	return &genes
}

// recordGenes gives the core databases of m their [genesKey].
func recordGenes(ctx context.Context, w *folder.Writer, m *manifest.Manifest) {
	for i, d := range m.Databases {
		if d.Kind != "core" {
			continue
		}

		genes := genesOf(ctx, d, w.Path(d.File))
		if genes == nil {
			continue
		}

		// The folder's own manifest shares the map.
		meta := map[string][]string{genesKey: {strconv.FormatInt(*genes, 10)}}
		maps.Copy(meta, d.Meta)
		m.Databases[i].Meta = meta
	}
}
