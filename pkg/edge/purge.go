package edge

import (
	"cmp"
	"context"
	"fmt"
	"net/http"
	"net/url"
	"strings"
	"time"

	"mirrornet/pkg/cache/cachekey"
	"mirrornet/pkg/cache/purge"
	"mirrornet/pkg/edge/filesite"
	"mirrornet/pkg/edge/topology"
	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/protocol/header"
	"mirrornet/pkg/protocol/rollout"
	"mirrornet/pkg/route/health"
)

// maxMissingSegments is the largest number of path parameters that may follow a prefix with an alias.
const maxMissingSegments = 4

// Purge invalidates responses on all nodes and waits for their confirmations, at most [rollout.ReceiptTimeout].
// An invalid request gets a [*purge.RequestError]. After any error, nothing was purged. The receipt warns of items that
// may match no response. A purge that would leave a mirror's old answers gets an error, or is not confirmed.
//
// A URL or a prefix may select its dataset as a request does. Other items belong to r.Dataset.
func (e *Edge) Purge(ctx context.Context, r purge.Request) (rollout.Receipt, error) {
	if err := r.Validate(); err != nil {
		return rollout.Receipt{}, err
	}

	parts, err := newPurgeParts(e.datasets.table.Load(), r)
	if err != nil {
		return rollout.Receipt{}, err
	}
	if r.All {
		receipt := e.deps.Purges.Purge(ctx, r)
		e.judgeMirrorPurge(&receipt, r, parts.coveredByAll())
		return receipt, nil
	}

	var warnings purgeWarnings
	if err := e.addURLs(parts, r.URLs, &warnings); err != nil {
		return rollout.Receipt{}, err
	}
	if err := e.addPrefixes(parts, r.Prefixes, &warnings); err != nil {
		return rollout.Receipt{}, err
	}

	if len(r.Tags) > 0 {
		parts.of(parts.implied()).Tags = r.Tags
	}

	// Only the catalogue tells how responses are stored, and whether the origin is a mirror.
	for ds := range parts.parts {
		if e.hasCatalogue(ds) && ds.keeper.Current() == nil {
			return rollout.Receipt{}, errNoCatalogue(ds)
		}
	}

	ds := parts.implied()
	if ds.hasMirror() {
		if err := ds.checkMirrorTags(r.Tags); err != nil {
			return rollout.Receipt{}, err
		}
	}
	parts.of(ds).Tags = e.planner.resolvePurgeTags(ctx, ds, r.Tags, &warnings)

	receipt := e.deps.Purges.PurgeTogether(ctx, parts.list()...)
	receipt.Doubts = warnings.doubts
	receipt.Warnings = append(warnings.list(), parts.leftOutWarnings(r.Prefixes)...)
	e.judgeMirrorPurge(&receipt, r, parts.withItems())
	return receipt, nil
}

func errNoCatalogue(ds *dataset) error {
	of := ""
	if ds.namespace != "" {
		of = " for " + ds.namespace
	}
	return fmt.Errorf("this node has no endpoint catalogue%s yet, so it cannot resolve URLs, prefixes or tags; "+
		"purge with --all, or use another node", of)
}

// addURLs adds the stored forms of valid URLs to a purge.
func (e *Edge) addURLs(parts *purgeParts, urls []string, warnings *purgeWarnings) error {
	for i, text := range urls {
		written, _ := purge.ParseURL(text)
		ds, u, problem := parts.locate(written)

		problem = cmp.Or(e.hostProblem(written.Hostname()), problem)
		if problem != "" {
			return &purge.RequestError{Field: fmt.Sprintf("urls[%d]", i), Problem: problem}
		}

		part := parts.of(ds)
		part.URLs = append(part.URLs, e.planner.storedTargets(ds, u)...)
		warnings.add("urls", i, e.planner.urlWarning(ds, text, u))
	}
	return nil
}

// addPrefixes adds the stored forms of valid prefixes to a purge.
func (e *Edge) addPrefixes(parts *purgeParts, prefixes []string, warnings *purgeWarnings) error {
	for i, written := range prefixes {
		ds, prefix, problem := parts.locatePrefix(written)
		if problem != "" {
			return &purge.RequestError{Field: fmt.Sprintf("prefixes[%d]", i), Problem: problem}
		}

		part := parts.of(ds)
		part.Prefixes = append(part.Prefixes, e.planner.storedPrefixes(ds, prefix)...)
		warnings.add("prefixes", i, e.planner.prefixWarning(ds, prefix))
	}
	return nil
}

// storedTargets returns the targets under which responses for u may be stored.
func (pl *planner) storedTargets(ds *dataset, u *url.URL) []string {
	if ds.holdsFiles {
		return []string{filesite.Canonical(u).RequestURI()}
	}

	kept := *u
	kept.RawQuery = cachekey.WithoutParams(u.RawQuery, pl.settings.Load().IgnoreQuery, pl.mode != None)
	targets := append(pl.canonicalTargets(ds, &kept), u.RequestURI())
	if pl.mode != None {
		_, kept.RawQuery = cutSteering(kept.RawQuery, nil)
	}
	return append(targets, kept.RequestURI())
}

// canonicalTargets returns the catalogue's forms of u, for GET and for POST.
func (pl *planner) canonicalTargets(ds *dataset, u *url.URL) (targets []string) {
	keys := ds.keeper.Keys()
	if pl.mode == None || keys == nil {
		return nil
	}
	for _, method := range [...]string{http.MethodGet, http.MethodPost} {
		for _, h := range [...]http.Header{{"Content-Type": {apispec.JSON}}, {}} { // not every endpoint accepts JSON
			if c, ok := keys.Canonical(&http.Request{Method: method, URL: u, Header: h}, []byte("{}")); ok {
				targets = append(targets, c.Target)
				break
			}
		}
	}
	return targets
}

// storedPrefixes returns prefix and its canonical forms. /alignment/block/region/ is stored as
// /alignment/region/, for example. The catalogue only resolves whole paths, so the prefix is padded.
func (pl *planner) storedPrefixes(ds *dataset, prefix string) []string {
	list := []string{prefix}
	stem := strings.TrimSuffix(prefix, "/")
	for missing := range maxMissingSegments + 1 {
		u, err := purge.ParseURL(stem + strings.Repeat("/0", missing))
		if err != nil {
			continue
		}
		for _, target := range pl.canonicalTargets(ds, u) {
			if path, ok := strings.CutSuffix(target, strings.Repeat("/0", missing)); ok {
				list = append(list, path+prefix[len(stem):])
			}
		}
	}
	return list
}

// observePeers passes the probe results to the purge network, so that a reconnected node catches up first.
func (e *Edge) observePeers() {
	if !e.deps.Purges.HasPeers() {
		return
	}
	view := e.deps.Health.View()
	for _, m := range e.deps.Members.Members() {
		if probe, ok := view.Status[topology.NodeID(m.Node)]; ok && !m.Self && m.State != "left" {
			e.deps.Purges.Observe(rollout.Peer{Node: m.Node, Region: string(m.Region), URL: m.Advertise},
				probe.State == health.Serving)
		}
	}
}

// catchingUp reports whether the fast path must leave requests to the handler, which waits for missed purges
// and switches of data.
func (al *aliases) catchingUp(now time.Time) bool {
	if al.clock != nil {
		now = time.Now()
	}

	purges := al.purges
	return purges.Behind(now) || purges.Recovering(now)
}

// reportPurges tells a requesting edge which purges the response takes into account.
func reportPurges(w http.ResponseWriter, ex *exchange, history string) {
	if ex.hops == 0 {
		return
	}

	if history == "" {
		w.Header().Del(header.Purges)
	} else {
		w.Header().Set(header.Purges, history)
	}
}
