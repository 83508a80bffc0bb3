package display

import (
	"testing"
	"time"

	"mirrornet/pkg/genomedb/load"
)

func TestProgressLine(t *testing.T) {
	for want, now := range map[string]load.Progress{
		" 25 %  1.0 MB/s  3 minutes left  yeast_core": {
			Database: "yeast_core", Table: "exon_transcript", Rows: 4096, BytesDone: 60e6, BytesTotal: 240e6},
		"finishing  1 minute so far  yeast_variation": {
			Database: "yeast_variation", Table: "vcf_name", Rows: 4096, BytesDone: 9, BytesTotal: 9},
		"working  1 minute so far  fetching": {Doing: "fetching"},
	} {
		got := progressLine(now, time.Minute)
		if got != want {
			t.Errorf("got %q, want %q", got, want)
		}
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
