package network

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/protocol/region"
	"mirrornet/pkg/protocol/status"
)

// datasetRow is a row of the table of datasets.
type datasetRow struct {
	status.Dataset
	Current bool   // the page belongs to this dataset
	State   string // of its origins, as this node sees them
	Served  string // by which regions
	Mirrors string // the URL of its download site; empty for an API
}

// Datasets returns the table of datasets. It is empty if the network has only one API.
func (v *View) Datasets() (rows []datasetRow) {
	r := &v.visit.Report

	add := func(d status.Dataset, mirrors string) {
		row := datasetRow{Dataset: d, State: status.BestState(d.Origins), Served: servedBy(d, r.Regions), Mirrors: mirrors}
		row.Current = d.Name == cmp.Or(r.Dataset, region.DefaultDataset)
		if row.Title == string(d.Name) {
			row.Title = ""
		}
		rows = append(rows, row)
	}

	for _, d := range r.Datasets {
		add(d, "")
	}
	for _, site := range r.Sites {
		add(site.Dataset, strings.Join(site.OriginURLs, ", "))
	}
	return rows
}

func servedBy(d status.Dataset, regions []status.Region) string {
	var without []string
	for _, r := range regions {
		if r.State != string(region.Retired) && !slices.Contains(d.Regions, r.Name) {
			without = append(without, string(r.Name))
		}
	}

	switch {
	case len(d.Regions) == 0:
		return "none"
	case len(without) == 0:
		return "all"
	}
	return "all but " + listed(without)
}

// holdingRow is a row of the table "Data in each region": one origin in a region, or a region without one.
type holdingRow struct {
	status.Origin
	Key     string
	Region  region.Name
	Dataset region.DatasetName // empty if the network has only one
	Unknown bool               // no node of the region has reported its origins
	Shares  region.Name        // the region whose origin is near this one too, if this one has none of its own
}

// Holdings returns the table of the data in each region. It is empty if no origin serves a published folder.
func (v *View) Holdings() []holdingRow {
	rows := holdings(&v.visit.Report)
	if !slices.ContainsFunc(rows, func(row holdingRow) bool { return row.Published != nil || row.Pull != nil }) {
		return nil
	}
	return rows
}

func holdings(r *status.Report) (rows []holdingRow) {
	nodes := nodesByRegion(r)
	owners := ownersOfOrigins(r, nodes)

	for _, g := range r.Regions {
		datasets, known := datasetsOf(r, nodes[g.Name])
		if !known && g.State == string(region.Retired) {
			continue
		}

		empty := holdingRow{Key: string(g.Name), Region: g.Name, Unknown: !known}
		before := len(rows)
		for _, d := range datasets {
			for _, o := range d.Origins {
				owner := cmp.Or(owners[o.Tag], g.Name)

				// A replica's distance is measured only while it serves.
				switch {
				case o.Replica, o.FirstPull, o.Near && owner == g.Name:
					key := fmt.Sprint(g.Name, " ", d.Name, " ", o.Order)
					rows = append(rows, holdingRow{Origin: o, Key: key, Region: g.Name, Dataset: d.Name})
				case o.Near:
					empty.Shares = owner
				}
			}
		}

		if len(rows) == before {
			rows = append(rows, empty)
		}
	}
	return rows
}

// ownersOfOrigins returns the region of each near origin, by its tag. Regions that lie close together, as on one
// machine, can all be near one origin. It then counts for the home region, or else for the first.
func ownersOfOrigins(r *status.Report, nodes map[region.Name][]*status.Node) map[string]region.Name {
	owners := map[string]region.Name{}

	for _, g := range r.Regions {
		datasets, _ := datasetsOf(r, nodes[g.Name])
		for _, d := range datasets {
			for _, o := range d.Origins {
				if o.Near && o.Tag != "" && (owners[o.Tag] == "" || g.Name == r.Home) {
					owners[o.Tag] = g.Name
				}
			}
		}
	}
	return owners
}

// datasetsOf returns the datasets with their releases and origins, as one node of a region reports them.
func datasetsOf(r *status.Report, nodes []*status.Node) (datasets []status.Dataset, known bool) {
	orDefault := func(datasets []status.Dataset, release string, origins []status.Origin) []status.Dataset {
		switch {
		case len(datasets) > 0:
			return datasets
		case len(r.Datasets) > 0: // that node knows no datasets
			return []status.Dataset{{Name: region.DefaultDataset, Release: release, Origins: origins}}
		}
		return []status.Dataset{{Release: release, Origins: origins}}
	}

	if slices.ContainsFunc(nodes, func(n *status.Node) bool { return n.Self }) {
		catalogue := cmp.Or(r.Catalogue, &status.Catalogue{})
		return orDefault(r.Datasets, catalogue.Release, r.Origins), true
	}

	speaker := speakerOf(nodes)
	if speaker == nil {
		return nil, false
	}
	return orDefault(speaker.Datasets, speaker.Release, speaker.Origins), true
}

// speakerOf returns the figures that stand for a region's nodes, or nil. This node speaks for its own region. A node
// that takes no clients speaks only if no other does.
func speakerOf(nodes []*status.Node) (speaker *status.Figures) {
	if i := slices.IndexFunc(nodes, func(n *status.Node) bool { return n.Self }); i >= 0 {
		return nodes[i].Figures
	}

	for _, n := range nodes {
		if n.Figures != nil && n.Standing() == "serving" {
			return n.Figures
		}
		speaker = cmp.Or(speaker, n.Figures)
	}
	return speaker
}

// Holds describes the databases of the row's origin.
func (row holdingRow) Holds() string {
	p := row.Published
	switch {
	case row.FirstPull:
		return "nothing yet; misses go the long way"
	case p == nil && row.Role == "": // its catalogue is unknown
		return ""
	case p == nil:
		return "its own data"
	case p.Lacking == 0:
		return "everything"
	case len(p.Species) == 0:
		return "no species"
	}

	var names []string
	for _, species := range p.Species {
		name := species.Name
		if len(species.Kinds) > 0 {
			name += " (" + strings.Join(species.Kinds, ", ") + ")"
		}
		names = append(names, name)
	}

	text := strings.Join(names, ", ")
	if p.MoreSpecies > 0 {
		text += " and " + counted(p.MoreSpecies, "other species", "other species")
	}
	return text
}

// Share counts the databases of the row's origin.
func (row holdingRow) Share() string {
	p := row.Published
	switch {
	case p == nil:
		return ""
	case p.Lacking == 0:
		return counted(p.Databases, "database", "databases")
	}
	return fmt.Sprintf("%d of %s", p.Databases-p.Lacking, counted(p.Databases, "database", "databases"))
}

// Progress describes a pull in words.
func (*View) Progress(p *apispec.Pull) string {
	switch {
	case p.Total > 0:
		return fmt.Sprintf("serial %d: %d%% of %s", p.Serial, percentDone(p), size(p.Total))
	case p.Failing:
		return ""
	}
	return "starting"
}
