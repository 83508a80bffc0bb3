package coverage

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strings"

	"mirrornet/pkg/genome/genomedb"
)

// Get returns the JSON response of the server with the complete data.
type Get func(ctx context.Context, target string) (status int, body []byte)

// Survey asks which of genome's species the complete data has. It returns [Complete.Species] and [Complete.Absent].
// In an outage, a mirror must have stored /info/species, or nothing tells whether its answers fit the local release.
//
// isDownloaded means that genome gains dumps of the server's release, also in an outage. Such a dump fits the server's
// data without a question, unless it is of human, which has two assemblies in each release.
func Survey(
	ctx context.Context, get Get, genome *genomedb.Registry, isDownloaded bool,
) (map[string]Species, map[string]bool, error) {
	known, absent := map[string]Species{}, map[string]bool{}

	isOfServersDumps := func(s *genomedb.Species) bool { return isDownloaded && !s.Core().FromAnnotation() }
	needsList := func(s *genomedb.Species) bool { return known[s.Name].Name == "" && !isOfServersDumps(s) }

	for _, target := range speciesLists(genome) {
		// A mirror may have stored only the first list. That will do if it has each species.
		err := readList(ctx, get, target, known)
		if err != nil && slices.ContainsFunc(genome.Species(), needsList) {
			return nil, nil, err
		}
	}
	hasList := len(known) > 0

	for _, s := range genome.Species() {
		if _, listed := known[s.Name]; listed {
			continue
		}

		other, exists, err := probe(ctx, get, s.Name)
		mayBeOtherAssembly := s.Name == "homo_sapiens" && !hasList

		switch {
		case err != nil && isOfServersDumps(s) && !mayBeOtherAssembly:
			known[s.Name] = Species{Name: s.Name}
		case err != nil && !s.Core().FromAnnotation():
			return nil, nil, err
		case exists:
			known[s.Name] = other
		default: // caches do not keep "unknown species" through an outage, so an unlisted genome from files counts too
			absent[s.Name] = true
		}
	}
	return known, absent, nil
}

// speciesLists returns the targets that list the divisions of genome's species.
func speciesLists(genome *genomedb.Registry) []string {
	targets := []string{"/info/species"}

	for _, s := range genome.Species() {
		target := "/info/species?division=" + url.QueryEscape(s.Division)
		if s.Division != "EnsemblVertebrates" && !slices.Contains(targets, target) {
			targets = append(targets, target)
		}
	}
	return targets
}

// readList adds the species of one list to known.
func readList(ctx context.Context, get Get, target string, known map[string]Species) error {
	status, body := get(ctx, target)
	if status == http.StatusNotFound { // the server has no such endpoint
		return nil
	}

	var list struct{ Species []Species }
	if err := decode(target, status, body, &list); err != nil {
		return err
	}

	for _, s := range list.Species {
		for _, alias := range s.Aliases {
			alias = strings.ToLower(alias)
			if _, taken := known[alias]; !taken {
				known[alias] = s
			}
		}
		known[strings.ToLower(s.Name)] = s
	}
	return nil
}

// probe asks for a species that is in none of the lists. It may belong to another division.
func probe(ctx context.Context, get Get, name string) (s Species, exists bool, err error) {
	target := "/info/assembly/" + url.PathEscape(name)
	status, body := get(ctx, target)

	switch {
	case status == http.StatusBadRequest && strings.Contains(strings.ToLower(string(body)), "species"):
		return s, false, nil
	case status == http.StatusNotFound:
		return Species{Name: name}, true, nil
	}

	var assembly struct {
		Version string `json:"default_coord_system_version"`
	}
	if err := decode(target, status, body, &assembly); err != nil {
		return s, false, err
	}
	return Species{Name: name, Assembly: assembly.Version}, true, nil
}

func decode(target string, status int, body []byte, into any) error {
	if status != http.StatusOK {
		return fmt.Errorf("GET %s: status %d", target, status)
	}
	if err := json.Unmarshal(body, into); err != nil {
		return fmt.Errorf("GET %s: %w", target, err)
	}
	return nil
}
