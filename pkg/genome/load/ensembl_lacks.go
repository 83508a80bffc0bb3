package load

import (
	"context"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"

	"mirrornet/pkg/genome/bio/knownspecies"
	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/genomedb/schema/loadlog"
	"mirrornet/pkg/protocol/manifest"
)

// ensemblLacks holds the kinds of database that Ensembl does not have for a species, by the name of its core database.
type ensemblLacks map[string][]string

// releaseDumps matches the path of the folder that has all dumps of a release, or of one of its divisions.
var releaseDumps = regexp.MustCompile(`/(release-\d+|current)(/[a-z]+)?[/_]mysql/?$`)

// alwaysWithVariants lists species that have a variation database in every release.
var alwaysWithVariants = []string{"homo_sapiens", "mus_musculus"}

// addListing adds what the names in a folder tell about the selected species. place is its URL or absolute path.
//
// Download programs give a few chosen dumps the site's layout too, so a local folder tells nothing.
func (e ensemblLacks) addListing(place string, names []string, want selection) {
	if !isSite(place) || !releaseDumps.MatchString(place) {
		return
	}

	var cores []genomedb.Entry
	kindsOf := map[string][]string{}
	hasOptionalKinds := false
	want.kinds = []string{"core"}

	for _, name := range names {
		entry, release, genomes, err := identify(name, name, "")
		if err != nil || entry.Owner == "ancestral_sequences" {
			continue
		}

		kindsOf[entry.Owner] = append(kindsOf[entry.Owner], entry.Kind)
		hasOptionalKinds = hasOptionalKinds || slices.Contains(loadlog.OptionalKinds, entry.Kind)
		if want.matches(dumpFolder{entry: entry, release: release, genomes: genomes}) {
			cores = append(cores, entry)
		}
	}

	// Each release has more than genes, so someone has copied only those.
	if !hasOptionalKinds {
		return
	}

	for _, species := range alwaysWithVariants {
		isPartialCopy := kindsOf[species] != nil && !slices.Contains(kindsOf[species], "variation")
		if isPartialCopy {
			return
		}
	}

	for _, core := range cores {
		isCopiedInPart := knownspecies.HasVariants(core.Owner) && !slices.Contains(kindsOf[core.Owner], "variation")
		if isCopiedInPart {
			continue
		}

		e[core.Name] = optionalKinds(func(kind string) bool {
			return !slices.Contains(kindsOf[core.Owner], kind)
		})
	}
}

// optionalKinds returns those of [loadlog.OptionalKinds] that keep accepts.
func optionalKinds(keep func(kind string) bool) []string {
	return slices.DeleteFunc(slices.Clone(loadlog.OptionalKinds), func(kind string) bool { return !keep(kind) })
}

// noteLacks names the selected kinds that Ensembl lacks. It returns the loaded species that lack them all, for which
// the load has only that to record.
func (l *loader) noteLacks(ctx context.Context, want selection) (settled []string, err error) {
	for _, core := range slices.Sorted(maps.Keys(l.lacks)) {
		entry, _, _ := genomedb.ParseName(core)
		lacking := optionalKinds(func(kind string) bool {
			return slices.Contains(want.kinds, kind) && slices.Contains(l.lacks[core], kind)
		})
		if len(lacking) == 0 || !slices.Contains(want.species, entry.Owner) {
			continue
		}

		fact := fmt.Sprintf("the release has no %s database for %s", strings.Join(lacking, " or "), entry.Owner)

		if want.hasOnly(lacking...) {
			if l.replaces || !l.targetHas(ctx, core) {
				return nil, fmt.Errorf("%s: add core to --kinds to load its genes", fact)
			}
			settled = append(settled, entry.Owner)
		}
		l.note("%s, so requests for that data get the same answers as from Ensembl", fact)
	}
	return settled, nil
}

// targetHas reports whether a dump is loaded already.
func (l *loader) targetHas(ctx context.Context, name string) bool {
	loaded, err := genomedb.Open(ctx, genomedb.Config{SQLite: l.target})
	if err != nil {
		return false
	}
	defer loaded.Close()

	return slices.ContainsFunc(loaded.Databases(), func(d *genomedb.Database) bool {
		return d.Name == name && !d.FromAnnotation()
	})
}

// lacksIn returns the records of a manifest.
func lacksIn(m *manifest.Manifest) ensemblLacks {
	e := ensemblLacks{}
	for _, d := range m.Databases {
		e[d.Name] = d.Meta[loadlog.LacksKey]
	}
	return e
}

// recordIn sets the records of a manifest's dumps.
func (e ensemblLacks) recordIn(m *manifest.Manifest) {
	for i, d := range m.Databases {
		isAnnotation := len(d.Meta[genomedb.ReleaseKey]) > 0
		if isAnnotation || slices.Equal(d.Meta[loadlog.LacksKey], e[d.Name]) {
			continue
		}

		meta := map[string][]string{}
		maps.Copy(meta, d.Meta)
		meta[loadlog.LacksKey] = e[d.Name]
		m.Databases[i].Meta = meta
	}
}

// recordLacks adds records to a single file.
func (s *sqlite) recordLacks(ctx context.Context, e ensemblLacks) error {
	if len(e) == 0 {
		return nil
	}
	if err := s.exec(ctx, loadlog.CreateLacksSQL); err != nil {
		return err
	}

	for _, core := range slices.Sorted(maps.Keys(e)) {
		if err := s.exec(ctx, loadlog.RecordLacksSQL, core, strings.Join(e[core], " ")); err != nil {
			return err
		}
	}
	return nil
}
