package leader

import (
	"cmp"
	"net/http"
	"slices"
	"strings"

	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/protocol/header"
)

// This file compares what a response says about its data with a catalogue.

// label is what a response says about its data.
type label struct {
	release     string // may be empty
	fingerprint string // of one species or of all data; may be empty
	sample      bool
}

func labelOf(h http.Header) label {
	return label{
		release:     h.Get(header.Release),
		fingerprint: h.Get(header.Fingerprint),
		sample:      h.Get(header.Data) == apispec.SampleData,
	}
}

// Matches reports whether a response with the header h counts as having the data of v.
func (v *Version) Matches(h http.Header) bool { return v.matches(labelOf(h)) }

func (v *Version) matches(l label) bool {
	// A sample's release is made up, and may equal the real one.
	if l.sample && v.isReal() {
		return false
	}

	// Without two releases there is nothing to compare. An API that names none must still be cached.
	spec := v.Index.Catalogue()
	if l.release == "" || spec.Release == "" {
		return true
	}
	return v.hasRelease(l.release) && spec.Fingerprints.Match(l.fingerprint)
}

// mayHaveProduced is like [Version.Matches], but gives a response without a fingerprint the benefit of the doubt. It
// reports false if v is nil.
func (v *Version) mayHaveProduced(l label) bool {
	if v == nil {
		return false
	}
	if v.matches(l) {
		return true
	}

	// There is no doubt about a sample, whatever release it names.
	if l.sample && v.isReal() {
		return false
	}
	return l.fingerprint == "" && v.hasRelease(l.release)
}

// hasRelease reports whether any species of v has the release.
func (v *Version) hasRelease(release string) bool {
	spec := v.Index.Catalogue()
	return release == spec.Release || slices.Contains(spec.OtherReleases, release)
}

// IsOtherRelease reports whether a response with the header h names another release than its species has in use.
func (v *View) IsOtherRelease(h http.Header) bool {
	if v.Current == nil {
		return false
	}
	return !slices.Contains(releasesOf(v.Current.Index.Catalogue(), Species(h)), h.Get(header.Release))
}

// Fingerprint returns the fingerprint of all the data.
func (v *Version) Fingerprint() string { return v.Index.Catalogue().Fingerprints[apispec.AllData] }

// Species returns the only species on which a response depends, or "" if it may depend on any.
func Species(h http.Header) string {
	scope, _, _ := strings.Cut(h.Get(header.Fingerprint), "=")
	if scope == apispec.AllData {
		return ""
	}
	return scope
}

// releasesOf returns the releases that a response for a species may name, the most likely first.
func releasesOf(spec *apispec.Catalogue, species string) []string {
	// The catalogue has the species, and tells which species have a release of their own.
	if spec.Fingerprints[species] != "" && len(spec.SpeciesReleases) > 0 {
		return []string{cmp.Or(spec.SpeciesReleases[species], spec.Release)}
	}
	return append([]string{spec.Release}, spec.OtherReleases...)
}
