package status

import (
	"slices"

	"mirrornet/pkg/protocol/region"
)

// Site is a dataset that mirrors a public download site.
type Site struct {
	Dataset
	// Path is the prefix of its files on any node, such as /datasets/ftp. It is empty on an edge without an API.
	Path string `json:"path"`
	// OriginURLs are the base URLs that it mirrors. They have no credentials and no final slash.
	OriginURLs []string `json:"origin_urls"`
}

// AllDatasets returns Datasets, and then those of Sites that are not the default dataset.
func (r Report) AllDatasets() []Dataset {
	all := slices.Clone(r.Datasets)
	for _, site := range r.Sites {
		if site.Name != region.DefaultDataset {
			all = append(all, site.Dataset)
		}
	}
	return all
}
