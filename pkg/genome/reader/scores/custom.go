package scores

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"mirrornet/pkg/util/lists"
)

// CommandLine opens the tables that VEP's --custom and --plugin name. It follows as much of each as it can.
type CommandLine struct {
	Species, Assembly string // of the genome

	MultiAllelic   bool // --custom_multi_allelic: a list in INFO is never split among the alleles
	SuppressFilter bool // --custom_suppress_filter: FILTER is a field only if it is listed
	Table          bool // the output is a table, not VCF or JSON

	// HasGenesOf reports whether the genome was loaded from a file.
	HasGenesOf func(file string) bool
	// Warn is told of each part that is not followed.
	Warn func(format string, args ...any)
}

// track holds the options of one --custom.
type track struct {
	file, name   string
	format, kind string // kind is VEP's type
	fields       []string

	coords     bool    // a record is named by its interval
	cutoff     float64 // the percentage of the variant that a record must cover
	reciprocal bool    // the variant must cover as much of the record
	distance   float64 // the greatest distance between the starts, and between the ends
	sameType   bool
	records    float64 // the number of records that are listed
	promoters  bool    // gff_type=gencode_promoter

	wholeLists bool // a list in INFO is never split among the alleles
	addsFilter bool // FILTER is a field, although it is not listed
}

// Custom opens the file of one --custom, in either syntax. It returns nil if the file cannot be read.
func (c CommandLine) Custom(ctx context.Context, argument string) *Source {
	if isRemote(argument) {
		c.Warn("--custom: %v", errRemote)
		return nil
	}

	tr, problems := parseTrack(argument)
	tr.wholeLists = c.MultiAllelic
	tr.addsFilter = tr.format == "vcf" && tr.fields != nil && !c.SuppressFilter && !slices.Contains(tr.fields, "FILTER")

	label := strings.TrimSpace("--custom " + tr.name)
	warn := func(problem error) { c.Warn("%s: %v", label, problem) }
	for _, problem := range problems {
		warn(problem)
	}

	s, err := tr.open()
	if err != nil {
		c.Warn("%s: its fields are missing: %v", label, err)
		return nil
	}

	if !s.Fits(c.Species, c.Assembly) {
		warn(fmt.Errorf("%s seems to be for %s, and the genome is %s. It is read all the same", tr.file, s.Assembly,
			c.Assembly))
	}
	s.Assembly, s.byAccessions = "", false

	for _, problem := range tr.inspect(ctx, s.tables[0], c.HasGenesOf) {
		warn(problem)
	}
	return s
}

// errRemote does not repeat the address, which may have a password.
var errRemote = errors.New("its fields are missing: a file is not read from a URL. Download it with its index")

var errBigWig = errors.New("bigWig is not read. Convert it with bigWigToBedGraph, bgzip and tabix -p bed")

func isRemote(argument string) bool { return strings.Contains(argument, "://") }

// parseTrack reads the argument of --custom. problems lists the options that it leaves out.
func parseTrack(argument string) (tr *track, problems []error) {
	words := strings.Split(argument, ",")
	if !strings.Contains(argument, "=") {
		keys := []string{"file", "short_name", "format", "type", "coords", "fields"}
		last := len(keys) - 1
		if len(words) > last {
			words = append(words[:last], strings.Join(words[last:], "%"))
		}
		for i, word := range words {
			words[i] = keys[i] + "=" + word
		}
	}

	tr = &track{kind: "overlap", distance: math.Inf(1), records: 50}
	for _, word := range words {
		key, value, hasKey := strings.Cut(word, "=")
		if err := tr.set(strings.TrimSpace(key), strings.TrimSpace(value)); err != nil {
			problems = append(problems, fmt.Errorf("%s is ignored: %w", word, err))
		} else if !hasKey && word != "" {
			problems = append(problems, fmt.Errorf("%s is ignored: write KEY=VALUE, and %% between fields", word))
		}
	}

	if tr.promoters {
		tr.name = cmp.Or(tr.name, "GENCODE_PROMOTER")
		tr.fields = []string{"type", "feature_id", "associated_gene"}
	}
	if tr.name == "" && tr.file != "" {
		tr.name = filepath.Base(tr.file)
	}
	return tr, problems
}

// set reads an option. An empty value leaves the default.
func (tr *track) set(key, value string) error {
	texts := map[string]*string{"file": &tr.file, "short_name": &tr.name}
	switches := map[string]*bool{"coords": &tr.coords, "reciprocal": &tr.reciprocal, "same_type": &tr.sameType}
	numbers := map[string]*float64{"overlap_cutoff": &tr.cutoff, "distance": &tr.distance, "num_records": &tr.records}

	switch {
	case value == "", key == "summary_stats" && value == "none", key == "gff_type" && value == "transcript":
		return nil
	case texts[key] != nil:
		*texts[key] = value
	case key == "format":
		tr.format = strings.ToLower(value)
	case key == "type":
		tr.kind = strings.ToLower(value)
	case key == "fields":
		tr.fields = lists.AppendNew(nil, strings.FieldsFunc(value, func(r rune) bool { return r == '%' })...)
	case key == "gff_type" && value == "gencode_promoter":
		tr.promoters = true
	case key == "num_records" && value == "all":
		tr.records = math.Inf(1)

	case switches[key] != nil:
		if value != "0" && value != "1" {
			return errors.New("write 0 or 1")
		}
		*switches[key] = value == "1"

	case numbers[key] != nil:
		n, err := strconv.ParseFloat(value, 64)
		if err != nil || n < 0 || math.IsNaN(n) {
			return errors.New("write a number from 0")
		}
		*numbers[key] = n

	default:
		return errors.New("the options that are read are file, short_name, format, type, fields, coords, " +
			"overlap_cutoff, reciprocal, distance, same_type, num_records and gff_type=gencode_promoter")
	}
	return nil
}

// anyChromosome stands for a chromosome's name in the name of a file.
const anyChromosome = "###CHR###"

// open returns the source that reads the track.
func (tr *track) open() (*Source, error) {
	switch {
	case tr.file == "":
		return nil, errors.New("no file is named. Write file=FILE")
	case tr.format == "bigwig":
		return nil, fmt.Errorf("%w, and write format=bed and type=overlap", errBigWig)
	case !slices.Contains([]string{"vcf", "bed", "gff", "gtf"}, tr.format):
		return nil, fmt.Errorf("the format is %q. Write vcf, bed, gff or gtf", tr.format)
	case !slices.Contains([]string{"overlap", "exact", "within", "surrounding"}, tr.kind):
		return nil, fmt.Errorf("the type is %q. Write overlap, exact, within or surrounding", tr.kind)
	}

	one := settings{name: "custom:" + tr.name, match: byCover, rows: allRows, track: tr, object: setting{text: tr.name}}
	if tr.format == "vcf" {
		one.cells = map[string]cell{"ref": {column: setting{text: "4"}}, "alt": {column: setting{text: "5"}}}
	}

	one.values = []value{{csq: tr.name}}
	for _, field := range tr.fields {
		one.values = append(one.values, value{Name: field, csq: tr.name + "_" + field})
	}

	files := filesByChromosome(one, tr.file)
	if files == nil {
		files = []string{tr.file}
	}

	s, err := openFiles(one, files...)
	if err != nil {
		return nil, err
	}

	for _, t := range s.tables {
		if t.isVCF() != (tr.format == "vcf") {
			Close([]*Source{s})
			return nil, fmt.Errorf("%s is not of the format %s. Name its own format", t.name, tr.format)
		}
	}
	return s, nil
}

// filesByChromosome returns the files that a name with anyChromosome stands for. A file such as chr1.filtered.vcf.gz
// also fits the pattern, but is not named after a sequence of its own.
func filesByChromosome(one settings, pattern string) (files []string) {
	pattern = filepath.Clean(pattern)
	if !strings.Contains(pattern, anyChromosome) {
		return nil
	}

	found, _ := filepath.Glob(strings.ReplaceAll(pattern, anyChromosome, "*"))
	for _, file := range found {
		s, err := openFiles(one, file)
		if err != nil {
			if strings.Count(file, ".") == strings.Count(pattern, ".") {
				files = append(files, file) // the caller reports the error
			}
			continue
		}

		isNamedAfter := func(sequence string) bool {
			plain := strings.TrimPrefix(sequence, "chr")
			return slices.ContainsFunc([]string{plain, "chr" + plain}, func(name string) bool {
				return strings.ReplaceAll(pattern, anyChromosome, name) == file
			})
		}
		if slices.ContainsFunc(s.tables[0].Sequences(), isNamedAfter) {
			files = append(files, file)
		}
		Close([]*Source{s})
	}
	return files
}

// openFiles opens a source whose settings come from no file.
func openFiles(one settings, files ...string) (*Source, error) {
	for _, file := range files {
		one.files = append(one.files, setting{text: file})
	}

	s := newSource(one)
	if err := s.open(""); err != nil {
		Close([]*Source{s})
		return nil, err
	}
	return s, nil
}

// inspected is the number of records in which a field is looked for. A file may take hours to read whole.
const inspected = 1000

// errEnough ends the reading of a table.
var errEnough = errors.New("enough rows")

// inspect reads the header and the first records of a table. It returns what the table cannot give.
func (tr *track) inspect(ctx context.Context, t *table, hasGenesOf func(file string) bool) (problems []error) {
	lacking := slices.Clone(tr.fields)
	found := func(has func(field string) bool) { lacking = slices.DeleteFunc(lacking, has) }
	found(func(field string) bool { return field == overlapField || tr.promoters })
	found(func(field string) bool {
		_, isDeclared := t.numbers[field]
		return isDeclared
	})

	var err error
	var records int
	var hasGenes bool
	look := func(line []byte) error {
		r := t.row(line)
		found(func(field string) bool { return tr.field(&r, field, false) != "" })

		isPart := at(r.cells, gffType) == "exon" || at(r.cells, gffType) == "CDS"
		hasGenes = hasGenes || (tr.isGFF() && isPart)

		records++
		if records == inspected {
			return errEnough
		}
		return nil
	}
	for _, sequence := range t.Sequences() {
		if err == nil {
			err = t.Each(ctx, sequence, 1, math.MaxInt32, look)
		}
	}

	if err != nil && !errors.Is(err, errEnough) {
		problems = append(problems, err)
	}
	if len(lacking) > 0 {
		problems = append(problems, fmt.Errorf("%s has no field %s, neither in its header nor in its first %d records",
			t.name, strings.Join(lacking, " or "), inspected))
	}
	if hasGenes && !tr.promoters && !hasGenesOf(t.name) {
		problems = append(problems, fmt.Errorf("the transcripts of %s are reported by overlap, and get no consequences. "+
			"Only the genes of --db get them", t.name))
	}
	return problems
}
