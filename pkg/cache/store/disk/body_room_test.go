package disk

import (
	"log/slog"
	"net/netip"
	"os"
	"syscall"
	"testing"
	"time"

	"mirrornet/pkg/util/limit/fairqueue"
)

const oneMiB = 1 << 20

// sparseTier is the writer of a tier of 100 MiB, whose files are holes. Its goroutine does not run.
type sparseTier struct {
	*diskWriter
	t     *testing.T
	files byte
}

func newSparseTier(t *testing.T) *sparseTier {
	folder, err := openDiskFolder(t.TempDir(), false)
	if err != nil {
		t.Fatal(err)
	}

	d := &Store{config: Config{Logger: slog.New(slog.DiscardHandler), Now: time.Now}, folder: folder}
	d.queue.init()
	tier := &sparseTier{diskWriter: newDiskWriter(d), t: t}
	tier.ledger.limit = 100 * oneMiB
	return tier
}

// add creates a file of some MiB, which counts as used after all earlier ones.
func (s *sparseTier) add(prefix string, size int64) fileName {
	s.files++
	name := fileName{15: s.files}
	copy(name[:], prefix)
	path := s.folder.recordPath(name)

	file, err := s.folder.create(path, os.O_RDWR)
	if err != nil {
		s.t.Fatal(err)
	}
	defer file.Close()

	if err := file.Truncate(size * oneMiB); err != nil {
		s.t.Fatal(err)
	}
	if err := os.Chtimes(path, time.Time{}, time.Unix(int64(s.files), 0)); err != nil {
		s.t.Fatal(err)
	}

	s.account(name.shard(), fileUsage{}, usageAt(path))
	return name
}

func (s *sparseTier) addRecord(size int64) fileName   { return s.add("\x01", size) }
func (s *sparseTier) addLongBody(size int64) fileName { return s.add(bodyPrefix, size) }
func (s *sparseTier) has(name fileName) bool          { return usageAt(s.folder.recordPath(name)).regular }

func TestHowAGrowingBodyGetsRoom(t *testing.T) {
	for name, c := range map[string]struct {
		noEviction, stated      bool
		displaced, held, oldest int64 // in MiB; oldest is the next long body to go
		want                    evictionChoice
	}{
		"within the half":                      {held: 49, want: evictAny},
		"without eviction":                     {noEviction: true, stated: true, want: evictNothing},
		"the allowance is spent":               {displaced: 32, want: evictNothing},
		"a stated length needs no allowance":   {stated: true, displaced: 32, want: evictAny},
		"downloads hold the half":              {stated: true, held: 50, want: evictNothing},
		"a short body is next":                 {held: 50, oldest: 32, want: evictFinished},
		"a long body is next":                  {held: 50, oldest: 33, want: evictAnyForNow},
		"a long body goes for a stated length": {stated: true, held: 50, oldest: 33, want: evictFinished},
	} {
		w := newDiskWriter(&Store{config: Config{NoEviction: c.noEviction}})
		w.ledger.limit = 100 * oneMiB
		w.unfinished[fileName{}] = &unfinishedBody{allowanceUsed: c.displaced * oneMiB}

		long := longFiles{bytes: c.held * oneMiB}
		if c.oldest > 0 {
			long.finished = []longFile{{bytes: c.oldest * oneMiB}}
		}

		var client fairqueue.Client
		growth := bodyGrowth{bytes: oneMiB, withinStated: c.stated}
		if got := w.chooseEviction(client, growth, long, 50*oneMiB); got != c.want {
			t.Errorf("%s: got the choice %d, want %d", name, got, c.want)
		}
	}
}

func TestWhatAGrowingBodyIsChargedFor(t *testing.T) {
	for name, c := range map[string]struct {
		longBody, displaced, borrowed int64 // in MiB
		stated                        bool
	}{
		"a stated length":                   {longBody: 20, stated: true},
		"an unknown length":                 {longBody: 20, displaced: 10},
		"an unknown length beyond the half": {longBody: 48, displaced: 10, borrowed: 10},
	} {
		tier := newSparseTier(t)
		tier.addRecord(10)
		tier.addRecord(86 - c.longBody)
		tier.addLongBody(c.longBody)

		var body unfinishedBody
		err := tier.makeRoomForBody(&body, bodyGrowth{bytes: 5 * oneMiB, withinStated: c.stated}, tier.longBodies())
		if err != nil || body.allowanceUsed != c.displaced*oneMiB || body.overShare != c.borrowed*oneMiB {
			t.Errorf("%s: got %+v, %v", name, body, err)
		}
	}
}

func TestGrowingBodyOnATierThatCannotEvict(t *testing.T) {
	growth := bodyGrowth{bytes: 5 * oneMiB, withinStated: true}

	tier := newSparseTier(t)
	tier.ledger.overhead = 96 * oneMiB
	if err := tier.makeRoomForBody(&unfinishedBody{}, growth, longFiles{}); err != syscall.ENOSPC {
		t.Errorf("without records: got %v, want a full disk", err)
	}

	// A directory stands in for a file that cannot be removed.
	stuck := tier.addLongBody(60)
	long := tier.longBodies()
	path := tier.folder.recordPath(stuck)
	if os.Remove(path) != nil || os.Mkdir(path, 0o750) != nil {
		t.Fatal("cannot replace the file")
	}

	err := tier.makeRoomForBody(&unfinishedBody{}, growth, long)
	if err != errAtLimit || tier.evictions.Load() != 0 || tier.errs.Load() != 1 {
		t.Errorf("got %v after %d evictions and %d errors, want to give up at the first error", err,
			tier.evictions.Load(), tier.errs.Load())
	}
}

func TestBorrowedSpaceIsRepaid(t *testing.T) {
	for borrowed, wantLeft := range map[int64]int{0: 4, 1: 3, 21: 2, 80: 2} {
		tier := newSparseTier(t)
		for range 4 {
			tier.addLongBody(20)
		}

		tier.evictOverShare(&unfinishedBody{overShare: borrowed * oneMiB})
		if got := len(tier.longBodies().finished); got != wantLeft {
			t.Errorf("after a loan of %d MiB, %d bodies of 20 MiB are left, want %d", borrowed, got, wantLeft)
		}
	}

	// Running downloads are never evicted for it, even if they hold more than the half.
	tier := newSparseTier(t)
	download := tier.add(unfinishedPrefix, 60)
	file, err := os.Open(tier.folder.recordPath(download))
	if err != nil {
		t.Fatal(err)
	}
	defer file.Close()
	if err := syscall.Flock(int(file.Fd()), syscall.LOCK_EX); err != nil {
		t.Fatal(err)
	}

	tier.evictOverShare(&unfinishedBody{overShare: oneMiB})
	if !tier.has(download) {
		t.Error("a running download was evicted")
	}
}

func TestOnlyAClientsFirstClaimIsExempt(t *testing.T) {
	tier := newSparseTier(t)
	tier.addRecord(96)

	first, second := fairqueue.ClientOf(netip.MustParseAddr("192.0.2.1")),
		fairqueue.ClientOf(netip.MustParseAddr("192.0.2.2"))
	tier.unfinished[fileName{}] = &unfinishedBody{client: first, claimed: oneMiB}

	for client, want := range map[fairqueue.Client]bool{first: false, second: true} {
		if got := tier.mayClaim(client, 45*oneMiB, 0); got != want {
			t.Errorf("client %v may claim 45 MiB: %t, want %t", client, got, want)
		}
	}
}
