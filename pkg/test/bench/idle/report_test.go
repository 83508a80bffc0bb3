package main

import (
	"strings"
	"testing"
	"time"
)

func TestReport(t *testing.T) {
	var got strings.Builder
	report(&got, []result{
		{trial{nodes: 10}, 10_000, 0.01, 40e6, []time.Duration{time.Second}},
		{nodes: 30, bytes: 20_000},
		{nodes: 10, release: "0.6.0", bytes: 40_000},
	})

	for _, want := range []string{"| 10 | 10.0 | 259 | 1.0 | 40 | 1.0 s |", "calculated | 55.0 | 14,256 |", "0.25 ×"} {
		if !strings.Contains(got.String(), want) {
			t.Errorf("the report lacks %q:\n%s", want, &got)
		}
	}
}
