package network

import (
	"strconv"
	"strings"
	"time"

	"github.com/dustin/go-humanize"

	"mirrornet/pkg/edge/display"
	"mirrornet/pkg/util/words"
)

// These make the many phrases of this package shorter.
var (
	counted  = display.Counted
	listed   = display.Listed
	sentence = display.Sentence
	suffix   = display.Suffix
)

func degrees(f float64) string { return strconv.FormatFloat(f, 'f', -1, 64) }

func noun(n int, one, many string) string { return words.Noun(n, one, many) }

// duration formats d in whole words, as in "6 minutes".
func duration(d time.Duration) string {
	switch {
	case d < 2*time.Minute:
		return counted(max(int(d.Seconds()), 1), "second", "seconds")
	case d < 2*time.Hour:
		return counted(int(d.Minutes()), "minute", "minutes")
	}
	return counted(int(d.Hours()), "hour", "hours")
}

func milliseconds(f float64) string {
	switch {
	case f < 0.1:
		return "< 0.1 ms"
	case f < 10:
		return strconv.FormatFloat(f, 'f', 1, 64) + " ms"
	}
	return display.Thousands(int(f+0.5)) + " ms"
}

func rate(f float64) string {
	if f > 0 && f < 10 {
		return strings.TrimSuffix(strconv.FormatFloat(f, 'f', 1, 64), ".0")
	}
	return display.Thousands(int(f + 0.5))
}

func size(n int64) string { return humanize.Bytes(uint64(max(n, 0))) }
