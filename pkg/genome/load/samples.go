package load

import (
	"context"
	"fmt"

	"mirrornet/pkg/genome/genomedb/folder"
	"mirrornet/pkg/genome/load/vcfscan"
	"mirrornet/pkg/protocol/advice"
	"mirrornet/pkg/protocol/manifest"
)

// FilesInPlace returns the VCF files that a manifest reads in place. One with a Sign may reveal samples. Versions up to
// 0.10.0 loaded such files so, and loading them again copies them without the samples.
func FilesInPlace(ctx context.Context, w *folder.Writer, m *manifest.Manifest) (files []advice.VariantFile, err error) {
	for _, d := range m.Databases {
		for _, vcf := range d.VariantFiles() {
			if vcf.Linked == nil {
				continue
			}

			path, err := w.FindLinked(ctx, vcf.Linked)
			if err != nil {
				return nil, fmt.Errorf("%w; put the loaded file there or into the data folder", err)
			}

			sign, err := vcfscan.SignOfSamples(path)
			if err != nil {
				return nil, err
			}
			files = append(files, advice.VariantFile{Species: d.Owner, Path: path, Sign: sign})
		}
	}
	return files, nil
}
