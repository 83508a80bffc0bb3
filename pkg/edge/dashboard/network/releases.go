package network

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"mirrornet/pkg/edge/display"
	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/protocol/region"
	"mirrornet/pkg/protocol/status"
)

// RegionData is what one region serves of one dataset, for edge regions.
type RegionData struct {
	Region  region.Name        `json:"region"`
	Dataset region.DatasetName `json:"dataset,omitempty"` // empty if the network has only one
	Release string             `json:"release,omitempty"` // empty if it is unknown
	Serial  int64              `json:"serial,omitempty"`  // of the publication; 0 if the data is none
	// Species holds the region's data of the species in which the regions differ.
	Species status.Species `json:"species,omitempty"`
	// NewestSerial is the highest one that any origin has of the dataset.
	NewestSerial int64     `json:"newest_serial,omitempty"`
	Replicas     []Replica `json:"replicas,omitempty"`
}

// Replica is an origin that holds or pulls a publication, and that does not lead.
type Replica struct {
	Origin int           `json:"origin"` // its place in the list of the region's nodes
	Down   bool          `json:"down,omitempty"`
	Serial int64         `json:"serial,omitempty"` // 0 if it has no publication, or is down
	Pull   *apispec.Pull `json:"pull,omitempty"`
}

// DataOfRegions returns the data of each region that is not retired. It returns nil if there is nothing to show.
func DataOfRegions(report status.Report) (rows []RegionData) {
	r := new(report.WithoutStaleFigures())
	nodes := nodesByRegion(r)
	newest := map[region.DatasetName]int64{}

	for _, g := range r.Regions {
		if g.State == string(region.Retired) {
			continue
		}

		datasets, known := datasetsOf(r, nodes[g.Name])
		if !known {
			rows = append(rows, RegionData{Region: g.Name})
		}
		for _, d := range datasets {
			row := dataOf(g.Name, d)
			if f := speakerOf(nodes[g.Name]); f != nil {
				row.Species = f.Species[cmp.Or(d.Name, region.DefaultDataset)]
			}

			rows = append(rows, row)
			newest[d.Name] = max(newest[d.Name], status.HighestSerial(d.Origins))
		}
	}

	tellsSomething := func(row RegionData) bool { return row.Release != "" || row.Serial != 0 || row.Replicas != nil }
	if !slices.ContainsFunc(rows, tellsSomething) {
		return nil
	}
	for i := range rows {
		rows[i].NewestSerial = newest[rows[i].Dataset]
	}
	return rows
}

func dataOf(name region.Name, d status.Dataset) RegionData {
	row := RegionData{Region: name, Dataset: d.Name}
	if d.Release != apispec.NoRelease {
		row.Release = d.Release
	}

	for _, o := range d.Origins {
		var serial int64
		if o.Published != nil {
			serial = o.Published.Serial
		}

		leads := o.Role == status.Leading
		if leads {
			row.Serial = serial
		}

		// A leading origin may be a replica too, which shows while it pulls.
		isStandbyReplica := !leads && (o.Replica || o.Published != nil)
		if isStandbyReplica || o.Pull != nil {
			isDown := o.State == "unreachable" && !o.FirstPull
			row.Replicas = append(row.Replicas, Replica{Origin: o.Order, Down: isDown, Serial: serial, Pull: o.Pull})
		}
	}
	return row
}

// ReleaseText returns the main release. Of the species in which the regions differ, it adds those that have another or
// are lacking, as in "115 (homo_sapiens 112)".
func (d RegionData) ReleaseText() string {
	var exceptions []string
	for _, name := range slices.SortedFunc(maps.Keys(d.Species), status.HumanFirst) {
		switch release := d.Species[name].Release; release {
		case cmp.Or(d.Release, apispec.NoRelease):
		case "":
			exceptions = append(exceptions, "no "+name)
		default:
			exceptions = append(exceptions, name+" "+release)
		}
	}

	if len(exceptions) == 0 {
		return cmp.Or(d.Release, "-")
	}
	return fmt.Sprintf("%s (%s)", cmp.Or(d.Release, "-"), listed(exceptions))
}

// SerialText returns the region's serial, and how far it is behind.
func (d RegionData) SerialText(now time.Time) string { return cmp.Or(d.describe(d.Serial, now), "-") }

// ReplicasText describes the replicas, as in "origin 2: 1799200000, 4 min behind, 62% pulled".
func (d RegionData) ReplicasText(now time.Time) string {
	var texts []string
	for _, replica := range d.Replicas {
		state := cmp.Or(d.describe(replica.Serial, now), "no publication")
		if replica.Down {
			state = "down"
		}
		texts = append(texts, fmt.Sprintf("origin %d: %s%s", replica.Origin, state, suffix(", ", pulled(replica.Pull))))
	}
	return cmp.Or(strings.Join(texts, "; "), "-")
}

// earliestDatedSerial separates the serials that are the Unix time of their publication from those that an operator has
// counted by hand.
const earliestDatedSerial = 1_600_000_000

// describe returns a serial, and for how long there has been a newer one. It returns "" for the serial 0.
func (d RegionData) describe(serial int64, now time.Time) string {
	published := time.Unix(d.NewestSerial, 0)

	switch {
	case serial == 0:
		return ""
	case serial >= d.NewestSerial:
		return fmt.Sprint(serial)
	case d.NewestSerial < earliestDatedSerial || now.Sub(published) < 2*time.Second:
		return fmt.Sprint(serial, ", behind")
	}
	return fmt.Sprintf("%d, %s behind", serial, display.Ago(now, published))
}

func pulled(p *apispec.Pull) string {
	switch {
	case p == nil:
		return ""
	case p.Failing:
		return "its pull fails"
	case p.Total == 0:
		return "starting a pull"
	}
	return fmt.Sprintf("%d%% pulled", percentDone(p))
}

func percentDone(p *apispec.Pull) int {
	return int(100 * float64(min(p.Done, p.Total)) / float64(p.Total))
}
