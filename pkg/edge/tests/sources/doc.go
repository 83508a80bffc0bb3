// Package sources checks how a miss gets its response:
//   - Identical requests share one fetch, in a node, in a region and through the shield.
//   - A dead, hung or slow source costs a client no more than the table of waits in pkg/edge/doc.go says.
//   - In an outage, a client gets a stale copy or a quick error, and never a damaged body.
//   - A mirror may take as long as its server does, and that server's false nulls replace no result.
package sources
