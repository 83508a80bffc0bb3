package node

import "mirrornet/pkg/edge/admin/adminapi"

// setup returns the settings in effect, for edge check --live. Of those, a reload applies only the origins.
func (r *reporter) setup() adminapi.Setup {
	n := r.node
	s := n.config.Setup()
	s.Origins = n.reloader.current().OriginSetup(n.maps.Map())
	s.Datasets = n.reloader.current().DatasetSetup(n.maps.Map(), n.edge.ArchiveOrigins)
	s.LinkKeys = n.keys.linkKeys().Public()
	return s
}
