package sitefetch

import (
	"net/http"

	"mirrornet/pkg/transport/slowdown"
)

// This file holds what a client knows when it judges a 403. Package slowdown has the rule.

// hosts returns the client's record of the hosts that have sent data.
func (c *Client) hosts() *slowdown.Hosts {
	// With an empty record, every 403 is final.
	if c.isOptional {
		return new(slowdown.Hosts)
	}

	// A Patience outlasts the Connections of one load.
	if c.Patience != nil {
		return c.Patience.hosts()
	}

	if c.Connections != nil {
		return &c.Connections.hosts
	}
	return new(slowdown.Hosts)
}

// Optional returns a client for requests that a site may forbid for good, such as those for its listings, and that the
// caller can do without. It never waits out a 403.
func (c *Client) Optional() *Client {
	optional := *c
	optional.isOptional = true
	return &optional
}

// hosts returns the record of a Patience. The first call creates it.
func (p *Patience) hosts() *slowdown.Hosts {
	p.known.CompareAndSwap(nil, new(slowdown.Hosts))
	return p.known.Load()
}

// HasSent reports whether a host has sent data to a client with this Patience.
func (p *Patience) HasSent(host string) bool { return p.hosts().IsRefusal(host, http.StatusForbidden) }

// NoteSent records that a host has sent data to another client, such as that of another process.
func (p *Patience) NoteSent(host string) { p.hosts().Note(host, http.StatusOK) }
