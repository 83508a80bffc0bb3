package httpcache

import "strings"

// datasetKey begins the keys of all datasets except the default one. No key of that one begins like this.
const datasetKey = "d1 "

// KeyIn returns the stored form of a dataset's key. The empty name stands for the default dataset, whose keys are
// stored as they are. A name has no space.
func KeyIn(dataset, key string) string {
	if dataset == "" || key == "" {
		return key
	}
	return datasetKey + dataset + " " + key
}

// SplitKey is the inverse of [KeyIn].
func SplitKey(stored string) (dataset, key string) {
	rest, named := strings.CutPrefix(stored, datasetKey)
	if !named {
		return "", stored
	}

	dataset, key, _ = strings.Cut(rest, " ")
	return dataset, key
}
