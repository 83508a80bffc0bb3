package main

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"strconv"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"mirrornet/cmd/origin/internal/replica"
	"mirrornet/pkg/cli"
	"mirrornet/pkg/genomedb/load"
	"mirrornet/pkg/words"
)

// pullFlags are the flags that origin pull and origin serve --follow share.
type pullFlags struct {
	keys, species, kinds []string
	bandwidth            bandwidth
}

func (p *pullFlags) add(f *pflag.FlagSet) {
	f.Func("public-key", "the `key` that origin publish printed, or a file with it; repeatable", appendTo(&p.keys))
	f.Func("species", "pull only these comma-separated `species` or databases (default: all)", splitInto(&p.species))
	f.Func("kinds", "pull only these `kinds` of database beside core: variation, funcgen … (default: all)",
		splitInto(&p.kinds))
	f.Var(&p.bandwidth, "bandwidth", "limit of a pull in bytes a second, such as 50MB (default: none)")
}

// appendTo returns the setter of a repeatable flag. Unlike those of pflag, it keeps no state that outlasts a --host.
func appendTo(list *[]string) func(string) error {
	return func(value string) error {
		*list = append(*list, value)
		return nil
	}
}

// splitInto is like appendTo for comma-separated names.
func splitInto(list *[]string) func(string) error {
	return func(names string) error {
		for name := range strings.SplitSeq(names, ",") {
			name = strings.TrimSpace(name)
			if name == "" {
				return errors.New("a name is empty; omit the flag to pull all")
			}
			*list = append(*list, name)
		}
		return nil
	}
}

// config checks the flags, and combines them with the folder and the sources.
func (p pullFlags) config(dir string, sources []string) (replica.Config, error) {
	c := replica.Config{Dir: dir, Species: p.species, Kinds: p.kinds, Bandwidth: int64(p.bandwidth)}

	if len(p.keys) == 0 {
		return c, cli.Usagef("a pull requires --public-key KEY, the last line that origin publish prints")
	}
	for _, text := range p.keys {
		key, err := replica.ParsePublicKey(text)
		if err != nil {
			return c, cli.Usagef("--public-key: %w", err)
		}
		c.Keys = append(c.Keys, key)
	}

	target, err := os.Stat(dir)
	if err == nil && !target.IsDir() {
		return c, cli.Usagef("--db %s is a file; a replica is a data folder", dir)
	}

	for _, text := range sources {
		source, err := replica.ParseSource(text)
		if err != nil {
			return c, cli.Usagef("%w", err)
		}

		from, err := os.Stat(source.String())
		if err == nil && os.SameFile(from, target) {
			return c, cli.Usagef("%s is both the source and --db; give --db the folder of the copy", source)
		}
		c.Sources = append(c.Sources, source)
	}
	return c, checkParent(dir)
}

// bandwidth is a flag in bytes a second. Zero is no limit.
type bandwidth int64

func (b *bandwidth) Set(text string) error {
	bytes, ok := parseSize(strings.TrimSuffix(strings.Replace(text, "kB", "KB", 1), "/s"))
	if !ok || (bytes > 0 && bytes < 1000) {
		return errors.New("write the bytes a second, from 1KB, like 50MB or 500KiB")
	}

	*b = bandwidth(bytes)
	return nil
}

func (b *bandwidth) String() string { return strconv.FormatInt(int64(*b), 10) }

func (*bandwidth) Type() string { return "size" }

func pullCommand() *cobra.Command {
	var data dataFlags
	var flags pullFlags
	var allowOlder, replace bool

	c := &cobra.Command{
		Use:   "pull URL... --db DIR --public-key KEY",
		Short: "Copy or update a published data folder",
		Args:  cli.Args(cobra.MinimumNArgs(1)),
		Long: `Make DIR a replica of a folder that "origin publish" has signed. URL is the
address of that folder or of another replica, or its path on this machine.

Only missing files are fetched. All are verified before DIR changes, and an origin
that serves DIR then switches to them. After an interruption or an error, run the
same command to resume.

With several URLs, the highest serial counts. Each file comes from the first
source that delivers it intact.

--species and --kinds state all that DIR holds afterwards: other databases are
deleted from it. "origin serve --follow" pulls each new publication.`,
		Example: `  origin pull https://data.example.org/ensembl/ --db data/ --public-key RWQ…
  origin pull /mnt/disk/data --db data/ --public-key publish.pub --species human,mouse`,
	}
	data.register(c)
	flags.add(c.Flags())
	c.Flags().BoolVar(&allowOlder, "allow-older", false, "accept a publication that is older than that of --db")
	c.Flags().BoolVar(&replace, "replace", false, "discard the databases that were loaded into --db")

	c.RunE = func(c *cobra.Command, sources []string) error {
		config, err := flags.config(data.dir, sources)
		if err != nil {
			return err
		}

		p := newProgress(c.ErrOrStderr())
		config.AllowOlder, config.Replace = allowOlder, replace
		config.Progress, config.Note = p.showReplica, p.printLine

		report, err := replica.Pull(c.Context(), config)
		p.end()
		switch {
		case err != nil && report.Changed:
			return err
		case err != nil && c.Context().Err() != nil:
			return fmt.Errorf("interrupted, and %s keeps its data; run the same command to resume", data.dir)
		case err != nil:
			return fmt.Errorf("%s keeps its data: %w", data.dir, err)
		}
		return printPulled(c.OutOrStdout(), data.output, report)
	}
	return c
}

// showReplica shows the progress of a pull or a publication.
func (p *progress) showReplica(now replica.Progress) {
	p.show(load.Progress{Doing: now.File, BytesDone: now.Done, BytesTotal: now.Total, BytesResumed: now.Resumed})
}

func printPulled(w io.Writer, output string, report replica.Report) error {
	if output == "json" {
		return json.NewEncoder(w).Encode(report)
	}

	var text strings.Builder
	for _, name := range report.Fetched {
		fmt.Fprintf(&text, "fetched %s\n", name)
	}
	for _, name := range report.Removed {
		fmt.Fprintf(&text, "removed %s\n", name)
	}
	if report.KeptBytes > 0 {
		fmt.Fprintf(&text, "a running origin still uses %s of replaced files; the next pull deletes them\n",
			formatBytes(report.KeptBytes))
	}

	state := fmt.Sprintf("serial %d, %d of %s", report.Serial, report.Databases,
		words.Count(report.Databases+report.Lacking, "database"))
	if report.Changed {
		fmt.Fprintf(&text, "pulled %s: %s in %s of traffic\n", state, formatBytes(report.Bytes),
			formatBytes(report.Transferred))
	} else {
		fmt.Fprintf(&text, "up to date: %s\n", state)
	}

	_, err := io.WriteString(w, text.String())
	return err
}
