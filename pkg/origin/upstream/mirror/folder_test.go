package mirror

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"mirrornet/pkg/origin/upstream"
	"mirrornet/pkg/test/sim/standin"
)

// withTwoReleases leaves a running mirror whose folder has OLD of release 115, and NEW of release 116.
func withTwoReleases(r *rig) {
	r.start(Config{})
	r.want("OLD", "115")
	r.moveTo(116)
	r.want("NEW", "116")
}

var damages = map[string]func(*rig){
	"no mirror.json":    func(r *rig) { r.remove(mirrorFile) },
	"no markers":        func(r *rig) { r.remove("release,*") },
	"only responses":    func(r *rig) { r.remove("*[,.]*"); r.remove("*/usage") },
	"empty mirror.json": func(r *rig) { r.writeRecord("") },
	"cut mirror.json":   func(r *rig) { r.writeRecord(`{"version":1,"upstr`) },
	"older mirror.json": func(r *rig) { r.writeRecord(record(`{"name":"115"}`)) },
	"no release":        func(r *rig) { r.remove("release,*"); r.writeRecord(record(`{"name":""}`)) },
}

func record(release string) string {
	return fmt.Sprintf(`{"version":1,"upstream":%q,"release":%s}`, serverURL, release)
}

func (r *rig) writeRecord(text string) {
	synctest.Wait()
	r.must(os.WriteFile(filepath.Join(r.dir, mirrorFile), []byte(text), 0o644))
}

func (r *rig) wantWholeIndex(release string) {
	r.t.Helper()
	synctest.Wait()

	found, err := readIndex(r.dir)
	if err != nil || found.release.Name != release || !found.markers.has(found.release) {
		r.t.Fatalf("the index is %+v, %v; want release %s", found, err, release)
	}
}

func TestRunningMirrorMendsItsFolder(t *testing.T) {
	for name, damage := range damages {
		t.Run(name, func(t *testing.T) {
			inRig(t, func(r *rig) {
				withTwoReleases(r)
				damage(r)
				time.Sleep(time.Second)
				r.wantWholeIndex("116")
			})
		})
	}
}

func TestDamagedFolderOpens(t *testing.T) {
	for name, damage := range damages {
		t.Run(name, func(t *testing.T) {
			inRig(t, func(r *rig) {
				withTwoReleases(r)
				r.kill()
				damage(r)
				r.server.SetState(standin.Down)

				if _, err := r.open(Config{URL: serverURL + "/grch37"}); err == nil {
					r.t.Fatalf("the mirror of another server has taken the folder")
				}

				before := listFolder(r)
				r.start(Config{Offline: true, Pinned: "115"})
				r.want("OLD", "115")
				r.start(Config{Offline: true})
				r.want("NEW", "116")
				r.want("OLD", "")
				if after := listFolder(r); !slices.Equal(before, after) {
					r.t.Fatalf("--offline has changed %v to %v", before, after)
				}

				r.start(Config{})
				r.want("NEW", "116")
				r.want("OLD", "")
				r.wantWholeIndex("116")
			})
		})
	}
}

func listFolder(r *rig) (files []string) {
	r.must(filepath.Walk(r.dir, func(path string, info os.FileInfo, err error) error {
		if err == nil {
			files = append(files, fmt.Sprint(path, info.Size(), info.ModTime()))
		}
		return err
	}))
	return files
}

func TestDeletedFolderFillsAgain(t *testing.T) {
	inRig(t, func(r *rig) {
		withTwoReleases(r)
		r.remove(".")
		r.want("LATER", "116")

		info, err := os.Stat(r.dir)
		if err != nil || info.Mode().Perm() != 0o700 {
			r.t.Fatalf("the folder is not private: %v, %v", info, err)
		}
		r.wantWholeIndex("116")

		r.kill()
		r.start(Config{Offline: true})
		r.want("LATER", "116")
	})
}

func TestSwitchOnFullDisk(t *testing.T) {
	inRig(t, func(r *rig) {
		r.start(Config{})
		r.want("OLD", "115")

		r.setFull(true)
		r.moveTo(116)
		r.kill()
		r.server.SetState(standin.Down)
		r.start(Config{})
		r.want("OLD", "")

		r.setFull(false)
		time.Sleep(time.Second)
		r.wantWholeIndex("116")
	})
}

func TestFailedRenewalKeepsTheResponse(t *testing.T) {
	inRig(t, func(r *rig) {
		r.start(Config{})
		r.want("A", "115")

		r.setFull(true)
		time.Sleep(3 * lifetime)
		r.want("A", "115")

		r.kill()
		r.start(Config{Offline: true})
		r.want("A", "115")
	})
}

// A mirror that is still at 115 must not undo the work of a prefetch of 116.
func TestProcessesShareFolder(t *testing.T) {
	inRig(t, func(r *rig) {
		r.start(Config{Pinned: "115"})
		r.want("OLD", "115")
		r.setRelease(116)

		other, err := r.open(Config{Pinned: "116", NoEviction: true})
		r.must(err)
		w := ask(other, "", "NEW")
		other.Close()
		if w.Code != http.StatusOK {
			r.t.Fatalf("%d %s", w.Code, w.Body)
		}

		time.Sleep(time.Minute)
		r.wantWholeIndex("116")
		r.want("OLD", "115")

		r.start(Config{Offline: true})
		r.want("NEW", "116")
	})
}

func TestMirrorLeavesForeignFolderAlone(t *testing.T) {
	for _, text := range []string{`{"version":3}`, `{"version":1,"upstream":"https://other.invalid"}`} {
		inRig(t, func(r *rig) {
			r.start(Config{})
			r.writeRecord(text)
			r.want("A", "115")

			got, _ := os.ReadFile(filepath.Join(r.dir, mirrorFile))
			if string(got) != text || r.mirror.DiskStats().Stores > 0 {
				r.t.Fatalf("%s became %s; %+v", text, got, r.mirror.DiskStats())
			}
		})
	}
}

func TestPinning(t *testing.T) {
	inRig(t, func(r *rig) {
		withTwoReleases(r)

		r.start(Config{Pinned: "115"})
		time.Sleep(3 * lifetime)
		r.want("OLD", "115")
		r.want("NEW", "")

		// A release that the server does not have leaves no trace.
		r.start(Config{Pinned: "161"})
		r.want("NEW", "")
		r.start(Config{Offline: true})
		r.want("NEW", "116")

		_, err := r.open(Config{Offline: true, Pinned: "161"})
		if err == nil || !strings.Contains(err.Error(), "115, 116") {
			r.t.Fatalf("got %v, want the folder's releases", err)
		}
	})
}

// A response from the moment between the server's switch and the mirror's next check is of the new release.
func TestPinnedMirrorServesNoLaterData(t *testing.T) {
	for _, pinned := range []string{"", "115"} {
		inRig(t, func(r *rig) {
			r.start(Config{Pinned: pinned})
			r.want("OLD", "115")
			r.mirror.Check(context.Background())

			r.setRelease(116)
			ask(r.mirror, "", "NEW")
			time.Sleep(2 * time.Minute)

			r.start(Config{Offline: true, Pinned: "115"})
			r.want("OLD", "115")
			r.want("NEW", "")
		})
	}
}

func TestPinnedMirrorPassesOnNoUnconfirmedData(t *testing.T) {
	inRig(t, func(r *rig) {
		r.start(Config{Pinned: "115"})
		r.setRelease(116)

		// The response arrives, and the check after it fails.
		r.server.FailNext(nil)
		r.server.FailNext(slices.Repeat([]*standin.Fault{standin.MaintenancePage}, 20)...)
		r.want("A", "")
	})
}

func TestResponseThatArrivesExpiredOutlastsOutage(t *testing.T) {
	inRig(t, func(r *rig) {
		r.start(Config{})
		r.server.SetDelay(3 * lifetime)
		r.want("A", "115")

		r.start(Config{Offline: true})
		r.want("A", "115")
	})
}

func TestDoubtfulErrorDoesNotDenyStoredElement(t *testing.T) {
	inRig(t, func(r *rig) {
		r.start(Config{})
		r.want(ids[0], "115")

		r.server.FailNext(slices.Repeat([]*standin.Fault{standin.SpeciesError}, 20)...)
		w := ask(r.mirror, "", ids[0], ids[1])
		if w.Code < http.StatusInternalServerError {
			r.t.Fatalf("%d %s", w.Code, w.Body)
		}
	})
}

// The index reads any files. It reads back the servers and releases that a mirror writes.
func FuzzIndex(f *testing.F) {
	f.Add("HTTPS://Rest.Example.org:443/a/", `{"version":1,"upstream":"http://a","release":{}}`)
	f.Add("http://:80", `{"version":3}`)
	f.Add("release,115,a%2Cb,3", `m1 a/b "115" "\"" 3 GET /`)

	dir := f.TempDir()
	read := func(t *testing.T, text []byte) (index, error) {
		if err := os.WriteFile(filepath.Join(dir, mirrorFile), text, 0o644); err != nil {
			t.Fatal(err)
		}
		return readIndex(dir)
	}

	f.Fuzz(func(t *testing.T, flag, text string) {
		parseKey(text)
		parseMarker(flag)

		release := upstream.Release{Name: flag, Data: text, Generation: len(text)}
		again, ok := parseMarker(markerName(release))
		if !ok || compareReleases(again, release) != 0 || strings.Contains(markerName(release), "/") {
			t.Errorf("the marker of %+v reads back as %+v", release, again)
		}

		_, err := read(t, []byte(text))
		if err != nil && !strings.Contains(err.Error(), mirrorFile) {
			t.Errorf("the error names no file: %v", err)
		}

		server, err := ParseURL(flag)
		if err != nil {
			return
		}

		saved, _ := json.Marshal(mirrorRecord{Version: firstVersion, Upstream: server.String()})
		found, err := read(t, saved)
		if err != nil || found.server == nil || identity(found.server) != identity(server) {
			t.Errorf("%s opens as %v, %v", saved, found.server, err)
		}
	})
}
