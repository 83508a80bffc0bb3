package loopback

import (
	"context"
	"errors"
	"fmt"
	"os/exec"
	"path/filepath"
	"syscall"

	"mirrornet/pkg/util/shellquote"
)

// Genome selects a genome to load before the network starts. The fields are values for the flags of "origin load".
type Genome struct {
	Annotation, FASTA string // local files
	Name, Site        string // an accession or name to download, and the site's URL
	Species, Assembly string
	Variants          string
}

// genomeFolder is the data folder in Config.Dir that a Genome is loaded into.
const genomeFolder = "genome"

// checkGenome refuses settings that would be ignored.
func (d *demo) checkGenome() error {
	switch g := d.Genome; {
	case g == Genome{}:
		return nil
	case (g.Annotation == "") == (g.Name == ""):
		return errors.New("name one genome: either ANNOTATION=FILE with FASTA=FILE, or GENOME=ACCESSION")
	case d.DB != "" || d.Upstream != "":
		return errors.New("ANNOTATION and GENOME load the data to serve; leave out DB and UPSTREAM")
	}
	return nil
}

// loadGenome runs "origin load", and makes its result the origin's data.
func (d *demo) loadGenome(ctx context.Context) error {
	g := d.Genome
	if g == (Genome{}) {
		return nil
	}
	d.DB = filepath.Join(d.Dir, genomeFolder) + "/"

	args := []string{"load"}
	for _, flag := range []struct{ name, value string }{
		{"--annotation", g.Annotation}, {"--fasta", g.FASTA}, {"--genome", g.Name}, {"--site", g.Site},
		{"--species", g.Species}, {"--assembly", g.Assembly}, {"--variants", g.Variants},
	} {
		if flag.value != "" {
			args = append(args, flag.name, flag.value)
		}
	}
	args = append(args, "--replace", "--db", d.DB)
	fmt.Fprintf(d.Out, "$ %s\n", shellLine(d.Origin, args...))

	cmd := exec.CommandContext(ctx, d.Origin, args...)
	cmd.Stdout, cmd.Stderr = d.Out, d.Out
	cmd.SysProcAttr = attributes()
	cmd.Cancel = func() error { return cmd.Process.Signal(syscall.SIGTERM) }
	cmd.WaitDelay = endTime

	err := cmd.Run()
	if ctx.Err() != nil {
		return ctx.Err()
	}

	serve := d.runCommand("db", shellquote.Word(d.DB))
	if err != nil {
		return fmt.Errorf("the genome was not loaded (%w); make run takes --species as SPECIES=NAME and --assembly as "+
			"ASSEMBLY=NAME. For other flags, add them to the command above, and then use %s", err, serve)
	}

	fmt.Fprintf(d.Out, "\nTo start again without loading: %s\n", serve)
	return nil
}
