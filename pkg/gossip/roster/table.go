package roster

import (
	"cmp"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"maps"
	"net/netip"
	"net/url"
	"regexp"
	"slices"
	"sync"
	"time"

	"mirrornet/pkg/gossip"
	"mirrornet/pkg/protocol/region"
)

const (
	// maxRemovals is the number of removals that are kept. A node that has missed more of them can bring back the
	// oldest ones.
	maxRemovals   = 1000
	maxRecords    = 4000 // they fit into one exchange
	maxURL        = 512  // gossip's metadata holds no more
	maxGeneration = 1 << 53
)

// A record is what the roster knows about one node, as it is saved and sent.
type record struct {
	Name string `json:"name"`
	contact
	Generation uint64 `json:"generation,omitempty"`
	Removed    int64  `json:"removed,omitempty"` // Unix time; it only decides which removal is dropped first

	// These are one node's observations. They take no part in the order of records or in the digest.
	Since   time.Time `json:"absent_since,omitzero"`
	Stopped bool      `json:"stopped,omitempty"`

	stored time.Time // when this process got the record
}

// contact tells where a node is. It is empty in a removal, and for a node that has yet to start.
type contact struct {
	Region string         `json:"region,omitempty"`
	Addr   netip.AddrPort `json:"gossip,omitzero"`
	URL    string         `json:"url,omitempty"`
}

func recordOf(n gossip.Node) record {
	return record{Name: n.Name, Region: string(n.Region), Addr: n.Addr, URL: n.Advertise}
}

func (r *record) removed() bool { return r.Removed != 0 }

// compare orders the records of one node. The order is total, so all rosters choose the same one.
func (r *record) compare(other *record) int {
	return cmp.Or(cmp.Compare(r.Generation, other.Generation), cmp.Compare(r.Removed, other.Removed),
		cmp.Compare(r.Region, other.Region), r.Addr.Compare(other.Addr), cmp.Compare(r.URL, other.URL))
}

var nodeName = sync.OnceValue(func() *regexp.Regexp {
	return regexp.MustCompile(`^[A-Za-z0-9][A-Za-z0-9._-]{0,63}$`)
})

// valid reports whether gossip could have supplied the record.
func (r *record) valid() bool {
	u, err := url.Parse(r.URL)
	validURL := r.URL == "" || (err == nil && len(r.URL) <= maxURL && (u.Scheme == "http" || u.Scheme == "https"))
	validRegion := r.Region == "" || region.Name(r.Region).Valid()
	validNumbers := r.Generation <= maxGeneration && r.Removed >= 0

	_, err = r.Since.MarshalJSON() // it accepts fewer times than its inverse
	validTime := err == nil

	return nodeName().MatchString(r.Name) && r.Addr.Addr().Zone() == "" &&
		validURL && validRegion && validNumbers && validTime
}

// table holds one record for each node. It is not safe for concurrent use.
type table struct {
	byName   map[string]*record
	removals int
	unsaved  bool
	hash     string // the digest; empty after a change
}

func newTable() table { return table{byName: map[string]*record{}} }

// merge stores r if it wins over the node's present record.
func (t *table) merge(r record, now time.Time) {
	known := t.byName[r.Name]
	fits := known == nil && len(t.byName) < maxRecords
	if fits || (known != nil && r.compare(known) > 0) {
		t.put(r, now)
	}
}

func (t *table) put(r record, now time.Time) {
	if known := t.byName[r.Name]; known != nil && known.removed() {
		t.removals--
	}
	if r.removed() {
		t.removals++
	}

	r.stored = now
	t.byName[r.Name] = &r
	t.unsaved, t.hash = true, ""

	if t.removals > maxRemovals {
		t.dropOldestRemoval()
	}
}

// remove replaces a record with its removal. The time is coarse, so that nodes that see one departure write the same.
func (t *table) remove(r *record, now time.Time) {
	t.put(record{Name: r.Name, Generation: r.Generation, Removed: max(now.Truncate(time.Minute).Unix(), 1)}, now)
}

func (t *table) dropOldestRemoval() {
	var oldest *record
	for _, r := range t.byName {
		if !r.removed() {
			continue
		}
		if oldest == nil || cmp.Or(cmp.Compare(r.Removed, oldest.Removed), cmp.Compare(r.Name, oldest.Name)) < 0 {
			oldest = r
		}
	}

	delete(t.byName, oldest.Name)
	t.removals--
}

// noteAbsence records since when a node is away. The zero time means that it is live.
func (t *table) noteAbsence(r *record, since time.Time, stopped bool) {
	if !r.Since.Equal(since) || r.Stopped != stopped {
		r.Since, r.Stopped = since, stopped
		t.unsaved = true
	}
}

// list returns a copy of the records, sorted by name.
func (t *table) list() []record {
	records := make([]record, 0, len(t.byName))
	for _, name := range slices.Sorted(maps.Keys(t.byName)) {
		records = append(records, *t.byName[name])
	}
	return records
}

// digest is the same on all nodes that have the same records.
func (t *table) digest() string {
	if t.hash == "" {
		h := sha256.New()
		for _, r := range t.list() {
			fmt.Fprintf(h, "%s %d %d %s %s %s\n", r.Name, r.Generation, r.Removed, r.Region, r.Addr, r.URL)
		}
		t.hash = hex.EncodeToString(h.Sum(nil)[:8])
	}
	return t.hash
}
