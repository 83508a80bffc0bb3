package dashboard

import (
	"cmp"

	"mirrornet/pkg/protocol/region"
	"mirrornet/pkg/protocol/status"
)

// datasetMenu is the menu of datasets in the page header. Each link is the same page in another dataset.
type datasetMenu struct {
	Current string
	Choices []choice
}

// newDatasetMenu returns the menu of a page, or nil if there is only one dataset. See newPicker for path and query.
func newDatasetMenu(r *status.Report, path, query string) *datasetMenu {
	if len(r.Datasets) == 0 {
		return nil
	}

	current := cmp.Or(r.Dataset, region.DefaultDataset)
	menu := &datasetMenu{Current: string(current)}

	for _, d := range r.Datasets {
		c := choice{Name: string(d.Name), Link: pageURL(d.URL, path, query, ""), Current: d.Name == current}
		switch {
		case d.Title != "" && d.Title != c.Name:
			c.Title = d.Title
		case d.Release != "" && d.Release != "none":
			c.Title = "release " + d.Release
		}
		menu.Choices = append(menu.Choices, c)
	}
	return menu
}
