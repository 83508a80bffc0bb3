package vepflags

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
)

// Note tells of flags that have no effect, or another than in VEP.
type Note struct {
	Text string
	// Idle means that the results are as the command line asks.
	Idle bool
	// Unmet means that the results lack what a flag asks for by its own name. Such a note is a warning.
	Unmet bool
}

func (l *Line) note(t treatment, format string, args ...any) {
	text := withoutSecrets(fmt.Sprintf(format, args...))
	l.notes = append(l.notes, Note{Text: text, Idle: t == idle, Unmet: t == unmet})
}

// warn tells that a flag's fields are missing, or that its file cannot be read. The text starts with the flag.
func (l *Line) warn(format string, args ...any) { l.note(unmet, format, args...) }

// Notes returns the notes about the command line.
func (l *Line) Notes() []Note {
	for i := range groups {
		g := &groups[i]
		var labels []string
		for _, f := range l.flags {
			meansCache := l.usesCache && (f.name == "cache" || f.name == "offline")
			if f.group == g && l.given(f) && f.treatment() != followed && !meansCache {
				labels = append(labels, f.label())
			}
		}
		if labels != nil {
			l.note(g.treatment, "%s: %s", strings.Join(labels, ", "), g.why)
		}
	}

	slices.SortStableFunc(l.notes, func(a, b Note) int { return cmp.Compare(a.rank(), b.rank()) })
	return l.notes
}

// rank puts the notes that concern the results first.
func (n Note) rank() int {
	if n.Idle {
		return 1
	}
	return 0
}

// CheckData notes the flags whose data is not loaded, and refuses such a filter. whyUnmet is [Data.WhyUnmet].
func (l *Line) CheckData(ctx context.Context, whyUnmet func(context.Context, string) (string, error)) error {
	given, implied := map[string][]string{}, map[string][]string{} // flags by reason

	for _, f := range l.flags {
		if !f.group.needsData || !l.has(f.name) {
			continue
		}

		why, err := whyUnmet(ctx, f.name)
		switch {
		case err != nil:
			return err
		case why == "":
		case f.name == "filter_common":
			return fmt.Errorf("--filter_common would keep every variant, because %s", why)
		case !f.implied:
			given[why] = append(given[why], "--"+f.name)
		case l.has("everything"):
			implied[why] = append(implied[why], "--"+f.name)
		}
	}

	for _, why := range slices.Sorted(maps.Keys(given)) {
		l.warn("%s: %s", strings.Join(given[why], ", "), why)
	}
	for _, why := range slices.Sorted(maps.Keys(implied)) {
		l.note(differs, "--everything (%s): %s", strings.Join(implied[why], ", "), why)
	}
	return nil
}
