// Package leader chooses the origin whose data an edge serves, and keeps the last valid catalogue of that data.
//
// A node can list several origins, whose data may differ. One origin leads, and the others are standbys. Cache keys
// and stored responses follow the catalogue in use, so a node leaves its old data in one step: a switch.
//
// # Words
//
//	content        a release and its fingerprint; the type edition
//	publication    content that "origin publish" has signed with a key, and numbered with a serial
//	later          of two publications, the one with the higher serial; otherwise the higher release (edition.go)
//	foreign        possibly from another publisher than the leading origin's data, to judge by the key (key.go)
//	replica        an origin that serves a publication
//	regional       an origin that only the region's setting replicas lists; it need not serve a publication
//	preferred      listed before the leading origin
//	away           the leading origin fails its polls or its health checks, has a barred sample, or lags
//	lags           the leading origin has yet to get a publication that the node has borrowed from elsewhere
//	promotion      an operator's command to serve the data of a certain origin (promote.go)
//	takeover       a promotion that the node makes for itself, because the operator has set timeouts.takeover
//	stand-in       a standby that leads only until the data that it replaced, the awaited data, is back
//	rejected       data that a promotion has replaced for good; rules 3 and 4 do not bring it back
//	withdrawn      data from which the node has followed its leading origin back; in an outage it is only a stand-in
//	barred sample  made-up data that must neither answer nor lead, as when the node has had real data (sample.go)
//	sibling        another node of this region
//	relative       the other process of this node during a handover; it counts as a sibling
//	parent         a node of the parent region, which a miss tries before the origins
//	freeze         a pause of the whole process for over a second
//
// # Promises
//
//	Forward    Once a node has delivered new data, no request that begins later in its region gets the old data.
//	Available  No miss gets 503 while a reachable origin has the newest publication, unless a promotion has
//	           rejected it. After an operator has gone back to earlier data, misses may fail for 8 s.
//	Operator   Only an operator makes the data go back. An outage undoes no such decision, except by a takeover.
//	Genuine    Once a node has had real data, only a promotion puts the sample in use.
//	           An outage gives a foreign standby the lead only by a takeover.
//	Complete   A client is told that something does not exist only by the leading origin or with the data in use.
//	Assembly   Another assembly reaches a client only from the leading origin, or with a later release or publication.
//
// TestWhatCanBeAnsweredIsAnswered in ../tests/data states what a node must answer, and what the refusals below cost.
//
// docs/network.md has the exceptions to Forward.
//
// TestAllHistories checks Forward and Available in every order of events, with two replicas. That test does not need
// every rule: some exist for unpublished data, a third origin or another promise. So each rule has its own test too.
//
// # Which origin leads
//
// The first rule that applies wins (choose in lead.go). Each names its promises in brackets.
//
//  1. The leading origin has other data. The node switches to it; a step back waits 2 s. (Operator, Forward)
//  2. An operator has promoted a standby. The node switches to it, once. The standby is a stand-in if the leading
//     origin was away and the standby's data is not later. Otherwise it leads for good, and the old data is rejected
//     unless the new data is later. (Operator)
//  3. An origin has the awaited data, or a preferred origin has new data. The node switches to that origin. (Operator)
//  4. The leading origin is away, and a standby has later data. That data must not be foreign. Unless both are
//     publications, it must also have every species. The node switches after 2 s, if no origin can serve the content
//     in use. It switches at once to a publication that a miss needs, or that has only a new serial. A standby
//     with withdrawn data is a stand-in. (Available, Operator)
//  5. The leading origin has been away for timeouts.takeover, which is not zero, and no origin can serve the content
//     in use. The standby with the latest data takes over, even if that data is earlier or rejected. It is a stand-in
//     unless its data is later, and not withdrawn. (Operator)
//  6. Otherwise the node keeps its data. A standby with that data answers the misses, and leads only if it is
//     preferred. Without such a standby, misses may fail. (Forward)
//
// Rules 3 to 6 never choose an origin with a barred sample. They choose a foreign regional origin only if it has the
// awaited data.
//
// # When the node takes another node's data
//
// peers.go and advice.go decide this.
//
//	situation                                 the node takes it                      promise
//	the node is empty                         always                                 Available
//	a sibling has decided later               unless the origins contradict it       Forward
//	another region has decided later          only while the leading origin is away  Available
//	the node is new, and its adviser differs  unless the adviser's data is earlier   Forward
//
// # When a request waits
//
// A request waits until the siblings agree on the data (Forward):
//
//   - after a switch, and after the node's start (siblings.go);
//   - while the node recovers from a freeze (recover.go).
//
// A response with other data waits until the node has decided whether to switch (Forward, Available; catchup.go):
//
//   - if it is an origin's, unless it has an older release and no data is published;
//   - if it is another region's, and data is published.
//
// If no data is published, a standby's or another region's other release also waits for a poll of the leading origin,
// which may have just failed.
//
// # Which responses a client gets
//
// [Keeper.Judge] refuses these responses (judge.go, sample.go):
//
//	other data from a replica or another region, where data is published             Forward
//	another release from any other source, unless the leading origin is away         Forward
//	an older release from a standby; a standby known to have one gets no requests    Forward
//	a standby's 400 or 404, unless it has the same data for the species in question  Complete
//	a barred sample                                                                  Genuine
//
// [Keeper.HasOtherAssembly] also refuses another assembly of a requested species (Assembly; assembly.go).
// A dataset with a name such as e115 gets no response of other data, not even from the leading origin (named.go).
//
// Package miss acts on each [Verdict]. It stores a response only if that has the data in use for its species. After
// any other response it calls [Keeper.PollNow], and then goes by the source:
//
//	the leading origin           the client gets the response
//	a standby or another region  the client gets a stale copy if one may be used, and otherwise the response
//	a sibling or a parent        the miss tries its next source, as after a refusal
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
