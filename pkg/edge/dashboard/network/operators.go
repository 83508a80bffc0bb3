package network

import (
	"slices"
	"strings"
	"time"

	"mirrornet/pkg/edge/problems"
	"mirrornet/pkg/protocol/region"
	"mirrornet/pkg/protocol/status"
)

// operators holds the data that only the admin listener shows.
type operators struct {
	status.Operators
	List          []listedProblem // the public problems and the node's warnings
	Rows          []drainRow      // drains of regions and nodes that are in no table
	DrainedByFile []region.Name   // regions whose file has the state draining

	report *status.Report
}

// drainRow is the drain state of one region or node.
type drainRow struct {
	Kind, Name string
	InForce    bool
	By, Why    string
	Until      time.Time
	Warning    string // what a drain would break
}

// outcomes maps region.Use values to text for the page.
var outcomes = map[string]string{
	string(region.ByFile):   "overridden by the local region file",
	string(region.InForce):  "in use (no local region file)",
	string(region.Outvoted): "outvoted by other nodes of the region",
	string(region.Refused):  "refused",
}

func newOperators(o *status.Operators, v *status.Visit, public problems.List) *operators {
	ops := &operators{Operators: *o, List: withSigns(public.With(o.NodeProblems)), report: &v.Report}
	ops.Announcements = slices.Clone(o.Announcements)
	for i := range ops.Announcements {
		a := &ops.Announcements[i]
		if text := outcomes[a.Outcome]; text != "" {
			a.Outcome = text
		}
	}
	known := map[string]bool{}
	for _, g := range v.Report.Regions {
		known["region "+string(g.Name)] = true
		if g.DrainedByFile {
			ops.DrainedByFile = append(ops.DrainedByFile, g.Name)
		}
	}
	for _, n := range v.Report.Nodes {
		known["node "+n.Name] = true
	}
	for _, d := range o.Drains {
		if !known[d.Kind+" "+d.Name] {
			ops.Rows = append(ops.Rows, *ops.drain(d.Kind, d.Name))
		}
	}
	return ops
}

// drain returns the drain state of a region or node. It returns nil on the public page.
func (o *operators) drain(kind, name string) *drainRow {
	if o == nil {
		return nil
	}

	row := &drainRow{Kind: kind, Name: name}
	for _, text := range o.report.DrainWarnings(kind, name) {
		row.Warning = strings.TrimSpace(row.Warning + " " + sentence(text))
	}

	for _, d := range o.Drains {
		if d.Kind == kind && d.Name == name {
			row.InForce = true
			row.By = d.By
			row.Why = d.Why
			row.Until = d.Until
		}
	}
	return row
}

// Shown reports whether the row already shows an active drain.
func (r *drainRow) Shown() bool { return r != nil && r.InForce }
