package loadcmd

import (
	"fmt"
	"slices"
	"time"

	"github.com/spf13/cobra"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/load"
	"mirrornet/pkg/origin/display"
	"mirrornet/pkg/origin/memlimit"
	"mirrornet/pkg/util/cli"
	"mirrornet/pkg/util/words"
)

// loadDumpsAndAdd loads the dumps of one species, and then adds the files to it. These are two changes of the data, so
// that a faulty file does not cost the download.
func (g *genomeFlags) loadDumpsAndAdd(c *cobra.Command, cfg load.Config, disk diskFlags, output string) error {
	files, err := g.addedFiles(cfg.DB)
	if err != nil {
		return err
	}
	if err := files.CheckFiles(); err != nil {
		return err
	}

	var shown int
	cfg.Planned = func(notes []string) {
		served := cfg
		if g.config.Variants != "" && len(cfg.Kinds) > 0 {
			served.Kinds = append(slices.Clip(cfg.Kinds), "variation")
		}

		display.Notes(c.ErrOrStderr(), append(leftOutOfDumps(served), notes...))
		shown = len(notes)
	}

	if disk.dryRun {
		display.Notes(c.ErrOrStderr(), []string{"the estimate covers the dumps, and not the added files"})
		return estimateDumps(c, cfg, output)
	}

	p := display.NewProgress(c.ErrOrStderr())
	cfg.Progress, cfg.Site = p.Show, newSiteClient(c, p)
	cfg.CheckDisk = func(estimate load.Disk) error { return disk.check(c.ErrOrStderr(), cfg.DB, estimate) }
	cfg.CheckDatabases = g.checkDumpsTakeFiles

	stopGoverning := memlimit.GovernTableLoad()
	defer stopGoverning()

	dumps, err := load.Run(c.Context(), cfg)
	p.End()
	if err != nil {
		return explainFailedLoad(cfg.DB, err)
	}
	display.Notes(c.ErrOrStderr(), dumps.Notes[shown:])

	for _, d := range dumps.Databases {
		if d.Kind == "core" {
			files.Species = d.Owner
		}
	}
	files.CheckDisk = cfg.CheckDisk

	added, err := runAddition(c, files)
	if err != nil {
		return fmt.Errorf("%s has the dumps, but none of the added files, which can follow without --from: %w", cfg.DB, err)
	}

	if output == "json" {
		both := summarize(dumps, time.Since(p.Start))
		both.Added = &added
		return display.Result(c.OutOrStdout(), output, both, "")
	}
	if err := printReport(c.OutOrStdout(), output, dumps, time.Since(p.Start)); err != nil {
		return err
	}
	return display.Result(c.OutOrStdout(), output, added, describeAddition(cfg.DB, added))
}

// checkDumpsTakeFiles refuses, before their download, dumps to which the files could not be added.
func (g *genomeFlags) checkDumpsTakeFiles(dumps []genomedb.Entry) error {
	hasVariation := slices.ContainsFunc(dumps, func(e genomedb.Entry) bool { return e.Kind == "variation" })
	cores := slices.DeleteFunc(dumps, func(e genomedb.Entry) bool { return e.Kind != "core" })

	switch {
	case len(cores) != 1:
		return cli.Usagef("added files belong to one species, and this load has %s: select one with --species and "+
			"--kinds, or add the files afterwards", words.Count(len(cores), "core database"))
	case hasVariation && g.config.Variants != "":
		return cli.Usagef("a species has its variants either from a dump or from VCF files: leave out --variants, or " +
			"select the other dumps, as with --kinds core")
	}
	return nil
}
