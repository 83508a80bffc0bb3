package costs

import (
	"cmp"
	"math/bits"
	"net/netip"
	"slices"
	"time"
)

// Counts are the costliest misses of one or more nodes. Nodes send them to each other as JSON.
type Counts struct {
	Time      time.Duration     `json:"time"` // of all misses, also those of dropped rows
	Networks  table[netip.Addr] `json:"networks"`
	Endpoints table[string]     `json:"endpoints"`
	Agents    table[string]     `json:"agents"`
}

// tally is a sum of misses.
type tally struct {
	Misses  int           `json:"misses"`
	Waiting int           `json:"waiting,omitzero"`
	Time    time.Duration `json:"time"`

	// Only networks have the fields below.
	Cover    netip.Prefix `json:"cover,omitzero"`   // the longest prefix that holds all clients
	Clients  [4]uint64    `json:"clients,omitzero"` // a bit for each; IPv6 clients may share one
	Endpoint majority     `json:"endpoint,omitzero"`
	Agent    majority     `json:"agent,omitzero"`
}

func (t *tally) add(other tally) {
	t.Misses += other.Misses
	t.Waiting += other.Waiting
	t.Time += other.Time
	t.Endpoint.add(other.Endpoint)
	t.Agent.add(other.Agent)

	for i, word := range other.Clients {
		t.Clients[i] |= word
	}

	t.Cover = cmp.Or(t.Cover, other.Cover)
	for t.Cover.Bits() > 0 && (t.Cover.Bits() > other.Cover.Bits() || !t.Cover.Overlaps(other.Cover)) {
		t.Cover = netip.PrefixFrom(t.Cover.Addr(), t.Cover.Bits()-1).Masked()
	}
}

// majority is the vote of Boyer and Moore. If one name has over half of the time, it is that name.
type majority struct {
	Name string        `json:"name"`
	Lead time.Duration `json:"lead"`
}

func (m *majority) add(other majority) {
	switch {
	case m.Name == other.Name:
		m.Lead += other.Lead
	case m.Lead >= other.Lead:
		m.Lead -= other.Lead
	default:
		*m = majority{other.Name, other.Lead - m.Lead}
	}
}

func (c *Counts) count(miss *Miss, cost tally) {
	c.Time += cost.Time
	c.Endpoints.add(miss.endpoint, cost)
	c.Agents.add(miss.agent, cost)

	cost.Endpoint = majority{miss.endpoint, cost.Time}
	cost.Agent = majority{miss.agent, cost.Time}
	cost.Cover = miss.client.Prefix()

	raw := cost.Cover.Addr().As16()
	bit := raw[6] ^ raw[7] ^ raw[15] // the bytes in which the clients of a network differ
	cost.Clients[bit/64] = 1 << (bit % 64)

	c.Networks.add(miss.client.Network().Addr(), cost)
	c.trim()
}

// Merge adds other counts.
func (c *Counts) Merge(other Counts) {
	c.Time += other.Time
	c.Networks.merge(other.Networks)
	c.Endpoints.merge(other.Endpoints)
	c.Agents.merge(other.Agents)
	c.trim()
}

func (c *Counts) trim() {
	c.Networks.trim()
	c.Endpoints.trim()
	c.Agents.trim()
}

type table[K comparable] map[K]*tally

func (t *table[K]) add(key K, cost tally) {
	if *t == nil {
		*t = table[K]{}
	}

	sum := (*t)[key]
	if sum == nil {
		sum = new(tally)
		(*t)[key] = sum
	}
	sum.add(cost)
}

func (t *table[K]) merge(other table[K]) {
	for key, cost := range other {
		if cost != nil {
			t.add(key, *cost)
		}
	}
}

// trim drops the cheapest rows of a full table.
func (t *table[K]) trim() {
	if len(*t) < 2*keptRows {
		return
	}

	times := make([]time.Duration, 0, len(*t))
	for _, cost := range *t {
		times = append(times, cost.Time)
	}
	slices.Sort(times)

	least := times[len(times)-keptRows]
	ties := slices.Index(times, least) // the rows from here to the kept ones have the least time too
	surplus := len(times) - keptRows - ties

	for key, cost := range *t {
		switch {
		case cost.Time < least:
			delete(*t, key)
		case cost.Time == least && surplus > 0:
			delete(*t, key)
			surplus--
		}
	}
}

// Row is the cost of a network, an endpoint or a user agent.
type Row struct {
	Name    string  `json:"name"` // empty if it is unknown
	Misses  int     `json:"misses"`
	Waiting int     `json:"waiting"` // misses in progress
	Seconds float64 `json:"seconds"`
	Share   float64 `json:"share"` // of the time of all misses, from 0 to 1

	// Only networks have the fields below.
	Addresses int    `json:"addresses,omitempty"` // for IPv6, a lower bound of the /64s, and at most 256
	Endpoint  string `json:"endpoint,omitempty"`
	Agent     string `json:"agent,omitempty"`
}

// Top returns the n costliest rows of each kind.
func (c *Counts) Top(n int) (networks, endpoints, agents []Row) {
	named := table[string]{}
	for _, cost := range c.Networks {
		switch {
		case !cost.Cover.IsValid():
			named[""] = cost
		case cost.Cover.IsSingleIP():
			named[cost.Cover.Addr().String()] = cost
		default:
			named[cost.Cover.String()] = cost
		}
	}

	return c.rows(named, n), c.rows(c.Endpoints, n), c.rows(c.Agents, n)
}

func (c *Counts) rows(t table[string], n int) []Row {
	rows := []Row{}
	for name, cost := range t {
		row := Row{Name: printableStart(name), Misses: cost.Misses, Waiting: cost.Waiting,
			Seconds: cost.Time.Seconds(), Share: float64(cost.Time) / float64(max(c.Time, 1)),
			Endpoint: printableStart(cost.Endpoint.Name), Agent: printableStart(cost.Agent.Name)}
		for _, word := range cost.Clients {
			row.Addresses += bits.OnesCount64(word)
		}
		rows = append(rows, row)
	}

	slices.SortFunc(rows, func(a, b Row) int {
		return cmp.Or(cmp.Compare(b.Seconds, a.Seconds), cmp.Compare(a.Name, b.Name))
	})
	return rows[:min(n, len(rows))]
}
