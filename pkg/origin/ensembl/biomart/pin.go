package biomart

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/origin/ensembl"
	"mirrornet/pkg/protocol/advice"
	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/protocol/martquery"
)

const (
	pinnedAssembly = "grch37"
	pinnedSpecies  = "homo_sapiens" // whose assembly is meant
)

func pinParam() apispec.Param {
	return apispec.Param{Name: martquery.PinParam, In: apispec.InQuery, Type: apispec.String,
		Description: "A release, or grch37; other data is refused", Examples: []string{"105", pinnedAssembly}}
}

// pin is the data that a request insists on.
type pin struct {
	genome  *genomedb.Registry // nil in a mirror
	release int                // 0 for any
	grch37  bool
}

func pinOf(c ensembl.Call) (pin, error) {
	text := c.Query.Get(martquery.PinParam)
	p := pin{genome: c.Genome, grch37: strings.EqualFold(text, pinnedAssembly)}
	if text == "" || p.grch37 {
		return p, nil
	}

	release, err := strconv.ParseUint(text, 10, 16)
	if err != nil || release == 0 {
		return p, ensembl.BadRequest("The pin '%.40s' is invalid. Write a release, such as 105, or grch37", text)
	}

	p.release = int(release)
	return p, nil
}

// refusal says why no dataset may be served, or returns nil.
func (p pin) refusal() *ensembl.Error {
	if !p.grch37 && p.release == 0 {
		return nil
	}
	if p.genome == nil || len(p.genome.Species()) == 0 {
		return p.explain("no local data", pinnedSpecies)
	}

	human, hasHuman := p.genome.Resolve(pinnedSpecies)
	switch {
	case p.grch37 && !hasHuman:
		return p.explain("no human genome", pinnedSpecies)
	case p.grch37:
		return p.refusalOf(human)
	case slices.ContainsFunc(p.genome.Species(), func(s *genomedb.Species) bool { return p.refusalOf(s) == nil }):
		return nil
	case hasHuman:
		return p.refusalOf(human)
	}
	return p.refusalOf(p.genome.Species()[0])
}

// refusalOf says why a species may not be served, or returns nil. The species of one server may differ in release.
func (p pin) refusalOf(s *genomedb.Species) *ensembl.Error {
	data := p.genome.Data()
	if s.Core().FromAnnotation() {
		data = s.Core().MetaFirst(genomedb.DataKey)
	}

	isPinned := p.grch37 || p.release != 0
	promise := apispec.Promise{Release: p.release, GRCh37: p.grch37}
	isOtherHuman := s.Name == pinnedSpecies && !promise.FitsHuman(s.Assembly)

	switch {
	case isPinned && data == apispec.SampleData:
		return p.explain("the sample genome", s.Name)
	case p.grch37 && isOtherHuman:
		return p.explain(cmp.Or(s.Assembly, "an unnamed assembly"), s.Name)
	case p.release != 0 && p.release == s.Release && isOtherHuman: // GRCh37 has the same release numbers as GRCh38
		return p.explain(cmp.Or(s.Assembly, "an unnamed assembly")+" in place of "+promise.HumanAssembly(), s.Name)
	case p.release == 0, p.release == s.Release:
		return nil
	case s.Release == 0:
		return p.explain(s.Name+" without a release", s.Name)
	}
	return p.explain(fmt.Sprintf("%s of release %d", s.Name, s.Release), s.Name)
}

// refusalOfTags is refusalOf for all species that an answer reads, such as those of its homologues.
func (p pin) refusalOfTags(tags []string) (reason *ensembl.Error) {
	for _, tag := range tags {
		s, isLoaded := p.genome.Resolve(strings.TrimPrefix(tag, "species:"))
		if isLoaded {
			reason = cmp.Or(reason, p.refusalOf(s))
		}
	}
	return reason
}

func (p pin) explain(loaded, species string) *ensembl.Error {
	if p.grch37 {
		return genomedb.RefuseFor(advice.No("release", species, advice.ServeGRCh37()),
			"This address is for GRCh37, but the server has %s.", loaded)
	}

	return genomedb.RefuseFor(advice.No("release", species, advice.ServeRelease(species, p.release)),
		"This address is for release %d, but the server has %s.", p.release, loaded)
}

// refuseMetadata answers a request for metadata with a reason, in the form in which clients show it.
func refuseMetadata(
	ctx context.Context, c ensembl.Call, r martquery.Metadata, refusal *ensembl.Error,
) (ensembl.Answer, error) {
	switch reason := refusal.Message; {
	case r.Type == "":
		return ensembl.Answer{Text: []byte(reason + "\n")}, nil
	case r.Type == "registry" && c.Query.Get(martquery.PinParam) == "": // a mirror's, which must name no mart of Ensembl
		return ensembl.Answer{Text: refusingRegistry(r, reason, nil)}, nil
	case r.Type == "registry":
		return ensembl.Answer{Text: refusingRegistry(r, reason, marts)}, nil
	case r.Type == "configuration" && c.Genome != nil:
		if d := findDataset(c, r.Dataset); d != nil {
			return refusingConfiguration(ctx, d, reason)
		}
	}
	return ensembl.Answer{}, refusal.After("%s%.40s:", martquery.MetadataError, r.Type)
}

// refusingRegistry returns a registry without a usable mart. No client shows the error text of a registry, so the
// reason stands where they quote it. biomaRt lists the display name, and warns of a namespace that is no URI.
// pybiomart also reads the hidden marts, and quotes an address whose port is no number.
func refusingRegistry(r martquery.Metadata, reason string, hidden []mart) []byte {
	b := []byte("\n<MartRegistry>\n")
	add := func(name, host, visible string, more ...string) {
		pairs := []string{"database", "none", "default", "0", "displayName", reason, "host", host, "includeDatasets", "",
			"martUser", "", "name", name, "path", r.Path, "port", strconv.Itoa(r.Port), "serverVirtualSchema", "default",
			"visible", visible}
		b = appendTag(append(b, "  "...), "MartURLLocation", " />\n", append(pairs, more...)...)
	}

	namespace := strings.ReplaceAll(reason, " &&", ";") // the warning would show & as an entity
	add("none", r.Host, "1", "xmlns:reason", namespace)

	for _, m := range hidden {
		add(m.name, "refused.invalid: "+reason+" ", "0")
	}
	return append(b, "</MartRegistry>\n"...)
}

// refusingConfiguration has only the names of attributes and filters. pybiomart hides the error of a configuration, but
// with these names it goes on to its query, whose error it shows.
func refusingConfiguration(ctx context.Context, d *dataset, reason string) (ensembl.Answer, error) {
	s, err := d.schema(ctx)
	if err != nil {
		return ensembl.Answer{}, err
	}

	b := appendTag(nil, "Refusal", ">\n<AttributePage>\n", "reason", reason)
	for _, a := range s.attributes {
		b = appendTag(b, "AttributeDescription", " />\n", "internalName", a.name,
			"default", strconv.FormatBool(slices.Contains(defaultAttributes, a.name)))
	}
	b = append(b, "</AttributePage>\n"...)

	for _, f := range s.filters {
		b = appendTag(b, "FilterDescription", " />\n", "internalName", f.name)
	}
	return ensembl.Answer{Text: append(b, "</Refusal>\n"...)}, nil
}
