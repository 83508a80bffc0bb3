package edge

import (
	"context"

	"mirrornet/pkg/protocol/region"
	"mirrornet/pkg/protocol/status"
)

// PromotionTopic is the statement topic of a [status.Promotion], which is shared as JSON.
const PromotionTopic = "promotion"

// datasetPromotionTopic is the topic for further datasets. A node without datasets obeys any subject of PromotionTopic.
const datasetPromotionTopic = "promotion-dataset"

// Promote makes this node follow the data of a standby origin. Origins count from 1. Zero selects the only one that has
// other data. Other nodes follow if the caller shares the result under [PromotionTopic].
func (e *Edge) Promote(ctx context.Context, origin int) (status.Promotion, error) {
	return e.datasets.standard.keeper.Promote(ctx, origin)
}

// promotionStatement returns the topic and the subject of the dataset's promotions.
func (ds *dataset) promotionStatement() (topic, subject string) {
	if ds.name == region.DefaultDataset {
		return PromotionTopic, "origins"
	}
	return datasetPromotionTopic, "dataset " + string(ds.name)
}

// promotion returns the value of a dataset's promotion statement, or nil.
func (e *Edge) promotion(ds *dataset) []byte {
	if e.deps.Statements == nil {
		return nil
	}

	topic, subject := ds.promotionStatement()
	for _, s := range e.deps.Statements.Statements(topic) {
		if topic == PromotionTopic || s.Subject == subject { // a program may choose any subject for the default dataset
			return s.Value
		}
	}
	return nil
}
