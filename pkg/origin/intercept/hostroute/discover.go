package hostroute

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/protocol/header"
	"mirrornet/pkg/protocol/status"
)

// inquiryTime limits the questions about a server's data. A mirror may have to ask Ensembl for the answers.
const inquiryTime = 20 * time.Second

var errSilent = fmt.Errorf("no response in %s", inquiryTime)

// offer is what one of [Config.Servers] has.
type offer struct {
	api      *server // nil for a server that has only files
	datasets []*server
	mirrors  []mirrorSpec
}

// network is what a server says of its network. An origin has the zero value.
type network struct {
	regions  []*url.URL       // the best one first
	datasets []status.Dataset // the further ones with an API
	sites    []status.Site    // with paths below the server's URL
}

// discover asks all servers at once. The datasets of networks follow the servers that the user has named.
func discover(ctx context.Context, cfg Config) (named []*server, mirrors []mirrorSpec, err error) {
	offers := make([]offer, len(cfg.Servers))
	errs := make([]error, len(cfg.Servers))

	var group sync.WaitGroup
	for i, u := range cfg.Servers {
		c := newClient(cmp.Or(cfg.Transport, http.DefaultTransport), u)
		c.upstream = cfg.Upstreams[u.Host]
		c.absent = cfg.Absent[u.Host]
		group.Go(func() { offers[i], errs[i] = c.discover(ctx, cfg.Names[u.Host]) })
	}
	group.Wait()

	if err := cmp.Or(ctx.Err(), errors.Join(errs...)); err != nil {
		return nil, nil, err
	}

	var datasets []*server
	for _, o := range offers {
		if o.api != nil {
			named = append(named, o.api)
		}
		datasets = append(datasets, o.datasets...)
		mirrors = append(mirrors, o.mirrors...)
	}

	for _, dataset := range datasets {
		if !slices.ContainsFunc(named, func(s *server) bool { return s.name == dataset.name }) {
			named = append(named, dataset)
		}
	}
	return named, mirrors, nil
}

// discover takes one round trip, and a second one for the datasets of a network.
func (c client) discover(ctx context.Context, name string) (offer, error) {
	base := baseURL(c.named)
	s := &server{name: cmp.Or(name, base.String()), client: c}

	first := make(chan error, 1)
	go func() { first <- s.learn(ctx, base) }()

	// The run's own data is no network, and its status would wait until all examples of the documentation are tried.
	var listed network
	var networkErr error
	if isOwnData := name != ""; !isOwnData {
		listed, networkErr = c.readNetwork(ctx, base)
	}
	s.regions = newRegions(base, listed.regions, "")

	mirrors := mirrorsOf(listed.sites, c.named, listed.regions)
	hasOnlyFiles := slices.ContainsFunc(listed.sites, func(site status.Site) bool { return site.Path == "" })
	switch {
	case hasOnlyFiles && len(mirrors) == 0:
		return offer{}, fmt.Errorf("the server %s has no API, and does not mirror %s; "+
			"to download from another site, name it with --from", s.name, fileHost)
	case hasOnlyFiles:
		return offer{mirrors: mirrors}, nil
	}

	var datasets []*server
	var group sync.WaitGroup
	for _, d := range listed.datasets {
		regions := newRegions(base, listed.regions, d.Name.Prefix())
		dataset := &server{name: regions.named.url.String(), client: c, regions: regions}
		dataset.release = printable(d.Release)
		datasets = append(datasets, dataset)

		if len(d.Regions) == 0 {
			dataset.silence = errors.New("is served by no region")
			continue
		}
		group.Go(func() { dataset.silence = dataset.learnElsewhere(ctx, dataset.learn(ctx, regions.named.url)) })
	}

	err := cmp.Or(s.learnElsewhere(ctx, <-first), networkErr)
	group.Wait()

	if err != nil {
		return offer{}, fmt.Errorf("the server %s %w", s.name, err)
	}
	return offer{s, datasets, mirrors}, nil
}

// readNetwork fails if a list does, because the names of an overlooked dataset would go to Ensembl.
func (c client) readNetwork(ctx context.Context, base *url.URL) (network, error) {
	ctx, cancel := context.WithTimeoutCause(ctx, inquiryTime, errSilent)
	defer cancel()

	awaitDirectory := c.start(ctx, base, "/.well-known/mirrors.json")

	// A mirror passes the other request on, so its answer would come late, and describe another server.
	var report struct {
		Regions  []struct{}
		Dataset  string
		Datasets []status.Dataset
		Sites    []status.Site
	}
	reported := c.get(ctx, base, "/-/status.json")
	if reported.decode(&report) == nil && report.Regions == nil {
		return network{}, nil
	}

	listed := awaitDirectory()
	for _, d := range []document{reported, listed} {
		if d.err != nil || isOutage(d.status) {
			return network{}, d.failure()
		}
	}

	var directory struct{ Regions []status.Region }
	if listed.decode(&directory) != nil {
		return network{}, nil
	}

	found := network{regions: regionURLs(directory.Regions, base)}
	isWhole := report.Dataset == "" && !strings.Contains(base.Path, "/datasets/")
	if isWhole && len(report.Datasets) > 0 {
		found.datasets = slices.DeleteFunc(report.Datasets[1:], func(d status.Dataset) bool { return !d.Name.Valid() })
	}

	for _, site := range report.Sites {
		if string(site.Name) == report.Dataset {
			site.Path = ""
		}
		if isWhole || site.Path == "" {
			found.sites = append(found.sites, site)
		}
	}
	return found, nil
}

// learnElsewhere asks the regions in turn if the named address has failed with err.
func (s *server) learnElsewhere(ctx context.Context, err error) error {
	if err == nil {
		return nil
	}

	for _, r := range s.regions.all {
		if r != s.regions.named && s.learn(ctx, r.url) == nil {
			return nil
		}
	}
	return err
}

var martName = regexp.MustCompile(`<MartURLLocation\b[^>]*\sname="(\w+)"`)

// martDatabase matches the name of a mart's database, which ends in the release if there is one.
var martDatabase = regexp.MustCompile(`\sdatabase="\w+_mart(?:_([^"]+))?"`)

// learn sets the server's holdings from the answers of one address.
func (s *server) learn(ctx context.Context, base *url.URL) error {
	c := s.client.prompt()
	ctx, cancel := c.limit(ctx)
	defer cancel()

	awaitRegistry := c.start(ctx, base, martPath+"?type=registry")
	awaitSpecies := c.start(ctx, base, "/info/species?division=")

	found, err := c.identify(ctx, base)
	if err != nil {
		return err
	}

	registry := awaitRegistry()
	if err := registry.failure(); err != nil && !registry.isAbsent() {
		return err
	}

	s.holdings = holdings{identity: found.identity, mirrored: found.mirrored}
	s.remember(found)

	for _, match := range martName.FindAllSubmatch(registry.body, -1) {
		s.marts = append(s.marts, string(match[1]))
	}

	if match := martDatabase.FindSubmatch(registry.body); match != nil && s.mirrored {
		if release := cmp.Or(printable(string(match[1])), apispec.NoRelease); release != s.release {
			s.martRelease = release
		}
	}

	// Only local data, which always has a mart, can mix releases. A plain mirror's list may have to come from Ensembl.
	if !s.mirrored || len(s.marts) > 0 {
		s.addSpecies(awaitSpecies(), c.absent)
	}
	return nil
}

type speciesList struct {
	Species []struct {
		Name, Assembly string
		Release        int
	}
}

func (h *holdings) addSpecies(d document, absent []string) {
	var list speciesList
	if d.decode(&list) != nil {
		return
	}

	h.otherReleases = map[string]int{}
	for _, species := range list.Species {
		isOnlyOffered := species.Assembly == "" && strings.Contains(d.header.Get(header.Missing), "other-species")
		if isOnlyOffered || slices.Contains(absent, species.Name) {
			continue
		}

		name := printable(species.Name)

		if species.Release > 0 && strconv.Itoa(species.Release) != h.release {
			h.otherReleases["species:"+name] = species.Release
			name += fmt.Sprintf(" (release %d)", species.Release)
		}
		h.species = append(h.species, name)
	}
}

// identification is the identity of a server's data at one moment.
type identification struct {
	identity
	labels   []label // of the responses that have told it
	mirrored bool
	// isAssumed means that the upstream server has not told its human assembly. No label may be trusted then.
	isAssumed bool
}

// identify asks for the release and the human assembly.
func (c client) identify(ctx context.Context, base *url.URL) (identification, error) {
	ctx, cancel := c.limit(ctx)
	defer cancel()

	// A database may lack the alias, and a lab's genome may have only the alias.
	awaitAlias := c.start(ctx, base, "/info/assembly/human")
	awaitName := c.start(ctx, base, "/info/assembly/homo_sapiens")

	var list struct{ Releases []int }
	data := c.get(ctx, base, "/info/data")
	if err := data.decode(&list); err != nil {
		return identification{}, err
	}

	found := identification{labels: []label{labelOf(data.header)}, mirrored: data.header.Get(header.Source) != ""}
	found.release = printable(data.header.Get(header.Release))
	found.sample = data.header.Get(header.Data) == apispec.SampleData
	if found.release == "" && len(list.Releases) > 0 {
		found.release = fmt.Sprint(list.Releases[0])
	}

	// Waiting for both keeps their connections open.
	human, byName := awaitAlias(), awaitName()
	if byName.status == http.StatusOK {
		human = byName
	}

	// A mirror that is offline may lack these responses, but it always stores the list of species.
	if isOutage(human.status) {
		assembly, isTold := c.listedHuman(ctx, base)
		found.human = assembly

		switch {
		case isTold:
			return found, nil
		case c.onlyStored:
			found.human, found.isAssumed = c.upstream.Human, true
			found.labels = nil
			return found, nil

		// Local data without human answers too, and the upstream's first answer has a new label.
		case data.header.Get(header.Source) == "local":
			return found, nil
		}
	}

	const unnamed = "of an unnamed assembly"
	if human.isAbsent() {
		if bytes.Contains(human.body, []byte("No versions found")) {
			found.human = unnamed
		}
		return found, nil
	}

	var assembly struct {
		Name    string `json:"assembly_name"`
		Version string `json:"default_coord_system_version"`
	}
	if err := human.decode(&assembly); err != nil {
		return identification{}, err
	}

	found.human = printable(cmp.Or(assembly.Version, assembly.Name, unnamed))
	found.labels = append(found.labels, labelOf(human.header))
	return found, nil
}

// listedHuman returns the human assembly in the list of species. isTold is also true if a whole list has no human.
func (c client) listedHuman(ctx context.Context, base *url.URL) (assembly string, isTold bool) {
	var list speciesList
	listed := c.get(ctx, base, "/info/species")
	if listed.decode(&list) != nil {
		return "", false
	}

	for _, species := range list.Species {
		if species.Name == "homo_sapiens" {
			return printable(species.Assembly), species.Assembly != ""
		}
	}
	return "", listed.header.Get(header.Source) == "upstream" && listed.header.Get(header.Missing) == ""
}

// baseURL returns a URL without credentials, query and final slash.
func baseURL(u *url.URL) *url.URL {
	return &url.URL{Scheme: u.Scheme, Host: strings.ToLower(u.Host), Path: strings.TrimRight(u.Path, "/")}
}
