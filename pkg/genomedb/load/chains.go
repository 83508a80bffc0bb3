package load

import (
	"context"
	"errors"
	"fmt"
	"os"
	"regexp"
	"slices"
	"strings"

	"mirrornet/pkg/genomedb"
	"mirrornet/pkg/genomedb/assembly"
	"mirrornet/pkg/genomedb/internal/chainschema"
	"mirrornet/pkg/genomedb/load/internal/chain"
	"mirrornet/pkg/genomedb/load/internal/organism"
	"mirrornet/pkg/words"
)

// ChainFile is a UCSC or Ensembl chain file from another assembly to the loaded one. It may be plain or gzip.
type ChainFile struct {
	Assembly string // the name of the other assembly, such as hg19
	Path     string
}

// ChainsConfig configures [Chains].
type ChainsConfig struct {
	// DB is the data folder or single file that has the species.
	DB string
	// Species is any of its names. It may be empty if DB has only one.
	Species string
	// Files replace the species' chains from assemblies of the same names. Its other chains stay.
	Files []ChainFile
}

// ChainsReport tells what [Chains] did.
type ChainsReport struct {
	Species  string        `json:"species"`
	Assembly string        `json:"assembly"`
	Chains   []ChainReport `json:"chains"`
	Notes    []string      `json:"notes"`
}

// ChainReport counts what a chain file holds.
type ChainReport struct {
	Assembly string `json:"assembly"`
	Chains   int    `json:"chains"`
	Bases    int64  `json:"aligned_bases"`
	Skipped  int    `json:"skipped_on_other_sequences"`
}

// Chains adds chain files to a loaded species. If it fails or ctx is done, c.DB is unchanged.
func Chains(ctx context.Context, c ChainsConfig) (report ChainsReport, err error) {
	if c.DB == "" || len(c.Files) == 0 {
		return report, errors.New("both DB (the loaded data) and Files (the chain files) are needed")
	}
	if _, err := os.Stat(c.DB); err != nil {
		return report, fmt.Errorf("a chain file needs a loaded genome: %w", err)
	}

	g := &genomeLoader{loader: newLoader(Config{DB: c.DB}), config: GenomeConfig{DB: c.DB, Chains: c.Files}}
	if err := g.readChains(ctx); err != nil {
		return report, err
	}

	if err := g.lockForGenome(ctx); err != nil {
		return report, err
	}
	defer func() { err = errors.Join(err, g.discard()) }()

	species, err := g.addChains(ctx, c.Species)
	if err != nil {
		return report, err
	}
	return ChainsReport{species.Name, species.Assembly, g.chainReports, append([]string{}, g.notes...)}, nil
}

func (g *genomeLoader) addChains(ctx context.Context, name string) (*genomedb.Species, error) {
	registry, err := genomedb.Open(ctx, genomedb.Config{SQLite: g.config.DB})
	if err != nil {
		return nil, err
	}
	defer registry.Close()

	species, err := chooseSpecies(registry, name)
	if err != nil {
		return nil, err
	}
	core, err := assembly.Of(ctx, species.Core())
	if err != nil {
		return nil, err
	}

	genome := chain.Genome{Assembly: species.Assembly, Find: func(name string) (chain.Sequence, error) {
		found, err := core.Find(ctx, name, nil)
		if found == nil || !found.System.Default {
			return chain.Sequence{}, err
		}
		return chain.Sequence{Name: found.Name, Length: found.Length}, nil
	}}
	files, err := g.fitChains(ctx, registry, species.Name, genome)
	if err != nil {
		return nil, err
	}

	// An open registry would keep the replaced file of a folder on disk.
	if err := registry.Close(); err != nil {
		return nil, err
	}

	if !g.compact {
		if err := g.partial.beginWithoutResume(ctx, g.config.DB); err != nil {
			return nil, err
		}
	}

	loaded, err := g.writeChainTables(ctx, species.Name, species.Assembly, files)
	if err != nil {
		return nil, err
	}

	if g.compact {
		return species, g.commit(ctx)
	}
	return species, g.partial.finish(ctx, loaded, g.note)
}

// chooseSpecies returns the species of a name, or the only one if name is empty.
func chooseSpecies(registry *genomedb.Registry, name string) (*genomedb.Species, error) {
	for _, spelling := range []string{name, organism.ProductionName(databaseName(name))} {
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
		return nil, errors.New("a chain file needs a loaded genome, and there is none")
	case name != "":
		return nil, fmt.Errorf("there is no species %q: give --species a loaded one (%s)", name, firstOf(names))
	case len(all) > 1:
		return nil, fmt.Errorf("several species are loaded (%s): name one with --species", firstOf(names))
	}
	return all[0], nil
}

// firstOf joins the first few names.
func firstOf(names []string) string {
	const shown = 5
	if len(names) > shown {
		return strings.Join(names[:shown], ", ") + " …"
	}
	return strings.Join(names, ", ")
}

// chainAssembly matches the names that fit in a path of the API and in the meta key assembly.mapping.
var chainAssembly = regexp.MustCompile(`^[A-Za-z0-9][A-Za-z0-9._+-]{0,99}$`)

// readChains reads the chain files. It precedes the slow steps of a load, so that a damaged file ends it early.
func (g *genomeLoader) readChains(ctx context.Context) error {
	for _, f := range g.config.Chains {
		if !chainAssembly.MatchString(f.Assembly) || f.Assembly == "0" {
			return fmt.Errorf("%q is no name for an assembly: write letters, digits and . _ + -, such as hg19", f.Assembly)
		}

		repeated := func(other chain.File) bool { return strings.EqualFold(other.Assembly, f.Assembly) }
		if slices.ContainsFunc(g.chains, repeated) {
			return fmt.Errorf("two chain files are given for %s: give one for each assembly", f.Assembly)
		}

		file, err := g.readChain(ctx, f)
		if err != nil {
			return err
		}
		g.chains = append(g.chains, file)
	}
	return nil
}

func (g *genomeLoader) readChain(ctx context.Context, f ChainFile) (chain.File, error) {
	in, err := g.open(ctx, "chain", f.Path)
	if err != nil {
		return chain.File{}, err
	}
	defer in.Close()

	chains, err := chain.Read(in, f.Path)
	return chain.File{Assembly: f.Assembly, Source: in.sourceFile(), Chains: chains}, err
}

// fitChains returns all chain files of a species: the new ones, and those in earlier that stay. earlier may be nil.
func (g *genomeLoader) fitChains(ctx context.Context, earlier *genomedb.Registry, species string,
	genome chain.Genome) ([]*chain.Fitted, error) {
	files, err := g.earlierChains(ctx, earlier, species, genome.Assembly)
	if err != nil {
		return nil, err
	}

	for i, file := range g.chains {
		path := g.config.Chains[i].Path
		if assembly.Same(file.Assembly, genome.Assembly) {
			return nil, fmt.Errorf("%s: %s is the loaded assembly: name the assembly that the chains come from", path,
				file.Assembly)
		}

		fitted, err := file.Fit(genome)
		if err != nil {
			return nil, fmt.Errorf("%s: %w", path, err)
		}
		g.reportChains(path, fitted)

		replaced := slices.IndexFunc(files, func(f *chain.Fitted) bool {
			return strings.EqualFold(f.Assembly, file.Assembly)
		})
		if replaced < 0 {
			files = append(files, fitted)
			continue
		}

		g.note("%s replaces the earlier chains from %s", path, files[replaced].Assembly)
		files[replaced] = fitted
	}
	return files, nil
}

// earlierChains returns the stored chain files of a species, if they lead to the assembly target.
func (g *genomeLoader) earlierChains(ctx context.Context, earlier *genomedb.Registry,
	species, target string) ([]*chain.Fitted, error) {
	if earlier == nil {
		return nil, nil
	}
	db, found := earlier.Owned(species, chainschema.Kind)
	if !found {
		return nil, nil
	}

	leadTo, files, err := chain.Stored(ctx, db)
	if err != nil || assembly.Same(leadTo, target) {
		return files, err
	}

	g.note("removed the earlier chains of %s, which lead to %s", species, leadTo)
	return nil, nil
}

func (g *genomeLoader) reportChains(path string, f *chain.Fitted) {
	g.chainReports = append(g.chainReports, ChainReport{f.Assembly, f.Kept, f.Bases(), f.Skipped})

	if f.Skipped > 0 {
		g.note("%s: skipped %s to %s that the genome lacks: %s", path, words.Count(f.Skipped, "chain"),
			words.Count(len(f.Lacking), "sequence"), firstOf(f.Lacking))
	}
	if f.OtherMitochondrion.Name != "" {
		g.note("%s: %s of %d bases is not the genome's mitochondrion", path, f.OtherMitochondrion.Name,
			f.OtherMitochondrion.Length)
	}
}

// writeChains writes the database of the chains for a genome that is being loaded, if there are chain files.
func (g *genomeLoader) writeChains(ctx context.Context) ([]Loaded, error) {
	if len(g.chains) == 0 {
		return nil, nil
	}

	earlier := g.openEarlier(ctx)
	if earlier != nil {
		defer earlier.Close()
	}

	id := g.core.Identity
	genome := chain.Genome{Assembly: id.Assembly, Find: func(name string) (chain.Sequence, error) {
		found := g.core.Set.Find(name)
		if found == nil {
			return chain.Sequence{}, nil
		}
		return chain.Sequence{Name: found.Name, Length: int64(found.Length)}, nil
	}}

	files, err := g.fitChains(ctx, earlier, id.Name, genome)
	if err != nil {
		return nil, err
	}
	return g.writeChainTables(ctx, id.Name, id.Assembly, files)
}

// writeChainTables writes the database of the chains.
func (g *genomeLoader) writeChainTables(ctx context.Context, species, target string,
	files []*chain.Fitted) ([]Loaded, error) {
	tables, err := chain.Tables(target, files)
	if err != nil {
		return nil, err
	}
	e := genomedb.Entry{Name: species + "_" + chainschema.Kind, Owner: species, Kind: chainschema.Kind}
	return g.writeDatabase(ctx, e, tables)
}
