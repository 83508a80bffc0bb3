package load

import (
	"context"
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"mirrornet/pkg/advice"
	"mirrornet/pkg/genomedb"
	"mirrornet/pkg/genomedb/load/internal/vcfscan"
)

const dumpOrFiles = "a species has its variants either from a dump or from VCF files"

// howToDropVariants ends a message. A single file loses its VCF files only with their core database.
func (l *loader) howToDropVariants(species string) string {
	if !l.compact {
		return "load the species' genes again, which removes all its VCF files"
	}
	return advice.RemoveVariants(species, l.target)
}

// checkNoVariationDump refuses VCF files for a species that has its variants from a dump.
func (a *addition) checkNoVariationDump() error {
	variation, found := a.species.Database("variation")
	if !found || len(variation.VariantFiles()) > 0 || len(a.config.variantFiles()) == 0 {
		return nil
	}

	remedy := "load the core dump alone, with --replace or into another --db"
	if a.compact {
		remedy = advice.RemoveVariants(a.species.Name, a.target)
	}
	return fmt.Errorf("the dump %s is loaded, and %s. To use --variants, first %s", variation.Name, dumpOrFiles, remedy)
}

// checkPlannedDumps refuses a variation dump for a species whose VCF files the load would otherwise keep. It warns
// of added files that the load will remove, and asks c.CheckDatabases.
func (l *loader) checkPlannedDumps(ctx context.Context, c Config) error {
	var entries []genomedb.Entry
	getsCore := map[string]bool{}
	for _, d := range l.planned {
		entries = append(entries, d.entry)
		getsCore[d.entry.Owner] = getsCore[d.entry.Owner] || d.entry.Kind == "core"
	}

	if c.CheckDatabases != nil {
		if err := c.CheckDatabases(slices.Clone(entries)); err != nil {
			return err
		}
	}

	dumps := slices.DeleteFunc(entries, func(e genomedb.Entry) bool { return e.Kind != "variation" || getsCore[e.Owner] })
	if c.Replace {
		return nil
	}

	earlier, err := genomedb.Open(ctx, genomedb.Config{SQLite: l.target})
	if err != nil {
		return nil // the target is new, or this load may repair it
	}
	defer earlier.Close()

	for _, s := range earlier.Species() {
		isReplacedDump := getsCore[s.Name] && !s.Core().FromAnnotation()

		if isReplacedDump && (len(loadedVCFs(earlier, s.Name)) > 0 || s.Core().HasAddedXrefs()) {
			l.note("warning: this load replaces the genes of %s, and so removes the files that --variants and --xrefs "+
				"have added to them", s.Name)
		}
	}

	for _, e := range dumps {
		species, found := earlier.Resolve(e.Owner)
		files := loadedVCFs(earlier, e.Owner)

		if found && len(files) > 0 && !species.Core().FromAnnotation() { // no dump fits an annotation
			return fmt.Errorf("%s has variants from %s, and %s. To load %s, first %s", e.Owner, firstOf(files),
				dumpOrFiles, e.Name, l.howToDropVariants(e.Owner))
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

// warnOfVersions names the files that may be versions of each other, because all of them are served.
func (g *genomeLoader) warnOfVersions(species string, files []vcfscan.File) {
	const remedy = "To serve only one, load the wanted files again after you "

	var clinVar []string
	lacksDate := false
	keptNames := map[string]bool{}

	for _, f := range files {
		isKept := f.Kept != nil
		keptNames[f.Name()] = keptNames[f.Name()] || isKept

		// Not every version of the loader records the traits.
		if f.Traits.ClinVar || (isKept && strings.HasPrefix(strings.ToLower(f.Name()), "clinvar")) {
			clinVar = append(clinVar, f.Name())
			lacksDate = lacksDate || f.Traits.ClinVarDate().IsZero()
		}
	}

	for _, f := range files {
		if f.Kept == nil && keptNames[f.Name()] {
			g.note("warning: %s is served beside a loaded %s from another folder. %s", f.Path, filepath.Base(f.Path),
				remedy+g.howToDropVariants(species))
		}
	}

	// Only the dates tell which file counts for a shared variant.
	if len(clinVar) > 1 && lacksDate {
		g.note("warning: not all files of ClinVar (%s) have a known ##fileDate, so a reclassified variant may also keep "+
			"its old significance. %s", strings.Join(clinVar, ", "), remedy+g.howToDropVariants(species))
	}
}
