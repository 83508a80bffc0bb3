package load

import (
	"context"
	"errors"
	"slices"
	"strconv"
	"strings"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/load/coredb"
	"mirrornet/pkg/genome/load/geneset"
	"mirrornet/pkg/genome/load/vcfscan"
	"mirrornet/pkg/genome/reader/assembly"
	"mirrornet/pkg/util/words"
)

// VariantReport counts what the VCF files hold.
type VariantReport struct {
	Short          int64 `json:"short"`
	Structural     int64 `json:"structural"`
	Unnamed        int64 `json:"without_id"`
	Failed         int64 `json:"failed_filter"`
	WrongRef       int64 `json:"wrong_ref"`
	WithoutAlt     int64 `json:"skipped_without_alt"`
	OtherSequences int64 `json:"skipped_on_other_sequences"`
	// InPlace is true if the origin reads a VCF file, and false if the genome file has a copy of each.
	InPlace bool `json:"read_in_place"`
	// Files is the number of files.
	Files int `json:"files"`
}

// writeVariants writes the variation database, if there is a VCF file. It precedes the core database, which lists the
// file among its sources.
func (g *genomeLoader) writeVariants(ctx context.Context) (loaded []Loaded, err error) {
	if len(g.config.variantFiles()) == 0 {
		return nil, nil
	}

	g.step("reading the variants")
	genome := &variantGenome{set: g.core.Set, dna: g.dna}
	index, err := vcfscan.Scan(ctx, g.scanConfig(g.core.Identity.Assembly, genome, g.partial.dir))
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, index.Close()) }()

	sources, err := g.describeVariants(ctx, index)
	if err != nil {
		return nil, err
	}
	g.core.Sources = append(g.core.Sources, sources...)

	database := vcfscan.Database{Release: genomedb.NoRelease}
	if g.config.Release != 0 {
		database.Release = strconv.Itoa(g.config.Release)
	}
	return g.writeVariantTables(ctx, g.core.Identity.Name, database, index, sources)
}

func (g *genomeLoader) scanConfig(assembly string, genome vcfscan.Genome, tempDir string) vcfscan.Config {
	return vcfscan.Config{
		Paths:    g.config.variantFiles(),
		Assembly: assembly,
		Genome:   genome,
		TempDir:  tempDir,
		URLs:     g.config.URLs,
		Note:     g.note,
		Progress: func(records, fileBytes int64) { g.reportProgress(records, g.done+fileBytes) },
	}
}

// describeVariants adds the scanned files to the report, and returns a description of every file of the index.
func (g *genomeLoader) describeVariants(ctx context.Context, index *vcfscan.Index) ([]genomedb.SourceFile, error) {
	for _, path := range index.Repeated {
		g.note("%s: loaded once, because an earlier file of --variants has the same content", path)
	}

	var sources []genomedb.SourceFile
	g.variants = &VariantReport{}

	for _, file := range index.Files {
		if file.Kept != nil {
			sources = append(sources, *file.Kept)
			continue
		}

		source, err := g.describeVCF(ctx, file.Path)
		if err != nil {
			return nil, err
		}
		sources = append(sources, source)
		g.reportVariants(file)
	}
	return sources, nil
}

// writeVariantTables writes the variation database of a species. sources describes the files of the index.
func (g *genomeLoader) writeVariantTables(ctx context.Context, species string, database vcfscan.Database,
	index *vcfscan.Index, sources []genomedb.SourceFile) ([]Loaded, error) {
	g.warnOfVersions(species, index.Files)

	database.SchemaVersion = coredb.SchemaVersion
	if !g.compact {
		database.GenomeFile = g.config.DB
	}

	tables, err := index.Tables(database)
	if err != nil {
		return nil, err
	}

	var paths []string
	for _, file := range index.Files {
		paths = append(paths, file.Path)
	}

	g.step("")
	entry := genomedb.Entry{Name: species + "_variation", Owner: species, Kind: "variation",
		SchemaVersion: coredb.SchemaVersion}
	return g.writeDatabase(ctx, entry, tables, withChecksums(paths, sources)...)
}

// variantSources describes the VCF files of a variation database. It lists them itself if variants were added to the
// genome. Otherwise the core database does.
func variantSources(core, variation *genomedb.Database) ([]genomedb.SourceFile, error) {
	sources, err := variation.Sources()
	if err == nil && len(sources) == 0 {
		sources, err = core.Sources()
	}
	return withRole(sources, "variants"), err
}

func withRole(sources []genomedb.SourceFile, role string) []genomedb.SourceFile {
	return slices.DeleteFunc(slices.Clone(sources), func(s genomedb.SourceFile) bool { return s.Role != role })
}

// withChecksums pairs the paths of a genome's VCF files with the checksums of their sources, which have their order.
func withChecksums(paths []string, sources []genomedb.SourceFile) []linkedVCF {
	files := make([]linkedVCF, len(paths))
	for i, path := range paths {
		files[i].path = path
		if i < len(sources) {
			files[i].sha256 = sources[i].SHA256
		}
	}
	return files
}

func (g *genomeLoader) describeVCF(ctx context.Context, path string) (genomedb.SourceFile, error) {
	g.step("the checksum of the variants")

	file, err := g.open(ctx, "variants", path)
	if err != nil {
		return genomedb.SourceFile{}, err
	}
	defer file.Close()

	file.text = file.raw // the scan has checked the compression
	return g.readToEnd(file)
}

// reportVariants adds a file to the report.
func (g *genomeLoader) reportVariants(file vcfscan.File) {
	total := g.variants
	s := file.Summary
	path := file.Path
	total.Files++
	total.Short += s.Short
	total.Structural += s.Structural
	total.Unnamed += s.Unnamed
	total.Failed += s.Failed
	total.WrongRef += s.WrongRef
	total.WithoutAlt += s.WithoutAlt
	total.OtherSequences += s.OtherSequences
	total.InPlace = total.InPlace || s.Copied == ""

	switch {
	case s.Short+s.Structural == 0:
		g.note("%s: it has no variant on the genome's sequences", path)
	case s.Copied != "":
		g.note("%s: copied into the loaded data, because %s", path, s.Copied)
	}
	if s.HasAF {
		g.note("%s: AF is served as the frequency in %s", path, s.Project.Describe())
	}
	if len(s.Unread) > 0 {
		g.note("%s: the frequencies and clinical significance inside VEP's annotation (CSQ) are not served: %s", path,
			firstOf(s.Unread))
	}
	if s.Traits.EarlyInsertions {
		g.note("%s: Ensembl's file anchors insertions one base too early, so they are served one base later", path)
	}
	if s.Traits.Realigned {
		g.note("warning: %s: bcftools norm has left-aligned these insertions from their wrong places, so some are other "+
			"alleles now. Load Ensembl's original file in its place", path)
	}

	if s.OtherSequences > 0 {
		g.note("%s: skipped %s on sequences that the genome lacks, such as %s", path,
			words.Count(s.OtherSequences, "record"), strings.Join(s.OtherNames, ", "))
	}
	if s.WrongRef > 0 {
		g.note("%s: REF differs from the genome in %s: %s", path, words.Count(s.WrongRef, "record"), s.FirstWrongRef)
	}
}

// variantGenome implements [vcfscan.Genome].
type variantGenome struct {
	set   *geneset.Set
	dna   geneset.DNA
	bases []byte
}

func (v *variantGenome) Find(name string) *assembly.Sequence {
	found := v.set.Find(name)
	if found == nil {
		return nil
	}
	return &assembly.Sequence{ID: int64(found.ID), Name: found.Name, Length: int64(found.Length)}
}

func (v *variantGenome) Names() (names []string) {
	for _, sequence := range v.set.Sequences {
		names = append(names, sequence.Name)
	}
	return names
}

func (v *variantGenome) Bases(on *assembly.Sequence, start, end int64) (_ []byte, err error) {
	v.bases, err = v.dna.AppendBases(v.bases[:0], int(on.ID), int(start), int(end))
	return v.bases, err
}
