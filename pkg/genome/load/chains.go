package load

import (
	"context"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"sync"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/genomedb/schema/chainschema"
	"mirrornet/pkg/genome/load/chain"
	"mirrornet/pkg/genome/reader/assembly"
	"mirrornet/pkg/util/words"
)

// ChainFile is a UCSC or Ensembl chain file from another assembly to the loaded one. It may be plain or gzip.
type ChainFile struct {
	Assembly string // the name of the other assembly, such as hg19
	Path     string
}

// ChainReport counts what a chain file holds.
type ChainReport struct {
	Assembly string `json:"assembly"`
	Chains   int    `json:"chains"`
	Bases    int64  `json:"aligned_bases"`
	Skipped  int    `json:"skipped_on_other_sequences"`
}

// addChains writes the database of the chains for a loaded species, if there are chain files.
func (a *addition) addChains(ctx context.Context) ([]Loaded, error) {
	if len(a.chains) == 0 {
		return nil, nil
	}

	core, err := assembly.Of(ctx, a.species.Core())
	if err != nil {
		return nil, err
	}

	genome := chain.Genome{Assembly: a.species.Assembly, Find: func(name string) (chain.Sequence, error) {
		found, err := core.Find(ctx, name, nil)
		if found == nil || !found.System.Default {
			return chain.Sequence{}, err
		}
		return chain.Sequence{Name: found.Name, Length: found.Length}, nil
	}}

	files, err := a.fitChains(ctx, a.earlier, a.species.Name, genome)
	if err != nil {
		return nil, err
	}
	return a.writeChainTables(ctx, a.species.Name, a.species.Assembly, files)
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
var chainAssembly = sync.OnceValue(func() *regexp.Regexp {
	return regexp.MustCompile(`^[A-Za-z0-9][A-Za-z0-9._+-]{0,99}$`)
})

// readChains reads the chain files. It precedes the slow steps of a load, so that a damaged file ends it early.
func (g *genomeLoader) readChains(ctx context.Context) error {
	for _, f := range g.config.Chains {
		if !chainAssembly().MatchString(f.Assembly) || f.Assembly == "0" {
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
