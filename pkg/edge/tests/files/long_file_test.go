package files_test

import (
	"net/http"
	"strings"
	"testing"
	"time"

	"mirrornet/pkg/cache/purge"
	"mirrornet/pkg/test/kit/race"
	"mirrornet/pkg/test/sim/edgetest"
	"mirrornet/pkg/test/sim/rig"
)

func TestLongBodyIsStoredOnDisk(t *testing.T) {
	for name, tc := range map[string]struct {
		path     string
		declared bool
	}{
		"endpoint, length unknown": {edgetest.LongThing, false},
		"outside the catalogue":    {edgetest.LongFile, true},
	} {
		rig.RunCase(t, name, func(t *testing.T, n *rig.Network) {
			s, rest := edgetest.NewFileScene(t, n, 64<<20), make(chan struct{})
			s.Offer("max-age=60", tc.declared, s.SendMost(rest))

			_, finishSlow := s.Begin(tc.path, 1)
			_, finishFast := s.Begin(tc.path, len(s.Text)-5)
			_, finishLate := s.Begin(tc.path, len(s.Text)-5)
			close(rest)
			finishFast()
			finishLate()
			finishSlow()
			s.AwaitStores(1)

			for _, c := range []struct {
				header []string
				status int
				want   []byte
			}{
				{[]string{"Range", "bytes=65530-65540", "If-Range", `"v1"`}, 206, s.Text[65530:65541]},
				{[]string{"Range", "bytes=0-9,-70000"}, 206, s.Text[len(s.Text)-70000:]},
				{[]string{"Range", "bytes=0-9", "If-Range", `"v0"`}, 200, s.Text},
				{[]string{"Range", "bytes=99999999-"}, 416, nil},
				{[]string{"If-None-Match", `"v1"`}, 304, nil},
			} {
				got := s.Get(tc.path, c.header...)
				if got.Err != nil || got.Status != c.status || !strings.Contains(got.Body, string(c.want)) {
					t.Errorf("%q: %d, %d bytes, %v", c.header, got.Status, len(got.Body), got.Err)
				}
			}
			if head := s.Open(s.NewRequest("HEAD", tc.path, nil)); head.ContentLength != int64(len(s.Text)) {
				t.Errorf("HEAD: %v", head)
			}
			s.Expect(1, 0, 0)

			n.Skip(2 * time.Minute)
			s.GetWhole(tc.path)
			if status := s.GetWhole(tc.path); !strings.Contains(status, "hit") {
				t.Errorf("after a 304: %s", status)
			}
			s.Expect(1, 0, 1)

			s.Purges.Purge(t.Context(), purge.Request{All: true})
			s.GetWhole(tc.path)
			s.Expect(2, 0, 1)
		})
	}
}

func TestLongBodyBeyondALimitIsStreamed(t *testing.T) {
	race.SkipCostly(t)

	for name, tc := range map[string]struct{ disk, maxObject int64 }{
		"half of the tier": {34 << 20, 0},
		"max_object":       {64 << 20, 17 << 20},
	} {
		for _, declared := range []bool{true, false} {
			rig.RunCase(t, name, func(t *testing.T, n *rig.Network) {
				s := edgetest.NewFileScene(t, n, tc.disk, func(c *rig.Config) { c.MaxObject = tc.maxObject })
				s.Offer("max-age=60", declared, s.SendAll)

				s.GetWhole(edgetest.LongThing)
				s.GetWhole(edgetest.LongThing)
				s.Expect(2, 0, 0)
				n.Await(func() bool { return s.CountFiles() == 0 })
			})
		}
	}
}

func TestSlowClientHoldsUpNobodyOnceTheFileIsFull(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		s, rest := edgetest.NewFileScene(t, n, 36<<20), make(chan struct{})
		s.Text = edgetest.Content(40 << 20)
		s.Offer("max-age=60", false, func(w http.ResponseWriter) {
			w.Write(s.Text[:17<<20])
			<-rest
			w.Write(s.Text[17<<20:])
		})

		_, finishFast := s.Begin(edgetest.LongThing, 17<<20-8192)
		_, finishSlow := s.Begin(edgetest.LongThing, 1)
		close(rest)
		finishFast()
		finishSlow()
		n.Await(func() bool { return s.CountFiles() == 0 })
	})
}

func TestLongDownloadResumesIntoItsFile(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		s := edgetest.NewFileScene(t, n, 64<<20)
		s.Offer("max-age=60", true, func(w http.ResponseWriter) {
			w.Write(s.Text[:3<<20+1])
			panic(http.ErrAbortHandler)
		})

		s.GetWhole(edgetest.LongFile)
		s.AwaitStores(1)
		s.GetWhole(edgetest.LongFile)
		s.Expect(1, 1, 0)
	})
}

func TestLongDownloadEndsWithItsLastClient(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		s := edgetest.NewFileScene(t, n, 64<<20)
		s.Offer("max-age=60", true, s.SendMost(nil))

		resp, _ := s.Begin(edgetest.LongFile, 1<<20)
		if s.CountFiles() != 1 {
			t.Error("the download has no file")
		}

		resp.Body.Close()
		n.Await(func() bool { return s.CountFiles() == 0 })
		s.Expect(1, 0, 0)
	})
}

func TestRangeOfALongBodyThatMissesIsPassedOn(t *testing.T) {
	for path, probes := range map[string]int32{edgetest.LongFile: 0, edgetest.LongThing: 1} {
		rig.Run(t, func(t *testing.T, n *rig.Network) {
			s := edgetest.NewFileScene(t, n, 64<<20)
			s.Offer("max-age=60", true, s.SendMost(nil))

			for range 2 {
				got := s.Get(path, "Range", "bytes=5-9")
				if got.Err != nil || got.Status != http.StatusPartialContent || got.Body != string(s.Text[5:10]) {
					t.Errorf("%s: %v, %v", path, got, got.Err)
				}
				n.Await(func() bool { return s.CountFiles() == 0 })
			}
			s.Expect(probes, 2, 0)
		})
	}
}

func TestStaleDownloadIsSharedAfterValidation(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		s, rest := edgetest.NewFileScene(t, n, 64<<20), make(chan struct{})
		s.Offer("no-cache", true, s.SendMost(rest))

		_, finishFirst := s.Begin(edgetest.LongFile, 1)
		_, finishSecond := s.Begin(edgetest.LongFile, 1)
		close(rest)
		finishFirst()
		finishSecond()
		s.Expect(1, 0, 1)
	})
}

func TestChangeInvalidatesALongBodyUnderAllHostnames(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		s := edgetest.NewFileScene(t, n, 64<<20)
		s.Offer("max-age=60", true, s.SendAll)
		s.GetWhole(edgetest.LongFile)
		s.AwaitStores(1)

		s.Origin.Handle(rig.Respond(200, "short"))
		if w := s.Do("HEAD", edgetest.LongFile, "", "Host", "rest.test"); !w.IsHit() {
			t.Errorf("under another hostname: %v", w.Header)
		}

		s.Do("PUT", edgetest.LongFile, "short", "Host", "rest.test")
		if got := s.Get(edgetest.LongFile); got.Body != "short" {
			t.Errorf("%d bytes after the change", len(got.Body))
		}
	})
}
