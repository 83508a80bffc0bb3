package hostroute

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"

	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/protocol/header"
)

const mainMart = "ENSEMBL_MART_ENSEMBL"

var divisions = []string{"plants", "fungi", "metazoa", "protists"}

// identity is the part of a server's data that hostnames promise.
type identity struct {
	release string // the main one
	human   string // the assembly, or "" without human data
	sample  bool
}

// holdings is what a server has at the start.
type holdings struct {
	identity
	marts    []string
	species  []string
	mirrored bool // it gets data from another server
	// martRelease is set if the local data, which alone is in the mart, has another release than the upstream.
	martRelease string
	// otherReleases holds, by their cache tags, the species that are not of the main release.
	otherReleases map[string]int
}

// server is an origin, a network, or one dataset of a network.
type server struct {
	holdings
	name    string // its URL without credentials
	client  client
	regions *regions
	cache   *Cache // nil for a server that the user has named
	// silence is set for a dataset that its network lists, but that has not answered. Only its release may be known.
	silence error
	// pingPath replaces /info/ping for a server without an API.
	pingPath string

	verified  sync.Map   // the identity behind each label that a response had
	verifying sync.Mutex // lets the responses with a new label share one inquiry
	latest    atomic.Pointer[identity]

	usedSpecies sync.Map // has the names in the tags of its answers, if it gets downloads
	unanswered  sync.Map // has an *atomic.Bool by requestKey, for each request that has waited for a download
}

// fits reports whether the server's data at the start keeps a promise.
func (s *server) fits(p apispec.Promise) bool {
	mart := mainMart
	if p.Division != "" {
		mart = p.Division + "_mart"
	}
	return s.keeps(p) && (p.REST || slices.Contains(s.marts, mart))
}

func (s *server) keeps(p apispec.Promise) bool { return s.identityFor(p, s.identity).keeps(p) }

// identityFor returns the server's identity as the names of a promise see it.
func (s *server) identityFor(p apispec.Promise, id identity) identity {
	if !p.REST {
		id.release = cmp.Or(s.martRelease, id.release)
	}
	return id
}

// promises lists the promises that the server fits.
func (s *server) promises() []apispec.Promise {
	releases := []int{0}
	for _, release := range []string{s.release, s.martRelease} {
		if number, err := strconv.Atoi(release); err == nil && number > 0 {
			releases = append(releases, number)
		}
	}

	all := []apispec.Promise{{REST: true, GRCh37: true}, {GRCh37: true}}
	for _, release := range releases {
		all = append(all, apispec.Promise{REST: true, Release: release}, apispec.Promise{Release: release})
		for _, division := range divisions {
			all = append(all, apispec.Promise{Division: division, Release: release})
		}
	}
	return slices.DeleteFunc(all, func(p apispec.Promise) bool { return !s.fits(p) })
}

func (id identity) keeps(p apispec.Promise) bool {
	switch {
	case id.sample || !hasRelease(p, id.release):
		return false
	case p.Division != "":
		return true
	case id.human == "":
		return !p.GRCh37
	}
	return p.FitsHuman(id.human)
}

func hasRelease(p apispec.Promise, release string) bool {
	return p.Release == 0 || release == strconv.Itoa(p.Release)
}

// describePromise returns a phrase such as "a mart of release 105 with human GRCh38".
func describePromise(p apispec.Promise) string {
	text := "a mart"
	switch {
	case p.REST:
		text = "real data"
	case p.Division != "":
		text = "a mart of " + p.Division
	}

	if p.Release != 0 {
		text += fmt.Sprintf(" of release %d", p.Release)
	}
	if p.Division == "" {
		text += " with human " + p.HumanAssembly()
	}
	return text
}

func (id identity) String() string {
	if id.sample {
		return "the sample genome"
	}

	release := "release " + id.release
	if id.release == "" || id.release == apispec.NoRelease {
		release = "no release number"
	}
	return release + ", " + "human " + cmp.Or(id.human, "not loaded")
}

// label is what a response says of its data. It does not tell the assembly, but another assembly has another label.
type label struct{ release, fingerprint, source string }

func labelOf(h http.Header) label {
	return label{h.Get(header.Release), h.Get(header.Fingerprint), h.Get(header.Source)}
}

// contradicts reports whether two labels give the same part of the data different contents.
func (l label) contradicts(other label) bool {
	scope, _, hasScope := strings.Cut(l.fingerprint, "=")
	return hasScope && strings.HasPrefix(other.fingerprint, scope+"=") && l.fingerprint != other.fingerprint
}

// check returns an error unless the response of a region keeps a promise.
func (rt *Router) check(ctx context.Context, s *server, from *region, p apispec.Promise, h http.Header) error {
	l := labelOf(h)

	// A response of the mart that belongs to no species is labelled with the upstream's release.
	hasUpstreamsLabel := !p.REST && s.martRelease != "" && l.release == s.release &&
		!strings.Contains(h.Get("Cache-Tag"), speciesLabel)

	switch {
	case h.Get(header.Data) == apispec.SampleData:
		return errors.New("answered from the sample genome, which no name of Ensembl gets")
	case l.release == "" && l.fingerprint == "": // pages and some errors come from no data
		return nil
	case l.release != "" && !hasRelease(p, l.release) && !hasUpstreamsLabel:
		return fmt.Errorf("answered from release %.20s, but the name promises release %d", printable(l.release), p.Release)
	}

	if err := s.checkSpecies(p, h); err != nil {
		return err
	}

	id, err := s.identityBehind(ctx, from, l)
	if err != nil {
		return err
	}
	if !s.identityFor(p, id).keeps(p) {
		return fmt.Errorf("has switched to other data (%s), but the name promises %s", id, describePromise(p))
	}

	listed := rt.siteRelease.Load()
	if p == (apispec.Promise{}) && listed != nil && *listed != id.release {
		return fmt.Errorf("has switched to other data (%s) since the program was told of release %s", id, *listed)
	}
	return nil
}

// checkSpecies finds another release in a response about several species, which is labelled with the main release.
func (s *server) checkSpecies(p apispec.Promise, h http.Header) error {
	if p.Release == 0 {
		return nil
	}

	for tag := range strings.SplitSeq(h.Get("Cache-Tag"), ", ") {
		if release, isOther := s.otherReleases[tag]; isOther && release != p.Release {
			return fmt.Errorf("answered in part from release %d (%s), but the name promises release %d", release, tag,
				p.Release)
		}
	}
	return nil
}

var errSwitching = errors.New("is switching its data; try again")

// identityBehind returns the data that a label stands for. It asks the region if the label is new.
func (s *server) identityBehind(ctx context.Context, from *region, l label) (identity, error) {
	if s.cache != nil { // it checks its own data, and may have none yet
		return s.identity, nil
	}
	if id, isKnown := s.verified.Load(l); isKnown {
		return id.(identity), nil
	}

	// This precedes the lock, because a local answer must not wait for an inquiry at the upstream server.
	if c := s.client.prompt(); c.onlyStored {
		found, err := c.identify(ctx, from.url)
		if err == nil && (!found.isAssumed || l.source == "local") {
			return s.accept(l, found)
		}
	}

	s.verifying.Lock()
	defer s.verifying.Unlock()

	if id, isKnown := s.verified.Load(l); isKnown {
		return id.(identity), nil
	}

	found, err := s.client.identify(ctx, from.url)
	if err != nil {
		return identity{}, err
	}
	return s.accept(l, found)
}

// accept notes the identity that an inquiry has found for a label.
func (s *server) accept(l label, found identification) (identity, error) {
	s.remember(found)
	if slices.ContainsFunc(found.labels, l.contradicts) {
		return identity{}, errSwitching
	}

	s.verified.Store(l, found.identity)
	return found.identity, nil
}

func (s *server) remember(found identification) {
	s.latest.Store(&found.identity)
	for _, l := range found.labels {
		s.verified.Store(l, found.identity)
	}
}
