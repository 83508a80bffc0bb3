package node

import (
	"fmt"
	"slices"
	"strings"
)

// datasetWarnings compares this node's settings with the datasets in force. A revision changes them without an edge
// check on this machine.
func (r *reporter) datasetWarnings() []string {
	return slices.Concat(r.node.reloader.current().DatasetWarnings(r.node.maps.Map()), r.datasetCertificateWarnings())
}

// datasetCertificateWarnings lists the datasets' hostnames that a certificate from files lacks. With ACME, the node
// orders their certificates.
func (r *reporter) datasetCertificateWarnings() (list []string) {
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
				list = append(list, fmt.Sprintf("listen.https.cert_file: the certificate does not name %s, a hostname of "+
					"dataset %s; get a certificate that names it", hostname, d.Name))
			}
		}
	}
	return list
}
