package files_test

import (
	"bytes"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"mirrornet/pkg/cache/purge"
	"mirrornet/pkg/test/kit/race"
	"mirrornet/pkg/test/sim/edgetest"
	"mirrornet/pkg/test/sim/rig"
)

// An invalidation is remembered only until the process ends, so an outdated download must not reach the disk.
func TestChangeUnderAnotherHostnameKeepsARunningDownloadFromTheDisk(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		s, rest := edgetest.NewFileScene(t, n, 64<<20), make(chan struct{})
		s.Offer("max-age=60", true, s.SendMost(rest))
		_, finish := s.Begin(edgetest.LongFile, 1<<20)

		s.Origin.Handle(rig.Respond(200, "short"))
		s.Do("PUT", edgetest.LongFile, "short", "Host", "rest.test")
		close(rest)
		finish()

		n.Await(func() bool { return s.CountFiles() == 0 || s.Disk.Stats().Stores > 0 })
		if s.CountFiles() != 0 {
			t.Error("the outdated body is stored")
		}
	})
}

func TestPurgeAppliesToALongBody(t *testing.T) {
	race.SkipCostly(t)

	for name, tc := range map[string]struct {
		request          purge.Request
		running          bool
		whole, unchanged int32
	}{
		"by URL":             {purge.Request{URLs: []string{edgetest.LongFile}}, false, 2, 0},
		"soft":               {purge.Request{Prefixes: []string{"/data/"}, Soft: true}, false, 1, 1},
		"by prefix, running": {purge.Request{Prefixes: []string{"/data/"}}, true, 2, 0},
		"soft, running":      {purge.Request{URLs: []string{edgetest.LongFile}, Soft: true}, true, 1, 1},
		"another prefix":     {purge.Request{Prefixes: []string{"/other/"}}, true, 1, 0},
	} {
		rig.RunCase(t, name, func(t *testing.T, n *rig.Network) {
			s, rest := edgetest.NewFileScene(t, n, 64<<20), make(chan struct{})
			s.Offer("max-age=60", true, s.SendMost(rest))
			_, finish := s.Begin(edgetest.LongFile, 1<<20)

			if tc.running {
				s.Purges.Purge(t.Context(), tc.request)
			}
			close(rest)
			finish()
			n.Await(func() bool { return s.CountFiles() == 0 || s.Disk.Stats().Stores > 0 })
			if !tc.running {
				s.Purges.Purge(t.Context(), tc.request)
			}

			s.GetWhole(edgetest.LongFile)
			s.Expect(tc.whole, 0, tc.unchanged)
		})
	}
}

func TestLongBodyOfOneClientIsNotGivenToAnother(t *testing.T) {
	for name, tc := range map[string]struct{ request, response []string }{
		"private":       {nil, []string{"Cache-Control", "private, max-age=60"}},
		"Vary":          {[]string{"X-Team", "a"}, []string{"Vary", "X-Team"}},
		"Vary: *":       {nil, []string{"Vary", "*"}},
		"Authorization": {[]string{"Authorization", "Bearer a"}, []string{"X-User", "a"}},
	} {
		rig.RunCase(t, name, func(t *testing.T, n *rig.Network) {
			s, rest := edgetest.NewFileScene(t, n, 64<<20, rig.NoCatalogue), make(chan struct{})
			s.Offer("max-age=60", true, func(w http.ResponseWriter) {
				w.Header().Set(tc.response[0], tc.response[1])
				s.SendMost(rest)(w)
			})

			resp := s.Open(s.NewRequest("GET", edgetest.LongFile, nil, tc.request...))

			s.Origin.Handle(rig.Respond(200, "other", "Cache-Control", "no-store"))
			askOther := func(when string) {
				w := s.Get(edgetest.LongFile, "Range", "bytes=0-")
				if !strings.HasPrefix(w.Body, "other") {
					t.Errorf("%s: %d with %d bytes", when, w.Status, len(w.Body))
				}
			}

			askOther("during the download")
			close(rest)
			if length, err := edgetest.ReadMatching(resp.Body, s.Text); err != nil || length != len(s.Text) {
				t.Errorf("the first client got %d bytes: %v", length, err)
			}
			askOther("after the download")
		})
	}
}

func TestLongBodyThatChangesBeforeItIsResumedIsAborted(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		s := edgetest.NewFileScene(t, n, 64<<20)
		s.Offer("max-age=60", true, func(w http.ResponseWriter) {
			s.Origin.Handle(func(w http.ResponseWriter, r *http.Request) {
				w.Header().Set("ETag", `"v2"`)
				http.ServeContent(w, r, "", time.Time{}, bytes.NewReader(make([]byte, len(s.Text))))
			})
			w.Write(s.Text[:3<<20])
			panic(http.ErrAbortHandler)
		})

		if got := s.Get(edgetest.LongFile); got.Err == nil || !bytes.HasPrefix(s.Text, []byte(got.Body)) {
			t.Errorf("%d bytes, %v", len(got.Body), got.Err)
		}
		n.Await(func() bool { return s.CountFiles() == 0 })
	})
}

func TestRunningDownloadsStayWithinTheTier(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		const limit = 48 << 20 // for two of the bodies
		s, rest := edgetest.NewFileScene(t, n, limit), make(chan struct{})
		s.Offer("max-age=60", true, s.SendMost(rest))

		var finishes []func()
		for _, path := range []string{"/data/a", "/data/b", "/data/c"} {
			_, finish := s.Begin(path, len(s.Text)-5)
			finishes = append(finishes, finish)
		}

		var used int64
		files, _ := filepath.Glob(filepath.Join(s.Dir, "*", "*", "*"))
		for _, file := range files {
			if info, err := os.Stat(file); err == nil {
				used += info.Size()
			}
		}
		if used > limit || used < int64(len(s.Text)) {
			t.Errorf("the files take %d of %d bytes", used, limit)
		}

		close(rest)
		for _, finish := range finishes {
			finish()
		}
	})
}
