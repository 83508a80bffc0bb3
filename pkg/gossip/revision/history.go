package revision

import (
	"cmp"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"slices"
	"time"

	"mirrornet/pkg/protocol/region"
)

// maxRevisions is the number of revisions that a History keeps.
const maxRevisions = 100

// A History is an immutable set of records. It does not depend on the order in which they were added.
type History struct {
	revisions []Record // the winner first
	joins     []Record // one for each grant, the oldest grant first
}

// With returns the History with more records.
func (h History) With(records ...Record) History {
	revisions, joins := slices.Clone(h.revisions), slices.Clone(h.joins)
	for _, r := range records {
		if r.Revision != nil {
			revisions = append(revisions, r)
		} else {
			joins = append(joins, r)
		}
	}

	slices.SortFunc(revisions, winnerFirst)
	revisions = slices.CompactFunc(revisions, func(a, b Record) bool { return a.ID == b.ID })

	slices.SortFunc(joins, func(a, b Record) int {
		return cmp.Or(a.join.granted.Compare(b.join.granted), cmp.Compare(a.join.grant, b.join.grant),
			cmp.Compare(a.ID, b.ID))
	})
	joins = slices.CompactFunc(joins, func(a, b Record) bool { return a.join.grant == b.join.grant })

	return History{revisions[:min(len(revisions), maxRevisions)], joins}
}

// Current returns the winning revision. Its ID is empty if there is none.
func (h History) Current() Record {
	if len(h.revisions) == 0 {
		return Record{}
	}
	return h.revisions[0]
}

// recordsInForce returns the records that determine the files in force.
func (h History) recordsInForce() []Record {
	return slices.Concat(h.revisions[:min(len(h.revisions), 1)], h.joins)
}

// records returns all records, the essential ones first.
func (h History) records() []Record {
	return append(h.recordsInForce(), h.revisions[min(len(h.revisions), 1):]...)
}

func (h History) find(id ID) (Record, bool) {
	for _, r := range h.records() {
		if r.ID == id {
			return r, true
		}
	}
	return Record{}, false
}

func (h History) ids() (ids []ID) {
	for _, r := range h.records() {
		ids = append(ids, r.ID)
	}
	return ids
}

// digest is equal for equal histories.
func (h History) digest() string {
	sum := sha256.Sum256(fmt.Append(nil, h.ids()))
	return hex.EncodeToString(sum[:8])
}

// Fate tells what became of a revision.
type Fate string

const (
	InForce  Fate = "current"
	Replaced Fate = "replaced" // a later revision builds on it
	Lost     Fate = "lost"     // a concurrent revision won
)

// An Entry describes a revision without its files.
type Entry struct {
	ID      ID        `json:"id"`
	Parent  ID        `json:"parent,omitempty"`
	Time    time.Time `json:"time"`
	Author  string    `json:"author"`
	Message string    `json:"message"`
	Fate    Fate      `json:"state"`
}

// entries lists the revisions, the winner first.
func (h History) entries() []Entry {
	list := []Entry{}

	var ancestor *Revision // the oldest known ancestor of the winner so far
	for _, record := range h.revisions {
		r, fate := record.Revision, Lost

		switch {
		case ancestor == nil:
			fate, ancestor = InForce, r
		case record.ID == ancestor.Parent:
			fate, ancestor = Replaced, r
		case r.Number < ancestor.Number-1, r.Number == 0: // nothing shows that it lost
			fate = Replaced
		}
		list = append(list, Entry{record.ID, r.Parent, r.Time, r.Author, r.Message, fate})
	}
	return list
}

// withJoins adds the regions of the join records that settled does not list. A region is left out if its name or
// hostname is taken.
func (h History) withJoins(m *region.Map, settled []string) (*region.Map, Files) {
	var joins []*join
	var regions []region.Region
	for _, r := range h.joins {
		_, taken := m.Region(r.join.region.Name)
		if !taken && !slices.Contains(settled, r.join.grant) {
			joins, regions = append(joins, r.join), append(regions, r.join.region)
		}
	}

	all, conflict := extend(m, regions...)

	joined := Files{}
	for _, j := range joins {
		if conflict != nil {
			larger, err := extend(m, j.region)
			if err != nil {
				continue
			}
			m = larger
		}
		joined[FileName(j.region.Name)] = j.file
	}
	return cmp.Or(all, m), joined
}
