package annotate

import (
	"cmp"
	"context"
	"fmt"
	"net/url"
	"slices"
	"strings"

	"github.com/spf13/pflag"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/reader/annotation"
	"mirrornet/pkg/genome/reader/scores"
	"mirrornet/pkg/origin"
	"mirrornet/pkg/origin/command/vepflags"
	"mirrornet/pkg/origin/ensembl"
	"mirrornet/pkg/origin/ensembl/all"
	"mirrornet/pkg/origin/ensembl/vep"
	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/util/cli"
)

// requestOptions holds a flag for each parameter of /vep. Those that --scores adds are given with --option.
type requestOptions struct {
	flags    *pflag.FlagSet
	declared []apispec.Param
	named    []string // NAME=VALUE
}

// vepParams returns the query parameters of the endpoint that origin annotate calls.
func vepParams(modules []ensembl.Module) (params []apispec.Param) {
	for _, m := range modules {
		for _, e := range m.Endpoints {
			if e.Spec.ID == "vep_region_post" {
				params = slices.Clone(e.Spec.Params)
			}
		}
	}
	return slices.DeleteFunc(params, func(p apispec.Param) bool { return p.In != apispec.InQuery })
}

// flagName also accepts the spelling of the API and of VEP, such as --pick_order.
func flagName(_ *pflag.FlagSet, name string) pflag.NormalizedName {
	return pflag.NormalizedName(strings.ToLower(strings.ReplaceAll(name, "_", "-")))
}

func (o *requestOptions) add(f *pflag.FlagSet) {
	o.flags, o.declared = f, vepParams(all.Modules())
	f.SetNormalizeFunc(flagName)
	f.StringArrayVar(&o.named, "option", nil, "a parameter of /vep as `NAME=VALUE`, such as CADD=1; repeatable")

	for _, p := range o.declared {
		usage := strings.ToLower(p.Description[:1]) + p.Description[1:]
		if p.Type == apispec.Boolean {
			f.Bool(p.Name, p.Default == "1", usage)
		} else {
			f.String(p.Name, "", usage)
		}
	}
}

// given returns the parameters that the command line sets.
func (o *requestOptions) given() url.Values {
	query := url.Values{}
	for _, p := range o.declared {
		f := o.flags.Lookup(p.Name)
		if !f.Changed {
			continue
		}

		switch {
		case p.Type != apispec.Boolean:
			query.Set(p.Name, f.Value.String())
		case f.Value.String() == "true":
			query.Set(p.Name, "1")
		case p.Default == "1":
			query.Set(p.Name, "0")
		}
	}

	for _, option := range o.named {
		name, value, hasValue := strings.Cut(option, "=")
		if !hasValue {
			value = "1"
		}
		query.Set(name, value)
	}
	return query
}

func (o *requestOptions) strict() bool {
	value := o.given().Get("strict")
	return value != "" && value != "0"
}

// query returns the query of the request. Unless the options name a table of scores, it asks for all that have fixed
// columns.
func (o *requestOptions) query(modules []ensembl.Module) (url.Values, error) {
	query, served := o.given(), vepParams(modules)
	for name := range query {
		if !slices.ContainsFunc(served, func(p apispec.Param) bool { return p.Name == name }) {
			return nil, cli.Usagef("--option %s is neither a parameter of /vep nor a name in the file of --scores", name)
		}
	}

	tables := slices.DeleteFunc(served, func(p apispec.Param) bool {
		return slices.ContainsFunc(o.declared, func(own apispec.Param) bool { return own.Name == p.Name })
	})
	if slices.ContainsFunc(tables, func(p apispec.Param) bool { return query.Has(p.Name) }) {
		return query, nil
	}

	for _, p := range tables {
		if p.Type != apispec.Boolean {
			return nil, cli.Usagef("--scores: choose the columns of %[1]s with --option %[1]s=COLUMN,… or %[1]s=ALL, and "+
				"name the other tables in the same way", p.Name)
		}
		query.Set(p.Name, "1")
	}
	return query, nil
}

// pickWorst makes a query ask for one consequence, by default the most severe.
func pickWorst(query url.Values) error {
	for name := range query {
		if name == "per_gene" || strings.HasPrefix(name, "pick_allele") || strings.HasPrefix(name, "flag_pick") {
			return cli.Usagef("--format appended has one consequence for each row; remove --%s, or write --format tsv", name)
		}
	}

	query.Set("pick", "1")
	query.Set("pick_order", cmp.Or(query.Get("pick_order"), "rank,mane_select,canonical,mane_plus_clinical"))
	return nil
}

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

	cfg.input = files.Input
	cfg.output = files.Output
	cfg.fileOptions = files.Options
	cfg.fileOptions.Raw = cfg.raw
	cfg.fileOptions.Appended = strings.HasPrefix(files.Format, appendedFormat)

	if cfg.input == "" {
		cfg.input = "-"
	}
	if files.Data != "" {
		cfg.stdin = strings.NewReader(files.Data)
	}

	format, err := formatOf(files.Output, files.Format)
	format.compressed = format.compressed || files.Compress
	if err != nil || !format.isWorkbook {
		return format, err
	}

	// A workbook's cells have types, so none needs an apostrophe.
	cfg.fileOptions.Raw = true
	return format, cfg.checkWorkbook(format)
}

// checkWorkbook refuses the flags that would give a workbook's name to something else.
func (cfg *config) checkWorkbook(format outputFormat) error {
	switch {
	case format.compressed:
		return cli.Usagef("a workbook is compressed already; remove .gz or --compress_output")
	case format.mediaType != apispec.TSV || cfg.fileOptions.Table != vep.OwnTable:
		return cli.Usagef("%s would not be a workbook; choose another name, or remove the flag that selects the format",
			cfg.output)
	case cfg.output == "-" && cli.IsTerminal(cfg.stdout):
		return cli.Usagef("a workbook cannot be shown; name a file with -o")
	}
	return nil
}

// checkVEPFlags compares VEP's flags with the data, opens the cache that they name, prints the notes, and keeps the
// warnings.
func (cfg *config) checkVEPFlags(ctx context.Context, data *origin.Config, species *genomedb.Species,
	tables []*scores.Source) (err error) {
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

	loaded := vepflags.Data{Genome: data.Genome, Species: species}
	for _, of := range []annotation.Collection{annotation.RefSeq, annotation.Ensembl} {
		cached, ok, err := data.VEPCache.Source(species.Name, assembly, of, nil)
		if ok && err == nil {
			loaded.Cache = new(cached.Info())
		}
	}
	cfg.loaded = loaded

	if err := cmp.Or(cfg.vepLine.CheckData(ctx, loaded.WhyUnmet), cfg.checkNames(ctx, loaded, tables)); err != nil {
		return err
	}

	for _, n := range cfg.vepLine.Notes() {
		switch {
		case n.Unmet:
			cfg.unmet = append(cfg.unmet, n.Text)
		case !n.Idle || !cfg.quiet:
			cfg.note("%s", n.Text)
		}
	}
	return nil
}

// checkNames warns of the values of --fields and --option whose data is not loaded, and refuses such a frequency.
func (cfg *config) checkNames(ctx context.Context, loaded vepflags.Data, tables []*scores.Source) error {
	for _, name := range slices.Concat(cfg.fileOptions.Fields, cfg.options.named) {
		fills := func(table *scores.Source) bool { return strings.HasPrefix(name+"_", table.Object+"_") }
		if slices.ContainsFunc(tables, fills) {
			continue
		}

		why, err := loaded.WhyUnmet(ctx, strings.TrimSuffix(name, "=1"))
		if err != nil {
			return err
		}

		// An empty column would make every variant look rare, and to leave it out would move the others.
		if why != "" && vepflags.IsFrequencyField(name) {
			return fmt.Errorf("remove %s, because %s", name, why)
		}
		if why != "" {
			cfg.unmet = append(cfg.unmet, name+" stays empty: "+why)
		}
	}
	return nil
}

func (cfg *config) note(format string, args ...any) {
	fmt.Fprintf(cfg.stderr, "note: "+format+".\n", args...)
}
