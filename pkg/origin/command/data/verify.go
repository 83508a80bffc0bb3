package data

import (
	"context"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"mirrornet/pkg/genome/genomedb/folder"
	"mirrornet/pkg/genome/load"
	"mirrornet/pkg/origin/display"
	"mirrornet/pkg/protocol/manifest"
	"mirrornet/pkg/util/cli"
	"mirrornet/pkg/util/words"
)

// verification is the result of origin data verify.
type verification struct {
	Files    int           `json:"files"`
	Bytes    int64         `json:"bytes"`
	Problems []fileProblem `json:"problems"`
}

type fileProblem struct {
	Database string `json:"database,omitempty"` // empty for the index, and in an archive
	Error    string `json:"error"`
	Remedy   string `json:"remedy"`
}

// fileCheck is the check of one file.
type fileCheck struct {
	database string
	size     int64
	remedy   string
	run      func(context.Context) error
	path     string // empty for a VCF file that may lie elsewhere
}

func verifyCommand() *cobra.Command {
	var flags folderFlags
	c := &cobra.Command{
		Use:   "verify --db DIR",
		Short: "Check every file of a data folder against its checksum",
		Args:  cli.NoArgs,
		Long: `Read every file that the manifest lists, also VCF files that are read in place,
and compare its size and SHA-256. The exit code is 1 if a file is missing or
damaged. Nothing is changed. In a partial replica, only the pulled files count.
In a published folder, the databases of the kept releases count too.
So do the files of archives.`,
	}
	flags.add(c)

	c.RunE = func(c *cobra.Command, _ []string) error {
		snapshot, err := flags.open()
		if err != nil {
			return err
		}
		defer snapshot.Close()

		history, err := snapshot.History()
		if err != nil {
			return err
		}
		checks := append(checksOf(snapshot), checksOfHistory(snapshot, history)...)
		checks = append(checks, checksOfArchives(flags.dir, checks)...)

		p := display.NewProgress(c.ErrOrStderr())
		result, err := verifyFiles(c.Context(), checks, p.Show)
		p.End()
		if err != nil {
			return err
		}

		if err := result.print(c.OutOrStdout(), flags.output); err != nil {
			return err
		}
		if len(result.Problems) > 0 {
			return fmt.Errorf("%s: missing or damaged: %d of %s", flags.dir, len(result.Problems),
				words.Count(result.Files, "file"))
		}
		return nil
	}
	return c
}

func checkOf(s *folder.Snapshot, database string, f manifest.File, remedy string) fileCheck {
	return fileCheck{database, f.Size, remedy, func(ctx context.Context) error { return s.Verify(ctx, f) }, s.Path(f)}
}

func checksOf(s *folder.Snapshot) (checks []fileCheck) {
	for _, d := range s.Manifest.Databases {
		if !s.Holds(d.Name) {
			continue
		}
		checks = append(checks, checkOf(s, d.Name, d.File, "restore the file from a backup, or load "+d.Name+" again"))

		for _, f := range d.Segments {
			remedy := "restore the file from a backup, or load the large VCF files of " + d.Owner + " again"
			checks = append(checks, checkOf(s, d.Name, f, remedy))
		}

		for _, vcf := range d.VariantFiles() {
			if vcf.Linked == nil {
				continue
			}

			verify := func(ctx context.Context) error { return s.VerifyLinked(ctx, vcf.Linked) }
			remedy := "put the loaded file back, or load " + vcf.Name + " again"
			check := fileCheck{database: d.Name, size: vcf.Linked.Size, remedy: remedy, run: verify}
			if own, _ := vcf.LinkedCopy(); vcf.Linked.IsOwned() {
				check.path = s.Path(own)
			}
			checks = append(checks, check)
		}
	}

	if s.Manifest.Index != nil {
		const remedy = "restore the file from a backup, or load any database again"
		checks = append(checks, checkOf(s, "", *s.Manifest.Index, remedy))
	}

	for i := range checks {
		switch {
		case s.IsArchive():
			checks[i].remedy = archiveRemedy
		case s.IsReplica():
			checks[i].remedy = "delete the file, and run origin pull again"
		}
	}
	return checks
}

const archiveRemedy = "restore the file from a backup, or delete it and pull the archive again"

// checksOfArchives checks each file of the archives. It leaves out the links to a file that is checked already.
func checksOfArchives(dir string, earlier []fileCheck) (checks []fileCheck) {
	checked := checkedFiles{}
	for _, check := range earlier {
		checked.add(check.path)
	}

	archives, others := folder.Archives(dir)
	for _, a := range others {
		fail := func(context.Context) error { return a.Err }
		checks = append(checks, fileCheck{remedy: "copy the archive again, or move it out of archives/", run: fail})
	}

	for _, a := range archives {
		for _, f := range a.Held.FilesAndCopies() {
			if isNew := checked.add(filepath.Join(a.Dir, f.Path)); isNew {
				verify := func(ctx context.Context) error { return a.Verify(ctx, f) }
				checks = append(checks, fileCheck{size: f.Size, remedy: archiveRemedy, run: verify})
			}
		}
	}
	return checks
}

// checkedFiles holds files by their base names, which all links to a file share.
type checkedFiles map[string][]os.FileInfo

// add reports false if the path is a further link to a known file.
func (c checkedFiles) add(path string) bool {
	info, err := os.Stat(path)
	if err != nil { // its check reports that
		return true
	}

	isKnown := slices.ContainsFunc(c[info.Name()], func(other os.FileInfo) bool { return os.SameFile(info, other) })
	c[info.Name()] = append(c[info.Name()], info)
	return !isKnown
}

// checksOfHistory checks the files that only kept releases have. An origin may be serving those.
func checksOfHistory(s *folder.Snapshot, history folder.History) (checks []fileCheck) {
	checked := map[manifest.File]bool{}
	for _, f := range s.Manifest.OwnFiles() {
		checked[f] = true
	}

	for _, r := range history.Releases() {
		remedy := fmt.Sprintf("restore the file from a backup, or remove the release %d", r.Serial)
		if r == history.Published {
			remedy = "restore the file from a backup, or publish the folder's loads"
		}

		add := func(database string, f manifest.File) {
			if !checked[f] {
				checked[f] = true
				checks = append(checks, checkOf(s, database, f, remedy))
			}
		}

		for _, d := range r.Databases {
			for _, f := range d.OwnFiles() {
				add(d.Name, f)
			}
		}
		if r.Index != nil {
			add("", *r.Index)
		}
	}
	return checks
}

// verifyFiles runs all checks. It fails only if ctx is done.
func verifyFiles(ctx context.Context, checks []fileCheck, show func(load.Progress)) (verification, error) {
	v := verification{Files: len(checks), Problems: []fileProblem{}}
	for _, check := range checks {
		v.Bytes += check.size
	}

	progress := load.Progress{BytesTotal: v.Bytes}
	for _, check := range checks {
		progress.Doing = check.database
		show(progress)

		err := check.run(ctx)
		if ctx.Err() != nil {
			return v, ctx.Err()
		}
		if err != nil {
			v.Problems = append(v.Problems, fileProblem{Database: check.database, Error: err.Error(), Remedy: check.remedy})
		}
		progress.BytesDone += check.size
	}
	return v, nil
}

func (v verification) print(w io.Writer, output string) error {
	var text strings.Builder
	for _, p := range v.Problems {
		fmt.Fprintf(&text, "%s: %s\n", p.Error, p.Remedy)
	}
	if len(v.Problems) == 0 {
		intact := words.Noun(v.Files, "the only file is", fmt.Sprintf("all %d files are", v.Files))
		fmt.Fprintf(&text, "%s intact (%s)\n", intact, display.Bytes(v.Bytes))
	}

	return display.Result(w, output, v, text.String())
}
