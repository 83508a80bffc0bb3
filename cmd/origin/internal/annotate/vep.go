package annotate

import (
	"fmt"
	"net/url"
	"strings"

	"mirrornet/cmd/origin/internal/vepflags"
	"mirrornet/pkg/genomedb"
	"mirrornet/pkg/genomedb/annotation"
	"mirrornet/pkg/genomedb/vepcache"
	"mirrornet/pkg/origin"
)

// readVEPFlags adds what VEP's flags say about the input and the output. It returns the format of the output.
func (cfg *config) readVEPFlags() (outputFormat, error) {
	if err := cfg.vepLine.Apply(); err != nil {
		return outputFormat{}, err
	}

	tellsFormat := func(output string) bool {
		_, err := formatOf(output, "")
		return err == nil
	}
	given := vepflags.Files{Input: cfg.input, Output: cfg.output, Format: cfg.format}
	files, err := cfg.vepLine.Files(given, tellsFormat)
	if err != nil {
		return outputFormat{}, err
	}

	cfg.input, cfg.output, cfg.fileOptions = files.Input, files.Output, files.Options
	if cfg.input == "" {
		cfg.input = "-"
	}
	if files.Data != "" {
		cfg.stdin = strings.NewReader(files.Data)
	}

	format, err := formatOf(files.Output, files.Format)
	format.compressed = format.compressed || files.Compress
	return format, err
}

// checkVEPFlags compares VEP's flags with the data, opens the cache that they name, and prints the notes.
func (cfg *config) checkVEPFlags(data *origin.Config, species *genomedb.Species, query url.Values) (err error) {
	assembly := species.Core().MetaFirst("assembly.default")
	if err := cfg.vepLine.CheckAssembly(assembly); err != nil {
		return err
	}

	cache := cfg.source.VEP
	cache.Folder = cfg.vepLine.Cache(cache.Folder, species.Name, assembly)
	if data.VEPCache == nil {
		if data.VEPCache, err = cache.Open(data.Genome, data.Logger); err != nil {
			return err
		}
	}

	var info *vepcache.Info
	for _, of := range []annotation.Collection{annotation.RefSeq, annotation.Ensembl} {
		cached, ok, err := data.VEPCache.Source(species.Name, assembly, of, nil)
		if ok && err == nil {
			info = new(cached.Info())
		}
	}

	for _, n := range cfg.vepLine.Notes(vepflags.Missing(species, info), query) {
		if !n.Idle || !cfg.quiet {
			cfg.note("%s", n.Text)
		}
	}
	return nil
}

func (cfg *config) note(format string, args ...any) {
	fmt.Fprintf(cfg.stderr, "note: "+format+".\n", args...)
}
