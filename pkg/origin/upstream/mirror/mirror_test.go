package mirror

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"mirrornet/pkg/cache/store"
	"mirrornet/pkg/cache/store/disk"
	"mirrornet/pkg/origin/upstream"
	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/test/sim/standin"
)

func TestParseURL(t *testing.T) {
	for raw, want := range map[string]string{
		"HTTPS://Rest.Test:443/a//": "https://rest.test/a", "http://a.test:80": "http://a.test",
		"http://a.test:443": "http://a.test:443", "https://a.test:8443/": "https://a.test:8443",
		"http://a.test/?x": "<nil>", "ftp://a.test": "<nil>", "a.test": "<nil>", "http://:80": "<nil>",
	} {
		if got, _ := ParseURL(raw); fmt.Sprint(got) != want {
			t.Errorf("%s: %v, want %s", raw, got, want)
		}
	}
}

func TestOrderOfReleases(t *testing.T) {
	want := releases{{}, {Name: "99"}, {Name: "115"}, {Name: "115", Data: "sample"}, {Name: "116"},
		{Name: "115", Generation: 1}}

	var got releases
	for _, i := range []int{4, 5, 3, 1, 2, 0, 4} {
		got.add(want[i])
	}

	last, _ := got.find("115")
	if fmt.Sprintf("%#v", got) != fmt.Sprintf("%#v", want) || last.Generation != 1 || got.String() != "99, 115, 116" {
		t.Errorf("%#v", got)
	}
}

func TestListenersHearOfEachRelease(t *testing.T) {
	inRig(t, func(r *rig) {
		r.server.SetState(standin.Down)
		m, err := r.open(Config{})
		r.must(err)
		defer m.Close()

		var heard []string
		refusal := errors.New("refused")
		r.must(m.OnRelease(func(release upstream.Release) error {
			heard = append(heard, release.Name)
			return map[string]error{"116": refusal}[release.Name]
		}))
		wasPending := m.ReleasePending()

		r.server.SetState(standin.Up)
		time.AfterFunc(30*time.Second, func() { r.setRelease(116) })
		err = m.Follow(context.Background())
		synctest.Wait()

		if err != refusal || !wasPending || m.ReleasePending() || !slices.Equal(heard, []string{"115", "116"}) {
			t.Errorf("heard %v, and ended with %v; pending at first: %v", heard, err, wasPending)
		}
	})
}

func TestFolderRemembersTheReleasesOfSingleSpecies(t *testing.T) {
	inRig(t, func(r *rig) {
		r.start(Config{})
		r.want("A", "115")
		r.mirror.setRelease(upstream.Release{Name: "115", Others: []string{"62"}})

		r.start(Config{Offline: true})
		status := r.mirror.Status()
		if others := r.mirror.Release().Others; !slices.Equal(others, []string{"62"}) || r.mirror.Host() != "" {
			t.Errorf("the other releases are %v", others)
		}
		if status.State != apispec.UpstreamOffline || status.StoredAnswers != 1 || status.StoredBytes < 100 {
			t.Errorf("%+v", status)
		}
	})
}

func TestOfflineMirrorNeedsAFilledFolder(t *testing.T) {
	inRig(t, func(r *rig) {
		r.must(os.Mkdir(r.dir, 0o700))
		for _, text := range []string{`{"upstream":"https://a.test"}`, `{"version":1,"upstream":"a"}`} {
			r.must(os.WriteFile(filepath.Join(r.dir, mirrorFile), []byte(text), 0o644))
			if _, err := r.open(Config{Offline: true}); err == nil {
				t.Errorf("opened with %s", text)
			}
		}
	})
}

func TestFolderOfTwoServersNeedsUpstream(t *testing.T) {
	diskTier, err := disk.Open(disk.Config{Dir: t.TempDir(), Synchronous: true})
	if err != nil {
		t.Fatal(err)
	}
	defer diskTier.Close()

	for _, key := range []string{`m1 a.test/x "115" "" 0 GET /`, `m1 b.test "116" "d" 2 GET /`, "other"} {
		diskTier.Put(t.Context(), &store.Response{Key: key, Status: 200, Body: store.NewBody([]byte("{}"))}, time.Hour)
	}

	if err := new(contents).readKeys(t.Context(), diskTier); !strings.Contains(fmt.Sprint(err), "a.test/x and b.test") {
		t.Errorf("without a server: %v", err)
	}
	held := contents{server: &url.URL{Host: "b.test"}}
	if err := held.readKeys(t.Context(), diskTier); err != nil || fmt.Sprint(held.releases.latest()) != "{116 d [] 2}" {
		t.Errorf("%#v, %v", held.releases, err)
	}
}

func TestMirrorOfAPathWithoutAFolder(t *testing.T) {
	inRig(t, func(r *rig) {
		index, err := catalogue()
		r.must(err)

		var prefix string
		m, err := Open(context.Background(), Config{URL: serverURL + "/rest/",
			Upstream: upstream.Config{Base: r.server, Catalogue: index, Logger: slog.New(slog.DiscardHandler)},
			NewTransport: func(c upstream.Config) *upstream.Transport {
				prefix, c.Prefix = c.Prefix, "" // the rig's server has none
				return upstream.New(c)
			}})
		r.must(err)
		defer m.Close()

		ask(m, "", "A")
		synctest.Wait()
		if status := m.Status(); prefix != "/rest" || status.StoredAnswers != 1 || status.StoredBytes < 100 {
			t.Errorf("the prefix is %q: %+v", prefix, status)
		}
	})
}

func TestPinnedReleaseWithoutResponsesStaysOutOfTheFolder(t *testing.T) {
	inRig(t, func(r *rig) {
		r.start(Config{Pinned: "120"})
		r.mirror.setRelease(upstream.Release{Name: "120"})
		r.shutDown()

		if found, err := readIndex(r.dir); err != nil || len(found.all()) > 0 {
			t.Errorf("the folder has the releases %s, %v", found.all(), err)
		}
	})
}
