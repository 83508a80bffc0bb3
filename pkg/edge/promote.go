package edge

import (
	"context"

	"mirrornet/pkg/status"
)

// PromotionTopic is the statement topic of a [status.Promotion], which is shared as JSON.
const PromotionTopic = "promotion"

// Promote makes this node follow the data of a standby origin. Origins count from 1. Zero selects the only one that has
// other data. Other nodes follow if the caller shares the result under [PromotionTopic].
func (e *Edge) Promote(ctx context.Context, origin int) (status.Promotion, error) {
	return e.datasets.standard.catalogue.Promote(ctx, origin)
}

// promotion returns the value of the network's promotion statement, or nil.
func (c *Config) promotion() []byte {
	if c.Statements == nil {
		return nil
	}
	for _, s := range c.Statements.Statements(PromotionTopic) {
		return s.Value
	}
	return nil
}
