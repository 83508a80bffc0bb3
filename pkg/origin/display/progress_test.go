package display

import (
	"errors"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"mirrornet/pkg/genome/load"
)

func TestProgressLine(t *testing.T) {
	for want, now := range map[string]load.Progress{
		" 25 %  1.0 MB/s  3 minutes left  yeast_core": {
			Database: "yeast_core", Table: "exon_transcript", Rows: 4096, BytesDone: 60e6, BytesTotal: 240e6},
		"finishing  1 minute so far  yeast_variation": {
			Database: "yeast_variation", Table: "vcf_name", Rows: 4096, BytesDone: 9, BytesTotal: 9},
		" 75 %  0.5 MB/s  2 minutes left":    {BytesDone: 180e6, BytesResumed: 150e6, BytesTotal: 240e6},
		" 50 %  index":                       {Doing: "index", BytesDone: 5, BytesResumed: 5, BytesTotal: 10},
		"working  1 minute so far  fetching": {Doing: "fetching"},
	} {
		got := progressLine(now, time.Minute)
		if got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestWhenProgressIsShown(t *testing.T) {
	const erase = "\r\x1b[K"
	for terminal, want := range map[bool]string{
		false: "a 0s\nb 9.9s\nb 19.9s\nlost; trying again in 1.5 seconds\n",
		true:  erase + "a 0s" + erase + "a 9.9s" + erase + "b 19.9s" + erase + "lost; trying again in 1.5 seconds\n",
	} {
		synctest.Test(t, func(t *testing.T) {
			var out strings.Builder
			p := NewProgress(&out)
			p.redraw = terminal

			for i, milliseconds := range []time.Duration{0, 9900, 0, 10_000} {
				time.Sleep(milliseconds * time.Millisecond)
				database := "aabb"[i : i+1]
				p.Update(database, func(took time.Duration) string { return database + " " + took.String() })
			}
			p.Retrying("", errors.New("lost"), 1520*time.Millisecond)
			p.End()

			if out.String() != want {
				t.Errorf("%q, want %q", &out, want)
			}
		})
	}
}

func TestFormatBytes(t *testing.T) {
	for n, want := range map[int64]string{
		0: "0.0 kB", 9_949: "9.9 kB", 9_960: "10 kB", 999_600: "1.0 MB", 340e6: "340 MB", 1.7e12: "1.7 TB",
		5e18: "5000 PB",
	} {
		if got := Bytes(n); got != want {
			t.Errorf("%d: got %q, want %q", n, got, want)
		}
	}
}

func TestLongLineFitsTheTerminal(t *testing.T) {
	const line = "0123456789"

	for width, want := range map[int]string{0: line, 11: line, 10: "0123…6789", 7: "01…789"} {
		if got := shorten(line, width); got != want {
			t.Errorf("%d columns: got %q, want %q", width, got, want)
		}
	}
}
