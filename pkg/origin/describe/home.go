package describe

import (
	"cmp"
	_ "embed"
	"fmt"
	"slices"
	"strings"

	"mirrornet/pkg/protocol/apidoc"
	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/util/pageframe"
	"mirrornet/pkg/util/shellquote"
	"mirrornet/pkg/util/words"
)

//go:embed home.tmpl
var homeTemplate string

var home = pageframe.Parse(homeTemplate)

// These follow home.js and species.js of the dashboard.
var (
	mostUsed = []string{"homo_sapiens", "mus_musculus", "rattus_norvegicus", "danio_rerio", "saccharomyces_cerevisiae"}
	contents = []struct{ group, word string }{{"core", "genes"}, {"variation", "variants"}, {"funcgen", "regulation"}}
)

const shownSpecies = 4

// homePage is the data of home.tmpl.
type homePage struct {
	pageframe.Page
	Site string

	catalogue *apispec.Catalogue
	local     []apispec.Species
	upstream  string // "" if the origin mirrors nothing
}

// HomePage returns the origin's first page, and its Content-Security-Policy.
func (s Server) HomePage() (page []byte, policy string) {
	c := s.Catalogue
	p := homePage{Page: s.frame(""), catalogue: c, local: slices.Concat(c.Species, c.LocalSpecies)}
	p.Site, policy = s.addSite(&p.Page)

	// A partial replica lists the species of its source too.
	if c.Published != nil {
		p.local = slices.DeleteFunc(p.local, func(s apispec.Species) bool { return !c.Published.HoldsSpecies(s.Name) })
	}

	switch {
	case c.Upstream != nil:
		p.upstream = c.Upstream.Host
	case s.Forwards || c.Offline:
		p.upstream = "another server"
	}

	rank := func(species apispec.Species) int { return slices.Index(append(mostUsed, species.Name), species.Name) }
	slices.SortStableFunc(p.local, func(a, b apispec.Species) int { return rank(a) - rank(b) })

	return pageframe.Render(home, "home", p), policy
}

// FirstPullPage returns the first page of a replica that has no data yet.
func FirstPullPage(pull apispec.Pull) []byte {
	return pageframe.Render(home, "first pull", struct {
		pageframe.Page
		apispec.Pull
	}{pageframe.Page{Program: "origin"}, pull})
}

func (p homePage) OnlyMirrors() bool { return p.upstream != "" && len(p.local) == 0 }
func (p homePage) HasMart() bool     { return apidoc.WorkingEndpoint(p.catalogue, "biomart_query") != nil }
func (p homePage) Data() string {
	return apidoc.DescribeData(p.catalogue, p.upstream, len(p.local) > 0)
}
func (p homePage) Count() string      { return words.Count(apidoc.CountEndpoints(p.catalogue), "endpoint") }
func (p homePage) MoreSpecies() int   { return max(len(p.local)-shownSpecies, 0) }
func (p homePage) QuotedPath() string { return shellquote.Word(p.Example()) }

// Activity completes the heading "mirrornet is".
func (p homePage) Activity() string {
	switch rows := p.Species(); {
	case p.OnlyMirrors() && p.catalogue.Offline:
		return "serving stored answers"
	case p.OnlyMirrors():
		return "mirroring " + p.upstream
	case p.Sample:
		return "serving a sample genome"
	case len(rows) == 0:
		return "running"
	case len(rows) == 1:
		return "serving " + rows[0].Name
	case len(rows) == 2 && rows[0].Name != rows[1].Name:
		return "serving " + rows[0].Name + " and " + rows[1].Name
	}
	return "serving " + words.Count(len(p.local), "species", "species")
}

// Example returns a path that works. An offline mirror may not have stored the catalogue's example.
func (p homePage) Example() string {
	if p.OnlyMirrors() && p.catalogue.Offline {
		return apidoc.Ping
	}
	return apidoc.ExamplePath(p.catalogue)
}

type speciesRow struct{ Name, Version, Contents string }

func (p homePage) Species() (rows []speciesRow) {
	for _, s := range p.local[:min(len(p.local), shownSpecies)] {
		held := nameContents(func(group string) bool { return slices.Contains(s.Groups, group) })
		row := speciesRow{Name: cmp.Or(s.DisplayName, s.Name), Version: s.Assembly, Contents: held}

		if slices.Contains(mostUsed, s.Name) {
			row.Name = strings.ToUpper(s.Name[:1]) + strings.ReplaceAll(s.Name[1:], "_", " ")
		}
		if own := p.catalogue.SpeciesReleases[s.Name]; own != "" && own != apispec.NoRelease {
			row.Version += ", release " + own
		}
		rows = append(rows, row)
	}
	return rows
}

// Limit says what the server lacks, or returns "".
func (p homePage) Limit() string {
	unloaded := nameContents(func(group string) bool {
		holds := func(s apispec.Species) bool { return slices.Contains(s.Groups, group) }
		lacks := func(s apispec.Species) bool { return slices.Contains(s.Unloaded, group) }
		return slices.ContainsFunc(p.local, lacks) && !slices.ContainsFunc(p.local, holds)
	})

	switch folder := p.catalogue.Published; {
	case p.catalogue.Offline:
		return "This server is offline. It shows only what it has stored."
	case folder != nil && !folder.Complete():
		return fmt.Sprintf("This replica holds %d of %d databases.", folder.Databases-folder.Lacking, folder.Databases)
	case p.upstream == "" && unloaded != "":
		return "Not loaded: " + unloaded
	}
	return ""
}

func nameContents(selects func(group string) bool) string {
	var names []string
	for _, kind := range contents {
		if selects(kind.group) {
			names = append(names, kind.word)
		}
	}
	return strings.Join(names, ", ")
}

type homeGroup struct {
	Name, Anchor string
	Endpoints    []homeEndpoint
	paths        []string
}

func (g homeGroup) Paths() string { return strings.Join(g.paths, ", ") }

type homeEndpoint struct {
	*apispec.Endpoint
	Page     string
	Segments []string
}

func (p homePage) Groups() (groups []homeGroup) {
	for _, e := range p.catalogue.Endpoints {
		if e.Unavailable != "" {
			continue
		}

		n := slices.IndexFunc(groups, func(g homeGroup) bool { return g.Name == e.Group })
		if n < 0 {
			n = len(groups)
			groups = append(groups, homeGroup{Name: e.Group, Anchor: strings.ReplaceAll(strings.ToLower(e.Group), " ", "-")})
		}

		g, path := &groups[n], displayPath(e.Path)
		g.Endpoints = append(g.Endpoints, homeEndpoint{&e, apidoc.PageName(&e), strings.Split(path, "/")})
		if !slices.Contains(g.paths, path) {
			g.paths = append(g.paths, path)
		}
	}
	return groups
}
