package leader

import (
	"cmp"
	"time"

	"mirrornet/pkg/protocol/status"
)

// catchUpTime is how long an origin may be behind or fail to pull before that is a problem. A replica looks for a
// publication every 5 seconds, and waits 5 and then 10 after a failure, as during its publisher's restart.
const catchUpTime = 30 * time.Second

// timeLags notes since when each origin has lagged. v is not published yet, and old is the view before it.
func (v *View) timeLags(old *View) {
	described := make([]status.Origin, len(v.origins))
	v.Describe(described)

	for i := range v.origins {
		o := &v.origins[i]
		o.lagsSince = since(old.originStatus(o.name).lagsSince, described[i].Lags(described), v.event.now)
	}
}

// Describe adds what the polls have shown to the origins of a status report, which are in the configured order.
func (v *View) Describe(origins []status.Origin) {
	// The settings have just changed, so the view would describe the wrong origins.
	if len(origins) != len(v.origins) {
		return
	}

	for i := range v.origins {
		o, out := &v.origins[i], &origins[i]
		describeProgress(o, out)
		out.CatchingUp = !o.lagsSince.IsZero() && v.event.now.Sub(o.lagsSince) < catchUpTime

		if o.role == "" {
			continue
		}

		// A standby that is down may come back with any data. The leading origin keeps its role while it is away.
		if !o.responds() && o.role != status.Leading {
			continue
		}

		v.describeData(o, out)
		if v.isMeantAsReplica(i, out) {
			out.Unused = cmp.Or(v.disuse(o), out.Unused)
		}

		// The usual way of a miss ends at the leading origin, so that cannot be nearer than itself.
		if o.role == status.Leading && out.Unused == status.ReplicaNotNearer {
			out.Unused = ""
		}
	}
}

// Served describes the data in use. The view must have a catalogue, and the caller must not modify the species.
func (v *View) Served() status.Served {
	return status.Served{Edition: status.Edition(v.Current.data.edition), Serial: v.state.Data.Serial,
		Species: v.Current.species}
}

// describeProgress adds what an origin can tell even without a catalogue.
func describeProgress(o *originStatus, out *status.Origin) {
	// What an unreachable mirror last said about its upstream server is out of date.
	if o.mirror != nil && out.State != "unreachable" {
		out.Upstream = &status.Upstream{UpstreamStatus: *o.mirror}
	}

	if !o.gotError {
		out.UnpublishedSince = o.unpublishedSince
	}

	// A replica without data sends the progress of its first pull in place of a catalogue. That is no fault.
	if o.gotError && o.pull != nil {
		out.FirstPull = true
		out.Pull = o.pull
		out.Unused = ""
	}
}

// describeData adds an origin's role, and how its data differs from the data in use.
func (v *View) describeData(o *originStatus, out *status.Origin) {
	out.Role = o.role
	out.Published = o.replica.summary()
	out.OtherLimits = v.otherLimits(*o)

	// The leading origin may have been down since this node started.
	if o.version != nil {
		out.Release = cmp.Or(o.version.data.Release, out.Release)
		out.Pull = o.pull
		out.BarredSample = v.state.hasBarredSample(o.observation)
		out.OtherAssembly = o.role.Differs() && v.Current != nil && o.version.hasOtherAssembly(v.Current)
		out.OtherKey = v.hasOtherKey(o)
		out.Withdrawn = o.role.Differs() && v.holdsWithdrawn(o)
	}

	if o.role.Differs() {
		out.LackingSpecies, out.DifferingSpecies = o.lacking, o.differing
	}
	if o.role == status.Excluded {
		out.State = "unused"
	}
}

// holdsWithdrawn reports whether a standby with other data has a release that the operator has taken back.
func (v *View) holdsWithdrawn(o *originStatus) bool {
	theirs, inUse := o.version.data, v.state.Data
	if !bothPublished(theirs, inUse) {
		return v.state.isWithdrawn(theirs)
	}

	// A rollback is a new publication. So it shows by a later release in an earlier publication under the same key.
	if theirs.Serial >= inUse.Serial || v.Current == nil || v.state.isForeign(o.observation) {
		return false
	}
	for name, species := range v.Current.species {
		if species.Release != "" && newer(o.version.species[name].Release, species.Release) {
			return true
		}
	}
	return newer(theirs.Release, inUse.Release)
}

// hasOtherKey reports whether the operator should learn that a standby cannot lead because of its key.
func (v *View) hasOtherKey(o *originStatus) bool {
	// The leading origin's key is the right one by definition.
	if o.name == v.Leader {
		return false
	}

	// If either side has no key, the operator has no two keys to compare.
	if o.replica == nil || v.state.Key == "" {
		return false
	}
	return v.state.isForeign(o.observation)
}

// isMeantAsReplica reports whether the operator expects misses to go first to the origin at a position. The status
// report then says why they do not.
func (v *View) isMeantAsReplica(position int, out *status.Origin) bool {
	// The region's file lists it in replicas.
	if out.Replica {
		return true
	}

	// The first origin and the leading one are what a replica is compared with.
	o := &v.origins[position]
	if position == 0 || o.name == v.Leader {
		return false
	}

	// A node's own replica is a later entry of its origins.
	return out.Near && o.replica != nil
}
