package scores

import (
	"cmp"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"go.yaml.in/yaml/v4"

	"mirrornet/pkg/genome/bio/effect"
	"mirrornet/pkg/util/textfile"
)

// settings holds the configuration of one source.
type settings struct {
	name                 string
	line                 int
	files                []setting
	species, assembly    setting
	chromosome, position setting
	option               setting // the parameter, if it is not name
	match                match
	isMatchOpen          bool // neither match nor alt is set, so a table with alleles is matched by them
	takesSwapped         bool // the match was given as eitherOrder
	rows                 summary
	// cells holds the columns that select a row; see cellNames.
	cells        map[string]cell
	only, skip   []filter
	attributes   setting // a column whose key=value pairs all become values
	consequences effect.Terms
	except       effect.Terms
	object       setting
	values       []value
	any          bool // the request selects the columns
	transcripts  bool // only transcripts get scores

	track *track // set only by --custom
}

// match says which rows of a table belong to a variant.
type match string

const (
	byAllele     match = "allele"       // rows with the same change
	eitherOrder  match = "either_order" // like byAllele, which replaces it; also rows with REF and ALT swapped
	byPosition   match = "position"     // rows that cover the first changed base
	byOverlap    match = "overlap"      // rows that cover any changed base
	byCover      match = "structural"   // rows that the variant covers to the percentage in the request
	byTranscript match = "transcript"   // rows that overlap the transcript
	byName       match = "name"         // rows of the transcript or gene, in a table without positions
	inFASTA      match = "fasta"        // the letters at the changed bases
)

// summary says what a consequence gets from several rows.
type summary string

const (
	firstRow summary = "first"
	allRows  summary = "all"
	meanRow  summary = "mean"
	leastRow summary = "min"
)

// setting is a value and its line number. The line is 0 for defaults from known.yaml.
type setting struct {
	text string
	line int
}

// Type is the JSON type of a value.
type Type string

// The value types. A Scalar is a number if its text is numeric, and otherwise a string.
const (
	Scalar Type = ""
	Number Type = "number"
	Text   Type = "text"
)

// lineError returns an error for a line of the settings file. Settings from a command line have the line 0.
func lineError(line int, format string, args ...any) error {
	if line == 0 {
		return fmt.Errorf(format, args...)
	}
	return fmt.Errorf("line %d: %w", line, fmt.Errorf(format, args...))
}

func parse(data []byte) (*yaml.Node, error) {
	text, err := textfile.Decode(data)
	if err != nil {
		return nil, err
	}
	text, _ = textfile.PlainSpaces(text)
	var root yaml.Node
	if err := yaml.Unmarshal(text, &root); err != nil {
		if e, ok := errors.AsType[*yaml.LoadError](err); ok {
			return nil, lineError(max(e.Mark.Line, 1),
				"not YAML: %s; check the indentation (spaces, no tabs), the brackets and the quotes around here", e.Message)
		}
		return nil, fmt.Errorf("not YAML: %w", err)
	}
	if len(root.Content) == 0 {
		return nil, errors.New("the file is empty: write a name such as CADD: and its settings")
	}
	return root.Content[0], nil
}

// name matches valid query parameter names.
var name = regexp.MustCompile(`^[A-Za-z][A-Za-z0-9._-]*$`)

// fields calls each for every entry of a mapping. It rejects duplicate keys.
func fields(n *yaml.Node, what string, each func(name string, key, value *yaml.Node) error) error {
	if n.Kind != yaml.MappingNode {
		return lineError(n.Line, "%s has no keys: write one key: value per line", what)
	}
	seen := map[string]bool{}
	for i := 0; i+1 < len(n.Content); i += 2 {
		key, value := n.Content[i], n.Content[i+1]
		name := textfile.Value(key.Value)
		if key.Kind != yaml.ScalarNode || name == "" {
			return lineError(key.Line, "%s has a key that is not a string", what)
		}
		if folded := strings.ToLower(name); seen[folded] {
			return lineError(key.Line, "%s appears twice: keep one", name)
		} else {
			seen[folded] = true
		}
		if err := each(name, key, value); err != nil {
			return err
		}
	}
	return nil
}

func scalar(name string, n *yaml.Node) (setting, error) {
	text := textfile.Value(n.Value)
	if n.Kind != yaml.ScalarNode || text == "" {
		return setting{}, lineError(n.Line, "%s must be a single value: write %[1]s: VALUE", name)
	}
	return setting{text, n.Line}, nil
}

// list parses a scalar or a sequence of scalars.
func list(name string, n *yaml.Node) (all []setting, err error) {
	nodes := []*yaml.Node{n}
	if n.Kind == yaml.SequenceNode {
		nodes = n.Content
	}
	for _, n := range nodes {
		s, err := scalar(name, n)
		if err != nil {
			return nil, err
		}
		all = append(all, s)
	}
	if len(all) == 0 {
		err = lineError(n.Line, "%s is an empty list: write a value", name)
	}
	return all, err
}

// readSettings reads the settings of all sources.
func readSettings(data []byte) (all []settings, err error) {
	root, err := parse(data)
	if err != nil {
		return nil, err
	}

	err = fields(root, "the file", func(sourceName string, key, n *yaml.Node) error {
		own := settings{name: sourceName, cells: map[string]cell{}}
		if !name.MatchString(sourceName) {
			return invalidName(setting{sourceName, key.Line})
		}
		if err := own.read(n); err != nil {
			return err
		}

		s := defaultsFor(own)
		s.line = key.Line
		if err := s.read(n); err != nil {
			return err
		}

		err := s.check()
		all = append(all, s)
		return err
	})
	return all, err
}

func invalidName(s setting) error {
	return lineError(s.line, "%q cannot be a parameter's name: write letters and digits, such as CADD", s.text)
}

var cellNames = []string{"ref", "alt", "allele", "transcript", "gene", "aaref", "aaalt", "hgvsp", "refseq"}

func (s *settings) read(n *yaml.Node) error {
	texts := map[string]*setting{"species": &s.species, "assembly": &s.assembly, "chromosome": &s.chromosome,
		"position": &s.position, "object": &s.object, "option": &s.option, "attributes": &s.attributes}

	return fields(n, s.name, func(name string, key, n *yaml.Node) (err error) {
		name = strings.ToLower(name)

		switch {
		case name == "file":
			s.files, err = list(name, n)
		case name == "consequences":
			s.consequences, err = readTerms(name, n)
		case name == "except":
			s.except, err = readTerms(name, n)
		case name == "features":
			var features string
			features, err = oneOf(name, n, "transcripts", "all")
			s.transcripts = features == "transcripts"
		case name == "match":
			s.match, err = oneOf(name, n, byAllele, eitherOrder, byPosition, byOverlap, byCover, byTranscript, byName, inFASTA)
		case name == "rows":
			s.rows, err = oneOf(name, n, firstRow, allRows, meanRow, leastRow)
		case name == "only":
			s.only, err = readFilters(name, n)
		case name == "skip":
			s.skip, err = readFilters(name, n)
		case name == "values":
			return s.readValues(n)
		case texts[name] != nil:
			*texts[name], err = scalar(name, n)
		case slices.Contains(cellNames, name):
			var v value
			v, err = readValue(name, n)
			s.cells[name] = v.cell
		default:
			err = lineError(key.Line,
				"%s is not a valid key: write file, species, assembly, option, match, chromosome, position, %s, only, "+
					"skip, consequences, except, features, rows, object, attributes or values",
				key.Value, strings.Join(cellNames, ", "))
		}
		return err
	})
}

// oneOf parses a scalar that must be one of some words.
func oneOf[T ~string](name string, n *yaml.Node, words ...T) (T, error) {
	s, err := scalar(name, n)
	if err != nil {
		return "", err
	}

	var texts []string
	for _, word := range words {
		if strings.EqualFold(s.text, string(word)) {
			return word, nil
		}
		texts = append(texts, string(word))
	}

	last := len(texts) - 1
	return "", lineError(n.Line, "%s is %q: write %s or %s", name, s.text, strings.Join(texts[:last], ", "), texts[last])
}

func readTerms(key string, n *yaml.Node) (terms effect.Terms, err error) {
	names, err := list(key, n)
	for _, name := range names {
		term, ok := effect.TermNamed(strings.ToLower(name.text))
		if !ok {
			return 0, lineError(name.line,
				"%s is not a consequence type: write a term of the Sequence Ontology, such as missense_variant", name.text)
		}
		terms |= effect.SetOf(term)
	}
	return terms, err
}

func (s *settings) readValues(n *yaml.Node) error {
	s.values, s.any = nil, n.Kind == yaml.ScalarNode && strings.EqualFold(textfile.Value(n.Value), "any")
	if s.any {
		return nil
	}

	return fields(n, "values", func(name string, _, n *yaml.Node) error {
		v, err := readValue(name, n)
		s.values = append(s.values, v)
		return err
	})
}

// has reports whether the settings name one of these cells.
func (s *settings) has(names ...string) bool {
	return slices.ContainsFunc(names, func(name string) bool { return s.cells[name].column.text != "" })
}

// derive fills in the settings that follow from the others.
func (s *settings) derive() {
	if s.match == eitherOrder {
		s.match, s.takesSwapped = "", true
	}

	switch {
	case s.match == "" && s.has("alt"):
		s.match = byAllele
	case s.match == "":
		s.match, s.isMatchOpen = byPosition, true
	}

	switch {
	case s.match == byCover:
		s.rows = allRows
	case s.rows == "":
		s.rows = firstRow
	}

	s.transcripts = s.transcripts || s.consequences != 0 || s.match == byTranscript ||
		s.has("transcript", "gene", "aaref", "aaalt")
}

// check fills in the derived settings, and reports those that are missing or contradict each other.
func (s *settings) check() error {
	s.derive()

	switch {
	case s.option.text != "" && !name.MatchString(s.option.text):
		return invalidName(s.option)
	case len(s.files) == 0:
		return lineError(s.line, "%s has no file: write file: and the name of its table", s.name)
	case len(s.values) == 0 && !s.any:
		return lineError(s.line,
			"%s has no values: write values: and below it a name and a column for each, such as cadd_phred: PHRED", s.name)
	case s.has("ref") && !s.has("alt"):
		return lineError(cmp.Or(s.cells["ref"].column.line, s.line),
			"%s has ref and no alt: name the column of the alternative allele too", s.name)
	case s.has("alt") != (s.match == byAllele):
		return lineError(s.line, "%s has match: %s, but alt and match: allele belong together", s.name, s.match)
	case s.match == byName && !s.has("gene", "transcript"):
		return lineError(s.line, "%s has match: name: write gene: or transcript: and the column of the names", s.name)
	case s.rows == allRows && s.object.text == "" && s.match != byCover:
		return lineError(s.line, "%s has rows: all: write object: and a name for the list", s.name)
	case s.attributes.text != "" && s.object.text == "":
		return lineError(s.line, "%s has attributes: write object: and a name for the field that holds them", s.name)
	case s.any && (s.rows != firstRow || s.match == inFASTA):
		return lineError(s.line, "%s has values: any, which reads one row of a table: list the values", s.name)
	}
	return nil
}
