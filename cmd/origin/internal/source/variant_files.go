package source

import (
	"context"
	"slices"

	"mirrornet/pkg/cli"
	"mirrornet/pkg/genomedb/sample"
	"mirrornet/pkg/genomedb/vcf"
)

// openVariantFiles opens the collections of --variant-files. Each must match a served species and assembly. Without the
// flag, the sample genome gets its own variant files.
func (g *genome) openVariantFiles(ctx context.Context, settingsFiles []string) (vcf.Collections, error) {
	if len(settingsFiles) == 0 && g.tempDir != "" {
		file, err := sample.WriteVariantFiles(ctx, g.Current(), g.tempDir)
		if err != nil {
			return nil, err
		}
		return vcf.Open(file)
	}

	collections, err := vcf.Open(settingsFiles...)
	if err != nil {
		return nil, cli.Configf("--variant-files: %w", err)
	}

	for _, c := range collections {
		if slices.ContainsFunc(g.Current().Species(), c.Fits) {
			continue
		}

		collections.Close()
		if species, ok := g.Current().Resolve(c.Species); ok {
			return nil, cli.Configf("--variant-files: collection %q is for %s %s; use files for the served %s %s",
				c.ID, c.Species, c.Assembly, species.Name, species.Assembly)
		}
		return nil, cli.Configf("--variant-files: collection %q is for the species %q, which is not served; "+
			"load that species or remove the collection", c.ID, c.Species)
	}
	return collections, nil
}
