package leader

import (
	"context"
	"encoding/json"
	"io"
	"net/http"
	"time"

	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/transport/fetch"
	"mirrornet/pkg/util/singleflight"
	"mirrornet/pkg/util/ttlmap"
)

// This file asks a source what no poll has told: the catalogue of another node or of an origin that has just changed,
// and the species of a mirror. A client waits for that, so a result serves all requests for a pollInterval.

const (
	inquiryTimeout = pollInterval
	// catalogueKept is how long a source's last catalogue spares the node a download of the same one.
	catalogueKept = time.Hour
)

type inquiries struct {
	last       ttlmap.Map[downloaded] // by source
	catalogues sharedResults[*Version]
	species    sharedResults[[]apispec.Species]
}

// sharedResults lets all requests with the same key share one inquiry, even one that has failed.
type sharedResults[V any] struct {
	running singleflight.Group[string, V]
	recent  ttlmap.Map[V]
}

func (s *sharedResults[V]) get(key string, inquire func(context.Context) V) V {
	if result, isRecent := s.recent.Get(key, time.Now()); isRecent {
		return result
	}

	run := func(ctx context.Context, _ func(V) bool) (V, error) {
		ctx, cancel := context.WithTimeout(ctx, inquiryTimeout)
		defer cancel()

		result := inquire(ctx)
		s.recent.Put(key, result, time.Now().Add(pollInterval), time.Now())
		return result, nil
	}

	result, _, _ := s.running.Do(context.Background(), key, singleflight.Work[V]{Run: run}) // it cannot fail
	return result
}

// catalogueOf returns the catalogue of a source that has sent a response with the label got. The label is empty before
// a request. If the source does not send its catalogue, the result is its last one, or nil.
func (k *Keeper) catalogueOf(source fetch.Source, got label) *Version {
	polled := k.View().originStatus(source.Name)
	if polled.version.mayHaveProduced(got) {
		return polled.version
	}

	last, wasAsked := k.inquiries.last.Get(source.Name, time.Now())
	if !wasAsked {
		last = downloaded{version: polled.version, etag: polled.etag}
	}
	if got.fingerprint != "" && last.version.isProvenBy(got) {
		return last.version
	}

	return k.inquiries.catalogues.get(got.keyAt(source.Name), func(ctx context.Context) *Version {
		asked := origin{version: last.version, source: source, etag: last.etag}
		latest, err := k.download(ctx, asked, inquiryTimeout, nil)
		if err != nil {
			return last.version
		}

		k.inquiries.last.Put(source.Name, latest, time.Now().Add(catalogueKept), time.Now())
		return latest.version
	})
}

// speciesOf returns the names and assemblies in a source's /info/species, or nil. A mirror has that response in its
// cache after the first time.
func (k *Keeper) speciesOf(source fetch.Source) []apispec.Species {
	return k.inquiries.species.get(source.Name, func(ctx context.Context) (list []apispec.Species) {
		a, err := k.Fetcher.Do(ctx, []fetch.Source{source}, fetch.Request{Method: http.MethodGet,
			Target: "/info/species", Header: http.Header{"Accept": {apispec.JSON}}, Repeatable: true})
		if err != nil {
			return nil
		}
		defer a.Response.Body.Close()

		var body struct {
			Species []struct{ Name, Assembly string }
		}
		_ = json.NewDecoder(io.LimitReader(a.Response.Body, apispec.MaxBytes)).Decode(&body) // an error lists no species

		for _, s := range body.Species {
			list = append(list, apispec.Species{Name: s.Name, Assembly: s.Assembly})
		}
		return list
	})
}
