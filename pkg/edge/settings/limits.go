package settings

import (
	"strconv"
	"strings"

	"mirrornet/pkg/edge"
)

// limitSettings is the limits section as written.
type limitSettings struct {
	PerSecond string   `yaml:"per_second"`
	PerHour   string   `yaml:"per_hour"`
	Count     string   `yaml:"count"`
	Exempt    []string `yaml:"exempt"`
	TakeTurns bool     `yaml:"take_turns"`
}

func (l *limitSettings) parse(report reportFunc) edge.Limits {
	limits := edge.Limits{
		PerSecond: parseRequests("limits.per_second", l.PerSecond, "15", report),
		PerHour:   parseRequests("limits.per_hour", l.PerHour, "55000", report),
		Exempt:    parsePrefixes("limits.exempt", l.Exempt, report),
		NoTurns:   !l.TakeTurns,
	}

	switch strings.ToLower(l.Count) {
	case "all":
	case "misses":
		limits.MissesOnly = true
	default:
		report("limits.count", "%q is not known; write all or misses", l.Count)
	}

	return limits
}

func parseRequests(field, text, example string, report reportFunc) int {
	if text == "" {
		return 0
	}

	requests, err := strconv.Atoi(text)
	if err != nil || requests < 0 {
		report(field, "%q is not a number of requests; write %s", text,
			ungroupedOr(text, "one like "+example+", or 0 for no limit"))
		return 0
	}

	return requests
}
