package beacon

import (
	"cmp"
	"maps"
	"regexp"
	"slices"
	"strings"

	"mirrornet/pkg/genome/reader/variation"
	"mirrornet/pkg/origin/ensembl"
	"mirrornet/pkg/origin/ensembl/shared/ga4ghfields"
)

// structuralClasses maps each variantType to the Sequence Ontology terms that it selects.
var structuralClasses = map[string][]string{
	"INS": {"insertion"}, "INS:ME": {"mobile_element_insertion"},
	"DEL": {"deletion"}, "DEL:ME": {"mobile_element_deletion"},
	"DUP": {"duplication"}, "DUP:TANDEM": {"tandem_duplication"}, "INV": {"inversion"},
	"CNV": {"copy_number_variation", "copy_number_gain", "copy_number_loss", "deletion", "duplication"},
}

var (
	chromosomeName = regexp.MustCompile(`(?i)^([1-9]|1[0-9]|2[012]|X|Y|MT)$`)
	bases          = regexp.MustCompile(`(?i)^([ACGT]+|N)$`)
)

// parameters holds a request's query string or body. Lists are joined with commas.
type parameters map[string]string

func readParameters(c ensembl.Call) (parameters, error) {
	lists, body := map[string][]string{}, ga4ghfields.Reader{Object: c.Body}
	if c.Endpoint.Method == "GET" {
		for _, v := range c.Query {
			lists[v.Name] = append(lists[v.Name], v.Value)
		}
	}
	for _, name := range slices.Sorted(maps.Keys(c.Body)) {
		if body.Has(name) {
			lists[name] = body.List(name)
		}
	}
	p := parameters{}
	for name, list := range lists {
		p[name] = strings.Join(list, ",")
	}
	return p, body.Err
}

func (p parameters) has(name string) bool {
	_, ok := p[name]
	return ok
}

// datasets returns the requested dataset IDs.
func (p parameters) datasets() []string {
	return strings.FieldsFunc(p["datasetIds"], func(r rune) bool { return r == ',' })
}

// checkNames returns the Perl server's message for a missing or surplus parameter, or "".
func (p parameters) checkNames() string {
	names := []string{"referenceName", "referenceBases", "assemblyId"}
	switch {
	case p["alternateBases"] == "" && p["variantType"] != "":
		names = append(names, "variantType", "start", "end")
	case p["alternateBases"] == "" && p["end"] != "":
		names = append(names, "start", "end")
	default:
		names = append(names, "alternateBases", "start")
	}
	for _, name := range names {
		if !p.has(name) {
			return "Missing mandatory parameter " + name
		}
	}
	names = append(names, "content-type", "callback", "datasetIds", "includeResultsetResponses")
	for _, name := range slices.Sorted(maps.Keys(p)) {
		if !slices.Contains(names, name) {
			return "Invalid parameter " + name
		}
	}
	return ""
}

// checkValues returns the Perl server's message for an invalid value, or "".
func (p parameters) checkValues(datasets []string) string {
	switch {
	case !chromosomeName.MatchString(p["referenceName"]):
		return "Invalid referenceName"
	case !bases.MatchString(p["referenceBases"]):
		return "Invalid referenceBases"
	case p.has("alternateBases") && !bases.MatchString(p["alternateBases"]):
		return "Invalid alternateBases"
	case p.has("variantType") && structuralClasses[p["variantType"]] == nil:
		return "Invalid variantType"
	case p.has("includeResultsetResponses") && p["includeResultsetResponses"] == "":
		return "Invalid includeResultsetResponses"
	}
	for _, id := range slices.Backward(p.datasets()) {
		if !slices.Contains(datasets, id) {
			return "Invalid datasetId '" + id + "'"
		}
	}
	return ""
}

// bracket is the 1-based, closed range of a variant's start or end.
type bracket struct{ min, max int64 }

func parseBracket(text string) (b bracket, ok bool) {
	first, second, _ := strings.Cut(text, ",")
	low, lowOK := ga4ghfields.ParseInt(first)
	high, highOK := ga4ghfields.ParseInt(cmp.Or(second, first))
	return bracket{low + 1, high + 1}, lowOK && highOK && low <= high
}

// query is a valid request for an allele, for a range of short variants or for structural variants.
type query struct {
	kind       variation.SiteKind
	chromosome string
	start, end bracket
	// references and alternatives hold the requested allele and its trimmed form. A range has no alternatives.
	references, alternatives []string
	classes                  []string // of structural variants
	allele                   change   // as VCF has it; empty for a range
}

// parse returns the query, or a message for the response's error object.
func (p parameters) parse(datasets []string) (q query, problem string) {
	problem = cmp.Or(p.checkNames(), p.checkValues(datasets))
	if problem != "" {
		return q, problem
	}
	reference, alternative := strings.ToUpper(p["referenceBases"]), strings.ToUpper(p["alternateBases"])
	q = query{kind: variation.ShortSites, chromosome: strings.ToUpper(p["referenceName"]),
		references: []string{reference}, classes: structuralClasses[p["variantType"]]}
	if q.classes != nil {
		q.kind = variation.StructuralSites
	}
	if alternative != "" {
		r, a := trim(reference, alternative)
		q.references, q.alternatives = []string{reference, r}, []string{alternative, a}
	}

	var ok bool
	q.start, ok = parseBracket(p["start"])
	if !ok {
		return q, "Invalid start. Write a 0-based position, or two positions as min,max"
	}
	if alternative != "" {
		q.allele = change{q.start.min, reference, alternative}
	}

	q.end = (bracket{q.start.min, q.start.min})
	if p.has("end") {
		q.end, ok = parseBracket(p["end"])
	}
	if !ok || q.end.max+2*margin < q.start.min {
		return q, "Invalid end. Write a 0-based position after start, or two positions as min,max"
	}
	return q, ""
}

// trim removes the common prefix and then the common suffix of two alleles. An empty allele becomes "-".
func trim(a, b string) (string, string) {
	for a != "" && b != "" && a[0] == b[0] {
		a, b = a[1:], b[1:]
	}
	for a != "" && b != "" && a[len(a)-1] == b[len(b)-1] {
		a, b = a[:len(a)-1], b[:len(b)-1]
	}
	return cmp.Or(a, "-"), cmp.Or(b, "-")
}

// matches reports whether a variant has the query's allele, or matches by the Perl server's rules. By these, clients
// name an indel at the first or last base that Ensembl has for it.
func (q *query) matches(v *variation.Site) bool {
	if slices.ContainsFunc(v.Alternatives, func(alt string) bool { return q.isAllele(v, alt) }) {
		return true
	}

	first, last := q.start.min, q.end.max
	switch {
	case v.Strand != 1 || v.End > last:
		return false
	case q.kind == variation.StructuralSites:
		bracketed := q.start.max != first || q.end.min != last
		missesBracket := v.Start > q.start.max || v.End < q.end.min
		if bracketed && missesBracket {
			return false
		}
		return first <= v.Start && v.Start < last && first < v.End && slices.Contains(q.classes, v.Class)
	case !slices.Contains(q.references, strings.ToUpper(v.Reference)):
		return false
	case q.alternatives == nil:
		return v.Start >= first
	}
	return (v.Start == first || v.End == last) &&
		slices.ContainsFunc(q.alternatives, func(a string) bool { return slices.Contains(v.Alternatives, a) })
}
