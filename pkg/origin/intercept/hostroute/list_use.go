package hostroute

import (
	"fmt"
	"path"
	"regexp"
	"strings"
)

// listUse follows the lists that the command reads. A client checks a name against these lists by itself, and sends no
// request for a name that they lack. So a list that no request follows is the only sign of such missing data.
type listUse struct {
	listedSpecies bool
	lastMartList  string // the type of the latest list, unless a query or an error has followed
	unusedLists   int    // the lists of datasets, less the opened datasets
}

// follow notes one response.
func (l *listUse) follow(ex *exchange, v verdict) {
	if !ex.promise.REST {
		l.followMart(ex.martListType(), v.isError)
		return
	}

	// A mirror lists all of Ensembl's species.
	if ex.server.mirrored {
		return
	}
	if strings.HasPrefix(path.Clean(ex.request.URL.Path), "/info/species") {
		l.listedSpecies = true
	}
}

// followMart notes one response of BioMart. listType is empty for a query.
func (l *listUse) followMart(listType string, isError bool) {
	// A client opens a dataset with one of these lists, so it has found the dataset's name.
	if listType == "attributes" || listType == "configuration" {
		l.unusedLists = max(l.unusedLists-1, 0)
	}

	// The summary shows the error, which says more than a remark on the last list.
	if isError {
		l.lastMartList = ""
		return
	}

	// Clients ask for the version between their other requests, and look no name up in it.
	if listType == "version" {
		return
	}

	l.lastMartList = listType
	if listType == "datasets" {
		l.unusedLists++
	}
}

var typeParameter = regexp.MustCompile(`(?:^|[&;])type=(\w{1,20})`)

// martListType returns the list that a request to BioMart asks for, or "" for a query.
func (ex *exchange) martListType() string {
	const longestForm = 500 // that asks for a list
	parameters := fmt.Sprintf("%.*s&%.*s", longestForm, ex.request.URL.RawQuery, longestForm, ex.upload.start)

	match := typeParameter.FindStringSubmatch(parameters)
	if match == nil {
		return ""
	}
	return match[1]
}

// A listRemark tells of a list in which the command may have missed a name.
type listRemark struct {
	listed        string // continues the words "the command listed"
	downloadHelps bool
}

// remarks returns what the summary says about the lists.
func (l *listUse) remarks(isDownloading bool) (all []listRemark) {
	switch l.lastMartList {
	case "":
	case "registry":
		all = append(all, listRemark{
			listed: "the marts and opened none. There are marts of genes, but none of variation or regulation"})
	case "datasets":
		all = append(all, listRemark{downloadHelps: true,
			listed: "the mart's datasets and opened none. Its species may be missing"})
	default:
		all = append(all, listRemark{downloadHelps: true,
			listed: "a dataset's attributes or filters and sent no query. One may be missing, or the result was cached. " +
				"The mart never has array probes, phenotypes or variants"})
	}

	// With --download, the lists have all species of the site.
	if isDownloading {
		return all
	}

	if l.unusedLists > 0 && l.lastMartList != "datasets" {
		all = append(all, listRemark{downloadHelps: true,
			listed: "the mart's datasets more often than it opened one. That list has only the loaded species"})
	}
	if l.listedSpecies {
		all = append(all, listRemark{downloadHelps: true, listed: "the species. That list has only the loaded ones"})
	}
	return all
}
