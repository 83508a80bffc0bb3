package load

import (
	"context"
	"fmt"

	"mirrornet/pkg/genome/load/vcfscan"
	"mirrornet/pkg/protocol/advice"
	"mirrornet/pkg/protocol/manifest"
)

// A LinkedFinder is a data folder, open for reading or writing.
type LinkedFinder interface {
	FindLinked(context.Context, *manifest.Linked) (path string, err error)
}

// FilesInPlace returns the VCF files that a manifest reads in place, and that have the user's header. One with a Sign
// may reveal samples. Versions up to 0.10.0 loaded such files so, and loading them again copies them without the
// samples.
func FilesInPlace(ctx context.Context, w LinkedFinder, m *manifest.Manifest) (files []advice.VariantFile, err error) {
	for _, d := range m.Databases {
		for _, vcf := range d.VariantFiles() {
			if vcf.Linked == nil {
				continue
			}

			path, err := w.FindLinked(ctx, vcf.Linked)
			if err != nil {
				return nil, fmt.Errorf("%w; put the loaded file back, or load it again", err)
			}

			isBare, err := vcfscan.IsBareCopy(path)
			if err != nil {
				return nil, err
			}
			if isBare && vcf.Linked.IsOwned() {
				continue
			}

			sign, err := vcfscan.SignOfSamples(path)
			if err != nil {
				return nil, err
			}
			files = append(files, advice.VariantFile{Species: d.Owner, Name: vcf.Name, Path: path, Sign: sign,
				IsOwned: vcf.Linked.IsOwned()})
		}
	}
	return files, nil
}
