package goldentest

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
)

// Count counts the records that match or differ by a rule. Held treats a decimal string as equal to its number, and
// Strict does not. Full counts the records with content, because errors and empty responses match even without data.
// FullHeld counts those of them that are strictly equal.
type Count struct{ Held, Strict, Total, Full, FullHeld int }

func (c *Count) add(full bool, res result) {
	c.Total++
	if res.held() {
		c.Held++
	}
	if res.strict() {
		c.Strict++
	}
	if full {
		c.Full++
		if res.strict() && res.verdict == verdictEqual {
			c.FullHeld++
		}
	}
}

func (c *Count) merge(o Count) {
	c.Held += o.Held
	c.Strict += o.Strict
	c.Total += o.Total
	c.Full += o.Full
	c.FullHeld += o.FullHeld
}

// Share returns Held divided by Total.
func (c Count) Share() float64 {
	if c.Total == 0 {
		return 0
	}
	return float64(c.Held) / float64(c.Total)
}

// Diff is a record that did not match.
type Diff struct {
	Record   Record
	Endpoint string
	Why      string
}

// Report is the outcome of a run.
type Report struct {
	Count
	Endpoints  map[string]*Count // by endpoint ID; "(none)" for unmatched paths
	Formats    map[string]*Count // by recorded media type
	Groups     map[string]*Count // by the records' group
	HashOrders map[string]*Count // records that match only if a list's order is ignored, by list
	Diffs      []Diff

	reasons map[reason]int // records by verdict, and by the rules that they needed
	answers []answer
}

// answer is the status and body that a record's request got.
type answer struct{ record, text string }

// reason is a rule that a verdict needed. With an empty name it stands for all records of the verdict.
type reason struct {
	verdict verdict
	name    string
}

// countRules counts a verdict and its rules. A record of [ByLot] differs on purpose.
func (r *Report) countRules(rec Record, res result) {
	rule := ByLot[rec.ID]
	if rule != "" && !res.held() {
		res = onPurpose(rule)
	}

	if r.reasons == nil {
		r.reasons = map[reason]int{}
	}
	r.reasons[reason{verdict: res.verdict}]++
	for _, name := range res.rules {
		r.reasons[reason{res.verdict, name}]++
	}
}

// Verdicts returns the number of records of each verdict. Below each, it lists the rules that they needed.
func (r Report) Verdicts() string {
	rules := slices.SortedFunc(maps.Keys(r.reasons), func(a, b reason) int { return cmp.Compare(a.name, b.name) })

	var b strings.Builder
	for _, verdict := range []verdict{verdictEqual, verdictOnPurpose, verdictStatusOnly, verdictDiffers} {
		fmt.Fprintf(&b, "%5d %s\n", r.reasons[reason{verdict: verdict}], verdict)

		for _, rule := range rules {
			if rule.verdict != verdict || rule.name == "" {
				continue
			}

			name := rule.name
			if verdict == verdictEqual {
				name = "with " + name + " in any order"
			}
			fmt.Fprintf(&b, "      %5d %s\n", r.reasons[rule], name)
		}
	}
	return b.String()
}

func (r *Report) record(rec Record, endpoint string, res result) {
	format, _, _ := strings.Cut(cmp.Or(rec.Response["content-type"], "no type"), ";")
	if rec.Status >= 400 {
		format = fmt.Sprint("status ", rec.Status)
	}
	full := rec.hasContent()
	for _, c := range []*Count{&r.Count, of(r.Endpoints, endpoint), of(r.Formats, format), of(r.Groups, rec.Group)} {
		c.add(full, res)
	}

	r.countRules(rec, res)
	if res.verdict == verdictEqual {
		for _, list := range res.rules {
			of(r.HashOrders, list).add(full, res)
		}
	}

	if !res.held() {
		r.Diffs = append(r.Diffs, Diff{rec, endpoint, res.why})
	}
}

// String returns a table with one line per endpoint, format and group, followed by the verdicts.
func (r Report) String() string {
	var b strings.Builder
	line := func(name string, c Count) {
		fmt.Fprintf(&b, "%-36s %5d held %5d strict %5d total %5.1f %%; with content %5d equal of %5d\n",
			name, c.Held, c.Strict, c.Total, 100*c.Share(), c.FullHeld, c.Full)
	}
	for _, by := range []map[string]*Count{r.Endpoints, r.Formats, r.Groups} {
		names := slices.Sorted(maps.Keys(by))
		for _, n := range names {
			line(n, *by[n])
		}
		b.WriteString("\n")
	}
	line("all", r.Count)
	return b.String() + "\n" + r.Verdicts()
}

// Merge adds another report's counts and diffs.
func (r *Report) Merge(o Report) {
	r.Count.merge(o.Count)
	r.Diffs = append(r.Diffs, o.Diffs...)

	if r.reasons == nil {
		r.reasons = map[reason]int{}
	}
	for rule, count := range o.reasons {
		r.reasons[rule] += count
	}

	for from, to := range map[*map[string]*Count]*map[string]*Count{&o.Endpoints: &r.Endpoints, &o.Formats: &r.Formats,
		&o.Groups: &r.Groups, &o.HashOrders: &r.HashOrders} {
		if *to == nil {
			*to = map[string]*Count{}
		}
		for n, c := range *from {
			of(*to, n).merge(*c)
		}
	}
}

func of(m map[string]*Count, name string) *Count {
	if m[name] == nil {
		m[name] = &Count{}
	}
	return m[name]
}
