package edge

import (
	"cmp"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strings"

	"mirrornet/pkg/cache/purge"
	"mirrornet/pkg/protocol/region"
)

// purgeParts sorts the items of one purge by their datasets.
type purgeParts struct {
	table *datasetTable
	named *dataset // by the request; nil if it names none
	soft  bool
	parts map[*dataset]*purge.Request
}

// newPurgeParts returns a [*purge.RequestError] if r names a dataset that this node lacks.
func newPurgeParts(table *datasetTable, r purge.Request) (*purgeParts, error) {
	p := &purgeParts{table: table, soft: r.Soft, parts: map[*dataset]*purge.Request{}}
	if r.Dataset == "" {
		return p, nil
	}

	named, known := table.byName(region.DatasetName(r.Dataset))
	if !known {
		return nil, &purge.RequestError{Field: "dataset", Problem: p.unknown(region.DatasetName(r.Dataset))}
	}

	p.named = named
	return p, nil
}

// implied returns the dataset of the items that select none themselves.
func (p *purgeParts) implied() *dataset { return cmp.Or(p.named, p.table.list[0]) }

// of returns the part for a dataset.
func (p *purgeParts) of(ds *dataset) *purge.Request {
	if p.parts[ds] == nil {
		p.parts[ds] = &purge.Request{Dataset: string(ds.name), Soft: p.soft}
	}
	return p.parts[ds]
}

func (p *purgeParts) list() (requests []purge.Request) {
	for _, part := range p.parts {
		requests = append(requests, *part)
	}
	return requests
}

// coveredByAll returns the datasets that a purge of everything applies to.
func (p *purgeParts) coveredByAll() []*dataset {
	if p.named != nil {
		return []*dataset{p.named}
	}
	return p.table.list
}

// withItems returns the datasets that have a URL, a prefix or a tag in the purge.
func (p *purgeParts) withItems() (datasets []*dataset) {
	for ds, part := range p.parts {
		if len(part.URLs)+len(part.Prefixes)+len(part.Tags) > 0 {
			datasets = append(datasets, ds)
		}
	}
	return datasets
}

// locate returns the dataset of a URL, which selects it as a client's request does, and the URL without the prefix.
// If it finds no single dataset, it returns a problem instead.
func (p *purgeParts) locate(u *url.URL) (ds *dataset, rest *url.URL, problem string) {
	var selected []*dataset
	if p.named != nil {
		selected = append(selected, p.named)
	}

	if byHost, ok := p.table.byHost(hostname(u.Host)); ok {
		selected = append(selected, byHost)
	}

	if len(p.table.nonDefault()) > 0 && hasDatasetPrefix(u.Path) {
		name, cut := cutDatasetPrefix(&http.Request{URL: u})
		byPrefix, known := p.table.byName(name)
		if !known {
			return nil, nil, p.unknown(name)
		}
		selected, u = append(selected, byPrefix), cut.URL
	}

	selected = slices.Compact(selected)
	switch len(selected) {
	case 0:
		return p.implied(), u, ""
	case 1:
		return selected[0], u, ""
	}
	return nil, nil, fmt.Sprintf("both the datasets %s and %s are selected; select only one", selected[0].name,
		selected[1].name)
}

// locatePrefix is locate for the start of a path.
func (p *purgeParts) locatePrefix(prefix string) (ds *dataset, rest, problem string) {
	u, err := purge.ParseURL(prefix)
	if err != nil {
		return p.implied(), prefix, ""
	}

	ds, cut, problem := p.locate(u)
	if problem == "" && cut != u {
		prefix = cut.EscapedPath()
	}
	return ds, prefix, problem
}

// leftOutWarnings names the further APIs that keep their responses below one of the written prefixes. An operator who
// erases private requests would otherwise take the confirmation for all datasets.
func (p *purgeParts) leftOutWarnings(prefixes []string) []string {
	// The operator has chosen a dataset, and so knows of them.
	if p.named != nil {
		return nil
	}

	var leftOut []string
	for _, ds := range p.table.nonDefault() {
		// A download site has other paths than the API.
		if ds.holdsFiles {
			continue
		}

		if slices.ContainsFunc(prefixes, func(prefix string) bool { return p.leavesOut(ds, prefix) }) {
			leftOut = append(leftOut, string(ds.name))
		}
	}

	if len(leftOut) == 0 {
		return nil
	}
	return []string{"a prefix covers only the default dataset; to cover the others, repeat the purge for each of these " +
		"datasets: " + strings.Join(leftOut, ", ")}
}

// leavesOut reports whether a prefix selects no dataset itself, and the purge lacks it for ds.
func (p *purgeParts) leavesOut(ds *dataset, prefix string) bool {
	if hasDatasetPrefix(prefix) {
		return false
	}

	part := p.parts[ds]
	return part == nil || !slices.Contains(part.Prefixes, prefix)
}

// unknown describes the problem of a name that no dataset has.
func (p *purgeParts) unknown(name region.DatasetName) string {
	names := make([]string, len(p.table.list))
	for i, ds := range p.table.list {
		names[i] = string(ds.name)
	}
	return fmt.Sprintf("this node has no dataset %.40q; write one of: %s", name, strings.Join(names, ", "))
}
