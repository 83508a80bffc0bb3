package load

import (
	"fmt"
	"slices"
	"strings"

	"mirrornet/pkg/genome/genomedb/folder"
	"mirrornet/pkg/protocol/advice"
	"mirrornet/pkg/protocol/manifest"
	"mirrornet/pkg/util/words"
)

// An archive never changes, and is public. So these checks stop a removal after which the operator would wrongly
// believe that the data is gone.

// archivedError returns nil if no archive serves what is to go.
func archivedError(db string, archives []string, what string) error {
	if len(archives) == 0 {
		return nil
	}

	return fmt.Errorf("the %s %s would go on serving %s; add --keep-archives, or first %s",
		words.Noun(len(archives), "archive"), strings.Join(archives, ", "), what, advice.RetireArchive(db, archives[0]))
}

// checkNamesNotArchived fails if an archive holds a named species or database. That may be of another release.
func checkNamesNotArchived(cfg RemoveConfig) error {
	archives, _ := folder.Archives(cfg.DB)

	for _, name := range cfg.Names {
		var holders []string
		for _, a := range archives {
			if held, _ := Select(a.Held, []string{name}, cfg.Kinds); len(held) > 0 { // an error means that it holds none
				holders = append(holders, a.Name)
			}
		}

		if err := archivedError(cfg.DB, holders, name); err != nil {
			return err
		}
	}
	return nil
}

// checkReleasesNotArchived fails if an archive holds a database that the removal of some releases would free.
func (c *change) checkReleasesNotArchived(gone []*folder.Release) error {
	staying := slices.DeleteFunc(c.writer.History().Releases(), func(r *folder.Release) bool {
		return slices.Contains(gone, r)
	})
	staying = append(staying, &folder.Release{Manifest: c.next})

	return archivedError(c.dir, folder.ArchivesOfReleases(c.dir, gone, staying), "that data")
}

// checkVariantsNotArchived fails if an archive holds one of the named VCF files of a species. It may have the file
// under another name, or an earlier version under the same.
func (c *change) checkVariantsNotArchived(species string, names []string) error {
	isNamed := func(vcf manifest.VCF) bool { return slices.Contains(names, vcf.Name) }

	contents := map[manifest.File]bool{}
	for _, d := range c.next.Databases {
		for _, vcf := range d.VariantFiles() {
			if content, isKnown := vcf.LinkedCopy(); isKnown && d.Owner == species && isNamed(vcf) {
				contents[content] = true
			}
		}
	}

	goes := func(vcf manifest.VCF) bool {
		content, _ := vcf.LinkedCopy()
		return isNamed(vcf) || contents[content]
	}
	holders := folder.ArchivesWith(c.dir, func(d manifest.Database) bool {
		return d.Owner == species && slices.ContainsFunc(d.VariantFiles(), goes)
	})
	return archivedError(c.dir, holders, "those variants")
}
