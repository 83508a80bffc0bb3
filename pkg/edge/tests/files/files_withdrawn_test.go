package files_test

import (
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"mirrornet/pkg/protocol/header"
	"mirrornet/pkg/test/sim/edgetest"
	"mirrornet/pkg/test/sim/rig"
)

const otherFile = edgetest.SitePrefix + "/pub/b.gz"

// wantUnavailable asks for the withdrawn file in each way.
func wantUnavailable(t *testing.T, step string, e *rig.Edge) {
	t.Helper()

	for way, got := range map[string]*rig.Response{
		"a download": e.Get(edgetest.MirroredFile),
		"htslib":     e.Get(edgetest.MirroredFile, asHtslib...),
		"a range":    e.Get(edgetest.MirroredFile, "Range", "bytes=5-9"),
		"a check":    e.Get(edgetest.MirroredFile, "If-None-Match", `"v0"`),
		"HEAD":       e.Do("HEAD", edgetest.MirroredFile, ""),
	} {
		if got.Status < 400 || got.Header[header.Withdrawn] != nil {
			t.Errorf("%s, %s at %s: got %d with %v, want an error", step, way, e.Name, got.Status, got.Header)
		}
	}
}

func TestWithdrawnFileStaysAwayUntilTheSiteDeliversIt(t *testing.T) {
	for name, c := range map[string]struct {
		size          int
		reads, denied []string
		age           time.Duration
	}{
		"short":           {size: edgetest.ShortFile, age: time.Hour},
		"long":            {size: edgetest.LargeFile, age: time.Hour},
		"in parts":        {size: 150_000, reads: asHtslib, age: time.Hour},
		"denied a range":  {size: 150_000, denied: []string{"Range", "bytes=5-9"}, age: time.Hour},
		"while it is new": {size: edgetest.ShortFile, denied: asHtslib},
	} {
		rig.RunCase(t, name, func(t *testing.T, n *rig.Network) {
			s := edgetest.NewFolderSite(t, n, c.size, "/pub/a.gz", "/pub/b.gz")
			e := s.Edge("europe-1")
			e.Get(otherFile)
			s.Want("at first", e.Get(edgetest.MirroredFile, c.reads...))
			time.Sleep(time.Second)

			n.Skip(c.age)
			s.Paths.Delete("/pub/a.gz")
			if got := e.Get(edgetest.MirroredFile, c.denied...); got.Status != 404 {
				t.Errorf("got %v, want 404", got)
			}

			s.Kill()
			wantUnavailable(t, "in an outage", e)
			e = e.Restart()
			wantUnavailable(t, "after a restart", e)
			s.Want("another file", e.Get(otherFile))

			list, err := e.StoredFiles(t.Context(), "", "/")
			if err != nil || len(list.Files) != 1 {
				t.Errorf("the node lists %+v and %v, want only the other file", list.Files, err)
			}

			sent := s.Sent.Load()
			s.Paths.Store("/pub/a.gz", "")
			s.Handle(s.ServeFolders)
			s.Want("after its return", e.Get(edgetest.MirroredFile, c.reads...))
			if s.Sent.Load() != sent {
				t.Error("the file was fetched again")
			}

			n.Skip(time.Hour)
			s.Kill()
			s.Want("in the next outage", e.Get(edgetest.MirroredFile, c.reads...))
		})
	}
}

func TestOnlyAWithdrawalTakesAFileFromAnOutage(t *testing.T) {
	for name, c := range map[string]struct {
		denial http.HandlerFunc
		stays  bool
	}{
		"410":                  {denial: rig.Respond(410, "")},
		"403":                  {denial: rig.Respond(403, "")},
		"a page":               {denial: serveMaintenancePage},
		"a redirect to a page": {denial: rig.Respond(302, "", "Location", "/removed.html")},
		"a move":               {denial: rig.Respond(301, "", "Location", "/base/new/a.gz"), stays: true},
		"a bad request":        {denial: rig.Respond(400, ""), stays: true},
	} {
		rig.RunCase(t, name, func(t *testing.T, n *rig.Network) {
			s := edgetest.NewFolderSite(t, n, edgetest.ShortFile, "/pub/a.gz", "/pub/b.gz")
			e := s.Edge("europe-1")
			e.Get(otherFile)
			e.Get(edgetest.MirroredFile)

			n.Skip(time.Hour)
			s.Handle(func(w http.ResponseWriter, r *http.Request) {
				if strings.HasSuffix(r.URL.Path, "/pub/a.gz") {
					c.denial(w, r)
					return
				}
				s.ServeFolders(w, r)
			})
			e.Get(edgetest.MirroredFile)

			s.Kill()
			if got := e.Get(edgetest.MirroredFile); (got.Status == 200) != c.stays {
				t.Errorf("in an outage: got %v, want the file: %v", got, c.stays)
			}
		})
	}
}

// Only a client in useast meets the denial. The nodes in asia have copies, and do not ask before the outage.
func TestWithdrawnFileComesFromNoOtherNode(t *testing.T) {
	for _, outage := range []string{"404", "stopped"} {
		for _, lasted := range []time.Duration{0, time.Minute} {
			rig.RunCase(t, fmt.Sprint(outage, " for ", lasted), func(t *testing.T, n *rig.Network) {
				s := edgetest.NewFolderSite(t, n, edgetest.ShortFile, "/pub/a.gz", "/pub/b.gz")
				europe, asia, sibling, useast := s.ThreeRegions()
				for _, e := range []*rig.Edge{asia, sibling} {
					e.Get(otherFile)
					e.Get(edgetest.MirroredFile)
				}

				n.Skip(time.Hour)
				s.Paths.Delete("/pub/a.gz")
				if got := useast.Get(edgetest.MirroredFile); got.Status != 404 {
					t.Errorf("got %v, want 404", got)
				}

				time.Sleep(time.Second)
				s.Handle(siteOutages[outage])
				time.Sleep(lasted)
				for _, e := range []*rig.Edge{useast, europe, asia, sibling} {
					wantUnavailable(t, "in the outage", e)
					s.Want("another file at "+e.Name, e.Get(otherFile))
				}

				s.Paths.Store("/pub/a.gz", "")
				s.Handle(s.ServeFolders)
				time.Sleep(15 * time.Second)
				s.Want("after its return", asia.Get(edgetest.MirroredFile))

				s.Kill()
				n.Skip(time.Hour)
				s.Want("in the next outage", useast.Get(edgetest.MirroredFile))
			})
		}
	}
}

func TestFileThatIsWithdrawnDuringItsDownloadStaysAway(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		s := edgetest.NewFolderSite(t, n, edgetest.MediumFile, "/pub/a.gz", "/pub/b.gz")
		e := s.Edge("europe-1", oneConnection)
		e.Get(otherFile, "Range", "bytes=0-9")

		done := beginDownload(e, edgetest.MirroredFile)
		s.Paths.Delete("/pub/a.gz")
		if got := e.Do("HEAD", edgetest.MirroredFile, ""); got.Status != 404 {
			t.Errorf("got %v, want 404", got)
		}
		if got := e.Get(edgetest.MirroredFile); got.Status != 404 {
			t.Errorf("a later client got %d, want 404", got.Status)
		}
		s.Want("the running download", <-done)
		time.Sleep(time.Second)

		s.Kill()
		wantUnavailable(t, "after a restart", e.Restart())
	})
}
