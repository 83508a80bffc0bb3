package source

import (
	"mirrornet/pkg/genome/bio/effect"
	"mirrornet/pkg/genome/reader/annotation"
	"mirrornet/pkg/genome/reader/annotation/database"
	"mirrornet/pkg/origin/ensembl/vep/variant"
)

// Filter selects the transcripts of a request.
type Filter struct {
	Basic, Primary       bool   // only the transcripts of these GENCODE sets
	Transcript           string // if set, the only transcript to report
	Upstream, Downstream int    // the maximum distances to a transcript
}

// Near reports whether a transcript is within the requested distance of an interval.
func (f *Filter) Near(t *annotation.Transcript, r effect.Range) bool {
	before, behind := f.Upstream, f.Downstream
	if t.Strand < 0 {
		before, behind = behind, before
	}
	return r.End >= t.Start-before && r.Start <= t.End+behind
}

// Wants reports whether a transcript passes the request's filters.
func (f *Filter) Wants(t *annotation.Transcript) bool {
	if t.Uncurated || (f.Transcript != "" && t.ID != f.Transcript) {
		return false
	}
	has := func(code string) bool {
		_, ok := t.Attribute(code)
		return ok
	}
	return (!f.Basic || has("gencode_basic")) && (!f.Primary || has("gencode_primary"))
}

// WarnOfOmitted names those of the omitted transcripts that are within reach bases of a variant.
func (f *Filter) WarnOfOmitted(v *variant.Variant, omitted []*database.Omitted, reach int) {
	low, high := v.Span()
	for _, t := range omitted {
		wanted := f.Transcript == "" || f.Transcript == t.ID
		if wanted && t.Overlaps(max(low-reach, 1), high+reach) {
			v.Warn(variant.TranscriptOmitted, "%s", t.Error())
		}
	}
}

// DefaultDistance is the default of upstream and downstream.
const DefaultDistance = 5000
