// Package replay predicts the effect of a change to the region map from past traffic. It reports which clients would
// move, how their distances and measured round-trip times would change, and the load on each region.
//
// [ReadLog] parses an access log, and [Replay] routes its entries with both maps.
//
// # Decisions
//
// Every request counts for the region nearest to its client, whichever hostname it used. Requests to a regional
// hostname mostly follow a redirect, so they would move with it. The few users who typed that hostname are miscounted,
// but a log cannot identify them.
//
// All regions count as serving unless the map marks them draining or retired. Logs do not record health, and a map
// should be judged in normal operation.
//
// Requests forwarded by another edge are skipped, because that edge logged them too.
//
// Beyond MaxClients, requests are counted but clients are not. This bounds memory for any log.
package replay
