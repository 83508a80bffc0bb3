// Package annotate holds origin annotate, which runs /vep on a file of variants without a server.
package annotate

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"log/slog"
	"net/url"
	"os"
	"slices"
	"strings"
	"sync/atomic"

	"github.com/spf13/cobra"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/reader/scores"
	"mirrornet/pkg/origin"
	"mirrornet/pkg/origin/command/datasource"
	"mirrornet/pkg/origin/command/vepflags"
	"mirrornet/pkg/origin/ensembl/all"
	"mirrornet/pkg/origin/ensembl/vep"
	"mirrornet/pkg/origin/flagvalue"
	"mirrornet/pkg/origin/memlimit"
	"mirrornet/pkg/protocol/advice"
	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/util/cli"
	"mirrornet/pkg/util/cli/flaggroup"
	"mirrornet/pkg/util/observe"
	"mirrornet/pkg/util/words"
)

// config holds the flags of origin annotate.
type config struct {
	source         datasource.Flags
	species        string
	input          string // "-" for standard input
	output, format string
	options        requestOptions
	memory         memlimit.Flag
	quiet          bool
	raw            bool
	vepLine        *vepflags.Line
	fileOptions    vep.FileOptions
	maxSVSize      int64 // -1 for no limit

	loaded  vepflags.Data // set by checkVEPFlags
	version string        // of the program
	unmet   []string      // the warnings about flags

	knownVariants string // as the summary names them

	stdin          io.Reader
	stdout, stderr io.Writer
}

func Command() *cobra.Command {
	var cfg config
	c := &cobra.Command{Use: "annotate [FILE]", Short: "Predict the consequences of the variants in a file",
		Args: cli.Args(cobra.MaximumNArgs(1)),
		Long: `FILE is a VCF file, a table, or a list of variants such as 7-43810-C-A, rsIDs or
HGVS names. It may be compressed with gzip or bgzip. Without FILE, or with -, the
command reads standard input. It needs no server.

--format appended returns your table or VCF file with the results in added columns.
A VCF file gets a row for each allele, and a column for each sample's genotype. For
a table, the summary names the columns that were read; --input-columns chooses others.

The name of the output selects its format:

  .vcf     the input with VEP's INFO field CSQ; the default on standard output
  .tsv     a table with one row for each consequence; .xlsx is the same for Excel
  .ndjson  a line of JSON for each variant

With .gz at the end, the output is compressed as by bgzip, so tabix can index it.
An output file appears only when it is complete.

Each line of the output carries its own warnings and errors, and the summary counts
them. You also get a warning if a flag needs data that is not loaded. The exit code
is 1 if the input is of another assembly, if no line could be annotated, or with
--strict after any warning or error. No output file is written then.

A command line of Ensembl's VEP works if you add --db. VEP's flags, such as -i, --vcf,
--tab and --everything, are not listed here. If you give --vcf, --tab or --json, then
--format is the format of the input, as in VEP. A flag that has no effect gets a
note. These filters of VEP work:

  --coding_only    keep only the consequences in a coding sequence
  --no_intergenic  leave out the intergenic consequences
  --filter_common  leave out the alleles with a frequency of 1% or more

If --coding_only or --no_intergenic removes all consequences of a variant, a VCF file
still has that variant. A table omits it, even with --format appended, unless it has
a warning.

--pick prefers the best-supported transcript, even of a neighbouring gene, so it can
hide a missense variant. The third example keeps each gene's most severe consequence.
Its rows with the IMPACT HIGH or MODERATE are the variants that change a protein.`,
		Example: `  origin annotate --db data/ in.vcf.gz -o out.vcf.gz
  origin annotate --db data/ trio.vcf.gz --format appended -o trio.xlsx
  origin annotate --db data/ --hgvs --pick-allele-gene --pick-order rank in.vcf.gz -o out.tsv
  origin annotate --db data/ --input-columns chr=1,pos=4,a1=5,a2=6 --format appended in.bim
  origin annotate --db data/ --input-assembly GRCh37 --format appended in.csv -o out.xlsx
  origin annotate --db data/ --scores scores.yaml --option CADD=1 in.vcf -o out.vcf
  origin annotate --db data/ -i in.vcf -o out.vcf --vcf --everything --offline
  bcftools view in.bcf | origin annotate --db data/ | bcftools +split-vep -d -f '%POS %Consequence\n'`}

	f := c.Flags()
	f.SortFlags = false
	f.StringVar(&cfg.source.DB, "db", "", "data folder or genome file written by origin load")
	f.StringVar(&cfg.species, "species", "", "species of the variants (default: the only one)")
	f.StringVarP(&cfg.output, "output", "o", "-", "output `file`; - is standard output")
	f.StringVar(&cfg.format, "format", "",
		"vcf, tsv, xlsx, ndjson or appended, optionally with .gz (default: by the name of the output)")
	f.BoolVar(&cfg.raw, "raw", false,
		"add no apostrophe to cells of TSV that a spreadsheet would run as a formula")
	f.BoolVarP(&cfg.quiet, "quiet", "q", false,
		"print no progress, and a summary only if it has warnings, errors or missing data")
	cfg.source.VEP.Add(f)
	f.Lookup("vep-cache").Usage = "folder with caches of Ensembl's VEP, such as homo_sapiens/115_GRCh38; they are " +
		"preferred to the databases"
	flagvalue.Files(f, &cfg.source.Scores, "scores",
		"YAML file that lists score tables; all are used unless --option names some")
	cfg.source.Server.Add(f)
	f.IntVar(&cfg.source.Upstream.Release, "release", 0, "Ensembl release to read from --dsn (default: the newest)")
	f.Int64Var(&cfg.maxSVSize, "max-sv-size", 10_000_000,
		"maximum length of a structural variant, in `bases`; -1 for no limit")
	cfg.memory.Add(f)
	cfg.options.add(f)
	cfg.vepLine = vepflags.Declare(f)

	flaggroup.Shorten(c, flaggroup.Usual{Paragraphs: 5,
		Flags: "db species output format raw input-columns input-assembly vep-cache scores hgvs canonical " +
			"pick-allele-gene pick-order strict"})

	c.SetFlagErrorFunc(func(_ *cobra.Command, err error) error { return cli.Usagef("%w", vepflags.Explain(err)) })
	c.RunE = func(c *cobra.Command, args []string) error {
		if len(args) > 0 {
			cfg.input = args[0]
		}

		cfg.version = c.Root().Version
		cfg.stdin = c.InOrStdin()
		cfg.stdout = c.OutOrStdout()
		cfg.stderr = c.ErrOrStderr()
		return cfg.run(c.Context())
	}
	return c
}

func (cfg *config) check() error {
	switch {
	case !cfg.source.HasLocal():
		return cli.Usagef("the genome is missing; give --db DIR, which origin load writes, or --dsn")
	case cfg.source.DB != "" && cfg.source.Server.DSN != "":
		return cli.Usagef("--db and --dsn exclude each other; give only one")
	case cfg.maxSVSize < 1 && cfg.maxSVSize != -1:
		return cli.Usagef("--max-sv-size %d: write a number of bases, or -1 for no limit", cfg.maxSVSize)
	case cfg.input == "-" && cli.IsTerminal(cfg.stdin):
		return cli.Usagef("the variants are missing; name a file, or send them to standard input")
	}

	cache := cfg.source.VEP
	if cfg.vepLine.Pasted() {
		cache.FASTA = "" // VEP takes it without a cache
	}
	return cmp.Or(cfg.source.Server.Check(), cache.Check(false), cfg.memory.Check())
}

func (cfg *config) run(ctx context.Context) error {
	format, err := cfg.readVEPFlags()
	if err = cmp.Or(err, cfg.check()); err != nil {
		return err
	}
	if format.mediaType == apispec.NDJSON {
		cfg.vepLine.NoteJSON()
	}

	in, err := openInput(cfg.input, cfg.stdin)
	if err != nil {
		return err
	}
	defer in.close()

	out, err := cfg.createOutput(format, in)
	if err != nil {
		return err
	}
	defer out.discard()

	_, stopGovernor := cfg.memory.Govern()
	defer stopGovernor()

	logs := observe.OpenLogs(cfg.stderr, cfg.stderr, true, slog.LevelWarn)
	defer logs.Close()
	observe.SetDefault(logs.Events)

	data := &datasource.Source{Config: origin.Config{Modules: all.Modules(), Logger: logs.Events,
		ProgramVersion: cfg.version}}
	data.Config.Limits.StructuralVariant = cfg.maxSVSize
	defer data.Close()

	cfg.source.ForAnnotate = true
	if err := data.OpenData(ctx, cfg.source); err != nil {
		return err
	}

	if err := cfg.annotate(ctx, data.Config, data.Scores, format, in, out); err != nil {
		return err
	}
	if out.workbook != nil {
		out.workbook.description = "Known variants: " + cfg.knownVariants
	}
	if err := out.commit(); err != nil {
		return err
	}

	// The summary ends with this, because the workbook has met all its cells only now.
	if out.workbook != nil && out.workbook.cut.lines > 0 {
		fmt.Fprintln(cfg.stderr, out.workbook.cut.sentence())
	}
	return nil
}

// annotate writes the results and prints the summary. It returns an error if the output must not be kept. listed has
// the tables of --scores.
func (cfg *config) annotate(ctx context.Context, data origin.Config, listed []*scores.Source, format outputFormat,
	in *input, out io.Writer) error {
	species, err := chooseSpecies(data.Genome, cfg.species)
	if err != nil {
		return err
	}
	query, err := cfg.options.query(data.Modules)
	if err == nil && cfg.fileOptions.Appended {
		err = pickWorst(query)
	}
	if err != nil {
		return err
	}

	tables := cfg.vepLine.OpenTables(ctx, species, listed, format.mediaType == apispec.TSV, query)
	defer scores.Close(tables)
	if data.Modules, err = all.WithScores(slices.Concat(listed, tables)); err != nil {
		return err
	}

	if err := cfg.checkVEPFlags(ctx, &data, species, tables); err != nil {
		return err
	}

	from := vep.Sources{Genome: data.Genome, Species: species.Name, Caches: data.VEPCache,
		Scores: slices.Concat(listed, tables)}
	if err := cfg.checkTables(ctx, from, query); err != nil {
		return err
	}
	if err := cfg.checkStrict(); err != nil {
		return err
	}

	var common atomic.Int64
	cfg.fileOptions.CommonLines = &common
	cfg.fileOptions.Gaps = new(vep.GapReport)
	cfg.fileOptions.Assembly = new(vep.AssemblyCensus)
	cfg.fileOptions.Command = cfg.vepLine.Command()
	cfg.fileOptions.Unmet = func() []string { return cfg.vepLine.WithoutFolders(cfg.unmet) }
	cfg.fileOptions.EmptyField = func(name string) {
		cfg.unmet = append(cfg.unmet, "--fields: "+name+" stays empty, because neither the flags nor the data provide it")
	}

	report := newSummary(cfg.stderr, in, cfg.quiet)
	report.reword = cfg.adaptAdvice
	cfg.fileOptions.Remark = report.remark
	cfg.fileOptions.OfferColumns = func(advice string) { report.offer = ". " + advice }
	cfg.fileOptions.Tables = &report.tables
	cfg.fileOptions.GuardedCells = &report.guardedCells

	batch := origin.Batch{Target: "/vep/" + url.PathEscape(species.Name) + "/region?" + query.Encode(),
		Format: format.mediaType, Memory: cfg.memory.Bytes(), Notify: report.note, Progress: report.count}
	if in.again != nil {
		cfg.fileOptions.ReadAgain = func(ctx context.Context, options vep.FileOptions) error {
			again := origin.Batch{Target: batch.Target, Format: apispec.NDJSON, Local: options, Memory: batch.Memory}
			return again.Run(ctx, data, in.again, io.Discard)
		}
	}

	batch.Local = cfg.fileOptions
	err = batch.Run(ctx, data, in, out)
	report.progress.End()
	cfg.noteRenamed(&report.tables, format)
	if err := cfg.checkStrict(); err != nil { // an empty field has ended the batch at its header
		return err
	}

	refusal, finding := cfg.fileOptions.Assembly.Refusal()
	switch {
	case ctx.Err() != nil:
		return fmt.Errorf("interrupted%s", cfg.notWrittenNote())
	case refusal != "":
		return cfg.refuseAssembly(ctx, in, refusal, finding)
	case err != nil:
		message := cfg.adaptAdvice(strings.TrimSpace(err.Error()))
		if advice.EndsInCommand(message) || strings.Contains(message, "--input-columns") {
			return fmt.Errorf("%s was refused%s. %s", in.name, cfg.notWrittenNote(), message)
		}
		return fmt.Errorf("%s: %s%s", in.name, message, cfg.notWrittenNote())
	}

	if common.Load() > 0 && !cfg.quiet {
		cfg.note("--filter_common left out %s", words.Count(common.Load(), "line"))
	}
	if err := cfg.explainResults(ctx, report); err != nil {
		return err
	}

	cfg.knownVariants, err = report.remarkOnKnown(ctx, cfg.fileOptions.Gaps)
	if err != nil {
		return err
	}
	if err := report.remarkOnGaps(ctx, cfg.fileOptions.Gaps); err != nil {
		return err
	}
	report.print(species, data.Genome.Data(), cfg.unmet)
	if err := report.checkSuccess(cfg.options.strict(), cfg.notWrittenNote()); err != nil {
		return fmt.Errorf("%s: %w", in.name, err)
	}
	return nil
}

// checkStrict prints the warnings and returns an error if --strict is given and a flag is not met.
func (cfg *config) checkStrict() error {
	if !cfg.options.strict() || len(cfg.unmet) == 0 {
		return nil
	}

	printUnmet(cfg.stderr, cfg.unmet)
	return fmt.Errorf("--strict refuses an output that lacks what a flag asks for%s", cfg.notWrittenNote())
}

var flagsForParams = strings.NewReplacer("input_assembly", "--input-assembly",
	"match: either_order", "match: either_order", // a setting of --scores
	"either_order=1, or the flag --either-order", "--either-order", "either_order", "--either-order")

// adaptAdvice adapts the parameter and the command in a message of the API to this command line.
func (cfg *config) adaptAdvice(message string) string {
	message = flagsForParams.Replace(message)
	return advice.ForAnnotate(message, cfg.source.DB)
}

// notWrittenNote returns the end of a message about a failure.
func (cfg *config) notWrittenNote() string {
	if cfg.output == "-" {
		return ""
	}
	return "; " + cfg.output + " was not written"
}

// chooseSpecies returns the species with a name, or the only one if name is empty.
func chooseSpecies(genome *genomedb.Registry, name string) (*genomedb.Species, error) {
	// A partial replica lists the species of its source too.
	loaded := slices.DeleteFunc(genome.Species(), func(s *genomedb.Species) bool { return !s.Core().Held() })
	if name == "" && len(loaded) == 1 {
		return loaded[0], nil
	}
	if species, ok := genome.Resolve(name); ok && species.Core().Held() {
		return species, nil
	}

	const shown = 20
	var names []string
	for _, s := range loaded[:min(len(loaded), shown)] {
		names = append(names, s.Name)
	}
	if len(loaded) > shown {
		names = append(names, "…")
	}

	list := strings.Join(names, ", ")
	if name == "" {
		return nil, cli.Usagef("there are %d species; choose one with --species: %s", len(loaded), list)
	}
	return nil, cli.Usagef("--species %s is not loaded; choose one of %s", name, list)
}

// input is the file of variants. It counts the bytes that are read.
type input struct {
	io.Reader
	name  string
	info  os.FileInfo // nil unless it is a regular file
	again io.Reader   // that file from the same start
	done  atomic.Int64
	close func() error
}

func openInput(name string, stdin io.Reader) (*input, error) {
	in := &input{Reader: stdin, name: "standard input", close: func() error { return nil }}
	if name != "-" {
		f, err := os.Open(name)
		if err != nil {
			return nil, err
		}
		in.Reader = f
		in.name = name
		in.close = f.Close
	}

	in.info = regularFile(in.Reader)
	if in.info == nil {
		return in, nil
	}

	// A shell may have read a part of standard input.
	f := in.Reader.(*os.File)
	start, err := f.Seek(0, io.SeekCurrent)
	if err == nil {
		in.again = io.NewSectionReader(f, start, in.info.Size()-start)
	}
	return in, nil
}

func (in *input) Read(p []byte) (int, error) {
	n, err := in.Reader.Read(p)
	in.done.Add(int64(n))
	return n, err
}

// regularFile describes a stream that is a regular file. Otherwise it returns nil.
func regularFile(stream any) os.FileInfo {
	f, ok := stream.(*os.File)
	if !ok {
		return nil
	}

	info, err := f.Stat()
	if err != nil || !info.Mode().IsRegular() {
		return nil
	}
	return info
}
