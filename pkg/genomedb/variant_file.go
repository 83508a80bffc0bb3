package genomedb

import (
	"context"
	"fmt"

	"mirrornet/pkg/genomedb/internal/linked"
)

// variantFileFormat is the version of the tables that package vcfstore describes.
const variantFileFormat = 1

// VariantFile returns the base name of the VCF file from which a variation database was loaded, or "". If that file
// is read in place, inPlace is not nil.
func (d *Database) VariantFile() (name string, inPlace *linked.File) { return d.vcfName, d.vcf }

// openVariantFile finds and verifies the VCF file of a database, if it has one.
func (d *Database) openVariantFile(ctx context.Context, genomeFile string) error {
	if genomeFile == "" || !d.HasTable("vcf_file") {
		return nil
	}

	var format int
	var inPlace bool
	var want linked.Identity
	err := d.QueryRow(ctx, `SELECT format, name, in_place, bytes, digest FROM {vcf_file}`).
		Scan(&format, &d.vcfName, &inPlace, &want.Bytes, &want.Digest)
	if err != nil {
		return err
	}
	if format != variantFileFormat {
		return fmt.Errorf("the variants of %s have layout %d, this program reads %d: load them again with origin load",
			d.Owner, format, variantFileFormat)
	}
	if !inPlace {
		return nil
	}

	var relative, absolute string
	err = d.QueryRow(ctx, `SELECT relative_path, absolute_path FROM {vcf_path}`).Scan(&relative, &absolute)
	if err != nil {
		return err
	}

	d.vcf, err = linked.Open(ctx, want, linked.Paths(genomeFile, relative, absolute))
	if err != nil {
		return fmt.Errorf("the variants of %s are read from %s, and %w: put the loaded file there or beside the "+
			"genome file, or load the species again", d.Owner, absolute, err)
	}
	return nil
}
