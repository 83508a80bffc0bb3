package network

import (
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/dustin/go-humanize"

	"mirrornet/pkg/edge/dashboard/display"
	"mirrornet/pkg/util/words"
)

func degrees(f float64) string { return strconv.FormatFloat(f, 'f', -1, 64) }

// suffix returns joint followed by text without its final period, or "" if text is empty.
func suffix(joint, text string) string {
	if text == "" {
		return ""
	}
	return joint + strings.TrimSuffix(text, ".")
}

// listed joins names as "a, b and c". A longer list becomes "a, b and 2 others".
func listed(names []string) string {
	const most = 3
	if len(names) > most {
		names = append(slices.Clone(names[:most-1]), counted(len(names)-most+1, "other", "others"))
	}
	if n := len(names); n > 1 {
		return strings.Join(names[:n-1], ", ") + " and " + names[n-1]
	}
	return strings.Join(names, "")
}

func noun(n int, one, many string) string { return words.Noun(n, one, many) }

// sentence gives text a capital and a period, unless it is empty.
func sentence(text string) string {
	if text == "" {
		return ""
	}
	return display.Capital(suffix("", text)) + "."
}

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

func counted(n int, one, many string) string {
	return display.Thousands(n) + " " + words.Noun(n, one, many)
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
