package martquery

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"

	"mirrornet/pkg/util/textfile"
)

// The limits of a query. A query in a URL must also fit in the 64 KiB of a request's header.
const (
	// MaxBytes limits the XML document. 100,000 versioned stable IDs fit.
	MaxBytes = 3 << 20
	// MaxRequestBytes limits the form that holds the document. It equals the limit of any POST.
	MaxRequestBytes = 4 << 20
	// MaxValues limits the values of all filters together.
	MaxValues = 200_000
	// MaxValueBytes limits one value, and the name of a dataset, attribute or filter.
	MaxValueBytes = 1000
	// MaxAttributes limits the attributes of a dataset.
	MaxAttributes = 500
	// MaxFilters limits the filters of a dataset.
	MaxFilters = 100
)

var errTooLong = fmt.Errorf("the query is too long: its XML may have %d bytes, and its form %d; "+
	"send the values in several queries", MaxBytes, MaxRequestBytes)

// checkText refuses a document that is too long, or is not text.
func checkText(document string) error {
	if len(document) > MaxBytes {
		return errTooLong
	}
	if err := textfile.Check([]byte(document)); err != nil {
		return fmt.Errorf("the query cannot be read: %w", err)
	}
	if strings.ContainsFunc(document, isControl) {
		return errors.New("the query has a control character; remove it")
	}
	return nil
}

// Parse reads the XML document of a query. Its errors are for the client.
func Parse(document string) (*Query, error) {
	if err := checkText(document); err != nil {
		return nil, err
	}
	if !strings.Contains(document, "<") {
		return nil, errors.New("the query is not XML; write <Query><Dataset name=\"…\">…</Dataset></Query>")
	}

	p := parser{text: document}
	for !p.ended {
		t, err := p.next()
		if err != nil {
			return nil, err
		}
		if err := p.add(t); err != nil {
			return nil, err
		}
	}

	if _, err := p.next(); err != errNoMoreTags {
		return nil, errors.New("the query goes on after </Query>; send one query at a time")
	}
	if len(p.query.Datasets) == 0 {
		return nil, errors.New(`the query has no dataset; add <Dataset name="…">`)
	}

	for _, d := range p.query.Datasets { // filters of one name keep their order
		slices.SortStableFunc(d.Filters, func(a, b Filter) int { return strings.Compare(a.Name, b.Name) })
	}
	return &p.query, nil
}

// parser builds a query from tags.
type parser struct {
	scanner
	query  Query
	open   []string // names of the elements that have begun, outermost first
	ended  bool
	values int // of all filters so far
}

// children lists the elements that each element may hold. Any other is refused, because an ignored filter would give a
// wrong table.
var children = map[string][]string{
	"":        {"Query"},
	"Query":   {"Dataset"},
	"Dataset": {"Attribute", "Filter", "ValueFilter", "BooleanFilter"},
}

func (p *parser) add(t tag) error {
	if t.opens {
		if err := p.begin(t); err != nil {
			return err
		}
		p.open = append(p.open, t.name)
	}

	if t.closes {
		if t.name != p.innermost() {
			return p.misplaced("/" + t.name)
		}
		p.open = p.open[:len(p.open)-1]
		p.ended = len(p.open) == 0
	}
	return nil
}

func (p *parser) innermost() string {
	if len(p.open) == 0 {
		return ""
	}
	return p.open[len(p.open)-1]
}

func (p *parser) misplaced(name string) error {
	parent := p.innermost()

	var allowed []string
	for _, child := range children[parent] {
		allowed = append(allowed, "<"+child+">")
	}
	if parent != "" {
		allowed = append(allowed, "</"+parent+">")
	}
	return fmt.Errorf("<%.40s> is misplaced or unknown; write %s there", name, strings.Join(allowed, " or "))
}

// begin adds an element to the query.
func (p *parser) begin(t tag) error {
	if !slices.Contains(children[p.innermost()], t.name) {
		return p.misplaced(t.name)
	}
	if t.name == "Query" {
		return p.query.readSettings(t.settings)
	}

	name := t.settings["name"]
	if name == "" || len(name) > MaxValueBytes {
		return fmt.Errorf(`<%s> needs name="…", with at most %d bytes`, t.name, MaxValueBytes)
	}

	if t.name == "Dataset" {
		if len(p.query.Datasets) == 2 {
			return errors.New("the query has more than two datasets; link only two")
		}
		p.query.Datasets = append(p.query.Datasets, Dataset{Name: name})
		return nil
	}

	d := &p.query.Datasets[len(p.query.Datasets)-1]
	if t.name == "Attribute" {
		if len(d.Attributes) == MaxAttributes {
			return fmt.Errorf("a dataset may have %d attributes; ask for fewer", MaxAttributes)
		}
		d.Attributes = append(d.Attributes, name)
		return nil
	}

	if len(d.Filters) == MaxFilters {
		return fmt.Errorf("a dataset may have %d filters; separate the values of one filter by commas", MaxFilters)
	}
	f, err := p.filter(name, t)
	d.Filters = append(d.Filters, f)
	return err
}

// filter reads a filter. As in BioMart, excluded wins over value.
func (p *parser) filter(name string, t tag) (Filter, error) {
	f := Filter{Name: name}
	list, hasValue := t.settings["value"]
	_, hasExcluded := t.settings["excluded"]

	isBoolean := t.name == "BooleanFilter" || (t.name == "Filter" && hasExcluded)
	if isBoolean {
		// BioMart excludes only for "1". gseapy relies on that, and writes "True" to keep what has the property.
		_, err := readFlag(t.settings, "excluded")
		f.Excluded = Only
		if t.settings["excluded"] == "1" {
			f.Excluded = Others
		}
		return f, err
	}
	if !hasValue {
		return f, fmt.Errorf(`Filter %.80s needs value="…", or excluded="0" or "1"`, name)
	}

	p.values += 1 + strings.Count(list, ",")
	if p.values > MaxValues {
		return f, fmt.Errorf("the filters have more than %d values; send them in several queries", MaxValues)
	}

	f.Values = strings.Split(list, ",")
	if slices.ContainsFunc(f.Values, func(v string) bool { return len(v) > MaxValueBytes }) {
		return f, fmt.Errorf("Filter %.80s has a value of more than %d bytes; separate the values by commas",
			name, MaxValueBytes)
	}

	// Spaces beside a value would silently cost its rows. A blank value stays, because an empty filter keeps all rows.
	for i, value := range f.Values {
		f.Values[i] = cmp.Or(strings.TrimSpace(value), value)
	}

	slices.Sort(f.Values)
	f.Values = slices.Compact(f.Values)
	if len(f.Values) > 1 && f.Values[0] == "" { // from a surplus comma
		f.Values = f.Values[1:]
	}
	return f, nil
}

// readSettings reads the XML attributes of <Query>. It ignores those that do not change the result.
func (q *Query) readSettings(settings map[string]string) error {
	q.Format = cmp.Or(Format(strings.ToUpper(settings["formatter"])), TSV)
	if q.Format != TSV && q.Format != CSV && q.Format != FASTA {
		return fmt.Errorf("formatter=%.40q is not offered; write TSV, CSV or FASTA", settings["formatter"])
	}

	for _, name := range []string{"limitStart", "limitSize"} {
		if value := settings[name]; value != "" && value != "0" {
			return fmt.Errorf("%s is not offered; remove it, and use a filter", name)
		}
	}

	header := settings["header"]
	if header != "" && header != "0" && header != "1" { // BioMart refuses "true" only here
		return fmt.Errorf(`INVALID HEADER VALUE %.40q; write header="1" or "0"`, header)
	}
	q.Header = header == "1"

	var failed [3]error
	q.UniqueRows, failed[0] = readFlag(settings, "uniqueRows")
	q.Count, failed[1] = readFlag(settings, "count")
	q.CompletionStamp, failed[2] = readFlag(settings, "completionStamp")
	return cmp.Or(failed[:]...)
}

func readFlag(settings map[string]string, name string) (bool, error) {
	switch strings.ToLower(settings[name]) {
	case "", "0", "false":
		return false, nil
	case "1", "true":
		return true, nil
	}
	return false, fmt.Errorf(`%s=%.40q is invalid; write "1" or "0"`, name, settings[name])
}
