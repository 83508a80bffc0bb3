package genomedb

import (
	"context"
	"fmt"

	"mirrornet/pkg/genomedb/folder"
	"mirrornet/pkg/genomedb/internal/linked"
)

// variantFileFormat is the version of the tables that package vcfstore describes.
const variantFileFormat = 1

// VariantFile returns the base name of the VCF file from which a variation database was loaded, or "". If that file
// is read in place, inPlace is not nil.
func (d *Database) VariantFile() (name string, inPlace *linked.File) { return d.vcfName, d.vcf }

// readVariantFile returns the name of a database's VCF file, or "". If that file is read in place, link is not nil.
func (d *Database) readVariantFile(ctx context.Context) (name string, link *folder.Linked, err error) {
	var format int
	var inPlace bool
	link = &folder.Linked{}
	err = d.scan(ctx, "vcf_file", "format", `SELECT format, name, in_place, bytes, digest FROM {vcf_file}`,
		func(scan func(...any) error) error { return scan(&format, &name, &inPlace, &link.Size, &link.Digest) })
	if err != nil || name == "" {
		return "", nil, err
	}

	if format != variantFileFormat {
		return "", nil, fmt.Errorf("the variants of %s have layout %d, this program reads %d: load them again with "+
			"origin load", d.Owner, format, variantFileFormat)
	}
	if !inPlace {
		return name, nil, nil
	}

	err = d.scan(ctx, "vcf_path", "relative_path", `SELECT relative_path, absolute_path FROM {vcf_path}`,
		func(scan func(...any) error) error { return scan(&link.Relative, &link.Absolute) })
	return name, link, err
}

// openVariantFile finds and verifies the VCF file of a database in a single file, if it has one.
func (d *Database) openVariantFile(ctx context.Context, genomeFile string) error {
	name, link, err := d.readVariantFile(ctx)
	d.vcfName = name
	if err != nil || link == nil {
		return err
	}

	want := linked.Identity{Bytes: link.Size, Digest: link.Digest}
	d.vcf, err = linked.Open(ctx, want, linked.Paths(genomeFile, link.Relative, link.Absolute))
	if err != nil {
		return fmt.Errorf("the variants of %s are read from %s, and %w: put the loaded file there or beside the "+
			"genome file, or load the species again", d.Owner, link.Absolute, err)
	}
	return nil
}
