package main

import (
	"encoding/json"
	"fmt"
	"io"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"mirrornet/pkg/genomedb/load"
	"mirrornet/pkg/genomedb/load/site"
)

// diskFlags are the flags of origin load that concern disk space.
type diskFlags struct{ dryRun, skipCheck bool }

func (f *diskFlags) register(flags *pflag.FlagSet) {
	flags.BoolVar(&f.dryRun, "dry-run", false, "only print how much disk space the load needs")
	flags.BoolVar(&f.skipCheck, "skip-disk-check", false, "load even if the estimated disk space is not free")
}

// check prints the estimate for a load into target, and returns an error if the load must not start.
func (f *diskFlags) check(stderr io.Writer, target string, disk load.Disk) error {
	fmt.Fprintln(stderr, describeDisk(disk))
	if disk.Fits() || f.skipCheck {
		return nil
	}

	advice := "free some space, load less, or choose another --db"
	if disk.TranscriptVariation > 0 {
		advice += fmt.Sprintf("; in a data folder, --skip-transcript-variation saves about %s",
			formatBytes(disk.TranscriptVariation))
	}
	return fmt.Errorf("not enough disk space for %s: about %s are needed and %s are free; %s. This is an estimate, and "+
		"--skip-disk-check loads anyway", target, formatBytes(disk.Needed), formatBytes(disk.Free), advice)
}

// estimateDumps is --dry-run for dumps.
func estimateDumps(c *cobra.Command, cfg load.Config, output string) error {
	cfg.Site = &site.Client{Retrying: newProgress(c.ErrOrStderr()).retrying}

	disk, err := load.Estimate(c.Context(), cfg)
	if err != nil {
		return err
	}
	return printEstimate(c.OutOrStdout(), output, disk)
}

// describeDisk formats an estimate in one line.
func describeDisk(disk load.Disk) string {
	line := fmt.Sprintf("The load needs about %s of disk space and stores about %s.", formatBytes(disk.Needed),
		formatBytes(disk.Stored))

	if disk.Download > 0 {
		line += fmt.Sprintf(" It downloads %s.", formatBytes(disk.Download))
	}
	if disk.Free >= 0 {
		line += fmt.Sprintf(" %s are free.", formatBytes(disk.Free))
	}
	if disk.UnknownFiles > 0 {
		line += fmt.Sprintf(" Files of unknown size are not counted: %d.", disk.UnknownFiles)
	}
	return line
}

// printEstimate prints the result of --dry-run.
func printEstimate(w io.Writer, output string, disk load.Disk) error {
	if output == "json" {
		return json.NewEncoder(w).Encode(struct {
			load.Disk
			Fits bool `json:"fits"`
		}{disk, disk.Fits()})
	}

	text := describeDisk(disk) + "\n"
	if disk.TranscriptVariation > 0 {
		text += fmt.Sprintf("In a data folder, --skip-transcript-variation stores about %s less.\n",
			formatBytes(disk.TranscriptVariation))
	}
	if !disk.Fits() {
		text += "The load does not fit.\n"
	}

	_, err := io.WriteString(w, text)
	return err
}

// formatBytes writes a size in decimal units, such as 1.2 GB or 340 MB.
func formatBytes(n int64) string {
	size, units := float64(n)/1000, []string{"kB", "MB", "GB", "TB", "PB"}
	for size >= 999.5 && len(units) > 1 {
		size, units = size/1000, units[1:]
	}

	if size < 9.95 {
		return fmt.Sprintf("%.1f %s", size, units[0])
	}
	return fmt.Sprintf("%.0f %s", size, units[0])
}
