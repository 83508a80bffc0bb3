package status

import "fmt"

// EntranceFault is a region's public URL or address that fails the probes of other nodes.
type EntranceFault struct {
	Entrance string `json:"entrance"` // such as "its URL" or "an IPv6 address of asia-1"
	Cause    string `json:"cause"`    // such as "connection refused"
	// Closed is set if the entrance gets no clients. Otherwise it is unproven: no node knows that it ever worked.
	Closed bool `json:"closed,omitempty"`
}

func (f EntranceFault) String() string { return f.Entrance + " fails: " + f.Cause }

// EntranceWarnings describes each EntranceFault for operators. The advice follows a semicolon.
func (r Report) EntranceWarnings() (list []string) {
	for _, g := range r.Regions {
		for _, f := range g.EntranceFaults {
			advice := "it is unproven and still gets clients, so check that they can use " + g.URL
			if f.Closed {
				advice = "after a repair, this warning and the failover last another minute or more. " +
					"If clients can use it now, run edge resume " + string(g.Name)
			}
			list = append(list, fmt.Sprintf("region %s: %s; %s", g.Name, f, advice))
		}
	}
	return list
}
