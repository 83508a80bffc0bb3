package annotate

import (
	"cmp"
	"crypto/rand"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"mirrornet/pkg/genome/format/bgzipwriter"
	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/util/cli"
	"mirrornet/pkg/util/writefile"
)

// outputFormat is what the name of an output asks for.
type outputFormat struct {
	mediaType  string
	compressed bool
	isWorkbook bool // the rows of TSV become those of an Excel workbook
}

// appendedFormat is the input's own table, with the columns of TSV after each row.
const appendedFormat = "appended"

var mediaTypes = map[string]string{
	".vcf": apispec.VCF, ".gvcf": apispec.VCF, ".tsv": apispec.TSV, ".ndjson": apispec.NDJSON, ".jsonl": apispec.NDJSON,
	".xlsx": apispec.TSV,
}

func formatOfName(name string) (f outputFormat) {
	name = strings.ToLower(name)
	if ending := filepath.Ext(name); ending == ".gz" || ending == ".bgz" {
		name, f.compressed = strings.TrimSuffix(name, ending), true
	}

	f.mediaType = mediaTypes[filepath.Ext(name)]
	f.isWorkbook = filepath.Ext(name) == ".xlsx"
	return f
}

// formatOf returns the format that the flags --output and --format select.
func formatOf(output, flag string) (outputFormat, error) {
	named := formatOfName(output)
	if flag == "" && (output == "-" || strings.HasPrefix(output, "/dev/")) {
		named.mediaType = cmp.Or(named.mediaType, apispec.VCF)
	}

	if flag != "" {
		chosen := formatOfName("." + strings.Replace(flag, appendedFormat, "tsv", 1))
		if chosen.mediaType == "" {
			return chosen, cli.Usagef("--format %s is not known; write vcf, tsv, ndjson or appended, optionally with .gz, "+
				"or xlsx", flag)
		}
		return outputFormat{chosen.mediaType, chosen.compressed || named.compressed,
			chosen.isWorkbook || named.isWorkbook}, nil
	}

	if named.mediaType == "" {
		return named, cli.Usagef("the name %s tells no format; end it with .vcf, .tsv or .ndjson, optionally with .gz, "+
			"or with .xlsx, or give --format", output)
	}
	return named, nil
}

// output is the destination of the results. A regular file is written under another name until it is complete.
type output struct {
	io.Writer
	compressor *bgzipwriter.Writer // nil without compression
	workbook   *workbook           // nil for text
	file       *os.File            // nil for standard output
	target     string              // the final name of file, if that is temporary

	committed bool
}

// createOutput opens the output, unless it is a file that the command reads.
func (cfg *config) createOutput(format outputFormat, in *input) (*output, error) {
	existing := regularFile(cfg.stdout)
	if cfg.output != "-" {
		existing, _ = os.Stat(cfg.output) // opening it reports the error
	}

	read := map[string]os.FileInfo{in.name: in.info}
	data := []string{cfg.source.DB, cfg.source.VEP.FASTA}
	for _, name := range slices.Concat(data, cfg.source.Scores, cfg.vepLine.TableFiles()) {
		read[name], _ = os.Stat(name)
	}
	for name, info := range read {
		if existing != nil && info != nil && os.SameFile(existing, info) {
			return nil, cli.Usagef("the output would overwrite %s, which this command reads; choose another name", name)
		}
	}

	out := &output{Writer: cfg.stdout}
	if cfg.output != "-" {
		if err := out.open(cfg.output, existing); err != nil {
			return nil, fmt.Errorf("%s cannot be written: %w", cfg.output, withoutPath(err))
		}
	}
	if format.compressed {
		out.compressor = bgzipwriter.NewWriter(out.Writer)
		out.Writer = out.compressor
	}
	if format.isWorkbook {
		out.workbook = newWorkbook(out.Writer)
		out.Writer = out.workbook
	}
	return out, nil
}

// open opens a file for the name. existing describes the file of that name, or is nil.
func (o *output) open(name string, existing os.FileInfo) (err error) {
	isPipeOrDevice := existing != nil && (!existing.Mode().IsRegular() || name == "/dev/stdout")
	if isPipeOrDevice {
		o.file, err = os.OpenFile(name, os.O_WRONLY|os.O_APPEND, 0)
		o.Writer = o.file
		return err
	}

	mode := fs.FileMode(0o666)
	if existing != nil {
		mode = existing.Mode().Perm() // genotypes that were private stay so
		if name, err = filepath.EvalSymlinks(name); err != nil {
			return err
		}
	}

	temporary := filepath.Join(filepath.Dir(name), ".annotate-"+rand.Text()+".part")
	o.file, err = os.OpenFile(temporary, os.O_WRONLY|os.O_CREATE|os.O_EXCL, mode)
	o.Writer, o.target = o.file, name
	return err
}

func (o *output) Write(p []byte) (int, error) {
	n, err := o.Writer.Write(p)
	if err != nil {
		return n, writeError(err)
	}
	return n, nil
}

// commit completes the output.
func (o *output) commit() error {
	var err error
	if o.compressor != nil {
		err = o.compressor.Close()
	}
	if o.workbook != nil {
		err = o.workbook.finish(nil)
	}
	if o.target != "" && err == nil {
		err = o.file.Sync()
	}
	if o.file != nil && err == nil {
		err = o.file.Close()
	}
	if o.target != "" && err == nil {
		err = renameDurably(o.file.Name(), o.target)
	}

	if err != nil {
		return writeError(err)
	}
	o.committed = true
	return nil
}

// renameDurably gives a file a name that survives a power cut.
func renameDurably(from, to string) error {
	if err := os.Rename(from, to); err != nil {
		return err
	}

	// A folder in which users may only drop files cannot be opened to flush it.
	err := writefile.SyncFolder(filepath.Dir(to))
	if errors.Is(err, fs.ErrPermission) {
		return nil
	}
	return err
}

// discard removes an incomplete file. A stream gets what was written, without the mark of a complete file.
func (o *output) discard() {
	if o.committed {
		return
	}

	if o.workbook != nil {
		_ = o.workbook.finish(errDiscarded)
	}
	if o.compressor != nil && o.target == "" {
		_ = o.compressor.Flush() // the command has failed already
	}
	if o.file != nil {
		o.file.Close()
	}
	if o.target != "" {
		os.Remove(o.file.Name())
	}
}

func writeError(err error) error {
	return fmt.Errorf("the output cannot be written: %w", withoutPath(err))
}

// withoutPath removes the name of the temporary file from an error.
func withoutPath(err error) error {
	if e, ok := errors.AsType[*fs.PathError](err); ok {
		return e.Err
	}
	return err
}
