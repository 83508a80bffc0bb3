package purge

import (
	"slices"
	"strings"
)

// In a record, an item of a further dataset has the form " DATASET ITEM". No other item starts with a space.
const datasetMark = " "

const (
	defaultDataset = "default"
	datasetLetters = "abcdefghijklmnopqrstuvwxyz0123456789-"
)

// inDataset returns the form that an item has in a record.
func inDataset(dataset, item string) string {
	if dataset == "" || dataset == defaultDataset {
		return item
	}
	return datasetMark + dataset + datasetMark + item
}

// cutDataset reverses inDataset. dataset is empty for the default one.
func cutDataset(recorded string) (dataset, item string) {
	rest, marked := strings.CutPrefix(recorded, datasetMark)
	if !marked {
		return "", recorded
	}

	dataset, item, _ = strings.Cut(rest, datasetMark)
	return dataset, item
}

// combine returns the Request of one record for all parts. It shares no memory with them.
func combine(parts []Request) Request {
	whole := Request{Soft: !slices.ContainsFunc(parts, func(r Request) bool { return !r.Soft })}

	for _, r := range parts {
		if r.All && r.Dataset == "" {
			whole.All = true
		} else if r.All {
			r.Prefixes = []string{"/"}
		}

		whole.URLs = appendItems(whole.URLs, r.Dataset, r.URLs)
		whole.Tags = appendItems(whole.Tags, r.Dataset, r.Tags)
		whole.Prefixes = appendItems(whole.Prefixes, r.Dataset, r.Prefixes)
	}

	for _, list := range [...]*[]string{&whole.URLs, &whole.Tags, &whole.Prefixes} {
		slices.Sort(*list) // sorted items compress better
		*list = slices.Compact(*list)
	}
	return whole
}

func appendItems(list []string, dataset string, items []string) []string {
	for _, item := range items {
		list = append(list, strings.Clone(inDataset(dataset, item))) // the log must not keep the caller's buffer alive
	}
	return list
}
