package scores

import (
	"cmp"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"mirrornet/pkg/genome/bio/refseq"
)

// Source is one kind of score, stored in one or more tables. It is safe for concurrent use.
type Source struct {
	// Name is the parameter that requests the source, such as CADD. It is the key in the settings, unless they name an
	// option. Several sources may then have the same name.
	Name string
	// Species and Assembly restrict the source to one genome. An empty value matches any.
	Species, Assembly string
	// Outputs lists the response fields. It is empty if requests select the columns.
	Outputs []Output
	// Object, if not empty, names the JSON object that holds the fields.
	Object string

	settings
	tables []*table

	byAccessions bool // only the names of the sequences tell Assembly
}

// Output describes a response field.
type Output struct {
	Name string
	Type Type
}

// Column returns the name of output i in CSQ and TSV, or "" if it has no column there.
func (s *Source) Column(i int) string {
	v := s.values[i]
	if v.csq == "-" {
		return ""
	}
	return cmp.Or(v.csq, v.Name)
}

// List reports whether a consequence gets a list of objects, one for each row.
func (s *Source) List() bool { return s.rows == allRows }

// PerTranscript reports whether the rows depend on the transcript alone. [Source.FindFor] then finds them.
func (s *Source) PerTranscript() bool { return s.match == byName || s.match == byTranscript }

// PerVariant reports whether the rows describe a variant, not its consequences. That holds for a table of structural
// variants, and for a [Source.Custom].
func (s *Source) PerVariant() bool { return s.match == byCover }

// OmitsStructural reports whether the source could describe any consequence, but has no rows for structural variants.
func (s *Source) OmitsStructural() bool {
	return !s.PerTranscript() && !s.PerVariant() && s.consequences == 0
}

// Open reads a settings file and opens its tables. Errors name the file, the line and the correction.
func Open(file string) (sources []*Source, err error) {
	defer func() {
		if err != nil {
			Close(sources)
			sources = nil
		}
	}()
	data, err := os.ReadFile(file)
	if err != nil {
		return nil, err
	}
	all, err := readSettings(data)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", file, err)
	}
	for _, one := range all {
		s := newSource(one)
		sources = append(sources, s)
		if err := s.open(filepath.Dir(file)); err != nil {
			return sources, fmt.Errorf("%s: %w", file, err)
		}
	}
	return sources, nil
}

func newSource(one settings) *Source {
	s := &Source{Name: cmp.Or(one.option.text, one.name), Species: one.species.text,
		Assembly: reference(one.assembly.text), Object: one.object.text, settings: one}
	for _, v := range one.values {
		s.Outputs = append(s.Outputs, v.Output)
	}
	return s
}

// Close closes the tables of all sources.
func Close(sources []*Source) {
	for _, s := range sources {
		for _, t := range s.tables {
			t.close()
		}
	}
}

func (s *Source) open(folder string) error {
	for _, f := range s.files {
		t := &table{name: f.text}
		if !filepath.IsAbs(t.name) {
			t.name = filepath.Join(folder, t.name)
		}
		s.tables = append(s.tables, t)

		open := t.openIndexed
		switch s.match {
		case byName:
			open = t.openNamed
		case inFASTA:
			open = t.openFASTA
		}
		if err := open(&s.settings, f.line); err != nil {
			return err
		}

		if s.any && t.cells["transcript"].at != 0 {
			if err := t.findTranscriptColumns(); err != nil {
				return lineError(f.line, "%w", err)
			}
		}

		// A lifted table may still name its old assembly. If the settings say otherwise, its alleles decide.
		s.Assembly = cmp.Or(s.Assembly, t.detected)
		allelesDecide := s.assembly.text != "" && t.cells["ref"].at != 0
		if s.namesOtherAssembly(t) && !allelesDecide {
			return lineError(f.line,
				"%s is for %s, and %s for %s: give each assembly a settings file and a server of its own", t.name,
				t.detected, s.Name, s.Assembly)
		}

		if err := s.checkAccessions(t, f.line); err != nil {
			return err
		}
	}
	return s.reportAlleles()
}

func (s *Source) namesOtherAssembly(t *table) bool {
	return t.detected != "" && s.Assembly != "" && !strings.EqualFold(t.detected, s.Assembly)
}

// checkAccessions fails if a table names a chromosome by the accession of another assembly. If the source has no
// assembly yet, the accessions tell it.
func (s *Source) checkAccessions(t *table, line int) error {
	for _, name := range slices.Sorted(maps.Values(t.sequences)) {
		for _, theirs := range refseq.Versions(name) {
			if s.Assembly == "" && theirs.Name != "MT" && strings.EqualFold(name, theirs.Accession) {
				s.Assembly, s.byAccessions = theirs.Assembly, true
			}
		}

		ours, known := refseq.In(s.Assembly, name)
		if known && !ours.Is(name) {
			return lineError(line,
				"%s has the sequence %s, and %s is for %s, which has %s: use a table of that assembly",
				t.name, name, s.Name, s.Assembly, ours.Accession)
		}
	}
	return nil
}

var assemblies = regexp.MustCompile(`(?i)GRCh3[78]|hg19|hg38`)

// assembly detects a table's assembly from the name of its position column, or else from its comments and file name. It
// ignores other columns, which may refer to other assemblies.
func (t *table) assembly(header []string) string {
	if n := t.Columns().Start; n <= len(t.names) {
		if detected := assemblyIn(t.names[n-1 : n]); detected != "" {
			return detected
		}
	}
	comments := slices.DeleteFunc(slices.Clone(header), func(line string) bool { return strings.Contains(line, "\t") })
	return assemblyIn(append(comments, filepath.Base(t.name)))
}

// assemblyIn returns the assembly that texts mention, or "" unless there is exactly one.
func assemblyIn(texts []string) (found string) {
	for _, text := range texts {
		for _, name := range assemblies.FindAllString(text, -1) {
			name = reference(name)
			if found != "" && name != found {
				return ""
			}
			found = name
		}
	}
	return found
}

// reference returns Ensembl's name for an assembly.
func reference(name string) string {
	switch strings.ToLower(name) {
	case "hg19", "grch37":
		return "GRCh37"
	case "hg38", "grch38":
		return "GRCh38"
	}
	return name
}

// Fits reports whether the source applies to a species and assembly.
func (s *Source) Fits(species, assembly string) bool {
	sameAssembly := s.Assembly == "" || strings.EqualFold(s.Assembly, assembly)
	if s.byAccessions { // they exclude only the assemblies whose own accessions are known
		chromosome, known := refseq.Named(assembly, "1")
		sameAssembly = !known || chromosome.Assembly == s.Assembly
	}
	return sameAssembly && (s.Species == "" || strings.EqualFold(s.Species, species))
}

// Version returns a hash of the tables or their indexes, and their settings.
func Version(sources []*Source) string {
	h := sha256.New()
	for _, s := range sources {
		plain := s.settings.withoutLines()
		fmt.Fprintln(h, s.Name, s.Assembly, plain.species.text, plain.cells, plain.consequences, plain.object,
			plain.values, plain.any, plain.transcripts, plain.match, plain.rows, plain.only, plain.skip,
			plain.attributes.text, plain.except)
		for _, t := range s.tables {
			fmt.Fprintln(h, t.version)
		}
	}
	return hex.EncodeToString(h.Sum(nil)[:6])
}

// plainChromosome normalizes a chromosome name: it removes chr, and turns M into MT and NC_000022.11 into 22.
func plainChromosome(name string) string {
	for _, chromosome := range refseq.Versions(name) {
		if chromosome.Is(name) {
			return chromosome.Name
		}
	}

	if len(name) > 3 && strings.EqualFold(name[:3], "chr") {
		name = name[3:]
	}
	if name == "M" {
		return "MT"
	}
	return name
}
