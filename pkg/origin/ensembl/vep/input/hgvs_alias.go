package input

import (
	"context"
	"strings"

	"mirrornet/pkg/genome/reader/annotation"
	"mirrornet/pkg/genome/reader/genetable"
)

// wholeID returns the stable ID that a name is short for, such as rna-XM_012345.1 for XM_012345.1, or else the name.
// found are the name's transcripts. Without this step, they would count as substitutes for it.
func (r *Reader) wholeID(ctx context.Context, name string, found []annotation.Placed) (string, error) {
	if len(found) == 0 || versionedID(found[0], name) != "" {
		return name, nil
	}

	stem, _ := cutVersion(strings.ToLower(name))
	for _, feature := range []struct {
		id string
		by genetable.By
	}{
		{found[0].ID, genetable.ByTranscriptID},
		{found[0].ProteinID, genetable.ByProteinID},
		{found[0].GeneID, genetable.ByGeneID},
	} {
		// Symbols and cross-references are the usual names here, and need no query.
		if !strings.Contains(strings.ToLower(feature.id), stem) {
			continue
		}

		ids, err := genetable.ReplaceAliases(ctx, r.Data.Species.Core(), feature.by, []string{name})
		if err != nil || ids[0] == feature.id {
			return feature.id, err
		}
	}
	return name, nil
}
