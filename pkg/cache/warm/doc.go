// Package warm copies the most used cache entries of a running node, the donor, to a starting node.
//
// [Usage] ranks the keys. A [Server] streams their entries, and [Pull] receives them.
//
// # Decisions
//
// The stream is always encrypted, because keys contain URLs and the values of headers that Vary names.
//
// Its key derives from a gossip key and from a token that the donor publishes by gossip. The token protects a node
// without gossip keys. It also shows that the donor's version has this protocol.
//
// Requests carry the donor's time rather than the sender's, so the clocks may differ by any amount.
package warm
