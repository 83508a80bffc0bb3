package load

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/load/urlfile"
	"mirrornet/pkg/genome/load/vcfscan"
	"mirrornet/pkg/protocol/advice"
	"mirrornet/pkg/util/redact"
)

const dumpOrFiles = "a species has its variants either from a dump or from VCF files"

// dumpOverFilesError refuses a variation dump for a species that has its variants from VCF files.
func dumpOverFilesError(target, species, dump string, files []string) error {
	return fmt.Errorf("%s has variants from %s, and %s. To load %s, first %s", species, firstOf(files), dumpOrFiles,
		dump, advice.RemoveVariants(species, target))
}

// checkNoVariationDump refuses VCF files for a species that has its variants from a dump.
func (a *addition) checkNoVariationDump() error {
	variation, found := a.species.Database("variation")
	if !found || len(variation.VariantFiles()) > 0 || len(a.config.variantFiles()) == 0 {
		return nil
	}

	return fmt.Errorf("the dump %s is loaded, and %s. To use --variants, first %s", variation.Name, dumpOrFiles,
		advice.RemoveVariants(a.species.Name, a.target))
}

func (l *loader) plannedEntries() (entries []genomedb.Entry) {
	for _, d := range l.planned {
		entries = append(entries, d.entry)
	}
	return entries
}

// checkAddedFiles tells what the planned dumps mean for the files that --variants and --xrefs have added to the target.
// It refuses those that would discard variants, as far as that shows before their tables are read.
func (l *loader) checkAddedFiles(ctx context.Context, c Config, isDryRun bool) error {
	if c.Replace {
		return nil
	}

	earlier, err := genomedb.Open(ctx, genomedb.Config{SQLite: l.target})
	if err != nil {
		return nil // the target is new, or this load may repair it
	}
	defer earlier.Close()

	dumps := l.plannedEntries()
	getsCore := map[string]bool{}
	for _, e := range dumps {
		getsCore[e.Owner] = getsCore[e.Owner] || e.Kind == "core"
	}

	for _, e := range dumps {
		species, found := earlier.Resolve(e.Owner)
		if !found {
			continue
		}
		files := loadedVCFs(earlier, e.Owner)
		keepsVariants := len(files) > 0

		// No dump fits an annotation, and removing the variants would not change that.
		staysAnnotated := species.Core().FromAnnotation() && !getsCore[e.Owner]
		if e.Kind == "variation" && keepsVariants && !staysAnnotated {
			return dumpOverFilesError(l.target, e.Owner, e.Name, files)
		}
		if e.Kind != "core" {
			continue
		}

		if keepsVariants && isDryRun {
			if err := checkAssemblyOfDump(l.target, species, e.Name); err != nil {
				return err
			}
		}
		if !species.Core().FromAnnotation() && species.Core().HasAddedXrefs() {
			l.note("warning: this load replaces the genes of %s, and so removes the files that --xrefs has added to them",
				species.Name)
		}
	}
	return nil
}

// loadedVCFs returns the names of a species' VCF files.
func loadedVCFs(registry *genomedb.Registry, species string) (names []string) {
	variation, found := registry.Owned(species, "variation")
	if !found {
		return nil
	}

	for _, f := range variation.VariantFiles() {
		names = append(names, f.Name)
	}
	return names
}

// howToRemoveFile tells how to remove one of the loaded files, together with those that are unwanted already.
func howToRemoveFile(species, db, name string, loaded, unwanted []string) string {
	unwanted = slices.Clone(unwanted)
	for i, given := range unwanted {
		if urlfile.Is(given) {
			unwanted[i] = redact.URL(given) // it selects the same file
		}
	}

	// A shared name selects no file, and only the operator knows the path of a copy.
	first := slices.Index(loaded, name)
	if slices.Contains(loaded[first+1:], name) {
		return advice.RemoveVariantFileByPath(species, db, unwanted...)
	}
	return advice.RemoveVariantFiles(species, db, append(unwanted, name)...)
}

// warnOfVersions names the files that may be versions of each other although their paths do not tell, because all of
// them are served.
func (g *genomeLoader) warnOfVersions(species string, files []vcfscan.File) {
	var names []string
	for _, f := range files {
		names = append(names, f.Name())
	}
	remedy := func(name string) string {
		return fmt.Sprintf("If the loaded %s is outdated, %s", name, howToRemoveFile(species, g.target, name, names, nil))
	}

	var clinVar []string
	lacksDate := false

	for _, f := range files {
		// Not every version of the loader records the traits.
		if f.Traits.ClinVar || (f.Kept != nil && strings.HasPrefix(strings.ToLower(f.Name()), "clinvar")) {
			clinVar = append(clinVar, f.Name())
			lacksDate = lacksDate || f.Traits.ClinVarDate().IsZero()
		}

		like := slices.IndexFunc(files, f.MayOutdate)
		if like >= 0 {
			g.note("warning: %s is served beside a file of a like name from another folder, or with another compression. %s",
				g.label(f.Path), remedy(files[like].Name()))
		}
	}

	// Only the dates tell which file counts for a shared variant.
	if len(clinVar) > 1 && lacksDate {
		g.note("warning: not all files of ClinVar (%s) have a known ##fileDate, so a reclassified variant may also keep "+
			"its old significance. %s", strings.Join(clinVar, ", "), remedy(clinVar[0]))
	}
}
