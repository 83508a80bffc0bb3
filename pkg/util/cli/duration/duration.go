// Package duration reads the durations that operators type. It adds days to the units of [time.ParseDuration].
package duration

import (
	"fmt"
	"math"
	"regexp"
	"strings"
	"time"

	"github.com/spf13/pflag"

	"mirrornet/pkg/util/words"
)

const day = 24 * time.Hour

// withDays matches a number of days and the smaller units that may follow it.
var withDays = regexp.MustCompile(`^([0-9]*\.?[0-9]+)d([0-9].*)?$`)

// Parse reads a duration like 90m, 2h, 7d or 1d12h. A day has 24 hours.
func Parse(text string) (time.Duration, error) {
	d, ok := parse(text)
	if !ok {
		return 0, fmt.Errorf("%q is not a duration; write one like 30s, 90m, 2h or 7d", text)
	}
	return d, nil
}

func parse(text string) (time.Duration, bool) {
	match := withDays.FindStringSubmatch(text)
	if match == nil {
		d, err := time.ParseDuration(text)
		return d, err == nil
	}

	hours, err := time.ParseDuration(match[1] + "h")
	if err != nil {
		return 0, false
	}

	rest, err := time.ParseDuration("0s" + match[2])
	if err != nil || hours > (math.MaxInt64-rest)/24 {
		return 0, false
	}
	return 24*hours + rest, true
}

// Var defines a flag that [Parse] reads into p.
func Var(flags *pflag.FlagSet, p *time.Duration, name string, preset time.Duration, usage string) {
	*p = preset
	flags.Var((*value)(p), name, usage)
}

// value implements [pflag.Value].
type value time.Duration

func (v *value) Type() string { return "duration" }

func (v *value) Set(text string) error {
	d, err := Parse(strings.TrimSpace(text))
	if err != nil {
		return err
	}

	*v = value(d)
	return nil
}

func (v *value) String() string {
	switch d := time.Duration(*v); {
	case d == 0:
		return "0" // pflag prints no default for this text
	case d > 0 && d%day == 0:
		return fmt.Sprintf("%dd", d/day)
	default:
		return words.Setting(d)
	}
}
