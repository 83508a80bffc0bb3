// Package refset reads GA4GH reference sets from a JSON file in the form of Ensembl's ga_references.json. A reference
// set lists the sequences of one assembly with their checksums.
package refset

import (
	"bytes"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"regexp"
	"strconv"
	"strings"

	"mirrornet/pkg/util/textfile"
)

// Sets lists reference sets in file order. Callers must not modify it.
type Sets []Set

// Set is an assembly. Optional fields are nil if the file omits them.
type Set struct {
	ID, MD5                           string
	Name, Taxon, SourceURI, IsDerived *string
	Accessions                        []string
	Sequences                         []Sequence
}

// Sequence is a reference sequence. Its checksum is its ID.
type Sequence struct {
	Name, MD5  string
	Length     int64
	IsPrimary  *string
	Accessions []string
}

// Sequence returns the first sequence with a checksum and its set. Both are nil if the checksum is unknown.
func (all Sets) Sequence(md5 string) (*Set, *Sequence) {
	for i := range all {
		for j := range all[i].Sequences {
			if s := &all[i].Sequences[j]; s.MD5 == md5 {
				return &all[i], s
			}
		}
	}
	return nil, nil
}

// Version returns a short text that changes with the sets' contents.
func (all Sets) Version() string {
	text, _ := json.Marshal(all) // cannot fail for strings and integers
	return fmt.Sprintf("%.8x", sha256.Sum256(text))
}

// Read reads a file of reference sets.
func Read(name string) (Sets, error) {
	text, err := textfile.Read(name)
	if err != nil {
		return nil, err
	}
	sets, err := Parse(text)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", name, err)
	}
	return sets, nil
}

const advice = `write JSON like {"referenceSets": [{"id": "GRCh38", "md5": "…", ` +
	`"sequences": [{"name": "1", "length": 248956422, "md5": "…"}]}]}`

// Parse parses and validates the text of a file. It ignores unknown fields.
func Parse(text []byte) (sets Sets, err error) {
	if !json.Valid(text) {
		text, _ = textfile.PlainSpaces(text)
	}
	var file struct{ ReferenceSets []map[string]json.RawMessage }
	err = json.Unmarshal(text, &file)
	if syntax, ok := errors.AsType[*json.SyntaxError](err); ok {
		return nil, fmt.Errorf("line %d: %w; %s", 1+bytes.Count(text[:max(syntax.Offset-1, 0)], []byte("\n")), err, advice)
	}
	if err != nil || len(file.ReferenceSets) == 0 {
		return nil, fmt.Errorf(`"referenceSets" must list at least one object; %s`, advice)
	}
	seen := map[string]bool{}
	for i, fields := range file.ReferenceSets {
		s, err := parseSet(object{fields: fields})
		if err == nil && seen[s.ID] {
			err = fmt.Errorf(`an earlier set has the "id" %q; give each its own`, s.ID)
		}
		if err != nil {
			return nil, fmt.Errorf("reference set %d: %w", i+1, err)
		}
		sets, seen[s.ID] = append(sets, s), true
	}
	return sets, nil
}

func parseSet(o object) (Set, error) {
	s := Set{ID: o.required("id", anyText, `an assembly name like "GRCh38"`), MD5: o.checksum(), Name: o.text("name"),
		Taxon: o.text("ncbiTaxonId"), SourceURI: o.text("sourceURI"), IsDerived: o.text("isDerived"),
		Accessions: o.accessions()}
	var sequences []map[string]json.RawMessage
	if json.Unmarshal(o.fields["sequences"], &sequences) != nil || len(sequences) == 0 {
		o.fail("sequences", `a list like [{"name": "1", "length": 248956422, "md5": "…"}]`)
		return s, o.err
	}
	for i, fields := range sequences {
		o := object{fields: fields}
		length, _ := strconv.ParseInt(o.required("length", positive, "the number of bases, like 248956422"), 10, 64)
		s.Sequences = append(s.Sequences, Sequence{Name: o.required("name", anyText, `a name like "X"`),
			MD5: o.checksum(), Length: length, IsPrimary: o.text("isPrimary"), Accessions: o.accessions()})
		if o.err != nil {
			return s, fmt.Errorf("sequence %d: %w", i+1, o.err)
		}
	}
	return s, o.err
}

var (
	anyText  = regexp.MustCompile(`.`)
	positive = regexp.MustCompile(`^[1-9][0-9]{0,14}$`)
	hex32    = regexp.MustCompile(`^[0-9a-fA-F]{32}$`)
)

// object reads the fields of a JSON object and keeps the first error.
type object struct {
	fields map[string]json.RawMessage
	err    error
}

func (o *object) fail(name, want string) {
	value := "missing"
	if raw, ok := o.fields[name]; ok {
		value = string(raw)
	}
	if o.err == nil {
		o.err = fmt.Errorf("%q is %.60s; write %s", name, value, want)
	}
}

// text returns a string, number or boolean as text, or nil. Ensembl's file has strings for all three.
func (o *object) text(name string) *string {
	text := string(o.fields[name])
	if text == "" || text == "null" {
		return nil
	}
	if strings.ContainsAny(text[:1], `"[{`) && json.Unmarshal(o.fields[name], &text) != nil {
		o.fail(name, "a string")
	}
	return new(strings.TrimSpace(text))
}

func (o *object) required(name string, form *regexp.Regexp, want string) string {
	if text := o.text(name); text != nil && form.MatchString(*text) {
		return *text
	}
	o.fail(name, want)
	return ""
}

func (o *object) checksum() string {
	return strings.ToLower(o.required("md5", hex32, "an MD5 checksum of 32 hexadecimal digits"))
}

func (o *object) accessions() []string {
	var list []string
	if raw, ok := o.fields["sourceAccessions"]; ok && json.Unmarshal(raw, &list) != nil {
		o.fail("sourceAccessions", `a list like ["NC_000001.11"]`)
	}
	trimmed := []string{}
	for _, accession := range list {
		trimmed = append(trimmed, strings.TrimSpace(accession))
	}
	return trimmed
}
