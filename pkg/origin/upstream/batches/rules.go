// Package batches says how the POST batches of Ensembl's server relate to its GET requests for single IDs. It splits
// the response to a batch by element (split.go), and turns GETs into a batch (combine.go).
//
// # Decisions
//
// The catalogue's declarations of batches describe this project's origin, not Ensembl's server. The rules here list
// only what recorded responses of that server show to be equal. TestRulesAgainstRecordings requires such a pair of
// records for each endpoint and option.
package batches

import (
	"regexp"
	"slices"
	"strconv"
	"sync"

	"mirrornet/pkg/protocol/apispec"
)

// Rule describes one POST endpoint. Its GET has the same path, followed by an element.
type Rule struct {
	// NoResults is the body of the server's 404 for a batch without any result. It is empty if that batch gets 200.
	NoResults string

	list string // the body's field for the elements

	// echo is the field in which an item of a list repeats its element. If it is empty, the response is an object.
	echo string
	// several means that an element may have more than one item. asList means that its GET always returns a list.
	several, asList bool
	// nulls means that the object has a member for each element, also for an unknown one.
	nulls bool
	// renames means that an element which is a synonym appears under its main name.
	renames bool
	// judgesLists means that a result can depend on the other elements; see dependsOnList.
	judgesLists bool

	// A result is the response to the element's GET if the batch has no other options than these. They are listed by
	// where a combined POST carries them.
	inBody, inQuery []string
	// combines selects the elements whose GETs may be combined. If it is nil, no result is the response to a GET.
	combines func(element string) bool
	// limit applies to combined GETs. It is well below the server's, because that works through a POST in sequence.
	limit int
}

const noSequences = `{"error":"No results found"}`

// rules are indexed by the path of the POST.
//
// inBody and inQuery list the options with which a batch and a GET share their results. With other options, the results
// serve only batches. A batch that cannot be split is stored whole, and so is a response over 16 MiB.
var rules = map[string]*Rule{
	"/lookup/id": {list: "ids", nulls: true,
		inBody: []string{"expand=1", "utr=1", "format=condensed"}, combines: plainID, limit: 200},
	"/lookup/symbol/{species}": {list: "symbols",
		inBody: []string{"expand=1"}, combines: plainID, limit: 200},
	"/variation/{species}": {list: "ids", renames: true,
		inQuery: []string{"genotyping_chips=1"}, combines: plainID, limit: 100},
	"/archive/id": {list: "id", echo: "id",
		combines: bareID, limit: 100},
	"/sequence/id": {list: "ids", echo: "query", several: true, NoResults: noSequences,
		inBody: []string{"type=cds"}, combines: plainID, limit: 50},
	"/sequence/region/{species}": {list: "regions", echo: "query", NoResults: noSequences,
		inBody: []string{"mask=hard"}, combines: shortInterval, limit: 50},
	"/vep/{species}/id": {list: "ids", echo: "input", several: true, asList: true, judgesLists: true,
		inBody: []string{"hgvs=1"}, combines: rsID, limit: 25},
	"/vep/{species}/hgvs": {list: "hgvs_notations", echo: "input", several: true, asList: true, judgesLists: true},
}

// RuleOf returns the rule for the path of a POST endpoint, or nil.
func RuleOf(path string) *Rule { return rules[path] }

// Declare lets a mirror with this catalogue split batches of HGVS names, as it splits those of variant IDs. The public
// catalogue must not declare that, because an edge cannot tell which results depend on their list.
func Declare(c *apispec.Catalogue) {
	byID := map[string]*apispec.Endpoint{}
	for i := range c.Endpoints {
		byID[c.Endpoints[i].ID] = &c.Endpoints[i]
	}

	elements := *byID["vep_id_post"].Body.Elements
	elements.Get, elements.Param = "vep_hgvs_get", "hgvs_notation"

	// Other catalogues share the declared body.
	hgvs := byID["vep_hgvs_post"]
	hgvs.Body = new(*hgvs.Body)
	hgvs.Body.Elements = &elements
}

// SharesWithGet reports whether the results of a batch with these options and the responses to GET may stand for each
// other.
func (rule *Rule) SharesWithGet(options apispec.Values) bool {
	for _, v := range options {
		option := v.Name + "=" + v.Value
		if !slices.Contains(rule.inBody, option) && !slices.Contains(rule.inQuery, option) {
			return false
		}
	}

	return rule.combines != nil
}

var (
	plainID = matcherOf(`^[A-Za-z0-9][A-Za-z0-9_.:-]{0,99}$`)
	// The archive's results do not repeat a version, so they could be taken for those of the bare ID.
	bareID = matcherOf(`^[A-Z0-9_]{1,100}$`)
	// The POST of /vep guesses the format of each element.
	rsID = matcherOf(`^(rs|COS[MV])[0-9]{1,20}$`)

	interval = compileOnFirstUse(`^[A-Za-z0-9_.]{1,60}:([0-9]{1,10})(?:\.\.|-|:)([0-9]{1,10})(?::-?1)?$`)
)

// compileOnFirstUse spares each start of the program a pattern with long repeats, which is slow to compile.
func compileOnFirstUse(pattern string) func() *regexp.Regexp {
	return sync.OnceValue(func() *regexp.Regexp { return regexp.MustCompile(pattern) })
}

func matcherOf(pattern string) func(string) bool {
	compiled := compileOnFirstUse(pattern)
	return func(text string) bool { return compiled().MatchString(text) }
}

// longestInterval keeps the response to a POST of sequences short enough to hold.
const longestInterval = 100_000

func shortInterval(text string) bool {
	found := interval().FindStringSubmatch(text)
	if found == nil {
		return false
	}

	start, _ := strconv.ParseInt(found[1], 10, 64)
	end, _ := strconv.ParseInt(found[2], 10, 64)
	return start <= end && end-start < longestInterval
}

// Witness returns the element whose GET says most about the server's database. That is the last well-formed one: the
// server rejects a malformed element without its database, and a failure lasts to the end of the batch.
func (rule *Rule) Witness(elements []string) string {
	for _, element := range slices.Backward(elements) {
		if rule.combines != nil && rule.combines(element) {
			return element
		}
	}

	return elements[len(elements)-1]
}
