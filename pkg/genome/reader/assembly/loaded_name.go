package assembly

import (
	"context"
	"errors"
	"regexp"
	"strings"

	"mirrornet/pkg/genome/genomedb"
)

// This file holds one rule: the name of a loaded sequence wins over the syntax of the text that begins with it.

// plainName replaces a sequence's name while the rest of a location is parsed.
const plainName = "X"

// Location checks and parses a location, as [CheckLocation] and [ReadLocation] do. The name of a sequence of a may
// have any characters. Bad input yields a [genomedb.Refusal].
func (a *Assembly) Location(ctx context.Context, text string) (Location, error) {
	name, simple, err := a.simplify(ctx, text)
	if err != nil {
		return Location{}, err
	}
	if err := CheckLocation(simple); err != nil {
		return Location{}, err
	}

	l, ok, err := readNamed(name, simple)
	if err == nil && !ok {
		err = genomedb.Refuse("Could not decode region %s", text)
	}
	return l, err
}

// ReadLocation is like the function [ReadLocation], but the name of a sequence of a may have any characters.
func (a *Assembly) ReadLocation(ctx context.Context, text string) (l Location, ok bool, err error) {
	name, simple, err := a.simplify(ctx, text)
	if err != nil {
		return Location{}, false, err
	}
	return readNamed(name, simple)
}

func readNamed(name, simple string) (l Location, ok bool, err error) {
	l, ok, err = ReadLocation(simple)
	if name != "" {
		l.Name = name
	}
	return l, ok, err
}

// simplify returns the loaded name with which a location begins, and the location with plainName in its place. If
// there is no such name, it returns "" and text.
func (a *Assembly) simplify(ctx context.Context, text string) (name, simple string, err error) {
	trimmed := strings.Trim(text, " \t\r\n\"'")

	name, err = a.LeadingName(ctx, trimmed)
	if err != nil {
		return "", "", err
	}

	if name == "" {
		name = trimmed[:indexOrEnd(trimmed, ": ")]

		known, err := a.has(ctx, name)
		if !known {
			return "", text, err
		}
	}
	return name, plainName + trimmed[len(name):], nil
}

// LeadingName returns the name of a sequence with which text begins, if that name has a colon or a semicolon, as
// HLA-A*01:01 has. Otherwise it returns "". A parser of intervals or variants would split such a name.
func (a *Assembly) LeadingName(ctx context.Context, text string) (string, error) {
	word := text[:indexOrEnd(text, " \t")]

	first := strings.IndexAny(word, ":;")
	if first < 0 || first >= longestName {
		return "", nil
	}

	continues, err := a.index.continues(ctx, word[:first])
	if !continues {
		return "", err
	}

	// The longest name wins.
	for end := min(len(word), longestName); end >= first; end-- {
		mayEnd := end == len(word) || word[end] == ':' || dashedVariant.MatchString(word[end:])
		if !mayEnd {
			continue
		}

		known, err := a.has(ctx, word[:end])
		switch {
		case err != nil || (known && end == first):
			return "", err
		case known:
			return word[:end], nil
		}
	}
	return "", nil
}

// dashedVariant matches what follows the sequence in gnomAD's form of a variant, 7-100-A-T.
var dashedVariant = regexp.MustCompile(`^[-_][0-9]+[-_][A-Za-z]`)

// has reports whether a name fits at least one sequence.
func (a *Assembly) has(ctx context.Context, name string) (bool, error) {
	on, err := a.Find(ctx, name, nil)

	_, ambiguous := errors.AsType[*genomedb.Refusal](err)
	if ambiguous {
		return true, nil
	}
	return on != nil, err
}

// continues reports whether the name of a sequence begins with head and then a colon or a semicolon.
func (ix *sequenceIndex) continues(ctx context.Context, head string) (bool, error) {
	type headKey string

	// head may be part of a long URL, which the cache must not retain.
	return genomedb.Cached(ctx, ix.db, headKey(strings.Clone(head)), func(ctx context.Context) (bool, int64, error) {
		all := func(string) bool { return true }
		hits, err := ix.hits(ctx, byName+"s.name >= ? AND s.name < ?", nil, all, head+":", head+"<")
		return len(hits) > 0, int64(len(head)), err
	})
}

func indexOrEnd(text, characters string) int {
	i := strings.IndexAny(text, characters)
	if i < 0 {
		return len(text)
	}
	return i
}
