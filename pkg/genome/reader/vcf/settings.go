package vcf

import (
	"bytes"
	"cmp"
	"encoding/json"
	"encoding/json/jsontext"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"mirrornet/pkg/util/textfile"
)

// Settings is an element of "collections" in a settings file. Absent fields are zero.
type Settings struct {
	ID, Description   string
	Species, Assembly string
	FilenameTemplate  string
	Chromosomes       []string // in a Collection, the default is the sequences of its file

	SourceName, SourceURL, SourceVersion string
	Created, Updated                     int64 // milliseconds since 1970
	IsRemapped                           bool

	SamplePrefix, PopulationPrefix string              // make the names that the variation database uses
	Populations                    map[string]string   // prefixed names by ID
	SamplePopulations              map[string][]string // see [Collection.PopulationsOf]

	StrictNameMatch bool // match records with the database's variants by name instead of by allele
	UseAsSource     bool // the variants are not in the database

	InfoPopulations []InfoPopulation // Populations, sorted by ID
	// RefIndex is the index of the reference allele in an INFO field that has a value for it, if HasRefIndex is set.
	RefIndex    int
	HasRefIndex bool
}

// InfoPopulation is a population whose frequencies are in the INFO column.
type InfoPopulation struct {
	Name   string // with the prefix
	Suffix string // of its fields AC, AN and AF, such as _afr
	// These name the fields to read if a record lacks those.
	CountKey, TotalKey, FrequencyKey string
}

// unusedFields are valid in Ensembl's settings and have no effect here.
var unusedFields = []string{"type", "tmpdir", "track_name", "population_display_group",
	"use_vcf_consequences", "use_seq_region_synonyms"}

func readSettings(name string) ([]Settings, error) {
	text, err := textfile.Read(name)
	if _, ok := errors.AsType[*textfile.EncodingError](err); ok && strings.HasSuffix(name, "gz") {
		return nil, fmt.Errorf("%s is not a settings file; %s", name, settingsAdvice)
	}
	if err != nil {
		return nil, err
	}
	list, err := ParseSettings(text)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", name, err)
	}
	return list, nil
}

const settingsAdvice = `write JSON like {"collections": [{"id": "cohort", "species": "homo_sapiens", ` +
	`"assembly": "GRCh38", "filename_template": "cohort.vcf.gz"}]}`

// ParseSettings parses a settings file. It skips collections with an "annotation_type", which hold scores.
func ParseSettings(text []byte) (list []Settings, err error) {
	if !json.Valid(text) {
		text, _ = textfile.PlainSpaces(text)
	}

	var file struct{ Collections []map[string]json.RawMessage }
	err = json.Unmarshal(text, &file)
	if syntax, ok := errors.AsType[*json.SyntaxError](err); ok {
		return nil, fmt.Errorf("line %d: %w; %s", lineAt(text, syntax.Offset-1), err, settingsAdvice)
	}
	if err != nil {
		return nil, fmt.Errorf(`"collections" is not a list of objects; %s`, settingsAdvice)
	}

	if twice, ok := errors.AsType[*jsontext.SyntacticError](jsontext.NewDecoder(bytes.NewReader(text)).SkipValue()); ok &&
		errors.Is(twice, jsontext.ErrDuplicateName) {
		return nil, fmt.Errorf("line %d: the name %q occurs twice in one object; remove one", lineAt(text, twice.ByteOffset),
			twice.JSONPointer.LastToken())
	}

	for i, fields := range file.Collections {
		if fields["annotation_type"] != nil {
			continue
		}
		var s Settings
		if err := cmp.Or(s.decode(fields), s.check()); err != nil {
			return nil, fmt.Errorf("collection %d: %w", i+1, err)
		}
		list = append(list, s)
	}

	if len(list) == 0 {
		return nil, fmt.Errorf(`"collections" lists no VCF files; %s`, settingsAdvice)
	}
	return list, nil
}

func lineAt(text []byte, offset int64) int {
	return 1 + bytes.Count(text[:max(offset, 0)], []byte("\n"))
}

func (s *Settings) decode(fields map[string]json.RawMessage) error {
	targets := map[string]any{
		"id": &s.ID, "description": &s.Description, "species": &s.Species, "assembly": &s.Assembly,
		"filename_template": &s.FilenameTemplate, "chromosomes": &s.Chromosomes,
		"source_name": &s.SourceName, "source_url": &s.SourceURL, "source_version": &s.SourceVersion,
		"created": &s.Created, "updated": &s.Updated, "is_remapped": &s.IsRemapped,
		"sample_prefix": &s.SamplePrefix, "individual_prefix": &s.SamplePrefix, "population_prefix": &s.PopulationPrefix,
		"populations": &s.Populations, "sample_populations": &s.SamplePopulations,
		"strict_name_match": &s.StrictNameMatch, "use_as_source": &s.UseAsSource, "ref_freq_index": &s.RefIndex,
	}
	for _, name := range slices.Sorted(maps.Keys(fields)) { // population_prefix sorts before populations
		raw := fields[name]
		if slices.Contains(unusedFields, name) || strings.HasPrefix(name, "_") || string(raw) == "null" {
			continue
		}
		if targets[name] == nil {
			return fmt.Errorf("unknown field %q; write one of %s", name, strings.Join(slices.Sorted(maps.Keys(targets)), ", "))
		}
		if want, err := s.decodeField(raw, targets[name]); err != nil {
			return fmt.Errorf("%q is %.60s; write %s", name, raw, want)
		}
	}
	return nil
}

// scalar is a JSON string, number or boolean as text. Ensembl's settings mix these types.
type scalar string

func (s *scalar) UnmarshalJSON(raw []byte) (err error) {
	text := string(raw)
	if strings.ContainsAny(text[:1], `"[{`) {
		err = json.Unmarshal(raw, &text)
	}
	*s = scalar(strings.TrimSpace(text))
	return err
}

// decodeField stores raw in target. want describes the valid values.
func (s *Settings) decodeField(raw json.RawMessage, target any) (want string, err error) {
	var text scalar
	notScalar := json.Unmarshal(raw, &text)
	switch target := target.(type) {
	case *string:
		*target = string(text)
		return "a string", notScalar
	case *bool:
		*target, err = strconv.ParseBool(strings.TrimSuffix(string(text), ".0"))
		return "0 or 1", err
	case *int64:
		*target, err = strconv.ParseInt(strings.TrimSuffix(string(text), ".0"), 10, 64)
		return "milliseconds since 1970, like 1432745640000", err
	case *int:
		*target, err = strconv.Atoi(strings.TrimSuffix(string(text), ".0"))
		s.HasRefIndex = true
		return "0 if the reference allele's value comes first", err
	case *[]string:
		var list []scalar
		err = json.Unmarshal(raw, &list)
		for _, element := range list {
			*target = append(*target, string(element))
		}
		return `a list like ["1", "X"]`, err
	case *map[string]string:
		return `an object like {"1": "EUR"} or {"1": {"name": "EUR"}}`, s.decodePopulations(raw)
	}
	return `an object like {"NA12878": ["CEU", "EUR"]}`, json.Unmarshal(raw, target)
}

func (s *Settings) decodePopulations(raw json.RawMessage) error {
	var byID map[string]json.RawMessage
	if err := json.Unmarshal(raw, &byID); err != nil {
		return err
	}

	s.Populations = map[string]string{}
	byNumber := func(a, b string) int { return cmp.Or(len(a)-len(b), strings.Compare(a, b)) }
	for _, id := range slices.SortedFunc(maps.Keys(byID), byNumber) {
		p, err := decodePopulation(byID[id], s.PopulationPrefix)
		if err != nil {
			return err
		}
		s.Populations[id] = p.Name
		s.InfoPopulations = append(s.InfoPopulations, p)
	}
	return nil
}

// decodePopulation reads a name or an object.
func decodePopulation(raw json.RawMessage, prefix string) (InfoPopulation, error) {
	var fields struct {
		Name    string
		RawName *string `json:"_raw_name"` // if set, Name already has the prefix
		AC      scalar  `json:"_ac"`
		AN      scalar  `json:"_an"`
		AF      scalar  `json:"_af"`
	}
	valid := json.Unmarshal(raw, &fields.Name) == nil || json.Unmarshal(raw, &fields) == nil
	if !valid || fields.Name == "" {
		return InfoPopulation{}, errors.New("a population has no name")
	}

	p := InfoPopulation{Name: prefix + fields.Name, Suffix: "_" + fields.Name, CountKey: string(fields.AC),
		TotalKey: string(fields.AN), FrequencyKey: string(fields.AF)}
	if fields.RawName != nil {
		p.Name, p.Suffix = fields.Name, strings.TrimSuffix("_"+*fields.RawName, "_")
	}
	return p, nil
}

func (s *Settings) check() error {
	for _, field := range [][2]string{{"id", s.ID}, {"species", s.Species}, {"filename_template", s.FilenameTemplate}} {
		if field[1] == "" {
			return fmt.Errorf("%q is missing; %s", field[0], settingsAdvice)
		}
	}
	if strings.Contains(s.FilenameTemplate, "://") {
		return errors.New(`"filename_template" is a URL; download the files with their indexes and write their path`)
	}
	if strings.Contains(s.FilenameTemplate, chromosomeMark) && len(s.Chromosomes) == 0 {
		return fmt.Errorf(`"filename_template" contains %s; add a list like "chromosomes": ["1", "X"]`, chromosomeMark)
	}
	return nil
}
