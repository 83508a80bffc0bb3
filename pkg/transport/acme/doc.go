// Package acme obtains and renews the certificates of a network of nodes from an ACME certificate authority (CA).
//
// A [Manager] holds records: certificates, failed orders and the account (records.go). It copies newer records from
// its peers (peers.go) and saves them (disk.go). When a certificate is due, one node orders it (order.go, issuer.go).
// The network's own name servers respond to the DNS-01 challenge (challenge.go). The CA can move a renewal
// forward (advice.go) or postpone an order (retry_after.go).
//
// A refused hostname is retried after 1, 4 and 16 minutes, and then hourly (failure.go). A Retry-After of the CA holds
// for up to a week. After a change of the directory, the old certificates stay in use until the new CA has issued its
// own.
// A missing certificate does not make a node unready, because it still serves DNS, HTTP and the other hostnames.
//
// # Decisions
//
// Each hostname has its own certificate, so a name that fails validation does not affect the others.
//
// Nodes share certificates, refusals, Retry-After and the account. CAs limit duplicate certificates and failed
// validations, and some accept an external account binding only once.
//
// One sound node is enough to renew. Any other error delays only the node that met it, so a CA that is down gets
// requests from each node. After a shared failure, another node tries first, whatever the nodes' clocks say.
//
// There is no leader. A node marks itself as ordering, then queries every peer, and gives way if a peer has the mark
// too. The mark disappears with a dead node. Each side of a partition may order: a duplicate is better than an expiry.
//
// acmez handles accounts, orders and renewal information.
//
// Memory holds the current records and the disk holds a copy, so a full disk never causes a repeated order.
package acme
