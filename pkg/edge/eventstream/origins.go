package eventstream

import (
	"strings"

	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/protocol/region"
	"mirrornet/pkg/protocol/status"
)

// Limits on another node's origins, which appear on public pages.
const (
	maxOrigins = 16
	maxWithout = 32
	maxSpecies = 32
	maxKinds   = 8
	maxLimits  = 16
	maxURL     = 500
)

// datasetFigures returns the part of the datasets that differs from node to node.
func datasetFigures(datasets []status.Dataset) (list []status.Dataset) {
	for _, d := range datasets {
		list = append(list, status.Dataset{Name: d.Name, Release: d.Release, Fingerprint: d.Fingerprint, Origins: d.Origins})
	}
	return list
}

func boundedDatasets(datasets []status.Dataset) (list []status.Dataset) {
	for _, d := range firstN(datasets, 1+region.MaxDatasets) {
		list = append(list, status.Dataset{Name: region.DatasetName(printable(string(d.Name))),
			Release: printable(d.Release), Fingerprint: printable(d.Fingerprint), Origins: boundedOrigins(d.Origins)})
	}
	return list
}

func boundedOrigins(origins []status.Origin) []status.Origin {
	list := []status.Origin{}

	for _, o := range firstN(origins, maxOrigins) {
		o.State, o.Release = printable(o.State), printable(o.Release)
		o.Tag = printable(o.Tag)
		o.Role = status.Role(printable(string(o.Role)))
		o.Without, o.OtherLimits = printableWords(o.Without, maxWithout), printableWords(o.OtherLimits, maxLimits)
		o.SlowClasses = printableWords(o.SlowClasses, maxWithout)
		o.Published, o.Upstream = boundedPublished(o.Published), boundedUpstream(o.Upstream)

		if o.Instead != nil {
			o.Instead = &status.Foreign{Status: o.Instead.Status, Type: printable(o.Instead.Type)}
		}
		if o.Pull != nil {
			o.Pull = &apispec.Pull{Serial: nonNegative(o.Pull.Serial), Done: nonNegative(o.Pull.Done),
				Total: nonNegative(o.Pull.Total), Failing: o.Pull.Failing}
		}
		list = append(list, o)
	}
	return list
}

func boundedDenials(denials []status.Denial) (list []status.Denial) {
	for _, d := range firstN(denials, maxOrigins) {
		d.Dataset, d.Type = region.DatasetName(printable(string(d.Dataset))), printable(d.Type)

		// An operator must not be told to set a part of a URL.
		if len(d.MovedTo) > maxURL || strings.ContainsFunc(d.MovedTo, isNotInURL) {
			d.MovedTo = ""
		}
		list = append(list, d)
	}
	return list
}

func isNotInURL(r rune) bool { return r <= ' ' || r > '~' }

func boundedUpstream(u *status.Upstream) *status.Upstream {
	if u == nil {
		return nil
	}

	public, ok := u.Public()
	if !ok {
		return nil
	}
	return &status.Upstream{UpstreamStatus: public, EdgeHits: u.EdgeHits}
}

func boundedPublished(p *status.Published) *status.Published {
	if p == nil {
		return nil
	}

	out := &status.Published{Serial: nonNegative(p.Serial), Databases: nonNegative(p.Databases),
		MoreSpecies: nonNegative(p.MoreSpecies)}
	out.Lacking = min(nonNegative(p.Lacking), out.Databases)

	for _, species := range firstN(p.Species, maxSpecies) {
		out.Species = append(out.Species,
			status.HeldSpecies{Name: printable(species.Name), Kinds: printableWords(species.Kinds, maxKinds)})
	}
	return out
}

func printableWords(words []string, limit int) (list []string) {
	for _, word := range firstN(words, limit) {
		list = append(list, printable(word))
	}
	return list
}

// firstN returns at most the first n elements.
func firstN[E any](list []E, n int) []E { return list[:min(len(list), n)] }

// datasetsWithoutLastOK is withoutLastOK for the origins of each dataset.
func datasetsWithoutLastOK(datasets []status.Dataset) (list []status.Dataset) {
	for _, d := range datasets {
		d.Origins = withoutLastOK(d.Origins)
		list = append(list, d)
	}
	return list
}
