// Package problems makes the one list of problems. The public page shows [Public], which follows from a node's public
// report. The admin page, the metrics, edge regions, edge members and edge check --live show [ForOperators], which adds
// what the node's own parts report. Only that has links, tokens, unpublished loads, addresses, paths and errors.
package problems

import (
	"fmt"
	"slices"
	"strings"

	"mirrornet/pkg/edge/display"
	"mirrornet/pkg/edge/originfault"
	"mirrornet/pkg/protocol/problem"
	"mirrornet/pkg/protocol/status"
	"mirrornet/pkg/util/words"
)

// An Entry is one problem in the list.
type Entry struct {
	problem.Problem
	Topic Topic `json:"-"` // empty unless the problem is public
	// OfOwnOrigin is set if the state of the reporting node's own origins tells all of the problem.
	OfOwnOrigin bool `json:"-"`
}

// A Topic is the part of the network that a public problem is about. The page has a fold with that ID.
type Topic string

const (
	OfRegions  Topic = "regions"
	OfNodes    Topic = "nodes"
	OfOrigins  Topic = "origins"
	OfUpstream Topic = "quota"
	OfCaches   Topic = "caches"
	OfRouting  Topic = "routing"
)

// A List has the worst problem first.
type List []Entry

// Public returns the problems that anybody may read. Their advice is only for operators.
func Public(visit *status.Visit) (list List) {
	v := &status.Visit{Report: visit.Report.WithoutStaleFigures(), Catalogue: visit.Catalogue}
	r := &v.Report

	list.checkRegions(r)
	list.checkNodes(r)
	list.checkCaches(r)
	list.checkUpstreams(v)
	list.checkFailures(r)
	list.checkUnlocated(r)
	list.checkOrigins(r)
	list.checkData(r)
	list.checkDenials(r)

	list.sort()
	return list
}

// ForOperators returns the public problems of a node's report, and the node's own.
func ForOperators(r status.Report, own []problem.Problem) List {
	return Public(&status.Visit{Report: r}).With(own)
}

// With returns a copy of the public list that includes a node's own problems.
func (l List) With(own []problem.Problem) List {
	all := slices.Clone(l)

	for _, p := range own {
		same := slices.IndexFunc(l, func(public Entry) bool { return public.Is(p) })
		isOfOrigin := originfault.Finds(p.Code)

		switch {
		// The public entry names all nodes that share the origin. Only the node's advice can quote an error.
		case isOfOrigin && same >= 0:
			all[same].Advice, all[same].Commands = p.Advice, p.Commands

		// The list tells of that fault in another entry, such as the one that the origin is down.
		case isOfOrigin:

		// The node's words have the private details.
		case same >= 0:
			all[same].Problem = p

		default:
			all = append(all, Entry{Problem: p})
		}
	}

	all.sort()
	return all
}

func (l List) sort() {
	slices.SortStableFunc(l, func(a, b Entry) int { return problem.Compare(a.Problem, b.Problem) })
}

// add returns the new entry, which is valid until the next call. names are those of its subjects.
func (l *List) add(of Topic, code problem.Code, names []string, format string, args ...any) *Entry {
	*l = append(*l, Entry{Problem: problem.New(code, strings.Join(names, ", "), format, args...), Topic: of})
	return &(*l)[len(*l)-1]
}

// advise sets what an operator can do. Each of the commands replaces a %s.
func (e *Entry) advise(advice string, commands ...problem.Command) *Entry {
	for _, command := range commands {
		advice = strings.Replace(advice, "%s", string(command), 1)
	}
	e.Advice, e.Commands = advice, commands
	return e
}

func one(name string) []string { return []string{name} }

// areIn returns a sentence like "a and b are down."
func areIn(names []string, state string) string {
	return fmt.Sprintf("%s %s %s.", display.Listed(names), words.Noun(len(names), "is", "are"), state)
}
