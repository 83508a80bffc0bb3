package mirror

import (
	"context"
	"time"

	"mirrornet/pkg/origin/upstream"
)

// speciesEvery is how often a mirror sees to its list of species. The store answers most of these requests.
const speciesEvery = time.Minute

// StoreSpecies is [upstream.Transport.StoreSpecies].
func (m *Mirror) StoreSpecies(ctx context.Context) { m.transport.StoreSpecies(ctx) }

// KeepSpecies keeps the list of species of each release stored, until ctx ends.
func (m *Mirror) KeepSpecies(ctx context.Context) error {
	newRelease := make(chan struct{}, 1)
	err := m.OnRelease(func(upstream.Release) error {
		select {
		case newRelease <- struct{}{}:
		default:
		}
		return nil
	})
	if err != nil {
		return err
	}

	tick := time.NewTicker(speciesEvery)
	defer tick.Stop()

	for {
		select {
		case <-newRelease:
		case <-tick.C:
		case <-ctx.Done():
			return nil
		}

		if m.Release().Name != "" { // a server without releases is of another API
			m.StoreSpecies(ctx)
		}
	}
}
