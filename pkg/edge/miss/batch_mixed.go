package miss

import (
	"context"

	"mirrornet/pkg/cache/batch/gather"
	"mirrornet/pkg/edge/leader"
	"mirrornet/pkg/protocol/header"
)

// This file keeps a batch from joining stored results and those of a standby with another version of the data.

// unmix makes the sources of an attempt supply a whole batch, if they have supplied a part of it from other data.
// Sent unsplit, the batch would fail: a standby's response to it may leave out what only the data in use has.
func (m *miss) unmix(ctx context.Context, batch *gather.Results, from gather.Source) error {
	if !m.isMixed(batch) {
		return nil
	}

	batch.ForgetStored(ctx)
	if err := batch.Complete(ctx, from); err != nil {
		return err
	}

	// Two sources have each supplied a part. Only an unsplit response is sure to come from one.
	if m.isMixed(batch) {
		return gather.ErrWhole
	}
	return nil
}

// isMixed reports whether a batch has results of two versions. A standby's correction of one species may join the
// stored results of another.
func (m *miss) isMixed(batch *gather.Results) bool {
	if !batch.Irregular {
		return false
	}

	var hasStored, hasOtherData, hasOtherRelease, hasUnknownSpecies bool
	versions := map[string]string{} // by species

	for _, e := range batch.Elements {
		// An absence has no version that could show in the response.
		if e.Length == 0 {
			continue
		}

		h := e.Entry.Header
		species, version := leader.Species(h), h.Get(header.Fingerprint)
		if earlier, wasSeen := versions[species]; wasSeen && earlier != version {
			return true
		}
		versions[species] = version

		hasStored = hasStored || e.From != gather.FromOrigin
		hasOtherData = hasOtherData || e.OtherData
		hasUnknownSpecies = hasUnknownSpecies || species == ""
		hasOtherRelease = hasOtherRelease || m.View.IsOtherRelease(h)
	}

	if !hasStored || !hasOtherData {
		return false
	}

	// A release is one version of all species. A result that names no species may be of the same one as any other.
	return hasOtherRelease || hasUnknownSpecies
}
