package vepflags

import (
	"cmp"
	"fmt"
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

// Notes returns the notes about the command line. missing lists the data that is not loaded.
func (l *Line) Notes(missing []Data) []Note {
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

	for _, data := range missing {
		l.noteMissing(data)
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

// noteMissing names the flags that need a kind of data.
func (l *Line) noteMissing(data Data) {
	var given, implied []string
	for _, f := range l.flags {
		needsIt := f.group.needs == data || (data == polyPhenScores && f.name == "polyphen")
		if !needsIt {
			continue
		}

		switch {
		case f.implied && l.has("everything"):
			implied = append(implied, "--"+f.name)
		case l.given(f) && !f.implied:
			given = append(given, "--"+f.name)
		}
	}

	switch {
	case given == nil:
	case data != CrossReferences:
		l.warn("%s: %s", strings.Join(given, ", "), lacking[data])
	case l.Pasted(): // the annotation file may well state them
		l.note(differs, "%s: %s", strings.Join(given, ", "), lacking[data])
	}

	if implied != nil {
		l.note(differs, "--everything (%s): %s", strings.Join(implied, ", "), lacking[data])
	}
}
