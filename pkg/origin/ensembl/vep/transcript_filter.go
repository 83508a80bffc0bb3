package vep

import (
	"context"

	"mirrornet/pkg/genome/reader/genetable"
)

// findFilterTranscript reads the option transcript_id for a genome from an annotation file. Its transcripts have
// aliases, and their IDs can be longer or have other characters than the Perl server accepts.
func (req *request) findFilterTranscript(ctx context.Context, name string) error {
	core := req.data.Species.Core()
	if name == "" || !core.FromAnnotation() {
		return nil
	}

	ids, err := genetable.ReplaceAliases(ctx, core, genetable.ByTranscriptID, []string{name})
	if err != nil {
		return err
	}

	found, err := genetable.Choose(ctx, core, genetable.ByTranscriptID, "", ids)
	if err == nil && found.Len() > 0 {
		req.filter.Transcript = ids[0]
	}
	return err
}
