package source

import (
	"log/slog"

	"github.com/spf13/pflag"

	"mirrornet/pkg/cli"
	"mirrornet/pkg/genomedb"
	"mirrornet/pkg/genomedb/annotation/cached"
	"mirrornet/pkg/genomedb/vepcache"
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
