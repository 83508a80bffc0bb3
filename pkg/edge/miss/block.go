package miss

import (
	"context"

	"mirrornet/pkg/cache/httpcache"
)

// blockError returns the error of the client's block, unless the store has all that the request needs. It must be
// called before the request starts or joins any work that other clients can share. allStored may be nil.
func (r Request) blockError(allStored func() bool) error {
	if r.Block == nil {
		return nil
	}

	// bcftools takes a failed seek for the end of the data, so only the opening of a file is blocked.
	isSeek := r.Htslib != nil && r.Range != "" && r.Endpoint == nil
	if isSeek || (allStored != nil && allStored()) {
		return nil
	}
	return r.Block()
}

// hasFreshElements reports whether the request is a batch that needs no source.
func (m *miss) hasFreshElements(ctx context.Context) bool {
	if !m.Batch.splits() {
		return false
	}

	stored := m.readElements(ctx, m.Request.Request)
	defer stored.Close()

	return stored != nil && stored.Freshness() == httpcache.Fresh
}
