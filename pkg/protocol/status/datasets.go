package status

import "mirrornet/pkg/protocol/region"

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
