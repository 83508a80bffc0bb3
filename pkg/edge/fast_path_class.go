package edge

import (
	"hash/maphash"
	"net/netip"

	"mirrornet/pkg/route"
	"mirrornet/pkg/transport/fastpath"
)

// class returns a client's routing class. Clients of one class get the same decision for the same request, unless
// they steer.
//
// The client's country and its class of clients select only its rate limit and the counters of its usage, so they split
// no alias.
func (al *aliases) class(peer netip.AddrPort) fastpath.Classification {
	generation := al.generation.Load()
	client := al.clients.at(peer)

	rules := al.admission.rules.Load()
	class := rules.classOf(client)
	var limit fastpath.Limit
	if !rules.MissesOnly && rules.counts(client, class) {
		limit = &hitLimit{account: class.limiter.Account(client)}
	}

	query := route.Query{Client: client, Place: al.locator.Locate(client)}
	return fastpath.Classification{Generation: generation, Limit: limit, Data: class.usage.In(query.Place.Country),
		Class: al.combine(func(ds *dataset) uint32 { return ds.topology.Snapshot().Router.Way(query) })}
}

// classOf returns the routing class of the clients that get the same decision as ex.
func (al *aliases) classOf(ex *exchange) uint32 {
	return al.combine(func(ds *dataset) uint32 {
		if ds == ex.dataset {
			return ex.decision.Way()
		}
		return ds.topology.Snapshot().Router.Way(route.Query{Client: ex.client, Place: ex.place})
	})
}

// combine makes one class of a client's ways in all datasets, because the fast path does not know a request's dataset.
// Ways differ if a region lacks a dataset. A collision could name a wrong nearest region, but never changes the data.
func (al *aliases) combine(wayIn func(*dataset) uint32) uint32 {
	usual := wayIn(al.datasets.standard)

	class := usual
	for i, ds := range al.datasets.table.Load().nonDefault() {
		if way := wayIn(ds); way != usual {
			class = uint32(maphash.Comparable(al.writes.seed, [...]uint32{class, uint32(i), way}))
		}
	}
	return class
}
