package load

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/protocol/manifest"
	"mirrornet/pkg/util/lists"
)

// RemoveVariantsConfig configures [RemoveVariants].
type RemoveVariantsConfig struct {
	// DB, Species and Progress are as in [AddConfig].
	DB, Species string
	Progress    func(Progress)

	// Files are the names of loaded VCF files. Of several files with one name, a path or a URL chooses one.
	Files []string
	// KeepArchives is as in [RemoveConfig].
	KeepArchives bool
}

// RemoveVariantsReport tells what [RemoveVariants] did.
type RemoveVariantsReport struct {
	Species string   `json:"species"`
	Removed []string `json:"variant_files"`
	Notes   []string `json:"notes"`
}

// RemoveVariants removes the variants of some VCF files from a species. Like a load, and unlike [Remove], it leaves a
// folder's publication and its kept releases as they are.
func RemoveVariants(ctx context.Context, c RemoveVariantsConfig) (report RemoveVariantsReport, err error) {
	a := newAddition(AddConfig{DB: c.DB, Species: c.Species, Progress: c.Progress})
	a.unwanted = c.Files

	if err := a.lockForGenome(ctx); err != nil {
		return report, err
	}
	defer func() { err = errors.Join(err, a.discard()) }()

	report.Removed, err = a.removeVariants(ctx, c.KeepArchives)
	if err != nil {
		return RemoveVariantsReport{}, err
	}

	report.Species, report.Notes = a.species.Name, lists.OrEmpty(a.notes)
	return report, nil
}

// removeVariants commits the species' variation database without the unwanted files, and returns their names.
func (a *addition) removeVariants(ctx context.Context, keepsArchives bool) ([]string, error) {
	names, variation, err := a.findUnwanted(ctx)
	if err != nil {
		return nil, err
	}

	if a.compact && !keepsArchives { // a single file has no archives
		if err := a.change.checkVariantsNotArchived(variation.Owner, names); err != nil {
			return nil, err
		}
	}

	if len(names) < len(variation.VariantFiles()) {
		loaded, err := a.writeAll(ctx, nil)
		if err != nil {
			return nil, err
		}
		return names, a.publish(ctx, loaded)
	}

	// No file stays, so the database goes.
	if !a.compact {
		return names, a.partial.replaceWithout(ctx, []string{variation.Name})
	}

	isVariation := func(d manifest.Database) bool { return d.Name == variation.Name }
	a.change.next.Databases = slices.DeleteFunc(a.change.next.Databases, isVariation)
	return names, a.change.commit(ctx, a.step)
}

// findUnwanted returns the names of the files that go, and their database, which is closed.
func (a *addition) findUnwanted(ctx context.Context) (names []string, _ *genomedb.Database, err error) {
	registry, err := genomedb.Open(ctx, genomedb.Config{SQLite: a.config.DB, ForLoad: true})
	if err != nil {
		return nil, nil, err
	}
	defer func() { err = errors.Join(err, registry.Close()) }()

	a.species, err = chooseSpecies(registry, a.config.Species)
	if err != nil {
		return nil, nil, err
	}

	plan, err := a.planRemoval(ctx)
	if err != nil {
		return nil, nil, err
	}
	if plan == nil {
		return nil, nil, fmt.Errorf("%s has no variants from VCF files", a.species.Name)
	}
	return plan.Going(), plan.DB, nil
}
