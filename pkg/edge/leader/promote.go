package leader

import (
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"slices"

	"mirrornet/pkg/protocol/status"
)

// This file turns an operator's "edge promote" into a promotion. Each node applies it by rule 2 in lead.go.

// promotionVersion is the version of [status.Promotion] that this program writes and applies.
const promotionVersion = 1

var errNoData = errors.New("this node has no catalogue, so it follows no origin's data")

// sharedPromotion returns the operators' latest promotion, or nil if there is none that this program understands.
func (k *Keeper) sharedPromotion() *status.Promotion {
	var p status.Promotion
	if err := json.Unmarshal(k.Promotion(), &p); err != nil {
		return nil
	}
	if p.Version != promotionVersion || p.ID == "" {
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

	promotion, err := p.refresh().newPromotion(number, rand.Text())
	if err != nil {
		return promotion, err
	}

	view := p.send(message{promotion: &promotion})

	// The node also marks a promotion as done if it has meanwhile switched to other data by itself.
	isApplied := view.state.LastPromotion == promotion.ID && view.state.Data.edition == edition(promotion.To)
	if !isApplied {
		return promotion, errors.New("the leading origin has just changed; look at /network and try again")
	}
	return promotion, nil
}

// PreviewPromotion returns the origin that [Keeper.Promote] would follow, and the sorted species that it lacks.
func (k *Keeper) PreviewPromotion(number int) (origin int, vanishing []string, err error) {
	p := k.poller.Load()
	if p == nil {
		return 0, nil, errNoData
	}

	view := p.refresh()
	origin, err = view.originToPromote(number)
	if err != nil {
		return 0, nil, err
	}

	// An empty node has no species to lose.
	if view.Current == nil {
		return origin, nil, nil
	}

	vanishing, _ = view.origins[origin-1].version.compareSpecies(view.Current)
	slices.Sort(vanishing)
	return origin, vanishing, nil
}

// newPromotion returns the promotion of an origin. number is as in [Keeper.Promote].
func (v *View) newPromotion(number int, id string) (status.Promotion, error) {
	number, err := v.originToPromote(number)
	if err != nil {
		return status.Promotion{}, err
	}

	promoted := v.event.origins[number-1]
	return status.Promotion{
		Version: promotionVersion,
		ID:      id,
		Origin:  number,
		From:    status.Edition(v.state.Data.edition),
		Serial:  v.state.Data.Serial,
		To:      status.Edition(promoted.version.data.edition),
		StandIn: v.wouldStandIn(promoted),
		Sample:  v.state.hasBarredSample(promoted),
	}, nil
}

// originToPromote checks the number that an operator has given, or finds it if it is zero.
func (v *View) originToPromote(number int) (int, error) {
	var differing []int
	for i, o := range v.event.origins {
		if o.responds() && !v.state.sharesContent(o) {
			differing = append(differing, i+1)
		}
	}

	if v.Current == nil && len(differing) == 0 {
		return 0, errNoData
	}

	if number == 0 {
		switch len(differing) {
		case 0:
			return 0, errors.New("no origin responds with other data than this node serves")
		case 1:
			return differing[0], nil
		}
		return 0, fmt.Errorf("the origins %v have other data; name one of them by its number", differing)
	}

	switch {
	case number < 0 || number > len(v.origins):
		return 0, fmt.Errorf("there is no origin %d; write a number from 1 to %d", number, len(v.origins))
	case !v.origins[number-1].responds():
		return 0, fmt.Errorf("origin %d does not send its catalogue; start it, or name another", number)
	case !slices.Contains(differing, number):
		return 0, fmt.Errorf("origin %d has the data that this node serves already", number)
	}
	return number, nil
}

// wouldStandIn reports whether a promoted origin leads only until the data in use is available again.
func (v *View) wouldStandIn(promoted observation) bool {
	// The leading origin works, so the operator wants other data for good.
	if v.state.awaySince.IsZero() {
		return false
	}

	if v.state.hasBarredSample(promoted) {
		// An origin still responds with the content in use. It would take the lead back from a stand-in at once.
		if v.event.first(v.state.sharesContent) != nil {
			return false
		}

		// A sample's release is made up, so a sample is never an upgrade.
		return true
	}

	// After an upgrade, the return of the old data would take clients back.
	return !promoted.version.data.isLaterThan(v.state.Data)
}
