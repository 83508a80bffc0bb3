package node

import (
	"cmp"
	"context"
	"log/slog"

	"mirrornet/pkg/edge/settings"
	"mirrornet/pkg/gossip"
	"mirrornet/pkg/gossip/announce"
	"mirrornet/pkg/gossip/revision"
	"mirrornet/pkg/protocol/region"
	"mirrornet/pkg/util/cli"
)

// topicRegion is the gossip topic for announcements. A statement carries a region's digest, and a query returns its
// text.
const topicRegion = "region"

// openRegions reads the regions folder. A single edge has only its own region.
func openRegions(c settings.Config, logger *slog.Logger, accept func(region.Defaults) error, onChange func()) (
	*region.Watcher, error) {
	if c.Regions == "" {
		return region.Fixed(region.StandaloneWith(c.Region, c.Files.Sites)), nil
	}

	folder, err := region.NewWatcher(region.Config{Dir: c.Regions, Logger: logger, Accept: accept,
		OnChange: func(_, _ *region.Map) { onChange() }})
	if err != nil {
		return nil, cli.Problems{err.Error()}
	}
	if _, ok := folder.Map().Region(c.Region); !ok {
		return nil, settings.MissingRegion(c, folder.Map())
	}
	return folder, nil
}

// followAnnouncements overlays the regions that other nodes announce on the region files.
func followAnnouncements(own region.Name, logger *slog.Logger, revisions *revision.Store, cluster func() *cluster,
	onChange func()) *announce.Follower {
	return announce.New(announce.Config{
		Region: own, Files: revisions, Removed: revisions.Removed, OnChange: onChange, Logger: logger,
		Nodes: func() []announce.Node { return cluster().announcers(revisions) },
		Ask: func(ctx context.Context, node string) ([]byte, error) {
			return cluster().gossip.Ask(ctx, node, topicRegion)
		},
	})
}

// announcers lists the nodes with the digests of their regions.
func (cl *cluster) announcers(revisions *revision.Store) (list []announce.Node) {
	if cl.gossip == nil {
		return nil
	}

	digests := map[string]string{}
	for _, s := range cl.gossip.Statements(topicRegion) {
		if s.Writer == s.Subject {
			digests[s.Writer] = string(s.Value)
		}
	}

	var takesRevisions map[string]string
	if revisions.Applied() != "" {
		takesRevisions = cl.revisionDigests()
	}
	files := revisions.Map()

	for _, g := range cl.gossip.Nodes() {
		digest := cmp.Or(digests[g.Name], g.Digest)

		// Such a node announces a copy from some revision. An older copy must not keep its region drained.
		own, described := files.Region(g.Region)
		if described && takesRevisions[g.Name] != "" {
			digest = own.WithoutReplicas().Digest()
		}

		list = append(list, announce.Node{Name: g.Name, Region: g.Region, Digest: digest, Self: g.Self,
			Present: g.State == gossip.Alive || g.State == gossip.Suspect})
	}
	return list
}

// announce publishes the digest of this node's region, both in its gossip metadata and as a statement. A changed region
// makes all nodes update their metadata at once, and memberlist can lose one of those updates. Statements have their
// own queue.
func (cl *cluster) announce(revisions *revision.Store) {
	if cl.gossip == nil {
		return
	}

	cl.gossip.Update()
	cl.shareRevisions(revisions.Digest())

	if err := cl.gossip.Share(topicRegion, cl.config.Node, []byte(cl.maps.Digest()), 0); err != nil {
		cl.logger.Warn("cannot share the region's digest; other nodes may see the change late", "error", err)
	}
}

// announcedRegions returns the regions that are known only from announcements.
func announcedRegions(maps *announce.Follower) map[region.Name]bool {
	regions := map[region.Name]bool{}
	for _, o := range maps.Outcomes() {
		if o.Use == region.InForce {
			regions[o.Region] = true
		}
	}
	return regions
}
