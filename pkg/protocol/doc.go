// Package protocol holds the formats and rules that both programs, or several subjects, must read alike: the catalogue,
// the region files, manifests, reports, signatures, lists of IDs and the rules of HTTP caching. A change here may have
// to work beside the latest release; see pkg/PROTOCOL.md.
//
// Its packages may import only util.
package protocol
