package goldentest

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"sort"
	"strings"
)

// Count counts the records whose verdict is not [Differs]. Held treats a decimal string as equal to its number, and
// Strict does not. Full counts the records with content, because errors and empty responses match even without data.
// FullHeld counts those of them that are strictly [Equal].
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
		if res.strict() && res.verdict == Equal {
			c.FullHeld++
		}
	}
}

func (c *Count) merge(o Count) {
	c.Held, c.Strict, c.Total, c.Full, c.FullHeld = c.Held+o.Held, c.Strict+o.Strict, c.Total+o.Total, c.Full+o.Full,
		c.FullHeld+o.FullHeld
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
	Rules      map[Rule]int // records by verdict, and by the rules that they needed

	answers []answer
}

// answer is the status and body that a record's request got.
type answer struct{ record, text string }

// Rule is a reason for a verdict. With an empty name it stands for all records of the verdict.
type Rule struct {
	Verdict Verdict
	Name    string
}

// countRules counts a verdict and its rules. A record of [ByLot] differs on purpose.
func (r *Report) countRules(rec Record, res result) {
	if reason := ByLot[rec.ID]; reason != "" && !res.held() {
		res = onPurpose(reason)
	}

	if r.Rules == nil {
		r.Rules = map[Rule]int{}
	}
	r.Rules[Rule{Verdict: res.verdict}]++
	for _, name := range res.rules {
		r.Rules[Rule{res.verdict, name}]++
	}
}

// Verdicts returns the number of records of each verdict. Below each, it lists the rules that they needed.
func (r Report) Verdicts() string {
	rules := slices.SortedFunc(maps.Keys(r.Rules), func(a, b Rule) int { return cmp.Compare(a.Name, b.Name) })

	var b strings.Builder
	for _, verdict := range []Verdict{Equal, OnPurpose, StatusOnly, Differs} {
		fmt.Fprintf(&b, "%5d %s\n", r.Rules[Rule{Verdict: verdict}], verdict)

		for _, rule := range rules {
			if rule.Verdict != verdict || rule.Name == "" {
				continue
			}

			name := rule.Name
			if verdict == Equal {
				name = "with " + name + " in any order"
			}
			fmt.Fprintf(&b, "      %5d %s\n", r.Rules[rule], name)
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
	if res.verdict == Equal {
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
		names := make([]string, 0, len(by))
		for n := range by {
			names = append(names, n)
		}
		sort.Strings(names)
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

	if r.Rules == nil {
		r.Rules = map[Rule]int{}
	}
	for rule, count := range o.Rules {
		r.Rules[rule] += count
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
