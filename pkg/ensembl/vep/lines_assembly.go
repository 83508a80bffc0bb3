package vep

import (
	"mirrornet/pkg/ensembl"
	"mirrornet/pkg/ensembl/vep/internal/input"
	"mirrornet/pkg/ensembl/vep/internal/variant"
)

// This file words the signs that a stream is of another assembly.

// headerDoubt returns a sentence if a VCF header or the titles of a table name another assembly, and otherwise "".
func (s *stream) headerDoubt(first ensembl.Line) string {
	if s.stated != nil && s.stated.Proven {
		return s.stated.Summary
	}
	return first.Doubt
}

// doubtsOfFailure returns the warning for a line with an error, if its assembly may be the cause. A name with colons or
// with g. fails if its reference allele is wrong, so a short list may have no result that could carry the warning.
func (s *stream) doubtsOfFailure(in *inputLine) (doubts variant.Warnings) {
	if in.doubt != "" {
		doubts.Add(variant.OtherAssembly, "%s", in.doubt)
		return doubts
	}

	if input.FailsOnWrongRef(in.Text) && s.checker.Verdicts().At(in.Number) == input.OfOtherAssembly {
		doubts.Add(variant.OtherAssembly, "%s", input.AllelesDoubt(&s.data))
	}
	return doubts
}

// notifyOfFailure reports the warning of doubtsOfFailure. The origin reports the error itself.
func (s *stream) notifyOfFailure(in *inputLine) {
	if s.notify == nil {
		return
	}

	for _, w := range s.doubtsOfFailure(in) {
		s.notify(ensembl.Notice{Line: in.Number, Code: string(w.Code), Message: w.Sentence})
	}
}
