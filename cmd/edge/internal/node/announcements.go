package node

import (
	"cmp"
	"context"

	"mirrornet/pkg/announce"
	"mirrornet/pkg/gossip"
	"mirrornet/pkg/region"
)

// topicRegion is the gossip topic for announcements. A statement carries a region's digest, and a query returns its
// text.
const topicRegion = "region"

// openAnnouncements overlays the regions that other nodes announce on the region files.
func (n *node) openAnnouncements() error {
	n.maps = announce.New(announce.Config{
		Region: n.config.Region, Files: n.revisions, Removed: n.revisions.Removed, Nodes: n.announcers, Logger: n.logger,
		Ask: func(ctx context.Context, node string) ([]byte, error) { return n.gossip.Ask(ctx, node, topicRegion) },
		OnChange: func() {
			if n.gossip != nil {
				n.gossip.Update()
			}
			n.refresh()
		},
	})
	return nil
}

// announcers lists the nodes with the digests of their regions.
func (n *node) announcers() (list []announce.Node) {
	if n.gossip == nil {
		return nil
	}

	digests := map[string]string{}
	for _, s := range n.gossip.Statements(topicRegion) {
		if s.Writer == s.Subject {
			digests[s.Writer] = string(s.Value)
		}
	}

	var takesRevisions map[string]string
	if n.revisions.Applied() != "" {
		takesRevisions = revisionNetwork{n}.Digests()
	}
	files := n.revisions.Map()

	for _, g := range n.gossip.Nodes() {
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

// filesChanged applies changed region files and announces this node's region again.
func (n *node) filesChanged() {
	n.maps.Refresh()
	n.announce()
	if n.invitations != nil {
		n.invitations.EndRemoved()
	}
}

// announce publishes the digest of this node's region, both in its gossip metadata and as a statement. A changed region
// makes all nodes update their metadata at once, and memberlist can lose one of those updates. Statements have their
// own queue.
func (n *node) announce() {
	if n.gossip == nil {
		return
	}

	n.gossip.Update()
	n.shareRevisions()

	if err := n.gossip.Share(topicRegion, n.config.Node, []byte(n.maps.Digest()), 0); err != nil {
		n.logger.Warn("cannot share the region's digest; other nodes may see the change late", "error", err)
	}
}

// handleQuery responds to a gossip query from another node.
func (n *node) handleQuery(topic string) []byte {
	if text := n.maps.Text(); topic == topicRegion && text != "" {
		return []byte(text)
	}
	return acmeNode{n}.handleACMEQuery(topic)
}

// announced returns the regions that are known only from announcements.
func (n *node) announced() map[region.Name]bool {
	regions := map[region.Name]bool{}
	for _, o := range n.maps.Outcomes() {
		if o.Use == region.InForce {
			regions[o.Region] = true
		}
	}
	return regions
}
