package assume

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"strconv"
	"strings"

	"mirrornet/pkg/origin/upstream"
	"mirrornet/pkg/origin/upstream/verdict"
	"mirrornet/pkg/util/words"
)

const (
	human   = "homo_sapiens"
	unknown = "no_such_id"
)

// Check tests all assumptions. The server must have human data. It sends about 20 small requests, one after another
// and each once. The error for a response of a failing server refutes nothing: its method Temporary returns true.
func (s Server) Check(ctx context.Context) {
	check := func(claim string, test func(context.Context) (seen string, err error)) {
		seen, err := test(ctx)
		s.Report(claim, seen, err)
	}

	check("/info/data names the release", func(ctx context.Context) (string, error) {
		r, err := s.answer(ctx, "/info/data", nil)
		if err != nil {
			return "", err
		}
		s.follow(r, "/info/data")

		release, err := upstream.ParseRelease(r.status, r.header, r.body)
		if err != nil {
			return "", r.unexpected("a list of releases")
		}
		return release.Name, nil
	})

	ping, err := s.answer(ctx, "/info/ping", nil)
	s.Report("/info/ping succeeds", "", err)
	if err == nil {
		check("responses state the rate limit", func(context.Context) (string, error) { return rateLimit(ping) })
	}

	check("/info/species has each species' aliases, assembly, release and databases", s.species)
	check("the error for an unknown species says so", s.unknownSpecies)
	check("the error for an unknown ID says that it is not found", s.unknownID)
	check("a batch of sequences without results has the known error", s.noSequences)

	for _, b := range sampleBatches {
		s.checkBatch(ctx, b)
	}
}

// rateLimit reads the headers that set a mirror's pace.
func rateLimit(r reply) (string, error) {
	for _, name := range []string{"Limit", "Period", "Remaining", "Reset"} {
		name = "X-RateLimit-" + name
		value := r.header.Get(name)

		if _, err := strconv.ParseFloat(value, 64); err != nil {
			return "", fmt.Errorf("%s: expected a number in the header %s, got %.40q", r.request, name, value)
		}
	}

	return r.header.Get("X-RateLimit-Limit") + " requests in " + r.header.Get("X-RateLimit-Period") + " s", nil
}

// species reads the fields by which an origin compares its own data with the server's.
func (s Server) species(ctx context.Context) (string, error) {
	r, err := s.answer(ctx, "/info/species", nil)
	if err != nil {
		return "", err
	}

	var list struct {
		Species []struct {
			Name, Assembly  string
			Aliases, Groups []string
			Release         int
		}
	}
	if err := json.Unmarshal(r.body, &list); err != nil {
		return "", fmt.Errorf("%s: %w", r.request, err)
	}

	for _, species := range list.Species {
		hasNames := species.Name == human && slices.Contains(species.Aliases, "human")
		hasData := species.Assembly != "" && species.Release > 0 && slices.Contains(species.Groups, "core")

		if hasNames && hasData {
			return words.Count(len(list.Species), "species", "species"), nil
		}
	}
	return "", r.unexpected(human + " with aliases, assembly, release and groups")
}

func (s Server) unknownSpecies(ctx context.Context) (string, error) {
	r, err := s.ask(ctx, "/info/assembly/no_such_name", nil)
	if err != nil {
		return "", err
	}

	namesSpecies := strings.Contains(strings.ToLower(string(r.body)), "species")
	if r.status != http.StatusBadRequest || r.verdict.Failed() || !namesSpecies {
		return "", r.unexpected(`status 400 and the word "species"`)
	}
	return "", nil
}

func (s Server) unknownID(ctx context.Context) (string, error) {
	r, err := s.ask(ctx, "/lookup/id/"+unknown, nil)
	if err != nil {
		return "", err
	}

	isRejected := r.status == http.StatusBadRequest || r.status == http.StatusNotFound
	if !isRejected || r.verdict != verdict.Answer || !verdict.SaysNotFound(r.body) {
		return "", r.unexpected(`status 400 and words such as "not found"`)
	}
	return "", nil
}
