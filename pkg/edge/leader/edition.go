package leader

import (
	"cmp"
	"strconv"

	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/protocol/status"
)

// edition identifies the content that a catalogue describes.
type edition struct {
	Release     string `json:"release"`
	Fingerprint string `json:"fingerprint"` // of all data; empty if the origin has no fingerprints
}

// data is an edition and the serial of its publication. An undone change has an earlier edition and a higher serial.
type data struct {
	edition
	Serial int64 `json:"serial,omitempty"` // zero if it is not known to be published
}

func dataOf(c *apispec.Catalogue) data {
	d := data{edition: edition{c.Release, c.Fingerprints[apispec.AllData]}}
	if d.Fingerprint == "" { // the mirror of a sample differs from the mirror of the same release
		d.Fingerprint = c.Data
	}
	if d.Fingerprint == "" && humanOf(c).Assembly == "GRCh37" { // so does a mirror of GRCh37
		d.Fingerprint = "GRCh37"
	}
	if c.Published != nil {
		d.Serial = max(c.Published.Serial, 0)
	}
	return d
}

// speciesOf returns the edition of each species that a catalogue names.
func speciesOf(c *apispec.Catalogue) status.Species {
	editions := status.Species{}
	for _, s := range c.KnownSpecies() {
		editions[s.Name] = status.Edition{Release: cmp.Or(c.SpeciesReleases[s.Name], c.Release),
			Fingerprint: c.Fingerprints[s.Name]}
	}
	return editions
}

func bothPublished(a, b data) bool { return a.Serial > 0 && b.Serial > 0 }

// is reports whether both have the same content, and are not known to be different publications.
func (d data) is(other data) bool {
	return d.edition == other.edition && (d.Serial == other.Serial || !bothPublished(d, other))
}

// isLaterThan compares the serials, or else the releases. Fingerprints have no order.
func (d data) isLaterThan(other data) bool {
	if bothPublished(d, other) && d.Serial != other.Serial {
		return d.Serial > other.Serial
	}
	return newer(d.Release, other.Release)
}

// isEarlierThan is the reverse of isLaterThan, except that of two releases without an order, each is the earlier.
func (d data) isEarlierThan(other data) bool {
	if bothPublished(d, other) && d.Serial != other.Serial {
		return d.Serial < other.Serial
	}
	return d.Release != other.Release && !newer(d.Release, other.Release)
}

// published describes the published folder behind a catalogue. It is nil if there is none, or if v is nil.
func (v *Version) published() *apispec.Published {
	if v == nil {
		return nil
	}
	return v.Index.Catalogue().Published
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

// compareSpecies lists the species of current that v lacks, and counts those for which it has other data. Without
// fingerprints, v tells nothing about its species.
func (v *Version) compareSpecies(current *Version) (lacking []string, differing int) {
	own := v.Index.Catalogue().Fingerprints
	if len(own) == 0 {
		return nil, 0
	}

	for scope, want := range current.Index.Catalogue().Fingerprints {
		if scope == apispec.AllData {
			continue
		}

		switch {
		case own[scope] == "":
			lacking = append(lacking, scope)
		case own[scope] != want:
			differing++
		}
	}
	return lacking, differing
}
