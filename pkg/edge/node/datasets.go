package node

import (
	"slices"
	"strings"

	"mirrornet/pkg/protocol/problem"
)

// datasetProblems compares this node's settings with the datasets in force. A revision changes them without an edge
// check on this machine.
func (r *reporter) datasetProblems() []problem.Problem {
	return slices.Concat(r.node.reloader.current().DatasetProblems(r.node.maps.Map()), r.datasetCertificateProblems())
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
