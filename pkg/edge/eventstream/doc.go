// Package eventstream streams a node's view of the network to clients as server-sent events. It also collects the
// figures of all nodes and describes each change in a sentence.
//
// A [Hub] polls the node's report once a second and after [Hub.Notice]. [Changes] derives events from two
// reports. A changed report is encoded once and sent to all watchers.
//
// # Decisions
//
// Each event holds the full report, about 200 kB for hundreds of nodes. A slow or reconnecting watcher needs
// only the newest event, so there is no backlog and Last-Event-ID is ignored.
//
// Figures are fetched, not gossiped, because gossip carries only a few hundred bytes per node and only the pages
// need figures. Each node returns only its own figures, so a node's cost is linear in the size of the network.
//
// Streams end at shutdown, with a final report. A drain does not end them, because operators follow the drain on
// the network page.
package eventstream
