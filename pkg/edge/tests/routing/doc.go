// Package routing checks which region serves a client:
//   - A client gets the nearest healthy region that it can reach, unless it has chosen another.
//   - A region that is down, drained, closed or overloaded loses its clients, and gets them back.
//   - A proxied request arrives unchanged, and the explanation of a decision agrees with the decision.
//   - Each dataset has its own origins, hostnames and keys.
package routing
