package status

import (
	"cmp"

	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/protocol/region"
)

// Dataset is one body of data that the network serves, as a node sees it.
type Dataset struct {
	Name    region.DatasetName `json:"name"`
	Title   string             `json:"title,omitempty"`
	URL     string             `json:"url,omitempty"`     // the base URL for clients
	Release string             `json:"release,omitempty"` // empty until the node has the dataset's catalogue
	Regions []region.Name      `json:"regions,omitempty"` // those that serve it now
	Origins []Origin           `json:"origins,omitempty"`
	// Fingerprint is that of the dataset's catalogue.
	Fingerprint string `json:"fingerprint,omitempty"`
}

// Served is the data that a node serves of one dataset.
type Served struct {
	Edition
	Serial  int64 // of the publication; 0 if the data is none
	Species Species
}

// Species holds the edition of each species, by production name. The zero edition stands for a species that is lacking.
type Species map[string]Edition

// MaxDifferingSpecies limits [Figures.Species] in a report. While a new release spreads, all species differ.
const MaxDifferingSpecies = 32

// Published describes the published folder that an origin serves.
type Published struct {
	Serial    int64 `json:"serial"`
	Databases int   `json:"databases"`         // in the whole folder
	Lacking   int   `json:"lacking,omitempty"` // the databases that this origin does not hold
	// Species lists what an origin holds if it lacks databases. A long list is cut, and MoreSpecies counts the rest.
	Species     []HeldSpecies `json:"species,omitempty"`
	MoreSpecies int           `json:"more_species,omitempty"`
}

// HeldSpecies is a species of which a partial replica holds databases.
type HeldSpecies struct {
	Name  string   `json:"name"`
	Kinds []string `json:"kinds,omitempty"` // such as core; empty if the replica holds all kinds
}

// HumanFirst orders the names of species. A list that is cut then keeps the one that most clients ask for.
func HumanFirst(a, b string) int {
	switch {
	case a == b:
		return 0
	case a == apispec.Human:
		return -1
	case b == apispec.Human:
		return 1
	}
	return cmp.Compare(a, b)
}

// Editions returns what a node serves of each dataset of which it has data.
func (f *Figures) Editions() map[region.DatasetName]Edition {
	// Only a network with further datasets lists them, and then the default one too.
	datasets := f.Datasets
	if len(datasets) == 0 {
		datasets = []Dataset{{Name: region.DefaultDataset, Release: f.Release, Fingerprint: f.Fingerprint}}
	}

	editions := map[region.DatasetName]Edition{}
	for _, d := range datasets {
		if d.Release != "" {
			editions[d.Name] = Edition{d.Release, d.Fingerprint}
		}
	}
	return editions
}
