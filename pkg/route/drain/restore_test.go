package drain

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/synctest"
	"time"
)

// recordingBoard numbers its statements as gossip does, and lists them.
type recordingBoard struct {
	Board
	clock uint64
	log   []string
}

func newRecordingBoard(clock uint64) *recordingBoard {
	return &recordingBoard{Board: nodeBoard{newBoard(), "asia-1"}, clock: clock}
}

func (b *recordingBoard) Clock() uint64 { return b.clock }

func (b *recordingBoard) Restore(topic, subject string, value []byte, ttl time.Duration, version uint64) error {
	b.clock = max(version, 1) - 1
	return b.Share(topic, subject, value, ttl)
}

func (b *recordingBoard) RestoreWithdrawal(topic, subject string, _ time.Duration, version uint64) {
	b.clock = version - 1
	b.Withdraw(topic, subject)
}

func (b *recordingBoard) Share(topic, subject string, value []byte, ttl time.Duration) error {
	b.clock++
	b.log = append(b.log, fmt.Sprintf("%d %s for %s", b.clock, subject, ttl))
	return b.Board.Share(topic, subject, value, ttl)
}

func (b *recordingBoard) Withdraw(topic, subject string) {
	b.clock++
	b.log = append(b.log, fmt.Sprintf("%d %s resumed", b.clock, subject))
	b.Board.Withdraw(topic, subject)
}

// restored returns what a node with the state folder shares at its start.
func restored(t *testing.T, state string) string {
	board := newRecordingBoard(0)
	if _, err := New(Config{Node: "asia-1", Board: board, State: state}); err != nil {
		t.Fatal(err)
	}
	return strings.Join(board.log, ", ")
}

func TestRestartRepeatsStatementsWithTheirVersions(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		state, board := t.TempDir(), newRecordingBoard(10)
		d, _ := New(Config{Node: "asia-1", Board: board, State: state})
		expect := func(want string) {
			t.Helper()
			if got := restored(t, state); got != want {
				t.Errorf("got %q, want %q", got, want)
			}
		}

		d.Drain(Region, "asia", time.Hour, "")
		d.Drain(Region, "europe", 48*time.Hour, "")
		d.Drain(Node, "asia-2", time.Hour, "")
		d.Resume(Region, "asia")
		d.Resume(Node, "asia-2")
		d.Changed()
		expect("12 region europe for 48h0m0s, 14 region asia resumed, 15 node asia-2 resumed")

		board.Share(Topic, "node asia-2", []byte("{}"), time.Hour) // another node drains it again
		d.Changed()
		time.Sleep(23 * time.Hour)
		expect("12 region europe for 25h0m0s, 14 region asia resumed")

		time.Sleep(time.Hour)
		expect("12 region europe for 24h0m0s, 14 region asia resumed")

		nodeBoard{board.Board.(nodeBoard).localBoard, "europe-1"}.Share(Topic, "region europe", []byte("{}"), time.Hour)
		d.Changed()
		expect("14 region asia resumed")

		time.Sleep(6 * 24 * time.Hour)
		expect("")
	})
}

func TestRestoreLimitsAnEditedFile(t *testing.T) {
	state := t.TempDir()
	os.WriteFile(filepath.Join(state, fileName), []byte(`[{"kind": "node", "name": "a", "until": "2999-01-01T00:00:00Z"},
		{"kind": "planet", "name": "b", "until": "2999-01-01T00:00:00Z"}]`), 0o600)

	if got := restored(t, state); got != "1 node a for 168h0m0s" {
		t.Error(got)
	}
}

func TestAdoptKeepsNewerDrains(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		board, now := newRecordingBoard(0), time.Now()
		d, _ := New(Config{Node: "asia-1", Board: board})
		d.Drain(Region, "asia", time.Hour, "")

		d.Adopt([]Drain{{Kind: Region, Name: "asia", Until: now.Add(2 * time.Hour)},
			{Kind: Node, Name: "asia", Until: now.Add(time.Second)}, {Kind: Node, Name: "ended", Until: now},
			{Kind: Region, Name: "europe", Until: now.Add(time.Minute)}})

		const want = "1 region asia for 1h0m0s, 2 node asia for 1s, 3 region europe for 1m0s"
		if got := strings.Join(board.log, ", "); got != want {
			t.Error(got)
		}
	})
}

func TestDrainsAtTheLimits(t *testing.T) {
	d, _ := New(Config{Node: "asia-1"})

	for _, test := range []struct {
		name, why string
		duration  time.Duration
		valid     bool
	}{
		{strings.Repeat("x", 64), strings.Repeat("x", 200), time.Minute, true},
		{"!~", "", 168 * time.Hour, true},
		{strings.Repeat("x", 65), "", time.Hour, false},
		{"é", "", time.Hour, false},
		{"a", "\xff", time.Hour, false},
		{"a", "", time.Minute - 1, false},
		{"a", "", 168*time.Hour + 1, false},
	} {
		if _, err := d.Drain(Node, test.name, test.duration, test.why); (err == nil) != test.valid {
			t.Errorf("%+v: %v", test, err)
		}
	}
}

func TestEndIsShownInUTC(t *testing.T) {
	d := Drain{Until: time.Date(2026, 11, 2, 23, 4, 0, 0, time.FixedZone("JST", 9*3600))}
	if d.End() != "until 2026-11-02 14:04 UTC" {
		t.Error(d.End())
	}
}
