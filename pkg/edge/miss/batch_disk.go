package miss

import (
	"slices"

	"mirrornet/pkg/edge/leader"
	"mirrornet/pkg/transport/fetch"
)

// This file decides when the elements of a batch do without the disk tier. A near replica computes a gene in less time
// than this node needs to write its file, and in little more than it needs to find that there is none.
//
//	the source is                                      the disk is read first  its elements go to the disk
//	a near replica that has all the data               no                      no
//	a sibling, while such a replica is near            no                      no
//	a near replica that may lack some                  yes                     no
//	any other, or the client does not accept a cache   yes                     yes
//
// The joined response always goes to the disk, so it serves the same batch in an outage, also after a restart. An
// earlier element on the disk stays there for outages too. Its fingerprint and its stamp tell when it is outdated.

// skipsDisk reports whether an attempt looks for elements only in the tiers above the disk. If it fails, the next
// attempt looks again, so the disk's elements still serve in an outage.
func (m *miss) skipsDisk(at attempt) bool {
	return len(at.sources) > 0 && m.AcceptsCaches() && m.leadsToCertainReplica(at.sources[0])
}

// staysOffDisk reports whether a responder's elements are stored only in the tiers above the disk.
func (m *miss) staysOffDisk(responder fetch.Source) bool {
	// The client may be replacing a fresh element on the disk, which must not come back after a restart.
	if !m.AcceptsCaches() {
		return false
	}
	return m.Snapshot.IsNearReplica(responder) || m.leadsToCertainReplica(responder)
}

// leadsToCertainReplica reports whether a source gets the elements from a near replica that has all their data.
func (m *miss) leadsToCertainReplica(source fetch.Source) bool {
	isCertain := func(replica fetch.Source) bool { return m.prospect(replica) == leader.Certain }

	// A sibling does not tell its source, but it has the replicas of this node's region.
	if source.Kind == fetch.Sibling {
		return slices.ContainsFunc(m.Snapshot.NearReplicas(m.class), isCertain)
	}
	return m.Snapshot.IsNearReplica(source) && isCertain(source)
}
