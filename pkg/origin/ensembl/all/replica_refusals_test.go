package all_test

import (
	"context"
	"net/http"
	"reflect"
	"strings"
	"testing"

	"mirrornet/pkg/origin"
	"mirrornet/pkg/origin/ensembl"
	"mirrornet/pkg/origin/ensembl/all"
	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/protocol/header"
	"mirrornet/pkg/protocol/manifest"
	"mirrornet/pkg/test/kit/fixture"
	"mirrornet/pkg/test/kit/goldentest"
)

// carelessModule has endpoints that query the core database of ?of= late, or ignore the query's error.
func carelessModule() ensembl.Module {
	query := func(ctx context.Context, c ensembl.Call) error {
		species, _ := c.Genome.Resolve(c.Query.Get("of"))
		return species.Core().QueryRow(ctx, "SELECT 1 FROM {meta}").Scan(new(int))
	}

	late := func(_ context.Context, c ensembl.Call) (ensembl.Answer, error) {
		each := func(ctx context.Context, add func(string, any) error) error {
			if err := add("", strings.Repeat("A", 2<<20)); err != nil {
				return err
			}
			if err := query(ctx, c); err != nil {
				return err
			}
			return add("", "end")
		}
		return ensembl.Answer{Series: &ensembl.Series{Each: each}}, nil
	}

	empty := func(ctx context.Context, c ensembl.Call) (ensembl.Answer, error) {
		_ = query(ctx, c)
		return ensembl.Answer{Value: []string{}}, nil
	}

	unknown := func(ctx context.Context, c ensembl.Call) (ensembl.Answer, error) {
		return ensembl.Answer{}, ensembl.NotFound("not found: %v", query(ctx, c))
	}

	spec := func(name string) apispec.Endpoint {
		return apispec.Endpoint{ID: name, Method: http.MethodGet, Path: "/" + name, Formats: []string{apispec.JSON},
			Params: []apispec.Param{{Name: "of", In: apispec.InQuery, Type: apispec.String}}}
	}
	return ensembl.Module{Name: "careless", Endpoints: []ensembl.Endpoint{
		{Spec: spec("late"), Handle: late}, {Spec: spec("empty"), Handle: empty}, {Spec: spec("unknown"), Handle: unknown},
	}}
}

func TestReplicaRefusesOrForwardsWhatItLacks(t *testing.T) {
	source := birdFolder(t, "ab")
	dir := replicaOf(t, source, func(d manifest.Database) bool { return d.Owner == "avis_b" })
	cfg := origin.Config{Modules: append(all.Modules(), carelessModule()), Genome: fixture.Open(t, dir)}

	const (
		held    = "/sequence/region/avis_b/CM000001.1:1..4?content-type=text/plain"
		lacked  = "/sequence/region/avis_a/CM000000.1:1..4?content-type=text/plain"
		refused = "421 .*does not hold the database avis_a_core"
	)

	t.Run("alone", func(t *testing.T) {
		cfg := cfg
		cfg.Pull = func() (apispec.Pull, bool) { return apispec.Pull{Serial: 2, Done: 1, Total: 4}, true }
		replica := newOrigin(t, cfg)

		goldentest.CheckResponses(t, replica, map[string]string{
			held:   "200 ACGT",
			lacked: refused,

			"/info/species?content-type=application/json":    "200 .*avis_a",
			"/lookup/id/ENSG1?content-type=application/json": "400 .*not found",

			"/late?of=avis_a":    refused,
			"/empty?of=avis_a":   refused,
			"/unknown?of=avis_a": refused,
			"/unknown?of=avis_b": "404 ",
			"/-/status.json":     `200 .*"pull":{"serial":2,"bytes_done":1,"bytes_total":4}`,
		})

		long := goldentest.Get(replica, "/late?of=avis_b").Body.String()
		if long != `["`+strings.Repeat("A", 2<<20)+`","end"]` {
			t.Errorf("a long response has %d bytes: %.100s", len(long), long)
		}

		stream := question{http.MethodPost, "/vep/avis_a/region", "CM000000.1 1 1 A/T\n",
			map[string]string{"Accept": apispec.NDJSON}}
		if w := stream.ask(replica); w.Code != http.StatusMisdirectedRequest {
			t.Errorf("a stream gets %d %s", w.Code, w.Body)
		}

		progress := goldentest.Get(replica, apispec.WellKnown).Header().Get(header.Pull)
		if progress != "serial=2, done=1, total=4, failing=?0" {
			t.Errorf("the catalogue comes with the progress %q", progress)
		}

		want := &apispec.Published{Serial: 1, Databases: 2, Lacking: 1,
			Owners: []apispec.Holding{{Name: "avis_b", Aliases: []string{}, Holds: []string{"core"}}}}
		if got := replica.Catalogue().Published; !reflect.DeepEqual(got, want) {
			t.Errorf("the catalogue says %+v, want %+v", got, want)
		}
	})

	for name, c := range map[string]struct {
		upstream  string // its folder
		noForward []string
		want      string
	}{
		"with an upstream server":  {source, nil, "200 ACGT"},
		"with --no-forward":        {source, []string{"sequence"}, refused},
		"the upstream lacks a too": {birdFolder(t, "b"), nil, refused},
	} {
		t.Run(name, func(t *testing.T) {
			cfg := cfg
			cfg.NoForward = c.noForward
			cfg.Upstream = newOrigin(t, origin.Config{Modules: all.Modules(), Genome: fixture.Open(t, c.upstream)})

			replica := newOrigin(t, cfg)
			replica.SetFallbackRelease("115", "", nil)
			goldentest.CheckResponses(t, replica, map[string]string{lacked: c.want})

			if from := goldentest.Get(replica, held).Header().Get(header.Source); from != "local" {
				t.Errorf("a held species is answered by %q", from)
			}
		})
	}
}
