package load

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"slices"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/load/vcfscan"
	"mirrornet/pkg/genome/reader/vcfstore"
	"mirrornet/pkg/protocol/advice"
)

// New genes with VCF files replace the files that came with the earlier genes. This file keeps those that later loads
// have added. kept_variants.go does that for new genes without VCF files.

// newPlan returns a plan in which all loaded VCF files of a species stay. Its advice repeats the unwanted ones.
func (g *genomeLoader) newPlan(ctx context.Context, core, variation *genomedb.Database,
	unwanted []string) (*vcfscan.Plan, error) {
	sources, err := genomedb.VariantSources(core, variation)
	if err != nil {
		return nil, err
	}

	var loaded []string
	for _, f := range variation.VariantFiles() {
		loaded = append(loaded, f.Name)
	}

	replaced := func(name, path string) { g.note("%s replaces the earlier variants of %s", path, name) }
	howToDrop := func(name string) string {
		if name == "" {
			return advice.RemoveVariants(core.Owner, g.target)
		}
		return howToRemoveFile(core.Owner, g.target, name, loaded, unwanted)
	}
	return vcfscan.NewPlan(ctx, vcfscan.Loaded{DB: variation, Sources: sources, Folder: g.dataFolder(),
		Replaced: replaced, HowToDrop: howToDrop})
}

// earlierVariants is what a species has before its new genes.
type earlierVariants struct {
	registry  *genomedb.Registry
	core      *genomedb.Database
	genome    *variantGenome
	plan      *vcfscan.Plan // nil if the species has no VCF files
	withGenes []string      // the SHA-256 of those that came with its genes
}

// scanBesideLater returns the index of the genome's VCF files, and of those that later loads have added.
func (g *genomeLoader) scanBesideLater(ctx context.Context) (*vcfscan.Index, error) {
	species := g.core.Identity.Name
	genome := &variantGenome{set: g.core.Set, dna: g.dna}
	config := g.scanConfig(g.core.Identity.Assembly, genome, g.partial.dir)

	var earlier earlierVariants
	defer earlier.close()

	// The load may be the repair of data that cannot be read.
	if err := g.openEarlierVariants(ctx, &earlier); err != nil && !g.renewsAllVariants() {
		return nil, errors.Join(ctx.Err(), lostVariantsError(g.target, species,
			fmt.Errorf("the earlier one cannot be read: %w", err)))
	}
	if earlier.plan == nil {
		return vcfscan.Scan(ctx, config)
	}

	before := g.scanConfig(earlier.core.MetaFirst("assembly.default"), earlier.genome, "")
	if err := earlier.plan.Add(ctx, before, g.config.Older, earlier.withGenes); err != nil {
		return nil, err
	}

	sequences, err := earlier.plan.StayingSequences(ctx)
	if err != nil {
		return nil, err
	}
	newIDs, err := matchSequences(ctx, sequences, earlier.core, genome)
	if err != nil {
		return nil, errors.Join(ctx.Err(), lostVariantsError(g.target, species, err))
	}
	return earlier.plan.Extend(ctx, config, newIDs)
}

func (g *genomeLoader) openEarlierVariants(ctx context.Context, e *earlierVariants) (err error) {
	species := g.core.Identity.Name
	if g.config.Replace {
		return nil
	}

	e.registry, err = genomedb.OpenPart(ctx, g.config.DB, coreAndVariants(species))
	if err != nil {
		return err
	}

	e.core, _ = e.registry.Owned(species, "core")
	variation, _ := e.registry.Owned(species, "variation")
	if e.core == nil || !vcfstore.Holds(variation) {
		return nil
	}

	ofCore, err := e.core.Sources()
	if err != nil {
		return err
	}
	for _, f := range withRole(ofCore, "variants") {
		e.withGenes = append(e.withGenes, f.SHA256)
	}

	e.genome, err = readLoadedGenome(ctx, e.core)
	if err != nil {
		return err
	}
	e.plan, err = g.newPlan(ctx, e.core, variation, nil)
	return err
}

func (e *earlierVariants) close() {
	if e.registry != nil {
		e.registry.Close() // it has only been read
	}
}

// renewsAllVariants reports whether the load has a file of the name of each that the manifest lists for its species.
// A single file has no manifest. It is new, or the load fails on it anyway.
func (g *genomeLoader) renewsAllVariants() bool {
	if !g.compact {
		return true
	}

	var given []string
	for _, path := range g.config.variantFiles() {
		given = append(given, filepath.Base(path))
	}

	loaded := indexOwned(g.change.next.Databases, g.core.Identity.Name, "variation")
	if loaded < 0 {
		return true
	}

	for _, name := range vcfNames(g.change.next.Databases[loaded]) {
		i := slices.Index(given, name)
		if i < 0 {
			return false
		}
		given = slices.Delete(given, i, i+1)
	}
	return true
}
