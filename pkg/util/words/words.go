// Package words writes counts and durations for people.
package words

import (
	"fmt"
	"strconv"
	"strings"
	"time"
)

type integer interface {
	~int | ~int32 | ~int64 | ~uint | ~uint32 | ~uint64
}

// Count returns a number with its noun, as in "1 gene" or "3 genes". See [Noun].
func Count[N integer](n N, singular string, plural ...string) string {
	return fmt.Sprintf("%d %s", n, Noun(n, singular, plural...))
}

// Noun returns the form that fits a number. The plural is needed only if it is not the singular and "s". Both may
// include a verb: Noun(n, "line is", "lines are").
func Noun[N integer](n N, singular string, plural ...string) string {
	switch {
	case n == 1:
		return singular
	case len(plural) > 0:
		return plural[0]
	}
	return singular + "s"
}

// Duration writes a duration for a sentence, as in "250 ms", "1.5 seconds" or "1 hour 30 minutes". From a minute on, it
// is rounded to two units.
func Duration(d time.Duration) string {
	const day = 24 * time.Hour

	decimal := func(n float64) string { return strconv.FormatFloat(n, 'f', -1, 64) }

	sign := ""
	if d < 0 {
		sign, d = "-", d.Abs()
	}

	fine := d.Round(10 * time.Millisecond)
	switch {
	case d > 0 && d.Round(time.Microsecond) < time.Second:
		return sign + decimal(float64(d.Round(time.Microsecond).Microseconds())/1000) + " ms"
	case fine == time.Second:
		return sign + "1 second"
	case fine < time.Minute:
		return sign + decimal(float64(fine.Milliseconds())/1000) + " seconds"
	}

	twoUnits := func(large time.Duration, largeName string, small time.Duration, smallName string) string {
		rounded := d.Round(small)
		text := sign + Count(rounded/large, largeName)

		rest := rounded % large / small
		if rest > 0 {
			text += " " + Count(rest, smallName)
		}
		return text
	}

	switch {
	case d.Round(time.Second) < time.Hour:
		return twoUnits(time.Minute, "minute", time.Second, "second")
	case d.Round(time.Minute) < day:
		return twoUnits(time.Hour, "hour", time.Minute, "minute")
	}
	return twoUnits(day, "day", time.Hour, "hour")
}

// Setting writes a duration as people type it in a flag or a settings file, as in "1h30m". [time.ParseDuration] reads
// it back exactly.
func Setting(d time.Duration) string {
	text := d.String()

	if strings.HasSuffix(text, "m0s") {
		text = strings.TrimSuffix(text, "0s")
	}
	if strings.HasSuffix(text, "h0m") {
		text = strings.TrimSuffix(text, "0m")
	}
	return text
}
