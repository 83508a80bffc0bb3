package purge_test

import (
	"context"
	"errors"
	"io"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"mirrornet/pkg/cache/purge"
)

func TestRequestsAtTheirLimits(t *testing.T) {
	longest := strings.Repeat("a", purge.MaxTagLength)
	heaviest := slices.Repeat([]string{longest}, purge.MaxBytes/purge.MaxTagLength)
	path := "/" + strings.Repeat("a", purge.MaxURLLength-1)

	for i, c := range []struct {
		request purge.Request
		want    int
	}{
		{tags(slices.Repeat([]string{"a"}, purge.MaxItems)...), 0},
		{tags(heaviest...), 0},
		{tags(append(heaviest, "a")...), 413},
		{tags(longest + "a"), 400},
		{tags("caf\xe9"), 400},
		{urls(path), 0},
		{urls(path + "a"), 400},
		{urls(""), 400},
		{prefixes(path), 0},
		{prefixes(path + "a"), 400},
		{prefixes(""), 400},
		{prefixes("/a?b"), 400},
		{prefixes("/a#b"), 400},
		{prefixes("/a%"), 400},
		{tags("a b"), 400},
	} {
		err := c.request.Validate()
		if (err == nil) != (c.want == 0) || (err != nil && purge.Status(err) != c.want) {
			t.Errorf("request %d: got %.100v, want status %d", i, err, c.want)
		}
	}

	if got := purge.Status(io.EOF); got != 503 {
		t.Errorf("another error has status %d", got)
	}
}

func TestOnlyTheQueryMarksAMessage(t *testing.T) {
	for target, want := range map[string]bool{"/-/healthz?purge": true, "/-/healthz": false, "/a?purge": false} {
		if purge.IsMessage(httptest.NewRequest("POST", target, nil)) != want {
			t.Errorf("%s: want %t", target, want)
		}
	}
}

func TestFaultyNodesDoNotConfirm(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newWires()
		a := w.add("a", "key", "b", "c", "d")
		w.add("b", "key")
		w.nodes["c"] = http.NotFoundHandler()

		d := w.add("d", "key")
		w.nodes["d"] = http.HandlerFunc(func(out http.ResponseWriter, r *http.Request) {
			d.ServeHTTP(out, r)
			io.WriteString(out, " ")
		})
		run(t, a)

		r := a.Purge(t.Context(), tags("x"))
		if !slices.Equal(r.Missing(), []string{"c", "d"}) || !strings.Contains(r.Nodes[2].Detail, "404") {
			t.Errorf("got %+v", r)
		}
		if got, want := a.Stats(), (purge.Stats{Unconfirmed: 2, Lost: 2}); got != want {
			t.Errorf("got %+v, want %+v", got, want)
		}
	})
}

func TestSilentGuestIsForgotten(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newWires()
		a, guest := w.add("a", "key"), w.add("guest", "key", "a")
		run(t, a)
		guest.Purge(t.Context(), tags("x"))
		w.cut.Store(true)

		for _, want := range []int{1, 0} {
			time.Sleep(6 * time.Second)
			if got := a.Stats().Lost; got != want {
				t.Errorf("%d nodes are lost, want %d", got, want)
			}
		}
	})
}

// sharedParts is a Storage in memory.
type sharedParts struct {
	sync.Map
	err error
}

func (s *sharedParts) Load(_ context.Context, part string) ([]byte, error) {
	value, _ := s.Map.Load(part)
	data, _ := value.([]byte)
	return data, s.err
}

func (s *sharedParts) Save(_ context.Context, part string, data []byte) error {
	s.Store(part, data)
	return s.err
}

func archiveIn(t *testing.T, folder, cache purge.Storage) (*purge.Network, *purge.Archive) {
	log := purge.NewLog(purge.LogConfig{Node: "a"})
	archive := purge.OpenArchive(t.Context(),
		purge.ArchiveConfig{Log: log, Folder: folder, Cache: cache, Logger: slog.New(slog.DiscardHandler)})
	return purge.New(purge.Config{Self: peer("a"), Log: log, Archive: archive}), archive
}

func TestArchiveFollowsAndRepairsTheCache(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		cache := new(sharedParts)
		reader, archive := archiveIn(t, nil, cache)
		writer, _ := archiveIn(t, nil, cache)
		go archive.Run(t.Context())

		writer.Purge(t.Context(), manyTags(2000)) // too many for the recent part
		time.Sleep(1500 * time.Millisecond)
		expect(t, reader, "", "id:7", purge.Hard)
		expect(t, reader, "", "other", purge.Valid)

		cache.Delete("purges-base")
		time.Sleep(30 * time.Second)
		restarted, _ := archiveIn(t, nil, cache)
		expect(t, restarted, "", "id:7", purge.Hard)
		expect(t, restarted, "", "other", purge.Valid)

		cache.Store("purges-base", []byte("damaged"))
		restarted, _ = archiveIn(t, nil, cache)
		expect(t, restarted, "", "other", purge.Hard)
	})
}

func TestUnreadableFolderDropsLastingResponses(t *testing.T) {
	folder := &sharedParts{err: errors.New("unreadable")}

	withCache, _ := archiveIn(t, folder, new(sharedParts))
	expect(t, withCache, "", "any", purge.Hard)

	alone, _ := archiveIn(t, folder, nil)
	r := alone.Purge(t.Context(), tags("x"))
	expect(t, alone, "", "any", purge.Valid)
	if !r.Complete() || r.Nodes[0].Detail == "" {
		t.Errorf("got %+v, want a confirmation with a warning", r)
	}
}

// A disk outlives memcached, so only the state folder makes up for a disk whose log lacks the purge.
func TestDiskWithAnOutdatedLog(t *testing.T) {
	for failure, confirmed := range map[error]bool{nil: true, io.ErrShortWrite: false} {
		folder, d := new(sharedParts), &diskTier{blobs: map[string][]byte{}}
		log := purge.NewLog(purge.LogConfig{Node: "a"})
		archive := purge.OpenArchive(t.Context(), purge.ArchiveConfig{Log: log, Folder: folder, Cache: new(sharedParts),
			Disk: d, Logger: slog.New(slog.DiscardHandler)})

		folder.err, d.readOnly = failure, true
		r := purge.New(purge.Config{Log: log, Archive: archive}).Purge(t.Context(), tags("x"))
		if r.Complete() != confirmed || (r.Nodes[0].Detail == "") != confirmed {
			t.Errorf("the folder's error is %v: got %+v", failure, r)
		}
	}
}
