package edge

import (
	"context"

	"mirrornet/pkg/status"
)

// PromotionTopic is the statement topic of a [status.Promotion], which is shared as JSON.
const PromotionTopic = "promotion"

// datasetPromotionTopic is the topic for further datasets. A node without datasets obeys any subject of PromotionTopic.
const datasetPromotionTopic = "promotion-dataset"

// Promote makes this node follow the data of a standby origin. Origins count from 1. Zero selects the only one that has
// other data. Other nodes follow if the caller shares the result under [PromotionTopic].
func (e *Edge) Promote(ctx context.Context, origin int) (status.Promotion, error) {
	return e.datasets.standard.catalogue.Promote(ctx, origin)
}

// promotion returns the value of a dataset's promotion statement, or nil.
func (e *Edge) promotion(ds *dataset) []byte {
	if e.Statements == nil {
		return nil
	}

	topic := PromotionTopic
	if ds.namespace != "" {
		topic = datasetPromotionTopic
	}

	for _, s := range e.Statements.Statements(topic) {
		if ds.namespace == "" || s.Subject == "dataset "+ds.namespace {
			return s.Value
		}
	}
	return nil
}
