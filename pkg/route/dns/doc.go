// Package dns is an authoritative name server for the network's hostnames, over UDP and TCP.
//
// A canonical hostname resolves to the nearest serving region, as package route chooses it for an API call. A regional
// hostname resolves to its own region or, if that accepts no clients, to the nearest other one. The client is the
// query's subnet (RFC 7871), or else the resolver. A dataset's hostname resolves like a canonical one, but only to
// nodes that serve the dataset. No hostname resolves to an address that is unfit for it, as when the certificate there
// lacks the name (route.World.Unfit).
//
// A query arrives in udp.go or tcp.go. worker.go takes it through parse.go, limit.go, resolve.go and response.go. It
// reads one immutable snapshot (snapshot.go, names.go, families.go) and takes no lock. A node that may be cut off
// from the network responds late (stranded.go).
//
// The sender of a query is usually a resolver, and the client is the user on whose behalf it asks. The debug log, the
// metrics and the RFCs' terms say "client" for the sender too. A block is a sender's /24 or /56. A node is always a
// machine, and a name in a zone is an entry.
//
// # Decisions
//
// miekg/dns encodes responses and their options, and frames TCP messages. Its parser is too lenient (see query.parse).
// Its Server is not used, because it responds to malformed queries before a handler can rate-limit them. It also has
// no connection limit and no write deadline.
//
// Each address family has its own router, in which a region is down if reach.Over gives no address for it. If no
// region takes clients, a drained region or node that still answers gets them. If none answers, every region with an
// address counts as serving, and the last resort is the home region. IPv6 does without these two steps while the name
// has an IPv4 address that answers. A name gets SERVFAIL only if this node knows no address for it in either family.
//
// A response holds the addresses of one region. A second region's addresses would attract half of the clients, not
// only those that find the first region down.
//
// The SOA serial is the map's revision, so servers with the same map agree. Serials need no order, because there are
// no zone transfers.
//
// To limit reflection attacks, responses are small (see TestAmplification) and UDP is rate-limited per block.
// Senders that prove their address with a cookie or TCP are exempt.
package dns
