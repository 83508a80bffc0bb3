package catalogue

import (
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"time"

	"mirrornet/pkg/status"
)

// promotionVersion is the version of [status.Promotion] that this program writes and obeys.
const promotionVersion = 1

// promotion returns the operators' latest promotion, or nil.
func (c *Keeper) promotion() *status.Promotion {
	var p status.Promotion
	if json.Unmarshal(c.Promotion(), &p) != nil || p.Version != promotionVersion || p.ID == "" {
		return nil
	}
	return &p
}

// Promote makes this node follow the data of an origin. Origins count from 1. Zero selects the only one that has other
// data. The caller passes the result to the other nodes.
func (c *Keeper) Promote(ctx context.Context, number int) (status.Promotion, error) {
	c.mu.Lock()
	defer c.mu.Unlock()

	if c.Current() == nil {
		return status.Promotion{}, errors.New("this node has no catalogue, so it follows no origin's data")
	}
	c.review(ctx, nil)

	now := c.Settings().Now()
	number, err := c.candidate(number, now)
	if err != nil {
		return status.Promotion{}, err
	}

	from, to := c.Current().edition(), c.origins[number-1].version.edition()
	p := status.Promotion{Version: promotionVersion, ID: rand.Text(), Origin: number,
		From: status.Edition(from), To: status.Edition(to),
		StandIn: !c.lead.awaySince.IsZero() && !newer(to.Release, from.Release)}

	c.review(ctx, &p)
	if c.lead.Promotion != p.ID {
		return p, errors.New("the leading origin has just changed; look at /network and try again")
	}
	return p, nil
}

// candidate checks the number of an origin to promote, or finds it if it is zero.
func (c *Keeper) candidate(number int, now time.Time) (int, error) {
	differs := func(o *origin) bool { return o.answers(now) && o.version.edition() != c.Current().edition() }

	if number == 0 {
		var found []int
		for i, o := range c.origins {
			if differs(o) {
				found = append(found, i+1)
			}
		}

		switch len(found) {
		case 0:
			return 0, errors.New("no origin responds with other data than this node serves")
		case 1:
			return found[0], nil
		}
		return 0, fmt.Errorf("the origins %v have other data; name one of them by its number", found)
	}

	switch {
	case number < 0 || number > len(c.origins):
		return 0, fmt.Errorf("there is no origin %d; write a number from 1 to %d", number, len(c.origins))
	case !c.origins[number-1].answers(now):
		return 0, fmt.Errorf("origin %d does not send its catalogue; start it, or name another", number)
	case !differs(c.origins[number-1]):
		return 0, fmt.Errorf("origin %d has the data that this node serves already", number)
	}
	return number, nil
}
