package genomedb

import (
	"context"
	"errors"
	"fmt"

	"mirrornet/pkg/genome/genomedb/linkedfile"
	"mirrornet/pkg/protocol/advice"
	"mirrornet/pkg/protocol/manifest"
)

// variantFileFormat is the latest version of the tables that package vcfstore describes.
const variantFileFormat = 4

// VariantFile returns the base name of the first VCF file from which a variation database was loaded, or "". If that
// file is read in place, inPlace is not nil.
func (d *Database) VariantFile() (name string, inPlace *linkedfile.File) {
	if len(d.vcfs) == 0 {
		return "", nil
	}
	return d.vcfs[0].Name, d.vcfs[0].File
}

// VariantFiles is like VariantFile for all files, in the order of the load. The caller must not modify the slice.
func (d *Database) VariantFiles() []linkedfile.Source { return d.vcfs }

// SegmentFiles returns the further files of a variation database in a folder. They hold the tables vcf_chunk and
// vcf_name for its large VCF files. The caller must not modify the slice.
func (d *Database) SegmentFiles() []manifest.File {
	if d.inFolder == nil {
		return nil
	}
	return d.inFolder.summary.Segments
}

// Segment returns one of those files as a database. They count from 1, and 0 stands for the main file.
func (d *Database) Segment(number int) *Database {
	if number == 0 || !d.Held() {
		return d
	}
	return d.segments[number-1]
}

// AdviceForLostVariantFile ends a message of the API about a VCF file that is missing or changed.
func (d *Database) AdviceForLostVariantFile() string {
	if d.inFolder == nil {
		return "The operator of this server can restore the file or load the species again with --variants"
	}
	return advice.RenewVariantFile(d.Owner)
}

// readVariantFiles returns the VCF files of a database.
func (d *Database) readVariantFiles(ctx context.Context) (files []manifest.VCF, err error) {
	var withoutPaths []*manifest.Linked

	err = d.scan(ctx, "vcf_file", "format", `SELECT format, name, in_place, bytes, digest FROM {vcf_file}`,
		func(scan func(...any) error) error {
			var format int
			var inPlace bool
			var file manifest.VCF
			var linked manifest.Linked
			if err := scan(&format, &file.Name, &inPlace, &linked.Size, &linked.Digest); err != nil {
				return err
			}

			if format < 1 || format > variantFileFormat {
				return fmt.Errorf("the variants of %s have layout %d, this program reads %d: load them again", d.Owner, format, variantFileFormat)
			}
			if inPlace {
				file.Linked, withoutPaths = &linked, append(withoutPaths, &linked)
			}
			files = append(files, file)
			return nil
		})
	if err != nil || len(withoutPaths) == 0 {
		return files, err
	}

	err = d.scan(ctx, "vcf_path", "relative_path", `SELECT relative_path, absolute_path FROM {vcf_path}`,
		func(scan func(...any) error) error {
			if len(withoutPaths) == 0 {
				return errors.New("there are more paths than files")
			}

			linked := withoutPaths[0]
			withoutPaths = withoutPaths[1:]
			return scan(&linked.Relative, &linked.Absolute)
		})
	return files, err
}

// openVariantFiles finds the VCF files of a database in a single file, and verifies them if it is to be served.
func (d *Database) openVariantFiles(ctx context.Context, genomeFile string, verifies bool) error {
	files, err := d.readVariantFiles(ctx)
	if err != nil {
		return err
	}

	for _, file := range files {
		source, linked := linkedfile.Source{Name: file.Name}, file.Linked
		if linked != nil {
			want := linkedfile.Identity{Bytes: linked.Size, Digest: linked.Digest}
			source.File = linkedfile.New(want, linkedfile.Paths(genomeFile, linked.Relative, linked.Absolute))
		}
		d.vcfs = append(d.vcfs, source)

		if linked == nil || !verifies {
			continue
		}
		if err := source.File.Check(ctx); err != nil {
			return fmt.Errorf("the variants of %s are read from %s, and %w: put the loaded file there or beside the "+
				"genome file, or load the species again with --variants", d.Owner, linked.Absolute, err)
		}
	}
	return nil
}
