package replica

import (
	"fmt"
	"slices"

	"mirrornet/pkg/protocol/manifest"
)

// file is a file that travels from a publisher to its replicas.
type file struct {
	manifest.File
	name   string           // for people
	linked *manifest.Linked // set for a VCF file that is read in place
}

// filesOf lists the files of a manifest, except those of some databases. The index is last, because it changes most
// often.
func filesOf(m *manifest.Manifest, lacks map[string]bool) ([]file, error) {
	var files []file
	listed := map[string]bool{}

	for _, d := range m.Databases {
		if lacks[d.Name] {
			continue
		}
		for _, f := range d.Files() {
			files = append(files, file{File: f, name: d.Name})
		}

		for _, vcf := range d.VariantFiles() {
			copied, ok := vcf.LinkedCopy()
			if vcf.Linked != nil && !ok {
				return nil, fmt.Errorf("the manifest has no SHA-256 of %s; its publisher must run origin publish again",
					vcf.Name)
			}
			if ok && !listed[copied.Path] {
				listed[copied.Path] = true
				files = append(files, file{File: copied, name: vcf.Name, linked: vcf.Linked})
			}
		}
	}

	if m.Index != nil {
		files = append(files, file{File: *m.Index, name: "the index of stable IDs"})
	}
	return files, nil
}

func totalSize(files []file) (total int64) {
	for _, f := range files {
		total += f.Size
	}
	return total
}

func namesOf(files []file) []string {
	names := []string{}
	for _, f := range files {
		names = append(names, f.name)
	}
	return slices.Compact(names) // a database may have several files
}
