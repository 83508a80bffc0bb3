package loadcmd

import (
	"fmt"
	"io"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"mirrornet/pkg/genome/load"
	"mirrornet/pkg/origin/display"
)

// diskFlags are the flags of origin load that concern disk space.
type diskFlags struct{ dryRun, skipCheck bool }

func (f *diskFlags) add(flags *pflag.FlagSet) {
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
			display.Bytes(disk.TranscriptVariation))
	}
	advice += load.SpareRoomAdvice(target)

	return fmt.Errorf("not enough disk space for %s: about %s are needed and %s are free; %s. This is an estimate, and "+
		"--skip-disk-check loads anyway", target, display.Bytes(disk.Needed), display.Bytes(disk.Free), advice)
}

// estimateDumps is --dry-run for dumps.
func estimateDumps(c *cobra.Command, cfg load.Config, output string) error {
	cfg.Site = newSiteClient(c, display.NewProgress(c.ErrOrStderr()))

	disk, err := load.Estimate(c.Context(), cfg)
	if err != nil {
		return err
	}
	return printEstimate(c.OutOrStdout(), output, disk)
}

// describeDisk formats an estimate in one line.
func describeDisk(disk load.Disk) string {
	line := fmt.Sprintf("The load needs about %s of disk space and stores about %s.", display.Bytes(disk.Needed),
		display.Bytes(disk.Stored))

	if disk.Download > 0 {
		line += fmt.Sprintf(" It downloads %s.", display.Bytes(disk.Download))
	}
	if disk.Free >= 0 {
		line += fmt.Sprintf(" %s are free.", display.Bytes(disk.Free))
	}
	if disk.UnknownFiles > 0 {
		line += fmt.Sprintf(" Files of unknown size are not counted: %d.", disk.UnknownFiles)
	}
	return line
}

// printEstimate prints the result of --dry-run.
func printEstimate(w io.Writer, output string, disk load.Disk) error {
	text := describeDisk(disk) + "\n"
	if disk.TranscriptVariation > 0 {
		text += fmt.Sprintf("In a data folder, --skip-transcript-variation stores about %s less.\n",
			display.Bytes(disk.TranscriptVariation))
	}
	if !disk.Fits() {
		text += "The load does not fit.\n"
	}

	report := struct {
		load.Disk
		Fits bool `json:"fits"`
	}{disk, disk.Fits()}
	return display.Result(w, output, report, text)
}
