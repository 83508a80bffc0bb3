package edge

import (
	"context"
	"fmt"
	"strings"

	"mirrornet/pkg/protocol/region"
	"mirrornet/pkg/protocol/status"
	"mirrornet/pkg/route"
)

// A Dataset is a node's view of one dataset, for its name server and its operators. It is safe for concurrent use.
type Dataset struct{ state *dataset }

// Dataset finds a dataset that this node serves, which may be [region.DefaultDataset]. The error lists them all.
func (e *Edge) Dataset(name region.DatasetName) (Dataset, error) {
	table := e.datasets.table.Load()

	ds, ok := table.byName(name)
	if !ok {
		return Dataset{}, unknownDataset(name, table.m)
	}
	return Dataset{ds}, nil
}

func unknownDataset(name region.DatasetName, m *region.Map) error {
	names := []string{string(region.DefaultDataset)}
	for _, d := range m.Datasets() {
		names = append(names, string(d.Name))
	}
	return fmt.Errorf("there is no dataset %.40q; write one of %s", name, strings.Join(names, ", "))
}

// World is like [Edge.World], with only the nodes that serve the dataset.
func (d Dataset) World() route.World { return d.state.topology.Snapshot().World }

// Addresses is like [Edge.Addresses], with only the nodes that serve the dataset.
func (d Dataset) Addresses() map[region.Name][]PublicAddress {
	return d.state.topology.Snapshot().Addresses
}

// Promote is like [Edge.Promote], for the origins of the dataset. Other nodes follow if the caller shares the result
// as [Dataset.PromotionStatement] says.
func (d Dataset) Promote(ctx context.Context, origin int) (status.Promotion, error) {
	return d.state.keeper.Promote(ctx, origin)
}

// PreviewPromotion returns the origin that [Dataset.Promote] would follow, and the species that would vanish. It
// changes nothing.
func (d Dataset) PreviewPromotion(origin int) (chosen int, vanishing []string, err error) {
	return d.state.keeper.PreviewPromotion(origin)
}

// PromotionStatement returns the topic and the subject under which nodes read the dataset's promotions.
func (d Dataset) PromotionStatement() (topic, subject string) { return d.state.promotionStatement() }
