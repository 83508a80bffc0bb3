package load

import (
	"cmp"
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
	"mirrornet/pkg/util/bytesize"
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
	// InPlace is true if the origin reads a user's VCF file, and false if the loaded data has a copy of each.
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
	index, err := g.scanBesideLater(ctx)
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, index.Close()) }()

	sources, err := g.describeVariants(ctx, index)
	if err != nil {
		return nil, err
	}

	// The core database lists only the files of its own load, and none of the folder's copies.
	database := vcfscan.Database{Release: genomedb.NoRelease}
	for i, file := range index.Files {
		if file.Kept == nil {
			g.core.Sources = append(g.core.Sources, sources[i])
		}
		if file.Kept != nil || file.CopySHA256 != "" {
			database.Sources = sources
		}
	}

	// A script may have stopped loading one of them on purpose.
	if kept := keptNames(index); len(kept) > 0 {
		g.note(keptVariantsNote, g.core.Identity.Name, strings.Join(kept, ", "))
	}

	if g.config.Release != 0 {
		database.Release = strconv.Itoa(g.config.Release)
	}
	return g.writeVariantTables(ctx, g.core.Identity.Name, database, index, sources)
}

func keptNames(index *vcfscan.Index) (names []string) {
	for _, file := range index.Files {
		if file.Kept != nil {
			names = append(names, file.Kept.Name)
		}
	}
	return names
}

// dataFolder returns the target, or "" if that is a single file.
func (g *genomeLoader) dataFolder() string {
	if !g.compact {
		return ""
	}
	return g.config.DB
}

// label names an input file for messages.
func (g *genomeLoader) label(path string) string {
	return cmp.Or(g.config.Downloads.Sources()[path].Label, path)
}

func (g *genomeLoader) scanConfig(assembly string, genome vcfscan.Genome, tempDir string) vcfscan.Config {
	return vcfscan.Config{
		Paths:     g.config.variantFiles(),
		Source:    g.config.Source,
		Folder:    g.dataFolder(),
		Downloads: g.config.Downloads.Sources(),
		Assembly:  assembly,
		Genome:    genome,
		TempDir:   tempDir,
		URLs:      g.config.URLs,
		Note:      g.note,
		Progress:  func(records, fileBytes int64) { g.reportProgress(records, g.done+fileBytes) },
	}
}

// describeVariants adds the scanned files to the report, and returns a description of every file of the index.
func (g *genomeLoader) describeVariants(ctx context.Context, index *vcfscan.Index) ([]genomedb.SourceFile, error) {
	for _, path := range index.Repeated {
		g.note("%s: loaded once, because an earlier file of --variants has the same content", g.label(path))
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
		source.CopySHA256 = file.CopySHA256
		sources = append(sources, source)
		g.reportVariants(file)
	}

	g.noteLargeFiles(index.Files)
	return sources, nil
}

// noteLargeFiles tells why a folder has no copies of some new files. A cohort may have outgrown the limit since its
// last load.
func (g *genomeLoader) noteLargeFiles(files []vcfscan.File) {
	var large []string
	for _, f := range files {
		if f.Kept == nil && f.Read == f.Path {
			large = append(large, g.label(f.Path))
		}
	}
	if len(large) == 0 || !g.compact {
		return
	}

	advice := "origin publish hands out the header too"
	if g.variants.InPlace {
		advice = "Keep each such file unchanged. origin publish hands out its path and its header too"
	}
	g.note("%s: not copied, because the bgzip files of this load have over %s together. %s", firstOf(large),
		bytesize.Text(vcfscan.MostCopied()), advice)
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

	var vcfs []linkedVCF
	for i, file := range index.Files {
		vcfs = append(vcfs, linkedVCF{path: file.Read, sha256: cmp.Or(sources[i].CopySHA256, sources[i].SHA256),
			isOwned: file.IsOwned, isKept: file.Kept != nil})
	}

	g.step("")
	entry := genomedb.Entry{Name: species + "_variation", Owner: species, Kind: "variation",
		SchemaVersion: coredb.SchemaVersion}

	segments, err := g.writeSegments(ctx, entry, index)
	if err != nil {
		return nil, err
	}

	loaded, err := g.writeDatabase(ctx, entry, tables, vcfs...)
	if err == nil && g.compact {
		g.change.staged[len(g.change.staged)-1].segments = segments
	}
	return loaded, err
}

func withRole(sources []genomedb.SourceFile, role string) []genomedb.SourceFile {
	return slices.DeleteFunc(slices.Clone(sources), func(s genomedb.SourceFile) bool { return s.Role != role })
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
	path := g.label(file.Path)
	total.Files++
	total.Short += s.Short
	total.Structural += s.Structural
	total.Unnamed += s.Unnamed
	total.Failed += s.Failed
	total.WrongRef += s.WrongRef
	total.WithoutAlt += s.WithoutAlt
	total.OtherSequences += s.OtherSequences
	total.InPlace = total.InPlace || (s.Copied == "" && !file.IsOwned)

	switch {
	case s.Short+s.Structural == 0:
		g.note("%s: it has no variant on the genome's sequences", path)
	case s.Copied != "":
		g.note("%s: copied into the loaded data, because %s", path, s.Copied)
	}
	switch {
	case s.Traits.HasAF && s.Traits.Source != "":
		g.note("%s: AF is served as the frequency in the source %s", path, s.Traits.Source)
	case s.HasAF:
		g.note("%s: AF is served as the frequency in %s", path, s.Project.Describe())
	case s.Traits.Source != "" && s.Traits.Edition() == "":
		g.note("%s: it has no field AF, so it adds nothing to %s_AF", path, s.Traits.Source)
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
