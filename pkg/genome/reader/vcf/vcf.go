// Package vcf reads collections of VCF files that are compressed with bgzip and indexed with tabix. Settings files in
// the form of Ensembl's vcf_config.json describe the collections.
//
// # Decisions
//
// All files are opened at start-up, so a missing file or an outdated index is reported before the first request.
//
// Sample columns are parsed on demand. They make up nearly all of a file, and most requests need few of them.
package vcf

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/protocol/advice"
)

// chromosomeMark stands for the chromosome in a filename_template.
const chromosomeMark = "###CHR###"

// Collections lists collections in the order of their settings. It is safe for concurrent use.
type Collections []*Collection

// Collection is one VCF file, or one file per chromosome. Callers must not modify it.
type Collection struct {
	Settings
	// Header is the header of the first chromosome's file. Other files may have other samples; see [Collection.File].
	*Header
	files []*File
}

// RefuseFor returns the error for a request that needs variant files if the origin has none.
func RefuseFor(data advice.Data) *genomedb.Refusal {
	return genomedb.RefuseFor(advice.No("genotypes", data.Species, data.AddGenotypes()),
		"This endpoint needs genotypes from VCF files, and this server has none for the request.")
}

// Open opens the collections that the settings files list. The caller closes them.
func Open(settingsFiles ...string) (Collections, error) {
	var all Collections
	for _, name := range settingsFiles {
		list, err := readSettings(name)
		if err != nil {
			return nil, errors.Join(err, all.Close())
		}
		for _, s := range list {
			c := &Collection{Settings: s}
			if all.ByID(s.ID) != nil {
				err = errors.New(`an earlier collection has the same "id"; give each its own`)
			} else {
				err = c.open(filepath.Dir(name))
			}
			all = append(all, c)
			if err != nil {
				return nil, errors.Join(fmt.Errorf("%s: collection %q: %w", name, s.ID, err), all.Close())
			}
		}
	}
	return all, nil
}

func (c *Collection) open(dir string) error {
	template := c.FilenameTemplate
	// Ensembl's settings start paths below the root folder with a slash.
	if _, err := os.Stat(filepath.Dir(strings.Split(template, chromosomeMark)[0])); err != nil ||
		!filepath.IsAbs(template) {
		template = filepath.Join(dir, template)
	}
	chromosomes := c.Chromosomes
	if !strings.Contains(template, chromosomeMark) {
		chromosomes = []string{""}
	}
	for _, chromosome := range chromosomes {
		f, err := openFile(strings.ReplaceAll(template, chromosomeMark, chromosome))
		if err != nil {
			return fmt.Errorf(`"filename_template" %q: %w`, c.FilenameTemplate, err)
		}
		c.files = append(c.files, f)
	}
	c.Header = &c.files[0].Header
	if len(c.Chromosomes) == 0 {
		c.Chromosomes = c.files[0].table.Sequences()
	}
	return nil
}

// Close closes all files.
func (all Collections) Close() (err error) {
	for _, c := range all {
		for _, f := range c.files {
			err = errors.Join(err, f.table.Close())
		}
	}
	return err
}

// Version returns a hash of all settings and indexes.
func (all Collections) Version() string {
	sum := sha256.New()
	for _, c := range all {
		fmt.Fprint(sum, c.Settings)
		for _, f := range c.files {
			fmt.Fprint(sum, f.table.Version())
		}
	}
	return hex.EncodeToString(sum.Sum(nil)[:8])
}

// ByID returns the collection with an ID, or nil.
func (all Collections) ByID(id string) *Collection {
	if i := slices.IndexFunc(all, func(c *Collection) bool { return c.ID == id }); i >= 0 {
		return all[i]
	}
	return nil
}

// Of returns the collections for a species and its assembly.
func (all Collections) Of(species *genomedb.Species) Collections {
	return slices.DeleteFunc(slices.Clone(all), func(c *Collection) bool { return !c.Fits(species) })
}

// Fits reports whether c is for the species and its assembly.
func (c *Collection) Fits(species *genomedb.Species) bool {
	name := strings.ToLower(c.Species)
	ofSpecies := name == species.Name || slices.Contains(species.Aliases, name)
	ofAssembly := c.Assembly == "" || strings.EqualFold(c.Assembly, species.Assembly)
	return ofSpecies && ofAssembly
}

// File returns the file with records for a chromosome, and the chromosome's name in it. names are the chromosome's name
// and synonyms. The prefix "chr" is optional. If no file has the chromosome, File returns nil.
func (c *Collection) File(names ...string) (f *File, sequence string) {
	for _, name := range names {
		for _, f := range c.files {
			if sequence := spelling(f.table.Sequences(), name); sequence != "" {
				return f, sequence
			}
		}
	}
	return nil, ""
}

// spelling returns the element of list that equals name with or without the prefix "chr", or "".
func spelling(list []string, name string) string {
	for _, s := range []string{name, "chr" + name, strings.TrimPrefix(name, "chr")} {
		if slices.Contains(list, s) {
			return s
		}
	}
	return ""
}

// Each is [File.Each] on the chromosome's file. An unknown chromosome has no records.
func (c *Collection) Each(ctx context.Context, chromosome string, start, end int, each func(*Record) error) error {
	f, sequence := c.File(chromosome)
	if f == nil {
		return nil
	}
	return f.Each(ctx, sequence, start, end, each)
}

// PopulationsOf returns the prefixed names of the populations that the settings assign to a sample of the VCF header.
func (c *Collection) PopulationsOf(sample string) (names []string) {
	list, ok := c.SamplePopulations[c.SamplePrefix+sample]
	if !ok {
		list = c.SamplePopulations[sample]
	}
	for _, name := range list {
		names = append(names, c.PopulationPrefix+name)
	}
	return names
}
