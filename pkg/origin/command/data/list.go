package data

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"slices"
	"text/tabwriter"

	"github.com/spf13/cobra"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/genomedb/folder"
	"mirrornet/pkg/genome/load"
	"mirrornet/pkg/genome/reader/vcfstore"
	"mirrornet/pkg/origin/display"
	"mirrornet/pkg/protocol/manifest"
	"mirrornet/pkg/util/cli"
	"mirrornet/pkg/util/words"
)

// listing is the result of origin data list.
type listing struct {
	Serial     int64             `json:"serial"`
	Bytes      int64             `json:"bytes"` // of the databases, their own VCF files and the index
	Databases  []listedDatabase  `json:"databases"`
	Unfinished []string          `json:"unfinished_loads"`
	Incomplete []load.Incomplete `json:"incomplete,omitempty"`
	Replica    bool              `json:"replica,omitempty"`
	Lacking    []string          `json:"lacking,omitempty"` // databases of the manifest that a replica does not hold

	IsArchive bool            `json:"archive,omitempty"`
	Archives  []listedArchive `json:"archives,omitempty"`
}

type listedDatabase struct {
	Name     string           `json:"name"`
	Kind     string           `json:"kind"`
	Owner    string           `json:"owner"`
	Release  string           `json:"release"`
	Assembly string           `json:"assembly,omitempty"`
	File     manifest.File    `json:"file"`
	Segments []manifest.File  `json:"segments,omitempty"`
	Linked   *manifest.Linked `json:"linked,omitempty"`
	VCFs     []manifest.VCF   `json:"vcfs,omitempty"` // in place of Linked, if there are several
	Skipped  []string         `json:"skipped_tables,omitempty"`
	Bytes    int64            `json:"bytes"` // with its segments, and the VCF files that the folder owns

	KnownVariants string `json:"known_variants,omitempty"` // as results name them, if they are from VCF files
}

func listCommand() *cobra.Command {
	var flags folderFlags
	c := &cobra.Command{
		Use:   "list [--db DIR]",
		Short: "List the databases of a data folder, or the folders of the cache",
		Args:  cli.NoArgs,
		Long: `List the databases of a data folder, its known variants, the files that it reads
in place, its archives, and its unfinished loads. --output json adds each file's
path and SHA-256, and the databases that a replica lacks.

Without --db, list the folders that "origin run --download" has made, with their
sizes. They are in $MIRRORNET_CACHE, or else in your cache folder.`,
	}
	flags.add(c)
	c.Flag("db").Usage = "the data folder (default: list the cache's folders)"

	checkFolderFlags := c.PreRunE
	c.PreRunE = func(c *cobra.Command, args []string) error {
		if c.Flag("db").Changed {
			return checkFolderFlags(c, args)
		}
		return cli.CheckOutput(flags.output)
	}

	c.RunE = func(c *cobra.Command, _ []string) error {
		if flags.dir == "" {
			return listCache(c.Context(), c.OutOrStdout(), flags.output)
		}

		list := listing{Databases: []listedDatabase{}, Unfinished: append([]string{}, load.Unfinished(flags.dir)...)}

		snapshot, err := flags.open()
		firstLoad := errors.Is(err, folder.ErrNoManifest) && len(list.Unfinished) > 0
		switch {
		case err == nil:
			defer snapshot.Close()
			list.addDatabases(snapshot)
			list.addKnownVariants(c.Context(), flags.dir)
			list.Incomplete = load.IncompleteIn(c.Context(), flags.dir)
		case !firstLoad:
			return err
		}

		archives, warnings := listArchives(flags.dir)
		list.Archives = archives
		display.Notes(c.ErrOrStderr(), warnings)

		if flags.output == "json" {
			return json.NewEncoder(c.OutOrStdout()).Encode(list)
		}
		return list.print(c.OutOrStdout())
	}
	return c
}

func (l *listing) addDatabases(s *folder.Snapshot) {
	m := s.Manifest
	l.Serial, l.IsArchive = m.Serial, s.IsArchive()
	l.Replica = s.IsReplica() && !l.IsArchive
	if m.Index != nil {
		l.Bytes = m.Index.Size
	}

	for _, d := range m.Databases {
		if !s.Holds(d.Name) {
			l.Lacking = append(l.Lacking, d.Name)
			continue
		}

		size := manifest.SizeOf(d.OwnFiles())
		l.Bytes += size
		l.Databases = append(l.Databases, listedDatabase{Name: d.Name, Kind: d.Kind, Owner: d.Owner,
			Release: genomedb.ReleaseOf(d), Assembly: d.Assembly, File: d.File, Linked: d.Linked, VCFs: d.VCFs,
			Skipped: d.Skipped, Segments: d.Segments, Bytes: size})
	}

	slices.Sort(l.Lacking)
	slices.SortFunc(l.Databases, func(a, b listedDatabase) int { return cmp.Compare(a.Name, b.Name) })
}

// addKnownVariants passes over a database that cannot be read, because an operator lists a damaged folder too.
func (l *listing) addKnownVariants(ctx context.Context, dir string) {
	if !slices.ContainsFunc(l.Databases, func(d listedDatabase) bool { return d.Kind == "variation" }) {
		return
	}

	needed := func(_, kind string) bool { return kind == "core" || kind == "variation" }
	registry, err := genomedb.OpenPart(ctx, dir, needed)
	if err != nil {
		return
	}
	defer registry.Close()

	for i, d := range l.Databases {
		core, hasCore := registry.Owned(d.Owner, "core")
		db, _ := registry.Owned(d.Owner, d.Kind)

		if hasCore && vcfstore.Holds(db) {
			l.Databases[i].KnownVariants, _ = vcfstore.Editions(ctx, core, db)
		}
	}
}

func (l *listing) print(w io.Writer) error {
	t := tabwriter.NewWriter(w, 0, 0, 2, ' ', 0)
	fmt.Fprintln(t, "DATABASE\tKIND\tOWNER\tRELEASE\tASSEMBLY\tSIZE")
	for _, d := range l.Databases {
		fmt.Fprintf(t, "%s\t%s\t%s\t%s\t%s\t%s\n", d.Name, d.Kind, d.Owner, d.Release, cmp.Or(d.Assembly, "-"),
			display.Bytes(d.Bytes))
	}
	fmt.Fprintf(t, "%s in all\n", display.Bytes(l.Bytes))

	share := fmt.Sprintf("%d of %s", len(l.Databases), words.Count(len(l.Databases)+len(l.Lacking), "database"))
	if l.Replica {
		fmt.Fprintf(t, "a replica of serial %d, with %s\n", l.Serial, share)
	}
	if l.IsArchive {
		fmt.Fprintf(t, "an archive of serial %d, with %s\n", l.Serial, share)
	}
	for _, a := range l.Archives {
		fmt.Fprintf(t, "the archive %s has %s, and takes %s of its own\n", a.Name, describeSpecies(a.Species, fewSpecies),
			display.Bytes(a.OwnBytes))
	}

	for _, d := range l.Databases {
		if len(d.Skipped) > 0 {
			fmt.Fprintf(t, "%s was loaded with --skip-tracks\n", d.Name)
		}

		if d.KnownVariants != "" {
			fmt.Fprintf(t, "%s has the known variants %s\n", d.Owner, d.KnownVariants)
		}

		for _, vcf := range append([]manifest.VCF{{Linked: d.Linked}}, d.VCFs...) {
			if vcf.Linked != nil && !vcf.Linked.IsOwned() && !l.IsArchive { // that has a copy
				fmt.Fprintf(t, "%s reads %s in place (%s)\n", d.Name, vcf.Linked.Absolute,
					display.Bytes(vcf.Linked.Size))
			}
		}
	}
	for _, name := range l.Unfinished {
		fmt.Fprintf(t, "the load of %s is unfinished\n", name)
	}
	for _, core := range l.Incomplete {
		fmt.Fprintln(t, core)
	}
	return t.Flush()
}
