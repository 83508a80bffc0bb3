package load

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"
	"sync/atomic"

	"mirrornet/pkg/genome/bio"
	"mirrornet/pkg/genome/format/fastatext"
	"mirrornet/pkg/genome/format/gff"
	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/load/chain"
	"mirrornet/pkg/genome/load/coredb"
	"mirrornet/pkg/genome/load/generate"
	"mirrornet/pkg/genome/load/geneset"
	"mirrornet/pkg/genome/load/organism"
	"mirrornet/pkg/genome/load/urlfile"
	"mirrornet/pkg/genome/load/vcfscan"
)

// GenomeConfig configures [Genome]. Each input file may be plain, gzip or bgzip.
type GenomeConfig struct {
	// DB is the data folder or single file to create or extend, as in [Config]. An earlier genome of the same
	// species is replaced.
	DB string
	// Replace drops all databases that DB already has.
	Replace bool

	// Annotation is a GFF3 or GTF file.
	Annotation string
	// FASTA holds the genome's sequences. It may be empty if they follow the annotation in its file.
	FASTA string
	// Proteins is an optional FASTA file of the publisher's proteins, against which each translation is checked.
	Proteins string
	// Descriptions is an optional GFF3 file of Ensembl, which gives the genes of its GTF file their descriptions.
	Descriptions string
	// Xrefs is an optional table of cross-references, like xref.tsv or a release's refseq.tsv on Ensembl's sites.
	Xrefs string
	// MoreXrefs are further such tables. An entry that several have is stored once.
	MoreXrefs []string
	// Variants is an optional VCF file of known variants.
	Variants string
	// MoreAnnotations, MoreFASTA, MoreProteins and MoreVariants are further files of those kinds. VCF files may cover
	// the same sequences.
	MoreAnnotations, MoreFASTA, MoreProteins, MoreVariants []string
	// Source and Older are as in [AddConfig].
	Source string
	Older  vcfscan.Older
	// Chains are optional chain files, as in [AddConfig].
	Chains []ChainFile
	// Homologies are optional files of homologies, as in [AddConfig].
	Homologies []HomologyFile
	// URLs maps the paths of the files from Ensembl's site to their origins, which the API reports.
	URLs map[string]string
	// Downloads, if not nil, has the files that the user gave as URLs. The load fetches them, and deletes them if it
	// succeeds. The other fields have their paths.
	Downloads *urlfile.Set

	// Species and Assembly name the genome. They may be empty if the files name them.
	Species, Assembly string
	// StrainOf is the species, if Species names a strain or a subspecies. The genome then answers to the species' names
	// too, unless another genome has them. The reference strain of a popular species is served under StrainOf.
	StrainOf string
	// Accession, CommonName and TaxonID are optional. They override what the files say.
	Accession, CommonName string
	TaxonID               int
	// Release is the Ensembl release of the annotation. The default is the one in the name of Ensembl's file, or none.
	Release int

	// GeneticCode is NCBI's number of the code of sequences for which the files imply none. The default is 1.
	GeneticCode int
	// GeneticCodes sets the codes of single sequences by name, whatever the files say.
	GeneticCodes map[string]int
	// AllowMissingSequences leaves out the genes on sequences that the FASTA file lacks.
	AllowMissingSequences bool
	// AllowFaultyTranscripts leaves out any number of transcripts whose rows contradict each other. Without it, the load
	// fails if they are more than ten and over 1 % of all.
	AllowFaultyTranscripts bool

	// Progress, if not nil, is called periodically from Genome's goroutine.
	Progress func(Progress)
}

// Genome loads an annotation and its sequences into c.DB as the core database of one species. If it fails or ctx is
// done, c.DB is unchanged. Processes that have c.DB open keep reading the old data.
//
// Of an earlier genome of the species, the chains and the homologies stay. So do its variants; if their sequences
// have changed, the load fails. Only the VCF files that came with the earlier genes give way to those of c. The
// report's notes name what else differs. [Add] keeps everything.
func Genome(ctx context.Context, c GenomeConfig) (report GenomeReport, err error) {
	if err := c.check(); err != nil {
		return report, err
	}

	g := &genomeLoader{loader: newLoader(Config{DB: c.DB, Progress: c.Progress}), config: c}
	if err := g.measureInputs(); err != nil {
		return report, err
	}

	if err := g.lockForGenome(ctx); err != nil {
		return report, err
	}
	defer func() { err = errors.Join(err, g.discard()) }()

	if err := g.download(ctx); err != nil {
		return report, err
	}
	if err := g.readChains(ctx); err != nil {
		return report, err
	}

	databases, err := g.writeDatabases(ctx)
	if err != nil {
		return report, err
	}

	// The rest makes much garbage, and each collection would scan all genes.
	written := g.report()
	g.annotation, g.dna = nil, nil
	g.core = coredb.Database{}

	if err := g.finishDatabases(ctx, databases); err != nil {
		return report, err
	}
	g.removeDownloads()

	written.Notes = append(written.Notes, g.notes...)
	return written, nil
}

func (c GenomeConfig) check() error {
	if c.Annotation == "" || c.DB == "" {
		return errors.New("both Annotation (a GFF3 or GTF file) and DB (the file to make) are needed")
	}
	if err := checkTarget(c.DB); err != nil {
		return err
	}

	for _, code := range append(slices.Sorted(maps.Values(c.GeneticCodes)), c.GeneticCode) {
		if _, known := bio.Codons(code); !known {
			return fmt.Errorf("there is no genetic code %d: give --genetic-code one of NCBI's numbers, such as 1 "+
				"(standard), 2 (vertebrate mitochondria) or 11 (bacteria)", code)
		}
	}
	return organism.CheckNames(c.Species, c.Assembly)
}

// clues returns all that may name the genome. fasta is the header of its first sequence.
func (c GenomeConfig) clues(annotation gff.Header, fasta fastatext.Header) organism.Clues {
	return organism.Clues{
		Species:    c.Species,
		StrainOf:   c.StrainOf,
		CommonName: c.CommonName,
		Assembly:   c.Assembly,
		Accession:  c.Accession,
		TaxonID:    c.TaxonID,
		Annotation: annotation,
		FASTA:      fasta,
		Paths:      []string{c.Annotation, c.FASTA},
	}
}

// genomeLoader holds the state of one call of Genome.
type genomeLoader struct {
	*loader
	config    GenomeConfig
	bytesRead atomic.Int64 // of all input files

	annotation *gff.Annotation
	dna        *storedDNA
	core       coredb.Database
	comparison *geneset.Comparison // nil without the publisher's proteins
	described  int                 // the genes that the file of descriptions describes
	variants   *VariantReport      // nil without a VCF file

	chains       []chain.File
	chainReports []ChainReport

	homologyReports []HomologyReport
}

// lockForGenome keeps other loaders away from the target until discard.
func (g *genomeLoader) lockForGenome(ctx context.Context) error {
	if err := g.lockTarget(ctx, g.config.DB, g.config.Replace); err != nil {
		return err
	}

	if !g.compact && g.partial.holdsDumps() {
		return errors.Join(fmt.Errorf("%s holds an unfinished load of dumps: finish that load, or remove the folder",
			g.partial.dir), g.partial.unlock())
	}
	return nil
}

// writeDatabases writes all tables that need the input. It returns the databases, the core database first.
func (g *genomeLoader) writeDatabases(ctx context.Context) ([]Loaded, error) {
	if err := g.startCore(ctx); err != nil {
		return nil, err
	}

	if err := g.readAnnotationAndDNA(ctx); err != nil {
		return nil, err
	}
	if err := g.readDescriptions(ctx, g.annotation.Genes); err != nil {
		return nil, err
	}

	g.takeReleaseFromNames()
	if err := g.buildGeneSet(ctx); err != nil {
		return nil, err
	}
	if err := g.compareProteins(ctx); err != nil {
		return nil, err
	}

	chains, err := g.writeChains(ctx)
	if err != nil {
		return nil, err
	}

	homologies, err := g.writeHomologies(ctx)
	if err != nil {
		return nil, err
	}

	variation, err := g.writeVariants(ctx)
	if err != nil {
		return nil, err
	}

	species := g.core.Identity.Name
	core := genomedb.Entry{Name: species + "_core", Owner: species, Kind: "core", SchemaVersion: coredb.SchemaVersion}
	if err := g.writeCore(ctx, core.Name); err != nil {
		return nil, err
	}
	return slices.Concat([]Loaded{{Entry: core}}, variation, chains, homologies), nil
}

// finishDatabases adds what follows from the tables, and puts the result in the target's place.
func (g *genomeLoader) finishDatabases(ctx context.Context, databases []Loaded) error {
	if g.compact {
		if err := g.seal(ctx, g.partial, databases[0].Entry, nil); err != nil {
			return err
		}
		return g.commit(ctx)
	}

	g.step("the schema and statistics")
	return g.partial.finish(ctx, databases, g.note)
}

// startCore starts the file of the core database. A single file also gets the variants.
func (g *genomeLoader) startCore(ctx context.Context) error {
	if g.compact {
		return g.startDatabase(ctx, "core", "core")
	}

	base := g.config.DB
	if g.config.Replace {
		base = ""
	}
	return g.partial.beginWithoutResume(ctx, base)
}

// startDatabase makes g.partial a new file for one database of a folder.
func (g *genomeLoader) startDatabase(ctx context.Context, dir, kind string) (err error) {
	g.partial, err = g.change.newPartial(ctx, g.change.path(g.change.ownScratch, dir), kind)
	if err != nil {
		return err
	}
	return g.partial.createFile()
}

// discard releases the target, and keeps no work.
func (g *genomeLoader) discard() error {
	switch {
	case !g.compact:
		return g.partial.discard()
	case g.partial == nil:
		return g.change.close()
	}
	return errors.Join(g.partial.closeFile(), g.change.close())
}

// step reports what the load is doing, and how much of the input it has read.
func (g *genomeLoader) step(doing string) {
	g.done = g.bytesRead.Load()
	g.progress.Table, g.progress.Doing = "", doing
	g.reportProgress(0, g.done)
}

func (g *genomeLoader) buildGeneSet(ctx context.Context) (err error) {
	c := g.config
	g.core.Header, g.core.Release = g.annotation.Header, c.Release

	g.core.Identity, err = organism.Identify(c.clues(g.annotation.Header, g.dna.sequences[0].Header))
	if err != nil {
		return err
	}

	if !c.Replace {
		g.core.Identity, err = fitName(ctx, c.DB, g.core.Identity)
		if err != nil {
			return err
		}
	}

	g.step("translating")
	annotationFiles := strings.Join(c.annotationFiles(), " + ")
	g.core.Set, err = geneset.Build(ctx, geneset.Config{
		Annotation:     g.annotation,
		AnnotationFile: annotationFiles,
		Sequences:      g.dna.sequences,
		FASTAFile:      cmp.Or(strings.Join(c.fastaFiles(), " + "), annotationFiles),
		DNA:            g.dna,
		Identity:       g.core.Identity,
		GeneticCode:    c.GeneticCode,
		GeneticCodes:   c.GeneticCodes,
		SkipUnplaced:   c.AllowMissingSequences,
		AllowOmitted:   c.AllowFaultyTranscripts,
	})
	return err
}

func (g *genomeLoader) compareProteins(ctx context.Context) error {
	paths := allPaths(g.config.Proteins, g.config.MoreProteins)
	if len(paths) == 0 {
		return nil
	}
	g.step("comparing proteins")

	var files []*input
	var texts []io.Reader
	for _, path := range paths {
		file, err := g.open(ctx, "proteins", path)
		if err != nil {
			return err
		}
		defer file.Close()

		text, noteSkipped := g.proteinText(path, file)
		defer noteSkipped()
		files, texts = append(files, file), append(texts, strings.NewReader("\n"), text)
	}

	var err error
	g.comparison, err = g.core.Set.Compare(io.MultiReader(texts[1:]...), strings.Join(paths, " + "))
	if err != nil {
		return err
	}

	for _, file := range files {
		if err := g.recordSource(file); err != nil {
			return err
		}
	}
	return nil
}

func (g *genomeLoader) writeCore(ctx context.Context, database string) error {
	g.step("")
	g.partial.state.Tables = append(g.partial.state.Tables, g.dna.table(database))

	tables, meta, err := g.core.Tables()
	if err != nil {
		return err
	}
	return g.writeCoreTables(ctx, database, tables, meta)
}

func (g *genomeLoader) writeCoreTables(ctx context.Context, database string, tables []generate.Table,
	meta generate.Table) error {
	if err := g.withXrefTables(ctx, func() error { return g.generateAll(ctx, database, tables) }); err != nil {
		return err
	}
	g.noteDescriptionsFromXrefs()

	// The checksums of the sources are rows of meta. Through them, the DNA enters the fingerprint.
	return g.generate(ctx, database, meta)
}
