package datakind

import (
	"context"

	"mirrornet/pkg/genome/genomedb"
)

// A request's trace wants these beside the kinds of data.
const (
	// RefSeqModels means that the answer would be another with RefSeq's own transcripts.
	RefSeqModels = "refseq-models"
	// EmptyPrefix precedes a value of Ensembl-Missing for a column that is empty because the species has no such data.
	EmptyPrefix = "empty:"
)

// ConsultRefSeq records that an answer includes RefSeq's transcripts if they are loaded. An origin that loads on demand
// then loads them, or else the answer would change as soon as another request does. Elsewhere the operator has chosen.
func ConsultRefSeq(ctx context.Context, onDemand bool) {
	if onDemand {
		genomedb.TraceOf(ctx).Want(RefSeqModels)
	}
}
