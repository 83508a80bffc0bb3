package edge

import (
	"cmp"
	"errors"
	"fmt"
	"net/url"
	"slices"
	"strings"

	"mirrornet/pkg/cache/purge"
	"mirrornet/pkg/edge/filesite"
	"mirrornet/pkg/protocol/region"
)

// This file turns the prefix that an operator has typed into the files that it means.

// filesBelow stands for the files of a dataset whose targets begin with prefix.
type filesBelow struct {
	dataset *dataset
	prefix  string // canonical, and without the dataset's own prefix
}

// fileSelection holds all files that any of its items stands for.
type fileSelection []filesBelow

// everyFileOf skips the datasets of an API.
func everyFileOf(datasets []*dataset) (all fileSelection) {
	for _, ds := range datasets {
		if ds.holdsFiles {
			all = append(all, filesBelow{ds, "/"})
		}
	}
	return all
}

// selectFiles interprets the arguments of [Edge.StoredFiles].
func (e *Edge) selectFiles(name region.DatasetName, prefix string) (fileSelection, error) {
	table := e.datasets.table.Load()
	sites := everyFileOf(table.list)
	if len(sites) == 0 {
		return nil, errors.New("this node mirrors no download site; add one to the setting files, or to network.yaml")
	}

	// A purge selects datasets in the same way.
	datasets, err := newPurgeParts(table, purge.Request{Dataset: string(name)})
	if err != nil {
		return nil, err
	}

	u, err := e.parseFilePrefix(prefix, sites)
	if err != nil {
		return nil, err
	}

	if sites.hasSiteAt(u) {
		return selectAtSite(u, sites, datasets.named)
	}
	if e.hostProblem(u.Hostname()) != "" {
		return nil, fmt.Errorf("prefix: %.80q is not a known host of this mirror or of its sites; write only the path",
			u.Host)
	}
	return selectAtMirror(u, sites, datasets)
}

// parseFilePrefix accepts a path without its first slash, and a URL without its scheme.
func (e *Edge) parseFilePrefix(prefix string, sites fileSelection) (*url.URL, error) {
	first, _, _ := strings.Cut(prefix, "/")
	hasScheme := strings.HasPrefix(prefix[len(first):], "//") && strings.HasSuffix(first, ":")

	text := prefix
	switch {
	case hasScheme, strings.HasPrefix(prefix, "/"):
	case e.isKnownHost(first, sites):
		text = "http://" + prefix
	default:
		text = "/" + prefix
	}

	// Taken as it is, a wildcard would make the store look empty.
	u, err := purge.ParseURL(text)
	if err != nil || strings.Contains(prefix, "*") {
		return nil, fmt.Errorf("prefix: %.80q is not the start of a path or URL; write one like /pub/release-115/, "+
			"without a wildcard, and with %%25 for a percent sign", prefix)
	}
	return u, nil
}

// isKnownHost reports whether the first segment of a prefix is a host, and not the name of a folder or a file.
func (e *Edge) isKnownHost(segment string, sites fileSelection) bool {
	// Any client can make a single edge know a host such as "pub".
	if !strings.ContainsAny(segment, ".:") {
		return segment == "localhost"
	}

	u := &url.URL{Host: segment}
	return sites.hasSiteAt(u) || e.hostProblem(u.Hostname()) == ""
}

func (s fileSelection) hasSiteAt(u *url.URL) bool {
	return slices.ContainsFunc(s, func(site filesBelow) bool { return len(site.dataset.basePathsAt(u)) > 0 })
}

// basePathsAt returns the paths that a dataset mirrors of the server of u. Each ends with a slash.
func (ds *dataset) basePathsAt(u *url.URL) (paths []string) {
	add := func(base *url.URL, host string) {
		if sameServer(u.Host, base.Host) || sameServer(u.Host, cmp.Or(host, base.Host)) {
			paths = append(paths, filesite.Canonical(&url.URL{Path: base.Path + "/"}).EscapedPath())
		}
	}

	// The operator may know the site by the network's URL, or by this node's own origin for it.
	if declared := ds.declared.Load(); declared != nil {
		for _, o := range declared.Origins {
			add(o.URL, o.Host)
		}
	}
	for _, source := range ds.topology.Sources() {
		add(source.URL, source.Host)
	}
	return paths
}

// sameServer compares two hosts with their ports. A site has the same files for HTTP and HTTPS.
func sameServer(a, b string) bool {
	port := func(authority string) string {
		number := (&url.URL{Host: authority}).Port()
		if number == "80" || number == "443" {
			return ""
		}
		return number
	}
	return hostname(a) == hostname(b) && port(a) == port(b)
}

// selectAtSite selects by a URL of a mirrored site. If named is not nil, only that dataset counts.
func selectAtSite(u *url.URL, sites fileSelection, named *dataset) (fileSelection, error) {
	path := filesite.Canonical(u).EscapedPath()

	var selected fileSelection
	var mirrored []string
	for _, site := range sites {
		if named != nil && site.dataset != named {
			continue
		}

		for _, base := range site.dataset.basePathsAt(u) {
			mirrored = append(mirrored, base)

			if rest, isBelow := strings.CutPrefix(path, base); isBelow {
				selected = append(selected, filesBelow{site.dataset, "/" + rest})
			} else if strings.HasPrefix(base, path) {
				selected = append(selected, site)
			}
		}
	}

	switch {
	case len(selected) > 0:
		return selected, nil
	case len(mirrored) > 0:
		return nil, fmt.Errorf("prefix: this node does not mirror %.80q of %s; write a URL below %s",
			path, u.Host, strings.Join(slices.Compact(mirrored), " or "))
	}
	return nil, fmt.Errorf("dataset: %s does not mirror %s; give only the URL", named.name, u.Host)
}

// selectAtMirror selects by a path, or by a URL of this mirror.
func selectAtMirror(u *url.URL, sites fileSelection, datasets *purgeParts) (fileSelection, error) {
	ds, rest, problem := datasets.locate(u)
	if problem != "" {
		return nil, errors.New("prefix: " + problem)
	}

	prefix := filesite.Canonical(rest).EscapedPath()
	isNamed := datasets.named != nil || rest != u || ds.name != region.DefaultDataset

	if isNamed && !ds.holdsFiles {
		field := "prefix"
		if datasets.named != nil {
			field = "dataset"
		}
		return nil, fmt.Errorf("%s: %s is a dataset of an API, and has no files; select one of: %s", field, ds.name,
			sites.names())
	}
	if isNamed {
		return fileSelection{{ds, prefix}}, nil
	}

	// A client would get this path from the site that has no prefix. The other sites lie below its root too.
	if ds.holdsFiles && prefix != "/" {
		return fileSelection{{ds, prefix}}, nil
	}

	var selected fileSelection
	for _, site := range sites {
		selected = append(selected, filesBelow{site.dataset, prefix})
	}
	return selected, nil
}

func (s fileSelection) names() string {
	names := make([]string, len(s))
	for i, below := range s {
		names[i] = string(below.dataset.name)
	}
	return strings.Join(names, ", ")
}
