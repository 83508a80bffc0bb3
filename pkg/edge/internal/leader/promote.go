package leader

import (
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"slices"

	"mirrornet/pkg/status"
)

// promotionVersion is the version of [status.Promotion] that this program writes and obeys.
const promotionVersion = 1

var errNoData = errors.New("this node has no catalogue, so it follows no origin's data")

// promotion returns the operators' latest promotion, or nil.
func (k *Keeper) promotion() *status.Promotion {
	var p status.Promotion
	if json.Unmarshal(k.Promotion(), &p) != nil || p.Version != promotionVersion || p.ID == "" {
		return nil
	}
	return &p
}

// Promote makes this node follow the data of an origin. Origins count from 1. Zero selects the only one that has other
// data. The caller passes the result to the other nodes.
func (k *Keeper) Promote(_ context.Context, number int) (status.Promotion, error) {
	p := k.poller.Load()
	if p == nil {
		return status.Promotion{}, errNoData
	}

	order, err := p.send(message{}).promotion(number, rand.Text())
	if err != nil {
		return order, err
	}

	view := p.send(message{order: &order})
	if view.state.Promotion != order.ID {
		return order, errors.New("the leading origin has just changed; look at /network and try again")
	}
	return order, nil
}

// PreviewPromotion returns the origin that [Keeper.Promote] would follow, and the sorted species that it lacks.
func (k *Keeper) PreviewPromotion(number int) (origin int, vanishing []string, err error) {
	p := k.poller.Load()
	if p == nil {
		return 0, nil, errNoData
	}

	view := p.send(message{})
	order, err := view.promotion(number, "")
	if err != nil || view.Current == nil {
		return order.Origin, nil, err
	}

	vanishing, _ = view.origins[order.Origin-1].version.compareSpecies(view.Current)
	slices.Sort(vanishing)
	return order.Origin, vanishing, nil
}

// promotion returns the order that promotes an origin.
func (v *View) promotion(number int, id string) (order status.Promotion, err error) {
	var differing []int
	for i, o := range v.event.origins {
		if o.answers() && !v.state.hasContent(o) {
			differing = append(differing, i+1)
		}
	}

	switch {
	case v.Current == nil && len(differing) == 0:
		return order, errNoData
	case number == 0 && len(differing) == 0:
		return order, errors.New("no origin responds with other data than this node serves")
	case number == 0 && len(differing) > 1:
		return order, fmt.Errorf("the origins %v have other data; name one of them by its number", differing)
	case number == 0:
		number = differing[0]
	case number < 0 || number > len(v.origins):
		return order, fmt.Errorf("there is no origin %d; write a number from 1 to %d", number, len(v.origins))
	case !v.origins[number-1].answers():
		return order, fmt.Errorf("origin %d does not send its catalogue; start it, or name another", number)
	case !slices.Contains(differing, number):
		return order, fmt.Errorf("origin %d has the data that this node serves already", number)
	}

	nominee := v.event.origins[number-1]
	from, to := v.state.Data, nominee.version.data

	sample := v.state.hasBarredSample(nominee)
	temporary := !to.follows(from)
	if sample { // an origin with the data in use would end a stand-in at once
		temporary = v.event.first(v.state.hasContent) == nil
	}

	return status.Promotion{Version: promotionVersion, ID: id, Origin: number, Serial: from.Serial,
		From: status.Edition(from.edition), To: status.Edition(to.edition),
		StandIn: !v.state.awaySince.IsZero() && temporary, Sample: sample}, nil
}
