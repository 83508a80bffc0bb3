package catalogue

import (
	"strconv"

	"mirrornet/pkg/apispec"
)

// edition identifies the data that a catalogue describes.
type edition struct {
	Release     string `json:"release"`
	Fingerprint string `json:"fingerprint"` // of all data; empty if the origin has no fingerprints
}

func (s *Version) edition() edition {
	c := s.Index.Catalogue()
	return edition{c.Release, c.Fingerprints[apispec.AllData]}
}

// newer reports whether release a is known to follow b. Only numbers have an order: "none" neither precedes nor follows
// a number. The empty release is unknown, and precedes every number.
func newer(a, b string) bool {
	x, err := strconv.Atoi(a)
	if err != nil {
		return false
	}
	if b == "" {
		return true
	}

	y, err := strconv.Atoi(b)
	return err == nil && x > y
}

// notOlder reports whether release a equals or follows b.
func notOlder(a, b string) bool { return a == b || newer(a, b) }

// compareSpecies counts the species of current that s lacks, and those for which it has other data. Without
// fingerprints, s tells nothing about its species.
func (s *Version) compareSpecies(current *Version) (lacking, differing int) {
	own := s.Index.Catalogue().Fingerprints
	if len(own) == 0 {
		return 0, 0
	}

	for scope, want := range current.Index.Catalogue().Fingerprints {
		switch {
		case scope == apispec.AllData:
		case own[scope] == "":
			lacking++
		case own[scope] != want:
			differing++
		}
	}
	return lacking, differing
}
