package edge

import "mirrornet/pkg/edge/costs"

type (
	// Costs tell which networks, endpoints and user agents spend the most time on misses.
	Costs = costs.Counts
	// Cost is one row of [Costs].
	Cost = costs.Row
)

// Costs returns this node's costs of the last minute. They name clients, so only operators may see them.
func (e *Edge) Costs() Costs { return e.admission.costs.Counts(e.admission.now()) }

// beginCost counts a request that needs another server: once, and only at the first node that it reaches.
func (ad *admission) beginCost(ex *exchange, endpoint string) {
	if ex.cost == nil && !ex.fromEdge() {
		ex.cost = ad.costs.Begin(ex.start, ex.client, endpoint, first(ex.held.request.Header["User-Agent"]))
	}
}
