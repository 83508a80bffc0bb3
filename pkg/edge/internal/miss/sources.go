package miss

import (
	"slices"
	"time"

	"mirrornet/pkg/fetch"
	"mirrornet/pkg/internal/cache/httpcache"
	"mirrornet/pkg/rfc9111"
)

const (
	// downTimeout limits the wait for origins that are all known to be down. Other regions get the same time,
	// so a client receives an error within two seconds.
	downTimeout = 900 * time.Millisecond
	// downForwardedTimeout replaces downTimeout for a request from another region, which tries several in turn.
	downForwardedTimeout = 200 * time.Millisecond
)

// step is a group of sources, in order of preference. One request goes to the first, and to the next ones if it fails
// or is slow.
type step struct {
	kind
	sources []fetch.Source
	origins []fetch.Source // resume a long body that breaks off

	// timeout, if not zero, shortens the step. staleTimeout does so while a stale response would do.
	timeout, staleTimeout time.Duration
	// reachableOnly leaves out the unreachable origins while a stale response would do.
	reachableOnly bool

	// The remaining fields are set once the step has begun.

	route    string // names the step's next attempt among those for its key
	deadline time.Time
	refused  *refusal // the step's first refusal, or nil
}

// sources lists the steps of a miss. If shared is false, other caches cannot help.
func (m *miss) sources(shared bool) []step {
	snapshot := m.Snapshot
	originsStep := m.originsStep()
	useCaches := (shared || m.NeedsSite() || m.Public) && m.AcceptsCaches()
	steps := make([]step, 0, 4)

	// One node of the region fetches each key. A request from another edge has passed it already.
	owner, other := snapshot.Deputy(m.class, m.OwnerKey())
	other = other && m.Resendable
	if !other && useCaches && !slices.Contains(snapshot.LostClasses, m.class) {
		owner, other = snapshot.Owner(m.OwnerKey())
	}
	if other && m.Hops == 0 && m.KeepsCredentials(owner) {
		steps = append(steps, step{kind: sibling, sources: []fetch.Source{owner}, origins: originsStep.sources})
	}
	if m.overloaded() && !m.renewal {
		return steps
	}

	// Other regions come first if the origins are known to fail, or are slower than theirs.
	regionsStep, useRegions := m.regionsStep()
	regionsFirst := useRegions && snapshot.RegionsFirst(m.class)
	if regionsFirst {
		steps = append(steps, regionsStep)
	}

	// Near replicas share a step with the sources after them, so one that hangs is hedged like any origin.
	replicas := m.nearReplicas()
	var parents []fetch.Source
	if useCaches {
		parents = m.parentsOrShield(originsStep.sources)
	}

	if len(parents) > 0 {
		steps = append(steps, step{kind: parent, sources: append(replicas, parents...), origins: originsStep.sources})
	} else if len(replicas) > 0 {
		originsStep.sources = append(replicas, without(originsStep.sources, replicas...)...)
	}

	steps = append(steps, originsStep)
	steps = append(steps, m.retrySteps(originsStep.sources)...)
	if m.renewal { // the remaining steps have nothing better than the stored response
		return steps
	}

	if m.Batch.splits() {
		steps = append(steps, step{kind: staleElements})
	}
	steps = append(steps, step{kind: staleCopy})

	if useRegions && !regionsFirst {
		steps = append(steps, regionsStep)
	}
	return steps
}

// sourcesToPass lists the steps of a request that bypasses the cache. Other regions get it only whole, and only if it
// has no body. A range goes to the sibling and the parent too, because they may have the file.
func (m *miss) sourcesToPass(out fetch.Request) []step {
	shared := m.Key != "" && out.Header["Range"] != nil

	return slices.DeleteFunc(m.sources(shared), func(st step) bool {
		return st.remote && (!m.Repeatable || out.Body != nil || !m.KeepsCredentials(st.sources...))
	})
}

func (m *miss) originsStep() step {
	snapshot := m.Snapshot
	list, down := snapshot.Origins(m.class)

	st := step{kind: origins, sources: list}
	m.allowForPartialReplicas(&st)

	switch {
	case m.Hops > 0 && (down || slices.Contains(snapshot.LostClasses, m.class)):
		st.timeout = downForwardedTimeout
	case down:
		st.timeout = downTimeout
	case snapshot.Busy:
		st.staleTimeout = downTimeout
	}
	return st
}

// regionsStep returns the step for other regions. ok is false if none may receive the request.
func (m *miss) regionsStep() (st step, ok bool) {
	if m.Hops > 0 {
		return st, false
	}

	snapshot := m.Snapshot
	nodes := snapshot.RegionSources(m.class, m.OwnerKey())
	if len(nodes) == 0 || !fetch.KeepsAuthorization(m.Header, nodes) {
		return st, false
	}

	st = step{kind: regions, sources: nodes}
	onlyCaches := (snapshot.Down || snapshot.OnlyPartial) && !snapshot.OtherRegionHasOrigin(m.class)

	switch {
	case m.renewal: // no client waits
	case onlyCaches:
		st.timeout = downTimeout
	default:
		st.staleTimeout = downTimeout
	}
	return st, true
}

// withoutCredentials returns a copy of the request that nodes may receive. lostCookie means that it lacks the client's
// cookies, because a connection is not encrypted.
func (m *miss) withoutCredentials(nodes []fetch.Source) (remote *httpcache.Request, lostCookie bool) {
	remote = new(*m.Request.Request)
	remote.Header = fetch.WithoutCredentials(m.Header, nodes)

	lostCookie = len(remote.Header["Cookie"]) != len(m.Header["Cookie"])
	if lostCookie { // the response must not be stored as the cookie's variant
		remote.ClientHeader = m.ClientHeader.Clone()
		delete(remote.ClientHeader, "Cookie")
	}
	return remote, lostCookie
}

// parentsOrShield returns the nodes to try before the origins: those of the parent region, or else one of the shield.
func (m *miss) parentsOrShield(origins []fetch.Source) []fetch.Source {
	if m.LastHop { // two regions that briefly choose each other must not wait for each other
		return nil
	}

	parents := m.Snapshot.Parents(m.OwnerKey())
	if len(parents) > 0 && m.Hops < fetch.MaxHops {
		if !m.KeepsCredentials(parents...) {
			return nil
		}
		return parents
	}

	shield, ok := m.Snapshot.Shield(m.class, m.OwnerKey(), m.Hops)
	if !ok {
		return nil
	}

	// Outside the catalogue, any header or parameter can hold a secret that the link to the origins would protect.
	mayBePrivate := m.ByVary && !m.Public && (len(m.Header["Cookie"]) > 0 || rfc9111.CredentialField(m.Header) != "" ||
		slices.ContainsFunc(origins, fetch.Source.Confidential))
	if mayBePrivate && !shield.Confidential() {
		return nil
	}
	return []fetch.Source{shield}
}

// retrySteps returns a step for each origin of a network with replicas, the excluded ones first. One at a time, because
// a quick response with old data would end a better attempt. See [miss.retryMayHelp].
func (m *miss) retrySteps(origins []fetch.Source) []step {
	if !m.Resendable || !m.Catalogue.Replicated() {
		return nil
	}

	view := m.Catalogue.View()
	var excluded, others []step
	for i, origin := range origins {
		st := step{kind: retry, sources: origins[i : i+1]}
		if view.Excludes(origin.Name) {
			excluded = append(excluded, st)
		} else {
			others = append(others, st)
		}
	}
	return append(excluded, others...)
}

func includes(sources []fetch.Source, s fetch.Source) bool {
	return slices.ContainsFunc(sources, func(other fetch.Source) bool { return other.Name == s.Name })
}

// without returns a new list.
func without(sources []fetch.Source, unwanted ...fetch.Source) []fetch.Source {
	return slices.DeleteFunc(slices.Clone(sources), func(s fetch.Source) bool { return includes(unwanted, s) })
}
