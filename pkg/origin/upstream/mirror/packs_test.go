package mirror

import (
	"bytes"
	"fmt"
	"log/slog"
	"path/filepath"
	"testing"
	"testing/synctest"
	"time"
)

func someIDs(prefix string, count int) (ids []string) {
	for i := range count {
		ids = append(ids, fmt.Sprint(prefix, i))
	}
	return ids
}

func (r *rig) wantFormat(version, packs int) {
	r.t.Helper()
	synctest.Wait()

	found, err := readIndex(r.dir)
	r.must(err)
	files, err := filepath.Glob(filepath.Join(r.dir, "responses-v1/9a/9ac4ed5e7a01*"))
	r.must(err)

	if found.version != version || len(files) != packs {
		r.t.Fatalf("the folder has version %d and %d packs, want %d and %d", found.version, len(files), version, packs)
	}
}

func TestFolderGetsItsVersionWithItsFirstPack(t *testing.T) {
	for _, pinned := range []string{"", "115"} {
		inRig(t, func(r *rig) {
			r.start(Config{Pinned: pinned})
			r.want("A", "115")
			r.wantBatch("115", someIDs("FEW", 7)...)
			r.wantFormat(firstVersion, 0)

			ids := someIDs("MANY", 100)
			r.wantBatch("115", ids...)
			r.wantFormat(versionWithPacks, 1)

			r.kill()
			r.start(Config{Offline: true})
			r.wantBatch("115", ids...)
			r.want(ids[0], "115")

			if got := r.mirror.Status().StoredAnswers; got < 108 {
				r.t.Fatalf("the status has %d answers, want at least 108", got)
			}
		})
	}
}

func TestFolderWithPacksKeepsItsVersion(t *testing.T) {
	inRig(t, func(r *rig) {
		r.start(Config{})
		ids := someIDs("MANY", 10)
		r.wantBatch("115", ids...)

		r.remove(mirrorFile)
		time.Sleep(2 * time.Second)
		r.wantFormat(versionWithPacks, 1)

		// Only the keys in the pack tell the server and the release now.
		r.shutDown()
		r.remove(mirrorFile)
		r.remove(markerWord + ",*")
		r.start(Config{Offline: true})
		r.wantBatch("115", ids...)

		r.start(Config{})
		r.wantFormat(versionWithPacks, 1)
		r.moveTo(116)
		r.wantFormat(versionWithPacks, 1)
	})
}

// A second user of a sticky folder cannot replace its record either.
func TestRecordThatCannotAdmitPacksIsNoFault(t *testing.T) {
	inRig(t, func(r *rig) {
		r.start(Config{})
		r.want("A", "115")
		r.shutDown()

		server, err := ParseURL(serverURL)
		r.must(err)
		var log bytes.Buffer
		f := &cacheFolder{dir: r.dir, server: server, version: firstVersion,
			logger: slog.New(slog.NewTextHandler(&log, nil))}

		r.setFull(true)
		packErr, fileErr := f.admitPacks(), f.keepIndex(nil)
		r.setFull(false)

		if packErr == nil || fileErr != nil || log.Len() > 0 {
			r.t.Fatalf("a pack gets %v and a file %v, with the log %q; want only the pack refused", packErr, fileErr, &log)
		}
		r.wantFormat(firstVersion, 0)
	})
}

func TestChangeOfReleaseRemovesUnconfirmedPackedAnswers(t *testing.T) {
	inRig(t, func(r *rig) {
		r.start(Config{})
		r.setRelease(116)

		ids := someIDs("MANY", 10)
		ask(r.mirror, "", ids...)
		time.Sleep(2 * time.Minute)

		r.start(Config{Offline: true, Pinned: "115"})
		r.want(ids[0], "")
	})
}
