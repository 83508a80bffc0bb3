package cachekeys

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"mirrornet/pkg/edge/topology"
	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/load"
	"mirrornet/pkg/origin"
	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/protocol/header"
	"mirrornet/pkg/test/kit/fixture"
	"mirrornet/pkg/test/kit/pools"
	"mirrornet/pkg/test/sim/rig"
)

// A version is the data of an origin. Its genes are called human1, human2, mouse1 and mouse2. Their symbols are the
// version's name, so each answer shows where it comes from.
type version struct {
	name, human, mouse string // the latter two are assemblies
	release            int
}

var (
	inUse        = version{"SYM_in_use", "GRCh38.p14", "GRCm39", 110}
	otherMouse   = version{"SYM_other_mouse", "grch38.p13", "GRCm38", 110}
	olderMouse   = version{"SYM_older_mouse", "GRCh38", "GRCm38", 109}
	laterRelease = version{"SYM_later", "GRCh38", "GRCm40", 111}

	versionName = regexp.MustCompile(`SYM_[a-z_]+`)
)

func (v version) load(t *testing.T) *genomedb.Registry { return v.loadWithMouseOf(t, v.release) }

func (v version) loadWithMouseOf(t *testing.T, release int) *genomedb.Registry {
	releases := map[string]int{"human": v.release, "mouse": release}

	dir := t.TempDir()
	db, gtf, fasta := dir+"/data/", filepath.Join(dir, "genes.gtf"), filepath.Join(dir, "genome.fa")
	must(t, os.WriteFile(fasta, []byte(">7\nTTTTTTTTTTATGGCTAAATAATTTTTTTT\n"), 0o644))

	for _, s := range []struct{ name, id, assembly string }{
		{"homo_sapiens", "human", v.human}, {"mus_musculus", "mouse", v.mouse},
	} {
		const line = "7\tx\texon\t11\t22\t.\t+\t.\tgene_id \"%s%d\"; transcript_id \"t%[1]s%[2]d\"; gene_name \"%s\";\n"
		must(t, os.WriteFile(gtf, []byte(fmt.Sprintf(line, s.id, 1, v.name)+fmt.Sprintf(line, s.id, 2, v.name)), 0o644))

		_, err := load.Genome(t.Context(), load.GenomeConfig{DB: db, Annotation: gtf, FASTA: fasta, Species: s.name,
			Assembly: s.assembly, Release: releases[s.id]})
		must(t, err)
	}
	return fixture.Open(t, db)
}

func (v version) origin(t *testing.T) *origin.Handler {
	t.Cleanup(pools.Empty) // the origin sends zstd
	return newBatchOrigin(t, origin.Config{Genome: v.load(t)}, "info")
}

// mirror returns a mirror of the version. Like Ensembl's server, its upstream names no fingerprints and tags.
func (v version) mirror(t *testing.T, host string) *origin.Handler {
	real := v.origin(t)

	upstream := func(w http.ResponseWriter, r *http.Request) {
		r.Header.Del("Mirror-Elements")
		real.ServeHTTP(unlabelled{w}, r)
	}
	return newBatchOrigin(t, origin.Config{Upstream: http.HandlerFunc(upstream), UpstreamHost: host,
		Release: fmt.Sprint(v.release)}, "info")
}

type unlabelled struct{ http.ResponseWriter }

func (w unlabelled) WriteHeader(status int) {
	w.Header().Del(header.Fingerprint)
	w.Header().Del("Cache-Tag")
	w.ResponseWriter.WriteHeader(status)
}

// wantVersion checks that a response comes from one version alone. The zero version stands for status 503.
func wantVersion(t *testing.T, request string, got *rig.Response, want version) {
	t.Helper()

	names := slices.Compact(versionName.FindAllString(got.Body, -1))
	if want == (version{}) && got.Status == http.StatusServiceUnavailable {
		return
	}
	if !isWhole(got) || strings.Join(names, " ") != want.name {
		t.Errorf("%s: got %v with %v, want %q", request, got, names, want.name)
	}
}

// wantSpecies checks each way to ask for a species, whose IDs begin with prefix.
func wantSpecies(t *testing.T, e *rig.Edge, species, prefix string, want version, refusesBatch bool) {
	t.Helper()

	upload := e.Post("/vep/"+species+"/region", "7 12 . T C\n", "Accept", apispec.NDJSON, "Content-Type", apispec.Plain)
	wantVersion(t, "an upload for "+species, upload, want)
	wantVersion(t, "an ID of "+species, call(e.Caller, "/lookup/id/"+prefix+"1", ""), want)
	wantVersion(t, "a variant of "+species, call(e.Caller, "/vep/"+species+"/region/7:12/C", ""), want)

	if refusesBatch {
		want = version{}
	}
	wantVersion(t, "a batch of "+species, call(e.Caller, "/lookup/id", idList(prefix+"1", prefix+"2")), want)
}

func TestNoFailureChangesTheAssembly(t *testing.T) {
	var refused version

	// Each situation gives a node whose origin "own" has the data in use. The origin "other" has another version.
	type situation func(t *testing.T, n *rig.Network) *rig.Edge

	standby := func(t *testing.T, n *rig.Network) *rig.Edge {
		e := n.Edge("asia-1", rig.Probing, rig.Origins("own", "other"))
		time.Sleep(8 * time.Second)
		n.Server("own").Kill()
		return e
	}
	regions := func(n *rig.Network, drains func() map[string]string) *rig.Edge {
		n.Edge("europe-1", rig.Probing, rig.Origins("other"))
		e := n.Edge("asia-1", rig.Probing, rig.Origins("own"), func(c *rig.Config) { c.Drains = drains })
		time.Sleep(8 * time.Second)
		return e
	}
	outage := func(t *testing.T, n *rig.Network) *rig.Edge {
		e := regions(n, func() map[string]string { return nil })
		n.Server("own").Kill()
		return e
	}
	drain := func(t *testing.T, n *rig.Network) *rig.Edge {
		return regions(n, func() map[string]string { return map[string]string{"region asia": "repairs"} })
	}

	for name, c := range map[string]struct {
		situation    situation
		other        version
		human, mouse version
		refusesBatch bool // a miss takes no elements with other data from another node
	}{
		"a standby":                        {standby, otherMouse, otherMouse, refused, false},
		"a standby with a later release":   {standby, laterRelease, laterRelease, laterRelease, false},
		"another region":                   {outage, otherMouse, otherMouse, refused, true},
		"a region with a later release":    {outage, laterRelease, laterRelease, laterRelease, true},
		"a drain":                          {drain, otherMouse, otherMouse, inUse, false},
		"a drain towards an older release": {drain, olderMouse, olderMouse, inUse, false},
		"a drain towards a later release":  {drain, laterRelease, laterRelease, laterRelease, false},
	} {
		rig.RunCase(t, name, func(t *testing.T, n *rig.Network) {
			n.Publish(nil)
			n.Server("own").Handle(inUse.origin(t).ServeHTTP)
			n.Server("other").Handle(c.other.origin(t).ServeHTTP)

			e := c.situation(t, n)
			time.Sleep(15 * time.Second)

			wantSpecies(t, e, "homo_sapiens", "human", c.human, c.refusesBatch)
			wantSpecies(t, e, "mus_musculus", "mouse", c.mouse, c.refusesBatch)
			if got := call(e.Caller, "/info/ping", ""); !isWhole(got) {
				t.Errorf("a ping: got %v, want 200", got)
			}
		})
	}
}

// startWithStandby returns a node whose leading origin fails each request of a client, once fails is set.
func startWithStandby(n *rig.Network, leading, standby http.Handler) (e *rig.Edge, fails *atomic.Bool) {
	fails = new(atomic.Bool)

	n.Publish(nil)
	n.Server("other").Handle(standby.ServeHTTP)
	n.Server("own").Handle(func(w http.ResponseWriter, r *http.Request) {
		if fails.Load() && r.URL.Path != apispec.WellKnown {
			rig.Abort(w, r)
			return
		}
		leading.ServeHTTP(w, r)
	})

	e = n.Edge("asia-1", rig.Origins("own", "other"))
	time.Sleep(8 * time.Second)
	return e, fails
}

func TestBatchHasOneVersion(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		e, fails := startWithStandby(n, inUse.origin(t), otherMouse.origin(t))
		batch := func(want version, ids ...string) {
			t.Helper()
			wantVersion(t, fmt.Sprint(ids), call(e.Caller, "/lookup/id", idList(ids...)), want)
		}

		batch(inUse, "human1", "mouse1")
		fails.Store(true)

		batch(otherMouse, "human1", "human2")
		batch(version{}, "mouse1", "mouse2")
		batch(inUse, "mouse1", "human1")
	})
}

// The standby changes between two polls, so its last catalogue has the assembly in use.
func TestStandbyThatHasJustGotAnotherAssembly(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		standby := inUse.origin(t)
		e, fails := startWithStandby(n, inUse.origin(t), standby)

		_, err := standby.Switch(t.Context(), otherMouse.load(t))
		must(t, err)
		fails.Store(true)

		wantVersion(t, "a batch", call(e.Caller, "/lookup/id", idList("mouse1", "mouse2")), version{})
	})
}

func TestMirrorAsStandbyKeepsTheAssembly(t *testing.T) {
	grch37 := version{"SYM_old_human", "GRCh37", "GRCm39", 110}
	const human, mouse = "/vep/homo_sapiens/region/7:12/C", "/vep/mus_musculus/region/7:12/C"

	rig.RunCase(t, "beside local data", func(t *testing.T, n *rig.Network) {
		e, fails := startWithStandby(n, inUse.origin(t), grch37.mirror(t, "rest.example.org"))
		fails.Store(true)

		wantVersion(t, human, call(e.Caller, human, ""), version{})
		wantVersion(t, "an ID", call(e.Caller, "/lookup/id/human1", ""), version{})
		wantVersion(t, mouse, call(e.Caller, mouse, ""), grch37)
	})

	rig.RunCase(t, "beside a mirror of the same release", func(t *testing.T, n *rig.Network) {
		e, _ := startWithStandby(n, inUse.mirror(t, "rest.ensembl.org"), grch37.mirror(t, "grch37.rest.ensembl.org"))
		n.Server("own").Kill()
		time.Sleep(15 * time.Second)

		wantVersion(t, human, call(e.Caller, human, ""), version{})
		wantVersion(t, "a batch", call(e.Caller, "/lookup/id", idList("human1", "human2")), version{})
	})
}

func TestHostnameBelowTheCanonicalOneGetsItsData(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		addOrigin(t, n, inUse.origin(t))
		e := n.Edge("europe-1")
		e.ChangeMember("europe-1", func(m *topology.Member) { m.Advertise = "http://e12.rest.test:8080" })

		for host, want := range map[string]int{
			"grch37.rest.test": http.StatusMisdirectedRequest, "E99.rest.test.:8080": http.StatusMisdirectedRequest,
			"e110.rest.test": http.StatusOK, "www.rest.test": http.StatusOK, "e12.rest.test": http.StatusOK,
			"e99.lab.rest.test": http.StatusOK, "grch37.example.org": http.StatusOK, "e99": http.StatusOK,
		} {
			if got := call(e.Caller, "/lookup/id/human1", "", "Host", host); got.Status != want {
				t.Errorf("%s: got %v, want %d", host, got, want)
			}
			if got := e.Get("/-/healthz", "Host", host); got.Status != http.StatusOK {
				t.Errorf("the node's health at %s: got %v, want 200", host, got)
			}
		}
	})
}

func TestPinnedHostnameAtANodeWithoutACatalogue(t *testing.T) {
	for name, c := range map[string]struct {
		delay time.Duration // of the catalogue
		lacks bool
		want  int
	}{
		"it is slow":  {delay: 3 * time.Second, want: http.StatusMisdirectedRequest},
		"it hangs":    {delay: time.Hour, want: http.StatusServiceUnavailable},
		"it has none": {lacks: true, want: http.StatusOK},
	} {
		rig.RunCase(t, name, func(t *testing.T, n *rig.Network) {
			h := inUse.origin(t)

			n.Publish(nil)
			n.Server("own").Handle(func(w http.ResponseWriter, r *http.Request) {
				if r.URL.Path == apispec.WellKnown && c.lacks {
					http.NotFound(w, r)
					return
				}
				if r.URL.Path == apispec.WellKnown {
					rig.Pause(r, c.delay)
				}
				h.ServeHTTP(w, r)
			})

			e := n.Edge("asia-1", rig.Origins("own"))
			if got := call(e.Caller, "/lookup/id/human1", "", "Host", "grch37.rest.ensembl.org"); got.Status != c.want {
				t.Errorf("got %v, want %d", got, c.want)
			}
		})
	}
}

func TestPinnedHostnameBesideASpeciesOfAnotherRelease(t *testing.T) {
	const e110, grch37 = "e110.rest.ensembl.org", "grch37.rest.ensembl.org"
	const answered, refused = http.StatusOK, http.StatusMisdirectedRequest

	for human, cases := range map[string][]struct {
		host, target, body string
		want               int
	}{
		"GRCh38": {
			{e110, "/info/ping", "", answered},
			{e110, "/lookup/id/human1", "", answered},
			{e110, "/sequence/id/human1", "", answered},
			{e110, "/lookup/id", idList("human1", "human2"), answered},
			{e110, "/lookup/id/mouse1", "", refused},
			{e110, "/sequence/id/mouse1", "", refused},
			{e110, "/lookup/id", idList("human1", "mouse1"), refused},
			{e110, "/sequence/id", idList("human1", "mouse1"), refused},
			{grch37, "/lookup/id/human1", "", refused},
		},
		"GRCh37": {{grch37, "/lookup/id/human1", "", answered}, {grch37, "/info/ping", "", answered}},
	} {
		rig.RunCase(t, human, func(t *testing.T, n *rig.Network) {
			t.Cleanup(pools.Empty)
			genome := version{"SYM_mixed", human, "GRCm39", 110}.loadWithMouseOf(t, 1)
			h := newBatchOrigin(t, origin.Config{Genome: genome}, "info")
			addOrigin(t, n, h)
			e := n.Edge("europe-1")

			for _, c := range cases {
				r := httptest.NewRequest(http.MethodGet, c.target, strings.NewReader(c.body))
				if c.body != "" {
					r.Method = http.MethodPost
				}
				r.Host = c.host
				r.Header.Set("Content-Type", apispec.JSON)

				w := httptest.NewRecorder()
				if h.ServeHTTP(w, r); w.Code != c.want {
					t.Errorf("origin: %v: got %d %s", c, w.Code, w.Body)
				}

				// A miss, hits, and then the fast path.
				for range 5 {
					got := call(e.Caller, c.target, c.body, "Host", c.host)
					if got.Status != c.want || (c.want == refused && versionName.MatchString(got.Body)) {
						t.Errorf("edge: %v: got %v", c, got)
					}
				}
			}
		})
	}
}

func TestCatalogueTellsWhichSpeciesIsOnlyLocal(t *testing.T) {
	h := newBatchOrigin(t, origin.Config{Genome: inUse.loadWithMouseOf(t, 1), Upstream: inUse.origin(t)}, "info")
	h.SetFallbackRelease(fmt.Sprint(inUse.release), "", nil)

	for name, want := range map[string]bool{"homo_sapiens": false, "mus_musculus": true} {
		if got, isListed := apispec.FindSpecies(h.Catalogue().LocalSpecies, name); !isListed || got.OnlyLocal != want {
			t.Errorf("%s: got %+v, want only local: %t", name, got, want)
		}
	}
}
