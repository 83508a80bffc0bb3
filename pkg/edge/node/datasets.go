package node

import (
	"slices"
	"strings"

	"mirrornet/pkg/edge/settings"
	"mirrornet/pkg/protocol/problem"
	"mirrornet/pkg/protocol/status"
	"mirrornet/pkg/util/observe"
)

// datasetProblems compares this node's settings with the datasets in force. A revision changes them without an edge
// check on this machine.
func (r *reporter) datasetProblems() []problem.Problem {
	return slices.Concat(r.node.reloader.current().DatasetProblems(r.node.maps.Map(), settings.Keys),
		r.datasetCertificateProblems())
}

// datasetCertificateProblems lists the datasets' hostnames that a certificate from files lacks. With ACME, the node
// orders their certificates.
func (r *reporter) datasetCertificateProblems() (list []problem.Problem) {
	n := r.node
	m := n.maps.Map()

	onlyFiles := n.cert != nil && n.cert.managed == nil
	if !onlyFiles || !strings.HasPrefix(m.CanonicalURL(), "https:") {
		return nil
	}

	leaf := n.cert.files.current.Load().Leaf
	for _, d := range m.Datasets() {
		for _, hostname := range d.Hostnames {
			if leaf.VerifyHostname(hostname) != nil {
				list = append(list, problem.New(problem.CertificateMissing, hostname,
					"the certificate does not name %s, a hostname of dataset %s", hostname, d.Name).
					Of("listen.https.cert_file").Advise("get a certificate that names it"))
			}
		}
	}
	return list
}

// registerDataMetrics tells which data the node serves of each dataset that has a catalogue.
func registerDataMetrics(m *observe.Metrics, report func() status.Report) {
	m.Levels("mirrornet_served_serial", "Serial of the publication that this node serves; 0 for unpublished data.",
		[]string{"dataset"}, func() (levels []observe.Level) {
			for dataset, served := range report().Served {
				levels = append(levels, observe.Level{Labels: []string{string(dataset)}, Value: float64(served.Serial)})
			}
			return levels
		})

	m.Levels("mirrornet_served_release", "1 for the release that this node serves of each species. The species is "+
		"empty if the origin names none.", []string{"dataset", "species", "release"}, func() (levels []observe.Level) {
		for dataset, served := range report().Served {
			all := served.Species
			if len(all) == 0 {
				all = status.Species{"": served.Edition}
			}

			for species, e := range all {
				levels = append(levels, observe.Level{Labels: []string{string(dataset), species, e.Release}, Value: 1})
			}
		}
		return levels
	})
}
