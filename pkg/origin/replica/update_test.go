package replica

import (
	"fmt"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"mirrornet/pkg/genome/genomedb/folder"
	"mirrornet/pkg/genome/load"
	"mirrornet/pkg/protocol/manifest"
)

// remove is origin data remove for a database whose file has arbitrary bytes.
func (p *publisher) remove(name string) {
	w, err := folder.Lock(p.dir)
	must(p.t, err)
	defer w.Close()

	m := w.Manifest()
	m.Databases = slices.DeleteFunc(m.Databases, func(d manifest.Database) bool { return d.Name == name })
	must(p.t, w.Strike([]string{name}))
	must(p.t, w.Commit(m))

	_, err = w.Clean(p.t.Context(), 0)
	must(p.t, err)
}

func TestReplicaOutlastsTheRemovalOfItsSpecies(t *testing.T) {
	p := newPublisher(t)
	both, onlyMouse := p.newReplica(), p.newReplica()
	both.Species, onlyMouse.Species = []string{"human", "mouse"}, []string{"mouse"}
	pull(t, both)
	pull(t, onlyMouse)

	p.remove("mus_musculus_core")
	_, err := Pull(t.Context(), p.newReplica())
	wantError(t, err, "must run origin publish")

	p.publish()
	for _, c := range []Config{both, onlyMouse} {
		wantNames(t, "removed", pull(t, c).Removed, "mus_musculus_core")
	}

	// The folders no longer hold the mouse, and know it under any of its names.
	both.Species[1] = "mus_musculus"
	p.load("homo_sapiens_core", content(3, 5000))
	p.publish()
	wantNames(t, "fetched", pull(t, both).Fetched, "homo_sapiens_core", index)
	wantNames(t, "fetched without a species", pull(t, onlyMouse).Fetched, index)

	misspelt, fresh := both, p.newReplica()
	misspelt.Species, fresh.Species = []string{"hmuan", "mouse"}, both.Species
	for _, c := range []Config{misspelt, fresh} {
		_, err := Pull(t.Context(), c)
		wantError(t, err, "there is no species")
	}

	p.release(4)
	wantNames(t, "fetched after its return", pull(t, onlyMouse).Fetched, "mus_musculus_core", index)
}

func TestReplicaOutlastsTheRemovalOfItsKind(t *testing.T) {
	p := newPublisher(t)
	p.load("homo_sapiens_variation", content(3, 5000))
	p.publish()

	c := p.newReplica()
	c.Species, c.Kinds = []string{"human"}, []string{"variation"}
	pull(t, c)

	p.remove("homo_sapiens_variation")
	p.publish()
	wantNames(t, "removed", pull(t, c).Removed, "homo_sapiens_variation")

	p.release(4)
	wantNames(t, "fetched", pull(t, c).Fetched, index)
}

func TestPublishedFolderGetsANewKeyOnlyOnRequest(t *testing.T) {
	p := newPublisher(t)
	c := p.config()
	c.KeyFile += ".other"

	_, err := Publish(t.Context(), c)
	wantError(t, err, "--new-key")
	if _, err := os.Stat(c.KeyFile); err == nil {
		t.Error("the refused publication has made a key")
	}

	c.NewKey = true
	report, err := Publish(t.Context(), c)
	must(t, err)
	if report.PublicKey == p.key.String() {
		t.Error("the key is the old one")
	}

	// A script's next run finds the key, and is told so.
	notes := ""
	c.Note = func(format string, args ...any) { notes += fmt.Sprintf(format, args...) }

	again, err := Publish(t.Context(), c)
	must(t, err)
	if again.PublicKey != report.PublicKey || !strings.Contains(notes, c.KeyFile) {
		t.Errorf("the key is %s and the notes are %q, want %s and a warning", again.PublicKey, notes, report.PublicKey)
	}
}

func TestPublicationRepairsTheSignedManifest(t *testing.T) {
	for _, noHistory := range []bool{false, true} {
		p := newPublisher(t)
		c := p.config()
		c.NoHistory = noHistory
		_, err := Publish(t.Context(), c)
		must(t, err)

		signed, err := filepath.Glob(p.dir + "/published/manifest.*.json")
		must(t, err)
		must(t, os.Truncate(signed[0], 0))
		p.loadMouse("next")

		report, err := Publish(t.Context(), c)
		must(t, err)
		if !noHistory && (len(report.Species) != 1 || report.Species[0].Before == nil) {
			t.Errorf("the changes are %+v, want the mouse before and after", report.Species)
		}

		replica := p.newReplica()
		pull(t, replica)
		wantReplicaOf(t, replica.Dir, p.dir)
	}
}

func TestKeptPublicationOutlastsLaterOnes(t *testing.T) {
	p := newPublisher(t)
	good := historyOf(t, p.dir).Published
	must(t, Keep(p.dir, good.Serial))

	// The same data again, and then three other releases.
	serials, dropped := []int64{p.publish().Serial}, []int64{}
	for i := range 3 {
		p.loadMouse(fmt.Sprint(i))

		preview, err := Preview(t.Context(), p.config())
		must(t, err)
		report := p.publish()
		if !slices.Equal(preview.Dropped, report.Dropped) {
			t.Errorf("the preview drops %v, and the publication %v", preview.Dropped, report.Dropped)
		}

		serials = append(serials, report.Serial)
		for _, r := range report.Dropped {
			dropped = append(dropped, r.Serial)
		}
	}
	if !slices.Equal(dropped, serials[:2]) {
		t.Errorf("of %v, %v are dropped; want the first two", serials, dropped)
	}

	withoutHistory := p.config()
	withoutHistory.NoHistory = true
	_, err := Publish(t.Context(), withoutHistory)
	wantError(t, err, fmt.Sprint(good.Serial))

	must(t, Rollback(t.Context(), RollbackConfig{PublishConfig: p.config(), To: good.Serial, Done: func(RollbackReport) {}}))
	c := p.newReplica()
	pull(t, c)
	wantReplicaOf(t, c.Dir, p.dir)

	h := historyOf(t, p.dir)
	if kept := h.Find(good.Serial); !h.Published.Has(good.Manifest) || kept == nil || !kept.Date.Equal(good.Date) {
		t.Errorf("after the rollback, the folder has %s, and keeps %v", p.describe(), kept)
	}

	_, err = load.Remove(t.Context(), load.RemoveConfig{DB: p.dir, Names: []string{fmt.Sprint(good.Serial)}})
	must(t, err)
	if historyOf(t, p.dir).Find(good.Serial) != nil {
		t.Error("the removal has left the release")
	}
}

func TestFollowerKnowsItsOwnRequests(t *testing.T) {
	requests := make(chan *http.Request, 1)
	edge := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		r.Header.Add("Via", "1.1 asia-1")
		requests <- r
		http.NotFound(w, r)
	}))
	defer edge.Close()

	source, err := ParseSource(edge.URL)
	must(t, err)
	c := Config{Dir: t.TempDir(), Sources: []Source{source}}

	quiet := slog.New(slog.DiscardHandler)
	own, other := NewFollower(c, time.Second, quiet), NewFollower(c, time.Second, quiet)
	wantError(t, own.poll(t.Context()), "404")

	if r := <-requests; !own.HasSent(r) || other.HasSent(r) {
		t.Errorf("Via is %q: its sender knows it: %t, and another replica: %t", r.Header["Via"], own.HasSent(r),
			other.HasSent(r))
	}
}
