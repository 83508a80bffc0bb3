// Package traffichistory keeps the traffic of all regions over the last 24 hours, for the graphs of the network page.
//
// A [Store] samples this node's counters, copies the samples of the other nodes and saves everything to a file.
// [Store.Report] adds the samples up by region.
//
// The nodes' clocks must agree within a few seconds. An outage is a gap in the graphs, and not zero.
//
// # Decisions
//
// Samples belong to one run of one node, and only that process changes them. Of two copies of a sample, the one that
// ends later is newer. Copies from any node or file therefore merge in any order, and two processes can overlap during
// a restart.
//
// Samples hold counts and a histogram, because ratios and percentiles cannot be added up across nodes.
//
// Samples are fetched over HTTP, not gossiped. They use a query of /-/status.json.
package traffichistory
