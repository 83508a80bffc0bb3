package origin

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"sync"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/origin/ensembl"
	"mirrornet/pkg/origin/ensembl/shared/datakind"
	"mirrornet/pkg/protocol/apispec"
)

// Switch atomically replaces the genome and the catalogue. Each request sees either the old release or the new one.
// When unused is closed, the caller may close the old genome.
//
// If a canary gets a 5xx from the new genome, or succeeds only on the old one, Switch changes nothing and returns an
// error. From one state of a data folder to another, only a new 5xx counts: its operator may remove any species.
func (h *Handler) Switch(ctx context.Context, genome *genomedb.Registry) (unused <-chan struct{}, err error) {
	h.switching.Lock()
	defer h.switching.Unlock()
	s, err := h.buildState(ctx, genome.ReleaseName(), "", nil, genome)
	if err != nil {
		return nil, err
	}
	old := h.use()
	defer old.leave()
	if old.genome == nil {
		return nil, errors.New("origin: cannot switch genomes while serving from an upstream")
	}
	if err := h.compareCanaries(ctx, old, s); err != nil {
		return nil, err
	}
	return h.publish(s).unused, nil
}

// compareCanaries fails if a canary shows that the next state is worse than the current one.
func (h *Handler) compareCanaries(ctx context.Context, current, next *state) error {
	inFolder := current.genome.Serial() > 0 && next.genome.Serial() > 0

	for _, c := range append(current.catalogue.Canaries(), next.catalogue.Canaries()...) {
		now := h.dispatcher.canary(ctx, next, c.Target)
		before := h.dispatcher.canary(ctx, current, c.Target)

		lost := before == http.StatusOK && now != http.StatusOK && now != http.StatusMisdirectedRequest
		worse := now >= 500 || lost
		if inFolder {
			worse = now >= 500 && before < 500
		}

		if worse {
			return fmt.Errorf("origin: release %s answers %s with %d; the current one with %d",
				next.catalogue.Release, c.Target, now, before)
		}
	}
	return nil
}

// A Mirror is a [Config.Upstream] that knows more about its server. Edges split its batches by element.
type Mirror interface {
	http.Handler
	// ReleasePending reports whether the server has not yet told its release.
	ReleasePending() bool
}

// mirror returns the Mirror of an origin without local data.
func (cfg *Config) mirror() (_ Mirror, ok bool) {
	if !cfg.onlyMirrors() {
		return nil, false
	}

	mirror, ok := cfg.Upstream.(Mirror)
	return mirror, ok
}

// edgeAgent is the User-Agent with which edges poll the catalogue.
const edgeAgent = "mirrornet"

// withholdCatalogue answers an edge with 503 while the release is pending. The release is part of an edge's cache keys,
// so a catalogue without it would hide all stored responses.
func (h *Handler) withholdCatalogue(w http.ResponseWriter, r *http.Request) bool {
	mirror, ok := h.cfg.mirror()
	if !ok || r.UserAgent() != edgeAgent || !mirror.ReleasePending() {
		return false
	}

	w.Header().Set("Retry-After", "1")
	writeError(w, r, h.state.Load(), apispec.JSON, &ensembl.Error{Status: http.StatusServiceUnavailable,
		Message: "The upstream server has not yet told its release."})
	return true
}

// SetRelease republishes the catalogue and the documentation after the upstream's release has changed.
func (h *Handler) SetRelease(release string) error { return h.SetSource(release, "") }

// SetSource is like SetRelease, for an upstream that may serve the sample genome. data is the value of the upstream's
// [header.Data] header.
func (h *Handler) SetSource(release, data string) error { return h.SetReleases(release, data, nil) }

// SetReleases is like SetSource, for an upstream whose species may have other releases than the main one.
func (h *Handler) SetReleases(release, data string, others []string) error {
	h.switching.Lock()
	defer h.switching.Unlock()
	old := h.state.Load()
	if old.genome != nil {
		data, others = old.catalogue.Data, old.catalogue.OtherReleases
	}

	sameReleases := old.catalogue.Release == release && slices.Equal(old.catalogue.OtherReleases, others)
	if sameReleases && old.catalogue.Data == data {
		return nil
	}
	s, err := h.buildState(context.Background(), release, data, others, old.genome)
	if err == nil {
		h.publish(s)
	}
	return err
}

func (h *Handler) buildState(
	ctx context.Context, release, data string, others []string, genome *genomedb.Registry,
) (*state, error) {
	cfg := h.cfg
	cfg.Release = release
	if cfg.Version == "" && genome != nil {
		cfg.Version = ensembl.VersionFor(genome.SoftwareRelease())
	}

	c, err := Catalogue(cfg)
	if err != nil {
		return nil, err
	}

	c.Data = data
	c.OtherReleases = others
	c.Limits = describeLimits(cfg.Limits.WithDefaults())

	if genome != nil {
		c.Data = genome.Data()
		c.OtherReleases = otherReleases(c, genome)
		c.SpeciesReleases = speciesReleases(c, genome)
		c.Species = describeSpecies(ctx, genome)
		whole, scopes := genome.Fingerprints()
		scopes[apispec.AllData] = whole
		c.Fingerprints = scopes
		c.Published = describePublished(genome)
		c.Archives = cfg.Archives.list()
	}

	isDeferred := cfg.DeferExamples && genome != nil && h.fallback == nil
	s, err := h.triedState(ctx, c, genome, isDeferred)
	if err != nil || !isDeferred {
		return s, err
	}

	s.withExamples = sync.OnceValue(func() *state {
		complete, err := h.triedState(context.Background(), c, genome, false)
		if err != nil {
			h.cfg.Logger.Error("the examples are published untested", "err", err)
			return s
		}
		return complete
	})
	return s, nil
}

// triedState returns the state of a declared catalogue, after [dispatcher.tryExamples] if there is a genome.
func (h *Handler) triedState(
	ctx context.Context, c *apispec.Catalogue, genome *genomedb.Registry, onlyCanaries bool,
) (_ *state, err error) {
	all := c
	if genome != nil {
		if c, all, err = h.dispatcher.tryExamples(ctx, c, genome, onlyCanaries); err != nil {
			return nil, err
		}
	}

	s, err := newState(c, all, h.cfg.Modules, genome)
	if err != nil {
		return nil, fmt.Errorf("origin: %w", err)
	}

	s.document(h.cfg.Modules, func(e apispec.Endpoint) bool { return e.Unavailable != "" })
	return s, nil
}

// maxListedSpecies keeps a catalogue well below [apispec.MaxBytes]. With more species, pages ask /info/species.
const maxListedSpecies = 1000

// describeSpecies returns the value of [apispec.Catalogue.Species].
func describeSpecies(ctx context.Context, genome *genomedb.Registry) (list []apispec.Species) {
	all := genome.Species()
	if len(all) > maxListedSpecies {
		return nil
	}

	for _, s := range all {
		list = append(list, apispec.Species{Name: s.Name, DisplayName: s.DisplayName, TaxonID: s.TaxonID,
			Assembly: s.Assembly, Division: s.Division, Aliases: s.Aliases, Groups: s.Groups,
			Unloaded: datakind.Refused(ctx, s)})
	}
	return list
}

// describeLimits returns the value of [apispec.Catalogue.Limits].
func describeLimits(l ensembl.Limits) map[string]int64 {
	return map[string]int64{
		"max-sequence": l.Sequence, "max-overlap": l.Overlap, "max-alignment": l.Alignment,
		"max-post": int64(l.Post), "max-post-sequence": int64(l.PostSequence), "max-post-vep": int64(l.PostVEP),
		"max-sv-size": l.StructuralVariant,
	}
}
