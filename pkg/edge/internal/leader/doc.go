// Package leader chooses the origin whose data an edge serves, and keeps the last valid catalogue of that data.
//
// The decision is [step], a pure function of a state and an event. Only [Keeper.Run] calls it, and publishes each
// result as a [View]. A request asks the view. It may send Run an event, and wait for the next view.
//
// Of two publications, the higher serial is later. Other data is ordered by its release alone (edition.go).
//
// One origin leads, and the others are standbys. The state says what the leading origin does (lead.go):
//
//	state       the leading origin                   the node leaves the state when
//	empty       has sent no catalogue yet            an origin or another node sends one
//	following   responds with the data in use        that origin changes its data, or goes away
//	going back  responds with earlier data           two seconds have passed: this is a rollback
//	away        does not respond, or is unhealthy    it returns, or a standby or another node has later data
//	lagging     has yet to get the data in use       it has that data, or as when it is away
//
// It can only lag behind a publication that the node has borrowed from another node. Unless the leading origin is going
// back, a promotion or a preferred origin with new data takes the lead too. record.go says when old data may return.
//
// Once a node has delivered new data, no request that begins later in its region gets the old data. docs/network.md
// has the exceptions. Cache keys and stored responses follow the catalogue, so a node leaves its old data in one step.
//
//   - A node that switches, starts or recovers from a freeze holds its requests until its siblings agree (peers.go).
//   - Siblings, and the processes of a handover, use HTTP for that, because gossip gives no answers (siblings.go).
//   - A response with other data waits for the decision. A replica's is refused unless the node switches (judge.go).
//
// A node waits at most 2 s for its siblings. After its start, the limit is 0.5 s until probes show a sibling as
// reachable. It is 0.3 s between the processes of a handover.
//
// While the leading origin is away, a standby's data decides what it may do:
//
//	the same data                          it serves all misses
//	a later publication                    it leads as soon as a miss needs it
//	an earlier publication                 it answers for the species that have not changed
//	a later release with every species     it leads after 2 s, unless that release was rolled back
//	other data, same or later release      it answers for its species; a response with other data is not stored
//	an earlier release                     it gets no requests
//
// A standby with other data cannot tell what does not exist. Its 400 or 404 therefore becomes a 503, unless the URL
// names a species for which it has the same data. Serials order publications whatever their release, so a standby
// needs the leading origin's key to succeed it (key.go).
//
// An origin with the sample counts as away once it or another was seen with real data, and a node that serves the
// sample then becomes empty (sample.go). Nodes save such sightings, and tell each other of them (sightings.go).
package leader
