package files_test

import (
	"fmt"
	"testing"
	"time"

	"mirrornet/pkg/test/sim/edgetest"
	"mirrornet/pkg/test/sim/rig"
)

// restOf returns the fields with which wget, aria2 and rclone continue a response.
func restOf(cut *rig.Response) []string {
	return []string{"Range", fmt.Sprintf("bytes=%d-", len(cut.Body))}
}

func TestFilesRefuseTheRestOfAnotherVersion(t *testing.T) {
	for name, c := range map[string]struct {
		option  rig.Option
		fields  []string
		newSize int
	}{
		"whole":           {newSize: 12 << 20},
		"resumed":         {newSize: 12 << 20, fields: []string{"Range", "bytes=1-"}},
		"without a store": {newSize: 12 << 20, option: withoutFileStore},
		"shorter":         {newSize: edgetest.ShortFile},
	} {
		rig.RunCase(t, name, func(t *testing.T, n *rig.Network) {
			s := edgetest.NewMirroredSite(t, n, edgetest.LargeFile)
			e := s.Edge("europe-1", c.option)

			done := beginDownload(e, edgetest.MirroredFile, c.fields...)
			replaceAndRestart(s)
			cut := <-done
			time.Sleep(time.Second)
			s.Size = c.newSize

			for _, step := range []string{"the retry", "beside a new download", "the next morning"} {
				if step == "the next morning" {
					n.Skip(23 * time.Hour)
				}
				if got := e.Get(edgetest.MirroredFile, restOf(cut)...); cut.Err == nil || (got.Status != 409 && got.Err == nil) {
					t.Errorf("%s: got %d after %v, want 409", step, got.Status, cut.Err)
				}
				s.Want("from the start", e.Get(edgetest.MirroredFile))
			}

			s.Want("with If-Range", e.Get(edgetest.MirroredFile, "Range", "bytes=5-9", "If-Range", `"v0"`))
			other := e.From(rig.Japan.String()).Get(edgetest.MirroredFile, "Range", "bytes=5-9")
			n.Skip(20 * time.Second)
			later := e.Get(edgetest.MirroredFile, "Range", "bytes=5-9")
			if want := s.Content()[5:10]; other.Body != want || later.Body != want {
				t.Errorf("another client got %v, and a later range %v; want the new bytes", other, later)
			}
		})
	}
}

func TestFilesGiveSegmentsOfOneVersion(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		s := edgetest.NewMirroredSite(t, n, edgetest.ShortFile)
		e := s.Edge("europe-1", withoutFileStore)

		e.Get(edgetest.MirroredFile)
		if got := e.Get(edgetest.MirroredFile, "Range", fmt.Sprintf("bytes=%d-", edgetest.ShortFile)); got.Status != 416 {
			t.Errorf("the rest of a complete file: got %v, want 416", got)
		}
		s.Version.Add(1)

		for i, want := range []int{409, 206} {
			if got := e.Get(edgetest.MirroredFile, "Range", "bytes=500-"); got.Status != want {
				t.Errorf("after %d minutes: got %v, want %d", i, got, want)
			}
			n.Skip(time.Minute)
		}
	})
}

func TestFilesResumeAfterAnOutage(t *testing.T) {
	if testing.Short() {
		t.Skip("size: a long file through several regions")
	}

	rig.Run(t, func(t *testing.T, n *rig.Network) {
		s := edgetest.NewMirroredSite(t, n, edgetest.LargeFile)
		_, asia := s.TwoRegions()

		done := beginDownload(asia, edgetest.MirroredFile)
		s.Kill()
		cut := <-done
		if got := asia.Get(edgetest.MirroredFile, restOf(cut)...); cut.Err == nil || (got.Status < 500 && got.Err == nil) {
			t.Errorf("in the outage: got %v and %v, want two errors", cut, got)
		}

		s.Handle(s.ServeFile)
		time.Sleep(time.Minute)
		if got := asia.Get(edgetest.MirroredFile, restOf(cut)...); cut.Body+got.Body != s.Content() {
			t.Errorf("after the outage: got %v, want the rest", got)
		}
	})
}

func TestFilesAreFetchedOnceForLateClients(t *testing.T) {
	if testing.Short() {
		t.Skip("size: a long file through several regions")
	}

	rig.Run(t, func(t *testing.T, n *rig.Network) {
		s := edgetest.NewMirroredSite(t, n, edgetest.LargeFile)
		n.Configure(oneConnection)
		europe, asia := s.TwoRegions()
		useast := s.Edge("useast-1")
		time.Sleep(10 * time.Second)

		var downloads []<-chan *rig.Response
		for _, e := range []*rig.Edge{asia, asia, useast, europe} {
			downloads = append(downloads, beginDownload(e, edgetest.MirroredFile))
			n.Skip(2 * time.Minute)
		}

		for i, done := range downloads {
			s.Want(fmt.Sprint("client ", i), <-done)
		}
		if sent := s.Sent.Load(); sent > edgetest.LargeFile*1.125 {
			t.Errorf("the site sent %d bytes for a file of %d: %+v", sent, edgetest.LargeFile, s.Requests())
		}
	})
}

func TestFilesGiveHtslibOneVersion(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		s := edgetest.NewMirroredSite(t, n, edgetest.LargeFile)
		_, asia := s.TwoRegions()
		read := func(target string, fields ...string) *rig.Response {
			return asia.Get(target, append(fields, "User-Agent", "htslib/1.16 libcurl/7.88.1")...)
		}

		read(edgetest.MirroredFile, "Range", "bytes=100-199")
		s.Version.Add(1)
		s.Want("a new reader", read(edgetest.MirroredFile))

		if got := read(edgetest.MirroredFile, "Range", "bytes=100-199"); got.Body != s.Content()[100:200] {
			t.Errorf("its seek: got %v, want the new version", got)
		}
	})
}
