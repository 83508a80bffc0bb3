package published

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"mirrornet/pkg/protocol/manifest"
)

// Archives lists the archives of a publication: by name, the SHA-256 of each one's manifest, in hexadecimal. The list
// is part of the trusted comment of the publication's signature.
type Archives map[string]string

// ArchivesIn returns the list in a trusted comment. It passes over a name that could lead out of the folder.
func ArchivesIn(comment string) Archives {
	listed := Archives{}
	for field := range strings.SplitSeq(comment, "\t") {
		entry, isArchive := strings.CutPrefix(field, "archive:")
		name, sum, _ := strings.Cut(entry, "=")

		if isArchive && manifest.IsArchiveName(name) && sum != "" {
			listed[name] = sum
		}
	}
	return listed
}

// Names returns the sorted names.
func (a Archives) Names() []string { return slices.Sorted(maps.Keys(a)) }

// Fields returns the list as fields of a trusted comment. Each ends in a tab.
func (a Archives) Fields() (fields string) {
	for _, name := range a.Names() {
		fields += fmt.Sprintf("archive:%s=%s\t", name, a[name])
	}
	return fields
}

// Select returns the archives that the values of --archives choose. A name need not be published yet.
func (a Archives) Select(chosen []string) Archives {
	selected := maps.Clone(a)
	if !slices.Contains(chosen, manifest.AllArchives) {
		maps.DeleteFunc(selected, func(name, _ string) bool { return !slices.Contains(chosen, name) })
	}
	return selected
}

// CheckArchivesFlag fails unless each value of --archives can choose an archive.
func CheckArchivesFlag(chosen []string) error {
	for _, name := range chosen {
		if name != manifest.AllArchives && !manifest.IsArchiveName(name) {
			return fmt.Errorf("--archives: %q cannot name an archive; write all, or names like e114,e115", name)
		}
	}
	return nil
}
