package source

import (
	"context"
	"slices"

	"mirrornet/pkg/cli"
	"mirrornet/pkg/genomedb/refset"
	"mirrornet/pkg/genomedb/sample"
)

// readReferenceSets reads the file of --ga4gh-references. Without the flag, only the sample genome has a reference set.
func (g *genome) readReferenceSets(ctx context.Context, files []string) (sets refset.Sets, err error) {
	if len(files) == 0 && g.tempDir != "" {
		return sample.ReferenceSets(ctx, g.Current())
	}

	for _, file := range files {
		more, err := refset.Read(file)
		if err != nil {
			return nil, cli.Configf("--ga4gh-references: %w", err)
		}

		for _, set := range more {
			if slices.ContainsFunc(sets, func(earlier refset.Set) bool { return earlier.ID == set.ID }) {
				return nil, cli.Configf(`--ga4gh-references: %s: an earlier file has the "id" %q; give each set its own`,
					file, set.ID)
			}
		}
		sets = append(sets, more...)
	}
	return sets, nil
}
