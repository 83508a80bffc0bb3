//go:build linux

package soak

import (
	"fmt"
	"net/url"
	"time"

	"mirrornet/pkg/test/e2e/soak/checker"
)

// mirrorFill is a number of long sequences that overfills a mirror's memory tier, a quarter of its --memory.
const mirrorFill = 150

// backlogDrains is the time that an origin gets for the requests that have queued during a long fault.
const backlogDrains = 30 * time.Second

// fillOrigins fills the caches of the origins that keep both their process and their data. The load would take hours
// for that, and a cache that fills looks like a leak. The edges' caches are small enough to fill in the first minutes.
func (s *soak) fillOrigins() error {
	lasting := hostsWhere(func(h host) bool { return h.role == origin && h.survivor && h.dataset != checker.Default })

	return inParallel(lasting, s.fill)
}

// refillAfter fills the lasting genome caches again after a long fault of their origin. The queued requests arrive all
// at once, and the origin gives them the memory of its caches.
func (s *soak) refillAfter(f fault) error {
	keepsGenomes := f.target.survivor && f.target.dataset == checker.Pinned
	if !keepsGenomes || f.length != longFault || !pause(s.ctx, backlogDrains) {
		return nil
	}

	p := s.processes[f.target.name]
	p.faulty.Lock()
	defer p.faulty.Unlock()

	s.journalf("begin: refill of %s", p.name)
	defer s.journalf("end: refill of %s", p.name)

	return s.fill(f.target)
}

func (s *soak) fill(h host) error {
	targets := s.everyGene()
	if h.dataset == checker.Mirror {
		targets = s.longSequences()
	}

	for _, target := range targets {
		_, err := s.get("http://" + h.address() + target + "?content-type=application/json")
		if err != nil {
			return fmt.Errorf("filling %s: %w", h.name, err)
		}
	}
	return nil
}

// everyGene returns targets that make an origin read all genes, with their models and their DNA.
func (s *soak) everyGene() (targets []string) {
	for _, species := range s.genomes {
		for _, g := range species.genes {
			middle := (g.start + g.end) / 2
			targets = append(targets,
				"/lookup/id/"+url.PathEscape(g.id),
				fmt.Sprintf("/vep/%s/region/%s:%d-%[3]d/-", species.species, g.chromosome, middle))
		}
	}
	return targets
}

// longSequences returns distinct targets for nearly all of the longest chromosome.
func (s *soak) longSequences() (targets []string) {
	for i := range mirrorFill {
		targets = append(targets, s.genomes[0].longSequence(1+i))
	}
	return targets
}
