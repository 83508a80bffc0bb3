package datasource

import (
	"context"
	"fmt"
	"log/slog"
	"slices"

	"github.com/spf13/pflag"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/reader/annotation/cached"
	"mirrornet/pkg/genome/reader/refset"
	"mirrornet/pkg/genome/reader/scores"
	"mirrornet/pkg/genome/reader/vcf"
	"mirrornet/pkg/genome/reader/vepcache"
	"mirrornet/pkg/genome/sample"
	"mirrornet/pkg/util/cli"
)

// VEPFlags are the flags that select VEP caches.
type VEPFlags struct{ Folder, FASTA string }

func (v *VEPFlags) Add(f *pflag.FlagSet) {
	f.StringVar(&v.Folder, "vep-cache", "",
		"folder with Variant Effect Predictor caches, such as homo_sapiens/115_GRCh38; /vep prefers them to the databases")
	f.StringVar(&v.FASTA, "fasta", "",
		"FASTA file with the genome for --vep-cache (default: the sequence in the database)")
}

// Check rejects flags that would have no effect, and a folder without a cache.
func (v *VEPFlags) Check(onlyMirrors bool) error {
	switch {
	case v.Folder != "" && onlyMirrors:
		return cli.Usagef("--vep-cache needs --db or --dsn beside --upstream: the upstream server handles /vep")
	case v.FASTA != "" && v.Folder == "":
		return cli.Usagef("--fasta requires --vep-cache; add --vep-cache or remove --fasta")
	case v.Folder != "":
		if _, err := vepcache.Find(v.Folder); err != nil {
			return cli.Configf("--vep-cache: %w", err)
		}
	}
	return nil
}

// Open opens the caches. It returns nil if --vep-cache is not set.
func (v *VEPFlags) Open(genome *genomedb.Registry, logger *slog.Logger) (*cached.Folders, error) {
	if v.Folder == "" {
		return nil, nil
	}

	skipped := func(err error) { logger.Warn("skipped a transcript in --vep-cache", "err", err) }
	f, err := cached.Open(v.Folder, vepcache.Options{Skipped: skipped})
	if err != nil {
		return nil, cli.Configf("--vep-cache: %w", err)
	}

	used, others, err := f.Fit(genome)
	if err != nil {
		return nil, cli.Configf("--vep-cache: %w", err)
	}
	for _, i := range used {
		logger.Info("/vep uses a VEP cache", "species", i.Species, "folder", i.Folder, "release", i.Release)
	}
	for _, why := range others {
		logger.Warn("a VEP cache is not used", "why", why)
	}

	if v.FASTA != "" {
		if err := f.ReadFASTA(v.FASTA, func(text string) { logger.Info(text) }); err != nil {
			return nil, cli.Configf("--fasta: %w", err)
		}
	}
	return f, nil
}

// openScoreFile opens the tables that a --scores file lists. Outside the cache, each must match a served species and
// assembly.
func (s *Source) openScoreFile(file string, onCache bool) error {
	tables, err := scores.Open(file)
	if err != nil {
		return cli.Configf("--scores: %w", err)
	}
	s.Scores = append(s.Scores, tables...)
	s.closers = append(s.closers, func() { scores.Close(tables) })

	for _, table := range tables {
		var served []string
		fits := onCache || slices.ContainsFunc(s.Config.Genome.Species(), func(of *genomedb.Species) bool {
			core, ok := of.Database("core")
			if !ok {
				return false
			}
			assembly := core.MetaFirst("assembly.default")
			served = append(served, fmt.Sprintf("%s %s", of.Name, assembly))
			return table.Fits(of.Name, assembly)
		})

		if !fits {
			return cli.Configf("--scores: %s: %s is for %s %s, and the genome served has %q: "+
				"use a table for one of these assemblies. If it has been lifted to one, name that with assembly:", file,
				table.Name, table.Species, table.Assembly, served)
		}
	}
	return nil
}

// openVariantFiles opens the collections of --variant-files. Each must match a served species and assembly. Without the
// flag, the sample genome gets its own variant files.
func (g *genome) openVariantFiles(ctx context.Context, cfg Flags) (vcf.Collections, error) {
	if len(cfg.variantFiles) == 0 && g.tempDir != "" {
		file, err := sample.WriteVariantFiles(ctx, g.Current(), g.tempDir)
		if err != nil {
			return nil, err
		}
		return vcf.Open(file)
	}

	collections, err := vcf.Open(cfg.variantFiles...)
	if err != nil {
		return nil, cli.Configf("--variant-files: %w", err)
	}

	for _, c := range collections {
		if cfg.onCache || slices.ContainsFunc(g.Current().Species(), c.Fits) {
			continue
		}

		collections.Close()
		if species, ok := g.Current().Resolve(c.Species); ok {
			return nil, cli.Configf("--variant-files: collection %q is for %s %s; use files for the served %s %s",
				c.ID, c.Species, c.Assembly, species.Name, species.Assembly)
		}
		return nil, cli.Configf("--variant-files: collection %q is for the species %q, which is not served; "+
			"load that species or remove the collection", c.ID, c.Species)
	}
	return collections, nil
}

// readReferenceSets reads the file of --ga4gh-references. Without the flag, only the sample genome has a reference set.
func (g *genome) readReferenceSets(ctx context.Context, files []string) (sets refset.Sets, err error) {
	if len(files) == 0 && g.tempDir != "" {
		return sample.ReferenceSets(ctx, g.Current())
	}

	for _, file := range files {
		more, err := refset.Read(file)
		if err != nil {
			return nil, cli.Configf("--ga4gh-references: %w", err)
		}

		for _, set := range more {
			if slices.ContainsFunc(sets, func(earlier refset.Set) bool { return earlier.ID == set.ID }) {
				return nil, cli.Configf(`--ga4gh-references: %s: an earlier file has the "id" %q; give each set its own`,
					file, set.ID)
			}
		}
		sets = append(sets, more...)
	}
	return sets, nil
}
