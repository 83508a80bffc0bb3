package ctl

import (
	"errors"
	"fmt"
	"net/url"
	"slices"
	"strings"

	"mirrornet/pkg/edge/ctl/livecheck"
	"mirrornet/pkg/gossip/revision"
	"mirrornet/pkg/protocol/region"
	"mirrornet/pkg/protocol/status"
	"mirrornet/pkg/route/health"
)

// checkAnOriginStays returns an error if next keeps no origin of the network's defaults that is known to work. One
// mistyped address would then cut all nodes off at once.
func (r *reviser) checkAnOriginStays(base *revision.Base, next *region.Map) error {
	current, err := base.Files.Map()
	if err != nil {
		return err
	}
	before, after := current.Network().Defaults.Origins(), next.Network().Defaults.Origins()

	// The nodes have origins of their own, or refuse the revision.
	if len(after) == 0 {
		return nil
	}

	// Most revisions remove no origin.
	if len(among(before, after)) == len(before) {
		return nil
	}

	var node livecheck.Node
	if err := r.status(r.command, &node); err != nil {
		return err
	}
	return checkRemoval(before, after, node)
}

// checkRemoval judges a change of the default origins by what a node sees.
func checkRemoval(before, after []region.Origin, node livecheck.Node) error {
	const advice = "\n  to move safely: add the new origin, see in edge regions that it serves, " +
		"and then remove the old one\n  to apply it all the same: add --force\nnothing was applied"

	serving := among(before, servingOrigins(node))
	if len(among(serving, after)) > 0 {
		return nil
	}

	if len(serving) > 0 {
		var urls []string
		for _, o := range serving {
			urls = append(urls, o.URL.Redacted())
		}
		return fmt.Errorf("defaults.origins: this removes %s, and %s sees none of the others serve, so every miss may fail%s",
			strings.Join(urls, ", "), node.Node, advice)
	}

	// None serves, as in an outage. Any of them may work again, but a new address is untried.
	if len(among(before, after)) > 0 {
		return nil
	}
	return errors.New("defaults.origins: this replaces all origins at once, so a wrong address would fail every miss" +
		advice)
}

// among returns those of the origins that others has too.
func among(origins, others []region.Origin) []region.Origin {
	isAbsent := func(o region.Origin) bool { return !slices.ContainsFunc(others, o.SameServer) }
	return slices.DeleteFunc(slices.Clone(origins), isAbsent)
}

// servingOrigins returns the origins of the default dataset from which a node can get its data.
func servingOrigins(node livecheck.Node) (origins []region.Origin) {
	// A reload may come between the node's readings of these two lists.
	if node.Setup == nil || len(node.Setup.Origins) != len(node.Origins) {
		return nil
	}

	for i, seen := range node.Origins {
		// An excluded origin passes its probes, but gets no requests.
		if seen.State != string(health.Serving) || seen.Role == status.Excluded {
			continue
		}

		configured := node.Setup.Origins[i]
		if u, err := url.Parse(configured.URL); err == nil {
			origins = append(origins, region.Origin{URL: u, Host: configured.Host})
		}
	}
	return origins
}
