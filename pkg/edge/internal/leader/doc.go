// Package leader chooses the origin whose data an edge serves, and keeps the last valid catalogue of that data.
//
// A node can list several origins, whose data may differ. One origin leads, and the others are standbys. Cache keys
// and stored responses follow the catalogue in use, so a node leaves its old data in one step: a switch.
//
// # Promises
//
//	Forward    Once a node has delivered new data, no request that begins later in its region gets the old data.
//	Available  No miss gets 503 while a reachable origin has the newest publication, unless a promotion has
//	           barred it. After an operator has gone back to earlier data, misses may fail for 8 s.
//	Operator   The operator decides. Only an operator makes the data go back, and an outage undoes no such decision.
//	Genuine    Neither the sample nor another publisher's data replaces real data without a promotion.
//	Complete   A client is told that something does not exist only by the leading origin or with the data in use.
//
// docs/network.md has the exceptions to Forward. TestAllHistories checks Forward and Available in every order of
// events, with two origins that serve publications. A rule that it does not need may still serve unpublished data, a
// third origin or another promise. Each rule therefore has a case of its own in the package's tests.
//
// # Rules
//
// Which of the node's own origins leads? The first rule that applies wins (choose in lead.go):
//
//	   situation                                     the node                               promise
//	1  the leading origin has other data             follows it; a step back waits 2 s      Operator, Forward
//	2  an operator has promoted a standby            switches to it, once                   Operator
//	3  the data that a standby stands in for is      switches to it                         Operator
//	   back, or a preferred origin has new data
//	4  the leading origin is away, and a standby     switches after 2 s; to a publication   Available
//	   has later data with the same key or with      as soon as a miss needs it
//	   every species
//	5  it has been away for timeouts.takeover        lets any standby stand in              Operator
//	6  none of these                                 keeps its data, even if misses fail    Forward
//
// When does the node take over another node's data (peers.go, advice.go)?
//
//	the node is empty                                always                                 Available
//	a sibling has decided later                      unless the origins contradict it       Forward
//	another region has decided later                 only while the leading origin is away  Available
//	the node is new, and its adviser differs         unless the adviser's data is earlier   Forward
//
// When does a request wait (siblings.go, recover.go, catchup.go)?
//
//	the node switches, starts or ends a freeze       until its siblings agree               Forward
//	a response has other data                        until the node has decided on it       Forward, Available
//
// Which response does a client not get (judge.go, sample.go)?
//
//	other data from a replica or another region, where data is published                    Forward
//	an older release from a standby; a standby known to have one gets no requests           Forward
//	a standby's 400 or 404, unless it has the same data for the species in question         Complete
//	the sample, once any node has reported real data (realdata.go)                          Genuine
//
// Any other response of a standby serves its miss. It is stored only if it has the data in use for its species.
//
// Two limits apply throughout. Data that the node has left returns only as record.go says (Operator). An origin with
// a barred sample counts as away, and a standby's serial counts only with the leading origin's key (Genuine, key.go).
//
// # Words
//
//	content      a release and its fingerprint; the type edition
//	publication  content that "origin publish" has signed with a key, and numbered with a serial
//	later        of two publications, the one with the higher serial; otherwise the higher release (edition.go)
//	preferred    listed before the leading origin
//	away         the leading origin fails its polls or its health checks, or it lags
//	lags         the leading origin has yet to get a publication that the node has borrowed from elsewhere
//	stand-in     a standby that leads only until the data that it replaced, the awaited data, is back
//	barred       data that only a promotion can put in use
//	sibling      another node of this region
//	relative     the other process of this node during a handover; it counts as a sibling
//
// # Decisions
//
// The decision is [step], a pure function of a state and an event (state.go). Only [Keeper.Run] calls it, and publishes
// each result as a [View]. A request asks the view. It may send Run an event, and wait for the next view.
//
// Siblings agree over HTTP, because gossip gives no answers. A node waits at most 2 s for them. From 2 s after its
// start, a sibling that probes do not show as reachable gets only 0.5 s to respond. A relative gets 0.3 s, unless a
// switch is under way.
package leader
