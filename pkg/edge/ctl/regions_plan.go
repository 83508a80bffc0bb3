package ctl

import (
	"cmp"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"
	"text/tabwriter"

	"github.com/aymanbagabas/go-udiff"

	"mirrornet/pkg/edge"
	"mirrornet/pkg/edge/settings"
	"mirrornet/pkg/gossip/revision"
	"mirrornet/pkg/protocol/region"
)

// A plan describes what a revision would change.
type plan struct {
	Changes []fileChange `json:"changes"`
	Moves   []move       `json:"moves"`
	Notes   []string     `json:"notes,omitempty"`
}

type fileChange struct {
	File string `json:"file"`
	Diff string `json:"diff"` // in the unified format
}

// A move lists the countries whose first choice changes from one region to another.
type move struct {
	From      region.Name `json:"from"`
	To        region.Name `json:"to"`
	Countries []string    `json:"countries"`
}

func (r *reviser) newPlan(base *revision.Base, draft revision.Draft) (plan, error) {
	before, err := base.Map(base.Files)
	if err != nil {
		return plan{}, err
	}
	after, err := base.Map(draft.Files, draft.Remove...)
	if err != nil {
		return plan{}, err
	}
	if err := checkKinds(before, after); err != nil {
		return plan{}, err
	}

	p := plan{Moves: moves(before, after)}
	for _, text := range settings.RegionWarnings(after) {
		p.Notes = append(p.Notes, "warning: "+text)
	}
	p.Notes = append(p.Notes, datasetNotes(before, after)...)
	p.Notes = append(p.Notes, replicaNotes(before, after)...)
	p.Notes = append(p.Notes, r.delegationNotes(before, after)...)

	if base.Current.ID == "" {
		p.Notes = append(p.Notes, "This is the first revision, so it is compared with this node's regions folder. "+
			"It replaces the folders of all nodes, also if they differ.")
	}

	for _, name := range draft.Readmit {
		p.Notes = append(p.Notes, fmt.Sprintf("Region %s was removed, and may announce itself again.", name))
	}

	old := base.AllFiles()
	for _, name := range base.Announced().Regions() {
		if _, stays := after.Region(name); !stays {
			continue // the difference shows its removal
		}

		delete(old, revision.FileName(name))
		if !draft.Files.Has(name) {
			p.Notes = append(p.Notes, fmt.Sprintf("Region %s has no file, and stays as its nodes announce it.", name))
		}
	}

	p.Changes = fileChanges(old, draft.Files)
	return p, nil
}

// checkKinds refuses a change of a dataset's kind, because nodes would ask each other under different rules.
func checkKinds(before, after *region.Map) error {
	for _, d := range before.Datasets() {
		if next, kept := after.Dataset(d.Name); kept && next.Files != d.Files {
			return fmt.Errorf("network.yaml: datasets.%s.kind cannot change, so nothing was applied; "+
				"choose another name, or first apply a revision without this dataset", d.Name)
		}
	}
	return nil
}

// datasetNotes describes the changes of datasets that clients would notice.
func datasetNotes(before, after *region.Map) (notes []string) {
	if len(before.Datasets()) == 0 && len(after.Datasets()) > 0 {
		notes = append(notes, "These are the first datasets, so paths below /datasets/ no longer reach the default "+
			"origins.")
	}

	for _, d := range before.Datasets() {
		_, kept := after.Dataset(d.Name)
		if !kept {
			notes = append(notes, fmt.Sprintf("Dataset %s is removed, so its URLs stop working.", d.Name))
		}

		for _, hostname := range d.Hostnames {
			next, _ := after.DatasetByHost(hostname)
			kind, _ := after.ByHost(hostname)

			switch {
			case kind == region.Unknown && kept:
				notes = append(notes, fmt.Sprintf("Hostname %s of dataset %s stops working.", hostname, d.Name))
			case kind != region.Unknown && next != d.Name:
				notes = append(notes, fmt.Sprintf("Clients of %s get dataset %s instead of %s.",
					hostname, cmp.Or(next, region.DefaultDataset), d.Name))
			}
		}
	}
	return notes
}

// replicaNotes names the replicas that each region gains and loses.
func replicaNotes(before, after *region.Map) (notes []string) {
	for _, r := range after.Regions() {
		old, _ := before.Region(r.Name)

		for _, o := range after.ReplicasAfter(old.Replicas, r.Name) {
			notes = append(notes, fmt.Sprintf("The nodes of %s try the replica %s; edge check --live on one of them "+
				"warns if it stays unused.", r.Name, o.URL))
		}
		for _, o := range before.ReplicasAfter(r.Replicas, r.Name) {
			notes = append(notes, fmt.Sprintf("The nodes of %s stop using the replica %s, unless their origins list it.",
				r.Name, o.URL))
		}
	}
	return notes
}

func fileChanges(old, next revision.Files) []fileChange {
	all := maps.Clone(old)
	maps.Copy(all, next)

	changes := []fileChange{}
	for _, name := range slices.Sorted(maps.Keys(all)) {
		if old[name] == next[name] {
			continue
		}

		from := cmp.Or(textIf(old[name] == "", "/dev/null"), "current/"+name)
		to := cmp.Or(textIf(next[name] == "", "/dev/null"), "new/"+name)
		changes = append(changes, fileChange{name, udiff.Unified(from, to, old[name], next[name])})
	}
	return changes
}

// moves compares the countries' first choices while all regions are healthy.
func moves(before, after *region.Map) []move {
	old := edge.ExplainUnprobed(before, before.Network().Home).Countries()
	next := edge.ExplainUnprobed(after, after.Network().Home).Countries()

	list := []move{}
	for i, country := range old {
		from, to := country.First, next[i].First
		if from == to {
			continue
		}

		at := slices.IndexFunc(list, func(m move) bool { return m.From == from && m.To == to })
		if at < 0 {
			at, list = len(list), append(list, move{From: from, To: to})
		}
		list[at].Countries = append(list[at].Countries, country.Country)
	}

	slices.SortFunc(list, func(a, b move) int { return cmp.Or(cmp.Compare(a.From, b.From), cmp.Compare(a.To, b.To)) })
	return list
}

func (p plan) print(w io.Writer) {
	for _, change := range p.Changes {
		fmt.Fprintln(w, change.Diff)
	}

	switch {
	case len(p.Changes) == 0:
		fmt.Fprintln(w, "The files equal those in force.")
	case len(p.Moves) == 0:
		fmt.Fprintln(w, "No country moves to another region.")
	default:
		p.printMoves(w)
	}

	for _, note := range p.Notes {
		fmt.Fprintln(w, note)
	}
	fmt.Fprintln(w)
}

func (p plan) printMoves(w io.Writer) {
	t := tabwriter.NewWriter(w, 0, 8, 2, ' ', 0)
	defer t.Flush()

	fmt.Fprintln(t, "FROM\tTO\tCOUNTRIES THAT MOVE")
	for _, m := range p.Moves {
		from, to := cmp.Or(m.From, "-"), cmp.Or(m.To, "-")
		for codes := range slices.Chunk(m.Countries, codesInLine) {
			fmt.Fprintf(t, "%s\t%s\t%s\n", from, to, strings.Join(codes, " "))
			from, to = "", ""
		}
	}
}
