package topology

import (
	"bytes"
	"hash/maphash"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"mirrornet/pkg/protocol/region"
	"mirrornet/pkg/route/rtt"
)

const (
	RTTTopic = "rtt"
	// rttPublishInterval is how often changed digests are published. RTTMergeInterval is how often all nodes'
	// digests are merged, which invalidates the fast path.
	rttPublishInterval = 5 * time.Minute
	RTTMergeInterval   = time.Minute
)

// roundTrips holds the client round-trip times of all nodes.
type roundTrips struct {
	known atomic.Pointer[rtt.Map]
	seed  maphash.Seed

	mu                  sync.Mutex // guards the fields below
	published           [rtt.Parts][]byte
	publishedAt, merged time.Time
	hash                uint64 // of the last merged digests
}

// UpdateRTTs publishes this node's changed digests and merges those of all nodes. It reports whether routing may be
// affected.
func (tr *Tracker) UpdateRTTs(now time.Time) (changed bool) {
	t := &tr.trips
	t.mu.Lock()
	defer t.mu.Unlock()

	if now.Sub(t.merged) < RTTMergeInterval {
		return false
	}
	t.merged = now

	if now.Sub(t.publishedAt) >= rttPublishInterval {
		t.publishedAt = now
		for i, digest := range tr.ClientRTTs.Digest(now) {
			if bytes.Equal(digest, t.published[i]) {
				continue
			}
			t.published[i] = digest
			if tr.Statements != nil {
				tr.Statements.Share(RTTTopic, tr.Node+"/"+strconv.Itoa(i), digest)
			}
		}
	}

	var all []rtt.Said
	var hash maphash.Hash
	hash.SetSeed(t.seed)
	add := func(r region.Name, digest []byte) {
		if len(digest) > 0 {
			all = append(all, rtt.Said{Region: r, Digest: digest})
			hash.WriteString(string(r))
			hash.Write(digest)
		}
	}

	for _, digest := range t.published {
		add(tr.Region, digest)
	}
	if tr.Statements != nil {
		of := map[string]region.Name{}
		for _, m := range tr.Snapshot().members {
			if m.present() && !m.Self {
				of[m.Node] = m.Region
			}
		}
		for _, s := range tr.Statements.Statements(RTTTopic) {
			if node, _, ok := strings.Cut(s.Subject, "/"); ok && node == s.Writer && of[node] != "" {
				add(of[node], s.Value)
			}
		}
	}

	if sum := hash.Sum64(); sum != t.hash {
		t.hash = sum
		m, bad := rtt.Merge(all)
		if bad > 0 {
			tr.Logger.Warn("ignored malformed round-trip digests", "number", bad)
		}
		t.known.Store(m)
		return true
	}
	return false
}

// Networks returns the number of client networks with a known round-trip time.
func (tr *Tracker) Networks() int { return tr.trips.known.Load().Len() }
