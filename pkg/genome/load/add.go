package load

import (
	"context"
	"errors"
	"fmt"
	"os"
	"slices"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/load/organism"
	"mirrornet/pkg/genome/load/urlfile"
	"mirrornet/pkg/genome/load/vcfscan"
	"mirrornet/pkg/protocol/manifest"
	"mirrornet/pkg/util/lists"
)

// AddConfig configures [Add]. It needs at least one file.
type AddConfig struct {
	// DB is the data folder or single file that has the species.
	DB string
	// Species is any of its names. It may be empty if DB has only one, or if all files are of homologies.
	Species string

	// Variants are VCF files. Each replaces the loaded file with its content, or its own earlier version. The others
	// stay. The species must not have a variation dump.
	Variants []string
	// Source names the data of Variants. If it is empty, a file gets the name of the one that it replaces, or none.
	Source string
	// Older tells what becomes of a loaded VCF file that is an older version of a new one.
	Older vcfscan.Older
	// Xrefs are tables as in [GenomeConfig]. All loaded cross-references stay.
	Xrefs []string
	// Descriptions is a GFF3 file as in [GenomeConfig], for a genome from annotation files. A gene that it does not
	// describe keeps its description.
	Descriptions string
	// Chains replace the species' chains from assemblies of the same names. Its other chains stay.
	Chains []ChainFile
	// Homologies replace the earlier files of the same species and collection. The others stay.
	Homologies []HomologyFile

	// Downloads is as in [GenomeConfig].
	Downloads *urlfile.Set

	// CheckDisk, if not nil, gets the estimate before the large files are read. Its error ends the load.
	CheckDisk func(Disk) error
	// Progress, if not nil, is called periodically from the goroutine of Add.
	Progress func(Progress)
}

// AddReport tells what [Add] did. It counts only the new files.
type AddReport struct {
	Species      string           `json:"species,omitempty"` // empty if only homologies were added, without a species
	Assembly     string           `json:"assembly,omitempty"`
	Xrefs        int              `json:"xref_rows,omitempty"`
	Descriptions int              `json:"descriptions,omitempty"` // the genes that the file describes
	Variants     *VariantReport   `json:"variants,omitempty"`
	KeptVariants []string         `json:"earlier_variant_files,omitempty"` // the names of the VCF files that stay
	Chains       []ChainReport    `json:"chains,omitempty"`
	Homologies   []HomologyReport `json:"homologies,omitempty"`
	Notes        []string         `json:"notes"`
}

// Add adds files to a loaded species, and changes nothing else. If it fails or ctx is done, c.DB is unchanged.
func Add(ctx context.Context, c AddConfig) (report AddReport, err error) {
	hasFiles := c.Descriptions != "" || len(c.Variants)+len(c.Xrefs)+len(c.Chains)+len(c.Homologies) > 0
	if c.DB == "" || !hasFiles {
		return report, errors.New("both DB (the loaded data) and a file to add are needed")
	}
	if _, err := os.Stat(c.DB); err != nil {
		return report, fmt.Errorf("%w: %w", errNothingLoaded, err)
	}

	a := newAddition(c)
	if err := a.measureInputs(); err != nil {
		return report, err
	}

	if err := a.lockForGenome(ctx); err != nil {
		return report, err
	}
	defer func() { err = errors.Join(err, a.discard()) }()

	loaded, err := a.writeAll(ctx, c.CheckDisk)
	if err != nil {
		return report, err
	}
	if err := a.publish(ctx, loaded); err != nil {
		return report, err
	}

	a.removeDownloads()
	return a.summary(), nil
}

// CheckFiles fails if one of the files does not exist. It needs no loaded data.
func (c AddConfig) CheckFiles() error { return newAddition(c).measureInputs() }

func newAddition(c AddConfig) *addition {
	return &addition{genomeLoader: &genomeLoader{
		loader: newLoader(Config{DB: c.DB, Progress: c.Progress}),
		config: GenomeConfig{DB: c.DB, Species: c.Species, MoreVariants: c.Variants, MoreXrefs: c.Xrefs,
			Descriptions: c.Descriptions, Chains: c.Chains, Homologies: c.Homologies, Source: c.Source,
			Older: c.Older, Downloads: c.Downloads},
	}}
}

var errNothingLoaded = errors.New("there is no loaded genome to add to: load one with --from, --annotation or --genome")

// addition is the load of a genome whose sequences and genes are those of the target.
type addition struct {
	*genomeLoader
	earlier      *genomedb.Registry
	species      *genomedb.Species // nil if the files need none
	keptVariants []string
	genome       *variantGenome // nil until the VCF files are planned
	plan         *vcfscan.Plan  // nil if the species has no loaded VCF files
	unwanted     []string       // see [RemoveVariantsConfig.Files]
}

// writeAll writes a new version of each database that gets a file.
func (a *addition) writeAll(ctx context.Context, checkDisk func(Disk) error) (all []Loaded, err error) {
	a.earlier, err = genomedb.Open(ctx, genomedb.Config{SQLite: a.config.DB, ForLoad: true})
	if err != nil {
		return nil, err
	}
	// An open registry would keep the replaced files of a folder on disk.
	defer func() { err = errors.Join(err, a.earlier.Close()) }()

	if err := a.findSpecies(); err != nil {
		return nil, err
	}
	if err := a.prepareInputs(ctx, checkDisk); err != nil {
		return nil, err
	}

	if !a.compact {
		if err := a.partial.beginWithoutResume(ctx, a.config.DB); err != nil {
			return nil, err
		}
	}

	steps := []func(context.Context) ([]Loaded, error){a.addChains, a.addHomologies, a.extendCore, a.addVariants}
	for _, add := range steps {
		a.progress.Database = ""

		loaded, err := add(ctx)
		if err != nil {
			return nil, err
		}
		all = append(all, loaded...)
	}
	return all, nil
}

// prepareInputs does all that may refuse the load before its work begins.
func (a *addition) prepareInputs(ctx context.Context, checkDisk func(Disk) error) error {
	// A dry run ends with the check of the disk. It tells of an older file too, unless that takes a download.
	hasDownloads := len(a.config.Downloads.Sizes()) > 0
	if !hasDownloads {
		if err := a.planVariants(ctx); err != nil {
			return err
		}
	}

	if checkDisk != nil && a.needsGenes() {
		if err := a.checkSpace(ctx, checkDisk); err != nil {
			return err
		}
	}

	if hasDownloads {
		if err := a.download(ctx); err != nil {
			return err
		}
		if err := a.planVariants(ctx); err != nil {
			return err
		}
	}
	return a.readChains(ctx)
}

func (a *addition) publish(ctx context.Context, loaded []Loaded) error {
	if a.compact {
		a.change.onlyAdds = true
		return a.commit(ctx)
	}

	a.step("the schema and statistics")
	a.partial.onlyAdds = true
	return a.partial.finish(ctx, loaded, a.note)
}

// needsGenes reports whether a file refers to the species' genes or sequences, and rewrites one of its databases.
func (a *addition) needsGenes() bool {
	return len(a.config.variantFiles())+len(a.unwanted) > 0 || a.extendsCore()
}

func (a *addition) findSpecies() (err error) {
	onlyHomologies := !a.needsGenes() && len(a.config.Chains) == 0 // their files name the species
	if onlyHomologies && a.config.Species == "" {
		return nil
	}

	a.species, err = chooseSpecies(a.earlier, a.config.Species)
	if err != nil {
		return err
	}

	core := a.species.Core()
	if a.needsGenes() && slices.Contains(a.earlier.Incomplete(), core) { // a further group would drop them
		return fmt.Errorf("files cannot be added while %s", describeIncomplete(core, a.config.DB))
	}
	if a.config.Descriptions != "" && !core.FromAnnotation() {
		return fmt.Errorf("%s is from Ensembl's dump, which has its own descriptions: leave out --descriptions",
			a.species.Name)
	}
	return a.checkNoVariationDump()
}

// chooseSpecies returns the species of a name, or the only one if name is empty.
func chooseSpecies(registry *genomedb.Registry, name string) (*genomedb.Species, error) {
	for _, spelling := range []string{name, ProductionName(name)} {
		species, found := registry.Resolve(spelling)
		if found {
			return species, nil
		}
	}

	all := registry.Species()
	var names []string
	for _, s := range all {
		names = append(names, s.Name)
	}

	switch {
	case len(all) == 0:
		return nil, errNothingLoaded
	case name != "":
		return nil, fmt.Errorf("there is no species %q: give --species a loaded one (%s)", name, firstOf(names))
	case len(all) > 1:
		return nil, fmt.Errorf("several species are loaded (%s): name one with --species", firstOf(names))
	}
	return all[0], nil
}

// fileOf returns the path of the SQLite file that has a loaded database.
func (a *addition) fileOf(db *genomedb.Database) string {
	if !a.compact {
		return a.config.DB
	}

	for _, d := range a.change.next.Databases {
		if d.Name == db.Name {
			return a.change.writer.Path(d.File)
		}
	}
	return ""
}

// checkSpace gives check the disk space for the variants and the new core database.
func (a *addition) checkSpace(ctx context.Context, check func(Disk) error) error {
	e := newGenomeEstimate(a.config, nil)
	vcfs, tables := a.config.variantFiles(), a.config.xrefFiles()

	e.addVariants(vcfs)
	for _, path := range tables {
		e.addXrefs(path)
	}

	// A database is written anew beside its earlier version.
	if a.extendsCore() {
		size, err := a.rewrittenBytes(ctx, a.species.Core())
		if err != nil {
			return err
		}
		e.disk.Needed += size
	}

	if variation, found := a.species.Database("variation"); found && len(vcfs) > 0 {
		size, err := a.rewrittenBytes(ctx, variation)
		if err != nil {
			return err
		}

		segments, err := a.rewrittenSegments(ctx, e.variantChunks)
		if err != nil {
			return err
		}

		size += manifest.SizeOf(segments)
		e.disk.Needed += size + sortedVariants*size
	}
	return check(e.finish())
}

// rewrittenSegments returns those that VCF files with some chunks would make the load write again.
func (a *addition) rewrittenSegments(ctx context.Context, chunks int64) (_ []manifest.File, err error) {
	// Before the downloads, nothing tells which loaded files go.
	plan := a.plan
	if plan == nil {
		plan, err = a.planRemoval(ctx)
	}
	if plan == nil {
		return nil, err
	}
	return plan.RewrittenSegments(vcfscan.Config{Folder: a.dataFolder()}, chunks), err
}

// rewrittenBytes returns the size of what a new version of a database repeats. In a single file, the DNA stays.
func (a *addition) rewrittenBytes(ctx context.Context, db *genomedb.Database) (size int64, err error) {
	if a.compact {
		return bytesBelow(a.fileOf(db)), nil
	}

	file, err := openReadOnly(ctx, a.config.DB)
	if err != nil {
		return 0, err
	}

	// The size of a table follows from the place of the one before it, so all databases are read.
	schema, err := readStoredSchema(ctx, file, "", func(string, ...any) {})
	for _, t := range schema[db.Name] {
		if !t.pieces {
			size += t.bytes
		}
	}
	return size, errors.Join(err, file.close())
}

func (a *addition) summary() AddReport {
	r := AddReport{
		Xrefs:        a.xrefRows(),
		Descriptions: a.described,
		Variants:     a.variants,
		KeptVariants: a.keptVariants,
		Chains:       a.chainReports,
		Homologies:   a.homologyReports,
		Notes:        lists.OrEmpty(slices.Concat(a.xrefWarnings(), a.notes)),
	}
	if a.species != nil {
		r.Species, r.Assembly = a.species.Name, a.species.Assembly
	}
	return r
}

// ProductionName resolves a common name of a species, as in [Config.Species].
func ProductionName(name string) string { return organism.ProductionName(databaseName(name)) }
