package eventstream

import (
	"encoding/json"
	"fmt"
	"io"
	"strings"
	"unicode"

	"mirrornet/pkg/protocol/status"
	"mirrornet/pkg/util/observe"
)

// Limits on another node's figures, which appear on public pages.
const (
	maxReport    = 1 << 20
	maxWord      = 100
	maxDecisions = 20
	maxHits      = 8
)

// FailuresIn returns the failures among a node's requests, or nil if there were none.
func FailuresIn(w observe.Window) *status.Failures {
	if w.Failed == 0 {
		return nil
	}
	return &status.Failures{Failed: w.Failed, Of: w.Answered + w.Failed, Ongoing: w.Failing}
}

// ReadFigures parses a node's report and returns that node's own figures.
func ReadFigures(r io.Reader, node string) (*status.Figures, error) {
	text, err := io.ReadAll(io.LimitReader(r, maxReport+1))
	switch {
	case err != nil:
		return nil, fmt.Errorf("eventstream: report of %s: %w", node, err)
	case len(text) > maxReport:
		return nil, fmt.Errorf("eventstream: report of %s: more than %d bytes", node, maxReport)
	}
	var report status.Report
	if err := json.Unmarshal(text, &report); err != nil {
		return nil, fmt.Errorf("eventstream: report of %s: %w", node, err)
	}
	n := byName(&report)[node]
	if report.Node != node || n == nil || n.Figures == nil {
		return nil, fmt.Errorf("eventstream: report from %q has no figures for %s", report.Node, node)
	}
	f := bounded(n.Figures)
	f.Version = printable(report.Version)
	return f, nil
}

// bounded returns a copy of f with numbers clamped and with lists and strings truncated.
func bounded(f *status.Figures) *status.Figures {
	out := &status.Figures{At: f.At.UTC(), Window: nonNegative(f.Window), Requests: nonNegative(f.Requests),
		P50: nonNegative(f.P50), P99: nonNegative(f.P99), Hits: map[string]float64{},
		Decisions: []status.Count{}, Memory: size(f.Memory), Memcached: size(f.Memcached), Release: printable(f.Release),
		Origins: boundedOrigins(f.Origins), Datasets: boundedDatasets(f.Datasets), Denials: boundedDenials(f.Denials),
		Refused: nonNegative(f.Refused), Disk: size(f.Disk), Unlocated: min(nonNegative(f.Unlocated), 1),
		Fingerprint: printable(f.Fingerprint), Species: boundedSpecies(f.Species)}
	for tier, share := range f.Hits {
		if len(out.Hits) < maxHits {
			out.Hits[printable(tier)] = min(nonNegative(share), 1)
		}
	}
	for _, d := range f.Decisions[:min(len(f.Decisions), maxDecisions)] {
		out.Decisions = append(out.Decisions, status.Count{Reason: printable(d.Reason), N: d.N})
	}
	if f.Failures != nil {
		failures := *f.Failures
		failures.Failed = min(failures.Failed, failures.Of)
		out.Failures = &failures
	}
	if f.GeoIP != nil {
		out.GeoIP = &status.GeoIP{Type: printable(f.GeoIP.Type), Built: f.GeoIP.Built.UTC()}
	}
	return out
}

func size(c *status.CacheSize) *status.CacheSize {
	if c == nil {
		return nil
	}
	return &status.CacheSize{Bytes: nonNegative(c.Bytes), Limit: nonNegative(c.Limit), Entries: nonNegative(c.Entries),
		Down: c.Down}
}

func nonNegative[N int | int64 | float64](n N) N { return max(n, 0) }

// printable removes unprintable characters from s and truncates it to maxWord characters.
func printable(s string) string {
	s = strings.Map(func(r rune) rune {
		if !unicode.IsPrint(r) {
			return -1
		}
		return r
	}, s)
	if runes := []rune(s); len(runes) > maxWord {
		s = string(runes[:maxWord])
	}
	return s
}
