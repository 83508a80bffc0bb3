package status

import "mirrornet/pkg/protocol/problem"

// EntranceFault is a region's public URL or address that fails the probes of other nodes.
type EntranceFault struct {
	Entrance string `json:"entrance"` // such as "its URL" or "an IPv6 address of asia-1"
	Cause    string `json:"cause"`    // such as "connection refused"
	// Closed is set if the entrance gets no clients.
	Closed bool `json:"closed,omitempty"`
	// NoEdge is set if the entrance has worked, and now gives a page or a redirect that is no edge's. An entrance with
	// neither flag is unproven: no node knows that it ever worked.
	NoEdge bool `json:"no_edge,omitempty"`
}

func (f EntranceFault) String() string {
	if f.NoEdge {
		return f.Entrance + " gives " + f.Cause
	}
	return f.Entrance + " fails: " + f.Cause
}

// advise adds to p what the fault means for the clients of region g, and what to do.
func (f EntranceFault) advise(g Region, p problem.Problem) problem.Problem {
	switch {
	case f.Closed:
		return p.Advise("after a repair, this warning and the failover last another minute or more. "+
			"If clients can use it now, run %s", problem.Command("edge resume "+string(g.Name)))
	case f.NoEdge:
		return p.Advise("it still gets clients, because that may be a login page. "+
			"If they cannot use %s, mend its proxy or drain the region", g.URL)
	}
	return p.Advise("it is unproven and still gets clients, so check that they can use %s", g.URL)
}

// Problem describes the fault of region g for operators.
func (f EntranceFault) Problem(g Region) problem.Problem {
	code := problem.EntranceUnproven
	if f.NoEdge {
		code = problem.EntranceForeign
	} else if f.Closed {
		code = problem.EntranceClosed
	}
	return f.advise(g, problem.New(code, string(g.Name)+": "+f.Entrance, "region %s: %s", g.Name, f))
}

// EntranceProblems describes each EntranceFault and HostnameFault for operators.
func (r Report) EntranceProblems() (list []problem.Problem) {
	for _, g := range r.Regions {
		for _, f := range g.EntranceFaults {
			list = append(list, f.Problem(g))
		}
		list = append(list, hostnameProblems(g.Name, g.HostnameFaults)...)
	}
	return list
}
