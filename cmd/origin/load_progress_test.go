package main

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
